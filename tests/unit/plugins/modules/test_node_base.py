# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The proxy and the CA certificates of a machine."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import apt_proxy, base
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt.modules.node_base import NodeBase
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.site_machine import Box, certificate


@pytest.fixture
def box(tmp_path):
    return Box(tmp_path / "root")


def test_proxy_with_a_login_is_private_and_can_be_removed(box, monkeypatch):
    login = {"proxy_username": "a@b", "proxy_password": 'canary";'}
    assert box.converge(monkeypatch, NodeBase, proxy="http://proxy:3128", proxy_exceptions=["mirror"], **login) == []
    assert apt_proxy.proxy_in_force(box) == ("http://a%40b:canary%22%3B@proxy:3128", ["mirror"])
    assert box.mode(base.PROXY) == 0o600
    assert not box.module(monkeypatch, NodeBase)["changed"]
    box.converge(monkeypatch, NodeBase, proxy="http://proxy:3128", proxy_username="a", proxy_password="fresh")
    assert apt_proxy.proxy_in_force(box)[0] == "http://a:fresh@proxy:3128"
    box.converge(monkeypatch, NodeBase, proxy="")
    assert box.read(base.PROXY) is None


def test_authorities_are_trusted_even_without_the_package(box, monkeypatch, tmp_path):
    text = certificate(tmp_path)[0]
    assert box.converge(monkeypatch, NodeBase, ca_certificates=[text]) == []
    assert box.read(base.BUNDLE) == text
    box.put("/usr/sbin/update-ca-certificates")
    box.put("/usr/local/share/ca-certificates/other.crt", "of somebody else")
    assert box.converge(monkeypatch, NodeBase, ca_certificates=[]) == ["/usr/sbin/update-ca-certificates --fresh"]
    assert (base.authorities_in_force(box), box.read("/usr/local/share/ca-certificates/other.crt")) == (
        {},
        "of somebody else",
    )


@pytest.mark.parametrize(
    ("arguments", "place"),
    [
        ({"proxy": "http://a:canary@proxy"}, "proxy"),
        ({"proxy": 'http://proxy"; x'}, "proxy"),
        ({"proxy": "proxy:3128"}, "proxy"),
        ({"proxy": "http://proxy", "proxy_password": "canary"}, "proxy_username"),
        ({"proxy": "http://proxy", "proxy_exceptions": ["*.example.org"]}, "proxy_exceptions"),
        ({"ca_certificates": ["site.pem"]}, "ca_certificates[0]"),
        ({"ca_certificates": ["-----BEGIN PRIVATE KEY-----canary"]}, "ca_certificates[0]"),
    ],
)
def test_wrong_values_change_nothing(box, monkeypatch, arguments, place):
    result = box.module(monkeypatch, NodeBase, **arguments)
    assert result["failed"] and result["msg"].startswith(f"{place}: ") and "canary" not in result["msg"]
    assert box.files() == {}
