---
bugfixes:
  - upgrade - the QDevice client is restarted after its package is upgraded. Previously, the upgrade of a two-node cluster with
    a QDevice from Proxmox VE 8 to 9 stopped before the first reboot.
  - node_maintenance, cluster_gate - the quorum check only counts the QDevice if it votes for the remaining nodes.
