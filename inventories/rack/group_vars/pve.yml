---
# The virtual rack. hosts.sh provides the hosts and the variables rack_*.
pve_host_repository_url: "{{ rack_repository_url }}/debian/pve"
pve_host_keyring_url: "{{ rack_repository_url }}/proxmox-archive-keyring.gpg"
pve_host_keyring_checksum: "sha256:{{ rack_keyring_sha256 }}"

pve_host_timezone: Europe/Vienna
pve_host_ntp_servers: ["{{ rack_subnets.management.gateway }}"]
pve_host_modules: [nbd]
pve_host_sysctl: {net.ipv4.tcp_keepalive_time: 600}
pve_host_swappiness: 10
pve_host_unattended_upgrades: security
pve_host_iscsi_initiator: "iqn.2026-01.org.example:{{ inventory_hostname }}"

pve_networks:
  management:
    cidr: "{{ rack_subnets.management.cidr }}"
    gateway: "{{ rack_subnets.management.gateway }}"
    purposes: [management]
  cluster: {cidr: "{{ rack_subnets.cluster.cidr }}", purposes: [cluster]}
  storage: {cidr: "{{ rack_subnets.storage.cidr }}", purposes: [storage, ceph_public, ceph_cluster]}
pve_network_interfaces:
  - {name: "{{ rack_interfaces.management }}", type: eth, autostart: false}
  - name: vmbr0
    type: bridge
    bridge_ports: ["{{ rack_interfaces.management }}"]
    addresses: ["{{ rack_networks.management }}/{{ rack_subnets.management.cidr.split('/')[1] }}"]
    gateway: "{{ rack_subnets.management.gateway }}"
  - name: "{{ rack_interfaces.cluster }}"
    type: eth
    addresses: ["{{ rack_networks.cluster }}/{{ rack_subnets.cluster.cidr.split('/')[1] }}"]
  - name: "{{ rack_interfaces.storage }}"
    type: eth
    addresses: ["{{ rack_networks.storage }}/{{ rack_subnets.storage.cidr.split('/')[1] }}"]

pve_cluster_name: rack
pve_cluster_links:
  - {number: 0, address: "{{ rack_networks.cluster }}"}
  - {number: 1, address: "{{ rack_networks.management }}"}

pve_storage_definitions:
  - storage: backup
    type: dir
    path: /srv/backup
    content: [backup]
    prune_backups: {keep_daily: 7, keep_weekly: 4}
  - storage: guests
    type: dir
    path: /srv/guests
    content: [images, rootdir]
# The third disk of a machine that has one. Without a backup server, it belongs to the tests of Ceph
pve_storage_local: "{{ rack_scratch if rack_disks | length > 2 and 'pbs' in groups else [] }}"
rack_scratch:
  - {name: scratch, type: ext4, devices: ["{{ rack_disks[2] }}"]}

pve_mapping_resources:
  - id: licence
    type: usb
    map: [{node: pve1, id: '0529:0001'}]
  - id: media
    type: dir
    map: [{node: pve1, path: /srv}]

# The machines of the rack do not meet the default requirements
pve_preflight_requirements:
  memory_gib: 0.5
  threads: 1
  boot_disk_gib: 4
  free_gib: 0.25
  free_boot_gib: 0.1
  free_install_gib: 1
  ceph_memory_base_gib: 0.5
  ceph_memory_per_osd_gib: 0.5
# Failed checks to accept on containers
pve_preflight_overrides:
  cpu_virtualization: no VMs are started on the virtual rack
  kvm_usable: no VMs are started on the virtual rack

# All machines share a few processors and one disk, so their speed says nothing
pve_accept_limits:
  network_share: 0.01
  retransmit_share: 1
  corosync_ms: 100
  corosync_stop_ms: 1000
  disk_noise_ms: 100
  disk_nvme_ms: 1000
  disk_ssd_ms: 1000
  disk_hdd_ms: 1000
  disk_stall_ms: 60000
  pool_mib: 0
  canary_seconds: 900
  memory_share: 0.01
pve_accept_known: {pve3/disks: it has a spare disk for a local storage}

pve_access_roles:
  - {roleid: Operator, privs: [VM.Audit, VM.Console, VM.PowerMgmt, VM.Backup]}
  - roleid: Terraform
    privs: [Datastore.AllocateSpace, Datastore.Audit, Pool.Audit, SDN.Use, VM.Allocate, VM.Audit, VM.Clone, VM.Config.CPU,
            VM.Config.Disk, VM.Config.Memory, VM.Config.Network, VM.Config.Options, VM.PowerMgmt]
pve_access_groups:
  - {groupid: operators, comment: On call}
pve_access_users:
  - {userid: alice@pve, groups: [operators], comment: Without a password until she is given one}
  - {userid: terraform@pve, comment: Has a token only}
pve_access_tokens:
  - {tokenid: terraform@pve!rack, comment: For Terraform, privsep: true, secret_file: /etc/pve/priv/terraform.token}
pve_access_acls:
  - {path: /, ugid: operators, roleid: PVEAuditor}
  - {path: /vms, ugid: operators, roleid: Operator}
  - {path: /, ugid: terraform@pve, roleid: Terraform}
  - {path: /, ugid: terraform@pve!rack, roleid: Terraform}

pve_datacenter_options:
  keyboard: de
  migration: {type: secure, network: "{{ rack_subnets.management.cidr }}"}
  console: html5
pve_datacenter_node_options: {description: "A machine of the virtual rack {{ rack_name }}"}
pve_datacenter_notification_targets:
  - {name: operators, type: sendmail, mailto: [ops@example.org]}
pve_datacenter_notification_matchers:
  - {name: trouble, match_severity: ['warning,error,unknown'], target: [operators]}
# The rack has no mail server
pve_alerts_test: false
