---
major_changes:
  - >-
    ``plan.yml`` shows what ``site.yml`` would do, with old and new values. With ``pve_plan_approved``, or in the workflow
    that ``awx.yml`` creates in AWX, a run stops if it finds a change that was not approved.
  - >-
    ``site.yml`` compares all hosts first, and skips the steps without work. The callback ``phases`` prints only what
    changes or fails.
  - >-
    ``report.yml`` writes the state of a rack as HTML, Markdown or JSON. ``verify.yml`` also checks disks, ZFS, replication,
    certificates, HA and your own ``pve_verify_checks``.
minor_changes:
  - >-
    ``execution-environment.yml`` builds the image for AWX from a clone. ``awx_project_credential`` names the login for a private
    Git server.
  - The collection supports ansible-core 2.17 to 2.22.
  - >-
    Runs are faster, because the controller and the hosts cache the code of the modules. See ``docs/performance.md``.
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
  - With ansible-core 2.22, secrets no longer reach registered results.
