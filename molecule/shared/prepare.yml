---
- name: Prepare the machines
  hosts: all
  gather_facts: false
  tasks:
    # One command, because a module takes many seconds on an emulated machine
    - name: Keep the bytecode of Ansible's modules between tasks
      ansible.builtin.raw: >-
        cd /usr/lib/python3/dist-packages && mkdir -p /var/cache/rack-startup
        && echo {{ lookup('ansible.builtin.file', '../../tests/startup/sitecustomize.py') | b64encode }}
        | base64 -d > rack_startup.py && echo import rack_startup > rack_startup.pth
      changed_when: true
