---
- name: Check whether the QDevice has to be set up
  baremetal.proxmox.step: {name: qdevice.survey}
  check_mode: true
  diff: false
  run_once: true
  register: __pve_qdevice_survey

- name: Manage the QDevice
  block:
    - name: Prepare the QDevice
      when: lookup('baremetal.proxmox.due', 'qdevice.sets_up')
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
  always:
    # A host that is off must not hold up the cluster. The key of a setup expires by itself.
    - name: Remove the keys of the nodes from the QNetd host
      baremetal.proxmox.step: {name: qdevice.logout}
      delegate_to: "{{ lookup('baremetal.proxmox.decided', 'qdevice.server') }}"
      when: lookup('baremetal.proxmox.due', 'qdevice.logs_out')
      any_errors_fatal: false
      ignore_unreachable: true
