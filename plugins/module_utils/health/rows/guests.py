# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests that do not run, or that could not start. C(guests) has their titles by VMID."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from enum import Enum

from ...core.findings import first_of
from ...guest_config.guest import KINDS
from ...lease.lost_node import advice
from ..check import OFTEN, SELDOM, Context, Fault, Faults, Quiet, Rows, Severity, Unknown
from ..running_guests import STALE_MAPPINGS, RunningGuest
from .storages import RELIEF_PERCENT

ROWS = Rows()
MOST_GUESTS = 30
# ext4 reserves up to 8 percent, which an unprivileged container cannot use
FULL_ROOT_PERCENT = 90
# The states in which QEMU has stopped a VM by itself (RunState in qapi/run-state.json)
HALTS = {"io-error": "an I/O error", "internal-error": "an internal error", "guest-panicked": "a panic of the system"}
_NEED_ADVICE = {
    "storage": "Make it available, or move the volumes. See 'pvesm status'",
    "bridge": "Create it, or connect the guests to another bridge. See 'ip link show type bridge'",
    "pci-device": "Put the card back, or correct its address in the guests. See 'lspci -D'",
    "device": "Bring it back, or remove it from the guests",
}
_LOCK_ADVICE = {
    "snapshot": "remove the unfinished snapshot with 'delsnapshot' and '--force'",
    "snapshot-delete": "remove the rest of the snapshot with 'delsnapshot' and '--force'",
    "rollback": "roll back again",
    "create": "create or restore the guest again, because it is incomplete",
    "clone": "clone the guest again, because it is incomplete",
}


@dataclass
class Down:
    """C(uncertain): the guests of which nothing tells whether they were running."""

    node: str
    running: Sequence[str]
    uncertain: Sequence[str]


@dataclass
class Lack:
    guests: Mapping[str, str]
    kind: str
    name: str
    state: str

    @property
    def need(self) -> str:
        return f"{self.kind}/{self.name}"


@dataclass
class Locked:
    """C(may_be_busy): a task runs that does not say which guests it works on."""

    guests: Mapping[str, str]
    tool: str
    lock: str
    may_be_busy: bool


@dataclass
class Paused:
    guests: Mapping[str, str]
    status: str
    storages: Sequence[str]


class Stop(Enum):
    """Why a guest is off."""

    WANTED = "wanted"
    FAILED = "failed"
    ENDED = "ended"
    SKIPPED = "skipped"


@dataclass
class Stopped:
    """C(stop): a value of Stop. C(error): that of the failed start. C(need): what the node lacks for them, if anything."""

    guests: Mapping[str, str]
    tool: str
    at_boot: bool
    stop: str
    error: str
    need: str


@dataclass
class Failing:
    """C(action): V(start) or V(migrate). C(need): what the node lacks for the start, if anything."""

    sid: str
    vmid: str
    title: str
    action: str
    error: str
    need: str = ""
    has_tasks: bool = True


@dataclass(frozen=True)
class Returned:
    """A node that is online, although its recovery has not ended."""

    node: str


@dataclass(frozen=True)
class Stray:
    """A guest that runs without its configuration. C(owner): the node that has the configuration, if any."""

    kind: str
    vmid: str
    pid: int | None
    owner: str | None


@dataclass(frozen=True)
class Homeless:
    """Guests whose configurations are in the directory of a C(node) that is no member."""

    node: str
    guests: Mapping[str, str]


@dataclass(frozen=True)
class StaleMapping:
    """A PCI mapping that no guest of this node uses. C(reason): why Proxmox would refuse it."""

    name: str
    reason: str


@dataclass(frozen=True)
class FullRoot:
    vmid: str
    title: str
    percent: float


def _command(words: str, vmids: Collection[str]) -> str:
    if len(vmids) == 1 or len(vmids) > MOST_GUESTS:
        return f"'{words} {next(iter(vmids)) if len(vmids) == 1 else 'VMID'}'"
    return f"'for id in {' '.join(vmids)}; do {words} $id; done'"


@ROWS.add(
    "guests-down/{node}",
    Down,
    title="Guests are down with their node",
    advice=advice("NODE"),
    severity=Severity.WARNING,
    quiet=Quiet.NODE,
    explained_by=["node/{node}"],
    names_guests=True,
)
def down(reading: Down, _context: Context) -> Faults:
    parts = []
    if reading.running:
        parts.append(f"these guests are down: {first_of(reading.running, MOST_GUESTS)}")
    if reading.uncertain:
        parts.append(
            f"these guests cannot run, and may have been off before: {first_of(reading.uncertain, MOST_GUESTS)}"
        )
    yield Fault("; ".join(parts), {"node": reading.node}, advice(reading.node), host=reading.node)


