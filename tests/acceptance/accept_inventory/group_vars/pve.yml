---
# For tests/rack/specs/accept.yml. The number of a machine is the last octet of its management address.
number: "{{ rack_networks.management.split('.')[3] }}"
pve_host_repository_url: "{{ rack_repository_url }}/debian/pve"
pve_host_keyring_url: "{{ rack_repository_url }}/proxmox-archive-keyring.gpg"
pve_host_keyring_checksum: "sha256:{{ rack_keyring_sha256 }}"
pve_host_ntp_servers: [10.99.0.1]
pve_preflight_overrides:
  cpu_virtualization: no VMs are started on the virtual rack
  kvm_usable: no VMs are started on the virtual rack

pve_networks:
  management: {cidr: 10.99.0.0/24, gateway: 10.99.0.1, purposes: [management]}
  storage: {cidr: 10.97.0.0/24, mtu: 9000, purposes: [storage, cluster]}
pve_network_interfaces:
  - {name: ens18}
  - {name: vmbr0, bridge_ports: [ens18], addresses: ["10.99.0.{{ number }}/24"], gateway: 10.99.0.1}
  - {name: bond0, slaves: [ens19, ens20], bond_mode: 802.3ad, bond_lacp_rate: fast, mtu: 9000}
  - {name: vmbr1, bridge_ports: [bond0], bridge_vlan_aware: true, bridge_vids: "20 30", mtu: 9000}
  - name: bond1
    slaves: [ens21, ens22]
    bond_mode: active-backup
    bond_primary: ens21
    mtu: 9000
    addresses: ["10.97.0.{{ number }}/24"]

pve_cluster_name: rack
pve_cluster_links:
  - {number: 0, address: "10.99.0.{{ number }}"}
  - {number: 1, address: "10.97.0.{{ number }}"}

# The tests create neither of them: accept.yml has to find their VLANs here
pve_guest_vms:
  - {vmid: 130, name: web, node: pve1, networks: {net0: {model: virtio, bridge: vmbr1, tag: 20}}}
pve_sdn_zones:
  - {zone: lan, type: vlan, bridge: vmbr1}
pve_sdn_vnets:
  - {vnet: office, zone: lan, tag: 30}

# Emulated machines that share two cores
pve_accept_seconds: 3
pve_accept_limits:
  network_share: 0.0001
  # the switch is a program, and loses frames at a few hundredths of the speed that the NICs claim
  network_load: 0.0005
  # and whenever a machine waits for a core for too long
  frame_loss: 0.2
  retransmit_share: 1
  corosync_ms: 2000
  corosync_stop_ms: 3000
  disk_noise_ms: 40
  disk_nvme_ms: 1000
  disk_ssd_ms: 1000
  disk_hdd_ms: 1000
  disk_stall_ms: 60000
  pool_mib: 0
  canary_seconds: 900
  link_seconds: 30
  ha_seconds: 900
  ceph_seconds: 120
