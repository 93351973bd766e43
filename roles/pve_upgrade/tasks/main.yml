---
# playbooks/upgrade.yml has done it on all nodes
- name: Look for updates
  ansible.builtin.include_tasks: look.yml
  when: __pve_upgrade_found is undefined

- name: Look for guests that prevent a reboot of the node
  baremetal.proxmox.step: {name: upgrade.obstacles}
  check_mode: true
  register: __pve_upgrade_obstacles

- name: Upgrade the node
  when: lookup('baremetal.proxmox.due', 'upgrade.wanted')
  block:
    - name: Check that the node has the planned packages
      baremetal.proxmox.step: {name: upgrade.confirm}

    - name: Move the guests to other nodes
      baremetal.proxmox.step: {name: upgrade.drain}
      register: __pve_upgrade_emptied

    - name: Upgrade all packages
      baremetal.proxmox.step: {name: upgrade.packages}
      register: __pve_upgrade_done

- name: Reboot the node
  when: lookup('baremetal.proxmox.due', 'upgrade.reboots')
  block:
    # Meanwhile, another node or its OSDs may have failed
    - name: Check again whether the cluster can spare the node
      baremetal.proxmox.step: {name: upgrade.drain}

    - name: Announce the reboot
      baremetal.proxmox.step: {name: upgrade.enter}

    - name: Reboot and wait for quorum
      baremetal.proxmox.step: {name: upgrade.reboot}

    - name: Wait until the cluster has the node back
      baremetal.proxmox.step: {name: upgrade.leave}

- name: Bring the guests back
  baremetal.proxmox.step: {name: upgrade.restore}

- name: Remove old kernels
  baremetal.proxmox.step: {name: upgrade.kernels}

- name: Show that a reboot is due
  baremetal.proxmox.step: {name: upgrade.pending}
