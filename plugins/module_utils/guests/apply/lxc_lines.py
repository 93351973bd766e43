# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes the raw lines of a container, which the API only shows, into its configuration file."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Sequence

from ...api.connection import Api
from ...core.errors import InputError, ProxmoxError
from ...guest_config.guest import Guest
from ..node_files import NodeFiles
from ..options.lxc_lines import read_lines


def write_lines(api: Api, container: Guest, old_lines: Sequence[str], lines: Sequence[str]) -> None:
    """Snapshots and pending changes, which follow in sections, stay as they are."""
    old = NodeFiles(api).read(container.node, container.config_file)
    head, *sections = re.split(r"(?m)^(?=\[)", old, maxsplit=1)
    if lock := re.search(r"(?m)^lock:\s*(\S+)", head):
        raise ProxmoxError(f"the container is locked ({lock[1]}).", hint="Wait until its task has ended.")
    replaced_keys = _list_keys([*old_lines, *lines])
    kept = [line for line in head.rstrip("\n").split("\n") if re.split(r"[:=\s]", line)[0] not in replaced_keys]
    new = "\n".join([*kept, *lines, "", *sections])
    swap_config(api, container, old, new)
    if ignored := sorted(_list_keys(lines) - _list_keys(read_lines(api, container))):
        swap_config(api, container, old=new, new=old)
        raise InputError(f"lxc: Proxmox VE does not accept {', '.join(ignored)}. The previous lines are restored.")


def swap_config(api: Api, container: Guest, old: str, new: str) -> None:
    """Replace the file under Proxmox's own lock, unless somebody has changed it."""
    digest = hashlib.sha1(old.encode(), usedforsecurity=False).hexdigest()
    lock = f"/run/lock/lxc/pve-config-{container.vmid}.lock"
    NodeFiles(api).swap(container.node, container.config_file, new, lock, digest)


def _list_keys(lines: Iterable[str]) -> set[str]:
    return {line.partition(":")[0] for line in lines}
