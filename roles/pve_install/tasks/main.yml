---
- name: Install or leave alone
  when: lookup('baremetal.proxmox.due', 'install.takes_part')
  block:
    - name: Check whether the machine has an operating system
      baremetal.proxmox.step: {name: install.survey}
      register: __pve_install_found

    - name: Ask the other nodes whether they know the machine
      baremetal.proxmox.step: {name: install.neighbors, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'install.neighbors') }}"
      delegate_to: "{{ item }}"
      register: __pve_install_neighbors

    - name: Show why a machine is left alone
      baremetal.proxmox.step: {name: install.spared}

    - name: Install the machine
      ansible.builtin.include_tasks: install.yml
      when: lookup('baremetal.proxmox.due', 'install.wanted')

    - name: Start the installed system
      ansible.builtin.include_tasks: start.yml
      when: lookup('baremetal.proxmox.due', 'install.reported')
