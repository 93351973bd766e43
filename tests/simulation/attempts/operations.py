"""Calls of the modules that move guests and roll them back. The refusals are those of the table in docs/placement.md."""

import contextlib
from dataclasses import replace

from pvestandin.storage import datasets

from ..world import ISO, SNIPPET
from .table import attempt, bystander, configured, find_other_node, get_root_volume, refused


def _migrate(guest, node, *, restart=True, **options):
    item = {"vmid": guest.vmid, **options} if options else guest.vmid
    return {"migration": {"guests": [item], "node": node, "restart": restart}}


def _find_target(story, guest):
    """Return a node to which the guest could move as it is."""
    for job in story.state.list_jobs(guest.vmid):
        return story.state.objects["replication", job]["target"]
    return find_other_node(story, guest, get_root_volume(story, guest).partition(":")[0])


@contextlib.contextmanager
def _started(story, guest):
    story.call("POST", f"{guest.path}/status/start")
    story.require(story.look().guests[guest.vmid].runs_on)
    yield


@contextlib.contextmanager
def _snapshots(story, guest, *names):
    for name in names:
        story.wait(10)
        story.call("POST", f"{guest.path}/snapshot", snapname=name)
    story.require(set(names) <= set(story.look().guests[guest.vmid].snapshots))
    yield


@contextlib.contextmanager
def _placed(story, guest, nodes, *, is_strict):
    """HA has the guest, and a rule for its nodes. Proxmox VE 8 has a group instead."""
    if story.layout["release"] == "8.4":
        path = "/cluster/ha/groups"
        story.call("POST", path, group="theirs", nodes=nodes, restricted=int(is_strict))
        story.call("POST", "/cluster/ha/resources", sid=guest.sid, group="theirs")
    else:
        path, rule = "/cluster/ha/rules", {"type": "node-affinity", "nodes": nodes, "strict": int(is_strict)}
        story.call("POST", "/cluster/ha/resources", sid=guest.sid)
        story.call("POST", path, rule="theirs", resources=guest.sid, **rule)
    story.wait(60)
    yield
    story.call("DELETE", f"/cluster/ha/resources/{guest.sid}")
    story.call("DELETE", f"{path}/theirs")
    story.wait(30)


@attempt("container running")
def migrate_a_container_live(story, guest):
    return _migrate(guest, _find_target(story, guest), restart=False)


@refused()
def migrate_with_a_path_of_the_node(story, guest):
    path = {"scsi4": "/dev/sdb"} if guest.kind == "qemu" else {"mp4": "/srv/host,mp=/host"}
    with bystander(story, guest, **path) as other:
        yield _migrate(other, find_other_node(story, guest))


@refused("vm")
def migrate_with_a_card(story, guest):
    with bystander(story, guest, hostpci0="0000:01:00.0") as other:
        yield _migrate(other, find_other_node(story, guest))


@attempt("vm")
def migrate_with_a_local_disc(story, guest):
    with bystander(story, guest, ide2=f"{ISO},media=cdrom") as other:
        yield _migrate(other, find_other_node(story, guest))


@contextlib.contextmanager
def _mapped_directory(story, nodes):
    story.require(story.layout["release"] != "8.4")
    story.call("POST", "/cluster/mapping/dir", id="share", map=[f"node={name},path=/tank" for name in nodes])
    try:
        yield {"virtiofs0": "dirid=share"}
    finally:
        story.call("DELETE", "/cluster/mapping/dir/share")


@refused("vm")
def migrate_to_a_node_without_the_mapping(story, guest):
    with _mapped_directory(story, [guest.node]) as device, bystander(story, guest, **device) as other:
        yield _migrate(other, find_other_node(story, guest))


@attempt("vm")
def migrate_a_mapped_device_live(story, guest):
    mapping = _mapped_directory(story, story.world.online)
    with mapping as device, bystander(story, guest, **device) as other, _started(story, other):
        yield _migrate(other, find_other_node(story, guest))


def _find_lacking_node(story, guest, what):
    node = story.layout["lacks"].get(what)
    story.require(node in story.world.online and node != guest.node)
    return node


@refused()
def migrate_to_a_node_without_the_bridge(story, guest):
    node, model = _find_lacking_node(story, guest, "vmbr1"), "virtio" if guest.kind == "qemu" else "name=eth0"
    with bystander(story, guest, net0=f"{model},bridge=vmbr1") as other, _started(story, other):
        yield _migrate(other, node)


@refused()
def migrate_to_a_node_without_the_vlan(story, guest):
    node, model = _find_lacking_node(story, guest, "VLAN 30"), "virtio" if guest.kind == "qemu" else "name=eth0"
    with bystander(story, guest, net0=f"{model},bridge=vmbr0,tag=30") as other, _started(story, other):
        yield _migrate(other, node)


@refused()
def migrate_to_a_node_without_the_hook_script(story, guest):
    file = story.world.base / guest.node / "var/lib/vz/snippets/hook.sh"
    file.parent.mkdir(exist_ok=True)
    file.write_text("#!/bin/sh\n")
    file.chmod(0o755)
    try:
        with (
            bystander(story, guest, hookscript=SNIPPET.replace("user.yml", file.name)) as other,
            _started(story, other),
        ):
            yield _migrate(other, find_other_node(story, guest))
    finally:
        file.unlink()


@refused("vm")
def migrate_to_another_cpu(story, guest):
    node = find_other_node(story, guest)
    with bystander(story, guest, cpu="host") as other, _started(story, other):
        story.world.nodes[node].has_other_cpu = True
        yield _migrate(other, node)
        story.world.nodes[node].has_other_cpu = False


