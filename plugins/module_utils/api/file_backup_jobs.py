# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The rules for a job of the module C(file_backup) that need no machine."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..core.findings import Finding, expected, listed

TARGETS = ("storage", "repository", "nfs", "mount")
_TAR_ONLY = ("directory", "keep", "encrypt_to")
_LINE = r"[^\x00-\x1f]"
_FORMS = {
    "name": (r"[A-Za-z0-9][A-Za-z0-9_-]{0,39}", "up to 40 letters, digits, '-' and '_'"),
    "paths": (rf"/{_LINE}*", "an absolute path"),
    "exclude_mounts": (rf"/{_LINE}*", "an absolute path"),
    "schedule": (r"[A-Za-z0-9*][A-Za-z0-9*:,./~_ +-]*", "a calendar event such as daily or '02:30', in quotes"),
    "storage": (r"[A-Za-z][A-Za-z0-9._-]*", "a storage ID"),
    "repository": (r"\S+@\S+:[A-Za-z0-9_][A-Za-z0-9._-]*", "USER@REALM!TOKEN@SERVER:DATASTORE"),
    "namespace": (r"[A-Za-z0-9_][A-Za-z0-9._/-]*", "a namespace such as site/files"),
    "nfs": (rf"(?:[A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:.]+\]):/{_LINE}*", "SERVER:/EXPORT"),
    "mount": (rf"(?!/+$)/{_LINE}+", "the absolute path of a mount point other than /"),
    "directory": (rf"(?!/|(?:.*/)?\.\.(?:/|$)){_LINE}+", "a relative path inside the share"),
    "encrypt_to": (r"age1[a-z0-9]{58}|ssh-(?:ed25519|rsa) [A-Za-z0-9+/=]+(?: .*)?", "a public key of age or SSH"),
    "mail": (r"[A-Za-z0-9_][\w.+=-]*(?:@[A-Za-z0-9.-]+)?", "an email address"),
}


def key_text(key: object) -> str | None:
    """The text of a key file of proxmox-backup-client without a passphrase. Ansible may have parsed its JSON."""
    try:
        found = key if isinstance(key, Mapping) else json.loads(str(key))
    except ValueError:
        return None
    usable = isinstance(found, Mapping) and found.get("data") and not found.get("kdf")
    return json.dumps(dict(found), sort_keys=True) if usable else None


def check(config: Sequence[Mapping[str, Any]]) -> Iterator[Finding]:
    """Paths of the findings start with the name of the job in brackets."""
    names = [job.get("name") for job in config]
    for index, job in enumerate(config):
        found = [*_forms(job), *(() if job.get("state") == "absent" else _rules(job))]
        found += [Finding("", "listed twice")] if names[index] in names[:index] else []
        yield from (one.inside(f"[{job.get('name')}]") for one in found)


def _forms(job: Mapping[str, Any]) -> Iterator[Finding]:
    for option, (pattern, meaning) in _FORMS.items():
        given = job.get(option)
        for value in given if isinstance(given, list) else [] if given is None else [given]:
            # without quotes, YAML reads 22:30 as a number
            if not re.fullmatch(pattern, str(value)) or (option == "schedule" and str(value).isdigit()):
                # it may be a private key
                shown = (
                    Finding("", f"expected {meaning}") if option == "encrypt_to" else expected(meaning, value).finding
                )
                yield shown.inside(option)
    if job.get("webhook") is not None and not re.fullmatch(
        r"https?://[A-Za-z0-9.:\[\]_-]+(?:[/?][!-~]*)?", job["webhook"]
    ):
        yield Finding("webhook", "expected an HTTP or HTTPS URL without a login")
    if job.get("encryption_key") is not None and not key_text(job["encryption_key"]):
        yield Finding(
            "encryption_key", "expected the text of a key file from 'proxmox-backup-client key create --kdf none'"
        )


def _rules(job: Mapping[str, Any]) -> Iterator[Finding]:
    targets = [option for option in TARGETS if job.get(option)]
    if not job.get("paths") and not job.get("node_configuration"):
        yield Finding("paths", "required without node_configuration")
    if len(targets) != 1:
        yield Finding("", f"expected one of storage, nfs and mount, found {listed(targets) or 'none'}")
    elif targets[0] in ("nfs", "mount"):
        if (job.get("keep") or 0) < 1:
            yield Finding("keep", f"required with {targets[0]}: the number of archives to keep, at least 1")
        if job.get("node_configuration") and not job.get("encrypt_to") and not job.get("unencrypted"):
            problem = "required, because the configuration of a node contains its keys and passwords"
            yield Finding("encrypt_to", problem, "If only you can read the share, set unencrypted: true instead")
    else:
        for option in (option for option in _TAR_ONLY if job.get(option) not in (None, [])):
            hint = "On a backup server, prune jobs remove old backups" if option == "keep" else ""
            yield Finding(option, "only valid with nfs or mount", hint)
    if job.get("encryption_key") and targets != ["repository"]:
        yield Finding("encryption_key", "only valid for backups of a guest to a backup server")
