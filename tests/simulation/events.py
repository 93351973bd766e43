"""What can happen. An event is a line of a story: a function that draws its arguments, and one that plays them."""

import copy
import shutil
from collections.abc import Callable
from dataclasses import dataclass

from pvestandin import configs
from pvestandin.errors import ApiError

from . import advice
from .clock import CLOCK
from .edits import Author
from .inventory import apply_edit, describe_edit
from .world import FORGOTTEN, NAME, SHARED

HOUR = 3600


@dataclass(frozen=True)
class Event:
    """C(who): inventory, operator, others or world. C(then): what people often do next. C(text) is for C(str.format)."""

    who: str
    text: str | Callable
    weight: float
    draw: Callable
    play: Callable
    then: tuple


EVENTS = {}


def event(who, text, weight, draw=lambda _story: {}, then=""):
    def declare(play):
        EVENTS[play.__name__] = Event(who, text, weight, draw, play, tuple(then.split()))
        return play

    return declare


def _node(*states):
    return lambda story: {"node": story.pick(story.world.named(*states))}


def _guest(story):
    return {"vmid": story.pick([vmid for vmid, one in story.state.guests.items() if one.node in story.world.online])}


def _guest_and_node(story):
    guest = _guest(story)
    return {
        **guest,
        "node": story.pick([name for name in story.world.online if name != story.guest(guest["vmid"]).node]),
    }


# -- the inventory


def _draw_edits(story):
    variables, edits = copy.deepcopy(story.checkout.variables), []
    author = Author(story, variables)
    is_empty = not variables.get("pve_guests")
    for _edit in range(story.random.randint(2, 4) if is_empty else story.random.choice([1, 1, 2, 3])):
        for one in author.add_guest() if is_empty else author.draw(story.focus):
            apply_edit(variables, one)
            edits.append(one)
    if is_empty and story.focus == "access":
        edits += [*author.add_group(), *author.add_ipset(), *author.add_pool()]
        for add in (author.add_user, author.add_rule, author.add_acl, author.add_token):
            for one in add():
                apply_edit(variables, one)
                edits.append(one)
    return {"edits": edits, "commit": story.random.random() < 0.8}


def _describe_edits(edits, commit):
    return f"Edit{' and commit' * commit}: {'; '.join(map(describe_edit, edits))}"


@event("inventory", _describe_edits, 16, _draw_edits, "apply apply plan")
def edit(story, edits, commit):
    for one in edits:
        apply_edit(story.checkout.variables, one)
    story.checkout.save(commit=commit)


@event("inventory", "Take back what the last run has refused", 0, then="edit")
def correct(story):
    advice.correct_inventory(story)


@event(
    "inventory",
    "The other administrator takes over, {merge}",
    2,
    lambda story: {"merge": story.pick(_MERGES)},
    "edit apply",
)
def hand_over(story, merge):
    last = story.checkout
    story.switch_checkout()
    if merge == "after a pull":
        story.checkout.pull(last)
    elif merge == "after a squash merge":
        story.checkout.squash(last)


_MERGES = ("without a pull", "after a pull", "after a squash merge")

# -- the operator


@event("operator", "Run plan.yml", 0.5, then="apply apply apply approve")
def plan(story):
    story.run("plan", pve_plan_file=str(story.plan_file))


@event("operator", "Run site.yml", 0.5)
def apply(story):
    story.run("site")


@event("operator", "Run site.yml with the last plan as the approved one", 0.5)
def approve(story):
    story.require(story.plan_file.exists())
    story.run("site", pve_plan_approved=str(story.plan_file))


@event(
    "operator",
    "Run {playbook}.yml --check",
    1.3,
    lambda story: {"playbook": story.pick(["site", "upgrade", "shutdown"])},
)
def check(story, playbook):
    story.run(playbook, check=True)


@event("operator", "Drain {node}", 3, _node("on"), "end_maintenance")
def drain(story, node):
    story.run("modules", limit=node, maintenance={"guests": {"*": "interrupt"}})


@event("operator", "End the maintenance of {node}", 3, lambda story: {"node": story.pick(story.list_drained())})
def end_maintenance(story, node):
    story.run("modules", limit=node, maintenance={"state": "absent"})


@event("operator", "{node} has an update. Run upgrade.yml", 4, _node("on"))
def upgrade(story, node):
    story.world.nodes[node].has_update = True
    story.run("upgrade")


@event("operator", "Move {vmid} to {node} with guest_migrate", 4, _guest_and_node)
def migrate(story, vmid, node):
    story.run(
        "modules", limit=story.pick(story.world.online[:1]), migration={"guests": [vmid], "node": node, "restart": True}
    )


