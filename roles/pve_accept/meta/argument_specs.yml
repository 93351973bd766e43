---
argument_specs:
  main:
    version_added: 0.3.0
    short_description: Prove a new rack before it carries guests
    description:
      - Tests cabling, sameness, networks, disks, guests and failures by using the rack, and writes the result as a page.
    options:
      pve_accept_confirm:
        type: str
        description: The name of the cluster. It allows the stage C(failure), which takes links down and resets a node.
      pve_accept_with_guests:
        type: bool
        default: false
        description: Put load on networks and disks although guests are running, and reset a node although it has guests.
      pve_accept_known:
        type: dict
        default: {}
        description: Findings to accept, each with a reason. The key is its ID, in which V(*) stands for anything.
      pve_accept_limits:
        type: dict
        default: {}
        description: Limits that differ from the defaults.
        options:
          network_share:
            type: float
            description: The part of the link speed that a network has to carry, by default 0.7. Of a bond, one member counts.
          network_load:
            type: float
            description: The most to send, as a part of the link speed. The default of 1 sends all that a bond takes.
          link_mbit:
            type: float
            version_added: 0.4.0
            description: The slowest link in Mbit/s, by default 1000. The C(speed) of a network has precedence.
          storage_link_mbit:
            type: float
            version_added: 0.4.0
            description: The slowest link for Ceph or storage on a card that supports this speed, by default 10000.
          link_factor:
            type: float
            version_added: 0.4.0
            description: How many times slower than its card a link may be, by default 10. Management and corosync are exempt.
          frame_loss:
            type: float
            version_added: 0.4.0
            description: The part of its frames that a port may lose, by default 0.005.
          nic_errors:
            type: float
            version_added: 0.4.0
            description: The number of new errors in one stage at which a NIC fails, by default 10.
          nic_error_share:
            type: float
            version_added: 0.4.0
            description: The part of its packets with errors at which a NIC fails, by default 0.0001.
          retransmit_share:
            type: float
            version_added: 0.4.0
            description: Highest allowed share of TCP retransmissions, by default 0.05.
          corosync_ms:
            type: float
            description: Latency of each link of corosync under load, and of each idle network, by default 5.
          corosync_stop_ms:
            type: float
            description: Latency at which all load stops, by default 100.
          disk_factor:
            type: float
            description: How many times slower than the median of its kind a disk may be, by default 3.
          disk_noise_ms:
            type: float
            description: A disk that is this close to the median always passes, by default 0.2.
          disk_nvme_ms:
            type: float
            version_added: 0.4.0
            description: Median latency of an NVMe disk or its OSD, by default 2. A file system may take twice as long.
          disk_ssd_ms:
            type: float
            version_added: 0.4.0
            description: The same for a SATA or SAS SSD, by default 5.
          disk_hdd_ms:
            type: float
            version_added: 0.4.0
            description: The same for a hard disk, by default 50.
          disk_stall_ms:
            type: float
            version_added: 0.4.0
            description: Longest time for one request to a disk or OSD in ms, by default 1000.
          disk_reallocated:
            type: float
            version_added: 0.4.0
            description: Reallocated sectors or grown defects that a disk may have, by default 16.
          disk_worn_percent:
            type: float
            version_added: 0.4.0
            description: The part of its rated life that an SSD may have used, by default 90.
          pool_mib:
            type: float
            version_added: 0.4.0
            description: MiB/s that Ceph has to write and read. By default 15 with hard disks, else 30 to 100 by link speed.
          canary_seconds:
            type: float
            version_added: 0.4.0
            description: Duration of each step of the canary, such as a migration, by default 120.
          memory_share:
            type: float
            description: The part of the available memory that a burn-in uses, by default 0.75.
          link_seconds:
            type: float
            description: The longest pause when a link fails, by default 10.
          ceph_seconds:
            type: float
            description: The longest pause of Ceph and of the cluster's file system after the reset, by default 60.
          ha_seconds:
            type: float
            description: Time until the HA canary runs again, by default 300.
          boot_seconds:
            type: float
            description: Time until the node is back, by default 900.
      pve_accept_seconds:
        type: int
        default: 10
        description: Duration of the load on each network and on the scratch pool, up to 120.
      pve_accept_burn_in_minutes:
        type: int
        default: 0
        description: Duration of the burn-in of memory, and of that of the empty disks. V(0) leaves both out.
      pve_accept_files:
        type: list
        elements: str
        default: [acceptance.html, acceptance.json, acceptance.xml]
        description: Files on the controller. The suffix selects the format, C(.html), C(.md), C(.json), or C(.xml) for JUnit.
      pve_accept_earlier:
        type: str
        description: The JSON file of a run to compare with. By default, the one that this run replaces.
      pve_accept_install:
        type: bool
        default: true
        description: Install lldpd, iperf3, fio and stress-ng where a stage needs them. Their services stay off.
      pve_accept_port:
        type: int
        description: TCP port for iperf3. By default 60050, and 7300 in a network of Ceph that is not for management.
      pve_accept_storage:
        type: str
        description: Storage for the disk of the canary. By default, one that all nodes have, and a shared one first.
      pve_accept_backup_storage:
        type: str
        description: Storage for its backup, which has to allow its removal. By default, one that is not a backup server.
      pve_accept_reset_node:
        type: str
        description: The host to reset. By default, the last of those with the fewest guests.
      pve_accept_spare_vmid:
        type: int
        default: 9000000
        description: First VMID for the canary.
