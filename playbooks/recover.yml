---
# Recovers from the loss of the nodes in pve_recover_node. See docs/recovery.md.
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Recover from the loss of a node
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [always, recover]
  tasks:
    - name: Find out what has happened
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_recover
        tasks_from: situation
        rolespec_validate: false

    # Here, so that they need not wait for Ansible to skip the following plays
    - name: Bring the guests back
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_recover
        tasks_from: guests
        rolespec_validate: false
      when: lookup('baremetal.proxmox.due', 'recover.acts') and not lookup('baremetal.proxmox.due', 'recover.rejoins')

    - name: Decide whether a node is set up anew
      ansible.builtin.set_fact:
        __pve_builds: "{{ lookup('baremetal.proxmox.due', 'recover.rejoins') }}"
      run_once: true

- name: Hosts, cluster and Ceph
  ansible.builtin.import_playbook: restore_phases/before_resources.yml
  # The phases do not validate again
  vars: &site {__pve_site: true}
  when: &builds >-
    hostvars[query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) | first]['__pve_builds'] | default(false)

- name: Name what the targets of a SAN have to allow
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [always, recover]
  tasks:
    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_recover
        tasks_from: initiators
        rolespec_validate: false
      when: lookup('baremetal.proxmox.due', 'recover.rejoins')

- name: What the guests need
  ansible.builtin.import_playbook: resources.yml
  vars: {__pve_site: true, __pve_before_guests: true}
  when: *builds

- name: Bring the guests back
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  # Later phases would take the guests for stopped
  tags: [always, recover]
  tasks:
    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_recover
        tasks_from: guests
        rolespec_validate: false
      when: lookup('baremetal.proxmox.due', 'recover.rejoins')

- name: Guests, access, replication, backup jobs and all later phases
  ansible.builtin.import_playbook: restore_phases/from_resources.yml
  vars: *site
  when: *builds

- name: Check that the recovery is complete
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [always, recover]
  tasks:
    - name: Run the check
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_recover
        tasks_from: verdict
        rolespec_validate: false

- name: Record the run
  ansible.builtin.import_playbook: record.yml
