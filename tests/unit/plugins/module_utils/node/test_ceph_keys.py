# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Wherever an old storage library rejects a key of Ceph, the message names upgrade.yml."""

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import status
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import ceph_keys
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources.filesystems import CephFs
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources.pools import CephPool
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage


@pytest.mark.parametrize("resource", [Storage, CephPool, CephFs])
@pytest.mark.parametrize("kind", ["rbd", "cephfs"])
def test_failed_write(resource, kind):
    assert "upgrade.yml" in resource().explain({}, f"Not a proper {kind} authentication file: /etc/pve/priv/ceph/a")
    assert resource().explain({}, "timeout") is None


@pytest.mark.parametrize(
    ("key", "library", "rejected"),
    [("AgA=", "9.1.8", True), ("AQ==", "9.1.7", False), ("AgA=", "9.1.9", False), ("AgA=", "9.1.10", False)],
)
def test_existing_cluster_and_inactive_storages(monkeypatch, key, library, rejected):
    keyring = f"[client.admin]\n\tkey = {key}\n"
    files = {"ceph.client.admin.keyring": keyring, "ceph/a.keyring": keyring, "ceph/a.secret": f"{key}\n"}
    machine = SimpleNamespace(
        hostname="pve1",
        has_proxmox=True,
        certificate=lambda node: None,
        read=lambda path: files.get(path.removeprefix("/etc/pve/priv/")),
        packages=lambda names: {"libpve-storage-perl": library},
    )
    assert ceph_keys.rejected(machine) is rejected
    rows = [{"storage": "a", "type": kind, "enabled": 1} for kind in ("rbd", "cephfs", "nfs")]
    monkeypatch.setattr(status, "local_session", lambda: None)
    monkeypatch.setattr(status, "Client", lambda *_, **__: {"/storage": [], "/nodes/pve1/storage": rows})
    found = status.read_status(machine, {"storage": status.READERS["storage"]})["storage"]
    assert ["upgrade.yml" in one["error"] for one in found] == [rejected, rejected, False]


@pytest.mark.parametrize(
    ("key", "kernel", "container", "blamed"),
    [
        ("AgA=", "6.17.2-1-pve", False, True),
        ("AQ==", "6.17.2-1-pve", False, False),
        ("AgA=", "6.1.0-9-amd64", True, False),
        ("AgA=", "7.0.2-1-pve", False, False),
        ("AgA=", "10.1.0-1-pve", False, False),
    ],
)
def test_an_old_kernel_explains_an_inactive_cephfs(key, kernel, container, blamed):
    files = {"/etc/pve/priv/ceph/a.secret": f"{key}\n", "/proc/sys/kernel/osrelease": f"{kernel}\n"}
    machine = SimpleNamespace(read=files.get, container=lambda: container, packages=dict.fromkeys)
    assert (kernel in str(ceph_keys.storage_error(machine, "a", "cephfs"))) is blamed
