"""The MAC address of a bridge."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.interfaces.checks import check_interfaces
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.interfaces.plan import gather_interfaces
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.network.interfaces.test_plan import (
    FRESH,
    NICS,
    plan,
)

BRIDGE = {"name": "vmbr0", "bridge_ports": ["eno1"], "addresses": ["10.0.0.1/24"], "gateway": "10.0.0.254"}
LINE = "\thwaddress ether A8:A1:59:00:00:01\n"
BY_HAND = FRESH.replace("\tbridge-ports", f"{LINE}\tbridge-ports")


def test_it_is_added_and_changed():
    added = plan(FRESH, [{**BRIDGE, "hwaddress": "A8:A1:59:00:00:01"}]).text
    assert added == FRESH.replace("fd 0\n", "fd 0\n\thwaddress a8:a1:59:00:00:01\n")
    changed = plan(BY_HAND, [{**BRIDGE, "hwaddress": "a8:a1:59:00:00:02"}]).text
    assert changed == BY_HAND.replace(LINE, "\thwaddress a8:a1:59:00:00:02\n")


@pytest.mark.parametrize("given", [{}, {"hwaddress": None}, {"hwaddress": ""}, {"hwaddress": "a8:a1:59:00:00:01"}])
def test_an_existing_line_stays(given):
    assert plan(BY_HAND, [{**BRIDGE, **given}]).text == BY_HAND


def test_it_is_gathered():
    config, kept = gather_interfaces(BY_HAND, NICS)
    assert ([one.get("hwaddress") for one in config if one["name"] == "vmbr0"], kept) == (["a8:a1:59:00:00:01"], {})
    assert "hwaddress" in plan(BY_HAND, config, overridden=True).text


@pytest.mark.parametrize(
    "value", ["a8:a1:59", "01:00:5e:00:00:01", "00:00:00:00:00:00", 41135167, "a8:a1:59:00:00:01\nup x"]
)
def test_invalid_address(value):
    assert [one.path for one in check_interfaces([{**BRIDGE, "hwaddress": value}])] == ["[vmbr0].hwaddress"]
