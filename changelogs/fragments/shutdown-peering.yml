bugfixes:
  - cluster_power - a shutdown waits up to 20 seconds for a healthy Ceph. It was refused while a placement group was peering
    for a moment.
