# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the installed collection is the one that the project pins.

ansible-galaxy does not record the commit that it installs. What can be known is whether the pin has changed since then.
"""

from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import yaml

from ...module_utils.core.findings import Finding

_REQUIREMENTS = "collections/requirements.yml"
_HINT = f"Run: ansible-galaxy collection install --force -r {_REQUIREMENTS}"


def outdated(project: Path, installed: Path) -> Iterator[Finding]:
    file, manifest = project / _REQUIREMENTS, installed / "MANIFEST.json"
    if not (file.is_file() and manifest.is_file() and (pin := _pin(file.read_bytes()))):
        return
    version = json.loads(manifest.read_bytes())["collection_info"]["version"]
    if release := re.fullmatch(r"(?:v|==)?(\d+\.\d+\.\d+)", pin):
        if release[1] != version:
            yield Finding("", f"pins {pin}, but {version} is installed", _HINT, _REQUIREMENTS, warning=True)
    elif re.fullmatch("[0-9a-f]{7,40}", pin) and installed.resolve().is_relative_to(project.resolve()):
        moment = manifest.stat().st_mtime
        if file.stat().st_mtime > moment and _pin(_checked_out(project, moment)) != pin:
            problem = f"pins the commit {pin[:12]}, and has changed since {version} was installed"
            yield Finding("", problem, _HINT, _REQUIREMENTS, warning=True)


def _pin(text: bytes) -> str:
    """A repository may have any name, so the only one counts as that of this collection."""
    try:
        entries = [one for one in yaml.load(text, yaml.BaseLoader)["collections"] if isinstance(one, dict)]
    except yaml.YAMLError, KeyError, TypeError:
        return ""
    named = [one for one in entries if re.search(r"baremetal\Wproxmox", str(one.get("name")))]
    own = named or [one for one in entries if one.get("type") == "git"]
    return str(own[0].get("version", "")) if len(own) == 1 else ""


def _checked_out(project: Path, moment: float) -> bytes:
    """Return the file as it was at that time, or nothing if Git cannot tell."""
    command = ["git", "-C", str(project), "show", f"HEAD@{{{int(moment)}}}:./{_REQUIREMENTS}"]
    try:
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, timeout=10, check=True)
    except OSError, subprocess.SubprocessError:
        return b""
    # it warns if its log does not go back that far
    return b"" if done.stderr else done.stdout
