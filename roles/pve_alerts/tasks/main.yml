---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Route the notifications of the cluster
  baremetal.proxmox.step: {name: alerts.cluster}

- name: Route the notifications of the backup server
  baremetal.proxmox.step: {name: alerts.server}

- name: Set up mail, log forwarding and the health monitor
  baremetal.proxmox.step: {name: alerts.machine}

- name: Test new and changed targets of the cluster
  baremetal.proxmox.step: {name: alerts.cluster_test}

- name: Test new and changed targets of the backup server
  baremetal.proxmox.step: {name: alerts.server_test}
