---
minor_changes:
  - site.yml - with ``pve_plan_approved``, or after ``plan.yml`` in an AWX workflow, stops before its first change if it would do
    something that the plan does not have.
  - site.yml - skips the steps that have nothing to do, also after a changed setting or resource.
  - plan.yml - shows old and new values, takes ``--limit`` and tags, and goes on after a problem. Its JSON has new keys.
  - pve_host - enables the services of Proxmox VE that are disabled at boot, and starts ``pvescheduler``.
  - A failed task lists what it had already changed.
bugfixes:
  - plan.yml - includes certificates, and the packages and shared addresses inside guests.
  - The playbook of a single phase validates the inventory. ``--skip-tags validate`` turns that off.
