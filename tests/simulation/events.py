"""What can happen. An event is a line of a story: a function that draws its arguments, and one that plays them."""

import copy
import re
import shutil
from collections.abc import Callable
from dataclasses import dataclass

from . import advice, faults
from .clock import CLOCK
from .guest_edits import GuestAuthor
from .inventory import apply_edit, describe_edit
from .world import FORGOTTEN, NAME, SHARED

HOUR = 3600
INTERRUPT = {"*": "interrupt"}


@dataclass(frozen=True)
class Event:
    """C(who): inventory, operator, others or world. C(then): what people often do next. C(text) is for C(str.format).

    C(draw) may take a variant, which a situation names.
    """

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


def draw_node(*states):
    return lambda story: {"node": story.pick(story.world.named(*states))}


def draw_guest(story):
    online = story.world.online
    return {"vmid": story.pick_guest([vmid for vmid, one in story.state.guests.items() if one.node in online])}


def draw_guest_and_node(story):
    guest = draw_guest(story)
    return {
        **guest,
        "node": story.pick([name for name in story.world.online if name != story.guest(guest["vmid"]).node]),
    }


def _draw_halfway(story, variant):
    if variant == "failing":
        return {"faults": [{"kind": "task fails", "counts": "writes", "at": 1}]}
    return {"faults": [faults.draw_halfway(story.random)]} if variant == "halfway" else {}


# -- the inventory


def _list_first_edits(author):
    adders = [author.add_guest] * author.random.randint(1, 3)
    if author.story.focus == "access":
        adders += [author.add_group, author.add_ipset, author.add_pool]
        adders += [author.add_user, author.add_rule, author.add_acl, author.add_token]
    return adders


def _draw_edits(story, variant=None):
    variables, edits = copy.deepcopy(story.checkout.variables), []
    author = GuestAuthor(story, variables)
    if variant:
        name, *needs = variant.split()
        writers = [lambda: getattr(author, name)(*needs)]
    elif variables.get("pve_guests"):
        writers = [author.any] * story.random.choice([1, 1, 2, 3])
    else:
        writers = _list_first_edits(author)
    for write in writers:
        for one in write():
            apply_edit(variables, one)
            edits.append(one)
    return {"edits": edits, "commit": story.random.random() < 0.8}


def _describe_edits(edits, commit):
    return f"Edit{' and commit' * commit}: {'; '.join(map(describe_edit, edits))}"


@event("inventory", _describe_edits, 16, _draw_edits, "apply plan plan plan")
def edit(story, edits, commit):
    for one in edits:
        apply_edit(story.checkout.variables, one)
    story.checkout.save(commit=commit)


@event("inventory", "Take back what the last run has refused", 0, then="edit")
def correct(story):
    advice.correct_inventory(story)


_MERGES = {"behind": "without a pull", "pulled": "after a pull", "squashed": "after a squash merge"}


def _draw_merge(story, variant=None):
    return {"merge": _MERGES[variant or story.pick(list(_MERGES))]}


@event("inventory", "The other administrator takes over, {merge}", 2, _draw_merge, "edit apply")
def hand_over(story, merge):
    last = story.checkout
    story.switch_checkout()
    if merge == "after a pull":
        story.checkout.pull(last)
    elif merge == "after a squash merge":
        story.checkout.squash(last)


# -- the operator


@event("operator", "Run plan.yml", 0.5, then="apply apply apply approve")
def plan(story):
    story.plan_file.unlink(missing_ok=True)
    story.run("plan", pve_plan_file=str(story.plan_file))


def _draw_run(story, variant=None):
    if variant == "limited":
        return {"options": {"pve_guest_limit": story.pick_guest(list(story.state.guests))}}
    if variant == "external":
        last, variables = story.last_run, story.checkout.variables
        story.require(last and last.is_site and last.is_calm and last.outcome.code == 0 and not last.extra)
        story.require(last.variables == variables and variables.get("pve_access_state", "merged") == "merged")
        return {"options": {story.pick(["pve_access_acls", "pve_access_tokens"]): []}}
    return _draw_halfway(story, variant)


@event("operator", "Run site.yml {options}", 0.5, _draw_run)
def apply(story, options=None):
    story.run("site", **options or {})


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


