# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a guest names besides its node and storages. A name need not be in any list: a bridge may be no VNet."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ...module_utils.datacenter.mappings import HardwareMapping
from ...module_utils.definitions.resource import Reference, Resource
from ...module_utils.guests.image_files.snippets import GuestSnippet
from ...module_utils.guests.images import GuestImage
from ...module_utils.sdn.objects import Vnet

_BY_KEY: dict[str, type[Resource]] = {"bridge": Vnet, "mapping": HardwareMapping}
_FILE = re.compile(r"([\w.-]+):(iso|vztmpl|import|snippets)/([^/\s]+)\S*")


def references(values: Mapping[str, object], path: str = "") -> Iterator[Reference]:
    for key, value in values.items():
        place = f"{path}{key}"
        if isinstance(value, Mapping):
            yield from references(value, f"{place}.")
        elif key in _BY_KEY:
            yield Reference(place, _BY_KEY[key], str(value))
        elif file := _FILE.fullmatch(str(value)):
            storage, content, name = file.groups()
            yield Reference(place, GuestSnippet if content == "snippets" else GuestImage, f"{storage} {name}")
