---
minor_changes:
  - The playbooks and roles send each host only the code that it needs, which makes runs faster.
