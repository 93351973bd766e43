---
argument_specs:
  main:
    version_added: 0.3.0
    short_description: Run acceptance tests on a new cluster
    description:
      - Tests cabling, sameness, networks, disks, guests and failures by using the rack, and writes the result as a page.
    options:
      pve_accept_confirm:
        type: str
        description: >-
          The name of the cluster, as an extra variable. Setting it enables the C(failure) stage, which takes links down and
          resets a node.
      pve_accept_with_guests:
        type: bool
        default: false
        description: >-
          Run the load tests on networks and disks even if guests are running, and reset a node even if it has guests.
      pve_accept_known:
        type: dict
        default: {}
        description: Findings to accept, each with a reason. Each key is the ID of a finding, with V(*) as a wildcard.
      pve_accept_limits:
        type: dict
        default: {}
        description: Overrides for the default thresholds.
        options:
          network_share:
            type: float
            description: >-
              Minimum throughput as a fraction of the link speed, by default 0.7. For a bond, the link speed is the speed of
              one member.
          network_load:
            type: float
            description: Maximum test traffic as a fraction of the link speed. The default of 1 saturates a bond.
          link_mbit:
            type: float
            version_added: 0.4.0
            description: Minimum link speed in Mbit/s, by default 1000. The declared C(speed) of a network takes precedence.
          storage_link_mbit:
            type: float
            version_added: 0.4.0
            description: Minimum speed in Mbit/s of a Ceph or storage link whose NIC supports this speed, by default 10000.
          link_factor:
            type: float
            version_added: 0.4.0
            description: >-
              Maximum ratio between the speed that a NIC supports and its link speed, by default 10. Management and corosync
              links are exempt.
          frame_loss:
            type: float
            version_added: 0.4.0
            description: Fraction of frames that a port may lose, by default 0.005.
          nic_errors:
            type: float
            version_added: 0.4.0
            description: The number of new errors in one stage at which a NIC fails, by default 10.
          nic_error_share:
            type: float
            version_added: 0.4.0
            description: Fraction of packets with errors at which a NIC fails, by default 0.0001.
          retransmit_share:
            type: float
            version_added: 0.4.0
            description: Highest allowed share of TCP retransmissions, by default 0.05.
          corosync_ms:
            type: float
            description: Maximum latency in ms of each corosync link under load, and of each idle network, by default 5.
          corosync_stop_ms:
            type: float
            description: Corosync latency in ms at which the load tests stop, by default 100.
          disk_factor:
            type: float
            description: Maximum ratio between a disk's latency and the median for disks of the same type, by default 3.
          disk_noise_ms:
            type: float
            description: A disk whose latency is within this many ms of the median always passes, by default 0.2.
          disk_nvme_ms:
            type: float
            version_added: 0.4.0
            description: >-
              Maximum median latency in ms of an NVMe disk or its OSD, by default 2. For a file system, the limit is twice as
              high.
          disk_ssd_ms:
            type: float
            version_added: 0.4.0
            description: Maximum median latency in ms of a SATA or SAS SSD, by default 5.
          disk_hdd_ms:
            type: float
            version_added: 0.4.0
            description: Maximum median latency in ms of a hard disk, by default 50.
          disk_stall_ms:
            type: float
            version_added: 0.4.0
            description: Maximum latency in ms of a single request to a disk or OSD, by default 1000.
          disk_reallocated:
            type: float
            version_added: 0.4.0
            description: Maximum number of reallocated sectors or grown defects on a disk, by default 16.
          disk_worn_percent:
            type: float
            version_added: 0.4.0
            description: Percentage of its rated life that an SSD may have used, by default 90.
          pool_mib:
            type: float
            version_added: 0.4.0
            description: >-
              Minimum write and read throughput of Ceph in MiB/s. The default is 15 with hard disks, and otherwise 30 to 100,
              depending on the link speed.
          canary_seconds:
            type: float
            version_added: 0.4.0
            description: >-
              Time limit in seconds for each operation on the test guest (canary), such as a migration, by default 120.
          memory_share:
            type: float
            description: Fraction of the available memory that a burn-in uses, by default 0.75.
          link_seconds:
            type: float
            description: Maximum interruption in seconds when a link fails, by default 10.
          ceph_seconds:
            type: float
            description: >-
              Maximum interruption in seconds of Ceph and the cluster file system after a node is reset, by default 60.
          ha_seconds:
            type: float
            description: Time limit in seconds for HA to restart the test guest, by default 300.
          boot_seconds:
            type: float
            description: Time limit in seconds for the node to come back online after the reset, by default 900.
      pve_accept_seconds:
        type: int
        default: 10
        description: Duration in seconds of the load test on each network and on the scratch pool, at most 120.
      pve_accept_burn_in_minutes:
        type: int
        default: 0
        description: Duration of each burn-in test, for memory and for empty disks. V(0) skips both tests.
      pve_accept_files:
        type: list
        elements: str
        default: [acceptance.html, acceptance.json, acceptance.xml]
        description: >-
          Output files on the controller. The file extension selects the format, which is C(.html), C(.md), C(.json), or
          C(.xml) for JUnit.
      pve_accept_earlier:
        type: str
        description: >-
          The JSON file of an earlier run to compare the results with. By default, the role uses the JSON file that this run
          overwrites.
      pve_accept_install:
        type: bool
        default: true
        description: Install lldpd, iperf3, fio and stress-ng where a stage needs them. Their services are not started.
      pve_accept_port:
        type: int
        description: >-
          TCP port for iperf3. The default is 60050, or 7300 on a Ceph network that is not also the management network.
      pve_accept_storage:
        type: str
        description: Storage for the disk of the test guest. By default, a storage that all nodes have, preferably shared.
      pve_accept_backup_storage:
        type: str
        description: >-
          Storage for the backup of the test guest. It must allow deleting backups. By default, a storage that is not a backup
          server.
      pve_accept_reset_node:
        type: str
        description: The host to reset. By default, the node with the fewest guests, or the last such node if there is a tie.
      pve_accept_spare_vmid:  # generated
        type: int
        default: 9000000
        description: First VMID to try for the test guest (canary) and its restored copy.
