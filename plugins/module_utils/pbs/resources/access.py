# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Users, API tokens and ACL entries of a backup server (src/api2/access/{user,acl}.rs, pbs-config/src/acl.rs).

There are no groups, and roles cannot be defined. API tokens always have separate privileges.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ...access.acl import PATH, AclEntry
from ...access.common import ACL, EXPIRE, ROOT, Held, is_disabled, split_token
from ...access.tokens import SECRET, ApiToken, Keep
from ...api.connection import Api
from ...backups import mirrors
from ...core.effects import INTERRUPTS
from ...core.findings import Finding, missing
from ...definitions.changes import Change, refuse
from ...definitions.kinds import BOOL
from ...definitions.resource import Field, Item, Reference
from ...resources.relations import losses, prediction
from ...resources.secrets.places import USER_PASSWORD
from . import permissions
from .common import AUTHID, COMMENT, SAFE, USERID, BackupServerResource
from .contents import snapshots
from .datastores import Datastore
from .jobs import SyncJob, read_writers

# check_acl_path in acl.rs. What is allowed below them grows with every release.
_TOPS = "access|datastore|remote|system|tape"
# Since then, a token can be regenerated, is removed with its user, and takes its ACL entries along
_TOKEN_CLEANUP = (3, 3, 7)
_PERSONAL: dict[str, Any] = {"pattern": r"|.{2,64}", "meaning": "2 to 64 characters"}


class User(Held, BackupServerResource):
    name = "user"
    plural = "users"
    module = "pbs_user"
    removal = "its password, second factors, tokens and ACL entries are lost"
    variable = "pbs_server_users"
    essentials = {"enable": ("enabled", "disabled"), "email": "email {}"}
    description = ("Creates, changes and removes users of a Proxmox Backup Server.",)
    notes = (
        "C(root@pam) and the user of the connection cannot be removed.",
        "Removing a user also removes its API tokens and ACL entries. To find the entries, the connection needs C(Sys.Audit)"
        " on C(/access/acl).",
    )
    examples = """
- name: Create a user for the backups of a cluster
  baremetal.proxmox.pbs_user:
    config:
      - {userid: backup@pbs, comment: Backups of rack 1}
"""

    path = "/access/users"
    reported = ("tokens", "tfa-locked-until", "totp-locked", "held")
    key = Field(
        "userid",
        "Name and realm of the user, such as V(backup@pbs).",
        **USERID,
    )
    fields = (
        COMMENT,
        Field("enable", "Allow the user to log in.", BOOL, default=True),
        EXPIRE,
        Field("firstname", "First name.", **_PERSONAL),
        Field("lastname", "Last name.", **_PERSONAL),
        Field("email", "Email address for notifications.", **_PERSONAL),
        Field(
            "password",
            "Password, 8 to 64 characters. Only for users in the C(pbs) realm.",
            secret=True,
            stored=USER_PASSWORD,
        ),
    )
    protected = frozenset({ROOT})
    fresh = ({"userid": ROOT, "comment": "Superuser"},)
    undeletable = {"enable": "1", "expire": "0"}

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        if is_disabled(change):
            yield INTERRUPTS

    def has_secret(self, secret: Field, item: Item, row: Mapping[str, Any]) -> bool:
        """Existing users keep theirs."""
        return False

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        for row in api.get(self.path):
            own = row["userid"] == permissions.owner(api.user)
            yield {**row, **({"held": "this connection authenticates as this user"} if own else {})}

    def prepare(self, values: Item, present: Item | None) -> Item:
        # a password cannot be removed
        return {option: value for option, value in values.items() if option != "password" or value is not None}

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in changes:
            expired = 0 < (change.to_set.get("expire") or 0) <= time.time()
            if change.key == permissions.owner(api.user) and (expired or change.to_set.get("enable") is False):
                option = "expire" if expired else "enable"
                yield change.finding(option, "this connection authenticates as this user and would lose access")
            if "password" not in change.to_set:
                continue
            if not change.key.endswith("@pbs"):
                # create_user in src/api2/access/user.rs hands it to the realm
                hint = "It would replace that of the Linux account" if change.key.endswith("@pam") else ""
                yield change.finding("password", "can only be changed in the realm pbs", hint)
            elif change.action == "update" and permissions.owner(api.user) != api.user:
                hint = "Run this on the server, or set api_password"
                yield change.finding("password", "an API token cannot change passwords", hint)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        """The update of a user accepts a password, and ignores it."""
        password = form.pop("password", None)
        if form or change.to_unset:
            super().update(api, change, form)
        if password is not None:
            own = api.password if api.user != ROOT else None
            api.put("/access/password", userid=change.key, password=password, **{"confirmation-password": own})

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        """The server keeps the ACL entries, which a new user of this name would inherit."""
        for row in api.get(ACL):
            if permissions.owner(row["ugid"]) == change.key:
                api.put(ACL, **Acl().parameters(row), delete=True)
        if api.client.version < _TOKEN_CLEANUP:
            for row in api.get(f"{self.address(change.key)}/token"):
                api.delete(Token().address(row["tokenid"]))
        super().delete(api, change, form)


