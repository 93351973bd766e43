"""What only the daemons do: cache permissions (cached_user_info.rs), and make the first certificate (src/config/mod.rs)."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from pbsstandin import acl, server
from pbsstandin.cli import proxmox_backup_api
from pvestandin.errors import ApiError

GRANT = {"path": "/datastore", "role": "DatastoreAudit", "auth_id": "ann@pbs"}


def test_acl_changes_take_effect_late(pbs, monkeypatch):
    clock = SimpleNamespace(now=0)
    monkeypatch.setattr(acl, "time", SimpleNamespace(monotonic=lambda: clock.now))
    monkeypatch.setattr(acl, "CACHE", acl.Cache(5))
    pbs.write("datastore.cfg", "datastore: store1\n\tpath /srv/store1\n")
    pbs.call("POST", "/access/users", userid="ann@pbs")

    def sees(at):
        clock.now = at
        return bool(pbs.call("GET", "/admin/datastore", user="ann@pbs"))

    pbs.call("PUT", "/access/acl", **GRANT)
    assert len(pbs.call("GET", "/access/acl")) == 1
    assert (sees(4), sees(5)) == (False, True)
    pbs.call("PUT", "/access/acl", delete="1", **GRANT)
    assert (sees(9), sees(10)) == (True, False)


def test_first_start_needs_resolv_conf(pbs, capsys):
    (pbs.root / "etc/resolv.conf").unlink()
    server.prepare(daemon=False)
    with pytest.raises(ApiError, match=r"resolv\.conf"):
        server.prepare()
    assert proxmox_backup_api.main() == 255
    assert 'unable to read "/etc/resolv.conf"' in capsys.readouterr().err
    (pbs.etc / "proxy.pem").touch()
    (pbs.etc / "proxy.key").touch()
    server.prepare()
