---
minor_changes:
  - awx.yml - with ``awx_inventory_source``, it creates the inventory, which AWX then takes from your repository before each
    job.
  - awx.yml - there are templates for the report and for the upgrade of Ceph. Upgrades offer check mode and a limit, and surveys
    ask for ``pve_power_force``, ``pve_power_skip``, ``ceph_allow_wipe`` and others. Update the image, and run the playbook
    again to get them.
  - awx.yml - the template ``restore the whole site`` requires the name of the cluster. If you launch it through the API, add
    ``pve_restore_confirm``. A shell does not need it.
  - awx.yml - it now writes the surveys of ``deploy``, ``start up``, ``restore the whole site`` and the workflow, too. If you
    have added questions or extra variables to these, copy the template in AWX before you run it.
bugfixes:
  - awx.yml - an empty schedule variable removes the existing schedule, and a second run no longer changes the workflow.
  - Answers in a survey of AWX keep their text with ansible-core 2.19 and later. ``0110`` was read as 72, and ``on`` as true.
  - An inventory source of AWX finds the plugin ``baremetal.proxmox.guests`` in a clone of this repository.
  - In AWX, the node that creates the cluster and keeps token files could differ from job to job. It is now the first by name.
    If another node has such files outside of ``/etc/pve/priv``, name it in ``pve_cluster_first_node``.
  - backup_server_recovery.yml - it fails if the inventory or ``--limit`` leaves no backup server. It used to report success.
