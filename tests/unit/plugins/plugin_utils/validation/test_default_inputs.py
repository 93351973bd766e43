# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hosts share the result of a role's default only if nothing that it reads differs."""

import pytest
from ansible import template
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.default_inputs import inputs
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import SPECS, Shared, Values

trusted = template.trust_as_template
VARIABLES = {"name": "pve1", "nodes": ["pve1"], "indirect": ["{{ name }}"], "hostvars": {"pve1": {}}}


@pytest.mark.parametrize(
    ("default", "expected"),
    [
        ("{{ unset | default(name.split('.')[0]) }}", {"name": "pve1"}),
        ("{{ {'pve': nodes} }}", {"nodes": ["pve1"]}),
        ("{{ indirect }}", None),
        ("{{ hostvars[name] }}", None),
        ("{{ lookup('vars', 'name') }}", None),
        ("{{ nodes | random }}", None),
    ],
)
def test_inputs(default, expected):
    assert inputs(default, VARIABLES) == expected


def test_each_host_gets_the_defaults_that_it_would_have_alone():
    by_host = trusted("of-{{ inventory_hostname_short }}")
    hosts = {
        "pve1": {},
        "pve2": {"pve_cluster_name": "prod", "ansible_host": "192.0.2.2", "pve_ceph_mons": ["pve2"]},
        "pve3": {"pve_cluster_name": by_host, "pve_host_repository": "none"},
        "pve4": {"pve_cluster_name": by_host, "pve_host_repository": "enterprise"},
    }
    shared, clusters = Shared(), []
    for name, own in hosts.items():
        variables = {"inventory_hostname": f"{name}.example.org", "inventory_hostname_short": name, **own}
        together, alone = Values(name, variables, DataLoader(), shared), Values(name, variables, DataLoader())
        for variable in SPECS.defaults:
            assert together.read(variable) == alone.read(variable), (name, variable)
        clusters.append(together["pve_host_cluster_name"])
    assert clusters == ["", "prod", "of-pve3", "of-pve4"]
