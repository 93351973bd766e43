# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module ceph_rgw, on a node whose commands are listed."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph import rgw
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.modules import ceph_rgw as operation
from ansible_collections.baremetal.proxmox.plugins.module_utils.host import keepalived
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.modules import ceph_rgw
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call, FakeCli
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_packages import APT, DPKG, UPDATE, query

UNIT = "ceph-radosgw@rgw.pve2"
SHOW = "systemctl show --property=Id,Names,LoadState,ActiveState,UnitFileState --"
RESTART = [Call("systemctl daemon-reload"), Call(f"systemctl restart {UNIT}")]
FOLDER = "/var/lib/ceph/radosgw/ceph-rgw.pve2"
LIMITS = f"/etc/systemd/system/{UNIT}.service.d/baremetal-proxmox.conf"
WATCH = [
    "/etc/systemd/system/ceph-radosgw-certificate.path",
    "/etc/systemd/system/ceph-radosgw-certificate.service",
    "/etc/systemd/system/multi-user.target.wants/ceph-radosgw-certificate.path",
]
KEY = "AQsecret=="
# in the network of FakeCli
SHARED = "10.98.0.100"


def show(state: str = "active", unit: str = UNIT, enabled: str = "enabled") -> Call:
    text = f"Id={unit}.service\nLoadState=loaded\nActiveState={state}\nUnitFileState={enabled}\n"
    return Call(f"{SHOW} {unit}.service", stdout=text)


class Node(Machine):
    """C(served): the certificate that the gateway presents, by its name in this test."""

    served: str | None = None

    @property
    def hostname(self) -> str:  # type: ignore[override]
        return "pve2"


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Node:
    found = Node(tmp_path, FakeCli())
    monkeypatch.setattr(operation, "Machine", lambda: found)
    monkeypatch.setattr(operation, "require_root", lambda: None)
    monkeypatch.setattr(rgw, "presented_fingerprint", lambda _host, _port: found.served)
    monkeypatch.setattr(rgw, "fingerprint", lambda text: text or None)
    monkeypatch.setattr(keepalived, "UNDECIDED", 0)
    monkeypatch.setattr(keepalived, "_answers", lambda _address, _port: True)
    (tmp_path / "etc/pve/nodes/pve2").mkdir(parents=True)
    (tmp_path / "etc/pve/nodes/pve2/pve-ssl.pem").write_text("first")
    (tmp_path / "etc/pve/ceph.conf").write_text("[global]\n\tmon_host = 10.97.0.11 10.97.0.12\n")
    return found


def run(node: Node, monkeypatch: Any, *calls: Call, **arguments: Any) -> dict[str, Any]:
    """The result, once exactly these commands have run."""
    assert isinstance(node.cli, FakeCli)
    node.cli.expected = list(calls)
    result = run_module(monkeypatch, lambda _connect: ceph_rgw.main(), arguments)
    assert node.cli.expected == []
    assert KEY not in str(result)
    return result


def serve(node: Node, certificate: str) -> Any:
    return lambda: setattr(node, "served", certificate)


def create(node: Node, monkeypatch: Any) -> dict[str, Any]:
    calls = [
        Call(DPKG),
        query("radosgw"),
        Call(UPDATE),
        Call(f"{APT} install --no-install-recommends radosgw", stdout="0 upgraded, 1 newly installed, 0 to remove"),
        Call(f"chown -R ceph:ceph {node.path(FOLDER)}"),
        show("inactive", enabled="disabled"),
        RESTART[0],
        Call(RESTART[1].argv, effect=serve(node, "first")),
        Call(f"systemctl enable --now {UNIT}"),
        Call("systemctl restart ceph-radosgw-certificate.path"),
        show(),
    ]
    return run(node, monkeypatch, *calls, ceph_key=KEY)


def test_a_gateway(node: Node, monkeypatch: Any) -> None:
    checked = [query("radosgw"), show("inactive", enabled="disabled")]
    predicted = run(node, monkeypatch, *checked, _ansible_check_mode=True)
    assert not node.path("/etc/ceph").exists()
    made = create(node, monkeypatch)
    # it repeats the options, and only the second run has a key
    del made["invocation"], predicted["invocation"]
    assert made == predicted
    assert (made["changed"], made["files"]) == (True, [rgw.CONF, LIMITS, *WATCH])
    assert "PathChanged=/etc/pve/nodes/pve2/pve-ssl.key\n" in (node.read(WATCH[0]) or "")
    keyring = node.path(f"{FOLDER}/keyring")
    assert (keyring.read_text(), keyring.stat().st_mode & 0o777) == (f"[client.rgw.pve2]\n\tkey = {KEY}\n", 0o600)
    text = node.read(rgw.CONF) or ""
    assert "[global]\n\tmon_host = 10.97.0.11 10.97.0.12\n" in text
    assert (
        "[client.rgw.pve2]\n\trgw_frontends = beast ssl_port=7480 ssl_certificate=/etc/pve/nodes/pve2/pve-ssl.pem"
        in text
    )
    assert "rgw_max_concurrent_requests = 128\n" in text
    assert "CEPH_CONF=/etc/ceph/rgw.conf\nMemoryMax=2147483648\n" in (node.read(LIMITS) or "")
    again = run(node, monkeypatch, Call(DPKG), query("radosgw", "radosgw"), show())
    assert (again["changed"], again["diff"][1:]) == (False, [])


