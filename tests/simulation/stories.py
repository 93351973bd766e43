"""A story is a layout and a list of events. Drawing it needs a seed. Playing it again needs only the list."""

import collections
import copy
import inspect
import json
import random
import re
import shutil
from dataclasses import dataclass
from functools import cached_property

from . import (  # noqa: F401 -- some only declare events and obstacles
    advice,
    attempts,
    backup_obstacles,
    driver,
    faults,
    guest_meddling,
    invariants,
    meddling,
    mistakes,
    node_obstacles,
    obstacles,
    others,
    shortages,
    situations,
)
from .actions import Validation
from .events import EVENTS
from .inventory import Checkout, list_items
from .state import State
from .wiring import WIRING
from .world import Incidents, World, draw_layout

_LOSSES, _REJOINING = "priv/baremetal-proxmox-losses.json", r'"pve\d": (true)'
PLAIN = {"release": "9.2", "nodes": ["pve1", "pve2", "pve3"], "qdevice": False, "lacks": {}, "gibibytes": {}}
PLAIN |= {"storages": ["tank", "nas"], "kinds": ["vm"], "focus": "guests", "git": False, "faults": 0}
_ON_RACK = (
    *("edit", "correct", "plan", "apply", "approve", "drain", "end_maintenance", "migrate", "restore"),
    *("preview_recovery", "recover", "night", "node_dies", "node_returns", "create_by_hand", "migrate_by_hand"),
    *("switch_by_hand", "change_by_hand", "snapshot_by_hand", "remove_by_hand"),
)


class Impossible(Exception):
    """The event cannot happen now."""


@dataclass
class Run:
    """C(is_calm): there was no fault, and Proxmox had nothing left to do. C(previous): the run right before, if it was calm.

    C(has_steady_nodes): whatever else went wrong, no node came or went.
    """

    playbook: str
    extra: dict
    check: bool
    variables: dict
    outcome: driver.Outcome
    before: State
    after: State
    is_calm: bool
    previous: Run | None
    limit: str | None
    has_new_nodes: bool
    has_steady_nodes: bool
    incidents: Incidents

    @property
    def plan(self):
        """The run of plan.yml that has shown this very run."""
        is_planned = self.is_site and self.previous and self.previous.playbook == "plan"
        return self.previous if is_planned and "pve_guest_limit" not in self.extra else None

    @cached_property
    def items(self):
        """What it applies, by the word and the identifier of the object."""
        return {key: item for _variable, key, item in list_items(self.variables)} if self.applies_inventory else {}

    @cached_property
    def changes(self):
        return self.after.list_changes(self.before)

    @property
    def restored(self):
        """The VMIDs of the backups, by those under which it restores them."""
        items = [one if isinstance(one, dict) else {"vmid": one} for one in self.extra.get("pve_restore_guests", ())]
        return {str(item.get("new_vmid", item["vmid"])): str(item["vmid"]) for item in items}

    @property
    def migrated(self):
        """The VMIDs that it asks guest_migrate to move."""
        return [
            one["vmid"] if isinstance(one, dict) else one for one in self.extra.get("migration", {}).get("guests", ())
        ]

    @property
    def is_preview(self):
        return self.check or self.playbook == "plan"

    @property
    def is_site(self):
        return self.playbook == "site" and not self.check

    @property
    def applies_inventory(self):
        """The recovery of a node with a new boot disk runs the phases of site.yml."""
        return self.is_site or (self.playbook == "recover" and self.has_new_nodes)

    @property
    def lost_nodes(self):
        return self.extra["pve_recover_node"].split(",") if self.playbook == "recover" else []

    @property
    def is_selective(self):
        return bool({"pve_recover_guests", "pve_recover_exclude"} & self.extra.keys())

    @property
    def drained_node(self):
        return self.limit if "guests" in self.extra.get("maintenance", ()) else None


