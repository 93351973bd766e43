# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The resolvers of a node, against the stand-in's API: what is not set stays."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.dns import NodeDns
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import resources

from ..module_utils.fake_api import FakeClient
from .standin_api import StandIn

REST = "# by hand\noptions timeout:1\n"
FILE = f"search b.example a.example\nnameserver 192.0.2.2\nnameserver 2001:DB8::1\n{REST}"
FOUND = {"search": ["b.example", "a.example"], "servers": ["192.0.2.2", "2001:db8::1"]}


@pytest.fixture(params=["8.4", "9.2"])
def api(request, tmp_path, monkeypatch):
    found = StandIn(tmp_path, monkeypatch, request.param)
    members = {"nodename": "pve1", "version": 1, "nodelist": {"pve1": {"id": 1, "online": 1, "ip": "127.0.0.1"}}}
    found.write(".members", json.dumps(members))
    found.file = tmp_path / "etc/resolv.conf"
    found.file.write_text(FILE)
    return found


def gathered(api):
    found = resources.read(Api(FakeClient(api)), "node", resources.Found())
    return found.variables.get(NodeDns.variable), found.notes


def refusal(api, config, **options):
    result = api.module(NodeDns, config=config, **options)
    assert (result["failed"], api.writes) == (True, [])
    return result["msg"]


@pytest.mark.parametrize("state", ["merged", "overridden"])
@pytest.mark.parametrize(
    ("config", "sent"),
    [
        ({"servers": ["192.0.2.9"]}, {"search": "b.example a.example", "dns1": "192.0.2.9"}),
        ({"search": "c.example"}, {"search": "c.example", "dns1": "192.0.2.2", "dns2": "2001:db8::1"}),
        ({"search": []}, {"search": "", "dns1": "192.0.2.2", "dns2": "2001:db8::1"}),
    ],
)
def test_one_option_changes_only_itself(api, state, config, sent):
    predicted = api.module(NodeDns, config=config, state=state, check=True)
    assert api.writes == []
    done = api.module(NodeDns, config=config, state=state)
    assert api.writes == [("PUT", "/nodes/pve1/dns", sent)]
    assert (done["diff"], done["after"], done["warnings"]) == (predicted["diff"], predicted["after"], [])
    assert api.file.read_text().endswith(REST)
    assert not api.module(NodeDns, config=config, state=state)["changed"]


def test_gathered_values_change_nothing(api):
    assert gathered(api) == (FOUND, [])
    for options in (
        {"config": FOUND, "state": "overridden"},
        {"config": {}, "state": "replaced"},
        {"state": "deleted"},
    ):
        result = api.module(NodeDns, **options)
        assert (result["failed"], result["changed"]) == (False, False)


@pytest.mark.parametrize(
    ("config", "problem"),
    [
        ({"servers": []}, "servers: empty"),
        ({"servers": ["dns.example"]}, "expected the IP address of a server, found 'dns.example'"),
        ({"servers": ["0.0.0.0"]}, "expected the IP address of a server"),
        ({"servers": [f"192.0.2.{number}" for number in range(1, 5)]}, "at most 3 servers, found 4"),
        ({"search": ["'a.example'"]}, "expected a domain name"),
    ],
)
def test_bad_input(api, config, problem):
    assert problem in refusal(api, config)


@pytest.mark.parametrize("servers", [["fe80::1%vmbr0"], ["192.0.2.3", "192.0.2.4"]])
def test_server_that_proxmox_would_drop(api, servers):
    api.file.write_text(FILE + "".join(f"nameserver {one}\n" for one in servers))
    variable, (note,) = gathered(api)
    assert (variable, servers[-1] in note) == (None, True)
    assert f"would remove the server {servers[-1]}" in refusal(api, {"search": ["c.example"]})


def test_line_that_proxmox_would_keep(api):
    api.file.write_text(f"{FILE}  nameserver 192.0.2.3\n")
    assert "indented nameserver line" in refusal(api, {"servers": ["192.0.2.9"]})


def test_link_is_not_replaced(api):
    api.file.symlink_to(api.file.rename(api.file.with_name("stub")))
    assert gathered(api) == (None, [f"{NodeDns.variable}: /etc/resolv.conf is a link, so another program manages it"])
    assert "is a link" in refusal(api, {"servers": ["192.0.2.9"]})


def test_several_domains_need_the_node(api):
    remote = {"api_host": "pve.example.org", "api_token_id": "root@pam!x", "api_token_secret": "unused"}
    assert "without api_host" in refusal(api, FOUND, **remote)
