---
- name: Ensure Python is installed
  ansible.builtin.include_tasks: python.yml

- name: Gather host information
  baremetal.proxmox.node_info:
    gather: [host, packages, cluster, services]
    packages: "{{ __pve_host_packages + __pve_host_asked_packages }}"
    services: "{{ __pve_host_services }}"
    python: "{{ __pve_host_python }}"
  register: __pve_host

- name: Check whether the host can become a Proxmox VE node
  ansible.builtin.assert:
    that: __pve_host_findings | length == 0
    fail_msg: "{{ __pve_host_findings }}"
    quiet: true

- name: Set the host name and address
  baremetal.proxmox.node_settings:
    config: {fqdn: "{{ __pve_host_fqdn }}", address: "{{ pve_host_address }}"}
  when: __pve_host_misnamed

- name: Install the packages
  ansible.builtin.include_tasks: packages.yml

# If the node name did not resolve at boot, these services failed, or pveproxy runs without a certificate
- name: Start stopped services
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: "{{ 'restarted' if item == 'pveproxy' else 'started' }}"
  loop: "{{ __pve_host_stopped | union(['pveproxy'] if 'pve-cluster' in __pve_host_stopped else []) }}"
  when: not __pve_host_unfinished

- name: Set the subscription key
  ansible.builtin.include_tasks: subscription.yml
  when: pve_host_subscription_key is defined and not __pve_host_key_first

# Before the kernel change, so that one reboot covers both
- name: Configure host settings
  ansible.builtin.include_tasks: settings.yml
  when: __pve_host_settings_named

# The other nodes would wait for it until pve_host_reboot_timeout is over
- name: Finish the reboot of an interrupted run
  baremetal.proxmox.cluster_gate:
    state: unlocked
    reason: reboot
  when: pve_host_reboot == 'always' and __pve_host.node.cluster.member

- name: Upgrade a fresh node before it gets Ceph
  ansible.builtin.include_tasks: upgrade.yml
  when: __pve_host_upgrade_due

# A node that this role did not install keeps its kernel, unless pve_host_reboot is always
- name: Switch to the Proxmox kernel
  ansible.builtin.include_tasks: kernel.yml
  when: __pve_host_other_kernel

- name: Reboot to apply pending settings
  ansible.builtin.include_tasks: restart.yml
  when: __pve_host_settings_named and __pve_host_settings.reboot_required | length > 0
