---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when:
    - lookup('baremetal.proxmox.due', 'members.first_unknown')
    - lookup('baremetal.proxmox.due', 'certificate.has_work')

- name: Configure ACME accounts and plugins
  baremetal.proxmox.step: {name: certificate.accounts}
  run_once: true

- name: Configure the ACME domains of the node
  baremetal.proxmox.step: {name: certificate.domains}
  register: __pve_certificate_options

- name: Order or renew the certificate
  baremetal.proxmox.step: {name: certificate.order}

- name: Install the custom certificate
  baremetal.proxmox.step: {name: certificate.custom}

- name: Return to the certificate of the cluster CA
  baremetal.proxmox.step: {name: certificate.removal}

- name: Remove unlisted ACME accounts and plugins
  baremetal.proxmox.step: {name: certificate.unlisted}
  run_once: true
