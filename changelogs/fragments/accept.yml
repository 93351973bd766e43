minor_changes:
  - accept.yml - Proves a new rack by using it, and writes a page, JSON and JUnit XML. Its stages test cabling, sameness, networks,
    disks, guests and failures. See ``docs/accept.md``. ``awx.yml`` creates a template for it.
  - bmc - The option ``reset`` restarts a machine without a shutdown.
