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
  tags: [always]
  tasks:
    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ __pve_plan.lines | baremetal.proxmox.plan_page(values=true) or ['Nothing to do.'] }}"
      run_once: true

    - name: Write the plan to a file
      baremetal.proxmox.step: {name: compare.file}
      delegate_to: localhost
      run_once: true

    # AWX keeps this as an artifact of the job, and passes it to site.yml in a workflow
    - name: Return the plan
      ansible.builtin.set_stats:
        data:
          proxmox_plan: "{{ __pve_plan.lines }}"
      run_once: true

    - name: Fail if a host is missing, or with pve_plan_fail if there is something to do
      baremetal.proxmox.step: {name: compare.verdict}
      run_once: true
