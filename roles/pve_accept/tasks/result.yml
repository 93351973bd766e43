---
- name: Judge the tests
  baremetal.proxmox.step: {name: accept.verdict}
  register: __pve_accept_verdict
  run_once: true

- name: Show the status of each stage
  baremetal.proxmox.step: {name: accept.summary}
  run_once: true

# An artifact in AWX
- name: Return the result
  ansible.builtin.set_stats:
    data:
      proxmox_acceptance: "{{ __pve_accept_verdict.result }}"
  run_once: true

# Before the page, so that nothing is lost if the cluster is too ill for a report
- name: Write the result as JSON and XML
  baremetal.proxmox.step: {name: accept.data_files, item: localhost}
  diff: false
  delegate_to: localhost
  become: false
  run_once: true

- name: Copy JSON and XML to the archive
  baremetal.proxmox.step: {name: accept.data_files, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'report.archives') }}"
  diff: false
  delegate_to: "{{ item }}"
  become: true
  run_once: true

- name: Write the page
  when: lookup('baremetal.proxmox.due', 'accept.pages')
  block:
    - name: Gather the rest of the report
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_report
        tasks_from: gather
        apply: {tags: [always]}

    - name: Write the report with the tests
      baremetal.proxmox.step: {name: accept.page_files, item: localhost}
      diff: false
      delegate_to: localhost
      become: false
      run_once: true

    - name: Copy the report to the archive
      baremetal.proxmox.step: {name: accept.page_files, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'report.archives') }}"
      diff: false
      delegate_to: "{{ item }}"
      become: true
      run_once: true

- name: Check that all tests have passed
  baremetal.proxmox.step: {name: accept.result}
  run_once: true
