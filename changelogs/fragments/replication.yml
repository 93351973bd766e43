---
bugfixes:
  - >-
    guest_restore - waits for a running replication job to finish. Restoring during such a job could make Proxmox delete the
    container's configuration. If replacing a guest fails, the error lists the leftover volumes.
  - >-
    guest_restore - deletes the old replicas of a replaced guest, and schedules its jobs. If you have restored a replicated VM
    before, check ``pvesr status``, because its target may still have the data from before the restore.
  - >-
    vm, container - removing a replicated guest also removes its replicas, or lists the replicas that it has to keep.
    ``replication_job`` warns if the target of a new job already has volumes of the guest's VMID.
  - >-
    guest_migrate, node_maintenance - detect a failing replication job before the first guest stops. ``ha_resource`` warns about
    such a job.
  - Rollbacks, snapshot removals and migrations wait for a running replication job. After a rollback or ``move_volumes``, the jobs
    are scheduled immediately.
  - replication_job - removing a job keeps its replica while the node of the guest is offline.
