---
# A production rack: five nodes with LACP and VLANs, two corosync links, Ceph on NVMe, a backup server and LDAP.
# docs/production-rack.md shows the cabling, what the switches need, and what to change here.
#
# playbooks/preflight.yml lists the NICs and disks of your machines.
all:
  children:
    pve:
      hosts:
        # The number ends a node's addresses in the other networks. The disks are those for Ceph, by their serial numbers.
        ops1.example.org: {ansible_host: 192.0.2.11, number: 11, disks: [S64GNE0T100011, S64GNE0T100012]}
        ops2.example.org: {ansible_host: 192.0.2.12, number: 12, disks: [S64GNE0T100021, S64GNE0T100022]}
        ops3.example.org: {ansible_host: 192.0.2.13, number: 13, disks: [S64GNE0T100031, S64GNE0T100032]}
        ops4.example.org: {ansible_host: 192.0.2.14, number: 14, disks: [S64GNE0T100041, S64GNE0T100042]}
        ops5.example.org: {ansible_host: 192.0.2.15, number: 15, disks: [S64GNE0T100051, S64GNE0T100052]}
    pbs:
      hosts:
        backup1.example.org: {ansible_host: 192.0.2.21}
