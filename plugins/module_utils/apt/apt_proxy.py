# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the proxy that C(base.py) has set for APT, so that other downloads use it, too."""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Iterator
from urllib.parse import urlsplit

from ..machine.machine import Machine

# After 76pveproxy, which Proxmox writes
PROXY = "/etc/apt/apt.conf.d/80baremetal-proxmox-proxy"
SCHEMES = ("http", "https")


def proxy_in_force(machine: Machine) -> tuple[str, list[str]]:
    """The URL with its login, or an empty text, and the exceptions."""
    text = machine.read(PROXY) or ""
    url = re.search(r'^Acquire::http::Proxy "(.*)";$', text, re.MULTILINE)
    return url[1] if url else "", re.findall(r'^Acquire::http::Proxy::(\S+) "DIRECT";$', text, re.MULTILINE)


@contextlib.contextmanager
def proxied(machine: Machine, url: str) -> Iterator[None]:
    """For a download with Ansible's open_url, which takes its proxy from the environment."""
    proxy, exceptions = proxy_in_force(machine)
    names = [f"{scheme}_proxy" for scheme in SCHEMES] if proxy and urlsplit(url).hostname not in exceptions else []
    before = {name: os.environ[name] for name in names if name in os.environ}
    os.environ.update(dict.fromkeys(names, proxy))
    try:
        yield
    finally:
        for name in names:
            del os.environ[name]
        os.environ.update(before)
