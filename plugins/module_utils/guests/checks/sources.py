# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the other modules of a call know against a new guest or disk: its image, and its firewall."""

from __future__ import annotations

from collections.abc import Iterator

from ...core.findings import Finding
from ...view.cluster import ClusterView
from ..planning.plan import GuestPlan


def check_images(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """A new VM may also install itself from an ISO image."""
    images = view.api.forecast.images if view.api.forecast else {}
    files = plan.wanted.list_files() if plan.is_new else plan.to_set.list_files()
    for option, volume in files.items():
        if volume not in images or not (plan.is_new or option.endswith(".import_from")):
            continue
        if reason := images[volume](plan.guest.node):
            hint = "Give the listed version a new name, or remove the file so that it is downloaded again"
            yield plan.refuse(option, f"{volume} is not used, because {reason}", hint)


def check_firewall(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """Its own module would only refuse it once the guest exists."""
    forecast = view.api.forecast
    if plan.is_new and forecast and (firewall := forecast.new_firewalls.get(plan.vmid)):
        yield from firewall.check(view.api)
