# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/drill.yml: whose backups are tested. Each copy is made on the node of its guest."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.core.findings import listed, missing
from ....module_utils.restore.options import DrilledGuest, DrillOptions
from ...inventory import handover
from ...inventory.values import arguments
from ...steps.context import Data, Host, cached
from ...steps.model import Call, Note, Phase, Problem, Work
from .restore import describe, host_of

PHASE = Phase("drill", run_by="playbooks/drill.yml")
_USAGE, _DONE = "__pve_drill_usage", "__pve_drill_done"


@PHASE.step("node_info", reads=True)
def read(_host: Host) -> Work:
    yield Call({"gather": []})


@PHASE.step("guest_drill")
def leftovers(_host: Host) -> Work:
    yield Call()


@PHASE.step("usage_info", reads=True)
def usage(_host: Host) -> Work:
    yield Call()


def _named(host: Host, word: object) -> list[Data]:
    """A restored copy keeps its name, but has no backup of its own. So of several guests, only those with one are meant."""
    word, known = str(word).strip(), host.result(_USAGE)["guests"]
    found = [one for one in known if word in (str(one["vmid"]), one["name"])]
    return [one for one in found if one["backup"] or word == str(one["vmid"])] or found


@cached
def _chosen(host: Host) -> list[Data]:
    """By their last attempt, so that a guest that keeps failing does not hold up the others."""
    if "pve_drill_guests" in host.values:
        return list(
            {one["vmid"]: one for word in host.values["pve_drill_guests"] for one in _named(host, word)}.values()
        )
    nodes = {host.run.host(name).node.get("hostname") for name in host.run.play}
    saved = [one for one in host.result(_USAGE)["guests"] if one["backup"] and one["node"] in nodes]
    saved.sort(key=lambda one: ((one["drill"] or {}).get("time", 0), one["vmid"]))
    return saved[: host.values["pve_drill_count"]]


def _problems(host: Host) -> Iterator[str]:
    usage_, values = host.result(_USAGE), host.values
    for variable in ("pve_drill_guests", "pve_drill_checks"):
        for word in (one for one in values.get(variable, ()) if not _named(host, one)):
            yield f"{variable}: {missing('guest', word, [one['name'] for one in usage_['guests']])}"
    for one in (one for one in _chosen(host) if not host_of(host, one["node"])):
        yield f"pve_drill_guests: {one['name']} is on {one['node']}, which is not part of this run"
    if values.get("pve_drill_guests") == []:
        yield "pve_drill_guests: names no guest. For those tested longest ago, leave it out"
    elif "pve_drill_guests" not in values and not _chosen(host):
        yield ": ".join(filter(None, ["no guest has a backup that could be tested", listed(usage_["errors"])]))


@PHASE.step(reads=True)
def choice(host: Host) -> Work:
    return (Problem(f"{host.name}: {text}.") for text in _problems(host))


@PHASE.decision
def parallel(host: Host) -> int:
    return int(host.values["pve_drill_parallel"])


@PHASE.step("guest_drill")
def guests(host: Host) -> Work:
    checks = {one["vmid"]: text for word, text in host.values["pve_drill_checks"].items() for one in _named(host, word)}
    own = [one["vmid"] for one in _chosen(host) if one["node"] == host.node["hostname"]]
    for number, vmid in enumerate(own, 1):
        guest = arguments(DrilledGuest, vmid=vmid, check=checks.get(vmid))
        options = host.values.fill("pve_drill", DrillOptions, guests=[guest], fail=False)
        yield Call(options, item=vmid, returns={"progress": f"{number} of {len(own)}"})


def _results(host: Host) -> list[Data]:
    answers = (one for name in host.run.play for one in host.run.host(name).result(_DONE).get("results", ()))
    return sorted((drill for one in answers for drill in one.get("drills", ())), key=lambda one: one["vmid"])


@PHASE.step(reads=True)
def page(host: Host) -> Work:
    for one in (one for one in _results(host) if not one["error"]):
        done = f"; restored in {one['seconds']} s, {'booted' if one['booted'] else 'boot not checked'}"
        text = describe(one["time"], one["size"]) + ("" if host.run.check_mode else done)
        text += f"; NOT in the backup: {listed(one['left_out'])}" if one.get("left_out") else ""
        yield Note(f"guest {one['vmid']} {one['name']}: {text}")


@PHASE.decision
def artifact(host: Host) -> list[Data]:
    return list(handover.readable(_results(host)))


@PHASE.step(reads=True)
def verdict(host: Host) -> Work:
    for one in (one for one in _results(host) if one["error"]):
        yield Problem(f"The drill of guest {one['vmid']} {one['name']} failed: {one['error']}")
