# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rules, phases and reports see only the names of options."""

from __future__ import annotations

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.all import RESOURCES
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import Values
from validate_in_process import judge

# The flags are a dictionary by name, not a list of items
HELD = [one() for one in RESOURCES if one.variable not in ("", "pve_ceph_flags")]


def read(variable, value):
    return Values("oak", {variable: value}, DataLoader()).read(variable)


def dashed(value):
    if isinstance(value, list):
        return list(map(dashed, value))
    if isinstance(value, dict):
        return {key.replace("_", "-"): dashed(inner) for key, inner in value.items()}
    return value


def with_all_keys(resource):
    item = dict.fromkeys(resource.form["options"], "x")
    by_slot = {part.option for part in getattr(resource, "parts", ()) if not part.single}
    for one in () if resource.listed else resource.fields:
        if inner := dict.fromkeys([*one.kind.keys, *one.kind.option.get("options", ())], "x"):
            item[one.option] = [inner] if one.kind.option["type"] == "list" else inner
        if one.option in by_slot:
            item[one.option] = {"slot0": inner}
    return item


@pytest.mark.parametrize("resource", HELD, ids=lambda one: one.variable)
def test_every_alias_is_resolved(resource):
    item = with_all_keys(resource)
    other = dashed(item)
    if not resource.single and "name" not in item:
        meant = "hostname" if resource.module == "container" else resource.key.option
        other = {"name" if key == meant.replace("_", "-") else key: value for key, value in other.items()}
    if resource.listed or not resource.single:
        item, other = [item], [other]
    assert read(resource.variable, other) == read(resource.variable, item)


def test_branches_of_an_expression_are_resolved():
    item = {"name": "m", "expression": {"all_of": [{"not": {"any_of": []}}]}}
    assert read("pve_datacenter_notification_matchers", [dashed(item)]).value == [item]


@pytest.mark.parametrize(
    ("variable", "value"),
    [
        ("pve_datacenter_notification_targets", [{"name": "chat", "header": {"Content-Type": "text/plain"}}]),
        ("pve_guest_images", [{"name": "disk.qcow2.xz", "storage": "local"}]),
        ("pve_access_groups", [{"groupid": "a", "name": "b"}]),
        ("pve_ceph_flags", {"nodeep-scrub": True}),
    ],
)
def test_other_keys_and_values_stay(variable, value):
    assert read(variable, value).value == value


def test_security_group_by_name_keeps_the_nodes_reachable(tmp_path):
    rules = [{"type": "in", "action": "ACCEPT", "proto": "tcp", "dport": port} for port in ("22", "8006")]
    variables = {
        "ansible_host": "192.0.2.5",
        "pve_firewall_options": {"enable": True},
        "pve_firewall_groups": [{"name": "staff", "rules": rules}],
        "pve_firewall_rules": [{"type": "group", "action": "staff"}],
    }
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pve": {"hosts": {"oak": variables}}}))
    assert judge(tmp_path / "hosts.yml").errors == []
