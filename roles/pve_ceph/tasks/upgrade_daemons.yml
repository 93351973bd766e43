---
# The condition is not on the include: Ansible would group the turns by host
- name: Restart one kind of daemon on one node
  when: inventory_hostname == __pve_ceph_turn.host
  block:
    - name: Check that the cluster is ready for a restart
      baremetal.proxmox.cluster_gate:
        state: entered
        step: restart
        accept: "{{ __pve_ceph_upgrade.accept }}"
        patience: "{{ pve_ceph_health_timeout }}"

    - name: Restart the daemons of type {{ __pve_ceph_turn.step }}
      baremetal.proxmox.ceph_upgrade:
        step: "{{ __pve_ceph_turn.step }}"

    - name: Wait until the cluster has recovered
      baremetal.proxmox.cluster_gate:
        state: left
        accept: "{{ __pve_ceph_upgrade.accept }}"
        patience: "{{ pve_ceph_health_timeout }}"
