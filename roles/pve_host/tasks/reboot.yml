---
- name: Check that the cluster can spare the node
  baremetal.proxmox.step: {name: reboot.enter}

- name: Reboot and wait for quorum
  baremetal.proxmox.step: {name: reboot.node}

- name: Wait until the cluster has the node back
  baremetal.proxmox.step: {name: reboot.leave}
