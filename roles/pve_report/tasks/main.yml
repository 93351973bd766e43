---
- name: Write the report
  when: lookup('baremetal.proxmox.due', 'report')
  block:
    - name: Gather what the report shows
      ansible.builtin.import_tasks: gather.yml

    - name: Write the files
      baremetal.proxmox.step: {name: report.files}
      diff: false
      delegate_to: localhost
      become: false
      run_once: true