def _draw_policy(story):
    """The empty one is the default, which interrupts no guest."""
    vmid = story.pick_guest(list(story.state.guests) or ["100"])
    special = [{vmid: "keep", **INTERRUPT}, {vmid: "migrate", **INTERRUPT}, {vmid: "interrupt"}]
    return story.pick([{}, {}, {}, INTERRUPT, INTERRUPT, *special])


def _draw_drain(story, variant=None):
    if variant == "approved":
        # the node on which the last plan has put a new guest
        shown = re.findall(r"\bon (pve\d),", " ".join(line.get("summary", "") for line in story.last_run.outcome.plan))
        return {"node": story.pick(shown), "policy": INTERRUPT}
    nodes = [name for name in story.world.online if variant != "other" or name not in story.list_drained()]
    guest = story.state.guests.get(story.subject)
    node = guest.node if guest and guest.node in nodes else story.pick(nodes)
    policies = dict.fromkeys(("interrupt", "halfway"), INTERRUPT) | {"default": {}}
    policy = {**policies, "keep": {story.subject: "keep", **INTERRUPT}}.get(variant, _draw_policy(story))
    return {"node": node, "policy": policy, **_draw_halfway(story, variant)}


@event("operator", "Drain {node} with the policy {policy}", 3, _draw_drain, "end_maintenance")
def drain(story, node, policy=INTERRUPT):
    story.run("modules", limit=node, maintenance={"guests": policy})


@event("operator", "End the maintenance of {node}", 3, lambda story: {"node": story.pick(story.list_drained())})
def end_maintenance(story, node):
    story.run("modules", limit=node, maintenance={"state": "absent"})


@event("operator", "{node} has an update. Run upgrade.yml with the policy {policy}", 3, _draw_drain)
def upgrade(story, node, policy=INTERRUPT):
    story.world.nodes[node].has_update = True
    story.run("upgrade", **{"pve_upgrade_guests": policy} if policy else {})


def _call_module(story, **extra):
    story.run("modules", limit=story.pick(story.world.online[:1]), **extra)


def _draw_borrower(story):
    """A linked clone, or a guest with a volume of another."""
    borrowers = []
    for guest in story.state.guests.values():
        if any(not re.match(rf"\w+:(\d+/)?\w+-{guest.vmid}-", volid) for volid in guest.volumes.values()):
            borrowers.append(guest)
    guest = story.pick(borrowers)
    node = story.pick([name for name in story.world.online if name != guest.node])
    return {"vmid": guest.vmid, "node": node, "restart": True}


def _draw_migration(story, variant=None):
    if variant == "stranded":
        return {"vmid": story.guest(story.subject).vmid, "node": story.pick(story.world.online), "restart": True}
    drawn = {**draw_guest_and_node(story), "restart": story.random.random() < 0.6}
    targets = {
        "back": story.list_recovered(),
        "drained": story.list_drained(),
        "offline": story.world.named("off"),
        "lacking": sorted(story.layout["lacks"].values()),
    }
    if variant == "borrower":
        drawn = _draw_borrower(story)
    elif variant == "elsewhere":
        drawn |= {"restart": True, "options": {"storage": story.pick([*story.all_storages, "local", "backup"])}}
    elif variant in ("restart", "failing"):
        drawn["restart"] = True
    elif variant in targets:
        drawn |= {"node": story.pick(targets[variant]), "restart": True}
    elif story.random.random() < 0.15:
        drawn["options"] = {"storage": story.pick(story.storages)}
    return drawn | _draw_halfway(story, variant)


@event("operator", "Move {vmid} to {node} with guest_migrate (restart: {restart}) {options}", 4, _draw_migration)
def migrate(story, vmid, node, restart=True, options=None):
    guest = {"vmid": vmid, **options} if options else vmid
    _call_module(story, migration={"guests": [guest], "node": node, "restart": restart})


def _draw_consent(story, vmid, name, *, is_right):
    """Return the words that name an object, none, or those for another one."""
    return [f"{vmid} {name}"] if is_right else story.pick([[], [f"{vmid} other"], [f"{int(vmid) + 1} {name}"]])


def _draw_snapshot(story, variant=None):
    guest = story.guest(draw_guest(story)["vmid"])
    if variant != "remove":
        item = {"name": story.pick(["first", "second"]), "description": story.pick(["one", "two"])}
        return {"item": {"vmid": guest.vmid, **item}, "consent": []}
    name = story.pick(guest.snapshots)
    consent = _draw_consent(story, guest.vmid, name, is_right=story.random.random() < 0.6)
    return {"item": {"vmid": guest.vmid, "name": name, "state": "absent"}, "consent": consent}


