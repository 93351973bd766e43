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
      pve_upgrade_accept:  # generated
        type: list
        elements: str
        default: []
        description: Findings of Proxmox's check (C(pve8to9) or C(pbs3to4)) that do not matter. Each entry is a part of
          their text, such as V(VM.Monitor). Besides failures, those warnings stop the upgrade after which the machine may
          not boot, or a guest may not start or have no network.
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
      pve_upgrade_unlisted:  # generated
        type: str
        choices: [keep, upgrade]
        default: keep
        version_added: 0.6.0
        description: What happens to packages that the given versions, or the approved plan, do not list. With V(upgrade),
          they get their latest version, and apt may add or remove them.
      pve_upgrade_remove_kernels:
        type: bool
        default: false
        version_added: 0.6.0
        description: >-
          Remove old Proxmox kernels from nodes and backup servers after their upgrade. The running, the pinned and the two
          newest kernels always stay, see M(baremetal.proxmox.old_kernels).
      pve_upgrade_guests:  # generated
        type: dict
        default: {}
        description: What may happen to running guests, by VMID, name, tag, or C(*) for all others. The first entry that
          names a guest counts. AWX only preserves that order if the variable is written as a list. With V(migrate), the
          default, a guest must not be interrupted. If it cannot be migrated live, such as a container or a VM with a PCI
          device, nothing is changed. With V(interrupt), such a guest is restarted on another node. If it cannot move, it
          is shut down until the end of the maintenance. With V(keep), it keeps running on the node, which must not be rebooted
          then. The HA manager migrates its VMs anyway. For its containers, V(keep) is refused, because it would restart
          them.
      pve_upgrade_quorum:  # generated
        type: bool
        default: true
        description: Refuse the maintenance if the other nodes have no quorum without this one. With V(false), their guests
          keep running, but the cluster cannot be changed until the node is back. Two nodes without a QDevice require it.
          It has no effect with HA resources, because HA would restart the other node.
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
      pve_upgrade_patience:  # generated
        type: int
        default: 600
        description: Time in seconds to wait for running tasks, and for Ceph to be healthy, before and after the work on
          a node.
      pve_upgrade_backup_max_age:
        type: str
        description: C(upgrade.yml) requires that every running guest has a backup younger than this, such as V(1d).
      pve_upgrade_backup_storage:
        type: str
        description: >-
          With O(pve_upgrade_backup_max_age), only backups on this storage count. The playbook first backs up any guest without a
          recent backup.