@ROWS.add(
    "recovery/{node}",
    Returned,
    title="A lost node is back, but its replication and failback are still paused",
    advice=advice("NODE"),
    severity=Severity.WARNING,
    quiet=Quiet.NODE,
)
def returned(reading: Returned, _context: Context) -> Faults:
    text = "it is back, but its recovery has not ended, so replication and failback to it may be paused"
    yield Fault(text, {"node": reading.node}, advice(reading.node), host=reading.node)


@ROWS.add(
    "stray/{node}/{vmid}",
    Stray,
    title="A guest runs on a node that does not have its configuration, so it may run twice",
    advice="Stop it on that node with 'lxc-stop --kill -n VMID', or end the process of the VM. Then check the guest's data",
    severity=Severity.CRITICAL,
    lenient=True,
)
def stray(reading: Stray, context: Context) -> Faults:
    kind = KINDS[reading.kind]
    command = RunningGuest(reading.kind, reading.vmid, reading.pid).stop_command
    text = f"{kind.noun} {reading.vmid} runs here, although"
    if reading.owner:
        text += f" {reading.owner} has its configuration, so it may run twice"
        hint = f"Stop it with '{command}' on {context.node}. {STALE_MAPPINGS}."
        hint += " Check its data before you remove any of its volumes"
    else:
        text += " no node has its configuration"
        hint = f"Put its configuration back, or stop it with '{command}' on {context.node}"
    yield Fault(text, {"vmid": reading.vmid}, hint)


@ROWS.add(
    "homeless/{vmid}",
    Homeless,
    title="The configuration of a guest is in the directory of a node that does not exist, as after a renaming by hand",
    advice="Move its file to the same place in the directory of the node that has its volumes, or remove the file",
    rounds=SELDOM,
    quiet=Quiet.RUN,
    lenient=True,
)
def homeless(reading: Homeless, context: Context) -> Faults:
    text = f"there is no node {reading.node}, so nothing can start these guests in /etc/pve/nodes/{reading.node}:"
    for vmid, title in reading.guests.items():
        yield Fault(text, {"vmid": vmid}, context.check.advice, host="", item=title)


@ROWS.add(
    "root-volume/{vmid}",
    FullRoot,
    title="The root volume of a running container is more than {limit}% full",
    advice="Free some space in the container, or extend the volume with 'pct resize'",
    severity=Severity.WARNING,
    limit=FULL_ROOT_PERCENT,
    rounds=OFTEN,
)
def full_root(reading: FullRoot, context: Context) -> Faults:
    names = {"vmid": reading.vmid}
    relief = RELIEF_PERCENT if context.is_open(names) else 0
    if reading.percent > context.check.limit - relief:
        yield Fault(
            f"the root volume of {reading.title} is {round(reading.percent)}% full", names, context.check.advice
        )


@ROWS.add(
    "guest-needs/{node}/{need}",
    Lack,
    title="A node lacks a `storage`, `bridge`, `pci-device` or `device` of its guests, or a `pci-mapping`, `usb-mapping` or"
    " `dir-mapping` that matches its hardware. `NEED` is that kind and the name, such as `bridge/vmbr1`",
    advice="Provide it, or change the guests",
    severity=Severity.WARNING,
    rounds=OFTEN,
    quiet=Quiet.RUN,
    explained_by=[
        "inactive/{storage}/{node}",
        "unmounted/{storage}/{node}",
        "vnet/{node}/{bridge}",
    ],
    names_guests=True,
)
def needs(reading: Lack, _context: Context) -> Faults:
    guests = first_of(reading.guests.values(), MOST_GUESTS)
    subject = f"{reading.kind.replace('-', ' ')} {reading.name}"
    hint = _NEED_ADVICE.get(
        reading.kind, "Add or correct this node's entry in the mapping, or move the guests to a node that has it"
    )
    text, brief = f"{subject} {reading.state}, and these guests need it: {guests}", f"these guests lack it: {guests}"
    yield Fault(text, {"need": reading.need, reading.kind: reading.name}, hint, brief=brief)


@ROWS.add(
    "mapping/{node}/{name}",
    StaleMapping,
    title="A PCI mapping that no guest of a node uses does not match the node's hardware",
    advice="Correct the node's entry in the mapping. The module node_facts returns the values",
    severity=Severity.WARNING,
    rounds=OFTEN,
    quiet=Quiet.RUN,
)
def stale_mapping(reading: StaleMapping, context: Context) -> Faults:
    text = f"no guest could start here with the pci mapping {reading.name}: {reading.reason}"
    yield Fault(text, {"name": reading.name}, context.check.advice)


