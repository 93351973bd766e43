---
argument_specs:
  main:
    short_description: Upgrade a node while its guests run elsewhere
    description:
      - Moves the guests of a node to the others, upgrades all packages, reboots if necessary, and brings the guests back.
      - Run it on one node at a time, as C(playbooks/upgrade.yml) does.
    options:
      pve_upgrade_to:
        type: int
        choices: [9]
        description: Upgrade Proxmox VE 8 to this release. By default, nodes stay within their release.
      pve_upgrade_accept:
        type: list
        elements: str
        default: []
        description: >-
          C(pve8to9) findings to ignore. Each entry is a substring of the message, such as V(VM.Monitor). See
          O(baremetal.proxmox.node_upgrade#module:accept).
      pve_upgrade_plan_file:
        type: str
        version_added: 0.7.0
        description: File on the controller to which C(upgrade.yml --check) writes its plan as JSON.
      pve_upgrade_plan_approved:
        type: str
        version_added: 0.7.0
        description: A file from C(upgrade.yml --check) with the versions to install.
      pve_upgrade_plan_fail:
        type: bool
        default: false
        version_added: 0.7.0
        description: Whether C(upgrade.yml --check) fails if there is something to do, so that C(ansible-playbook) exits with 2.
      pve_upgrade_unlisted:
        type: str
        choices: [keep, upgrade]
        default: keep
        version_added: 0.6.0
        description: >-
          What happens to packages that the approved plan does not list. With V(upgrade), they get their latest version, and
          apt may add or remove them.
      pve_upgrade_remove_kernels:
        type: bool
        default: false
        version_added: 0.6.0
        description: >-
          Remove old Proxmox kernels from nodes and backup servers after their upgrade. The running, the pinned and the two
          newest kernels always stay, see M(baremetal.proxmox.old_kernels).
      pve_upgrade_guests:
        type: dict
        default: {}
        description: >-
          What may happen to running guests, by VMID, name, tag, or C(*) for all others: V(migrate), V(interrupt) or V(keep),
          as in O(baremetal.proxmox.node_maintenance#module:guests). To preserve the order of the entries in AWX, write them
          as a list.
      pve_upgrade_quorum:
        type: bool
        default: true
        description: >-
          Refuse to upgrade a node if the remaining nodes would lose quorum without it. Two nodes without a QDevice require
          V(false).
      pve_upgrade_reboot:
        type: str
        choices: [auto, never]
        default: auto
        description: V(auto) reboots the node if the upgrade requires it. V(never) only reports that a reboot is required.
      pve_upgrade_reboot_timeout:
        type: int
        default: 900
        description: Time limit for a reboot in seconds.
      pve_upgrade_ceph_accept:
        type: list
        elements: str
        default: "{{ pve_ceph_health_accept | default([]) }}"
        description: Ceph health checks to ignore, such as V(POOL_NO_REDUNDANCY).
      pve_upgrade_patience:
        type: int
        default: 600
        description: Seconds to wait for running tasks, and for Ceph to be healthy, before and after the upgrade of a node.
      pve_upgrade_backup_max_age:
        type: str
        description: C(upgrade.yml) requires that every running guest has a backup younger than this, such as V(1d).
      pve_upgrade_backup_storage:
        type: str
        description: >-
          With O(pve_upgrade_backup_max_age), only backups on this storage count. The playbook first backs up any guest without a
          recent backup.
