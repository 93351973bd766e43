---
# Restores the guests in pve_restore_guests. Without that variable, it builds the whole site as site.yml does, but gets the guests
# from their backups. --check shows the backups.
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Look for the backups
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [always, restore]
  tasks:
    - name: Check backups and keys
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_restore
        tasks_from: survey

    - name: Decide whether the site is built
      ansible.builtin.set_fact:
        __pve_builds: "{{ lookup('baremetal.proxmox.due', 'restore.builds') }}"
      run_once: true

- name: Preflight
  ansible.builtin.import_playbook: preflight.yml
  # The phases do not validate again
  vars: &site {__pve_site: true}
  when: &builds >-
    hostvars[query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) | first]['__pve_builds'] | default(false)

- name: Network
  ansible.builtin.import_playbook: network.yml
  vars: *site
  when: *builds

- name: Host
  ansible.builtin.import_playbook: host.yml
  vars: *site
  when: *builds

- name: Cluster
  ansible.builtin.import_playbook: cluster.yml
  vars: *site
  when: *builds

- name: Certificates
  ansible.builtin.import_playbook: certificate.yml
  vars: *site
  when: *builds

- name: Ceph
  ansible.builtin.import_playbook: ceph.yml
  vars: *site
  when: *builds

- name: Backup servers
  ansible.builtin.import_playbook: backup_server.yml
  vars: *site
  when: *builds

- name: QDevice
  ansible.builtin.import_playbook: qdevice.yml
  vars: *site
  when: *builds

# A reinstalled backup server only shows its backups now
- name: Check the keys before the cluster gets them
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [always, restore]
  tasks:
    - name: Check backups and keys
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_restore
        tasks_from: survey
      when: lookup('baremetal.proxmox.due', 'restore.unchecked')

- name: What the guests need
  ansible.builtin.import_playbook: resources.yml
  vars: {__pve_site: true, __pve_before_guests: true}
  when: *builds

- name: Restore the guests
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  # Later phases would create empty guests in their place
  tags: [always, restore]
  vars: *site
  tasks:
    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_restore
        rolespec_validate: false

- name: Guests, access, replication and backup jobs
  ansible.builtin.import_playbook: resources.yml
  vars: *site
  when: *builds

- name: HA
  ansible.builtin.import_playbook: ha.yml
  vars: *site
  when: *builds

- name: Verify
  ansible.builtin.import_playbook: verify.yml
  vars: *site
  when: *builds

- name: Systems of the guests
  ansible.builtin.import_playbook: guest_system.yml
  vars: *site
  when: *builds

- name: Templates with packages, and their clones
  ansible.builtin.import_playbook: guest_template.yml
  vars: *site
  when: *builds

- name: Report
  ansible.builtin.import_playbook: report.yml
  vars: *site
  when: *builds

- name: Result
  ansible.builtin.import_playbook: result.yml
  vars: *site
  when: *builds
