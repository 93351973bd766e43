---
minor_changes:
  - The health checks ``low-memory`` and ``oom`` warn about lasting memory pressure and about the kernel's recent kills.
