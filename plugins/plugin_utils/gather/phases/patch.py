# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/patch.yml, which writes the changes that were made by hand as a patch for the inventory."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from ansible import context

from ....module_utils.catalog.all import RESOURCES
from ....module_utils.gather.differences import Difference
from ....module_utils.sdn.objects import TABLES as SDN_LISTS
from ...alerts.phases import alerts
from ...guests.phases import guest
from ...resources.phases import resources
from ...steps import exclusion, members, removals, selection
from ...steps.context import Data, Host
from ...steps.model import Call, Phase, Problem, Work
from ...storage.phases import storage
from ..patch import unified
from ..patch.document import Kept
from ..patch.draft import Draft
from ..patch.sources import Sources

PHASE = Phase("patch", hosts="machines", compared=False, run_by="playbooks/patch.yml")
_LISTS = {one.module for one in RESOURCES if one.part == "cluster" and one.variable and not one.single} - {"sdn"}
# Without the lists in which the backup storages of a cluster have objects of their own
_SERVER_LISTS = {one.module for one in RESOURCES if one.part == "backup_server" and one.variable and not one.single}
_SERVER_LISTS -= {"pbs_acl", "pbs_namespace", "pbs_prune_job", "pbs_token", "pbs_user"}
_OF_CEPH = ("ceph_crush_rule", "ceph_pool", "ceph_fs")
_EXCLUDED = "To adopt an excluded guest, first remove its tag, or take it out of its pool."
# Other roles and variables set these, so they are no additions by hand
_ELSEWHERE = {
    "pve_datacenter_options": ("ha",),
    "pve_datacenter_node_options": ("acme",),
    "pbs_server_options": ("acme",),
    "pbs_server_datastores": ("notification_mode",),
    "pve_ha_guests": ("group",),
}


def _of_cluster(host: Host) -> dict[str, Any]:
    values = host.values
    config = {name: dict(options) for part in resources.OF_CLUSTER.values() for name, options in part(host).items()}
    config |= resources.lists(host, "pve_certificate")
    config["firewall_options"] = values.pick(config="pve_firewall_options", state="pve_firewall_state")
    config["storage"]["keep"] = list(storage.elsewhere(host))
    for one in RESOURCES:
        if one.module in _OF_CEPH and values.get(one.variable):
            config[one.module] = {"config": values[one.variable]}
    for name, late in guest.items(host).late.items():
        options = config.setdefault(name, {})
        options["config"] = list({str(one["vmid"]): one for one in (*options.get("config", ()), *late)}.values())
    for kind in guest.KINDS:
        config[kind]["offline"] = "skip"
    config = dict(removals.added(host, config))
    _add_empty_lists(config, _LISTS)
    config["sdn"] = {name: [] for name in SDN_LISTS} | config["sdn"]
    config["ha"] = {
        option: [*values.get(f"pve_ha_{option}", ()), *values.absent(f"pve_ha_{option}")]
        for option in ("guests", "placement")
    }
    config["ha"]["state"] = values["pve_ha_state"] if config["ha"]["guests"] else "replaced"
    return dict(exclusion.added(host, config))


def _add_empty_lists(config: dict[str, Any], modules: Iterable[str]) -> None:
    """An empty list finds the new objects, and the state keeps its module from being skipped."""
    for name in modules:
        if not config.get(name, {}).get("config"):
            config[name] = {**config.get(name, {}), "config": [], "state": "replaced"}


def _answering(host: Host) -> list[str]:
    return [name for name in host.run.play if not host.run.host(name).answer("patch.reach").get("unreachable")]


def _reader(host: Host) -> str | None:
    """Return the node that compares what the cluster has once."""
    answering = _answering(host)
    return next((name for name in host.run.in_order(host.run.nodes) if name in answering), None)


def _file(host: Host) -> Path:
    return Path(host.values["pve_patch_file"]).expanduser().absolute()


