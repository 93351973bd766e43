---
- name: Look for old kernels
  baremetal.proxmox.step: {name: upgrade.kernel_forecast}
  register: __pve_upgrade_kernel_forecast

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ item.lines }}"
  loop: "{{ query('baremetal.proxmox.decided', 'upgrade_plan.messages') }}"
  loop_control:
    label: "{{ item.label }}"
  run_once: true

- name: Check whether the plan can be saved
  baremetal.proxmox.step: {name: upgrade_plan.destination}
  run_once: true

- name: Write the plan to a file
  baremetal.proxmox.step: {name: upgrade_plan.file}
  delegate_to: localhost
  become: false
  check_mode: false
  run_once: true

# AWX keeps proxmox_upgrade_plan as an artifact of the job, and passes it to the upgrade in a workflow
- name: Return the plan
  ansible.builtin.set_stats:
    data: "{{ lookup('baremetal.proxmox.decided', 'upgrade_plan.returned') }}"
    aggregate: false
  run_once: true

- name: Fail if the upgrade would fail, or with pve_upgrade_plan_fail if there is something to do
  baremetal.proxmox.step: {name: upgrade_plan.verdict}
  run_once: true
