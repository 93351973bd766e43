# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the module sdn refuses or announces before it applies, and when it applies again."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError

from .standin_api import StandIn, network, network_sdn
from .test_sdn import RELEASES, applied, bad, failing_reload, good

INTERFACES = "auto vmbr0\niface vmbr0 inet static\n\taddress 10.7.0.1/24\n\tbridge-ports none\n"
HOME = {"zone": "home", "type": "simple", "ipam": "pve", "dhcp": "dnsmasq"}
SUBNET = {"vnet": "desk", "subnet": "10.8.0.0/24"}
LISTS = {
    "zones": [
        HOME,
        {"zone": "wide", "type": "vxlan", "peers": ["10.7.0.1", "10.7.0.2", "10.7.0.3"]},
        {"zone": "wire", "type": "vlan", "bridge": "vmbr0"},
    ],
    "vnets": [
        {"vnet": "desk", "zone": "home"},
        {"vnet": "shop", "zone": "wide", "tag": 700, "vlanaware": True},
        {"vnet": "till", "zone": "wire", "tag": 70},
    ],
    "subnets": [{**SUBNET, "gateway": "10.8.0.1", "snat": True}],
}
ANOTHER = {"vnets": [{"vnet": "more", "zone": "home"}]}


@pytest.fixture(params=RELEASES)
def api(request, tmp_path, monkeypatch):
    node = StandIn(tmp_path / "node", monkeypatch, request.param)
    node.write("../network/interfaces", INTERFACES)
    good(node, **LISTS)
    return node


def guest(api, bridge, *, running=True):
    api.write("nodes/pve1/qemu-server/240.conf", f"name: pos\nnet0: virtio=BC:24:11:00:00:01,bridge={bridge}\n")
    if running:
        api.call("POST", "/nodes/pve1/qemu/240/status/start")


def disconnected(result):
    return [line for line in result["done"] if line.startswith("disconnect")]


def refusal(api, **arguments):
    """Check mode and the run have to refuse alike, and before any write."""
    text = bad(api, **arguments, check=True)["msg"]
    assert (bad(api, **arguments)["msg"], api.writes) == (text, [])
    return text


def stage_host_network(api):
    api.write("../network/interfaces.new", INTERFACES.replace("10.7.0.1", "10.7.0.9"))


def before_call(api, monkeypatch, call, action):
    send = api.send

    def watched(method, path, params, timeout):
        if (method, path) == call:
            action()
        return send(method, path, params, timeout)

    monkeypatch.setattr(api, "send", watched)


def test_a_pending_host_network_blocks_only_an_apply(api):
    stage_host_network(api)
    assert refusal(api, **ANOTHER, apply_pending=True).startswith("pve1: unapplied network configuration")
    assert not good(api, **LISTS)["changed"]


def test_a_host_network_that_is_staged_during_the_run_is_not_activated(api, monkeypatch):
    before_call(api, monkeypatch, ("POST", "/cluster/sdn/vnets"), lambda: stage_host_network(api))
    assert "unapplied network configuration" in bad(api, **ANOTHER)["msg"]
    assert [path for _method, path, _form in api.writes] == ["/cluster/sdn/vnets"]


def test_an_unreadable_host_network_blocks_an_apply(api, monkeypatch):
    def fail():
        raise ApiError(500, "GET", "/nodes/pve1/network", "broken")

    before_call(api, monkeypatch, ("GET", "/nodes/pve1/network"), fail)
    assert "pve1: cannot check for unapplied network changes" in refusal(api, **ANOTHER)


def reload_without_dhcp():
    network_sdn.generate()
    print(
        "Could not run after_configure for DHCP server home command 'systemctl restart dnsmasq@home' failed: exit code 1"
    )


def reload_without_interfaces():
    network_sdn.generate()
    failing_reload()


