# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lists of the inventory that still name a guest that the run removes. Their modules would only notice after the removal."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

from ..guests.phases import guest
from ..steps.context import Data, Host
from ..steps.model import Note, Problem, Work


@dataclass(frozen=True)
class Mention:
    """The C(key) of the items of a variable, in which C(pattern) finds VMIDs. C(title) is the key that names an item.

    C(effect): what happens if the module accepts a guest that does not exist.
    """

    module: str
    variable: str
    title: str
    key: str
    pattern: str = r"\d+"
    effect: str = ""


_MENTIONS = (
    Mention("pool", "pve_access_pools", "poolid", "vms"),
    Mention("replication_job", "pve_datacenter_replication_jobs", "id", "id", r"^\d+"),
    Mention("ha", "pve_ha_guests", "sid", "sid"),
    Mention("ha", "pve_ha_placement", "name", "guests"),
    Mention("backup_job", "pve_backup_jobs", "id", "vmid", effect="the job will fail"),
    Mention("backup_job", "pve_backup_jobs", "id", "exclude", effect="the job will skip the next guest with this VMID"),
    Mention("acl", "pve_access_acls", "path", "path", r"^/vms/(\d+)", "this applies to the next guest with this VMID"),
)


def still_named(host: Host, config: Data) -> Work:
    """C(config): the options of the modules that this step runs. A list that the run does not apply stops nothing."""
    removed = _removed(host, config)
    if not removed:
        return
    for mention in _MENTIONS:
        applied = mention.module in config or (mention.module == "ha" and _configures_ha(host))
        for place, vmid in _named(host, mention):
            if vmid not in removed:
                continue
            text = f"{host.name}: {place}: names the guest {removed[vmid]}, which the inventory removes"
            if mention.effect:
                yield Note(f"{text}, so {mention.effect}. Take it out of this list.")
            elif applied:
                yield Problem(f"{text}. Take it out of this list. To replace the guest instead, see docs/rebuild.md.")
            else:
                yield Note(f"{text}. Take it out of this list before you run site.yml.")


def _configures_ha(host: Host) -> bool:
    variables = host.run.variables
    if not (host.run.planning or variables.get("__pve_site")) or "ha" in variables.get("ansible_skip_tags", ()):
        return False
    return not {"all", "ha"}.isdisjoint(variables.get("ansible_run_tags", ["all"]))


def _removed(host: Host, config: Data) -> dict[str, str]:
    """Return the confirmations that take effect, by VMID."""
    if "vm" not in config or not config["vm"].get("allow_remove"):
        return {}
    confirmed = {str(text).partition(" ")[0]: str(text) for text in config["vm"]["allow_remove"]}
    unwanted = confirmed.keys() - {str(item.get("vmid")) for item in guest.declared(host)}
    if config["vm"].get("state") != "overridden":
        unwanted &= {str(item.get("vmid")) for kind in guest.KINDS for item in config[kind]["config"]}
    return {vmid: confirmed[vmid] for vmid in unwanted}


def _named(host: Host, mention: Mention) -> Iterator[tuple[str, str]]:
    """Yield each place with its VMID."""
    for item in host.values.get(mention.variable) or ():
        title = item.get(mention.title, item.get("name"))
        value = title if mention.key == mention.title else item.get(mention.key)
        for vmid in re.findall(mention.pattern, str(value)):
            yield f"{mention.variable}[{title}].{mention.key}", vmid
