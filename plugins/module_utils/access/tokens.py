# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""API tokens (PVE/API2/User.pm).

The secret is in the answer to POST and nowhere else. The module writes it to a file, or returns it once.
"""

from __future__ import annotations

import contextlib
import os
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any
from urllib.parse import quote

from ..core import awaited, installed, lasting
from ..core.effects import DESTROYS
from ..core.errors import ConnectionLost, InputError
from ..core.expiry import describe_expiry
from ..core.findings import Finding, Invalid
from ..definitions.kinds import BOOL, PATH
from ..definitions.resource import Field, Item, Reference
from ..machine.files import draft
from .common import ACL, EXPIRE, TOKEN, USERS, Emptied, Held, caller, split_token
from .directories import Directories
from .secret_files import SecretFile
from .token_policy import Policy
from .users import User

Keep = Callable[[str], None]

SECRET = (
    Field(
        "secret_file",
        [
            "File for the secret, on the host that runs the module. The directory has to exist. The file gets mode 0600.",
            "If the token exists, but its secret is not in the file, the module fails (see O(config[].regenerate)).",
        ],
        PATH,
        transient=True,
        pattern=r"/(?!etc/pve/(?!priv/)).+",
        meaning="an absolute path, and in /etc/pve one below /etc/pve/priv (the web server can read everything else)",
    ),
    Field(
        "regenerate",
        "When to replace the secret of an existing token: V(never), V(lost) (if O(config[].secret_file) does not exist) or"
        " V(always) (on every run). The old secret stops working. Defaults to V(never).",
        once=True,
        choices=["never", "lost", "always"],
        effects=(DESTROYS,),
    ),
)


def _has_directory(api: Any, file: str) -> bool:
    directory = os.path.dirname(file)
    comes_with_proxmox = directory in ("/etc/pve", "/etc/pve/priv", "/etc/proxmox-backup")
    return os.path.isdir(directory) or (comes_with_proxmox and not api.installed)


class ApiToken(Held):
    """What tokens of Proxmox VE and of Proxmox Backup Server have in common."""

    name = "token"
    plural = "API tokens"
    path = USERS
    reported = ("token-name", "held", "directory")
    returns = {
        "secrets": {
            "description": [
                "The secrets of new tokens by token ID. Proxmox does not return them again.",
                "Also returned if the module fails after it created a token.",
            ],
            "returned": "when a token without O(config[].secret_file) gets a secret",
            "type": "dict",
            "sample": {"backup@pve!rack1": "00000000-0000-0000-0000-000000000000"},
        }
    }

    def names(self, api: Any) -> set[str]:
        return {str(row["tokenid"]) for row in self.rows(api)}

    def prepare(self, values: Item, present: Item | None) -> Item:
        when = values.pop("regenerate", None) or "never"
        if present is None:
            return values
        file = values.get("secret_file")
        lost = file is not None and not _has_content(file)
        if when == "always" or (lost and when == "lost"):
            values["regenerate"] = when
        elif lost:
            problem = f"the token exists, but its secret is not in {file}, and Proxmox does not return it again"
            hint = "Set regenerate: lost to create a new secret. The old one stops working"
            raise Invalid(problem, hint, "secret_file")
        return values

    def references(self, item: Item) -> Iterator[Reference]:
        if self.key.refers and "tokenid" in item:
            yield Reference("tokenid", self.key.refers, split_token(item["tokenid"])[0])

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in changes:
            new = change.action == "create" or "regenerate" in change.to_set
            file = change.goal.values.get("secret_file") if new else None
            if file and (refusal := installed.refusal(file)):
                yield change.finding("secret_file", refusal)
            elif file and not _has_directory(api, file):
                problem, awaits = f"no directory {os.path.dirname(file)}", (*awaited.HOOKS, *awaited.STORAGES)
                yield change.finding("secret_file", problem, pending=True, awaits=awaits)
            elif file and lasting.ends_with_job(file):
                yield change.finding("secret_file", f"{file} {lasting.WITH_THE_JOB}", warning=True)
            if change.key == api.user and "regenerate" in change.to_set:
                yield change.finding("regenerate", "this connection uses the token and would lose access")

    def cautions(self, state: Any, places: Mapping[str, str]) -> Iterable[Finding]:
        tokens = state.items(type(self))
        for name, place in places.items():
            expiry = describe_expiry(tokens[name].get("expire") or 0, time.time())
            if expiry and tokens[name].get("enable") is not False:
                hint = "Set a later date, or remove the token"
                yield Finding(f"{place}.expire", f"the token {expiry}", hint, warning=True)

    def address(self, identity: str) -> str:
        user, name = split_token(identity)
        return f"{self.path}/{quote(user, safe='@!')}/token/{quote(name, safe='')}"

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        form.pop("secret_file", None)
        with _keeping(api, change) as keep:
            keep(self._issue(api, change.key, form))

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        regenerate = form.pop("regenerate", None)
        form |= self.unset(change.to_unset)
        if regenerate is None:
            api.put(self.address(change.key), **form)
            return
        with _keeping(api, change) as keep:
            self.regenerate(api, change, form, keep)

    def regenerate(self, api: Any, change: Any, form: dict[str, Any], keep: Keep) -> None:
        """Replaces the secret by a new token with the same settings, for releases that know no other way."""
        values = change.present.values
        settings = {one.name: one.kind.write(values[one.option]) for one in self.fields if one.option in values}
        api.delete(self.address(change.key))
        keep(self._issue(api, change.key, {**settings, **form}))

    def _issue(self, api: Any, token: str, settings: Mapping[str, Any]) -> str:
        """Creates a token. If the answer is lost, so is the secret: the token is removed, and the engine creates it again."""
        try:
            return str(api.post(self.address(token), **settings)["value"])
        except ConnectionLost as error:
            if error.maybe_done and token in self.names(api):
                api.delete(self.address(token))
            raise


def _has_content(file: str) -> bool:
    with contextlib.suppress(FileNotFoundError):
        return os.path.getsize(file) > 0
    return False


@contextlib.contextmanager
def _keeping(api: Any, change: Any) -> Iterator[Keep]:
    """A function that stores a secret. The file exists, and only its owner can read it, before there is a secret."""
    file = change.goal.values.get("secret_file")
    if file is None:
        yield lambda secret: api.results.setdefault("secrets", {}).update({change.key: secret})
        return
    with contextlib.ExitStack() as stack:
        try:
            publish = stack.enter_context(draft(file, 0o600))
        except OSError as error:
            raise InputError(f"secret_file: cannot write {file}: {error.strerror}.") from error
        try:
            yield lambda secret: publish(f"{secret}\n")
        except OSError as error:
            # the token exists by now, so that a repetition would not return the secret
            raise InputError(
                f"secret_file: cannot write {file}: {error.strerror}. The secret is lost.",
                hint="Fix the cause and run again with regenerate: lost.",
                changed=True,
            ) from error


class Token(ApiToken, Emptied):
    module = "token"
    removal = "its secret is lost, and its clients can no longer log in"
    variable = "pve_access_tokens"
    essentials = {
        "privsep": ("limited to its own ACL entries", "has all permissions of its user"),
        "expire": ("expires at {} (Unix time)", "never expires"),
        "secret_file": "secret in {}",
    }
    description = (
        "Creates, changes and removes API tokens.",
        "Proxmox returns the secret of a token only once. The module writes it to O(config[].secret_file) or returns it.",
    )
    notes = (
        "RV(secrets) is not masked. Set C(no_log) on the task, or O(config[].secret_file) for every token.",
        "A token with O(config[].privsep) has no permissions until M(baremetal.proxmox.acl) grants it some.",
        "Files below C(/etc/pve/priv) are available on all nodes of the cluster.",
        "The token in O(api_token_id) cannot be removed.",
        "Removing a token also removes its O(config[].secret_file), if that file still holds its secret. With O(api_host), the"
        " file stays.",
        "O(state=overridden) keeps the tokens of users that a realm sync job can remove.",
        "If the token policy of the datacenter demands an expiration date, an omitted O(config[].expire) is never reset.",
    )
    examples = """
