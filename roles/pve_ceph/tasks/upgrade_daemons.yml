---
# The condition is not on the include: Ansible would group the turns by host
- name: Restart one kind of daemon on one node
  when: inventory_hostname == __pve_turn.host
  block:
    - name: Check that the cluster is ready for a restart
      baremetal.proxmox.step: {name: ceph_upgrade.enter}

    - name: Restart the daemons of type {{ __pve_turn.step }}
      baremetal.proxmox.step: {name: ceph_upgrade.stage, item: "{{ __pve_turn.step }}"}

    - name: Wait until the cluster has recovered
      baremetal.proxmox.step: {name: ceph_upgrade.leave}
