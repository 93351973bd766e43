# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A stand-in node and a stand-in backup server on a port of localhost, with their files in one directory."""

import json
import os
import sys
import threading
from pathlib import Path

import pbs_certificate
import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import permission_cache
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import commands
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn

from pbsstandin import acl, certificate, server  # isort: skip

TOKEN = "site@pbs!pve"
GRANTS = [{"path": "/datastore/store1/site", "ugid": who, "roleid": "DatastoreBackup"} for who in ("site@pbs", TOKEN)]


class Pair:
    """The token has no permissions yet. C(definition): of a storage that uses it."""

    def __init__(self, root, monkeypatch):
        self.root, self.machine = root, Machine(root)
        self.pbs, self.node = BackupStandIn(root, monkeypatch, "4.2"), StandIn(root, monkeypatch, "9.2")
        pbs_certificate.provide(monkeypatch)
        monkeypatch.setattr(acl, "CACHE", acl.Cache())
        monkeypatch.setattr(permission_cache, "SECONDS", 3)
        monkeypatch.setenv("PVE_STANDIN_UNAUTHORIZED_DELAY", "0")
        self.server = server.create(0, "127.0.0.1")
        self.pbs.call("POST", "/config/datastore", name="store1", path="/srv/store1")
        self.pbs.call("POST", "/admin/datastore/store1/namespace", name="site")
        self.pbs.call("POST", "/access/users", userid="site@pbs")
        self.definition = {
            "storage": "pbs",
            "type": "pbs",
            "server": "127.0.0.1",
            "port": self.server.server_address[1],
            "datastore": "store1",
            "namespace": "site",
            "username": TOKEN,
            "password": self.pbs.call("POST", "/access/users/site@pbs/token/pve")["value"],
            "fingerprint": certificate.fingerprint(),
        }
        client = root / "usr/bin/proxmox-backup-client"
        client.parent.mkdir(parents=True)
        client.write_text(
            f"#!{sys.executable}\nimport sys\nsys.path.insert(0, {json.dumps(str(Path(acl.__file__).parents[1]))})\n"
            "from pvestandin.pbsclient.command import main\nsys.exit(main())\n"
        )
        client.chmod(0o755)
        monkeypatch.setitem(commands.ENVIRONMENT, "PATH", f"{client.parent}:{os.environ['PATH']}")
        monkeypatch.setitem(commands.ENVIRONMENT, "HOME", str(root))

    def cache(self, seconds):
        acl.CACHE.seconds = seconds

    def grant(self):
        for one in GRANTS:
            self.pbs.call("PUT", "/access/acl", path=one["path"], role=one["roleid"], auth_id=one["ugid"])


@pytest.fixture(name="pair")
def fixture_pair(tmp_path, monkeypatch):
    pair = Pair(tmp_path, monkeypatch)
    thread = threading.Thread(target=pair.server.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True)
    thread.start()
    yield pair
    pair.server.shutdown()
    pair.server.server_close()
    thread.join()