class Story:
    """C(violations): the number of the event, the name of the invariant and a text. C(verdicts): one for each run.

    C(steps): what a rack has to do for the same story. C(subject): the guest that the present situation is about.
    C(retreats): the items that the operator had to delete from an inventory that had worked, and the error.
    """

    def __init__(self, layout, seed=0):
        self.layout, self.random, self.events = layout, random.Random(seed), []
        self.storages, self.kinds, self.focus = layout["storages"], layout["kinds"], layout["focus"]
        Validation.verdicts.clear()
        self.base = WIRING.scratch / "story"
        shutil.rmtree(self.base, ignore_errors=True)
        self.world = WIRING.world = World(self.base / "world", layout)
        self.checkout, self._other = Checkout(self.base / "first", has_git=layout["git"]), None
        self.plan_file, self.state = self.base / "plan.json", State(self.world)
        self.violations, self.verdicts, self.counts = [], [], collections.Counter()
        self.runs, self._calm_run = [], None
        self._faults, self._unfinished, self._recovered = [], {}, set()
        self._is_previewed = False
        self.clones, self.steps, self.retreats = set(), [], []
        self.subject, self._agenda, self._situations = None, [], situations.deal(self, seed)

    # -- for the events

    @property
    def last_run(self):
        return self.runs[-1] if self.runs else None

    @property
    def all_storages(self):
        """Those to which a volume may move. A rack has no others than the story's."""
        return self.storages if "events" in self.layout else ["tank", "nas", "thin"]

    def require(self, condition):
        if not condition:
            raise Impossible

    def pick(self, values):
        self.require(values)
        return self.random.choice(values)

    def pick_guest(self, vmids):
        return self.subject if self.subject in vmids else self.pick(vmids)

    def guest(self, vmid):
        self.require(vmid in self.state.guests)
        return self.state.guests[vmid]

    def list_drained(self):
        return [name for name in self.world.online if name in self.state.drained]

    def list_recovered(self):
        """Return the nodes for which the recovery has to be repeated when they are back."""
        return sorted(self._recovered.intersection(self.world.members))

    def list_unfinished(self, playbooks):
        return [(name, extra) for name, extra in self._unfinished.items() if name in playbooks]

    @property
    def has_colleague(self):
        return self._other is not None

    def switch_checkout(self):
        other = self._other or Checkout(self.base / "second", self.checkout, has_git=self.layout["git"])
        self.checkout, self._other = other, self.checkout

    def call(self, method, path, /, **params):
        self.world.call(method, path, **params)
        self.steps.append({"call": [method, path, params]})

    def kill(self, node):
        self.world.kill(node)
        self.steps.append({"kill": node})

    def bring_back(self, node):
        self.world.bring_back(node)
        self.steps.append({"start": node})

    def wait(self, seconds):
        for step in (min(seconds, 30), min(seconds - 30, 100), seconds - 130):
            if step > 0:
                self.world.rounds(1, step)
        self.world.come_to_rest()
        self._calm_run = None
        self.steps.append({"wait": seconds})

    def run(self, playbook, *, check=False, limit=None, **extra):
        if self._is_previewed:
            drawn, self._faults, self._is_previewed = self._faults, [], False
            self.run(playbook, check=True, limit=limit, **extra)
            self._faults = drawn
        world, variables = self.world, copy.deepcopy(self.checkout.variables)
        self.clones |= {(str(one["vmid"]), str(one.get("clone"))) for one in variables.get("pve_guests", ())}
        before, is_steady = self.look(), world.is_steady and not self.state.ha["moving"]
        has_new_nodes = bool(world.named("new")) or "true" in re.findall(_REJOINING, before.files.get(_LOSSES, ""))
        hosts = {name: {**variables, "ansible_host": world.address(name)} for name in world.members}
        drawn, self._faults = faults.Faults(world, self._faults), []
        incidents = world.incidents = Incidents()
        outcome = driver.Playbook(hosts, self.checkout.directory, extra, check=check, limit=limit).run(playbook, drawn)
        world.come_to_rest()
        after = self.state = State(world, before)
        world.incidents = Incidents()
        for earlier, later in drawn.meddled:
            before = before.adopt(earlier, later)
        run = Run(
            *(playbook, extra, check, variables, outcome, before, after),
            is_calm=is_steady and not outcome.struck,
            previous=self._calm_run,
            limit=limit,
            has_new_nodes=has_new_nodes,
            has_steady_nodes=is_steady and not any(kind.startswith("node") for kind in outcome.struck),
            incidents=incidents,
        )
        self.clones |= set(run.restored.items())
        if outcome.code == 0 and not check:
            for node in set(run.lost_nodes).intersection(world.named("off")):
                world.data.keep_after_all(node)
        self._note(invariants.judge_run(self, run))
        self._remember(run)
        guests = {vmid: [guest.node, bool(guest.runs_on)] for vmid, guest in after.guests.items()}
        step = {"run": playbook, "check": check, "limit": limit, "extra": extra, "variables": variables}
        self.steps.append({**step, "code": outcome.code, "changed": outcome.changed, "guests": guests})
        return outcome

    def judge_end(self, failures):
        """When the faults end, following the printed advice reaches a clean state within three runs."""
        texts = [f"{name} fails three times: {errors}" for name, errors in failures] or invariants.runs.list_leftovers(
            self
        )
        self._note(("advice_leads_to_a_clean_state", text) for text in texts)

    # -- playing

    def look(self, *, is_excused=False):
        """Read the state. Unless a person or a broken disk is to blame, nothing may have been lost meanwhile."""
        before, self.state = self.state, State(self.world, self.state)
        losses = invariants.data.list_losses(self.world.data, before, self.state, lambda _volume: is_excused)
        self._note(("newest_data_stays", f"Proxmox {text}") for text in losses)
        return self.state

    def _note(self, found):
        self.violations += [(len(self.events) - 1, name, text) for name, text in found]

    def _remember(self, run):
        outcome, changed = run.outcome, bool(run.changes)
        self.runs.append(run)
        self.checkout.runs.append(run)
        self._calm_run = run if run.is_calm else None
        self.verdicts.append({"event": len(self.events) - 1, "playbook": run.playbook, "code": outcome.code})
        self.verdicts[-1] |= {
            "errors": outcome.errors,
            "struck": outcome.struck,
            "state": run.after.summarize(),
        }
        result = {0: "succeeded", None: "killed"}.get(outcome.code, "failed")
        self.counts.update(
            [("run", f"{run.playbook}{' --check' * run.check} {result}"), *(("fault", one) for one in outcome.struck)]
        )
        if run.is_preview:
            self.counts["runs", "previews"] += 1
            return
        self.counts[
            "runs", "changed something" if changed or (outcome.changed and outcome.writes) else "changed nothing"
        ] += 1
        self._unfinished.pop(run.playbook, None)
        if outcome.code != 0 and outcome.writes:
            self._unfinished[run.playbook] = run.extra
        for node in run.lost_nodes:
            leaves_guests = run.is_selective or advice.list_doubtful_guests(outcome.readable)
            waits = f"pve_recover_node={node} --check' afterwards" in outcome.readable
            is_complete = "node returns" not in outcome.struck and not (leaves_guests or waits)
            if node in self.world.online and outcome.code == 0 and is_complete:
                self._recovered.discard(node)
            elif outcome.writes:
                self._recovered.add(node)
        if run.playbook == "site" and outcome.code == 0 and "pve_guest_limit" not in run.extra:
            self.checkout.applied = run.variables

    def play(self, line):
        """Return whether the event was possible."""
        event = EVENTS[line["do"]]
        arguments = {key: line[key] for key in line if key not in ("do", "faults", "despite", "previewed")}
        self.events.append(line)
        self._faults = copy.deepcopy(line.get("faults", []))
        self._is_previewed = line.get("previewed", False)
        self.world.data.write(self.state.guests.values())
        self.state = copy.copy(self.state)
        self.state.volumes = self.world.data.list_volumes()
        try:
            with obstacles.hold(self, line.get("despite")):
                event.play(self, **arguments)
        except Impossible:
            self.events.pop()
            return False
        if event.who != "operator" or "despite" in line:
            self._calm_run = None
        if event.who in ("others", "world"):
            self.world.come_to_rest()
            self.look(is_excused=event.who == "others" or line["do"] in ("new_boot_disk", "backups_are_lost"))
        self.counts["event", line["do"]] += 1
        return True

    def _choose(self, weights):
        """People mostly do what suggests itself."""
        if not self.events:
            return "edit"
        last, world = self.events[-1]["do"], self.world
        if not world.online or any("-shutdown.json" in name for name in self.state.files):
            if self._agenda and self._agenda[0].startswith("start_up"):
                return self._agenda.pop(0)
            return self.random.choices(["start_up", "node_returns", "apply", "recover"], [8, 2, 1, 1])[0]
        has_ended = last in ("plan", "apply", "approve") and "approve" not in self._agenda[:1]
        is_invalid = EVENTS[last].who == "operator" and "Errors in the inventory" in self.last_run.outcome.readable
        if is_invalid and self.random.random() < 0.9:
            self._skip_runs()
            return "correct"
        is_refused = has_ended and last != "plan" and self.last_run.outcome.code == 2 and self.last_run.is_calm
        is_edited = self.checkout.variables != self.checkout.applied
        if (
            last == "plan"
            and has_ended
            and "would fail" in self.last_run.outcome.readable
            and self.random.random() < 0.7
        ):
            self._skip_runs()
            return "correct"
        if is_refused and last != "approve" and (is_edited or (not self._agenda and world.online == world.members)):
            return "correct"
        if self._agenda:
            return self._agenda.pop(0)
        self.subject = None
        if not world.has_quorum(world.online[0]) and self.random.random() < 0.7:
            return self.random.choice(["node_returns", "node_returns", "recover"])
        if last in ("apply", "approve") and self.last_run.outcome.writes and self.random.random() < 0.12:
            return self.random.choice(["apply", "apply", "plan"])
        # a situation takes its own backups
        needs_backups = self.state.guests and not self.state.backups and "situations" not in self.layout
        if last in ("apply", "approve") and needs_backups and self.random.random() < 0.6:
            return "night"
        if self.events[-1].get("faults") and self.last_run.outcome.code != 0 and self.random.random() < 0.6:
            return f"mistake:{self.events[-1]['name']}" if last == "mistake" else last
        is_settled = world.is_whole and not (is_edited or self.list_drained() or self.list_recovered())
        if is_settled and last != "plan" and self.random.random() < self.layout.get("situations", 0):
            self._agenda = next(self._situations)
            return self._agenda.pop(0)
        if EVENTS[last].then and self.random.random() < (0.9 if last in ("edit", "plan", "correct") else 0.7):
            return self.random.choice(EVENTS[last].then)
        if (repair := self._choose_repair()) and self.random.random() < 0.6:
            return repair
        return self.random.choices(list(weights), list(weights.values()))[0]

    def _choose_repair(self):
        """Return the event that brings the cluster closer to an ordinary day, if there is one."""
        world = self.world
        if world.named("new") or (self.list_recovered() and world.online == world.members):
            return "recover"
        if world.online != world.members:
            return self.random.choice(["node_returns"] * 4 + ["new_boot_disk"])
        if self.list_drained():
            return "end_maintenance"
        if world.filler or world.away:
            return "storage_fills_up" if world.filler else "hour"
        return "plan" if self.checkout.variables != self.checkout.applied else None

    def _skip_runs(self):
        """Leave out the runs that a situation has for an edit."""
        while self._agenda and self._agenda[0].partition("!")[0] in ("plan", "apply"):
            self._agenda.pop(0)

    def _draw_line(self, step):
        step, *meddlers = step.split("!")
        step, _plus, obstacle = step.partition("+")
        name, _colon, variant = step.removesuffix("?").partition(":")
        self.require(name in self.layout.get("events", EVENTS))
        line = {"do": name, **EVENTS[name].draw(self, *filter(None, [variant]))}
        if step.endswith("?"):
            line["previewed"] = True
        for meddler in meddlers:
            line["faults"] = [*line.get("faults", ()), meddling.draw(self, meddler)]
        # a fault would often hide what a situation is about
        if obstacle:
            return {**line, "despite": {"obstacle": obstacle, "vmid": self.guest(self.subject).vmid}}
        share = self.layout["faults"] / (4 if self.subject else 1)
        if EVENTS[name].who == "operator" and name != "follow_advice" and self.random.random() < share:
            count, storages = self.random.choice([1, 1, 2]), [*self.storages, "backup"]
            line.setdefault("faults", [faults.draw(self.random, self.world, storages) for _fault in range(count)])
        return line

    def draw(self, length):
        """Each story has its own mix of events, so that rare ones meet."""
        weights = {name: event.weight * self.random.choice([0.2, 1, 1, 3]) for name, event in EVENTS.items()}
        # an attempt is taken back at once, so it does not take the story any further
        while sum(line["do"] != "attempt" for line in self.events) < length - 1:
            self._take_step(self._choose(weights))
        self.play({"do": "follow_advice"})
        return self

    def draw_situation(self, situation):
        self._agenda = situations.draw_steps(self, situation)
        self._take_step(self._agenda.pop(0))
        while self._agenda:
            self._take_step(self._choose({}))
        self.play({"do": "follow_advice"})
        return self

    def _take_step(self, step):
        try:
            line = self._draw_line(step)
        except Impossible:
            if step.startswith("edit:"):
                self._skip_runs()
            return
        self.play(json.loads(json.dumps(line)))


