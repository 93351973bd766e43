---
# Shows what site.yml would do, and changes nothing.
# pve_plan_file: also write the plan to this JSON file on the controller
# pve_plan_fail: fail if there is something to do, so that ansible-playbook exits with 2
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Compare
  ansible.builtin.import_playbook: compare.yml
  vars:
    __pve_planning: true

- name: Plan
  # Avoids a warning if the inventory has no backup server
  hosts: >-
    {{ (query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve' if 'pve' in groups else 'all:!all'))
        + query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')))
       | unique | join(',') or 'all:!all' }}
  become: false
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  vars:
    __pve_changes: "{{ __pve_plan | selectattr('kind', 'eq', 'change') }}"
  tasks:
    - name: Check that all hosts were compared
      ansible.builtin.assert:
        that: __pve_plan is defined
        fail_msg: >-
          {{ 'plan.yml compares the whole rack, so it does not support --limit' if ansible_limit is defined
             else 'Cannot be compared: ' ~ __pve_missing | join(', ') }}
        quiet: true
      vars:
        __pve_all: "{{ ansible_play_hosts_all | map('extract', hostvars) }}"
        __pve_unread: "{{ __pve_all | rejectattr('__pve_read.node', 'defined') | map(attribute='inventory_hostname') }}"
        __pve_missing: >-
          {{ __pve_unread or __pve_all | rejectattr('__pve_compared.planned', 'defined') | map(attribute='inventory_hostname') }}
      run_once: true

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ __pve_plan | baremetal.proxmox.plan_page or ['Nothing to do.'] }}"
      run_once: true

    - name: Write the plan to a file
      ansible.builtin.copy:
        content: "{{ __pve_plan | to_nice_json }}\n"
        # Ansible would take the directory of the playbook
        dest: "{{ pve_plan_file | expanduser | realpath }}"
        mode: "0644"
      delegate_to: localhost
      run_once: true
      changed_when: false
      when: pve_plan_file is defined

    # AWX keeps this as an artifact of the job. Without our prefix, the next job in a workflow accepts it as a variable.
    - name: Return the plan
      ansible.builtin.set_stats:
        data:
          proxmox_plan: "{{ __pve_plan }}"
      run_once: true

    - name: Fail if there is something to do
      ansible.builtin.assert:
        that: __pve_plan | rejectattr('kind', 'eq', 'unknown') | length == 0
        fail_msg: "The plan has {{ __pve_changes | length }} changes."
        quiet: true
      run_once: true
      when: pve_plan_fail | default(false) | baremetal.proxmox.switch('pve_plan_fail')
