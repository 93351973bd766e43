# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/gather.yml and new.yml, which write an inventory and change no host."""

from __future__ import annotations

from ....module_utils.core.parsers import tidied
from ...steps import exclusion, members
from ...steps.context import Data, Host
from ...steps.model import Call, Phase, Work
from ..source import SHORT_FORM

PHASE = Phase("gather", run_by="playbooks/gather.yml")


@PHASE.decision
def options(host: Host) -> Data:
    names = ("directory", "keep", "overwrite", "project", "collection_url", "collection_version")
    found = host.values.pick(**{name: f"pve_gather_{name}" for name in names})
    if SHORT_FORM in host.values:
        found |= {"project": True, "collection_url": host.values[SHORT_FORM]}
    return {**found, "groups": tidied({"each": {"type": "list"}}, host.values["pve_gather_groups"])}


@PHASE.decision
def excluded(host: Host) -> Data:
    return exclusion.options(host)


@PHASE.step("ansible.builtin.ping", reads=True)
def reach(_host: Host) -> Work:
    yield Call()


@PHASE.decision
def parts(host: Host) -> list[str]:
    """One node is enough to read the cluster-wide configuration."""
    nodes = [name for name in options(host)["groups"].get("pve", ()) if name in host.run.play]
    found = members.membership(host)
    nodes.sort(key=lambda name: (name in found.outsiders, name in found.cut_off))
    return ["host", "backup_server", *(["cluster"] if [host.name] == nodes[:1] else [])]
