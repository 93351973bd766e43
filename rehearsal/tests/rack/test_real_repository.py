"""Racks that cannot use RACK_PROXMOX_REPOSITORY refuse it before they build anything."""

from __future__ import annotations

import pytest
from pve_rehearsal.rack import host
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import parse_spec

CEPH = {"defaults": {"disks": [{"size": "10G"}, {"size": "10G"}]}}
ACCEPTED = "the checks have passed"


@pytest.mark.parametrize(
    ("url", "description", "message"),
    [
        ("file:///mirror", {"backend": "metal", "installed": True}, "come with the stand-in installed"),
        ("file:///mirror", CEPH, "containers have neither"),
        ("file:///mirror/debian/pve/", {}, "is not the root of the server"),
        ("file:///mirror", {}, ACCEPTED),
        ("file:///mirror", {"backend": "metal", **CEPH}, ACCEPTED),
        ("", {"backend": "metal", "installed": True}, ACCEPTED),
        ("", CEPH, ACCEPTED),
    ],
)
def test_unsuitable_rack_is_refused(monkeypatch, url, description, message):
    def stop():
        raise RackError(ACCEPTED)

    monkeypatch.setattr(host, "check_root", stop)
    monkeypatch.setenv("RACK_PROXMOX_REPOSITORY", url)
    monkeypatch.delenv("RACK_BACKEND", raising=False)
    with pytest.raises(RackError, match=message):
        Rack.bring_up(parse_spec(description, "lab.yml", name="lab"))
