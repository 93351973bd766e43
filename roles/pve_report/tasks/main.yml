---
- name: Write the report
  when: lookup('baremetal.proxmox.due', 'report')
  block:
    - name: Gather what the report shows
      ansible.builtin.import_tasks: gather.yml

    - name: Look for objects that the inventory does not declare
      baremetal.proxmox.step: {name: report.objects, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'report.objects') }}"
      delegate_to: "{{ item }}"
      register: __pve_report_objects
      ignore_unreachable: true

    - name: Compile the report
      baremetal.proxmox.step: {name: report.data}
      register: __pve_report_data
      run_once: true

    # An artifact in AWX
    - name: Return the report
      ansible.builtin.set_stats:
        data:
          proxmox_report: "{{ __pve_report_data.report }}"
        aggregate: false
      run_once: true

    - name: Write the files
      baremetal.proxmox.step: {name: report.files, item: localhost}
      diff: false
      delegate_to: localhost
      become: false
      run_once: true

    - name: Copy the files to the archive
      baremetal.proxmox.step: {name: report.files, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'report.archives') }}"
      diff: false
      delegate_to: "{{ item }}"
      become: true
      run_once: true
