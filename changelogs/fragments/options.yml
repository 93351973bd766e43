---
bugfixes:
  - >-
    validate.yml - applies the same checks to a variable as the module that gets it. For example, it accepted
    `pve_host_sysctl: {swappiness: 10}`, which then failed on the node.