@pytest.mark.parametrize(
    ("reload", "words"), [(reload_without_dhcp, "dnsmasq@home did not start"), (reload_without_interfaces, "ifreload")]
)
def test_a_failed_reload_is_repeated_although_the_zones_are_available(api, monkeypatch, reload, words):
    with monkeypatch.context() as patch:
        patch.setattr(network, "reload_work", reload)
        assert words in bad(api, **ANOTHER)["msg"]
    assert {row["status"] for row in api.call("GET", "/nodes/pve1/sdn/zones")} == {"available"}
    assert good(api, **ANOTHER)["applied"]
    assert api.writes == applied(api)
    assert not good(api, **ANOTHER)["changed"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("bridge", "change", "lost"),
    [
        ("shop", {"zones": [{"zone": "wide", "nodes": ["pve2"]}]}, "the VNet shop"),
        ("shop", {"vnets": [{"vnet": "shop"}], "state": "deleted"}, "the VNet shop"),
        ("shop", {"zones": [{"zone": "wide", "peers": ["10.7.0.2", "10.7.0.3"]}]}, "the tunnel of shop"),
        ("shop,tag=5", {"vnets": [{"vnet": "shop", "vlanaware": False}]}, "the VLANs on shop"),
        ("till", {"vnets": [{"vnet": "till", "tag": 71}]}, "the uplink of till"),
        ("till", {"zones": [{"zone": "wire", "bridge": "vmbr1"}]}, "the uplink of till"),
        ("desk", {"zones": [{"zone": "home", "dhcp": None}]}, "DHCP on desk"),
        ("desk", {"subnets": [{**SUBNET, "gateway": "10.8.0.2"}]}, "the gateway 10.8.0.1 on desk"),
        ("desk", {"subnets": [{**SUBNET, "snat": False}]}, "the NAT of 10.8.0.0/24 on desk"),
    ],
)
def test_an_explicit_change_names_the_running_guest(api, bridge, change, lost):
    guest(api, bridge)
    for check in (True, False):
        result = good(api, **change, check=check)
        assert disconnected(result) == [f"disconnect VM 240 pos from {lost}"]
        assert f"This SDN change takes {lost} from VM 240 pos." in result["warnings"]


def test_a_change_that_keeps_the_guest_connected_is_quiet(api):
    guest(api, "shop")
    zone = {"zone": "wide", "nodes": ["pve1"], "peers": ["10.7.0.1", "10.7.0.2"]}
    result = good(api, zones=[zone], vnets=[{"vnet": "shop", "vlanaware": False}, {"vnet": "till", "tag": 71}])
    assert (disconnected(result), result["warnings"]) == ([], [])


def test_a_staged_change_names_the_guest_when_it_is_applied(api):
    guest(api, "shop")
    api.call("DELETE", "/cluster/sdn/vnets/shop")
    result = good(api, zones=[HOME], apply_pending=True)
    assert result["done"] == ["apply the SDN configuration", "disconnect VM 240 pos from the VNet shop"]


def test_an_omitted_option_is_refused_only_for_a_running_guest(api):
    change = {"subnets": [{**SUBNET, "gateway": "10.8.0.1"}], "state": "replaced"}
    guest(api, "desk", running=False)
    lost, rules = good(api, **change, check=True)["warnings"]
    assert lost.endswith("from VM 240 pos (stopped).")
    assert rules.startswith("Proxmox does not remove the NAT rules of 10.8.0.0/24")
    guest(api, "desk")
    assert "would lose the NAT of 10.8.0.0/24 on desk, because the lists omit snat" in refusal(api, **change)


def test_what_the_ipam_forbids_is_refused_in_check_mode(api):
    ips = {"10.8.0.1": {"gateway": 1}, "10.8.0.50": {"vmid": "240"}}
    api.write("sdn/pve-ipam-state.json", json.dumps({"zones": {"home": {"subnets": {"10.8.0.0/24": {"ips": ips}}}}}))
    other = {"vnet": "desk", "subnet": "10.9.0.0/24"}
    assert "(10.8.0.50 of guest 240)" in refusal(api, subnets=[other], state="overridden")
    assert "has given 10.8.0.50 to guest 240" in refusal(api, subnets=[{**SUBNET, "gateway": "10.8.0.50"}])
    assert "zones[home].ipam: cannot change" in refusal(api, zones=[{"zone": "home", "ipam": None}])
    with pytest.raises(ApiError, match=r"cannot delete subnet '10\.8\.0\.0/24', not empty"):
        api.send("DELETE", "/cluster/sdn/vnets/desk/subnets/home-10.8.0.0-24", {}, 1)


def test_the_ipam_may_change_together_with_the_removal_of_an_empty_subnet(api):
    zones = [{"zone": "home", "type": "simple"}, *LISTS["zones"][1:]]
    assert good(api, zones=zones, subnets=[], state="overridden")["applied"]
