---
breaking_changes:
  - Network - ifupdown2 cannot run the text of an interface as Python code, because ``${`` and ``<%`` are refused in ``comments``
    and ``ovs_options``. Reword them.
minor_changes:
  - Network - interfaces take ``vrf`` and ``ip_forward``, and ``gather.yml`` reads them. An interface in the VRF of a new SDN
    zone, or of a new node's zone, gets its addresses in a second run.
  - Recovery - the run names the new NVMe host NQN or iSCSI initiator name of a reinstalled node, if one of its storages needs it.
  - replication_job - add ``skip_freeze_fs``.
  - storage - add ``on_volume_remove`` for LVM.
  - vm - network interfaces take ``host_tunnel``.
  - pbs_s3_endpoint - add ``limit_active_requests`` and ``limit_passive_requests``.
  - pbs_datastore - add ``max_snapshot_time_skew``.
  - pbs_notification_matcher - add ``expression``. Conditions replace an expression that a matcher has, and ``gather.yml`` reads
    it.
  - Rehearsal - the stand-in checks the calls of Proxmox VE 9.3 against its real parameters.
bugfixes:
  - Alerts - on Proxmox Backup Server 4.2.14 and later, the messages of the watch keep their severity and type.
  - Backup servers - accept subscription keys for arm64.
  - storage - on Proxmox VE 9.3, the plan refuses a new ``server`` of an ESXi storage without ``recreate``, and a new volume group
    on a target that offers its LUNs to guests. Both failed during the run. The validation warns of such a target.
  - ACME plugins - the DNS APIs ``hetzner`` and ``linode`` are refused where they are gone, with the names of their successors.
  - Ceph - the warning about too many placement groups uses the limit of Umbrella, 500, for that release.
  - Waits for running tasks see more than the newest 50.
