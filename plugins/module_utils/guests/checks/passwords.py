# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Cloud-init passwords that Proxmox would spoil, or has stored in clear text."""

from __future__ import annotations

from collections.abc import Iterator

from ...core.findings import Finding
from ...view.cluster import ClusterView
from ..options.cloud_init import PASSWORD, is_clear_text
from ..planning.plan import GuestPlan


def check_password_hash(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    """An update takes these hashes for passwords, and hashes them again."""
    if not plan.starts_empty and plan.to_set.cipassword.startswith(("$2b$", "$y$")):
        problem = "Proxmox does not know this kind of hash, and takes it for the password itself"
        yield plan.refuse(PASSWORD, problem, "Use a SHA-512 hash")


def check_stored_password(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """The API masks the password, so only a run on a node can tell."""
    if plan.existing is None or not plan.existing.has_password or plan.before.is_windows:
        return
    if is_clear_text(view.guests.read_config_file(plan.guest).current.settings.get(PASSWORD, "")):
        problem = "stored in clear in the VM's configuration, its cloud-init drive and its backups"
        yield plan.warn(PASSWORD, problem, "Set a new password")
