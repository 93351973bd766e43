# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The default locale of Debian and Ubuntu: locale-gen(8) and locale.conf(5)."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..core.errors import InputError
from ..core.findings import expected
from ..machine.commands import Command
from ..machine.configuration import Refresh, Setting
from ..machine.machine import Machine

BUILT_IN = ("C", "C.UTF-8", "POSIX")
_SUPPORTED = "/usr/share/i18n/SUPPORTED"


def read_locale(value: object) -> str:
    name = re.sub(r"(?i)\.utf-?8", ".UTF-8", str(value).strip())
    if name not in BUILT_IN and not re.fullmatch(r"[a-z]{2,3}(_[A-Z]{2})?(\.[A-Z0-9-]+)?(@[a-z]+)?", name):
        raise expected("a locale such as en_US.UTF-8", value).inside("locale")
    return name


def settings(machine: Machine, name: str) -> Iterator[Setting]:
    """Other locales and variables stay. In check mode, the package with the list of locales may be missing."""
    supported = machine.read(_SUPPORTED)
    if name not in BUILT_IN and supported is not None:
        line = re.search(rf"(?m)^{re.escape(name)} .*", supported)
        if line is None:
            raise InputError(f"locale: no locale '{name}' in {_SUPPORTED}.")
        text = _with_line(machine.read("/etc/locale.gen"), rf"{re.escape(name)}[ \t].*", line[0])
        yield Setting("locale", {"/etc/locale.gen": text}, refresh=[Refresh("locale-gen", Command(("locale-gen",)))])
    # a link since Debian 13 and Ubuntu 24.04
    path = "/etc/locale.conf" if machine.path("/etc/default/locale").is_symlink() else "/etc/default/locale"
    old = machine.read(path) or ""
    if f'LANG="{name}"' not in old.splitlines():
        yield Setting("locale", {path: _with_line(old, "LANG=.*", f"LANG={name}")})


def _with_line(text: str | None, pattern: str, line: str) -> str:
    result, found = re.subn(f"(?m)^{pattern}$", line, text or "")
    return result if found else "\n".join([*result.splitlines(), line, ""])