class Token(ApiToken, BackupServerResource):
    module = "pbs_token"
    removal = "its secret is lost, and its clients can no longer log in"
    variable = "pbs_server_tokens"
    essentials = {
        "enable": ("", "disabled"),
        "expire": ("expires at {} (Unix time)", "never expires"),
        "secret_file": "secret in {}",
    }
    description = (
        "Creates, changes and removes API tokens of a Proxmox Backup Server.",
        "The server returns the secret of a token only once. The module writes it to O(config[].secret_file) or returns it.",
    )
    notes = (
        "RV(secrets) is not masked. Set C(no_log) on the task, or O(config[].secret_file) for every token.",
        "A token has no permissions until M(baremetal.proxmox.pbs_acl) grants it some, and never more than its user.",
        "The token in O(api_token_id) cannot be removed.",
    )
    examples = """
- name: Create a token for a cluster and write its secret to a file on the server
  baremetal.proxmox.pbs_token:
    config:
      - tokenid: backup@pbs!rack1
        comment: Backups of rack 1
        secret_file: /root/rack1.token
"""

    key = Field(
        "tokenid",
        "User and name of the token, such as V(backup@pbs!rack1).",
        refers=User,
        pattern=rf"[^\s:/]+@{SAFE}!{SAFE}",
        meaning="a token such as backup@pbs!pve",
    )
    fields = (
        COMMENT,
        Field("enable", "Allow the token to be used.", BOOL, default=True),
        EXPIRE,
        *SECRET,
    )
    undeletable = {"comment": "", "enable": "1", "expire": "0"}

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        for user in api.get(self.path, include_tokens=True):
            for row in user.get("tokens") or ():
                yield {**row, **({"held": "this connection uses it"} if row["tokenid"] == api.user else {})}

    def regenerate(self, api: Any, change: Any, form: dict[str, Any], keep: Keep) -> None:
        if api.client.version >= _TOKEN_CLEANUP:
            keep(api.put(self.address(change.key), regenerate=True, **form)["secret"])
        else:
            # there, the ACL entries of a token outlive it
            super().regenerate(api, change, form, keep)


