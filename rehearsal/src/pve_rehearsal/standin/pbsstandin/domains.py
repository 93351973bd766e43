"""Realms: pam and pbs are always there, others stand in domains.cfg (pbs-config/src/domains.rs)."""

from __future__ import annotations

import json
from typing import Any

from . import files
from .errors import refused
from .sections import SectionFile, Sections, created_by

_KINDS = {kind: created_by(f"/config/access/{kind}", "realm", "password") for kind in ("ad", "ldap", "openid")}
_OF_BUILT_IN = {name: _KINDS["ldap"][name] for name in ("comment", "default")}
FILE = SectionFile("domains.cfg", "domains", {**_KINDS, "pam": _OF_BUILT_IN, "pbs": _OF_BUILT_IN})
_BUILT_IN = {"pam": "Linux PAM standard authentication", "pbs": "Proxmox Backup authentication server"}


def read() -> Sections:
    found = FILE.read()
    for realm, comment in _BUILT_IN.items():
        if realm not in found.items:
            found.set(realm, realm, {"comment": comment})
    return found


def kind(realm: str) -> str:
    """The type of a realm that has to be there."""
    known = read().items
    if realm not in known:
        raise refused(f"unknown realm '{realm}'")
    return known[realm][0]


def listing() -> list[dict[str, Any]]:
    return [
        {
            "realm": realm,
            "type": found,
            **{key: data[key] for key in ("comment", "default") if key in data},
        }
        for realm, (found, data) in read().items.items()
    ]


def store_bind_password(realm: str, password: str | None) -> None:
    """None removes it (src/auth_helpers.rs)."""
    with files.lock("ldap-passwords"):
        known = files.read_json("ldap_passwords.json")
        known.pop(realm, None)
        if password is not None:
            known[realm] = password
        files.write_secret("ldap_passwords.json", json.dumps(known, indent=2))
