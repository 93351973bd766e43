---
# Stories that have found a fault which only shows in a whole run. tests/unit/test_simulation.py plays them.
- name: A later step does not say "Nothing was changed" after an earlier one has changed something
  events:
    - do: edit
      commit: false
      edits:
        - {variable: pve_access_groups, set: {groupid: operators}}
        - {variable: pve_ha_guests, set: {sid: 'vm:101'}}
    - {do: apply}

- name: The maintenance of a node ends for HA, even if the last HA resource was removed meanwhile
  events:
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, name: app101, kind: vm, node: pve1, storage: nas}}
        - {variable: pve_ha_guests, set: {sid: 'vm:101'}}
    - {do: apply}
    - {do: drain, node: pve1}
    - do: edit
      commit: false
      edits:
        - {variable: pve_ha_guests, set: {sid: 'vm:101', state: absent}}
    - {do: apply}
    - {do: follow_advice}

- name: The record of an earlier loss ends when its node is the last one
  layout: {nodes: [pve1, pve2], qdevice: true}
  events:
    - {do: node_dies, node: pve2, seconds: 10}
    - {do: recover, nodes: pve2, options: {}}
    - {do: node_returns, node: pve2}
    - {do: node_dies, node: pve1, seconds: 600}
    - {do: remove_node, node: pve1}
    - {do: follow_advice}

- name: A shutdown does not succeed if a node has come back and started its guests
  events:
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, name: app101, kind: vm, node: pve1, storage: nas, running: true}}
        - {variable: pve_guests, set: {vmid: 102, name: app102, kind: vm, node: pve3, storage: nas, running: true, onboot: true}}
    - {do: apply}
    - {do: node_dies, node: pve3, seconds: 10}
    - {do: shut_down, faults: [{kind: node returns, counts: writes, at: 4, node: pve3}]}
    - {do: shut_down}
    - {do: start_up}

- name: A recovery does not succeed on a node that is cut off meanwhile
  events:
    - {do: node_dies, node: pve2, seconds: 600}
    - {do: recover, nodes: pve2, options: {}}
    - {do: node_returns, node: pve2}
    - {do: recover, nodes: pve2, options: {}, faults: [{kind: node is cut off, counts: calls, at: 13, node: pve1}]}
    - {do: follow_advice}

- name: After a killed restore, the guest stays off until the next recovery reattaches its shared disk
  layout: {storages: [nas, thin]}
  events:
    - do: edit
      commit: false
      edits:
        - variable: pve_guests
          set: {vmid: 101, name: app101, kind: container, image: 'local:vztmpl/debian.tar.zst', node: pve3, storage: nas,
                mounts: {mp0: {mp: /srv, storage: thin, size: 2G}}}
    - {do: apply}
    - {do: night}
    - {do: node_dies, node: pve3, seconds: 10}
    - {do: recover, nodes: pve3, options: {}, faults: [{kind: killed, counts: writes, at: 11}]}
    - {do: node_returns, node: pve3}
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, delete: {vmid: 101}}
        - {variable: pve_ha_guests, set: {sid: 'ct:101'}}
    - {do: apply}
    - {do: hour}
    - {do: recover, nodes: pve3, options: {}}

- name: A new volume on LVM-thin and a first replication job fail the plan
  layout: {storages: [tank, thin]}
  events:
    - do: edit
      commit: false
      edits:
        - variable: pve_guests
          set: {vmid: 101, name: app101, kind: container, node: pve1, storage: tank, disk: 2G,
                image: 'local:vztmpl/debian.tar.zst'}
    - {do: apply}
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, mounts: {mp0: {mp: /srv, storage: thin, size: 2G}}}}
        - {variable: pve_datacenter_replication_jobs, set: {id: 101-0, type: local, target: pve2}}
    - {do: plan}
    - {do: apply}

- name: A new guest goes to its approved node, although that has more load by now
  events:
    - {do: edit, commit: false, edits: [{variable: pve_guests, set: {vmid: 101, name: app101, kind: vm, storage: nas}}]}
    - {do: plan}
    - {do: create_by_hand, vmid: '150', node: pve1, storage: nas}
    - {do: approve}

- name: An approved run changes nothing if the node of its new guest is in maintenance by now
  events:
    - do: edit
      commit: false
      edits:
        - {variable: pve_access_groups, set: {groupid: operators}}
        - {variable: pve_guests, set: {vmid: 101, name: app101, kind: vm, storage: nas}}
    - {do: plan}
    - {do: drain, node: pve1}
    - {do: approve}

