"""What goes wrong during a run. A fault counts the run's calls or its writes, and strikes before one of them.

With C(once), it then waits for the first call at which /etc/pve has that file. With C(call), for one that has this pattern.
"""

import re

from . import meddling
from .clock import CLOCK

# These wait for the next call, task or removal of a volume that they can strike
_ARMED = ("call fails", "answer lost", "task fails", "task is killed", "volume is busy")
KINDS = ("killed", *_ARMED, "node dies", "node is cut off", "node returns", "storage away", "storage full")


class Killed(BaseException):
    """The run has ended, and nothing of it gets to clean up."""


class HostDied(BaseException):
    """The node on which a module runs has lost its power."""


def draw(random, world, storages):
    counts = random.choice(["calls", "writes", "writes"])
    gone = world.named("off", "cut")
    kinds = [kind for kind in KINDS if kind != "node returns"] + ["node returns"] * 14 * bool(gone)
    # runs make far fewer tasks and writes than calls
    fault = {"kind": random.choice([*kinds, "task fails", "answer lost"]), "counts": counts}
    fault["at"] = 1 + int(random.random() ** 2 * (120 if counts == "calls" else 14))
    if fault["kind"].startswith("node"):
        fault["node"] = random.choice(gone if fault["kind"] == "node returns" else world.members)
    if fault["kind"].startswith("storage"):
        fault["storage"] = random.choice(storages)
        fault["lasts"] = random.choice(["a few calls", "until a task ends", "until a task ends", "the run"])
    return fault


def draw_halfway(random):
    """Return a fault for the first or second long task of a run."""
    kind = random.choice(["task is killed", "task is killed", "volume is busy", "task fails", "killed"])
    late = random.randint(3, 12)
    return {"kind": kind, "counts": "writes", "at": late if kind == "killed" else random.choice([1, 1, late])}


def describe(fault):
    subject = fault.get("vmid") or fault.get("node") or fault.get("storage")
    details = f" ({', '.join(filter(None, [subject, fault.get('lasts')]))})" if subject else ""
    condition = f", once {fault['once']} exists" if "once" in fault else ""
    condition += f", before {fault['call']}" if "call" in fault else ""
    condition += f", after {fault['passes']} chances" if fault.get("passes") else ""
    return f"{fault['kind']}{details} at {fault['counts'][:-1]} {fault['at']}{condition}"


class Faults:
    """Those of one run. C(armed): kinds that wait for their call or task. C(struck): kinds that have had an effect.

    C(meddled): the states before and after each meddling.
    """

    def __init__(self, world, faults=()):
        self.world, self.waiting = world, list(faults)
        self.counts = {"calls": 0, "writes": 0}
        self.armed, self.struck, self._outages = [], [], []
        self.ending, self.meddled = None, []

    def before(self, node, *, is_write, call=""):
        """Call this before each call of the API, and before each write to a file."""
        self.counts["calls"] += bool(call)
        self.counts["writes"] += is_write
        self._end_outages(lambda fault, began: fault["lasts"] == "a few calls" and self.counts["calls"] > began + 5)
        for fault in [one for one in self.waiting if self.counts[one["counts"]] >= one["at"]]:
            if "once" in fault and not (call and (self.world.pve / fault["once"]).exists()):
                continue
            if not re.search(fault.get("call", ""), call):
                continue
            with self.world.on(node):
                if fault["kind"] in meddling.MEDDLINGS:
                    self._meddle(fault)
                else:
                    self.waiting.remove(fault)
                    self._strike(fault, node)
        if self.ending:
            raise self.ending

    def _meddle(self, fault):
        if states := meddling.attempt(self.world, fault):
            self.waiting.remove(fault)
            self.struck.append(fault["kind"])
            self.meddled.append(states)

    def _strike(self, fault, module_node):
        world, kind, node = self.world, fault["kind"], fault.get("node")
        states = [one.state for one in world.nodes.values()]
        if kind in _ARMED:
            self.armed.append(kind)
        elif kind == "killed":
            self.ending = Killed
        elif kind == "node dies":
            world.kill(node)
            self.ending = HostDied if world.nodes[module_node].state == "off" else self.ending
        elif kind == "node is cut off":
            world.cut(node)
        elif kind == "node returns":
            world.bring_back(node)
        elif kind == "storage away":
            world.away[None, fault["storage"]] = CLOCK.now + 10**6
        else:
            world.filler[None, fault["storage"]] = True
        if kind.startswith("storage"):
            self._outages.append((fault, self.counts["calls"]))
        if kind.startswith("storage") or kind == "killed" or states != [one.state for one in world.nodes.values()]:
            self.struck.append(kind)

    def take(self, kind):
        """Return whether such a fault strikes now."""
        if kind not in self.armed:
            return False
        self.armed.remove(kind)
        self.struck.append(kind)
        return True

    def after_task(self):
        self._end_outages(lambda fault, _began: fault["lasts"] == "until a task ends")

    def after_run(self):
        self.armed.clear()
        self.world.deaf_guests, self.world.can_start_guests = set(), True
        self.world.filled_for_run.clear()
        self._end_outages(lambda _fault, _began: True)

    def _end_outages(self, is_over):
        for fault, began in [outage for outage in self._outages if is_over(*outage)]:
            self._outages.remove((fault, began))
            outages = self.world.away if fault["kind"] == "storage away" else self.world.filler
            outages.pop((None, fault["storage"]), None)
