# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The objects that exist and that the inventory does not declare, in words. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

Row = Mapping[str, object]


def label(one: Row) -> str:
    """Return its entry for C(pve_untracked)."""
    return f"{one['kind']} {one['id']}"


def title(one: Row) -> str:
    return f"{label(one)} ({one['name']})" if one["name"] else label(one)


def listing(by_host: Mapping[str, Sequence[Row]]) -> dict[str, list[str]]:
    """Return the key C(undeclared) of a report."""
    found: dict[str, list[str]] = {"former": [], "others": []}
    for host, objects in by_host.items():
        for one in objects:
            is_local = str(one["kind"]).startswith(("pbs_", "firewall_node_", "interface", "dataset", "iscsi_login"))
            text = f"{title(one)} on {host}" if is_local else title(one)
            found["former" if one["former"] else "others"].append(text)
    return {name: sorted(texts) for name, texts in found.items()}


def sections(found: Mapping[str, list[str]] | None) -> list[tuple[str, list[str]]]:
    """For a page: the lists that are not empty, with their headings."""
    headings = {"former": "No longer in the inventory", "others": "Not managed by this inventory"}
    return [(text, found[name]) for name, text in headings.items() if found and found[name]]
