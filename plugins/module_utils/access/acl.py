# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The access control list (PVE/API2/ACL.pm).

There is one entry for each path, user (or group, or token) and role. PUT creates, changes and removes entries. Removing an
entry that does not exist succeeds. Removing one of a user or group that no longer exists fails, although it is listed.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..core.findings import Finding
from ..definitions.kinds import BOOL, STR, Kind
from ..definitions.resource import Field, Item, Reference
from .common import ACL, NAME, ROOT, TOKEN, USER, AccessResource, Held, caller, kind
from .directories import Directories
from .tokens import Token
from .users import Group, Role, User

# check_path in PVE/AccessControl.pm. What is allowed below them grows with every release.
_REVOKED = (
    "a sync revokes them when their user or group leaves the directory, and the inventory would grant them again. The state"
    " overridden removes those that are not listed"
)
_TOPS = "access|mapping|nodes|pool|sdn|storage|vms"


def _read_path(value: Any) -> str:
    """As normalize_path in PVE/AccessControl.pm."""
    return "/" + re.sub(r"/+", "/", STR.read(value)).strip("/")


PATH = Kind("ACL path", _read_path, str)


class AclEntry(Held):
    """What ACL entries of Proxmox VE and of Proxmox Backup Server have in common."""

    name = "ACL entry"
    plural = "ACL entries"
    essentials = None
    path = ACL
    reported = ("type", "ugid_type", "held", "directory")
    fields = (
        Field("propagate", "The entry also applies to everything below the path.", BOOL, default=True, resets=True),
    )

    def check(self, item: Item) -> Iterable[Finding]:
        if item["ugid"] == ROOT:
            yield Finding("ugid", f"{ROOT} always has all permissions, so Proxmox stores no entries for it")

    def summary(self, change: Any) -> str:
        item = self.head(change.key, None)
        grant = f"the role {item[self.key.option]} on {item['path']}"
        if change.action == "create":
            reach = "and below" if change.to_set.get("propagate", True) else "only"
            return f"{item['ugid']} gets {grant} {reach}"
        return f"{item['ugid']} loses {grant}" if change.action == "delete" else ""

    def parameters(self, item: Item) -> dict[str, Any]:
        """What says which entry it is."""
        raise NotImplementedError

    def write(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        entry = self.parameters(self.head(change.key, None))
        api.put(self.path, **entry, **({"delete": True} if change.action == "delete" else form))


class Acl(AclEntry, AccessResource):
    module = "acl"
    only_settings = True
    variable = "pve_access_acls"
    peers = ("pve_acls",)
    description = ("Grants roles to users, groups and API tokens on paths, and revokes them.",)
    notes = (
        "C(root@pam) has all permissions without any entry.",
        "Entries of the user in O(api_token_id) or O(api_user), and of the groups of that user, cannot be removed.",
    )
    examples = """
- name: Let operators see everything and use the guests of one pool
  baremetal.proxmox.acl:
    config:
      - {path: /, ugid: operators, roleid: PVEAuditor}
      - {path: /pool/prod, ugid: operators, roleid: PVEVMUser}
      - {path: /, ugid: 'terraform@pve!rack1', roleid: PVEAdmin}
"""

    key = Field("roleid", "Role to grant.", refers=Role)
    scope = (
        Field(
            "path",
            "Path such as V(/), V(/vms/100), V(/storage/local), V(/pool/prod) or V(/sdn/zones/z1).",
            PATH,
            pattern=rf"/|/(?:{_TOPS})(?:/[A-Za-z0-9._-]+)*",
            meaning=f"/ or a path below /{_TOPS.replace('|', ', /')}",
        ),
        Field(
            "ugid",
            "User (V(alice@pve)), group (V(operators)) or API token (V(terraform@pve!rack1)).",
            # which in turn comes after users and groups
            refers=Token,
            pattern=rf"{TOKEN}|{USER}|{NAME}",
            meaning="a user, a group, or a token such as alice@pve!deploy",
        ),
    )

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        names, directories = caller(api).names, Directories(api)
        for row in api.get(self.path):
            held = {"held": "this connection gets its permissions from it"} if row["ugid"] in names else {}
            # a cluster that is rebuilt without a NoAccess would grant more
            revocable = row["roleid"] != "NoAccess" and directories.revokes(row["ugid"])
            yield {**row, **held, **({"directory": _REVOKED} if revocable else {})}

    def references(self, item: Item) -> Iterator[Reference]:
        if "ugid" in item:
            yield Reference("roleid", Role, item["roleid"])
            yield Reference("ugid", {"user": User, "group": Group, "token": Token}[kind(item["ugid"])], item["ugid"])

    def parameters(self, item: Item) -> dict[str, Any]:
        return {"path": item["path"], "roles": item["roleid"], f"{kind(item['ugid'])}s": item["ugid"]}

    def explain(self, item: Item, reason: str) -> str | None:
        if "invalid ACL path" in reason:
            return "This version of Proxmox VE does not know the path."
        if "does not exist" in reason and item:
            return f"Proxmox only changes entries of existing users and groups. 'pveum acl list' shows those of {item['ugid']}."
        return super().explain(item, reason)
