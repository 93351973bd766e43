# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module bmc over IPMI. The session is a fake, which limits the pieces of FRU data as OpenIPMI's simulator does."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.modules import bmc as module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

KEEP, ON, RESET = (8, 3, 8), (2, 1), (2, 3)


def fru(serial, maker="Acme"):
    fields = b"".join(bytes([0xC0 | len(text)]) + text.encode() for text in (maker, "R1", "", "", serial, "", ""))
    return bytes([1, 0, 0, 0, 1, 0, 0, 254, 1, 8, 0]) + (fields + b"\xc1").ljust(61, b"\0")


class Session:
    def __init__(self, monkeypatch):
        self.monkeypatch, self.writes, self.logins, self.logouts = monkeypatch, [], [], 0
        self.fru, self.on, self.flags, self.greeting = fru("QK83A1  "), 0, (0, 0), {"success": True}

    def __call__(self, bmc, port, onlogon, **_login):
        self.logins.append((bmc, port))
        onlogon(self.greeting)
        return self

    def wait_for_rsp(self, timeout):
        """Every answer is immediate."""

    def logout(self):
        self.logouts += 1

    def raw_command(self, command, data, **_options):
        if command == 0x10:
            return {"data": [len(self.fru), 0, 0]} if self.fru else {"error": "Invalid command"}
        if command == 0x11:
            _device, start, _high, count = data
            return {"data": [count, *self.fru[start : start + count]]} if count <= 32 else {"error": "Too long"}
        if command in (1, 9):
            return {"data": [self.on, 0, 0] if command == 1 else [1, 5, *self.flags]}
        self.writes.append((command, *data))
        if command == 2:
            self.on = data[0] & 1
        elif data[0] == 5:
            self.flags = data[1:]
        return {"data": []}

    def run(self, **options):
        self.writes.clear()
        login = {"address": "bmc.invalid", "protocol": "ipmi", "username": "admin", "password": "bmc-secret"}
        return run_module(self.monkeypatch, lambda _connect: module.main(), login | options)


@pytest.fixture
def bmc(monkeypatch):
    session = Session(monkeypatch)
    monkeypatch.setattr("pyghmi.ipmi.command.session.Session", session)
    return session


def test_a_machine_boots_from_the_network_once(bmc):
    options = {"serial": "QK83A1", "boot": "pxe", "power": "on", "eject": True}
    assert bmc.run(_ansible_check_mode=True, **options)["changed"] and bmc.writes == []
    assert bmc.run(**options)["identified"]
    assert bmc.writes == [KEEP, (8, 5, 0xA0, 4, 0, 0, 0), ON]
    assert not bmc.run(**options)["changed"]
    assert bmc.run(boot_mode="bios", **options)["changed"]
    assert bmc.writes == [KEEP, (8, 5, 0x80, 4, 0, 0, 0)]
    assert (bmc.logins, bmc.logouts) == ([("bmc.invalid", 623)] * 4, 4)


@pytest.mark.parametrize(("maker", "number"), [("Acme", 8), ("Supermicro", 0x24)])
def test_a_persistent_device_is_replaced(bmc, maker, number):
    bmc.fru, bmc.flags = fru("QK83A1", maker), (0xE0, number)
    bmc.run(boot="disk")
    assert bmc.writes == [KEEP, (8, 5, 0xA0, number, 0, 0, 0)]


@pytest.mark.parametrize("data", [b"", b"\xff" * 64, fru("QK83A1")[:14]])
def test_unreadable_fru_data_identify_nothing(bmc, data):
    bmc.fru = data
    assert "found none" in bmc.run(reset=True, serial="QK83A1")["msg"] and bmc.writes == []
    bmc.run(reset=True, address="[2001:db8::7]:6230")
    assert (bmc.writes, bmc.logins[-1]) == ([RESET], ("2001:db8::7", 6230))


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"media": "https://images.invalid/a.iso"}, "pve_install_method: pxe"),
        ({"boot": "http"}, "IPMI has no boot device http"),
        ({"serial": "QK83A2"}, "belongs to another machine"),
        ({"require_identity": True, "mac": "02:00:00:aa:bb:0c"}, "may belong to another machine"),
        ({"password": "canary-" * 3}, "at most 20 bytes"),
        ({"address": "bmc.invalid:70000"}, "address: expected"),
    ],
)
def test_a_refusal_leaves_the_power_on(bmc, options, words):
    bmc.on = 1
    assert words in bmc.run(power="off", **options)["msg"]
    assert bmc.writes == []


@pytest.mark.parametrize(
    ("error", "words"), [("timeout", "UDP port 623"), ("Incorrect password provided", "refuses the login")]
)
def test_a_failed_login_is_explained(bmc, error, words):
    bmc.greeting = {"error": error}
    assert words in bmc.run()["msg"]
