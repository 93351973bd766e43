---
# yamllint disable rule:truthy
# Guests behind NAT: a bridge without ports is each machine's own, with the same address on all of them, and in no declared
# network. Settings of the host in the forms in which people write them.
pve:
  hosts:
    pve1: {ansible_host: 192.0.2.11}
    pve2: {ansible_host: 192.0.2.12}
    pve3: {ansible_host: 192.0.2.13}
  vars:
    pve_cluster_name: nat
    pve_networks:
      management: {cidr: 192.0.2.0/24, gateway: 192.0.2.1}
    pve_network_interfaces:
      - {name: vmbr0, bridge_ports: [eno1], addresses: ["{{ ansible_host }}/24"], gateway: 192.0.2.1}
      - name: vmbr1
        addresses: [10.10.10.1/24]
        post_up:
          - sysctl -w net.ipv4.ip_forward=1
          - iptables -t nat -A POSTROUTING -s 10.10.10.0/24 -o vmbr0 -j MASQUERADE
        post_down: [iptables -t nat -D POSTROUTING -s 10.10.10.0/24 -o vmbr0 -j MASQUERADE]
      - {name: vmbr2, type: OVSBridge, ovs_ports: [int2]}
      - {name: int2, type: OVSIntPort, ovs_bridge: vmbr2, addresses: [10.20.20.1/24]}
    pve_host_timezone: Etc/UTC
    pve_host_ntp_servers: [192.0.2.1, pool 2.debian.pool.ntp.org iburst, "2001:db8::1"]
    pve_host_cmdline: [intel_iommu=on, "console=ttyS0,115200n8", "zfs.zfs_arc_max=8589934592"]
    pve_host_cmdline_absent: [quiet]
    pve_host_modules: [vfio, vfio-pci, nf_conntrack]
    pve_host_module_options: {vfio-pci: "ids=10de:1eb8,10de:10f8", kvm: ignore_msrs=1}
    pve_host_sysctl: {net.ipv4.ip_forward: true, kernel.core_pattern: "|/bin/false", net/ipv4/conf/eno1.100/rp_filter: 0}
    pve_host_swappiness: "10"
    pve_host_swap: off
    pve_host_zfs_arc_max: 8G
    pve_host_zfs_arc_min: 1073741824
    pve_host_packages: [postfix, chrony, "libnss3:amd64", "ifupdown2=3.3.0-1+pmx7"]
    pve_host_repository_url: https://mirror.example.org/debian/pve
    # Proxmox's own key from another place: its checksum is known
    pve_host_keyring_url: http://mirror.example.org/debian/proxmox-archive-keyring-trixie.gpg
    pve_host_subscription_key: "pve2c-012345678{{ inventory_hostname[-1] }}"
    pve_network_confirm_pings: [{address: 192.0.2.1, what: the switch}]
    pve_verify_members: [pve1, pve2, pve3]
    pve_storage_definitions:
      - {storage: usb, type: dir, path: /mnt/usb, content: [backup], is_mountpoint: yes}
