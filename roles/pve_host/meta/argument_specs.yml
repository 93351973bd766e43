---
argument_specs:
  main:
    short_description: Install and configure Proxmox VE
    description:
      - Turns a bare Debian host into a Proxmox VE node. A node installed from the Proxmox VE ISO is accepted as it is.
      - Host settings without a default are only changed if you define them.
    options:
      pve_host_name:
        type: str
        description: >-
          Node name. It cannot be changed once Proxmox VE is installed. Defaults to the inventory name up to the first dot.
      pve_host_domain:
        type: str
        description: Domain for the FQDN in C(/etc/hosts). Defaults to the inventory name after the first dot.
      pve_host_address:
        type: str
        description: >-
          IP address that the node name resolves to. The address must already be configured on the host. Defaults to
          C(ansible_host).
      pve_host_cluster_name:
        type: str
        description: >-
          Cluster that the node may belong to. The role refuses members of any other cluster. Defaults to C(pve_cluster_name).
      pve_host_repository:
        type: str
        choices: [no-subscription, enterprise, test, none]
        description: >-
          Package repository to enable. Other Proxmox VE repositories are disabled. V(none) leaves the APT sources alone.
          If it is not set, a node keeps a working enterprise repository, and gets that with C(pve_host_subscription_key). Others
          get V(no-subscription).
      pve_host_repository_url:
        type: str
        description: Repository URL of a mirror. Defaults to the official repository.
      pve_host_keyring_url:
        type: str
        description: Keyring URL of a mirror that signs with its own key. Defaults to the official keyring.
      pve_host_keyring_checksum:
        type: str
        description: >-
          SHA-256 or SHA-512 checksum of the keyring, such as C(sha256:DIGEST). Required for any keyring other than the
          official one.
      pve_host_packages:
        type: list
        elements: str
        description: >-
          Additional Debian packages to install. Defaults to C(postfix), C(open-iscsi) and C(chrony) on a new node, none on an
          existing one.
      pve_host_reboot:
        type: str
        choices: [fresh, always, never]
        default: fresh
        description: >-
          When the role may reboot a node. V(fresh) reboots only nodes that have no guests and are not in a cluster. V(always)
          also reboots cluster members, one at a time. V(never) leaves reboots to you.
      pve_host_reboot_timeout:
        type: int
        default: 900
        description: Seconds to wait for a node to come back after a reboot.
      pve_host_microcode:
        type: bool
        default: true
        description: >-
          Install CPU microcode, which also enables Debian's C(non-free-firmware) component. Skipped in VMs and containers,
          and if C(pve_host_repository) is V(none).
      pve_host_subscription_key:
        type: str
        no_log: true
        description: Subscription key of the node.
      pve_host_timezone:
        type: str
        description: Time zone, such as C(Europe/Vienna).
      pve_host_ntp_servers:
        type: list
        elements: str
        description: NTP servers for chrony, optionally followed by chrony options. This list replaces all configured servers.
      pve_host_kernel:
        type: str
        version_added: 0.3.0
        description: >-
          The kernel to boot, such as V(7.0.14-2-pve), even after newer ones are installed. V(latest) removes the pin.
      pve_host_cmdline:
        type: list
        elements: str
        description: >-
          Kernel parameters to set, such as C(intel_iommu=on). Each parameter replaces any existing parameter with the same
          key.
      pve_host_cmdline_absent:
        type: list
        elements: str
        description: Kernel parameters to remove, with or without their value.
      pve_host_modules:
        type: list
        elements: str
        description: Kernel modules to load now and at every boot.
      pve_host_module_options:
        type: dict
        description: Maps each kernel module to its options, written as a single string.
      pve_host_module_blacklist:
        type: list
        elements: str
        description: Kernel modules to blacklist.
      pve_host_sysctl:
        type: dict
        description: Sysctl settings by name.
      pve_host_swappiness:
        type: int
        description: Value of C(vm.swappiness).
      pve_host_swap:
        type: str
        choices: [keep, 'off']
        description: V(off) disables swap permanently, and V(keep) leaves the swap configuration unchanged.
      pve_host_zfs_arc_max:
        type: str
        description: Maximum size of the ZFS ARC, in bytes or as C(8G).
      pve_host_zfs_arc_min:
        type: str
        description: Minimum size of the ZFS ARC, in bytes or as C(1G).
      pve_host_watchdog:
        type: str
        description: >-
          Kernel module of the HA watchdog, such as C(ipmi_watchdog). Takes effect after a reboot. If not set, a node keeps
          its current watchdog, which is C(softdog) on a new installation.
      pve_host_unattended_upgrades:
        type: str
        choices: [absent, security]
        description: >-
          V(security) installs Debian security updates automatically. It never upgrades Proxmox packages and never reboots.
          V(absent) removes the C(unattended-upgrades) package.
      pve_host_iscsi_initiator:
        type: str
        description: >-
          iSCSI initiator name, such as C(iqn.2026-01.org.example:pve1). Each node needs a unique name, and the SAN must grant
          access to that name. Defaults to the name that Debian has generated.
      pve_host_multipath_wwids:
        type: list
        elements: str
        description: WWIDs of the SAN LUNs to configure for multipath on this node. Other LUNs are left unchanged.
  python:
    short_description: Ensure Python is installed
    description:
      - For other roles that may be the first to run on a bare host.
    options: {}
