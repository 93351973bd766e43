---
# BAREMETAL_PROXMOX is a clone of the collection, in which `make setup` has run. See its docs/rehearsal.md.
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
    REHEARSAL_PLAYBOOK: site.yml
    REHEARSAL_TESTS: tests
    REHEARSAL_OUTPUT: rehearsal
  playbooks:
    create: ${BAREMETAL_PROXMOX}/molecule/rehearsal/create.yml
    prepare: ${BAREMETAL_PROXMOX}/molecule/rehearsal/prepare.yml
    converge: ${BAREMETAL_PROXMOX}/molecule/rehearsal/converge.yml
    verify: ${BAREMETAL_PROXMOX}/molecule/rehearsal/verify.yml
    destroy: ${BAREMETAL_PROXMOX}/molecule/rehearsal/destroy.yml
verifier:
  name: ansible
prerun: false
scenario:
  test_sequence: [destroy, create, prepare, check, converge, idempotence, verify, destroy]
