---
security_fixes:
  - >-
    Errors, plans, diffs and the results of modules mask the login and the query of every URL, the path of a webhook's URL, and
    the values of HTTP headers. **If earlier logs or plan files contain such secrets, replace the secrets.**
  - >-
    ``gather.yml`` and ``patch.yml`` no longer write URLs and headers that may contain a secret. **Check inventories that an
    earlier release has gathered or patched** for the tokens of webhooks and the passwords of mirrors.
bugfixes:
  - >-
    Migrations, drains, ``node_remove`` and the checks of firewalls and SDN find the storage of a disk that is written as
    ``file=STORAGE:VOLUME``.
  - Modules repeat a call that Proxmox answers with ``got no worker upid``, which can happen while several tasks run at once.
  - >-
    Playbooks no longer take a host that has not joined for the cluster. If such a host was listed first, they created users and
    guests on it, and ``patch.yml`` emptied the inventory.
  - The history lists a rebuild once instead of three times, and an ad hoc command no longer stays ``unfinished``.
  - The plan and check mode no longer hang on a guest that HA is moving.
  - >-
    The plan and ``site.yml`` no longer warn that a node does not exist if the same run adds it. The plan has a ``?`` line for the
    images and snippets that this node gets after it has joined.
  - The plan shows a replaced password or snippet as ``(set) → (secret)``. It used to call the old value ``unset``.
  - ceph_mon - resets a failed unit before it creates the monitor, because systemd refused to start it again.
  - ceph_osd - activates the volume groups and links ``ceph.conf`` before it starts an existing OSD on a new installation.
  - container - a removal that has failed after freeing some volumes can be completed.
  - >-
    node_remove - moves a recovered guest to a node that has its shared storages, and removes its stale lock. It keeps the quorum
    of a cluster whose expected votes were lowered.
  - >-
    pve_guest - accepts bind mounts that are written with ``volume`` or as a string, and no longer warns about a container's
    gateway outside its subnet.
  - >-
    pve_patch - finds manual changes to settings that a guest only gets at its creation, such as the CPU type or the boot order,
    and to a memory or disk size from ``pve_guest_defaults``. It also finds new objects on a backup server of a kind that the
    inventory does not list. It names the differences that it cannot write, and only says "The patch is empty" if there are none.
  - >-
    pve_patch - no longer takes values that Proxmox adds itself, such as ``ms-cert`` of an EFI disk, for manual changes. Removing
    the last entry of ``networks`` no longer removes ``net0``, too.
  - >-
    pve_validate - the error for ``rebuild: true`` shows a time that you can copy, and that for lae.proxmox's
    ``pve_zfs_create_volumes`` points to ``pve_storage_datasets``.
  - pve_verify - accepts HA resources that have ``name`` in place of ``sid``.
  - restore.yml - single guests can be restored while a node is off.
  - role - names the privileges that replace ``VM.Monitor``, and proposes no unrelated ones.
  - site.yml - a new replication job whose guest has failed over to its target is created in the reverse direction.
  - vm - ``before`` and ``after`` keep the ``format`` of a disk that the item does not list.
  - vm - after a lock timeout, the settings that Proxmox has left pending are applied without a restart.
  - vm, container - a rebuild keeps the ``firewall`` flag of each network interface.
  - >-
    vm, container - if ``allow_remove`` or ``allow_rebuild`` names a guest whose VMID another guest has taken, the error no longer
    offers the line that would destroy the other guest.
