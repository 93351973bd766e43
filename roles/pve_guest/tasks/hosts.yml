---
- name: Add the running guests as hosts
  ansible.builtin.add_host:
    name: "{{ item.host }}"
    groups: [guest_system]
    ansible_host: "{{ item.address }}"
    ansible_user: "{{ item.user or omit }}"
    # a new guest may still be booting
    ansible_ssh_retries: 7
    ansible_ssh_args: "{{ item.ssh_args }}"
    guest_system_packages: "{{ item.packages }}"
    guest_system_timezone: "{{ item.timezone or omit }}"
    guest_system_locale: "{{ item.locale | default(omit) }}"
    guest_system_pairs: "{{ item.pairs }}"
    guest_system_template: "{{ item.template }}"
  loop: "{{ query('baremetal.proxmox.decided', 'guests.running') }}"
  loop_control:
    label: "{{ item.name }}"
  changed_when: false
