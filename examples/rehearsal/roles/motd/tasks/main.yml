---
- name: Tell administrators where they are
  ansible.builtin.copy:
    content: "This node belongs to the cluster {{ pve_cluster_name }}.\n"
    dest: /etc/motd
    mode: '0644'
