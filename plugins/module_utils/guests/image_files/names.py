# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names of images on a storage. Proxmox takes content type and format from their endings (PVE/Storage.pm).

To Proxmox, C(.img) is an ISO image, and the endings of compressed files mean nothing.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

COMPRESSIONS = ("bz2", "gz", "lzo", "xz", "zst")
_PACKABLE = (".img", ".iso", ".ova", ".qcow2", ".raw", ".vmdk")


def stored_name(image: Mapping[str, object]) -> str:
    """Return the name of the file for an item that may have the vendor's name, such as C(haos.qcow2.xz)."""
    name = str(image.get("name"))
    kind = image.get("type")
    stem, _dot, ending = name.rpartition(".")
    if ending in COMPRESSIONS and stem.endswith(_PACKABLE):
        name = stem
        kind = kind or "import"
    if name.endswith(".img") and kind == "import":
        return f"{name}.qcow2"
    return name


def compression_of(url: str) -> str | None:
    """Return the compression that the ending of a URL's path or query stands for."""
    found = re.search(rf"\.({'|'.join(COMPRESSIONS)})($|[?&#])", url.lower())
    if found is None:
        return None
    return found[1]


def is_archive(url: str) -> bool:
    """Return whether a URL names a file that holds other files."""
    return bool(re.search(r"\.(zip|7z|tgz|tar(\.\w+)?)($|[?&#])", url.lower()))
