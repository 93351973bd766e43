---
bugfixes:
  - upgrade - the QDevice's client is started again after its package was upgraded. A cluster of two nodes with a QDevice stopped
    before the first reboot on its way from Proxmox VE 8 to 9.
  - node_maintenance, cluster_gate - the check for quorum only counts the QDevice if it votes for the nodes that stay.