- name: Create a token for Terraform and write its secret to a file on the node
  baremetal.proxmox.token:
    config:
      - tokenid: terraform@pve!rack1
        comment: Terraform
        secret_file: /etc/pve/priv/terraform.token

- name: Create a token and register its secret
  baremetal.proxmox.token:
    config:
      - tokenid: backup@pve!pbs
  register: token
  no_log: true

- name: Create a new secret if the file was lost
  baremetal.proxmox.token:
    config:
      - tokenid: terraform@pve!rack1
        secret_file: /etc/pve/priv/terraform.token
        regenerate: lost
"""

    key = Field(
        "tokenid",
        "User and name of the token, such as V(terraform@pve!rack1).",
        refers=User,
        pattern=TOKEN,
        meaning="a token such as alice@pve!deploy",
    )
    fields = (
        Field("comment", "Description. Proxmox VE 9.0 and earlier cannot unset it."),
        EXPIRE,
        Field(
            "privsep",
            "Privilege separation: the token only has permissions that both the token and its user were granted. Without it,"
            " the token has all permissions of the user.",
            BOOL,
            default=True,
        ),
        *SECRET,
    )

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        own, directories = caller(api).token, Directories(api)
        for user in api.get(self.path, full=True):
            for row in user.get("tokens") or ():
                token = f"{user['userid']}!{row['tokenid']}"
                found = {**row, "tokenid": token, **({"held": "this connection uses it"} if token == own else {})}
                if directories.removes(token, "entry"):
                    found["directory"] = "a sync removes them when their user leaves the directory"
                yield found

    def foreign(self, row: Mapping[str, Any]) -> bool:
        return "directory" in row

    def pick_removal_options(self, item: Mapping[str, Any]) -> Item:
        if not isinstance(item.get("secret_file"), str):
            return {}
        try:
            return {"secret_file": self.field("secret_file").read(item["secret_file"])}
        except Invalid:
            return {}

    def write(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        file = SecretFile(api, change.key)
        named = change.wanted.values.get("secret_file") if change.wanted else None
        if change.action == "delete":
            paths = file.find_paths(named)
            super().write(api, change, form)
            file.remove_paths(paths)
            return
        super().write(api, change, form)
        if named:
            file.record_path(named)

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        """Proxmox may have filled in an expiration date, which it then refuses to remove."""
        if not (items and Policy.read(api).keeps_expiry):
            return items
        dates = {
            row["tokenid"]: {"expire": int(row["expire"])} for row in self.rows(api) if int(row.get("expire") or 0)
        }
        return [replace(item, values={**dates.get(item.key, {}), **item.values}) for item in items]

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        policy = Policy.read(api)
        for change in changes:
            if change.action != "delete":
                yield from policy.findings(change)
            if "comment" in change.to_unset and api.client.version < (9, 1):
                yield change.finding("comment", "cannot be unset before Proxmox VE 9.1, only changed")

    def regenerate(self, api: Any, change: Any, form: dict[str, Any], keep: Keep) -> None:
        if api.client.version >= (9, 2):
            keep(api.put(self.address(change.key), regenerate=True, **form)["value"])
            return
        # they are removed with the token
        grants = [row for row in api.get(ACL) if row["ugid"] == change.key]
        super().regenerate(api, change, form, keep)
        for row in grants:
            propagate = bool(int(row.get("propagate", 1)))
            api.put(ACL, path=row["path"], tokens=change.key, roles=row["roleid"], propagate=propagate)
