minor_changes:
  - A network in ``pve_networks`` can declare the ``speed`` of its links in Mbit/s, which ``accept.yml`` then expects.
bugfixes:
  - accept.yml - Racks passed with lost frames, rising error counters, flapping or half-duplex links, a PCIe link that is too
    slow, many retransmissions, a high latency, or links far below the speed of their cards. If a slow link is intended, declare
    the ``speed`` of its network.
  - accept.yml - A healthy network failed if the processor limited iperf3. The stage is now incomplete instead. On Proxmox VE 8,
    links above 25 Gbit/s get four processes, so a firewall has to allow the TCP ports 60047 to 60050, or 7297 to 7300 for Ceph.
  - Acceptance, preflight and the report show the label of a switch port whose LLDP ID is an internal number.
