# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Realms (PVE/API2/Domains.pm, PVE/Auth/*.pm) and their sync jobs (PVE/API2/Jobs/RealmSync.pm).

- The list of realms only has their names and types, so each realm is read separately. The API returns the client key of an
  OpenID realm, but not the password of a directory.
- C(pam) and C(pve) always exist. DELETE succeeds for them and does nothing.
- The deprecated C(secure) is read as the C(mode) that it stands for.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any
from urllib.parse import quote

from ..core.findings import Finding, expected, listed
from ..definitions.kinds import BOOL, CALENDAR, INT, SET, STR, Kind, one_of, properties, read_bool, split_list
from ..definitions.resource import Field, Item, Variant
from ..resources.secrets.places import Place, in_file
from .common import REALM, USERS, AccessResource, caller, kind
from .directories import GROUPS, group_realm, realm_of
from .directory_connection import DirectoryRealm

_SCOPES = ["users", "groups", "both"]
_VANISHED = ["acl", "entry", "properties"]
_HOST: dict[str, Any] = {
    "pattern": r"[A-Za-z0-9:\[]([A-Za-z0-9.:-]*[A-Za-z0-9:\]])?",
    "meaning": "an address or a host name",
}
_OF_A_URI: dict[str, Any] = {
    "pattern": r'[^\x00-\x1F\x7F <>#"]*',
    "meaning": "values without spaces, quotes, <, > and #",
}


def _read_vanished(value: Any) -> str:
    words = sorted(set(split_list(value)))
    if words != ["none"] and (not words or set(words) - set(_VANISHED)):
        raise expected(f"none or a list of {listed(_VANISHED)}, separated by semicolons", value)
    return ";".join(words)


def _read_tfa(value: Any) -> str:
    """Sorted, and not a dict, because it may contain a key and so is a secret as a whole."""
    return ",".join(sorted(part.strip() for part in STR.read(value).split(",") if part.strip()))


def _belongs(name: str, realm: str) -> bool:
    return (
        bool(group_realm(name, [realm])) if kind(name) == "group" else kind(name) == "user" and realm_of(name) == realm
    )


def lacking(api: Any, realm: str) -> list[str] | None:
    """Those of the option C(needed) that a sync of the realm has to bring. None if it has nothing to bring."""
    names = [*(row["userid"] for row in api.get(USERS)), *(row["groupid"] for row in api.get(GROUPS))]
    wanted = [name for name in api.options.get("needed") or () if _belongs(name, realm) and name not in names]
    return wanted if wanted or not any(_belongs(name, realm) for name in names) else None


_REMOVED = Kind("list of what is removed", _read_vanished, str)
_TFA = Kind("second factor", _read_tfa, str)
_SYNC = properties(
    "sync options", {"scope": one_of(*_SCOPES), "remove-vanished": _read_vanished, "enable-new": read_bool}
)

_PLAIN = "default comment tfa"
_DIRECTORY = (
    f"{_PLAIN} server2 port mode sslversion verify capath cert certkey bind_dn password filter sync_attributes"
    " user_classes group_dn group_name_attr group_filter group_classes sync-defaults-options case-sensitive"
    " check-connection sync"
)
_TYPES: dict[str | None, Variant] = {
    "ad": Variant(required="server1 domain", optional=f"{_DIRECTORY} base_dn user_attr"),
    "ldap": Variant(required="server1 base_dn user_attr", optional=_DIRECTORY),
    "openid": Variant(
        required="issuer-url client-id",
        fixed="username-claim",
        optional="default comment client-key autocreate username-claim groups-claim groups-autocreate groups-overwrite"
        " prompt scopes acr-values audiences query-userinfo",
    ),
    "pam": Variant(optional=_PLAIN, defaults={"comment": "Linux PAM standard authentication"}),
    "pve": Variant(optional=_PLAIN, defaults={"comment": "Proxmox VE authentication server"}),
}


