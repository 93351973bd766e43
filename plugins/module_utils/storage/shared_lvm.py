# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Volume groups on LUNs that all nodes share.

The API does not help: it lists neither iSCSI nor multipath disks (PVE/Diskmanage.pm), and the option C(base) of a storage
overwrites whatever is not LVM (lvm_create_volume_group in PVE/Storage/LVMPlugin.pm).
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ..api.connection import Api
from ..core import variables, wording
from ..core.errors import ProxmoxError, Timeout
from ..core.findings import Finding, expected, listed
from ..core.wait import Deadline
from ..definitions.changes import refuse
from ..hardware import san
from ..hardware.devices import Devices
from ..machine import cfs
from ..machine.commands import Command
from ..machine.machine import Machine
from ..view.cluster import ClusterView

# Without --yes, LVM also refuses a device with a signature
VGCREATE = Command(("vgcreate",), ("name", "device"))
# One for all LUNs, because two runs may call the same LUN differently
LOCK = "baremetal-shared-lvm"
# Seconds until the LUNs of a new iSCSI session have their devices
PATIENCE = 60.0
_FORMS = {
    "name": (r"[A-Za-z][A-Za-z0-9_.-]*[A-Za-z0-9]", "a storage ID (letters, digits, '-', '_' and '.')"),
    "vgname": (r"[A-Za-z0-9_][A-Za-z0-9_.-]*", "the name of a volume group (letters, digits, '-', '_' and '.')"),
    "wwid": (r"[A-Za-z0-9][A-Za-z0-9_.:+-]{15,}", "a WWID such as 3600144f028f88a0000005037a95d0001"),
}

Row = Mapping[str, object]


@dataclass(frozen=True)
class Group:
    """One item of C(config)."""

    name: str
    wwid: str
    vgname: str

    @classmethod
    def from_config(cls, item: Row) -> Group:
        vgname = item.get("vgname")
        return cls(str(item["name"]), str(item["wwid"]), str(item["name"] if vgname is None else vgname))

    def finding(self, option: str, problem: str, hint: str = "", *, warning: bool = False) -> Finding:
        return Finding(option, problem, hint, warning=warning).inside(f"[{self.name}]")


@dataclass(frozen=True)
class Work:
    """C(device): where to create the volume group, None if it exists. C(define): the storage is missing."""

    group: Group
    device: str | None
    define: bool

    def summaries(self) -> Iterator[dict[str, object]]:
        if self.device:
            yield wording.item("create", f"volume group {self.group.vgname} on LUN {self.group.wwid}")
        if self.define:
            yield wording.item("create", f"storage {self.group.name}")


def check(wanted: Sequence[Group]) -> Iterator[Finding]:
    """What is wrong with the list itself."""
    seen: set[tuple[str, str]] = set()
    for one in wanted:
        for option, (pattern, meaning) in _FORMS.items():
            value = getattr(one, option)
            if not re.fullmatch(pattern, value):
                yield one.finding(option, expected(meaning, value).finding.problem)
                break
            if (option, value) in seen:
                yield one.finding(option, f"{value} is listed twice")
                break
            seen.add((option, value))


