"""domains.cfg: the realms, with pam and pve there in any case (PVE/Auth/)."""

from __future__ import annotations

from . import paths, pvefiles, schema
from .errors import Failure
from .section import FIXED_OPTIONAL, OPTIONAL, REQUIRED, Option, SectionConfig, Sections
from .text import decode_text, encode_text, truth

FILE = "domains.cfg"
BUILT_IN = {"pam": "Linux PAM standard authentication", "pve": "Proxmox VE authentication server"}

_PLAIN = "default comment tfa"
_DIRECTORY = (
    f"{_PLAIN} server2 bind_dn password port secure sslversion verify capath cert certkey filter "
    "sync_attributes user_classes group_dn group_name_attr group_filter group_classes sync-defaults-options "
    "mode case-sensitive"
)
_TYPES = {
    "pam": ("", _PLAIN),
    "pve": ("", _PLAIN),
    "ldap": ("server1 base_dn user_attr", _DIRECTORY),
    "ad": ("server1 domain", f"{_DIRECTORY} base_dn user_attr"),
    "openid": (
        "issuer-url client-id",
        "client-key autocreate groups-claim groups-autocreate groups-overwrite prompt "
        "scopes acr-values default comment query-userinfo",
    ),
}


def section_config() -> SectionConfig:
    types: dict[str, dict[str, Option]] = {
        name: {**dict.fromkeys(required.split(), REQUIRED), **dict.fromkeys(optional.split(), OPTIONAL)}
        for name, (required, optional) in _TYPES.items()
    }
    types["openid"]["username-claim"] = FIXED_OPTIONAL
    if paths.release()[0] >= 9:
        types["openid"]["audiences"] = OPTIONAL
    return SectionConfig(types, schema.description("POST", "/access/domains")["params"])


def read() -> Sections:
    sections = section_config().parse(pvefiles.read(FILE), FILE)
    default_seen = False
    for section in sections.ids.values():
        if section.get("comment"):
            section["comment"] = decode_text(section["comment"])
        if truth(section.get("default")) and default_seen:
            del section["default"]
        default_seen = default_seen or truth(section.get("default"))
    for name, comment in BUILT_IN.items():
        # the API shows this of Perl's, where the file does not have the realm
        section = sections.ids.setdefault(name, {"plugin": f"PVE::Auth::{name.upper()}"})
        section["type"] = name
        section.setdefault("comment", comment)
    return sections


def write(sections: Sections) -> None:
    encoded = {
        name: {**section, **({"comment": encode_text(section["comment"])} if section.get("comment") else {})}
        for name, section in sections.ids.items()
    }
    pvefiles.write(FILE, section_config().write(Sections(encoded)))


def known_kind(realm: str) -> str | None:
    section = read().ids.get(realm)
    return section["type"] if section else None


def kind(realm: str) -> str:
    """The type of a realm."""
    found = known_kind(realm)
    if found is None:
        raise Failure(f"auth domain '{realm}' does not exist")
    return found