def choose_layout(seed):
    chance = random.Random(seed)
    layout = draw_layout(chance)
    layout["storages"] = chance.choice(
        [["tank", "nas"], ["tank", "tank", "nas", "thin", "local"], ["tank"], ["nas", "thin"]]
    )
    layout["kinds"] = chance.choice([["vm"], ["vm", "container"], ["vm", "container"]])
    layout["focus"], layout["git"] = chance.choice(["guests", "guests", "access"]), chance.random() < 0.5
    layout["faults"] = chance.choice([0.1, 0.4, 0.7])
    layout["situations"] = chance.choice([0.4, 0.9, 0.9, 0.9, 0.9])
    return layout


def draw(seed, length):
    return Story(choose_layout(seed), seed).draw(length)


def draw_for_rack(seed):
    """Only what the demo's rack can play: it has no ZFS, and no fault can strike at a certain call."""
    return Story({**PLAIN, "storages": ["nas", "local"], "events": _ON_RACK}, seed).draw(14)


def replay(layout, events):
    story = Story(layout)
    for line in events:
        story.play(line)
    return story


def describe(line):
    event = EVENTS[line["do"]]
    parameters = list(inspect.signature(event.play).parameters.values())[1:]
    arguments = {one.name: line.get(one.name, one.default) for one in parameters}
    told = event.text(**arguments) if callable(event.text) else event.text.format(**arguments)
    told = told.removesuffix(" {}").removesuffix(" None")
    told += ", after a preview" if "previewed" in line else ""
    told += f", while {obstacles.describe(line['despite'])}" if "despite" in line else ""
    return told + "".join(f", with the fault: {faults.describe(fault)}" for fault in line.get("faults", ()))


