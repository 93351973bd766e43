minor_changes:
  - pve_read_timeout - Sets how long plan, preflight, verification and report wait for a slow host. The default is 180 seconds.
bugfixes:
  - rehearsal - a twin of several QEMU machines without KVM could fail to start, because SSH or the keys of its certificates took
    too long. Such a twin also accepts the health check ``SLOW_OPS`` of Ceph.
  - rehearsal - the switch between QEMU machines lost frames in each burst, so that links of corosync went down for seconds.
