# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a test message has gone through a notification target with its present settings.

Proxmox reports the errors of all targets but those of the type sendmail, whose mail it only hands to Postfix. For those,
the journal tells what the next server has said.
"""

from __future__ import annotations

import json
import re
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..api.client import Client
from ..api.product import BACKUP_SERVER, VIRTUAL_ENVIRONMENT
from ..api.storage_secrets import digest
from ..cluster.membership import parse_json
from ..core import wording
from ..core.errors import ApiError, ConnectionLost, InputError, ProxmoxError, Timeout
from ..core.findings import missing
from ..core.formats import Format
from ..core.secrecy.url_secrets import mask_paths
from ..core.wait import Deadline
from ..definitions.option import read_options
from ..machine.commands import Command, value
from ..machine.files import write
from ..machine.machine import Machine
from . import mail
from .options import NotificationTestOptions

_JOURNAL = Command(("journalctl", "--quiet", "--output=cat", "--facility=mail"), options={"since": value("--since")})
_DELIVERY = re.compile(r"to=<([^>]*)>,(?: orig_to=<([^>]*)>,)? relay=.* status=(\w+) \((.*)\)")
# Postfix tries to connect for 30 seconds
_SECONDS = 75.0
_FORMAT = Format()


@dataclass(frozen=True)
class Place:
    api: str
    files: Sequence[str]
    record: str


PLACES = {
    VIRTUAL_ENVIRONMENT.title: Place(
        "/cluster/notifications",
        ("/etc/pve/notifications.cfg", "/etc/pve/priv/notifications.cfg"),
        "/etc/pve/priv/baremetal-proxmox-notification-tests.json",
    ),
    BACKUP_SERVER.title: Place(
        "/config/notifications",
        ("/etc/proxmox-backup/notifications.cfg", "/etc/proxmox-backup/notifications-priv.cfg"),
        "/etc/proxmox-backup/baremetal-proxmox-notification-tests.json",
    ),
}


class Proof:
    """C(remote): the client is connected to another machine."""

    def __init__(self, client: Client, machine: Machine, *, remote: bool = False) -> None:
        self.client, self.machine, self.remote = client, machine, remote
        self.place = PLACES[client.product.title]

    def run(self, names: Sequence[str] | None, *, force: bool, check: bool) -> dict[str, Any]:
        """The result of M(notification_test). Without C(names), all targets that a matcher uses."""
        if not (self.client.installed or check):
            raise self.client.product.not_installed()
        force = force or self.remote
        recorded = {} if force else _FORMAT.migrate(parse_json(self.machine.read(self.place.record)), self.place.record)
        if names is None:
            names = self._in_use() if self.client.installed else []
        due = [name for name in dict.fromkeys(names) if force or recorded.get(name) != self._digest(name)]
        failures = {}
        if due and not check:
            targets = {row["name"]: row for row in self.client.get(f"{self.place.api}/targets")}
            if unknown := [name for name in due if name not in targets]:
                raise InputError(f"targets: {missing('notification target', unknown[0], targets)}.")
            due = [name for name in due if not targets[name].get("disable")]
            failures = {name: reason for name in due if (reason := self._failure(name, targets[name]["type"]))}
            if not force:
                passed = {name: self._digest(name) for name in due if name not in failures}
                text = json.dumps(_FORMAT.stamp(recorded | passed), sort_keys=True)
                write(self.machine.path(self.place.record), text, 0o600)
        changes = [wording.item("send", name, kind="a test message to") for name in due]
        return {"changed": bool(due), "changes": changes, "tested": due, "failures": failures}

    def _in_use(self) -> list[str]:
        """Without mail-to-root, unless root has an address for it."""
        matchers = [row for row in self.client.get(f"{self.place.api}/matchers") if not row.get("disable")]
        names = {name for row in matchers for name in row.get("target", ())}
        if "mail-to-root" in names and not self.client.get("/access/users/root@pam").get("email"):
            names.remove("mail-to-root")
        return sorted(names)

    def _digest(self, name: str) -> str:
        texts = [self.machine.read(path) or "" for path in self.place.files]
        pattern = rf"^\w+: {re.escape(name)}\n(?:\t.*\n?)*"
        parts = [part for text in texts for part in re.findall(pattern, text, re.MULTILINE)]
        if any(part.startswith("sendmail:") for part in parts):
            found = mail.parameters(self.machine.read(mail.MAIN) or "")
            parts += [f"{key} {text}" for key, text in sorted(found.items()) if key.startswith(("relayhost", "smtp_"))]
            parts.append(self.machine.read(mail.LOGIN) or "")
        return digest(json.dumps(parts))

    def _failure(self, name: str, kind: str) -> str | None:
        since = time.time()
        try:
            self.client.post(f"{self.place.api}/targets/{name}/test")
        except (ApiError, ConnectionLost) as error:
            # Proxmox quotes the URL of a webhook
            return mask_paths(getattr(error, "reason", None) or str(error))
        if kind != "sendmail" or self.remote or not self.machine.lstat(mail.MAIN):
            return None
        return self._undelivered(
            self._recipients(self.client.get(f"{self.place.api}/endpoints/sendmail/{name}")), since
        )

    def _recipients(self, target: Mapping[str, Any]) -> list[str]:
        users = [self.client.get(f"/access/users/{name}") for name in target.get("mailto-user", ())]
        return [*target.get("mailto", ()), *(one["email"] for one in users if one.get("email"))]

    def _undelivered(self, recipients: Sequence[str], since: float) -> str | None:
        wanted = {one.lower() for one in recipients}

        def outcomes() -> tuple[bool, dict[str, tuple[str, str]]]:
            lines = _DELIVERY.findall(self.machine.cli.run(_JOURNAL, since=f"@{since:.3f}").stdout)
            found = {(first or to).lower(): (status, reason) for to, first, status, reason in lines}
            return wanted <= found.keys(), found

        try:
            found = Deadline(_SECONDS).until("Postfix to deliver the message", outcomes, interval=0.5)
        except Timeout:
            return f"Postfix has not tried to deliver it within {_SECONDS:g} s. See 'mailq' and 'journalctl -u postfix'"
        refused = [f"{one}: {found[one][0]}: {found[one][1]}" for one in sorted(wanted) if found[one][0] != "sent"]
        return "; ".join(refused) or None


def sentences(node: str, failures: Mapping[str, str]) -> list[str]:
    return [f"{node}: the test message to {name} has failed: {reason}" for name, reason in failures.items()]


def send_tests(module: AnsibleModule, connect: Callable[[AnsibleModule], Client]) -> dict[str, Any]:
    options = read_options(NotificationTestOptions, module.params)
    machine, api_host = Machine(), module.params["api_host"]
    with closing(connect(module)) as client:
        proof = Proof(client, machine, remote=bool(api_host))
        result = proof.run(options.targets, force=options.force, check=module.check_mode)
    failures = sentences(api_host or machine.hostname, result["failures"])
    if failures and options.on_failure == "fail":
        hint = "The target is configured, and the next run tests it again."
        raise ProxmoxError("; ".join(failures), hint=hint, failures=result["failures"])
    for sentence in failures:
        module.warn(sentence)
    return result
