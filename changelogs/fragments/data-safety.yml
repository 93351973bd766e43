---
breaking_changes:
  - >-
    A run stops if it would configure the cluster on a host that has not joined it, for example with ``--limit``.
  - >-
    vm, container - a guest is not created on a storage that has volumes with its VMID, unless you list it in
    ``ignore_volumes`` (``pve_guest_ignore_volumes``).
  - >-
    replication_job - a job is not created or enabled if its target has a volume that the guest's node lacks.
minor_changes:
  - pve_guest - grant the ranges of ``lxc.idmap`` lines in ``/etc/subuid`` and ``/etc/subgid`` on all nodes.
  - Modules pass on the warnings of Proxmox's tasks.
  - vm, container - warn if a guest that is to be changed is locked.
  - storage - warn that new mount options only take effect when the nodes mount the storage again.
bugfixes:
  - >-
    Playbooks no longer take a host that has not joined for the cluster. If such a host was listed first, they created users and
    guests on it, and ``patch.yml`` emptied the inventory.
  - replication_job - keep the replica of a removed job if the guest's node lacks its data.
  - The plan and check mode no longer hang on a guest that HA is moving.
  - vm, container - a rebuild keeps the ``firewall`` flag of each network interface.
  - vm - a removal frees the volumes that Proxmox leaves behind, or fails and names them.
  - container - a removal that has failed after freeing some volumes can be completed.
  - vm - after a lock timeout, the settings that Proxmox has left pending are applied without a restart.
  - pve_guest - accept bind mounts that are written with ``volume`` or as a string.
  - pve_guest - no longer warn about a container's gateway outside its subnet, to which Proxmox adds a route.
  - pve_verify - accept HA resources that have ``name`` in place of ``sid``, and print no empty summary.
  - role - name the privileges that replace ``VM.Monitor``, and propose no unrelated ones.
