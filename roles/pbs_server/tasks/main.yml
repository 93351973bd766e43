---
- name: Install Proxmox Backup Server and its dependencies
  ansible.builtin.import_tasks: install.yml

- name: Disable the repositories that Proxmox Backup Server has added
  baremetal.proxmox.step: {name: backup_server.added_repositories}

- name: Start and enable the services
  baremetal.proxmox.step: {name: backup_server.services}

- name: Wait for the API
  baremetal.proxmox.step: {name: backup_server.port}

- name: Configure time and kernel
  ansible.builtin.include_tasks: settings.yml
  when: lookup('baremetal.proxmox.due', 'server_settings') and lookup('baremetal.proxmox.due', 'server_settings.wanted')

- name: Format empty disks, and take over those with a datastore
  baremetal.proxmox.step: {name: backup_server.disks}
  register: __pve_backup_server_disks

- name: Configure ZFS datasets
  baremetal.proxmox.step: {name: backup_server.datasets}

- name: Mount remote file systems
  ansible.builtin.include_tasks: places.yml
  when: lookup('baremetal.proxmox.due', 'backup_server.mounted')

- name: Protect the copies on other backup servers
  # In check mode, a disk that would be taken over is not mounted
  when: not ansible_check_mode and lookup('baremetal.proxmox.due', 'backup_server.copies')
  block:
    - name: Look for backups at both ends of sync jobs
      baremetal.proxmox.step: {name: backup_server.copies, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'backup_server.copies') }}"
      delegate_to: "{{ item.split(' ') | first }}"
      changed_when: false
      # 1: the directory does not exist
      failed_when: __pve_backup_server_copies.rc not in [0, 1]
      register: __pve_backup_server_copies

    - name: Check that no sync job would remove them
      baremetal.proxmox.step: {name: backup_server.vanishing}

- name: Configure datastores, jobs, users and permissions
  baremetal.proxmox.step: {name: backup_server.configuration}
  register: pbs_server_result

- name: Set the subscription key
  baremetal.proxmox.step: {name: backup_server.subscription}
  no_log: true

- name: Switch to the enterprise repository after the installation
  baremetal.proxmox.step: {name: backup_server.subscribed_repositories}

- name: Install or order the certificate
  baremetal.proxmox.step: {name: server_certificate.certificate}
  register: __pve_server_certificate_certificate

- name: Give the clusters the new fingerprint
  baremetal.proxmox.step: {name: server_certificate.clusters, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'server_certificate.clusters') }}"
  delegate_to: "{{ item }}"

- name: Test new and changed notification targets
  baremetal.proxmox.step: {name: target_tests.server}
