---
- name: Fetch the join information
  run_once: true
  block:
    - name: Fetch the join information from a member
      baremetal.proxmox.step: {name: cluster.invitation, item: "{{ __pve_turn }}"}
      delegate_to: "{{ lookup('baremetal.proxmox.decided', 'cluster.seed') }}"
      register: __pve_cluster_invitation
      no_log: true
  rescue:
    - name: Report why the join information is missing
      ansible.builtin.fail:
        msg: "{{ lookup('baremetal.proxmox.decided', 'cluster.seed') }}: {{ ansible_failed_result.msg | default('no answer') }}"

- name: Join the cluster
  baremetal.proxmox.step: {name: cluster.join}
  when: inventory_hostname == __pve_turn

- name: Discard the ticket
  ansible.builtin.set_fact:
    __pve_cluster_invitation: {}
