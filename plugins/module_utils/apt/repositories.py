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
from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ..core import identifiers, wording
from ..core.effects import Declared
from ..core.errors import InputError, ProxmoxError
from ..core.secrecy.http_secrets import MALFORMED_URL, shown_url
from ..machine.files import write
from ..machine.machine import Machine
from . import apt_proxy, apt_sources

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule

ETC_APT = "/etc/apt"
MODE = 0o644
CONFIG_SPEC = {
    "name": {"type": "str", "required": True},
    "uri": {"type": "str", "required": True},
    "suite": {"type": "str", "required": True},
    "components": {"type": "list", "elements": "str", "required": True},
    "signed_by": {"type": "path", "required": True},
    "keyring_url": {"type": "str", "no_log": False},
    "checksum": {"type": "str", "no_log": False},
}
ARGUMENTS: dict[str, Any] = {
    "config": {"type": "list", "elements": "dict", "required": True, "options": CONFIG_SPEC},
    "disable": {"type": "list", "elements": "str", "default": []},
    "debian": {"type": "list", "elements": "str", "default": []},
    "debian_release": {"type": "str"},
}


def converge(module: RunningModule) -> dict[str, Any]:
    _check(module.params)
    sources = apt_sources.Sources(ETC_APT)
    try:
        apt_sources.add_components(sources, module.params["debian_release"], module.params["debian"])
        apt_sources.converge(sources, ETC_APT, module.params["config"], module.params["disable"])
    except re.error as error:
        raise InputError(f"disable: {error.pattern!r} is not a valid regular expression: {error}.") from error
    written = sources.changed()
    own = [os.path.join(ETC_APT, "sources.list.d", f"{item['name']}.sources") for item in module.params["config"]]
    unreadable = [path for path in own if path not in written and _unreadable(path)]
    keyrings = {
        one["signed_by"]: one for one in module.params["config"] if one["keyring_url"] and not _has_keyring(one)
    }
    diff = [
        {
            "before_header": path,
            "after_header": path,
            "before": _raw(sources.before.get(path, "")).decode(errors="replace"),
            "after": _raw(sources.text(path)).decode(errors="replace"),
        }
        for path in written
    ]
    if not module.check_mode:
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
        summaries[path] = f"downloads the repository's signing key from {shown_url(item['keyring_url'])}"
    return Declared(result, *(replace(one, summary=summaries.get(one.subject, "")) for one in wording.files(result)))


def _raw(text: str) -> bytes:
    """Comments may be in any encoding."""
    return text.encode(errors="surrogateescape")


def _check(params: Mapping[str, Any]) -> None:
    for item in params["config"]:
        identifiers.require("config.name", item["name"], r"\w[\w.-]*", "a file name without a directory")
        for option in ("uri", "suite", "signed_by"):
            identifiers.require(f"config.{option}", item[option], r"\S.*", "a single line")
        for name in item["components"]:
            identifiers.require("config.components", name, r"\S+", "a component")
    for name in params["debian"]:
        identifiers.require("debian", name, r"\S+", "a component")
    # an empty one matches every repository
    for pattern in params["disable"]:
        identifiers.require("disable", pattern, r"(?s).*\S.*", "a regular expression")


def _has_keyring(item: Mapping[str, Any]) -> bool:
    """Whether the keyring exists, and is the expected one."""
    try:
        with open(item["signed_by"], "rb") as file:
            return _matches(file.read(), item["checksum"])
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


def _download(item: Mapping[str, Any]) -> bytes:
    # takes a while to import
    from ansible.module_utils.urls import ConnectionError as UrlError
    from ansible.module_utils.urls import open_url

    url, checksum = item["keyring_url"], item["checksum"]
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
