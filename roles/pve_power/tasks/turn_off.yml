---
- name: Check whether the offline nodes are still off
  baremetal.proxmox.step: {name: shutdown.absent}
  register: __pve_shutdown_absent

- name: Stop if a node has come back
  baremetal.proxmox.step: {name: shutdown.returned}

- name: Turn off one group of machines
  when: lookup('baremetal.proxmox.due', 'shutdown.its_turn')
  block:
    - name: Shut down the {{ __pve_power_wave }}
      baremetal.proxmox.step: {name: shutdown.off}

    - name: Wait until the machine no longer answers
      baremetal.proxmox.step: {name: shutdown.gone}

    - name: Wait until the BMC reports that the machine is off
      baremetal.proxmox.step: {name: shutdown.dark}
      delegate_to: localhost
      become: false
