# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""IPAM and DNS plugins in the module sdn, which Proxmox does not stage. Against the stand-in."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.sdn import staging
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_sdn import applied, bad, good, paths, refuse

NETBOX = {"ipam": "netbox", "type": "netbox", "url": "https://netbox.example.org/api", "token": "canary-token"}
PDNS = {"dns": "pdns", "type": "powerdns", "url": "https://ns.example.org/api", "key": "canary-key"}
ZONE = {"zone": "office", "type": "simple", "ipam": "netbox", "dns": "pdns", "reversedns": "pdns"}
ALL = {"ipams": [NETBOX], "dns": [PDNS], "zones": [ZONE]}


@pytest.fixture
def api(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> StandIn:
    monkeypatch.setattr(staging, "PATIENCE", 0.0)
    return StandIn(tmp_path / "node", monkeypatch, "9.2")


def test_plugins_are_created_first_and_removed_after_applying(api: StandIn) -> None:
    assert "canary" not in json.dumps(good(api, **ALL))
    assert api.writes == [
        ("POST", "/cluster/sdn/ipams", NETBOX),
        ("POST", "/cluster/sdn/dns", PDNS),
        ("POST", "/cluster/sdn/zones", ZONE),
        *applied(api),
    ]
    assert "canary" not in json.dumps(good(api, ipams=[], dns=[], zones=[], state="overridden"))
    assert paths(api) == [
        ("DELETE", "/zones/office"),
        ("POST", "/lock"),
        ("PUT", ""),
        ("DELETE", "/dns/pdns"),
        ("DELETE", "/ipams/netbox"),
    ]


def test_new_token_applies_nothing(api: StandIn) -> None:
    good(api, **ALL)
    api.call("POST", "/cluster/sdn/zones", zone="theirs", type="simple")
    digest = api.call("GET", "/cluster/sdn/ipams/netbox")["digest"]
    result = good(api, ipams=[{"ipam": "netbox", "token": "canary-new"}])
    assert api.writes == [("PUT", "/cluster/sdn/ipams/netbox", {"token": "canary-new", "digest": digest})]
    assert (result["changed"], result["applied"]) == (True, False)


def test_rollback_names_the_plugins_that_stay(api: StandIn, monkeypatch: pytest.MonkeyPatch) -> None:
    refuse(monkeypatch, "/cluster/sdn/vnets")
    result = bad(api, **ALL, vnets=[{"vnet": "lab", "zone": "office"}])
    assert "rolled back. Proxmox has saved IPAM plugin 'netbox', DNS plugin 'pdns', because" in result["msg"]
    assert (result["changed"], api.read("sdn/zones.cfg")) == (True, "")


def test_unreachable_server_is_explained(api: StandIn) -> None:
    result = bad(api, ipams=[{**NETBOX, "url": "https://netbox.invalid/api"}])
    assert "Nothing was changed. This node connects to the server before it saves the plugin." in result["msg"]
    assert not result["changed"]


def test_plugins_wait_for_the_lock(api: StandIn) -> None:
    api.call("POST", "/cluster/sdn/lock")
    assert "SDN has been locked by someone else" in bad(api, dns=[PDNS])["msg"]


def test_bad_input_is_refused_before_any_write(api: StandIn) -> None:
    good(api, **ALL)
    for lists, sentence in (
        ({"ipams": [], "state": "overridden"}, "IPAM plugin 'netbox': cannot be deleted: zone 'office' depends on it"),
        ({"dns": [{"dns": "pdns"}], "state": "deleted"}, "dns[pdns]: cannot be deleted: zone 'office' depends on it"),
        ({"ipams": [{"ipam": "pve"}], "state": "deleted"}, "ipams[pve]: built in and cannot be removed"),
        ({"zones": [{**ZONE, "zone": "new", "ipam": "netbix"}]}, "zones[new].ipam: no IPAM plugin `netbix`"),
        ({"zones": [{**ZONE, "reversedns": "other"}]}, "zones[office].reversedns: no DNS plugin `other`"),
        ({"ipams": [{**NETBOX, "token": None}]}, "ipams[netbox].token: required, so it cannot be unset"),
        ({"ipams": [{**NETBOX, "token": ""}]}, "ipams[netbox].token: expected a valid value"),
        ({"dns": [{**PDNS, "url": "ns.example.org"}]}, "dns[pdns].url: expected a URL that begins with http"),
        ({"dns": [{"dns": "new", "type": "powerdns", "url": PDNS["url"]}]}, "dns[new].key: required for type powerdns"),
    ):
        assert sentence in bad(api, **lists)["msg"]
        assert api.writes == []


def test_zone_of_a_removed_plugin_can_still_change(api: StandIn) -> None:
    good(api, **ALL)
    api.call("DELETE", "/cluster/sdn/ipams/netbox")
    good(api, zones=[{**ZONE, "mtu": 1400}])
    assert api.writes[0] == ("PUT", "/cluster/sdn/zones/office", {"mtu": "1400"})


def test_plugins_are_not_read_unless_named(api: StandIn, monkeypatch: pytest.MonkeyPatch) -> None:
    good(api, ipams=[NETBOX], dns=[PDNS])
    asked: list[str] = []
    send = api.send

    def recorded(method: str, path: str, params: dict[str, object], timeout: float) -> object:
        asked.append(path.removeprefix("/cluster/sdn"))
        return send(method, path, params, timeout)

    monkeypatch.setattr(api, "send", recorded)
    good(api, zones=[{"zone": "inner", "type": "simple", "ipam": "pve"}], state="overridden", check=True)
    of_nodes = ["/nodes", "/nodes/pve1/network"]
    assert sorted(asked) == ["/controllers", "/fabrics/all", *of_nodes, "/version", "/vnets", "/vnets", "/zones"]