- name: The plan shows that HA moves a new guest to its replica
  events:
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, name: app101, kind: vm, node: pve1, storage: tank, running: true}}
        - {variable: pve_datacenter_replication_jobs, set: {id: 101-0, type: local, target: pve2}}
        - {variable: pve_ha_guests, set: {sid: 'vm:101'}}
        - {variable: pve_ha_placement, set: {name: pin1, how: pin, guests: ['vm:101'], nodes: [pve2]}}
    - {do: plan}
    - {do: apply}

- name: A stale lock fails the plan, even if the run would also create a group
  events:
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, name: app101, kind: vm, node: pve1, storage: nas}}
    - {do: apply}
    - {do: leave_lock, vmid: '101'}
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, memory: 1024}}
        - {variable: pve_access_groups, set: {groupid: operators}}
    - {do: plan}
    - {do: apply}

- name: A rebuild during a recovery does not advise to remove the job, which would delete the original volume
  events:
    - do: edit
      commit: false
      edits:
        - variable: pve_guests
          set: {vmid: 101, name: app101, kind: vm, image: 'local:import/debian.qcow2', node: pve2, storage: tank}
        - {variable: pve_datacenter_replication_jobs, set: {id: 101-0, type: local, target: pve3}}
    - {do: apply}
    - {do: hour}
    - {do: node_dies, node: pve2, seconds: 600}
    - {do: recover, nodes: pve2, options: {}}
    - {do: node_returns, node: pve2}
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, rebuild: '2027-01-15 09:05:00'}}
        - {variable: pve_guest_rebuild, value: [101 app101]}
    - {do: apply}
    - {do: recover, nodes: pve2, options: {}}

- name: On Proxmox VE 8, a run says that failback has no effect without a group
  layout: {release: '8.4'}
  events:
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, name: app101, kind: vm, node: pve1, storage: nas}}
        - {variable: pve_ha_guests, set: {sid: 'vm:101', failback: false}}
    - {do: apply}

- name: A pin is refused if it would make HA move a running guest to a node without its bridge
  layout: {lacks: {vmbr1: pve3}}
  events:
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, name: app101, kind: vm, node: pve1, storage: nas, bridge: vmbr1}}
        - {variable: pve_ha_guests, set: {sid: 'vm:101'}}
    - {do: apply}
    - do: edit
      commit: false
      edits:
        - {variable: pve_ha_placement, set: {name: pin1, how: pin, guests: ['vm:101'], nodes: [pve3]}}
    - {do: plan}
    - {do: apply}

- name: A rebuild with a mistyped ostype
  events:
    - do: edit
      commit: false
      edits:
        - variable: pve_guests
          set: {vmid: 101, name: app101, kind: container, node: pve1, storage: nas, image: 'local:vztmpl/debian.tar.zst'}
    - {do: apply}
    - {do: hour}
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, ostype: l62, rebuild: '2027-01-15 08:50:00'}}
        - {variable: pve_guest_rebuild, value: [101 app101]}
    - {do: plan}
    - {do: apply}

- name: A stale lock that is not that of a backup
  events:
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, name: app101, kind: vm, node: pve1, storage: nas}}
    - {do: apply}
    - {do: leave_lock, vmid: '101', lock: snapshot}
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, memory: 1024}}
    - {do: plan}
    - {do: apply}

- name: A VM attaches an existing volume with source
  events:
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 102, name: app102, kind: vm, node: pve1, storage: nas}}
        - variable: pve_guests
          set: {vmid: 101, name: app101, kind: vm, node: pve1, storage: tank, disk: 2G, image: 'local:import/debian.qcow2'}
    - {do: apply}
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, disks: {scsi5: {source: 'nas:102/vm-102-disk-0.qcow2'}}}}
    - {do: plan}
    - {do: apply}

- name: A rebuild while the first replication is due
  events:
    - do: edit
      commit: false
      edits:
        - variable: pve_guests
          set: {vmid: 101, name: app101, kind: vm, node: pve1, storage: tank, disk: 2G, image: 'local:import/debian.qcow2'}
        - {variable: pve_datacenter_replication_jobs, set: {id: 101-0, type: local, target: pve2}}
    - {do: apply}
    - do: edit
      commit: false
      edits:
        - {variable: pve_guests, set: {vmid: 101, rebuild: '2027-01-15 08:00:30'}}
        - {variable: pve_guest_rebuild, value: [101 app101]}
    - {do: plan}
    - {do: apply}

- name: The plan foresees that the firewall cannot be tried on a node that the same run switches to nftables
  events:
    - do: edit
      commit: false
      edits:
        - {variable: pve_firewall_ipsets, set: {name: management, members: [{cidr: 198.51.100.7}]}}
        - {variable: pve_firewall_options, value: {enable: true}}
        - {variable: pve_firewall_node_options, value: {nftables: true}}
    - {do: plan}
    - {do: apply}
