---
argument_specs:
  main:
    short_description: Install Proxmox VE on bare machines
    description:
      - Boots machines from Proxmox's installer, and answers its questions from the inventory.
      - Machines with neither a BMC nor C(pve_install_method), and those with an operating system, are left alone.
    options:
      pve_install_bmc_address:
        type: str
        description: Host name or IP address of the machine's BMC, optionally with a port.
      pve_install_bmc_protocol:
        type: str
        choices: [redfish, ipmi]
        description: Protocol of the BMC. The default is V(redfish). IPMI has neither virtual media nor HTTP boot.
      pve_install_bmc_boot_mode:
        type: str
        choices: [uefi, bios]
        description: >-
          Firmware mode for the installer. By default, the mode is not changed with Redfish, and is set to V(uefi) with IPMI.
      pve_install_bmc_username:
        type: str
        description: User name for the BMC.
      pve_install_bmc_password:
        type: str
        no_log: true
        description: Password for the BMC.
      pve_install_bmc_validate_certs:  # generated
        type: bool
        default: true
        description: Whether to validate the certificate of the BMC.
      pve_install_bmc_ca_path:  # generated
        type: path
        description: File on the controller with the CA certificates to trust for the BMC, instead of those of the system.
      pve_install_method:
        type: str
        choices: [media, pxe, http, stick]
        description: >-
          How the machine gets the installer: from the virtual drive of its BMC, over the network by PXE or UEFI HTTP boot, or
          from a USB stick. Only V(media) needs a BMC. The default is V(media), or V(pxe) if the BMC uses IPMI.
      pve_install_serial:
        type: str
        description: Serial number or Dell service tag of the machine. Required unless C(pve_install_mac) is set.
      pve_install_mac:
        type: str
        description: >-
          MAC address of the NIC for the management address. By default, the NIC is taken from C(pve_network_interfaces).
      pve_install_disks:
        type: list
        elements: str
        description: >-
          Disks for the system, with paths such as C(/dev/disk/by-id/ata-MODEL_SERIAL). The installer erases them. Two disks are
          mirrored.
      pve_install_filesystem:
        type: str
        choices: [zfs, btrfs, ext4, xfs]
        default: zfs
        description: Root file system. V(ext4) and V(xfs) are created on LVM, and only support a single disk.
      pve_install_dns:
        type: str
        description: IP address of the DNS server. Defaults to the gateway.
      pve_install_dhcp_vlan:
        type: int
        version_added: 0.8.0
        description: >-
          VLAN tag with which the installer gets its address by DHCP and reaches the controller, or V(0) for none. Defaults to
          C(network.vlan.vid) of C(pve_install_answer). Needs the installer of Proxmox VE 9.3 or later.
      pve_install_root_password:
        type: str
        no_log: true
        description: >-
          The root password, or its hash. By default, the password is random, so that root can only log in with an SSH key.
      pve_install_ssh_keys:
        type: list
        elements: str
        description: Public SSH keys that may log in as root. Defaults to C(~/.ssh/id_*.pub) on the controller.
      pve_install_answer:
        type: dict
        default: {}
        description: >-
          Additional options of Proxmox's answer file by section, such as V({global: {keyboard: de}}). Valid sections are
          C(global), C(network), C(disk-setup) and C(first-boot).
      pve_install_iso:
        type: path
        description: ISO image of Proxmox VE 8.4 or later on the controller.
      pve_install_media:
        type: str
        no_log: true
        description: >-
          URL of the prepared image for the BMCs, if they cannot load it from the controller over HTTPS. The image is
          C(proxmox.iso) in C(pve_install_directory).
      pve_install_confirm:
        type: list
        elements: str
        version_added: 0.8.0
        description: >-
          The machines that this run may erase and install, by their names in the inventory. Only valid as an extra variable.
      pve_install_reinstall:
        type: bool
        default: false
        description: Install this machine even if it has an operating system. Requires C(-e pve_allow_reinstall=true).
      pve_allow_reinstall:
        type: bool
        description: >-
          Allow this run to reinstall the machines that have C(pve_install_reinstall) set. Set it with C(-e), never in the
          inventory.
      pve_install_address:
        type: str
        description: Host name or IP address at which the machines and their BMCs reach the controller. Detected by default.
      pve_install_port:
        type: int
        default: 8443
        description: TCP port on the controller for the installer.
      pve_install_boot_port:
        type: int
        default: 8480
        description: TCP port on the controller for machines that boot from the network.
      pve_install_dhcp_server:
        type: str
        choices: [dnsmasq, isc, kea]
        default: dnsmasq
        description: >-
          The DHCP server of the management network. The run prints the configuration lines that this server needs for network
          boots.
      pve_install_ipxe:
        type: path
        default: /usr/lib/ipxe/snponly.efi
        description: Path on the controller of the iPXE binary for UEFI HTTP boot.
      pve_install_directory:
        type: path
        default: ~/.ansible/baremetal_proxmox_install
        description: Directory on the controller for the prepared image and the state of installations.
      pve_install_known_hosts:
        type: path
        default: ~/.ssh/known_hosts
        description: File on the controller in which the SSH host keys of the installed machines are saved.
      pve_install_boot_timeout:
        type: int
        default: 1200
        description: Boot timeout in seconds. It applies to booting the installer, and again to booting the installed system.
      pve_install_timeout:
        type: int
        default: 3600
        description: Installation timeout in seconds. The run also waits this long for you to boot the next machine manually.
