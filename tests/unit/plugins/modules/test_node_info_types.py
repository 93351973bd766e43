# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The TypedDicts of node_info agree with its documentation and with its answers."""

import re
from pathlib import Path
from types import UnionType
from typing import get_args, get_origin, get_type_hints, is_typeddict

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import answer
from ansible_collections.baremetal.proxmox.plugins.modules import node_info
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.shipping import sources

from .health_faults import FAULTS
from .health_rack import NODES, Rack


def mismatches(value, kind, path):
    origin, arguments = get_origin(kind), get_args(kind)
    if origin is UnionType:
        if value is not None:
            yield from mismatches(value, arguments[0], path)
    elif not isinstance(value, dict if is_typeddict(kind) else origin or kind):
        yield f"{path}: unexpected value {value!r}"
    elif is_typeddict(kind):
        hints = get_type_hints(kind)
        for key in kind.__required_keys__ - value.keys():
            yield f"{path}.{key}: missing"
        for key, item in value.items():
            if key in hints:
                yield from mismatches(item, hints[key], f"{path}.{key}")
            elif kind is not answer.SdnRuntimeInfo:
                yield f"{path}.{key}: has no type"
    elif origin:
        for item in value.values() if origin is dict else value:
            yield from mismatches(item, arguments[-1], f"{path}[]")


def test_the_types_have_the_documented_keys():
    documented = yaml.safe_load(node_info.RETURN)["node"]["contains"]
    assert get_type_hints(answer.NodeInfo).keys() == documented.keys()
    assert get_type_hints(answer.ClusterInfo).keys() == documented["cluster"]["contains"].keys()
    assert get_type_hints(answer.CephInfo).keys() == documented["ceph"]["contains"].keys()


@pytest.mark.slow
@pytest.mark.parametrize("fault", FAULTS)
def test_the_answers_of_a_rack_with_a_fault_fit_the_types(fault, tmp_path, monkeypatch):
    rack = Rack(tmp_path, monkeypatch)
    _words, plant = FAULTS[fault]
    plant(rack)
    run = rack.host().run
    results = [run.host(name).result("__pve_verify") for name in NODES]
    nodes = [one["node"] for one in results if "node" in one]
    assert nodes
    assert list(mismatches(nodes, list[answer.NodeInfo], "nodes")) == []


def test_hosts_neither_get_nor_import_the_types():
    assert sources.TYPES not in sources.collect(["modules.node_info"])
    plugins = Path(node_info.__file__).parents[1]
    unguarded = re.compile(r"^from \.[\w.]*(\banswer import|node import .*\banswer\b)", re.MULTILINE)
    assert [file for file in plugins.glob("module*/**/*.py") if unguarded.search(file.read_text())] == []
