# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a machine needs before its first package: the site's proxy for APT, and its certificate authorities."""

from __future__ import annotations

import re
import ssl
from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import quote

from ..core.findings import Finding, expected
from ..machine.certificates import fingerprint
from ..machine.commands import Command
from ..machine.configuration import HEADER, Refresh, Setting
from ..machine.machine import Machine
from ..machine.pem import blocks
from .apt_proxy import PROXY, SCHEMES
from .options import BaseOptions

AUTHORITIES = "/usr/local/share/ca-certificates/baremetal-proxmox"
BUNDLE = "/etc/ssl/certs/ca-certificates.crt"
_UPDATE = "/usr/sbin/update-ca-certificates"
_HOST = r"[A-Za-z0-9][A-Za-z0-9.-]*"
_URL = re.compile(rf"https?://(?:{_HOST}|\[[0-9A-Fa-f:]+\])(?::(?P<port>\d{{1,5}}))?/?")


def check(given: Mapping[str, Any]) -> Iterator[Finding]:
    """No finding shows a value, which may be a password or a key in the wrong place."""
    proxy = given.get("proxy") or ""
    url = _URL.fullmatch(proxy)
    if url and url["port"] and not 0 < int(url["port"]) < 65536:
        yield Finding("proxy", "expected a port from 1 to 65535")
    for option in ("proxy_username", "proxy_password"):
        if re.search(r"[\r\n]", given.get(option) or ""):
            yield Finding(option, "expected one line, without a line end")
    if proxy and not url:
        hint = "A login belongs in proxy_username and proxy_password" if "@" in proxy else ""
        yield Finding("proxy", "expected a URL such as http://proxy.example.org:3128", hint)
    if given.get("proxy_password") and not given.get("proxy_username"):
        yield Finding("proxy_username", "required with a password")
    for name in given.get("proxy_exceptions") or ():
        if not re.fullmatch(_HOST, str(name)):
            yield expected("a host name or an IPv4 address, without wildcards", name).finding.inside("proxy_exceptions")
    for index, text in enumerate(given.get("ca_certificates") or ()):
        if problem := _unusable(str(text)):
            yield Finding(f"ca_certificates[{index}]", problem)


def _unusable(text: str) -> str | None:
    if "PRIVATE KEY" in text:
        return "contains a private key"
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata="\n".join(blocks(text, "CERTIFICATE")))
    except (ssl.SSLError, ValueError, TypeError):
        return "expected the text of a PEM certificate (-----BEGIN CERTIFICATE-----)"
    return None


def proxy_lines(url: str, exceptions: Sequence[str]) -> list[str]:
    lines = [f'Acquire::{scheme}::Proxy "{url}";' for scheme in SCHEMES]
    return lines + [f'Acquire::{scheme}::Proxy::{name} "DIRECT";' for name in exceptions for scheme in SCHEMES]


def list_settings(machine: Machine, options: BaseOptions) -> Iterator[Setting]:
    if options.proxy is not None:
        yield _proxy(machine, options.proxy, options)
    if options.ca_certificates is not None:
        yield _authorities(machine, options.ca_certificates)


def _proxy(machine: Machine, url: str, options: BaseOptions) -> Setting:
    if url and options.proxy_username:
        login = ":".join(quote(part or "", safe="") for part in (options.proxy_username, options.proxy_password))
        url = url.replace("://", f"://{login}@", 1)
    lines = proxy_lines(url, options.proxy_exceptions)
    text = HEADER.replace("#", "//", 1) + "".join(f"{line}\n" for line in lines)
    secret = "@" in url or "@" in (machine.read(PROXY) or "")
    return Setting("proxy", {PROXY: text if url else None}, private=[PROXY] if secret else ())


def certificates(texts: Sequence[str]) -> list[str]:
    """One by one, as update-ca-certificates needs them."""
    found = (block for text in texts for block in blocks(text, "CERTIFICATE"))
    return list(dict.fromkeys(ssl.DER_cert_to_PEM_cert(ssl.PEM_cert_to_DER_cert(one.strip())) for one in found))


def authorities_in_force(machine: Machine) -> dict[str, str]:
    paths = [f"{AUTHORITIES}/{file.name}" for file in sorted(machine.path(AUTHORITIES).glob("*.crt"))]
    return {path: machine.read(path) or "" for path in paths}


def _authorities(machine: Machine, texts: Sequence[str]) -> Setting:
    wanted = {
        f"{AUTHORITIES}/site-{str(fingerprint(one)).replace(':', '')[:16].lower()}.crt": one
        for one in certificates(texts)
    }
    files: dict[str, str | None] = {**dict.fromkeys(authorities_in_force(machine)), **wanted}
    bundle = machine.read(BUNDLE) or ""
    lacking = [one for one in wanted.values() if one not in bundle]
    if not machine.lstat(_UPDATE):
        # The package ca-certificates may have to come from a mirror with such a certificate. It replaces this file.
        return Setting("ca_certificates", files | ({BUNDLE: bundle + "".join(lacking)} if lacking else {}))
    # Otherwise, the links to a removed certificate stay
    update = Command((_UPDATE, *(["--fresh"] if None in files.values() else [])))
    return Setting("ca_certificates", files, refresh=[Refresh("ca-certificates", update)], stale=bool(lacking))