class Realm(DirectoryRealm, AccessResource):
    name = "realm"
    plural = "authentication realms"
    module = "realm"
    only_settings = True
    removal = "its users can no longer log in"
    variable = "pve_access_realms"
    essentials = {
        "server1": "server {}",
        "base_dn": "base DN {}",
        "issuer_url": "issuer {}",
        "autocreate": "creates users at their login",
    }
    description = (
        "Creates, changes and removes authentication realms: Active Directory, LDAP and OpenID Connect.",
        "The built-in realms C(pam) and C(pve) can be changed, but not removed.",
    )
    notes = (
        "Removing a realm does not remove its users, but they can no longer log in.",
        "Only one realm is the default. Setting O(config[].default) unsets it for the previous one.",
        "M(baremetal.proxmox.realm_sync_job) synchronizes users and groups regularly, O(config[].sync) does it at once.",
    )
    runner = "access.syncing.RealmModule"
    options = {
        "needed": {
            "description": "Users and groups that later tasks refer to. See O(config[].sync).",
            "type": "list",
            "elements": "str",
            "default": [],
        }
    }
    examples = """
- name: Add an LDAP directory and single sign-on
  baremetal.proxmox.realm:
    config:
      - realm: corp
        type: ldap
        server1: ldap.example.org
        mode: ldaps
        verify: true
        base_dn: dc=example,dc=org
        user_attr: uid
        bind_dn: cn=proxmox,dc=example,dc=org
        password: "{{ vault_ldap }}"
        sync_defaults_options: {scope: both, remove_vanished: acl;entry}
      - realm: sso
        type: openid
        issuer_url: https://sso.example.org
        client_id: proxmox
        client_key: "{{ vault_openid }}"
        username_claim: email
        autocreate: true

- name: Preselect the realm pve in the login window
  baremetal.proxmox.realm:
    config:
      - {realm: pve, default: true}
"""

    path = "/access/domains"
    reported = ("plugin", "secure", "held")
    key = Field(
        "realm",
        "Name of the realm.",
        pattern=rf"(?=.{{2,32}}$){REALM}",
        meaning="a realm name (2 to 32 letters, digits, '.', '-' and '_', starting with a letter)",
    )
    discriminator = Field("type", "Type of the realm. Required to create a realm.", choices=sorted(map(str, _TYPES)))
    variants = _TYPES
    fields = (
        Field("comment", "Description, which is shown in the login window.", room=4096),
        Field("default", "Preselect the realm in the login window.", BOOL, default=False),
        Field(
            "tfa",
            "Second factor that is required for all users, as a Proxmox property string (V(type=oath,digits=6)). The value is"
            " never shown, because it can contain a key.",
            _TFA,
            secret=True,
            readable=True,
        ),
        Field("server1", "Address or host name of the directory server.", **_HOST),
        Field("server2", "Address or host name of the fallback server.", **_HOST),
        Field("port", "Port of the server, if it is not the default port.", INT, limits=(1, 65535)),
        Field(
            "mode",
            "Encryption of the connection. A new realm gets V(ldaps), or V(ldap+starttls) for the ports 389 and 3268.",
            default="ldap",
            choices=["ldap", "ldaps", "ldap+starttls"],
        ),
        Field("sslversion", "TLS version.", choices=["tlsv1", "tlsv1_1", "tlsv1_2", "tlsv1_3"]),
        Field(
            "verify",
            "Verify the certificate of the server. A new realm does, unless this is V(false).",
            BOOL,
            default=False,
        ),
        Field("capath", "File or directory with CA certificates on the nodes.", default="/etc/ssl/certs"),
        Field("cert", "Path of the client certificate on the nodes."),
        Field("certkey", "Path of the key of the client certificate on the nodes."),
        Field("base_dn", "Base DN for users.", narrow=True),
        Field("bind_dn", "DN that Proxmox binds as. Anonymous if unset.", narrow=True),
        Field(
            "password",
            "Password of O(config[].bind_dn).",
            secret=True,
            stored=Place(in_file("/etc/pve/priv/realm/{}.pw")),
        ),
        Field("domain", "Active Directory domain.", pattern=r"\S+", meaning="a domain"),
        Field(
            "user_attr",
            "Attribute with the user name.",
            pattern=r"\S{2,}",
            meaning="an attribute name of at least two characters",
        ),
        Field("filter", "LDAP filter for users.", narrow=True),
        Field(
            "sync_attributes",
            "Attributes to copy to the settings of users, such as V(email=mail,comment=title).",
            pattern=r"\w+=[^,]+(,\s*\w+=[^,]+)*",
            meaning="pairs such as email=mail,comment=title",
        ),
        Field(
            "user_classes",
            "Object classes of users.",
            SET,
            default=["inetorgperson", "person", "posixaccount", "user"],
        ),
        Field("group_dn", "Base DN for groups. O(config[].base_dn) if unset.", narrow=True),
        Field("group_name_attr", "Attribute with the group name.", narrow=True),
        Field("group_filter", "LDAP filter for groups.", narrow=True),
        Field(
            "group_classes",
            "Object classes of groups.",
            SET,
            default=["group", "groupOfNames", "ipausergroup", "univentionGroup"],
        ),
        Field(
            "sync-defaults-options",
            "Default options for syncs, as a dictionary or a Proxmox property string. See M(baremetal.proxmox.realm_sync_job)"
            " for their values.",
            _SYNC,
        ),
        Field("case-sensitive", "User names are case-sensitive.", BOOL, default=True),
        Field(
            "check-connection",
            "Test the connection to the server before the realm is created or changed. If the test fails, the module fails.",
            BOOL,
            transient=True,
        ),
        Field(
            "sync",
            [
                "When to sync users and groups immediately: V(never) (the default), V(always) or V(missing). With V(missing),"
                " the realm is synced if it has no users and groups yet, or lacks an entry of O(needed). The role sets that"
                " option to the users and groups that ACL entries refer to.",
                "The sync uses the scope in O(config[].sync_defaults_options), or V(both) by default. This sync sets the"
                " members of groups, but removes no user, group or ACL entry.",
            ],
            once=True,
            choices=["never", "missing", "always"],
        ),
        Field("issuer-url", "Issuer URL of the OpenID Connect provider.", narrow=True),
        Field("client-id", "Client ID of Proxmox at the provider.", narrow=True),
        Field("client-key", "Client secret.", secret=True, readable=True),
        Field("autocreate", "Create users on their first login.", BOOL, default=False),
        Field("username-claim", "Claim with the user name.", narrow=True),
        Field("groups-claim", "Claim with the groups of the user.", narrow=True),
        Field("groups-autocreate", "Create groups that do not exist.", BOOL, default=False),
        Field("groups-overwrite", "Replace the groups of a user on each login.", BOOL, default=False),
        Field("prompt", "Whether the provider prompts the user again, such as V(login) or V(consent)."),
        Field("scopes", "Scopes to request.", default="email profile"),
        Field("acr-values", "Authentication context classes to request.", narrow=True, **_OF_A_URI),
        Field("audiences", "Audiences to accept besides O(config[].client_id).", since=(9, 2), **_OF_A_URI),
        Field("query-userinfo", "Also read claims from the userinfo endpoint.", BOOL, default=True),
    )
    protected = frozenset({"pam", "pve"})
    # PVE/Auth/Plugin.pm, parse_config
    fresh = tuple({"realm": name, "type": name, **_TYPES[name].defaults} for name in ("pam", "pve"))

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        own = caller(api).user.rpartition("@")[2]
        for row in api.get(self.path):
            if identity in (None, row["realm"]):
                found = api.get(f"{self.path}/{quote(row['realm'], safe='')}")
                if "mode" not in found and int(found.get("secure") or 0):
                    found = {**found, "mode": "ldaps"}
                if options := found.get("sync-defaults-options"):
                    # Proxmox has turned them into remove-vanished
                    kept = (one for one in str(options).split(",") if not one.startswith(("full=", "purge=")))
                    found = {**found, "sync-defaults-options": ",".join(kept)}
                held = {"held": "the user of this connection belongs to it"} if row["realm"] == own else {}
                yield {**found, "realm": row["realm"], **held}

    def has_secret(self, secret: Field, item: Item, row: Mapping[str, Any]) -> bool:
        return bool(item.get("bind_dn")) if secret.name == "password" else super().has_secret(secret, item, row)

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        return [
            replace(item, values={**item.values, "sync": "never"})
            if item.values.get("sync") == "missing" and lacking(api, item.key) is None
            else item
            for item in items
        ]

    def prepare(self, values: Item, present: Item | None) -> Item:
        if values.get("sync") in (None, "never"):
            values.pop("sync", None)
        return super().prepare(values, present)

    def write(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        sync = form.pop("sync", None)
        if form or change.to_unset or change.action != "update":
            super().write(api, change, form)
        if sync:
            values = {**(change.present.values if change.present else {}), **change.goal.values}
            scope = (values.get("sync_defaults_options") or {}).get("scope", "both")
            api.post(f"{self.address(change.key)}/sync", scope=scope, **{"remove-vanished": "none"})

    def check(self, item: Item) -> Iterable[Finding]:
        if item["realm"] in self.protected and item["type"] != item["realm"]:
            yield Finding("type", f"always {item['realm']} for this realm")
        elif item["type"] in self.protected and item["realm"] != item["type"]:
            yield Finding("type", f"only the built-in realm {item['type']} has this type")

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from self.list_unverified(api, changes)
        removed = [change for change in changes if change.action == "delete"]
        users = Counter(row["userid"].rpartition("@")[2] for row in api.get(USERS)) if removed else {}
        for change in removed:
            if count := users.get(change.key):
                what = "1 user" if count == 1 else f"{count} users"
                yield change.finding("", f"removing it locks out {what}", warning=True)

    def explain(self, item: Item, reason: str) -> str | None:
        if "ldap" in reason.lower() and item.get("server1"):
            skip = "" if item.get("sync") else " Set check_connection: false to skip the test."
            return f"This node cannot connect to {item['server1']}.{skip}"
        return super().explain(item, reason)


class RealmSyncJob(AccessResource):
    name = "realm sync job"
    plural = "realm sync jobs"
    module = "realm_sync_job"
    variable = "pve_access_realm_sync_jobs"
    essentials = {"realm": "syncs the realm {}", "schedule": "schedule {}", "enabled": ("", "disabled")}
    outlives = "the synced users and groups stay"
    description = (
        "Creates, changes and removes jobs that synchronize users and groups from LDAP and Active Directory.",
    )
    examples = """
- name: Synchronize users and groups every hour
  baremetal.proxmox.realm_sync_job:
    config:
      - id: corp
        realm: corp
        schedule: hourly
        scope: both
        remove_vanished: acl;entry
"""

    path = "/cluster/jobs/realm-sync"
    reported = ("type", "last-run", "next-run")
    key = Field(
        "id",
        "Job ID.",
        pattern=r"[A-Za-z][A-Za-z0-9_-]{1,63}",
        meaning="a job ID (2 to 64 letters, digits, '-' and '_', starting with a letter)",
    )
    fields = (
        Field("realm", "Realm of type V(ad) or V(ldap).", refers=Realm, required=True, fixed=True),
        Field(
            "schedule",
            "Calendar event, such as V(hourly) or V(mon..fri 02:30).",
            CALENDAR,
            required=True,
            # PUT refuses a call that only unsets settings
            resend=True,
        ),
        Field("scope", "What to synchronize.", choices=_SCOPES, required=True),
        Field(
            "remove-vanished",
            "What to remove when a user or group no longer exists in the directory: V(none), or V(acl), V(entry) and"
            " V(properties), separated by semicolons.",
            _REMOVED,
            default="none",
        ),
        Field("enable-new", "Enable new users.", BOOL, default=True),
        Field("enabled", "Run the job on schedule.", BOOL, default=True),
        Field("comment", "Description.", room=512),
    )

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        new = [change for change in changes if change.action == "create"]
        types = {row["realm"]: row["type"] for row in api.get(Realm.path)} if new else {}
        for change in new:
            found = types.get(change.to_set["realm"], "ldap")
            if found not in ("ad", "ldap"):
                yield change.finding("realm", f"type {found} cannot be synchronized, only ad and ldap can")

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.post(self.address(change.key), **form)
