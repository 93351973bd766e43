---
major_changes:
  - >-
    ``plan.yml`` shows old and new values. With ``pve_plan_approved``, or in the workflow that ``awx.yml`` creates in AWX,
    ``site.yml`` stops if it finds a change that was not approved.
minor_changes:
  - >-
    ``execution-environment.yml`` builds the image for AWX from a clone. ``awx_project_credential`` names the login for a
    private Git server.
  - >-
    The collection supports ansible-core 2.17 to 2.22.
  - >-
    Runs are faster: ``site.yml`` skips the steps without work, and the code of the modules is cached. See
    ``docs/performance.md``.
breaking_changes:
  - >-
    AWX - run ``awx.yml`` again. The defaults of the old surveys overrode the inventory.
  - >-
    Tasks have new names. Check your uses of ``--start-at-task``.
security_fixes:
  - >-
    A compromised node can no longer override inventory variables, or add connection settings to a gathered inventory.
  - >-
    Local users can no longer block a run through its lock files, or read files with secrets while they are written.
  - >-
    With ansible-core 2.22, secrets no longer reach registered results.