def test_a_new_certificate_of_the_node(node: Node, monkeypatch: Any) -> None:
    create(node, monkeypatch)
    node.path("/etc/pve/nodes/pve2/pve-ssl.pem").write_text("second")
    restarted = Call(RESTART[1].argv, effect=serve(node, "second"))
    calls = [Call(DPKG), query("radosgw", "radosgw"), show(), RESTART[0], restarted, show()]
    result = run(node, monkeypatch, *calls)
    assert (result["changed"], result["done"]) == (True, ["restart the object gateway"])


def test_a_gateway_that_does_not_start(node: Node, monkeypatch: Any) -> None:
    create(node, monkeypatch)
    node.served = None
    reset = Call(f"systemctl reset-failed {UNIT}")
    calls = [Call(DPKG), query("radosgw", "radosgw"), show("failed"), RESTART[0], reset, RESTART[1], show("failed")]
    result = run(node, monkeypatch, *calls)
    assert result["msg"].startswith(f"{UNIT} fails as soon as it starts. See 'journalctl -u {UNIT}'")


def test_a_shared_address(node: Node, monkeypatch: Any) -> None:
    create(node, monkeypatch)
    names = ["radosgw", "keepalived"]
    checked = [Call(DPKG), query(" ".join(names), *names), show(), show(unit="keepalived")]
    reload = [RESTART[0], Call("systemctl reload-or-restart keepalived")]
    result = run(node, monkeypatch, *checked, *reload, show(), address=SHARED)
    assert (result["changed"], result["shared"]) == (True, False)
    text = node.read(keepalived.CONF) or ""
    assert f"is-active {UNIT}" in text
    assert "interface eth0\n    virtual_router_id 100\n" in text
    assert run(node, monkeypatch, *checked, address=SHARED)["changed"] is False
    # and no longer
    calls = [Call(DPKG), query("radosgw", "radosgw"), show(), Call("systemctl disable --now keepalived"), show()]
    assert run(node, monkeypatch, *calls)["changed"] is True
    assert node.read(keepalived.CONF) is None


def test_a_removal(node: Node, monkeypatch: Any) -> None:
    create(node, monkeypatch)
    stop = Call("systemctl stop ceph-radosgw-certificate.path")
    calls = [show(), Call(f"systemctl disable --now {UNIT}"), stop, RESTART[0]]
    assert run(node, monkeypatch, *calls, state="absent")["changed"] is True
    assert [node.lstat(path) for path in (rgw.CONF, LIMITS, FOLDER, *WATCH)] == [None] * 6
    assert run(node, monkeypatch, show("inactive", enabled="disabled"), state="absent")["changed"] is False


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ({}, "ceph_key: required, because this machine does not have the key of client.rgw.pve2 yet."),
        ({"ceph_key": KEY, "memory": "much"}, "memory: expected a size such as 2G, found 'much'. Nothing was changed."),
        (
            {"ceph_key": KEY, "name": "a b"},
            "name: expected letters, digits and inner hyphens, found 'a b'. Nothing was changed.",
        ),
        (
            {"ceph_key": KEY, "address": "192.0.2.1"},
            "address: this machine has no address in the network of 192.0.2.1.",
        ),
        (
            {"ceph_key": KEY, "address": "fd00::1"},
            "address: expected an IPv4 address without a prefix, found 'fd00::1'. Nothing was changed.",
        ),
    ],
    ids=["key", "memory", "name", "address", "IPv6"],
)
def test_bad_options(node: Node, monkeypatch: Any, given: dict[str, Any], message: str) -> None:
    assert run(node, monkeypatch, **given)["msg"] == message
    assert not node.path("/etc/ceph").exists()


def test_a_keepalived_of_somebody_else(node: Node, monkeypatch: Any) -> None:
    node.path(keepalived.CONF).parent.mkdir(parents=True)
    node.path(keepalived.CONF).write_text("vrrp_instance web {}\n")
    result = run(node, monkeypatch, ceph_key=KEY, address=SHARED)
    assert result["msg"] == f"address: {keepalived.CONF} exists, and is not of this gateway."
