# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(apt_repositories): enables what is listed, and disables its rivals."""

from __future__ import annotations

import hashlib
import http.client
import os
import re
import stat
from dataclasses import replace
from typing import Any

from ..core import wording
from ..core.effects import Declared
from ..core.errors import InputError, ProxmoxError
from ..core.secrecy.http_secrets import MALFORMED_URL, shown_url
from ..machine.files import write
from ..machine.machine import Machine
from . import apt_proxy, apt_sources
from .repository_options import Repository, RepositoryOptions

ETC_APT = "/etc/apt"
MODE = 0o644


def configure(options: RepositoryOptions, *, check: bool) -> dict[str, Any]:
    sources = apt_sources.Sources(ETC_APT)
    try:
        apt_sources.add_components(sources, options.debian_release, options.debian)
        apt_sources.converge(sources, ETC_APT, options.config, options.disable)
    except re.error as error:
        raise InputError(f"disable: {error.pattern!r} is not a valid regular expression: {error}.") from error
    written = sources.changed()
    own = [os.path.join(ETC_APT, "sources.list.d", f"{item.name}.sources") for item in options.config]
    unreadable = [path for path in own if path not in written and _unreadable(path)]
    keyrings = {one.signed_by: one for one in options.config if one.keyring_url and not _has_keyring(one)}
    diff = [
        {
            "before_header": path,
            "after_header": path,
            "before": _raw(sources.before.get(path, "")).decode(errors="replace"),
            "after": _raw(sources.text(path)).decode(errors="replace"),
        }
        for path in written
    ]
    if not check:
        for path, content in [(path, _download(one)) for path, one in keyrings.items()]:
            os.makedirs(os.path.dirname(path), exist_ok=True)
            write(path, content, MODE)
        for path in written:
            write(path, _raw(sources.text(path)), MODE)
        for path in unreadable:
            os.chmod(path, MODE)
    result = {
        "changed": bool(written or unreadable or keyrings),
        "files": sorted([*written, *unreadable, *keyrings]),
        "diff": diff,
    }
    summaries = dict.fromkeys(unreadable, "makes it readable for all users")
    for path, item in keyrings.items():
        summaries[path] = f"downloads the repository's signing key from {shown_url(item.keyring_url or '')}"
    return Declared(result, *(replace(one, summary=summaries.get(one.subject, "")) for one in wording.files(result)))


def _raw(text: str) -> bytes:
    """Comments may be in any encoding."""
    return text.encode(errors="surrogateescape")


def _has_keyring(item: Repository) -> bool:
    """Whether the keyring exists, and is the expected one."""
    try:
        with open(item.signed_by, "rb") as file:
            return _matches(file.read(), item.checksum)
    except FileNotFoundError:
        return False


def _matches(content: bytes, checksum: str | None) -> bool:
    if not checksum:
        return True
    algorithm, _colon, digest = checksum.partition(":")
    try:
        return hashlib.new(algorithm, content).hexdigest() == digest.strip().lower()
    except ValueError as error:
        raise InputError(f"checksum: expected 'sha256:DIGEST' or 'sha512:DIGEST', found '{checksum}'.") from error


def _download(item: Repository) -> bytes:
    # takes a while to import
    from ansible.module_utils.urls import ConnectionError as UrlError
    from ansible.module_utils.urls import open_url

    url, checksum = item.keyring_url or "", item.checksum or ""
    try:
        with apt_proxy.proxied(Machine(), url):
            content: bytes = open_url(url, timeout=60).read()
    except (ValueError, http.client.InvalidURL):
        raise ProxmoxError(f"keyring_url: {shown_url(url)} cannot be downloaded: {MALFORMED_URL}.") from None
    except (OSError, UrlError, http.client.HTTPException) as error:
        raise ProxmoxError(f"keyring_url: {shown_url(url)} cannot be downloaded: {error}.") from error
    if not _matches(content, checksum):
        found = hashlib.new(checksum.partition(":")[0], content).hexdigest()
        raise ProxmoxError(
            f"keyring_url: {shown_url(url)} has the checksum {found} instead of {checksum.partition(':')[2]}."
        )
    return content


def _unreadable(path: str) -> bool:
    """apt reads repository files without root privileges."""
    return os.path.exists(path) and stat.S_IMODE(os.stat(path).st_mode) & MODE != MODE
