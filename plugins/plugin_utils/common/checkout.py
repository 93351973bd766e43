# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the Git repository that contains the inventory."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from ...module_utils.resources.tracking.revisions import DIGITS, Checkout

# The lists travel to a node with each call that uses the record
_MOST_ANCESTORS, _MOST_ABANDONED = 1000, 100
_FAILURES = (OSError, ValueError, subprocess.SubprocessError)


def read_head(directory: Path) -> dict[str, str]:
    """Return C(commit) and C(tree). Untracked files count only in the directory of the inventory, where Ansible reads them."""
    found = {}
    try:
        found["commit"] = _git(directory, "rev-parse", "HEAD")
        edited = _git(directory, "status", "--porcelain", "--untracked-files=no")
        added = _git(directory, "ls-files", "--others", "--exclude-standard")
    except _FAILURES:
        return found
    return {**found, "tree": "dirty" if edited or added else "clean"}


def read_checkout(directory: Path) -> Checkout:
    """Return an empty checkout if Git cannot tell."""
    head = read_head(directory)
    if "commit" not in head:
        return Checkout()
    try:
        words = _git(directory, "rev-list", "--timestamp", f"--max-count={_MOST_ANCESTORS}", "HEAD").split()
        times, ancestors = list(map(int, words[::2])), words[1::2]
        abandoned = _git(directory, "rev-list", f"--max-count={_MOST_ABANDONED}", "--reflog", "--not", "--all").split()
        is_shallow = _git(directory, "rev-parse", "--is-shallow-repository") == "true"
    except _FAILURES:
        return Checkout()
    checkout = Checkout(
        commit=head["commit"][:DIGITS],
        time=times[0],
        dirty=head.get("tree") == "dirty",
        ancestors=_abbreviate(ancestors),
        abandoned=_abbreviate(abandoned),
    )
    if is_shallow or len(ancestors) == _MOST_ANCESTORS:
        return replace(checkout, complete_since=times[-1])
    return checkout


def identify_inventory(directory: Path, sources: Sequence[str]) -> list[str]:
    """Return texts of which each is the same in all clones, and differs for any other inventory. C(sources): its paths."""
    try:
        top = _git(directory, "rev-parse", "--show-toplevel")
        if not _git(directory, "ls-files") and _git(
            directory, "ls-files", "--others", "--ignored", "--exclude-standard"
        ):
            return []
        # a shallow clone takes its oldest commit for the first one, so that only its URL tells
        repositories = _git(directory, "rev-list", "--max-parents=0", "HEAD").split()
        url = _git(directory, "config", "--default=", "remote.origin.url")
    except _FAILURES:
        return []
    if url:
        # without the protocol and the login, which differ between people
        repositories.append("/".join(re.split("[/:]", url.rstrip("/").removesuffix(".git"))[-2:]))
    inside = [os.path.relpath(source, top) for source in sources]
    return [f"{repository} {inside}" for repository in repositories]


def _abbreviate(commits: list[str]) -> str:
    return " ".join(commit[:DIGITS] for commit in commits)


def _git(directory: Path, *arguments: str) -> str:
    command = ["git", "--no-optional-locks", "-C", str(directory), *arguments]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, timeout=5, check=True)
    return done.stdout.decode(errors="replace").strip()
