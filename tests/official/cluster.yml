---
# The variables of the nodes. inventory.py adds the hosts, the BMC and the variables rack_*.
# No repository is set, so the nodes use the defaults of the collection.
pve_install_serial: "S-{{ inventory_hostname }}"
pve_install_disks: ["/dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_{{ inventory_hostname }}-root"]
pve_install_filesystem: ext4

pve_networks:
  management: {cidr: 10.99.0.0/24, gateway: 10.99.0.1, purposes: [management]}
  cluster: {cidr: 10.98.0.0/24, purposes: [cluster]}
  storage: {cidr: 10.97.0.0/24, purposes: [ceph_public]}
pve_network_interfaces:
  - {name: vmbr0, bridge_ports: [ens18], addresses: ["{{ rack_networks.management }}/24"], gateway: 10.99.0.1}
  - {name: ens19, addresses: ["{{ rack_networks.cluster }}/24"]}
  - {name: ens20, addresses: ["{{ rack_networks.storage }}/24"]}

pve_cluster_name: official
pve_cluster_links:
  - {number: 0, address: "{{ rack_networks.cluster }}"}
  - {number: 1, address: "{{ rack_networks.management }}"}

pve_ceph_mons: [pve1, pve2, pve3]
pve_ceph_mgrs: [pve1]
pve_ceph_osds:
  - {device: "{{ rack_disks[0] }}"}
pve_ceph_pools:
  - {name: vms, pg_num: 32, add_storages: true}

pve_storage_definitions:
  - {storage: local, type: dir, path: /var/lib/vz, content: [backup, import, iso, vztmpl]}
pve_guest_images:
  - {name: debian-13-cloud.qcow2, storage: local, url: "{{ rack_guest_image_url }}"}
rack_guest_image_url: https://cloud.debian.org/images/cloud/trixie/latest/debian-13-genericcloud-amd64.qcow2
pve_guests:
  - name: web
    kind: vm
    vmid: 110
    node: pve2
    image: debian-13-cloud
    address: 10.99.0.110
    storage: vms
    disk: 4G
    memory: 512
    kvm: "{{ rack_has_nested_kvm }}"
pve_ha_guests:
  - {sid: 'vm:110'}

# The machines are small, share the cores and the disk of one host, and may be emulated
pve_preflight_requirements:
  threads: 1
  boot_disk_gib: 4
  ceph_memory_base_gib: 2
  ceph_memory_per_osd_gib: 1
  latency_warn_ms: 1000
  latency_fail_ms: 5000
  # QEMU's hardware clock has whole seconds
  clock_warn_seconds: 2
  clock_fail_seconds: 5
pve_ceph_settings:
  - {who: osd, name: osd_memory_target, value: 1G}
  - {who: global, name: mon_warn_on_slow_ping_time, value: 10000}
pve_ceph_health_accept: [BLUESTORE_SLOW_OP_ALERT, MON_CLOCK_SKEW, SLOW_OPS]
pve_accept_limits: {canary_seconds: 900}
pve_read_timeout: 600
pve_install_boot_timeout: 2400
pve_host_reboot_timeout: 1800
pve_network_confirm_timeout: 900
pve_cluster_timeout: 1200
pve_ceph_timeout: 1200
pve_ceph_osds_timeout: 1800
pve_ceph_health_timeout: 1800
