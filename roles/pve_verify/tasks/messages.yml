---
- name: Send test messages from the nodes
  baremetal.proxmox.step: {name: verify_servers.node_messages, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'verify_servers.node_messages') }}"
  delegate_to: "{{ item }}"
  run_once: true
  register: __pve_verify_servers_node_messages
  # The verdict reports these
  failed_when: false

- name: Send test messages from the backup servers
  baremetal.proxmox.step: {name: verify_servers.server_messages, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'verify_servers.server_messages') }}"
  delegate_to: "{{ item }}"
  run_once: true
  register: __pve_verify_servers_server_messages
  # The verdict reports these
  failed_when: false
