---
# Turns the nodes on, and starts the guests that ran before shutdown.yml. See docs/shutdown.md.
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Check --limit
  hosts: all,localhost
  become: false
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [startup]
  tasks:
    - name: Require all nodes
      baremetal.proxmox.step: {name: shutdown.limit}
      run_once: true

- name: Select the hosts
  hosts: "{{ pve_hosts | default('pve') }}"
  become: false
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [startup]
  tasks:
    - name: Select the hosts besides the nodes
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_power
        tasks_from: others

- name: Start the cluster
  hosts: "{{ ([pve_hosts | default('pve')] + groups.__pve_power_others | default([])) | join(',') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [startup]
  tasks:
    - name: Run the phase
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_power
        tasks_from: startup
        rolespec_validate: false

- name: Record the run
  ansible.builtin.import_playbook: record.yml