def _draw_restore(story):
    vmid = story.pick(sorted({name.split("-")[2] for name in story.state.backups}))
    return {"vmid": vmid, "replace": story.random.random() < 0.9}


@event("operator", "Run restore.yml for {vmid} (consent to replace it: {replace})", 4, _draw_restore)
def restore(story, vmid, replace):
    consent = [f"{vmid} {story.guest(vmid).name}"] if replace and vmid in story.state.guests else []
    story.run("restore", pve_restore_guests=[int(vmid)], pve_restore_replace=consent)


def _draw_recovery(story):
    lost = (
        story.world.named("off", "cut", "new")
        or story.list_recovered()[:1]
        or story.world.members[:1] * (story.random.random() < 0.05)
    )
    story.pick(lost)
    nodes = lost if story.random.random() < 0.9 else [story.pick(story.world.members)]
    stranded = [vmid for vmid, guest in story.state.guests.items() if guest.node in nodes]
    option = story.random.choice(["all"] * 4 + ["guests", "exclude"]) if stranded else "all"
    chosen = {} if option == "all" else {f"pve_recover_{option}": story.random.sample(stranded, 1 + len(stranded) // 3)}
    return {"nodes": ",".join(nodes), "options": chosen}


@event("operator", "Run recover.yml --check for {nodes} {options}", 2, _draw_recovery, "recover")
def preview_recovery(story, nodes, options):
    story.run("recover", check=True, pve_recover_node=nodes, **options)


@event(
    "operator",
    "Run recover.yml for {nodes} {options}",
    6,
    _draw_recovery,
    "node_returns node_returns new_boot_disk new_boot_disk remove_node",
)
def recover(story, nodes, options):
    story.run("recover", pve_recover_node=nodes, pve_recover_confirm=nodes, **options)


@event("operator", "Run drill.yml for {vmid}", 1.3, lambda story: {"vmid": _draw_restore(story)["vmid"]})
def drill(story, vmid):
    story.run("drill", pve_drill_guests=[vmid])


@event("operator", "Run recover.yml for {node}, which never returns", 12, _node("off"))
def remove_node(story, node):
    story.run("recover", pve_recover_node=node, pve_recover_confirm=node, pve_recover_remove=node)


@event("operator", "Run shutdown.yml", 1.3, then="start_up")
def shut_down(story):
    story.run("shutdown", pve_power_confirm=NAME, pve_power_offline=story.world.named("off"))


@event("operator", "Run startup.yml", 0.3)
def start_up(story):
    story.run("startup")


@event("operator", "All faults end. Follow the advice of the runs", 0.5)
def follow_advice(story):
    advice.follow(story)


# -- others


def _draw_foreign_guest(story):
    vmid = story.pick([str(number) for number in (201, 202) if str(number) not in story.state.guests])
    return {"vmid": vmid, **_node("on")(story), "storage": story.pick(story.storages)}


@event("others", "Somebody creates VM {vmid} on {node} and {storage}", 2, _draw_foreign_guest)
def create_by_hand(story, vmid, node, storage):
    settings = {"name": f"other{vmid}", "scsi0": f"{storage}:4", "net0": "virtio,bridge=vmbr0", "onboot": 1}
    story.call("POST", f"/nodes/{node}/qemu", vmid=vmid, **settings)
    story.call("POST", f"/nodes/{node}/qemu/{vmid}/status/start")


@event("others", "Somebody migrates {vmid} to {node}", 2, _guest_and_node)
def migrate_by_hand(story, vmid, node):
    guest = story.guest(vmid)
    # docs/recovery.md: "Proxmox VE itself knows nothing of this, so avoid the same in its web interface."
    story.require(node not in story.list_recovered())
    options = {"online": 1, "with-local-disks": 1} if guest.kind == "qemu" else {"restart": 1}
    story.call("POST", f"{guest.path}/migrate", target=node, **options)


@event("others", "Somebody starts or stops {vmid}", 1.3, _guest, "apply plan")
def switch_by_hand(story, vmid):
    guest = story.guest(vmid)
    story.call("POST", f"{guest.path}/status/{'stop' if guest.runs_on else 'start'}")


def _draw_change(story):
    def any_of(word):
        return story.pick([name for name in story.state.named(word) if name != "root@pam"])

    def config():
        return f"{story.guest(any_of('guest')).path}/config"

    changes = [
        lambda: ("PUT", f"/access/users/{any_of('user')}", {"groups": any_of("group"), "append": 1}),
        lambda: ("PUT", f"/access/users/{any_of('user')}", {"comment": "by hand", "enable": 1}),
        lambda: ("PUT", "/access/acl", {"path": "/storage", "users": any_of("user"), "roles": "PVEAuditor"}),
        lambda: ("POST", f"/cluster/firewall/ipset/{any_of('ipset')}", {"cidr": "198.18.0.0/15"}),
        lambda: ("POST", "/cluster/firewall/rules", {"type": "in", "action": "ACCEPT", "macro": "Ping", "enable": 1}),
        lambda: ("PUT", "/access/password", {"userid": any_of("user"), "password": "chosen by its owner"}),
        lambda: ("PUT", f"/pools/{any_of('pool')}", {"vms": any_of("guest")}),
        lambda: ("PUT", config(), story.pick([{"memory": 768}, {"description": "by hand"}])),
        lambda: (
            "POST",
            *story.pick([("/access/users", {"userid": "three@pve"}), ("/access/groups", {"groupid": "others"})]),
        ),
    ]
    method, path, params = story.pick(changes)()
    return {"method": method, "path": path, "params": params}


@event("others", "Somebody calls {method} {path} {params}", 10, _draw_change, "apply edit edit")
def change_by_hand(story, method, path, params):
    story.call(method, path, **params)


@event("others", "Somebody takes a snapshot of {vmid}", 1.5, _guest)
def snapshot_by_hand(story, vmid):
    story.call("POST", f"{story.guest(vmid).path}/snapshot", snapname="before")


@event("others", "Somebody removes {vmid}", 1.3, _guest, "apply restore")
def remove_by_hand(story, vmid):
    story.call("POST", f"{story.guest(vmid).path}/status/stop")
    story.call("DELETE", story.guest(vmid).path, purge=1)


@event("others", "A backup of {vmid} is killed, and leaves its lock", 1.5, _guest)
def leave_lock(story, vmid):
    guest = story.guest(vmid)
    story.require(story.world.has_quorum(guest.node))
    with story.world.on(guest.node):
        try:
            configs.set_lock(guest.kind, guest.node, vmid, "backup")
        except ApiError:
            story.require(False)


# -- the world


@event("world", "A night passes, with its backups and replications", 7)
def night(story):
    story.wait(12 * HOUR)
    for vmid, guest in story.state.guests.items():
        story.call(
            "POST", f"/nodes/{guest.node}/vzdump", vmid=vmid, storage="backup", **{"prune-backups": "keep-last=2"}
        )
    story.world.replicate()


@event("world", "An hour passes, with its replications", 4)
def hour(story):
    story.wait(HOUR)
    story.world.replicate()


def _draw_loss(story):
    story.require(len(story.world.online) == len(story.world.members) or story.random.random() < 0.15)
    busy = [guest.node for guest in story.state.guests.values() if guest.node in story.world.online]
    return {
        "node": story.pick([*busy, *story.world.online]),
        "seconds": story.pick([10, 90, 2 * FORGOTTEN, 2 * FORGOTTEN]),
    }


@event(
    "world",
    "{node} dies, and {seconds} s pass",
    6,
    _draw_loss,
    "recover recover recover remove_node preview_recovery apply",
)
def node_dies(story, node, seconds):
    story.kill(node)
    story.wait(seconds)


@event("world", "{node} is cut off from corosync, and {seconds} s pass", 1.6, _draw_loss, "recover apply node_returns")
def node_is_cut_off(story, node, seconds):
    story.world.cut(node)
    story.wait(seconds)


@event("world", "{node} is back", 8, _node("off", "cut"), "recover recover apply upgrade drain migrate")
def node_returns(story, node):
    story.bring_back(node)


@event("world", "{node} gets a new boot disk", 8, _node("off"), "recover")
def new_boot_disk(story, node):
    story.world.replace_boot_disk(node)


def _draw_storage(story):
    storage = story.pick([*story.storages, "backup"])
    return {"storage": storage, "node": None if storage in SHARED else story.pick(story.world.members)}


@event("world", "{storage} is away for ten minutes (node: {node})", 1.3, _draw_storage)
def storage_goes_away(story, storage, node):
    story.world.away[node, storage] = CLOCK.now + 600


@event("world", "{storage} fills up, or has room again (node: {node})", 1.3, _draw_storage)
def storage_fills_up(story, storage, node):
    if story.world.filler:
        story.world.filler.clear()
    else:
        story.world.filler[node, storage] = True


@event("world", "The backups of {vmid} are lost", 1.5, _guest)
def backups_are_lost(story, vmid):
    for file in story.world.base.glob(f"backup/dump/vzdump-*-{vmid}-*"):
        shutil.rmtree(file) if file.is_dir() else file.unlink()