@refused()
def migrate_to_a_node_without_the_storage(story, guest):
    node = find_other_node(story, guest)
    story.call(
        "POST", "/storage", storage="own", type="dir", path="/srv/own", content="images,rootdir", nodes=guest.node
    )
    try:
        with bystander(story, guest, "own") as other, _started(story, other):
            yield _migrate(other, node)
    finally:
        story.call("DELETE", "/storage/own")


@refused("running", despite="target_storage_away")
def migrate_to_a_storage_that_is_away(story, guest):
    return _migrate(guest, _find_target(story, guest))


@attempt("running", despite="backup_lock")
def migrate_after_a_killed_backup(story, guest):
    return _migrate(guest, _find_target(story, guest))


@attempt()
def migrate_to_a_storage_for_backups(story, guest):
    with bystander(story, guest, "local") as other, _started(story, other):
        yield _migrate(other, find_other_node(story, guest), storage="backup")


@attempt()
def migrate_snapshots_that_cannot_follow(story, guest):
    node = find_other_node(story, guest, "thin")
    with bystander(story, guest, "thin") as other, _snapshots(story, other, "old"):
        yield _migrate(other, node)


@attempt("vm")
def migrate_snapshots_live(story, guest):
    node = find_other_node(story, guest, "tank")
    with bystander(story, guest, "tank") as other, _snapshots(story, other, "old"), _started(story, other):
        yield _migrate(other, node)


@attempt()
def migrate_from_zfs_to_another_format(story, guest):
    node = find_other_node(story, guest, "thin")
    with bystander(story, guest, "tank") as other:
        yield _migrate(other, node, storage="thin")


@attempt("vm local")
def migrate_with_the_volume_of_another(story, guest):
    with bystander(story, guest) as other, configured(story, other, scsi5=get_root_volume(story, guest)):
        yield _migrate(other, _find_target(story, guest))


@contextlib.contextmanager
def _replicated(story, guest, target):
    story.call("POST", "/cluster/replication", id=f"{guest.vmid}-0", type="local", target=target)
    story.world.replicate()
    yield
    story.call("DELETE", f"/cluster/replication/{guest.vmid}-0")
    story.world.replicate()


@attempt("vm")
def migrate_away_from_the_replica(story, guest):
    nodes = [name for name in story.world.online if name != guest.node and story.world.has(name, "tank")]
    story.require(len(nodes) > 1)
    with bystander(story, guest, "tank") as other, _started(story, other), _replicated(story, other, nodes[0]):
        yield _migrate(other, nodes[1])


@attempt()
def migrate_along_a_failing_job(story, guest):
    """Somebody has removed the snapshots that the replica has in common with its original."""
    node = find_other_node(story, guest, "tank")
    with bystander(story, guest, "tank") as other, _started(story, other), _replicated(story, other, node):
        with story.world.on(guest.node), datasets.edit() as ledger:
            ledger.snapshots[guest.node].pop(get_root_volume(story, other))
        story.world.replicate()
        yield _migrate(other, node)


@refused()
def migrate_out_of_a_pin(story, guest):
    node = find_other_node(story, guest)
    with bystander(story, guest) as other, _placed(story, other, guest.node, is_strict=True):
        yield _migrate(other, node)


@attempt()
def migrate_where_ha_fails_back(story, guest):
    node = find_other_node(story, guest)
    with bystander(story, guest) as other, _placed(story, other, f"{guest.node}:2,{node}:1", is_strict=False):
        yield _migrate(other, node)


@refused("ha shared running")
def migrate_to_a_guest_that_it_has_to_avoid(story, guest):
    story.require(not story.state.named("rule") and story.layout["release"] != "8.4")
    node = find_other_node(story, guest)
    with bystander(story, replace(guest, node=node)) as other:
        story.call("POST", "/cluster/ha/resources", sid=other.sid)
        rule = {"type": "resource-affinity", "affinity": "negative", "resources": f"{guest.sid},{other.sid}"}
        story.call("POST", "/cluster/ha/rules", rule="theirs", **rule)
        story.wait(60)
        yield _migrate(guest, node)
        story.call("DELETE", "/cluster/ha/rules/theirs")
        story.call("DELETE", f"/cluster/ha/resources/{other.sid}")
        story.wait(30)


@attempt()
def migrate_an_ha_guest_to_another_storage(story, guest):
    node = find_other_node(story, guest)
    with bystander(story, guest, "local") as other, _placed(story, other, f"{guest.node},{node}", is_strict=False):
        yield _migrate(other, node, storage="nas")


def _roll_back(guest, name, consent):
    return {"rollback": {"guests": [int(guest.vmid)], "snapshot": name, "allow_rollback": consent}}


@attempt()
def roll_back_without_consent(story, guest):
    with bystander(story, guest, "tank") as other, _snapshots(story, other, "old"), _started(story, other):
        yield _roll_back(other, "old", [f"{other.vmid} predecessor"])


@attempt()
def roll_back_past_a_later_snapshot(story, guest):
    with bystander(story, guest, "tank") as other, _snapshots(story, other, "old", "new"), _started(story, other):
        yield _roll_back(other, "old", [f"{other.vmid} {other.name}"])


@attempt("running")
def roll_back_to_a_missing_snapshot(_story, guest):
    return _roll_back(guest, "missing", [f"{guest.vmid} {guest.name}"])