@event("operator", "Run guest_snapshot for {item} (consent: {consent})", 1, _draw_snapshot)
def snapshot(story, item, consent):
    _call_module(story, snapshots={"config": [item], "allow_remove": consent})


def _draw_rollback(story, variant=None):
    guest = story.guest(story.pick_guest([vmid for vmid, one in story.state.guests.items() if one.snapshots]))
    is_right = variant == "confirmed" or (variant is None and story.random.random() < 0.8)
    consent = _draw_consent(story, guest.vmid, guest.name, is_right=is_right)
    return {"vmid": guest.vmid, "name": story.pick(guest.snapshots), "consent": consent}


@event("operator", "Roll {vmid} back to {name} (consent: {consent})", 1.5, _draw_rollback)
def rollback(story, vmid, name, consent):
    _call_module(story, rollback={"guests": [int(vmid)], "snapshot": name, "allow_rollback": consent})


def _pick_saved_guest(story):
    return story.pick_guest(sorted({backup.vmid for backup in story.state.backups.values()}))


def _draw_restore(story, variant=None):
    vmid, options = _pick_saved_guest(story), {}
    name = story.state.guests[vmid].name if vmid in story.state.guests else f"app{vmid}"
    is_right = variant in ("confirmed", "halfway", "misplaced", "early") or (
        variant is None and story.random.random() < 0.7
    )
    if variant == "drained":
        item = {"vmid": int(vmid), "new_vmid": 302, "node": story.pick(story.list_drained())}
        return {"vmid": vmid, "consent": [], "options": {"pve_restore_guests": [item]}}
    if variant == "beside":
        new_vmid = story.pick([301, 301, *map(int, story.state.guests)])
        return {
            "vmid": vmid,
            "consent": [],
            "options": {"pve_restore_guests": [{"vmid": int(vmid), "new_vmid": new_vmid}]},
        }
    if variant == "early":
        options["pve_restore_guests"] = [{"vmid": int(vmid), "before": "2001-01-01 00:00"}]
    elif variant == "misplaced":
        options["pve_restore_storages"] = dict.fromkeys([*story.all_storages, "local"], story.pick(["backup", "gone"]))
    elif story.random.random() < 0.2:
        options["pve_restore_storages"] = {story.pick(story.storages): story.pick(story.all_storages)}
    consent = _draw_consent(story, vmid, name, is_right=is_right)
    return {"vmid": vmid, "consent": consent, "options": options, **_draw_halfway(story, variant)}


@event("operator", "Run restore.yml for {vmid} (consent: {consent}) {options}", 4, _draw_restore)
def restore(story, vmid, consent, options=None):
    story.run("restore", **{"pve_restore_guests": [int(vmid)], "pve_restore_replace": consent, **(options or {})})


def _draw_return(story, node, latest=6):
    return {"kind": "node returns", "counts": "writes", "at": story.random.randint(1, latest), "node": node}


def _draw_kill_when_parked(story):
    """The run dies when the guest's configuration has made way."""
    once = f"priv/baremetal-proxmox-lost-guests/{story.guest(story.subject).vmid}.conf"
    return {"kind": "killed", "counts": "calls", "at": 1, "once": once}


def _draw_recovery(story, variant=None):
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
    if variant == "unconfirmed":
        chosen["pve_recover_confirm"] = story.pick([[], *(name for name in story.world.members if name not in nodes)])
    if variant == "whole":
        return {"nodes": ",".join(lost), "options": {}}
    if variant in ("excluding", "choosing"):
        story.require(story.subject in story.state.guests)
        option = "pve_recover_exclude" if variant == "excluding" else "pve_recover_guests"
        return {"nodes": ",".join(lost), "options": {option: [story.subject]}}
    if variant == "parked":
        return {"nodes": ",".join(lost), "options": {}, "faults": [_draw_kill_when_parked(story)]}
    if variant == "overtaken":
        return {"nodes": ",".join(nodes), "options": chosen, "faults": [_draw_return(story, nodes[0])]}
    return {"nodes": ",".join(nodes), "options": chosen, **_draw_halfway(story, variant)}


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
    story.run("recover", pve_recover_node=nodes, **{"pve_recover_confirm": nodes, **options})