def classify(violation):
    """Return what is left of a violation without its names and numbers."""
    _number, name, text = violation
    return name, re.sub(r"\d+", "N", text.partition(": ")[0])


def shrink(story, violation, is_late):
    """Return the shortest story that still has such a violation, as far as leaving out events, edits and faults finds it."""

    def find(events):
        shorter = replay(story.layout, events)
        found = next((one for one in shorter.violations if classify(one) == classify(violation)), None)
        return (shorter.events[: found[0] + 1], found) if found else None

    best = story.events[: violation[0] + 1], violation
    size = max(1, len(best[0]) // 2)
    while size and not is_late():
        end = len(best[0]) - 1
        while end > 0 and not is_late():
            best = find(best[0][: max(0, end - size)] + best[0][end:]) or best
            end = min(end - size, len(best[0]) - 1)
        size //= 2
    for number, name, part in list(_list_parts(best[0])):
        if number < len(best[0]) and part in best[0][number].get(name, ()) and not is_late():
            line = {**best[0][number], name: [one for one in best[0][number][name] if one != part]}
            best = find([*best[0][:number], line, *best[0][number + 1 :]]) or best
    return best


def _list_parts(events):
    for number, line in enumerate(events):
        for name in ("edits", "faults"):
            for part in line.get(name, ()):
                yield number, name, part
