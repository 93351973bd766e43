# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the settings that existing pools and OSDs lack. site.yml has the answers of their modules, and verify.yml asks these."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from ....module_utils.ceph.osd.options import OsdOptions
from ....module_utils.definitions.mismatches import Mismatch
from ....module_utils.health.check import typed
from ....module_utils.health.table import Examination
from ....module_utils.pbs.options import DatastoreDiskOptions
from ....module_utils.storage.options import LocalStorageOptions
from ...steps.context import Data, Host
from ...steps.model import Call
from ...steps.recovering import is_recovering
from . import verify_servers

_OF_NODE = {"node_storage": ("pve_storage_local", LocalStorageOptions), "ceph_osd": ("pve_ceph_osds", OsdOptions)}
_OF_SERVER = {"pbs_disk": ("pbs_server_disks", DatastoreDiskOptions)}
_FIXED = ("raidlevel", "ashift", "encrypted", "db_device", "wal_device", "osds_per_device")
_RESULTS_OF_SITE = ("__pve_compared", "__pve_storage_disks", "__pve_ceph_osds", "__pve_backup_server_disks")


def _may_mismatch(item: Data) -> bool:
    is_mounted = item.get("type") in ("ext4", "xfs", "btrfs") or item.get("filesystem") == "xfs"
    return is_mounted or any(map(item.get, _FIXED))


def _select_modules(host: Host, variables: Mapping[str, tuple[str, Callable[..., object]]]) -> Data:
    modules = {}
    for module, (variable, kind) in variables.items():
        if items := [item for item in host.values.get(variable, ()) if _may_mismatch(item)]:
            modules[module] = Call(host.values.fill(variable, kind, config=items, on_mismatch="warn")).with_variables
    return modules


def ask(host: Host, answering: Sequence[str]) -> Iterator[Call]:
    """Each node asks for itself, and the first one for the backup servers, too."""
    if not verify_servers.on_request(host) or host.name not in answering:
        return
    asked = {host.name: _select_modules(host, _OF_NODE)}
    if host.name == next((name for name in answering if name in host.run.play), None):
        for name in verify_servers.healths(host):
            asked[name] = {**asked.get(name, {}), **_select_modules(host.run.host(name), _OF_SERVER)}
    for name, modules in asked.items():
        if modules:
            step = {"step": "verify", "id": "verify.disks", "modules": modules}
            yield Call({"steps": [step], "return_warnings": True}, on=name)


def _list_answers(host: Host, members: Sequence[Host]) -> Iterator[tuple[str, Data]]:
    for member in members:
        for answer in member.answer("verify.disks").get("results", ()):
            yield answer["item"], answer
    if host.run.variables.get("__pve_site") and not is_recovering(host):
        for machine in (*members, *map(host.run.host, host.run.servers)):
            yield from ((machine.name, machine.result(variable)) for variable in _RESULTS_OF_SITE)


def examine(host: Host, members: Iterable[Host], examination: Examination) -> None:
    found: dict[tuple[str, Mismatch], None] = {}
    for name, answer in _list_answers(host, list(members)):
        for mismatch in answer.get("mismatches", ()):
            found[name, typed(Mismatch, mismatch)] = None
    for name, mismatch in found:
        examination.judge(mismatch, name)
