---
- name: Turn on one group of machines
  any_errors_fatal: false
  block:
    - name: Turn on the machine
      baremetal.proxmox.step: {name: startup.power}
      delegate_to: localhost
      become: false
  rescue:
    - name: Ask for the power button
      ansible.builtin.debug:
        msg: "The BMC has not turned {{ inventory_hostname }} on. Press its power button."
