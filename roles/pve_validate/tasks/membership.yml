---
- name: Find the members of the cluster
  any_errors_fatal: false
  ignore_unreachable: true
  block:
    - name: Check whether the host is a member of the cluster
      baremetal.proxmox.step: {name: members.read}
      register: __pve_members_read
      timeout: "{{ pve_read_timeout | default(180, true) }}"

    - name: Look for members outside --limit
      baremetal.proxmox.step: {name: members.others, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'members.others') }}"
      delegate_to: "{{ item }}"
      register: __pve_members_others
      timeout: "{{ pve_read_timeout | default(180, true) }}"
  rescue:
    - name: Continue without an answer
      ansible.builtin.debug:
        msg: Some nodes do not tell whether they are members of the cluster.