class Survey:
    """The cluster as it is now. C(api) is None before the installation. C(early): the run may still connect the LUN."""

    def __init__(self, api: Api | None, machine: Machine, devices: Devices, *, early: bool) -> None:
        self.api, self.machine, self.devices, self.early = api, machine, devices, early
        self.storages = {name: one.settings for name, one in ClusterView(api).storages.by_name.items()} if api else {}

    def plan(self, wanted: Sequence[Group]) -> tuple[list[Work], list[Finding]]:
        """The work and the warnings. Raises C(Refused)."""
        found = [entry for one in wanted for entry in (*self._storage(one), *self._lun(one))]
        findings = [one.inside(variables.name("config")) for one in found if isinstance(one, Finding)]
        refuse([one for one in findings if not one.warning])
        return [one for one in found if isinstance(one, Work) and (one.device or one.define)], findings

    def _storage(self, one: Group) -> Iterator[Finding]:
        own = self.storages.get(one.name)
        users = [name for name, row in self.storages.items() if row.get("vgname") == one.vgname]
        if own is None and users:
            hint = "To adopt it, use the name of that storage, and set vgname"
            yield one.finding("name", f"the storage {listed(users)} already uses the volume group {one.vgname}", hint)
        elif own and own["type"] != "lvm":
            yield one.finding("name", f"the cluster has a storage of this name, of type {own['type']}")
        elif own and one.name not in users:
            yield one.finding("vgname", f"the storage of this name uses the volume group {own['vgname']}")
        elif own and not own.get("shared"):
            hint = "Set shared: true for it in pve_storage_definitions"
            yield one.finding("name", "the storage exists, but is not shared", hint, warning=True)

    def _lun(self, one: Group) -> Iterator[Work | Finding]:
        define, link = one.name not in self.storages, san.link(self.machine, one.wwid)
        if link is None:
            hint = "Check the connection to the SAN, and the WWID with '/usr/lib/udev/scsi_id -g -d /dev/sdX'"
            yield one.finding(
                "wwid", f"this node does not see the LUN {one.wwid}", hint, warning=self.early or not define
            )
            yield Work(one, one.wwid if define else None, define)
            return
        lun = san.inspect(self.machine, self.devices, link)
        exists = one.vgname in lun.groups
        if lun.paths > 1 and (define or not exists):
            problem = f"the LUN has {lun.paths} paths, but no multipath device"
            yield one.finding("wwid", problem, "Add it to pve_host_multipath_wwids", warning=self.early)
        if exists:
            if define and lun.volumes:
                problem = f"the volume group already has volumes, such as {lun.volumes[0]}"
                yield one.finding("", problem, "No host outside this cluster may use it", warning=True)
            yield Work(one, None, define)
        elif not lun.unused:
            hint = "To adopt its volume group, set vgname" if any(lun.groups) else "This module never wipes a LUN"
            yield one.finding("wwid", f"{link} is not empty: {lun.description}", hint)
        elif nodes := self._having(one.vgname):
            problem = f"the LUN is empty, but a volume group {one.vgname} exists on {listed(nodes)}"
            yield one.finding("wwid", problem, "Check the WWID, or choose another name")
        else:
            yield Work(one, link, define)

    def _having(self, vgname: str) -> list[str]:
        """The storage finds its volume group by name, on each node."""
        if self.api is None:
            return []
        nodes = ClusterView(self.api).nodes.online
        groups = {node: self.api.get(f"/nodes/{node}/disks/lvm")["children"] for node in nodes}
        return [node for node, rows in groups.items() if any(row["name"] == vgname for row in rows)]


def _apply(api: Api, machine: Machine, work: Work) -> None:
    one = work.group
    try:
        if work.device:
            machine.cli.run(VGCREATE, name=one.vgname, device=work.device)
        if work.define:
            api.post("/storage", storage=one.name, type="lvm", vgname=one.vgname, content="rootdir,images", shared=True)
    except ProxmoxError as error:
        error.message = f"{variables.name('config')}[{one.name}]: {error.message}"
        error.fields["changed"] = True
        raise


def create_exclusively(api: Api, machine: Machine, devices: Devices, group: Group) -> list[Work]:
    """Plans again under the lock, because another node may have been faster. Returns what was left to do."""
    with cfs.locked(machine.root, LOCK):
        work, _warnings = Survey(api, machine, devices, early=False).plan([group])
        for one in work:
            _apply(api, machine, one)
    return work


def await_luns(machine: Machine, wanted: Sequence[Group]) -> None:
    # the plan names those that are still missing
    with contextlib.suppress(Timeout):
        Deadline(PATIENCE).until("the LUNs", lambda: (all(san.link(machine, one.wwid) for one in wanted), None))
