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
      pve_host_timezone:  # generated
        type: str
        description: Time zone, such as V(Europe/Vienna) or V(UTC).
      pve_host_ntp_servers:  # generated
        type: list
        elements: str
        description: Time servers for chrony, as addresses or host names. Options of chrony can follow (V(ntp.example.org
          iburst nts)), and C(pool) can precede. They replace the servers and pools in C(/etc/chrony/chrony.conf). An empty
          list changes nothing.
      pve_host_kernel:  # generated
        type: str
        version_added: 0.3.0
        description: The kernel to boot, such as V(6.17.13-2-pve), even if there are newer ones. V(latest) removes the pin.
      pve_host_cmdline:  # generated
        type: list
        elements: str
        description: Kernel parameters to set, such as V(intel_iommu=on). Other parameters are kept. They replace all parameters
          of the same name, so that V(iommu=pt) replaces C(iommu=soft). List all values of a parameter that occurs several
          times, such as C(console).
      pve_host_cmdline_absent:  # generated
        type: list
        elements: str
        description: Kernel parameters to remove, with or without a value.
      pve_host_modules:  # generated
        type: list
        elements: str
        description: Kernel modules to load now and at every boot.
      pve_host_module_options:  # generated
        type: dict
        description: Options by kernel module, each as one line of modprobe.d(5). A change updates the initramfs.
      pve_host_module_blacklist:  # generated
        type: list
        elements: str
        description: Kernel modules that are not loaded automatically. A change updates the initramfs.
      pve_host_sysctl:  # generated
        type: dict
        description: Kernel settings by name. They override all other files.
      pve_host_swappiness:  # generated
        type: int
        description: Value of C(vm.swappiness).
      pve_host_swap:  # generated
        type: str
        choices: [keep, 'off']
        description: V(off) disables swap permanently by masking C(swap.target). V(keep) changes nothing.
      pve_host_zfs_arc_max:  # generated
        type: str
        description: Maximum size of the ZFS cache in bytes, or with a unit as in V(8G). V(0) is the default of ZFS, which
          ignores a maximum that is not above the minimum.
      pve_host_zfs_arc_min:  # generated
        type: str
        description: Minimum size of the ZFS cache, such as V(1G). V(0) is the default of ZFS, 1/32 of the memory.
      pve_host_watchdog:  # generated
        type: str
        description: Kernel module of the watchdog for HA, such as V(ipmi_watchdog) or V(iTCO_wdt). The default of Proxmox
          VE is V(softdog). A change requires a reboot, because an active watchdog must not be stopped.
      pve_host_unattended_upgrades:  # generated
        type: str
        choices: [absent, security]
        description: V(security) installs Debian's security updates automatically, but no Proxmox packages, and never reboots.
          V(absent) removes this policy. The role also removes the package C(unattended-upgrades).
      pve_host_iscsi_initiator:  # generated
        type: str
        description: iSCSI initiator name, such as V(iqn.2026-01.org.example:pve1). It has to be unique, and the SAN has
          to allow it. Without one, the machine keeps the name that Debian has generated. A change requires a reboot if
          the machine is connected to a SAN.
      pve_host_multipath_wwids:  # generated
        type: list
        elements: str
        description: WWIDs of the LUNs that the machine reaches through several paths. They are added to C(/etc/multipath/wwids).
          Other WWIDs in this file are kept. To remove one, run C(multipath -w WWID).
  python:
    short_description: Ensure Python is installed
    description:
      - For other roles that may be the first to run on a bare host.
    options: {}