def _is_replaceable(file: Path) -> bool:
    if not file.exists():
        return file.parent.is_dir()
    return file.is_file() and file.read_bytes()[: len(unified.START)] in (b"", unified.START.encode())


@PHASE.step("ansible.builtin.ping", reads=True)
def reach(host: Host) -> Work:
    if selection.active(host):
        yield Problem(f"{host.name}: pve_guest_limit: patch.yml always compares all guests.")
    if not _is_replaceable(_file(host)):
        yield Problem(
            f"pve_patch_file: {_file(host)} is neither an earlier patch nor a new file in an existing directory."
        )
    yield Call()


@PHASE.step("guest_address", reads=True)
def addresses(host: Host) -> Work:
    """In check mode."""
    if host.name == _reader(host):
        yield from guest.survey(host)


@PHASE.step("resources_info", reads=True)
def read(host: Host) -> Work:
    if host.name not in _answering(host):
        return
    config = _of_cluster(host) if host.name == _reader(host) else {}
    if host.name in host.run.nodes:
        for part in resources.OF_NODE.values():
            config |= removals.added(host, part(host))
    if host.name in host.run.servers:
        lists = resources.lists(host, "pbs_server")
        alerts.make_room(host, lists, alerts.OF_SERVER)
        config |= removals.added(host, lists)
        _add_empty_lists(config, _SERVER_LISTS)
    yield Call({"config": config})


def _differences(answer: Data) -> Iterator[Difference]:
    for fields in answer.get("differences", ()):
        one = Difference(**fields)
        if one.kind != "added" or not one.path[0].startswith(_ELSEWHERE.get(one.variable, ())):
            yield one


def _draft(host: Host) -> Draft:
    run = host.run
    hosts = [run.host(name) for name in dict.fromkeys([*run.nodes, *run.servers])]
    draft = Draft(
        Sources(run.variables, run.loader, context.CLIARGS.get("extra_vars") or ()),
        {one.name: list(_differences(one.answer("patch.read"))) for one in hosts},
        {secret for one in hosts for secret in one.values.secrets()},
        host.values["pve_patch_adopt"],
    )
    for one in hosts:
        draft.add(one.values, guest.site_of(one), run.nodes if one.name in run.nodes else run.servers)
    return draft


@PHASE.step("ansible.builtin.copy", reads=True)
def write(host: Host) -> Work:
    """Without differences the file is empty, so that nobody applies an earlier patch."""
    if not _answering(host):
        yield Problem("No patch was written, because no host answers.")
        return
    draft, file = _draft(host), _file(host)
    if draft.unmatched:
        problem = f"pve_patch_adopt: no undeclared object is called {', '.join(sorted(draft.unmatched))}."
        yield Problem(f"{problem} {_EXCLUDED}" if exclusion.options(host) else problem)
    sections = {
        "In the patch:": draft.taken,
        "Not in the patch:": draft.kept,
        "Only on the cluster. To add them, list them in pve_patch_adopt, or set it to all:": draft.undeclared,
        "Not compared, because they are not members of the cluster:": members.left_out(host),
        "Not compared, because they do not answer:": sorted(set(host.run.play) - set(_answering(host))),
    }
    lines = []
    for title, entries in sections.items():
        if entries:
            lines += [title, *(f"  {entry}" for entry in entries)]
    try:
        text = draft.text()
    except Kept as kept:
        yield Problem(f"{kept.where}: {kept}, so it was not written. Move the secret into the vault.")
        return
    if not text:
        lines.append("None of this is in the patch." if lines else "The patch is empty.")
    elif host.run.check_mode:
        lines.append("Check mode does not write the patch.")
    else:
        lines.append(f"Review the patch, then run: {shlex.join(['git', '-C', str(draft.root), 'apply', str(file)])}")
    shown = {"notes": lines, "_ansible_verbose_always": True}
    yield Call({"content": text, "dest": str(file), "mode": "0600"}, returns=shown)
