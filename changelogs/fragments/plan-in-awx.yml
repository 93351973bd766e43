---
bugfixes:
  - With ansible-core 2.19 and later, a workflow of AWX no longer refuses its own approved plan. ``plan.yml`` returns the further
    artifact ``proxmox_plan_text`` for this.
  - AWX shows the whole plan, beginning with the verdict and all that fails, destroys or interrupts.
  - In AWX, ``plan.yml`` fails if ``site.yml`` would fail, so that a workflow stops before its approval. Exit codes in a shell are
    the same as before.
