# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/restore.yml: which guests come back, on which nodes, and whether the rest of the site is built around them."""

from __future__ import annotations

import re
import time
from collections.abc import Iterator
from typing import Any

from ....module_utils.core import units
from ....module_utils.core.findings import listed
from ....module_utils.resources.cluster import KINDS
from ....module_utils.restore.options import RestoredGuest, RestoreOptions
from ...backups.phases import survivors
from ...guests.restore_targets import as_restored
from ...inventory.values import arguments
from ...steps.context import READ, Data, Host, cached
from ...steps.model import Call, Note, Phase, Problem, Work

PHASE = Phase("restore", run_by="playbooks/restore.yml")
_PLAN = "__pve_restore_plan"
# In the volume ID of a backup
_VMID = re.compile(r"/(?:vm/|ct/|vzdump-[a-z]+-)(\d+)[/-]")
_NAMING = {"vmid", "name"}


def _whole(host: Host) -> bool:
    """A list whose lines are all commented out is null, and does not mean everything."""
    return bool(host.values.get("pve_restore_site", "pve_restore_guests" not in host.run.variables))


@PHASE.decision
def builds(host: Host) -> bool:
    """In check mode, the phases of site.yml would only tell that they create the guests. plan.yml shows the rest."""
    return _whole(host) and not host.run.check_mode


@PHASE.step("node_info", reads=True)
def read(_host: Host) -> Work:
    yield Call({"gather": ["storage"]})


@PHASE.step(reads=True)
def choice(host: Host) -> Work:
    """An empty answer in a survey must not mean everything."""
    if not _whole(host) and not host.values.get("pve_restore_guests"):
        yield Problem(f"{host.name}: pve_restore_guests: names no guest. For the whole site, leave it out.")
    if _whole(host) and host.run.limited:
        yield Problem(f"{host.name}: the whole site cannot be restored with --limit. Set pve_restore_guests.")
    if builds(host):
        name = host.values.get("pve_cluster_name") or host.values["pve_host_name"]
        if host.values.get("pve_restore_confirm") != name:
            yield Problem(
                f"{host.name}: pve_restore_confirm: expected the name of the cluster, '{name}'. To restore the whole site, run"
                f" with -e pve_restore_confirm={name}. For single guests, set pve_restore_guests."
            )


@PHASE.step("pbs_backup_info", reads=True)
def servers(host: Host) -> Work:
    return survivors.ask(host) if _whole(host) else ()


def _left_out(host: Host) -> set[int]:
    gone = host.values["pve_guest_state"] == "deleted"
    return {*host.values["pve_restore_exclude"], *(one.vmid for one in survivors.guests(host) if gone or one.absent)}


@PHASE.step(reads=True)
def keys(host: Host) -> Work:
    """Before anything is built. In check mode, this is also the plan of a site that does not exist yet."""
    before = units.read_moment(host.values["pve_restore_before"]) if "pve_restore_before" in host.values else None
    called = {one.vmid: one.name for one in survivors.guests(host)}
    wanted = host.values.get("pve_restore_backup_storage")
    for found in survivors.answers(host) if _whole(host) else ():
        latest = found.latest(before) if wanted in (None, found.storage.name) else {}
        chosen = [one for vmid, one in latest.items() if vmid not in _left_out(host)]
        yield from (Problem(one) for one in map(str, found.findings(host.name, chosen)))
        if not chosen:
            yield Note(f"{found.storage.name}: {found.error or f'no backups in {found.storage.path}'}")
        for one in chosen if host.run.check_mode else ():
            title = f"{KINDS[one.type]} {one.vmid} {called.get(one.vmid) or one.notes.partition(chr(10))[0]}".strip()
            yield Note(f"restore {title}: {describe(one.time, one.size)}{', DAMAGED' if one.damaged else ''}")
    if host.run.check_mode and _whole(host) and survivors.unconnected(host):
        saved = {vmid for found in survivors.answers(host) for vmid in found.latest(before)}
        if lacking := sorted(called.keys() - saved - _left_out(host)):
            yield Note(f"No backup on these servers: {listed(f'{one} {called[one]}'.strip() for one in lacking)}")


def describe(moment: float, size: int) -> str:
    return f"backup of {units.moment(moment)}, {units.age(time.time() - moment)} old, {units.size(size)}"


def _as_listed(host: Host) -> dict[int, dict[str, Any]]:
    """What the inventory says about each guest, also through HA and replication."""
    nodes = [name for name in (host.run.host(one).node.get("hostname") for one in host.run.play) if name]
    lists = host.values.pick(ha="pve_ha_guests", rules="pve_ha_placement", jobs="pve_datacenter_replication_jobs")
    found = as_restored(survivors.guests(host), nodes, **lists)
    off = {host.run.host(name).values["pve_host_name"] for name in _list_unreachable(host)}
    return {vmid: {**item, "node": None} if item.get("node") in off else item for vmid, item in found.items()}


