# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The Git repository and the commit from which a project installs the collection."""

from __future__ import annotations

import os
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

from .new_inventory import Unusable

URL, VERSION = "pve_gather_collection_url", "pve_gather_collection_version"
# It asks for a project, and has the URL
SHORT_FORM = "pve_gather_project_from"
# Without what pip, ansible-galaxy or YAML would read as more than a URL
_PATH = r"[\w.~%+:/\[\]-]+"
_WITH_SCHEME = re.compile(rf"(?:https?://|git://|file://|ssh://(?:[\w.-]+@)?){_PATH}")
_LIKE_SCP = re.compile(rf"(?P<login>\w[\w.-]*@[\w.-]+):/?(?P<path>{_PATH})")
_WITH_LOGIN = re.compile(r"https?://[^/]*@")
_COMMIT = re.compile(r"[0-9a-f]{40}")
_SECONDS = 60


@dataclass(frozen=True)
class Source:
    url: str
    commit: str

    @property
    def for_pip(self) -> str:
        if short := _LIKE_SCP.fullmatch(self.url):
            return f"git+ssh://{short['login']}/{short['path']}"
        return f"git+{self.url}"


def pinned(url: str, version: str, variable: str = URL) -> Source:
    """A branch or tag becomes the commit that it has now. C(variable): the one that has the URL."""
    url, version = _checked(url, variable), version.strip() or "HEAD"
    return Source(url, version if _COMMIT.fullmatch(version) else _commit(url, version, variable))


def _checked(url: str, variable: str) -> str:
    """No message has the URL, in which there may be a password."""
    url = os.path.expanduser(url.strip().removeprefix("git+"))
    if not url:
        raise Unusable(f"{variable}: required for a project. Name the Git repository of the collection.")
    if _WITH_LOGIN.match(url):
        raise Unusable(f"{variable}: has a login, which would be committed. Use SSH, or a credential helper of Git.")
    if os.path.isdir(url):
        return Path(url).resolve().as_uri()
    if not (_WITH_SCHEME.fullmatch(url) or _LIKE_SCP.fullmatch(url)):
        raise Unusable(
            f"{variable}: expected a directory, or a URL such as https://git.example.org/baremetal.proxmox.git."
        )
    return url


def _commit(url: str, version: str, variable: str) -> str:
    hint = f"To do without it, set {VERSION} to the 40 digits of a commit."
    try:
        listing = subprocess.run(
            ["git", "ls-remote", "--", url],
            env=os.environ | {"GIT_TERMINAL_PROMPT": "0"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=_SECONDS,
            check=True,
        )
    except subprocess.CalledProcessError as error:
        reason = error.stderr.strip().partition("\n")[0]
        raise Unusable(f"{variable}: Git cannot read {url} ({reason}). {hint}") from error
    except (OSError, subprocess.TimeoutExpired) as error:
        raise Unusable(f"{variable}: Git cannot read {url} ({error}). {hint}") from error
    commits = {name: commit for commit, name in map(str.split, listing.stdout.splitlines())}
    # An annotated tag is listed a second time, with its commit
    for name in (f"refs/tags/{version}^{{}}", f"refs/tags/{version}", f"refs/heads/{version}", version):
        if name in commits:
            return commits[name]
    raise Unusable(f"{VERSION}: {url} has no branch or tag `{version}`. A commit needs all of its 40 digits.")
