minor_changes:
  - pve_alerts - One declaration routes the notifications of nodes and backup servers to mail and webhooks, sets up a mail relay and log
    forwarding, and has the nodes report quorum, links, bonds, Ceph, storages, backups and certificates. See ``docs/alerts.md``.
  - A notification target that is new or has changed gets a test message. ``pve_alerts_test=false`` turns that off, and
    ``pve_verify_notifications`` tests all of them.
  - The validation warns if nobody would hear of a failed backup.
  - awx.yml - Schedules ``verify.yml`` and a plan that fails on drift. Set ``awx_verify_schedule`` and ``awx_drift_schedule`` to an empty
    text if you do not want them.
  - pve_guest_pairs - With ``check``, the shared address follows a service.
