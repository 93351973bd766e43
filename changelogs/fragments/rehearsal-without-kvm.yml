bugfixes:
  - rehearsal - a twin of several QEMU machines without KVM could fail to start, because SSH or the keys of its certificates took
    too long.
