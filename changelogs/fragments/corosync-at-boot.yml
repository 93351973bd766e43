bugfixes:
  - pve_host - a disabled corosync is enabled in the run that puts the node into a cluster. That took a second run, and a node that
    rebooted before it had no quorum.
