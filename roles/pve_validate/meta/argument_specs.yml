---
argument_specs:
  main:
    short_description: Validate the inventory
    description:
      - Checks the variables of all hosts on the controller, without connecting to any host, and reports every problem at
        once.
      - The variables below apply to the whole inventory.
    options:
      pve_hosts:
        type: str
        default: pve
        description: >-
          Group or host pattern that the playbooks target. Set it with C(-e), because a playbook selects its hosts before it
          reads inventory variables.
      pbs_hosts:
        type: str
        default: pbs
        description: Group or host pattern of the backup servers. Set it with C(-e), like C(pve_hosts).
      pve_plan_file:
        type: str
        description: >-
          File on the controller to which C(plan.yml) writes its plan as JSON. C(upgrade.yml) refuses it.
      pve_plan_approved:
        type: str
        description: >-
          An approved plan file from C(plan.yml). C(site.yml) stops before its first change if it would do anything that is
          not in this plan. C(upgrade.yml) refuses it.
      pve_plan_fail:
        type: bool
        default: false
        description: Whether C(plan.yml) fails if it finds drift, so that C(ansible-playbook) exits with 2.
      pve_inventory_name:
        type: str
        version_added: 0.5.0
        description: >-
          Name that distinguishes this inventory from others that manage the same cluster. Runs use the name to find what this
          inventory has declared and granted before. Without a name, an inventory is recognized by its repository or its path.
      pve_untracked:
        type: list
        elements: str
        version_added: 0.5.0
        description: >-
          Objects that the inventory no longer declares and hands over, such as C(user alice@pve). They are neither withdrawn nor
          listed as drift.
      pve_superseded_commits:
        type: list
        elements: str
        version_added: 0.7.0
        description: >-
          Applied commits that this checkout replaces although it does not contain them, such as those of a branch that was
          given up. What only they have declared then counts as deleted from the inventory. Set it with C(-e) for one run.
      pve_validate_known:
        type: dict
        version_added: 0.7.0
        description: >-
          Design warnings that you accept, each with a reason. Each key is the ID that the warning names, such as
          V(corosync-bond-mode).
      pve_read_timeout:
        type: int
        default: 180
        version_added: 0.3.0
        description: Seconds to wait for a host to answer during plan, preflight, verify and report.
      pve_task_hooks:
        type: list
        elements: dict
        description: Your own tasks, which run before or after a phase, or around the upgrade of each node.
        options:
          tasks:
            type: str
            required: true
            description: >-
              File with a list of tasks. A relative path is looked up in the inventory directory, and then in the directory of
              C(ansible.cfg).
          before:
            type: str
            choices: &phases
              - base
              - network
              - host
              - cluster
              - certificate
              - ceph
              - backup_server
              - qdevice
              - mapping
              - storage
              - guest
              - access
              - datacenter
              - sdn
              - firewall
              - backup
              - ha
              - alerts
              - security
              - guest_system
              - upgrade_node
            description: The phase before which the tasks run.
          after:
            type: str
            choices: *phases
            description: The phase after which the tasks run. Set either this key or C(before).
          plan:
            type: bool
            version_added: 0.6.0
            description: >-
              Run the tasks in check mode for the plan, so that the approval, the drift report and the history include each of
              them. Off by default.
      pve_networks:
        type: dict
        description: >-
          Networks by name. Each has a C(cidr) and optionally a C(gateway), C(mtu), C(vlan) and C(purposes), a list of
          C(management), C(cluster), C(storage), C(ceph_public), C(ceph_cluster), C(migration), C(backup) and C(guests). If
          set, every host address must belong to one of them. If you set C(speed) in Mbit/s, C(accept.yml) expects each link
          to run at that speed.