def _list_unreachable(host: Host) -> list[str]:
    """Return the nodes that a restore of single guests goes on without."""
    answers = {name: host.run.host(name).result(READ) for name in host.run.variables.get("ansible_play_hosts_all", ())}
    if builds(host) or not any("node" in answer for answer in answers.values()):
        return []
    return [name for name, answer in answers.items() if answer.get("unreachable")]


@PHASE.decision
def is_unreachable(host: Host) -> bool:
    return host.name in _list_unreachable(host)


def _guests(host: Host) -> Iterator[Data]:
    """A guest under a new VMID is not the one of the inventory."""
    known, named = _as_listed(host), set()
    for given in host.values.get("pve_restore_guests", ()):
        item = {key: value for key, value in given.items() if value is not None}
        if numbered := _VMID.search(item.get("backup", "")):
            item.setdefault("vmid", int(numbered[1]))
        same = [one for one in known.values() if all(one.get(key) == item[key] for key in item.keys() & _NAMING)]
        own = same[0] if len(same) == 1 and item.keys() & _NAMING else {}
        if "new_vmid" in item:
            own = {"vmid": own["vmid"]} if own else {}
        named.add(item.get("new_vmid") or own.get("vmid") or item.get("vmid"))
        yield {**own, **item}
    if _whole(host):
        yield from (one for vmid, one in known.items() if vmid not in named | _left_out(host))


def _options(host: Host, guests: list[Any], *, everything: bool = False) -> Data:
    options: Data = host.values.fill(
        "pve_restore",
        RestoreOptions,
        guests=guests,
        all=everything,
        exclude=sorted(_left_out(host)) if everything else [],
        allow_replace=host.values["pve_restore_replace"],
        defer_start=True,
    )
    return options


@PHASE.decision
def possible(host: Host) -> bool:
    """Whether there is a cluster to ask."""
    return not (host.run.check_mode and _whole(host) and (survivors.unconnected(host) or not _installed(host)))


def _installed(host: Host) -> bool:
    return bool(host.node.get("proxmox", {}).get("installed"))


@PHASE.decision
def unchecked(host: Host) -> bool:
    return builds(host) and any(one.error for one in survivors.answers(host))


@PHASE.decision
def parallel(host: Host) -> int:
    return int(host.values["pve_restore_parallel"])


@PHASE.step("node_info", reads=True)
def names(_host: Host) -> Work:
    yield Call({"gather": []})


@PHASE.step("guest_restore")
def leftovers(_host: Host) -> Work:
    yield Call()


@PHASE.step("guest_restore", reads=True)
def plan(host: Host) -> Work:
    """In check mode."""
    yield Call(_options(host, list(_guests(host)), everything=_whole(host)))


@cached
def _jobs(host: Host) -> list[Data]:
    return [one for one in host.result(_PLAN).get("changes", ()) if "backup" in one]


@PHASE.step(reads=True)
def page(host: Host) -> Work:
    for job in _jobs(host):
        source = "" if job["source"] == job["vmid"] else f" from {job['source']}"
        title = f"{job['action']} guest {job['vmid']} {job['name']}".strip()
        yield Note(f"{title}{source} on {job['node']}: {describe(job['time'], job['size'])}")
    kept = [f"{one['vmid']} {one['name']}".strip() for one in host.result(_PLAN)["kept"]]
    if kept:
        yield Note(
            f"Not restored, because they exist: {listed(kept)}. To replace one, add to pve_restore_replace: ['{kept[0]}']"
        )


def _item(job: Data) -> Any:
    fixed = {key: job[key] for key in ("backup", "node", "start", "onboot", "unique") if key in job}
    return arguments(RestoredGuest, vmid=job["source"], new_vmid=job["vmid"], **fixed)


def host_of(host: Host, node: str) -> str | None:
    """The host of the play that is this node."""
    return next((name for name in host.run.play if host.run.host(name).node.get("hostname") == node), None)


@PHASE.step("guest_restore")
def guests(host: Host) -> Work:
    """Each node restores its own. Those outside of the play are left to the first."""
    # also a host that has just failed in this task, or another one would repeat its restores
    answers = {name: host.run.host(name).result(READ) for name in host.run.variables["ansible_play_hosts_all"]}
    hosts = {answer["node"]["hostname"]: name for name, answer in answers.items() if "node" in answer}
    first = next(iter(hosts.values()), None)
    own = [job for job in _jobs(host) if hosts.get(job["node"], first) == host.name and not host.run.check_mode]
    for number, job in enumerate(own, 1):
        yield Call(_options(host, [_item(job)]), item=job["vmid"], returns={"progress": f"{number} of {len(own)}"})


@PHASE.step("guest_restore")
def start(host: Host) -> Work:
    if not host.run.check_mode and (items := [*map(_item, _jobs(host)), *host.result(_PLAN)["resumed"]]):
        yield Call(arguments(RestoreOptions, guests=items))
