---
- name: Say that Ansible manages this host
  ansible.builtin.copy:
    content: "Ansible manages {{ inventory_hostname }}. Make changes in its inventory.\n"
    dest: /etc/motd
    mode: '0644'
