---
minor_changes:
  - A warning that applies to more than three guests or other items is shown once, with the first few names and the total count.
  - node_facts - returns ``cluster_name``.
bugfixes:
  - >-
    All checks, phases and reports accept the aliases that the modules accept, which are ``name`` for the identifier of an item
    and Proxmox's spelling with dashes. For example, a security group with ``name`` no longer fails validation.
  - In playbook runs, error hints name the inventory variable, such as ``pve_guest_remove``, instead of the module option.
  - >-
    new.yml - for members of a cluster, it writes the name of that cluster and points to ``gather.yml``. It no longer proposes a
    ZFS pool whose name is taken, or a second Ceph cluster.
