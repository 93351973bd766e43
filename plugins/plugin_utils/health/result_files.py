# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The calls that write pages and results: to the controller, and from there to the archive."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

from ...module_utils.core import lasting
from ..steps.context import Host
from ..steps.model import Call
from .report.archive import CONTROLLER, VARIABLE, Archive


def _archive(host: Host) -> Archive | None:
    if VARIABLE not in host.values:
        return None
    return Archive(**host.values[VARIABLE])


def problems(host: Host) -> list[str]:
    if archive := _archive(host):
        return [str(one) for one in archive.findings(host.name, host.run.variables["hostvars"])]
    return []


def remote_hosts(host: Host) -> list[str]:
    """Return the host of the archive, unless it is the controller.

    It needs a task of its own. After localhost in one loop, Ansible calls sudo even as root, and Proxmox has none.
    """
    archive = _archive(host)
    if not archive or archive.host == CONTROLLER or problems(host):
        return []
    return [archive.host]


def calls(host: Host, texts: Mapping[Path, str], label: str, artifact: str, moment: float) -> Iterator[Call]:
    """Yield calls of C(copy), with the receiving host as their item. C(label) stands before each path in the output."""
    archive = _archive(host)
    written = {"notes": [f"{label}: {path}" for path in texts]}
    if warnings := list(_losses(texts, archive, artifact)):
        written["warnings"] = warnings
    for path, text in texts.items():
        yield Call({"content": text, "dest": str(path), "mode": "0644"}, item=CONTROLLER, returns=written)
    # check mode has not written the sources
    if not archive or host.run.check_mode:
        return
    directory = archive.directory(moment)
    copied = {"notes": [f"{label} on {archive.host}: {directory}{path.name}" for path in texts]}
    for path in texts:
        arguments = {"src": str(path), "dest": directory, "mode": "0640", "directory_mode": "0750"}
        yield Call(arguments, item=archive.host, returns={**copied, "_ansible_verbose_always": lasting.in_job()})


def _losses(paths: Iterable[Path], archive: Archive | None, artifact: str) -> Iterator[str]:
    if archive and (archive.host != CONTROLLER or not lasting.why_lost(archive.path)):
        return
    advice = f"To keep a copy, set {VARIABLE} to a directory on one of your hosts."
    if lasting.in_job():
        advice += f" The job's artifact {artifact} has the data."
    for path in paths:
        if reason := lasting.why_lost(path):
            yield f"{path} {reason}. {advice}"
