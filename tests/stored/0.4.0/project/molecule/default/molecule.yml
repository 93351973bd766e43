---
# Builds the inventory on a virtual twin, which cannot reach the real machines. See docs/rehearsal.md of the collection.
driver:
  name: default
  options:
    managed: false
platforms:
  - name: twin
provisioner:
  name: ansible
  env:
    ANSIBLE_CALLBACK_RESULT_FORMAT: yaml
    REHEARSAL_INVENTORY: inventory
    REHEARSAL_PLAYBOOK: playbooks/site.yml
    REHEARSAL_TESTS: molecule/default/tests
    REHEARSAL_OUTPUT: rehearsal
  playbooks:
    create: ../../collections/ansible_collections/baremetal/proxmox/molecule/rehearsal/create.yml
    prepare: ../../collections/ansible_collections/baremetal/proxmox/molecule/rehearsal/prepare.yml
    converge: ../../collections/ansible_collections/baremetal/proxmox/molecule/rehearsal/converge.yml
    verify: ../../collections/ansible_collections/baremetal/proxmox/molecule/rehearsal/verify.yml
    destroy: ../../collections/ansible_collections/baremetal/proxmox/molecule/rehearsal/destroy.yml
verifier:
  name: ansible
prerun: false
scenario:
  test_sequence: [destroy, create, prepare, check, converge, idempotence, verify, destroy]
