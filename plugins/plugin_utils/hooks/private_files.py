# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a task reads or writes a file that not all users of the host may read."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ...module_utils.machine.private_paths import PrivatePaths
from .vaults import texts_in

Arguments = Mapping[str, object]
# All that decides about it
ARGUMENTS = ("dest", "destfile", "path", "name", "src", "remote_src", "cron_file", "mode")
# Their diffs and results have no content, or only public keys
_WITHOUT_CONTENT = ("acl", "authorized_key", "file", "find", "known_hosts", "mount", "stat", "tempfile")
_NAME_IS_PATH = ("blockinfile", "file", "ini_file", "lineinfile", "replace")
_PATH = re.compile(r"""(?<![^\s'"=<(])[/~][^\s'"|;&)]*""")
_CRONTABS = "/var/spool/cron/crontabs"


def list_targets(module: str, arguments: Arguments) -> Iterator[str]:
    if module == "cron":
        name = str(arguments.get("cron_file") or _CRONTABS)
        yield name if name.startswith("/") else f"/etc/cron.d/{name}"
    for option in ("dest", "destfile", "path", "name"):
        if isinstance(path := arguments.get(option), str) and (option != "name" or module in _NAME_IS_PATH):
            yield path


def list_made_private(module: str, arguments: Arguments) -> list[str]:
    """Return the files and directories to which a task gives a mode that excludes other users."""
    mode = arguments.get("mode")
    if mode is None or _lets_others_read(mode, is_directory=arguments.get("state") == "directory"):
        return []
    return [path.rstrip("/") for path in list_targets(module, arguments)]


def _lets_others_read(mode: object, *, is_directory: bool) -> bool:
    bits, letters = (0o5, "rxX") if is_directory else (0o4, "r")
    if isinstance(mode, int):
        return bool(mode & bits)
    if re.fullmatch(r"(?:0o)?[0-7]+", str(mode)):
        return bool(int(str(mode), 8) & bits)
    clauses = re.findall(r"(?:^|,)(?:[ugo]*[oa][ugo]*)?([-+=])(\w*)", str(mode))
    return bool(clauses) and clauses[-1][0] != "-" and not set(letters).isdisjoint(clauses[-1][1])


def list_contents(module: str, arguments: Arguments) -> list[str]:
    """Return the files whose content the diff of a task may show."""
    if module in _WITHOUT_CONTENT:
        return []
    paths = list(list_targets(module, arguments))
    if arguments.get("remote_src") and str(arguments.get("src")).startswith("/"):
        paths.append(str(arguments["src"]))
    return paths


def has_private_diff(module: str, arguments: Arguments, private: PrivatePaths) -> bool:
    """Return whether the content is private before or after the task."""
    paths = list_contents(module, arguments)
    if paths and list_made_private(module, arguments):
        return True
    # the target may be a directory
    name = str(arguments.get("src") or "").rpartition("/")[2]
    inside = [f"{path}/{name}" for path in paths if "src" in arguments]
    return any(map(private.covers, paths)) or any(map(private.covers_inside, inside))


def may_read(module: str, arguments: Arguments, private: PrivatePaths) -> bool:
    """Return whether the result may have the content of such a file, as that of slurp or of a command does."""
    if module in _WITHOUT_CONTENT:
        return False
    own = [value for name, value in arguments.items() if not name.startswith("_ansible_")]
    paths = [path for text in texts_in(own) for path in _PATH.findall(text)]
    if module == "slurp":
        paths += texts_in(own)
    for path in paths:
        if path.startswith(("/dev/", "/proc/", "/sys/")):
            continue
        # a pattern stands for its directory, and a directory for all that is in it
        place = re.sub(r"[^/]*[*?[{$].*", "", path).rstrip("/")
        if place and (private.covers(place) or private.covers_inside(place)):
            return True
    return False
