---
- name: Ensure Python is installed
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_host
    tasks_from: python
    # For the URLs and checksums of the keyrings
    public: true

- name: Gather host information
  baremetal.proxmox.node_info:
    gather: [host, cluster, packages, services]
    packages: "{{ __pbs_server_wanted | union(__pbs_server_packages) }}"
    services: "{{ __pbs_server_services }}"
    python: "{{ __pbs_server_python }}"
  register: __pbs_server

- name: Check whether the host can become a backup server
  ansible.builtin.assert:
    that: __pbs_server_findings | length == 0
    fail_msg: "{{ __pbs_server_findings }}"
    quiet: true

- name: Set the host name and address
  baremetal.proxmox.node_settings:
    config: {fqdn: "{{ __pbs_server_fqdn }}", address: "{{ pbs_server_address }}"}
  when: __pbs_server_misnamed

# This may add repositories, so it runs before they are configured
- name: Finish interrupted package installations
  baremetal.proxmox.packages:
  when: __pbs_server_node.dpkg_unfinished or __pbs_server_node.unfinished.backup_server

- name: Enable the selected repository and disable the others
  baremetal.proxmox.apt_repositories: &repositories
    config: "{{ __pbs_server_sources.config }}"
    disable: "{{ __pbs_server_sources.disable }}"
  register: __pbs_server_repositories_result
  when: pbs_server_repository != 'none'

# Proxmox VE nodes have their own upgrade procedure
- name: Install Proxmox Backup Server
  baremetal.proxmox.packages:
    name: "{{ __pbs_server_wanted + __pbs_server_packages }}"
    upgrade: >-
      {{ pbs_server_upgrade | baremetal.proxmox.switch('pbs_server_upgrade') and not __pbs_server_node.proxmox.installed }}
    record: backup_server
    background: "{{ __pbs_server_background }}"
  when: __pbs_server_unfinished

- name: Install missing packages
  baremetal.proxmox.packages:
    name: "{{ __pbs_server_missing }}"
    update: true
  when: >-
    not __pbs_server_unfinished and (__pbs_server_missing | length > 0 or __pbs_server_repositories_result is changed)

- name: Complete the installation
  when: __pbs_server_unfinished and not __pbs_server_background and not ansible_check_mode
  block:
    # The package adds the enterprise repository
    - name: Disable the repositories that Proxmox Backup Server has added
      baremetal.proxmox.apt_repositories: *repositories
      vars:
        __pbs_server_keyring_due: false
      when: pbs_server_repository != 'none'

    - name: Wait for the API port
      ansible.builtin.wait_for:
        port: 8007
        timeout: 120
