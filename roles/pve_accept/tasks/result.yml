---
- name: Read what verify.yml reads
  # The verdict reports it, so that no measurement is lost if the cluster is too ill
  ignore_unreachable: true
  any_errors_fatal: false
  block:
    - name: Gather the state of the cluster
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_report
        tasks_from: gather
        apply: {tags: [always]}
  rescue:
    - name: Continue if the cluster cannot be read
      ansible.builtin.debug:
        msg: The state of the cluster could not be read completely.

- name: Test the notification targets
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_verify
    tasks_from: messages
    apply: {tags: [always]}
  when: lookup('baremetal.proxmox.due', 'verify_servers.wanted')

- name: Evaluate the tests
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
