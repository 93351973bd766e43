# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a plan cannot compare for a node that has yet to join the cluster."""

from __future__ import annotations

from .context import Data, Host
from .model import Unknown, Work

_FILES = {"guest_image": "images", "guest_snippet": "snippets"}


def list_unknown_files(host: Host, config: Data) -> Work:
    """The API only knows the storages of members. C(config): the options of the modules that this step runs."""
    run = host.run
    kinds = [noun for module, noun in _FILES.items() if config.get(module, {}).get("config")]
    if not (run.planning and kinds and host.node.get("proxmox", {}).get("installed")):
        return
    for name in run.nodes:
        if name == host.name or name not in run.play:
            continue
        node = run.host(name).node
        if node and not node["cluster"]["member"]:
            yield Unknown(f"the {' and '.join(kinds)} that {name} gets on its local storages after it has joined")
