---
# Tests what containers cannot: bonds, VLANs, Open vSwitch, jumbo frames, LVM and kernel parameters.
driver:
  name: default
  options:
    managed: false
platforms:
  - name: pve1
  - name: pve2
provisioner:
  name: ansible
  config_options:
    defaults:
      # looking for results a thousand times a second costs 3% of a core
      internal_poll_interval: 0.005
  env:
    # as in ansible.cfg, which Molecule does not read
    ANSIBLE_PIPELINING: "true"
    RACK_NAME: molecule-metal
    RACK_RELEASE: trixie
    RACK_SPEC: metal.yml
  inventory:
    links:
      hosts: inventory/hosts.sh
      group_vars: inventory/group_vars
  playbooks:
    create: ../shared/create.yml
    converge: converge.yml
    verify: verify.yml
    destroy: ../shared/destroy.yml
verifier:
  name: ansible
prerun: false
scenario:
  test_sequence: [destroy, create, converge, idempotence, verify, destroy]
