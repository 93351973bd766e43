# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module guest_restore with an encrypted storage on a backup server."""

from __future__ import annotations

import json
import os

import backup_rig
import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import on_cluster as flow
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.modules.guest_restore import GuestRestore
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

DISK = "guests:110/vm-110-disk-0.raw"
REPLACE = {"allow_replace": ["110 web"]}


class Transport:
    def __init__(self, site):
        self.site, self.writes = site, []

    def send(self, method, path, params, timeout):
        self.writes += [] if method == "GET" else [(method, path)]
        status, reason, body = self.site.call(method, path, dict(params))
        if status >= 400:
            raise ApiError(status, method, path, body.get("message") or reason, body.get("errors"))
        return body["data"]

    def close(self):
        pass


@pytest.fixture(name="site")
def fixture_site(tmp_path, monkeypatch):
    with backup_rig.running(tmp_path) as site:
        monkeypatch.setattr(flow, "Machine", lambda: Machine(site.root("pve1")))
        monkeypatch.setattr(Machine, "require_pmxcfs", lambda _machine: None)
        monkeypatch.setattr(os, "geteuid", lambda: 0)
        site.transport = Transport(site)

        def start(connect):
            GuestRestore(connect).run()

        site.restore = lambda **options: run_module(
            monkeypatch, start, {"guests": [{"vmid": 110}], **options}, transport=site.transport
        )
        (site.pve / "nodes/pve1/qemu-server").mkdir(exist_ok=True)
        (site.pve / "nodes/pve1/qemu-server/110.conf").write_text(f"name: web\nscsi0: {DISK},size=1M\n")
        site.saved = os.urandom(2**20)
        site.disk(DISK).write_bytes(site.saved)
        site.task("POST", "/nodes/pve1/vzdump", {"vmid": 110, "storage": "pbs"})
        site.disk(DISK).write_bytes(b"later")
        yield site


def unchanged(site):
    guests = [row["vmid"] for row in site.data("GET", "/cluster/resources", {"type": "vm"})]
    return guests == [110] and [one.read_bytes() for one in site.root("pve1").glob("srv/*/images/*/*")] == [b"later"]


def test_wrong_missing_and_right_key(site):
    key = (site.pve / "priv/storage/pbs.enc").read_text()
    site.data("PUT", "/storage/pbs", {"encryption-key": "autogen"})
    needed = json.loads(key)["fingerprint"][:23]
    assert f"it is encrypted with the key {needed}, but the storage pbs has" in site.restore(**REPLACE)["msg"]
    site.data("PUT", "/storage/pbs", {"delete": "encryption-key"})
    assert "it is encrypted, and the storage pbs has no key" in site.restore(**REPLACE)["msg"]
    assert site.transport.writes == [] and unchanged(site)
    site.data("PUT", "/storage/pbs", {"encryption-key": key})
    assert site.restore(**REPLACE)["changed"]
    assert site.disk(DISK).read_bytes() == site.saved


def test_damaged_backup_and_unreachable_server(site):
    (row,) = site.data("GET", "/nodes/pve1/storage/pbs/content")
    site.damage(row["volid"])
    assert "failed, and the guest is unchanged" in site.restore(**REPLACE)["msg"]
    assert unchanged(site)
    site.stop_server()
    site.transport.writes.clear()
    assert "the backups on pbs cannot be listed from pve1" in site.restore(**REPLACE)["msg"]
    assert site.transport.writes == [] and unchanged(site)
