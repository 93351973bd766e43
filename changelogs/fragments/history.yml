---
minor_changes:
  - >-
    A run that changes something leaves a record in ``/etc/pve/priv/baremetal-proxmox-history`` and in the journal: user,
    controller, commit or AWX job, changes and result. ``history.yml`` prints the records, and the report shows the latest runs.
    To get the ``history`` template in AWX, add ``playbooks/history.yml`` to an existing project, with an import of
    ``baremetal.proxmox.history``.
  - phases callback - after Ctrl-C, warns that changes may have been made and that a step may still be running, and explains
    what to do next.
