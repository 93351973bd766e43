---
breaking_changes:
  - >-
    vm, container - a bridge that no node has is refused, even for a guest that stays off, so that a typo no longer leaves a guest
    that cannot start. If a later task creates the bridge or VNet, move that task ahead of the guest.
  - >-
    ha_resource, ha_group, ha_rule - a change by which HA would start or migrate a guest is refused if that is certain to fail, or
    if guest_migrate would refuse it. Remove the obstacle that the message names, or request the state stopped until then.
minor_changes:
  - With the option restart, the plan only marks an interruption if a setting may need the restart.
  - The plan shows the migrations that a rule or group of HA causes, and an approval covers no others.
  - vm, container - the options planned_nodes and require_planned_nodes keep new guests on the nodes that a plan has shown.
  - node_info - returns the names of the machine's interfaces.
  - The validation warns of a container's gateway outside its subnet.
bugfixes:
  - The plan fails for a change or a clone of a guest with a lock that no task holds, and for a change of a hibernated VM.
  - vm, container - a mistyped value, a slot that does not exist and a key that a disk's bus lacks are refused before any change.
  - vm - a CPU type that the node does not know is refused before any change.
  - vm, container - a storage without the content type is refused, and so is a missing image for an existing guest.
  - A rebuild is no longer refused if the guest's replication job has its first run at that moment.
  - vm - a volume as the source of a disk is refused. The run used to attach it, and then failed.
  - >-
    A start on a node that lacks the guest's storage, volume, bridge, mapping or snippet is an x in the plan, and is refused
    before the guest is changed.
  - New, grown, moved and cloned volumes and new replicas that do not fit their storage are refused.
  - A new replication job is checked with the volumes that the same run gives its guest, before the guest is changed.
  - The plan checks guests against the storages and VNets as the same run leaves them.
  - A new guest without a node is created on the node that the plan has shown, and an approved plan binds that node.