@ROWS.add(
    "paused/{vmid}",
    Paused,
    title="QEMU has paused a VM after an I/O error, an internal error or a panic",
    advice="Free or repair its storage, and run 'qm resume VMID'. After another error, stop and start the VM",
    severity=Severity.CRITICAL,
    rounds=OFTEN,
    lenient=True,
)
def paused(reading: Paused, context: Context) -> Faults:
    cause, hint = HALTS[reading.status], f"Run {_command('qm stop', reading.guests)}, and start again"
    if reading.status == "io-error":
        place = " or ".join(reading.storages) or "the disks"
        hint = f"Free or repair {place}, and then run {_command('qm resume', reading.guests)}"
    for vmid, title in reading.guests.items():
        contradicts = context.policy.wants_running(vmid, title)
        text = f"after {cause}, QEMU has paused"
        yield Fault(text, {"vmid": vmid}, hint, item=title, contradicts=contradicts)


@ROWS.add(
    "lock/{vmid}",
    Locked,
    title="A guest has a lock, and no task explains it. It can neither start nor be backed up",
    advice="Read the log of its last task, and run 'qm unlock VMID' or 'pct unlock VMID'",
    severity=Severity.WARNING,
    rounds=OFTEN,
    quiet=Quiet.NODE,
)
def locked(reading: Locked, _context: Context) -> Faults:
    action = "unmount" if reading.lock == "mounted" else "unlock"
    hint = f"Run {_command(f'{reading.tool} {action}', reading.guests)}"
    if reading.lock in _LOCK_ADVICE:
        hint += f", and {_LOCK_ADVICE[reading.lock]}"
    for vmid, title in reading.guests.items():
        if reading.may_be_busy:
            yield Unknown({"vmid": vmid})
        else:
            yield Fault(f"no task explains the lock '{reading.lock}' of", {"vmid": vmid}, hint, item=title)


def _describe_stop(reading: Stopped) -> str:
    return {
        Stop.WANTED: "although the inventory has 'running: true', somebody has stopped or has not yet started",
        Stop.FAILED: f"the last start has failed ({reading.error}) of",
        Stop.ENDED: "a crash, or a shutdown from inside, has stopped",
        Stop.SKIPPED: "at boot, the node has not started",
    }[Stop(reading.stop)]


@ROWS.add(
    "stopped/{vmid}",
    Stopped,
    title="A guest with `onboot` is off, and no task has stopped it. A failure if the inventory has `running: true`",
    advice="Read the log of its last task, and start it",
    severity=Severity.WARNING,
    rounds=OFTEN,
    quiet=Quiet.RUN,
    explained_by=["volume/{vmid}", "snippet/{vmid}", "lock/{vmid}", "guest-needs/{node}/{need}"],
    names_guests=True,
)
def stopped(reading: Stopped, context: Context) -> Faults:
    is_accident = Stop(reading.stop) is not Stop.WANTED
    declared = {vmid for vmid, title in reading.guests.items() if context.policy.wants_running(vmid, title)}
    due = [vmid for vmid in reading.guests if vmid in declared or (reading.at_boot and is_accident)]
    for vmid in due:
        title, names = reading.guests[vmid], {"vmid": vmid, **({"need": reading.need} if reading.need else {})}
        yield Fault(
            _describe_stop(reading),
            names,
            f"Run {_command(f'{reading.tool} start', due)}",
            item=title,
            brief=f"{title} is off",
            severity=Severity.FAILURE if vmid in declared and is_accident else None,
        )


@ROWS.add(
    "ha-retry/{sid}",
    Failing,
    title="HA has failed three times in a row to start or to move a guest, and keeps trying",
    advice="Read the log of its last task. Check the storages of the node that its rule prefers",
    severity=Severity.WARNING,
    rounds=OFTEN,
    explained_by=["volume/{vmid}", "snippet/{vmid}", "lock/{vmid}", "guest-needs/{node}/{need}"],
    names_guests=True,
)
def failing(reading: Failing, context: Context) -> Faults:
    hint = f"Read the log of its last task: 'pvenode task list --vmid {reading.vmid} --errors' on {context.node}"
    if not reading.has_tasks:
        hint = f"Correct its HA rule or the target node. See 'journalctl -u pve-ha-lrm' on {context.node}"
    names = {"sid": reading.sid, "vmid": reading.vmid, **({"need": reading.need} if reading.need else {})}
    brief = f"HA keeps failing to {reading.action} {reading.title}"
    yield Fault(f"{brief}: {reading.error}", names, hint, brief=brief)
