# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What differs between the installations of a node and of a backup server. Both images have the same installer."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from ...module_utils.core.findings import Finding


@dataclass(frozen=True)
class Product:
    """C(iso), C(media): its variables. C(image), C(url), C(digest): its files in the directory of the answer server.

    C(variables): those that take the place of a node's in the answer file.
    """

    name: str
    title: str
    iso: str
    media: str
    image: str
    url: str
    digest: str
    variables: Mapping[str, str] = field(default_factory=dict)

    def own(self, variable: str) -> str:
        return self.variables.get(variable, variable)

    def worded(self, finding: Finding) -> Finding:
        """With its own variables."""
        texts = [finding.path, finding.problem, finding.hint]
        for name, own in self.variables.items():
            texts = [text.replace(name, own) for text in texts]
        return replace(finding, path=texts[0], problem=texts[1], hint=texts[2])


PVE = Product("pve", "Proxmox VE", "pve_install_iso", "pve_install_media", "proxmox.iso", "url", "image")
PBS = Product(
    "pbs",
    "Proxmox Backup Server",
    "pbs_server_iso",
    "pbs_server_media",
    "proxmox-backup.iso",
    "url-backup",
    "image-backup",
    {
        **{f"pve_host_{name}": f"pbs_server_{name}" for name in ("name", "domain", "address")},
        "pve_network_interfaces": "pbs_server_interfaces",
        "pve_network_state": "pbs_server_network_state",
    },
)
PRODUCTS = {one.name: one for one in (PVE, PBS)}
