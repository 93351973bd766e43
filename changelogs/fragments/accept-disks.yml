---
bugfixes:
  - >-
    accept.yml - fails racks whose disks, OSDs, pool or canary are all slow, disks whose SMART attributes show damage or wear, and
    corosync links that share one NIC. For slow or virtual hardware, raise the new keys of ``pve_accept_limits``.
  - >-
    accept.yml - fails a rack that ``verify.yml`` fails, with any tags. That includes a node that is off, even if
    ``pve_accept_known`` lists it. The page begins with the verdict, and the JSON has ``accepted`` and ``problems``.
  - accept.yml - a timer arms HA again if the run is killed during the stage ``failure``.
  - accept.yml - names a disk whose first write outlasts the test, and does not blame a storage if the canary cannot start.
