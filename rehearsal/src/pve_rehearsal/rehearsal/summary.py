# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a rehearsal tells about itself."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.secrecy.masking import masked

from pve_rehearsal.rack.model import Spec
from pve_rehearsal.rehearsal.model import Host, Note


def machines(spec: Spec) -> str:
    kind = "QEMU machines" if spec.backend == "metal" else "containers"
    return (
        f"The machines ({len(spec.nodes)}) are {kind} with Debian {spec.release}{' and Proxmox VE' * spec.installed}."
    )


def differences(notes: list[Note], hosts: list[Host]) -> list[str]:
    """Each once, with its hosts unless it holds for whole groups."""
    merged: dict[tuple[str, str], dict[str, None]] = {}
    secrets = {secret for host in hosts for secret in host.secrets}
    for note in notes:
        merged.setdefault((note.variable, masked(note.text, secrets, "***")), {})[note.host] = None
    lines = []
    for (variable, text), names in merged.items():
        groups = {host.group for host in hosts if host.name in names} - {None}
        whole = set(names) == {host.name for host in hosts if host.group in groups}
        lines.append(": ".join(filter(None, ["" if whole else ", ".join(names), variable, text])))
    return lines


def _text(text: str) -> str:
    """Names from an inventory are no Markdown."""
    return re.sub(r"([\\`*<>\[\]|&@]|(?<!\w)_|_(?!\w))", r"\\\1", " ".join(text.split()))


def markdown(name: str, stages: Sequence[Sequence[Any]], machines: str, differences: Sequence[str]) -> str:
    lines = [f"# Rehearsal of {_text(name)}", "", "| Stage | Result | Seconds |", "|---|---|--:|"]
    lines += [f"| {stage} | {_text(result)} | {seconds} |" for stage, result, seconds in stages]
    if machines:
        lines += [
            "",
            "## Differences from the inventory",
            "",
            machines,
            "",
            *(f"- {_text(one)}" for one in differences),
        ]
    return "\n".join(lines) + "\n"
