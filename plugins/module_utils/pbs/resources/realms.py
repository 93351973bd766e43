# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Authentication realms of a backup server (src/api2/config/access/{ad,ldap,openid}.rs).

The server connects to a directory before it saves its realm. An update without C(default) takes that away, and one with
C(capath) or C(username-claim) ignores them.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...access import realms
from ...access.directory_connection import DirectoryRealm
from ...core.findings import Finding
from ...definitions.kinds import BOOL, INT, LIST, PATH, SET, STR, properties, read_bool
from ...definitions.resource import Field, Item, Variant
from ...resources.secrets.places import Place, in_json
from .common import COMMENT, SAFE, BackupServerResource

_DIRECTORY = (
    "comment default server2 port mode verify capath bind-dn password filter user-classes sync-attributes"
    " sync-defaults-options"
)
_ATTRIBUTES = properties("attributes", dict.fromkeys(("email", "firstname", "lastname"), STR.read))
_SYNC = properties("sync options", {"enable-new": read_bool, "remove-vanished": SET.read})
_WORDS = replace(LIST, write=" ".join)


class ServerRealm(DirectoryRealm, BackupServerResource):
    name = "realm"
    plural = "authentication realms"
    module = "pbs_realm"
    only_settings = True
    removal = "its users can no longer log in"
    variable = "pbs_server_realms"
    essentials = {
        "server1": "server {}",
        "base_dn": "base DN {}",
        "issuer_url": "issuer {}",
        "autocreate": "creates users at their login",
    }
    description = ("Creates, changes and removes authentication realms: Active Directory, LDAP and OpenID Connect.",)
    notes = (
        "The backup server connects to a directory before it saves the realm, so the directory has to be reachable.",
        "Removing a realm does not remove its users, but they can no longer log in.",
    )
    examples = """
- name: Add an LDAP directory and single sign-on
  baremetal.proxmox.pbs_realm:
    config:
      - realm: corp
        type: ldap
        server1: ldap.example.org
        mode: ldaps
        verify: true
        base_dn: dc=example,dc=org
        user_attr: uid
        bind_dn: cn=backup,dc=example,dc=org
        password: "{{ vault_ldap }}"
      - realm: sso
        type: openid
        issuer_url: https://sso.example.org
        client_id: backup
        client_key: "{{ vault_openid }}"
        username_claim: email
"""

    path = "/config/access/{type}"
    key = Field(
        "realm",
        "Name of the realm.",
        pattern=rf"(?!(?:pam|pbs)$)(?=.{{2,32}}$){SAFE}",
        meaning="2 to 32 letters, digits, '.', '-' and '_', other than pam and pbs",
    )
    discriminator = Field("type", "Type of the realm.", choices=["ad", "ldap", "openid"])
    fields = (
        COMMENT,
        Field("default", "Preselect the realm in the login window.", BOOL, default=False, resend=True, since=(3, 4)),
        realms.Realm.field("server1"),
        realms.Realm.field("server2"),
        Field("port", "Port of the server, if it is not the default port.", INT, limits=(1, 65535)),
        realms.Realm.field("mode"),
        realms.Realm.field("verify"),
        Field("capath", "File or directory with CA certificates on the backup server.", PATH),
        Field(
            "base-dn",
            "Base DN for users. For Active Directory, it is detected automatically if unset.",
            generated=True,
        ),
        Field("user-attr", "Attribute with the user name."),
        Field("bind-dn", "DN that the backup server binds as. Anonymous if unset."),
        Field(
            "password",
            "Password of O(config[].bind_dn).",
            secret=True,
            stored=Place(in_json("/etc/proxmox-backup/ldap_passwords.json")),
        ),
        Field("filter", "LDAP filter for users."),
        Field(
            "user-classes",
            "Object classes of users.",
            SET,
            default=["inetorgperson", "person", "posixaccount", "user"],
        ),
        Field("sync-attributes", "Attributes to copy to C(email), C(firstname) and C(lastname) of users.", _ATTRIBUTES),
        Field(
            "sync-defaults-options",
            "Defaults for a sync: C(enable_new), and C(remove_vanished) with V(acl), V(entry) and V(properties).",
            _SYNC,
        ),
        Field("issuer-url", "Issuer URL of the OpenID Connect provider."),
        Field("client-id", "Client ID of the backup server at the provider."),
        Field("client-key", "Client secret.", secret=True, readable=True),
        Field("autocreate", "Create users on their first login.", BOOL, default=False),
        Field("username-claim", "Claim with the user name."),
        Field("scopes", "Scopes to request.", _WORDS, default=["email", "profile"]),
        Field("prompt", "Whether the provider asks the user again, such as V(login) or V(consent)."),
        Field("acr-values", "Authentication context classes to request.", _WORDS),
        Field("audiences", "Trusted audiences besides the client ID.", _WORDS, since=(4, 2, 1)),
    )
    variants = {
        "ad": Variant(required="server1", optional=f"{_DIRECTORY} base-dn", fixed="capath", since=(3, 2)),
        "ldap": Variant(required="server1 base-dn user-attr", optional=_DIRECTORY, fixed="capath"),
        "openid": Variant(
            required="issuer-url client-id",
            optional="comment default client-key autocreate username-claim scopes prompt acr-values audiences",
            fixed="username-claim",
        ),
    }

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        yield from self.list_unverified(api, changes)

    def has_secret(self, secret: Field, item: Item, row: Mapping[str, Any]) -> bool:
        return bool(item.get("bind_dn")) if secret.name == "password" else super().has_secret(secret, item, row)
