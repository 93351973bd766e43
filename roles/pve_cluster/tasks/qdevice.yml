---
- name: Prepare the QDevice
  when: lookup('baremetal.proxmox.due', 'qdevice.needed')
  block:
    - name: Install the client of the QDevice
      baremetal.proxmox.step: {name: qdevice.client_package}

    - name: Install the server of the QDevice
      baremetal.proxmox.step: {name: qdevice.server_package}
      delegate_to: "{{ lookup('baremetal.proxmox.decided', 'qdevice.server') }}"
      run_once: true

    - name: Read the SSH key of the node
      baremetal.proxmox.step: {name: qdevice.node_key}
      run_once: true
      register: __pve_qdevice_node_key

    - name: Allow the node to log in to the QNetd host
      baremetal.proxmox.step: {name: qdevice.login}
      delegate_to: "{{ lookup('baremetal.proxmox.decided', 'qdevice.server') }}"
      run_once: true

    - name: Read the SSH host key of the QNetd host
      baremetal.proxmox.step: {name: qdevice.server_key}
      delegate_to: "{{ lookup('baremetal.proxmox.decided', 'qdevice.server') }}"
      run_once: true
      register: __pve_qdevice_server_key

    - name: Trust the QNetd host
      baremetal.proxmox.step: {name: qdevice.trust}
      run_once: true

- name: Add the QDevice if the number of nodes is even, and remove it otherwise
  baremetal.proxmox.step: {name: qdevice.vote}
  run_once: true
