---
# HA on the virtual rack. Only used if there are guests and a second node (see pve_rehearsal.rack.inventory).
pve_ha_guests:
  - {sid: 'vm:110', state: stopped, max_restart: 2, comment: web}
  - {sid: 'vm:111', state: stopped, max_restart: 2, comment: db}
# On local disks, the role pins the VMs to their node
pve_ha_placement: "{{ rack_ha_placement if 'ceph' in groups and rack_new_guests | length > 0 else [] }}"
# The machines of the rack have no watchdog
pve_ha_watchdog_check: false

rack_ha_placement: "{{ rack_ha_nodes + (rack_ha_guests if rack_release == 'trixie' else []) }}"
rack_ha_nodes:
  - {name: front, how: prefer, guests: ['vm:110'], nodes: [pve1, pve2], comment: Where the network is fast}
# Proxmox VE 8 does not support these rules
rack_ha_guests:
  - {name: separate, how: apart, guests: ['vm:110', 'vm:111']}

# HA needs their disks on a shared storage. On other racks than the demo, the first machine brings these VMs along.
pve_guest_vms: "{{ rack_ha_vms | selectattr('vmid', 'in', rack_new_guests) }}"
rack_ha_vms:
  - {vmid: 110, name: web, node: pve1, memory: 128, disks: "{{ rack_ha_disks }}", networks: {net0: {bridge: vmbr0}}}
  - {vmid: 111, name: db, node: pve1, memory: 128, disks: "{{ rack_ha_disks }}", networks: {net0: {bridge: vmbr0}}}
rack_ha_disks:
  scsi0: {storage: "{{ 'vms' if 'ceph' in groups else 'guests' }}", size: 64M}