class Acl(AclEntry, BackupServerResource):
    module = "pbs_acl"
    only_settings = True
    variable = "pbs_server_acls"
    description = ("Grants roles to users and API tokens on paths of a Proxmox Backup Server, and revokes them.",)
    notes = (
        "A token never has more permissions than its user. Grant the role to both.",
        "V(NoAccess) replaces the other roles of a user or token on a path, and any other role replaces V(NoAccess).",
        "Entries of the user and the token in O(api_token_id) or O(api_user) cannot be removed.",
        "The server caches permissions for 5 seconds. The module returns when its changes are in effect. To see that, the"
        " connection needs C(Sys.Audit) on C(/access).",
    )
    examples = """
- name: Let a cluster back up to its namespace
  baremetal.proxmox.pbs_acl:
    config:
      - {path: /datastore/store1/site1, ugid: backup@pbs, roleid: DatastoreBackup}
      - {path: /datastore/store1/site1, ugid: 'backup@pbs!rack1', roleid: DatastoreBackup}
"""

    key = Field(
        "roleid",
        "Role to grant, such as V(DatastoreBackup), V(DatastorePowerUser), V(DatastoreAudit), V(Audit) or V(Admin).",
        pattern=r"[A-Za-z]+",
        meaning="a role name",
    )
    scope = (
        Field(
            "path",
            "Path such as V(/), V(/datastore), V(/datastore/store1/site1) (a namespace) or V(/remote/site2).",
            PATH,
            pattern=rf"/|/(?:{_TOPS})(?:/{SAFE})*",
            meaning=f"/ or a path below /{_TOPS.replace('|', ', /')}",
        ),
        Field("ugid", "User (V(backup@pbs)) or API token (V(backup@pbs!rack1)).", refers=Token, **AUTHID),
    )

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        own = {api.user, split_token(api.user)[0]} - {ROOT}
        for row in api.get(self.path):
            held = {"held": "this connection gets its permissions from it"} if row["ugid"] in own else {}
            yield {**row, **held}

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        """The server drops one for the other, so every run would switch between them."""
        entries = [(item, *item.key.rsplit(" ", 1)) for item in items]
        denied = {scope for _item, scope, role in entries if role == "NoAccess"}
        both = [item for item, scope, role in entries if scope in denied and role != "NoAccess"]
        refuse([item.finding("roleid", "NoAccess is listed for the same path and user") for item in both])
        return items

    def references(self, item: Item) -> Iterator[Reference]:
        if "ugid" in item:
            yield Reference("ugid", Token if "!" in item["ugid"] else User, item["ugid"])

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        new = [change for change in changes if change.action == "create"]
        roles = {row["roleid"] for row in api.get("/access/roles")} if new else set()
        for change in new:
            role = self.place(change.key)[1]
            if role not in roles:
                yield change.finding("roleid", missing("role", role, roles))
        yield from self._refuse_losses(api, new)

    def _refuse_losses(self, api: Api, changes: Sequence[Change]) -> Iterator[Finding]:
        """Nobody should start to back up to a namespace that a sync job removes."""
        new = {}
        for change in changes:
            new.update(dict.fromkeys(mirrors.list_writers([self.head(change.key, None)]), change))
        jobs = prediction.read_after_batch(api, SyncJob()) if new else {}
        if not any(map(mirrors.is_mirror, jobs.values())):
            return
        writers = read_writers(api)
        for writer, change in new.items():
            caused = losses.list_new(mirrors.list_losses(jobs, writers), mirrors.list_losses(jobs, [*writers, writer]))
            writers.append(writer)
            if not caused:
                continue
            # a restore may need the role
            has_backups = writer.store not in api.expected(Datastore) and snapshots(api, writer.store, writer.namespace)
            if not has_backups:
                yield change.finding("path", caused[0].problem, caused[0].hint)

    def ready(self, api: Any, changes: Sequence[Any]) -> None:
        self._keys = [change.key for change in changes]

    def write(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        """After the last change, whatever comes next can rely on all of them."""
        super().write(api, change, form)
        if change.key == self._keys[-1]:
            items = [self.head(key, None) for key in self._keys]
            permissions.wait(api, {(item["ugid"], item["path"]) for item in items})

    def parameters(self, item: Item) -> dict[str, Any]:
        return {"path": item["path"], "role": item["roleid"], "auth-id": item["ugid"]}
