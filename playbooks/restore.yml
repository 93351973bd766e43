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

- name: Hosts, cluster, Ceph and backup servers
  ansible.builtin.import_playbook: restore_phases/before_resources.yml
  # The phases do not validate again
  vars: &site {__pve_site: true}
  when: &builds >-
    hostvars[query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) | first]['__pve_builds'] | default(false)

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
    - name: Continue without the nodes that are off
      ansible.builtin.meta: end_host
      when: lookup('baremetal.proxmox.due', 'restore.is_unreachable')

    - name: Leave out hosts that have not joined the cluster
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: members
      when: lookup('baremetal.proxmox.due', 'members.unknown')

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_restore
        rolespec_validate: false

- name: Guests, access, replication, backup jobs and all later phases
  ansible.builtin.import_playbook: restore_phases/from_resources.yml
  vars: *site
  when: *builds

- name: Record the run
  ansible.builtin.import_playbook: record.yml