def _draw_drill(story, variant=None):
    vmid = _pick_saved_guest(story)
    if variant in ("true", "false"):
        return {"vmid": vmid, "options": {"pve_drill_checks": {vmid: variant}}}
    options = story.pick([{}, {"pve_drill_checks": {vmid: story.pick(["true", "false"])}}])
    return {"vmid": vmid, "options": options, **_draw_halfway(story, variant)}


@event("operator", "Run drill.yml for {vmid} {options}", 1.3, _draw_drill)
def drill(story, vmid, options=None):
    story.run("drill", pve_drill_guests=[vmid], **options or {})


def _draw_removal(story, variant=None):
    lost = story.world.named("off", "cut")
    node = (
        ",".join(lost) if variant == "all" and lost else story.pick(story.world.online if variant == "online" else lost)
    )
    stranded = [vmid for vmid, guest in story.state.guests.items() if guest.node == node]
    options = {"pve_recover_exclude": [story.pick_guest(stranded)]} if variant == "selective" else {}
    if variant == "overtaken":
        return {"node": node, "options": options, "faults": [_draw_return(story, node, 2)]}
    return {"node": node, "options": options}


@event("operator", "Run recover.yml for {node}, which never returns {options}", 8, _draw_removal)
def remove_node(story, node, options=None):
    story.run("recover", pve_recover_node=node, pve_recover_confirm=node, pve_recover_remove=node, **options or {})


def _draw_shutdown(story, variant=None):
    if variant == "misnamed":
        return {"confirm": "other"}
    if variant == "unaware":
        return {"options": {"pve_power_offline": []}}
    return {"confirm": story.pick(["", "other"])} if variant == "unconfirmed" else _draw_halfway(story, variant)


@event("operator", "Run shutdown.yml for '{confirm}' {options}", 1.3, _draw_shutdown, "start_up")
def shut_down(story, confirm=NAME, options=None):
    story.run(
        "shutdown", pve_power_confirm=confirm, **{"pve_power_offline": story.world.named("off"), **(options or {})}
    )


def _draw_startup(story):
    return _draw_halfway(story, "failing" if story.random.random() < 0.3 else None)


@event("operator", "Run startup.yml", 0.3, _draw_startup)
def start_up(story):
    story.run("startup")


@event("operator", "All faults end. Follow the advice of the runs", 0.5)
def follow_advice(story):
    advice.follow(story)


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


def _draw_loss(story, variant=None):
    online, seconds = story.world.online, story.pick([10, 90, 2 * FORGOTTEN, 2 * FORGOTTEN])
    if variant == "subject":
        return {"node": story.guest(draw_guest(story)["vmid"]).node, "seconds": story.pick([seconds, 2 * FORGOTTEN])}
    if variant == "other":
        targets = [story.state.objects["replication", job]["target"] for job in story.state.list_jobs(story.subject)]
        node = story.pick([name for name in targets if name in online] or online[1:])
        return {"node": node, "seconds": 2 * FORGOTTEN}
    story.require(len(online) == len(story.world.members) or story.random.random() < 0.15)
    busy = [guest.node for guest in story.state.guests.values() if guest.node in online]
    return {"node": story.pick([*busy, *online]), "seconds": seconds}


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


@event("world", "{node} is cut off from corosync and from SSH, and {seconds} s pass", 0, _draw_loss)
def node_is_isolated(story, node, seconds):
    story.require(len(story.world.online) > 1)
    story.world.nodes[node].has_ssh = False
    node_is_cut_off(story, node, seconds)


@event("world", "{node} is back", 8, draw_node("off", "cut"), "recover recover apply upgrade drain migrate")
def node_returns(story, node):
    story.bring_back(node)


@event("world", "{node} gets a new boot disk", 8, draw_node("off"), "recover")
def new_boot_disk(story, node):
    story.world.replace_boot_disk(node)


def _draw_storage(story, variant=None):
    if variant == "returned":
        return {"storage": "tank", "node": story.pick(story.list_recovered())}
    if variant == "copy":
        return {"storage": story.pick(["tank", "tank", "backup"]), "node": None}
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


@event("world", "The backups of {vmid} are lost", 1.5, draw_guest)
def backups_are_lost(story, vmid):
    for file in story.world.base.glob(f"backup/dump/vzdump-*-{vmid}-*"):
        shutil.rmtree(file) if file.is_dir() else file.unlink()
