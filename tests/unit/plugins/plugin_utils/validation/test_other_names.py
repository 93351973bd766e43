# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Variables of other collections."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.inventory import other_names
from validate_in_process import judge

DOCS = Path(__file__).parents[5] / "docs"


def test_the_table_for_those_who_move_is_complete() -> None:
    table = re.findall(r"^\| `(\w+)` \| \[`(\w+)`\]", (DOCS / "lae-proxmox.md").read_text(), re.MULTILINE)
    assert dict(table) == other_names()


def test_their_names_here_exist() -> None:
    reference = "".join(page.read_text() for page in DOCS.glob("variables/*.md"))
    known = set(re.findall(r"^\| `(p\w+)` \|", reference, re.MULTILINE))
    assert set(other_names().values()) <= known


@pytest.mark.parametrize(
    ("variable", "proposal"),
    [
        ("pve_cluster_ring0_addr", "pve_cluster_links"),
        ("pve_ceph_default_version", "pve_ceph_release"),
        ("pve_zfs_arc_max", "pve_host_zfs_arc_max"),
        ("pve_hostname", "pve_host_name"),
        ("pve_base_dir", None),
        ("pve_cluster_ssh_addrs", None),
        ("pve_zfs_compression", None),
        ("pve_ssh_ciphers", None),
    ],
)
def test_proposal_is_related_to_the_unknown_variable(tmp_path: Path, variable: str, proposal: str | None) -> None:
    group = {"hosts": {"oak": {"ansible_host": "192.0.2.5", variable: "x"}}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pve": group}))
    (error,) = judge(tmp_path / "hosts.yml").errors
    assert re.findall(r"did you mean `(\w+)`", error) == ([proposal] if proposal else [])
