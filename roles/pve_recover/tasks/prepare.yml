---
# The next task judges a failure
- name: Cut the power
  baremetal.proxmox.step: {name: recover.cut_power}
  delegate_to: localhost
  become: false
  register: __pve_recover_cut_power
  failed_when: false

- name: Check that the power is off
  baremetal.proxmox.step: {name: recover.dark}

- name: Give Ceph's monitors their quorum back
  ansible.builtin.import_tasks: ceph_quorum.yml

- name: Prepare the return of a node with a new boot disk
  when: lookup('baremetal.proxmox.due', 'recover.rejoins')
  block:
    - name: Keep HA and replication away from it
      baremetal.proxmox.step: {name: recover.hold}
      register: __pve_recover_hold

    - name: Lock the cluster
      baremetal.proxmox.step: {name: recover.lock}
