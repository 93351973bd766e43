---
# Installs Proxmox VE or Proxmox Backup Server on machines that have a BMC or a pve_install_method, and no operating system.
# Run site.yml afterwards.
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Install Proxmox VE
  # Avoids a warning if the inventory has no backup server
  hosts: >-
    {{ (query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve' if 'pve' in groups else 'all:!all'))
        + query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')))
       | unique | join(',') or 'all:!all' }}
  become: false
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [install]
  tasks:
    - name: Install Proxmox VE
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_install
        rolespec_validate: false

    # site.yml needs all members of the cluster
    - name: Stop if a machine has failed
      ansible.builtin.fail:
        msg: "Not installed: {{ __pve_install_failed | join(', ') }}. Correct the errors above and run the playbook again."
      delegate_to: localhost
      run_once: true
      any_errors_fatal: true
      when: __pve_install_failed | length > 0
      vars:
        __pve_install_failed: "{{ ansible_play_hosts_all | difference(ansible_play_hosts) | sort }}"
