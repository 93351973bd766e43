---
# Turns three bare Debian 13 machines into a Proxmox VE 9 cluster, upgrades one node, and recovers from its loss.
driver:
  name: default
  options:
    managed: false
platforms:
  - name: pve1
  - name: pve2
  - name: pve3
provisioner:
  name: ansible
  config_options:
    defaults:
      # looking for results a thousand times a second costs 3% of a core
      internal_poll_interval: 0.005
  env:
    # as in ansible.cfg, which Molecule does not read
    ANSIBLE_PIPELINING: "true"
    RACK_NAME: molecule-default
    RACK_RELEASE: trixie
  inventory:
    links:
      hosts: ../../inventories/rack/hosts.sh
      group_vars: ../../inventories/rack/group_vars
  playbooks:
    create: ../shared/create.yml
    converge: ../shared/converge.yml
    verify: ../shared/verify.yml
    destroy: ../shared/destroy.yml
verifier:
  name: ansible
prerun: false
scenario:
  # a test of verify.yml runs the playbook again
  test_sequence: [destroy, create, check, converge, verify, destroy]
