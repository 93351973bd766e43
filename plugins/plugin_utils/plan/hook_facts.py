# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What hooks get to know of their host before they run: its facts, and its private files."""

from __future__ import annotations

from ansible import constants

from ...module_utils.machine.private_paths import PrivatePaths
from ..hooks import host_facts, journal
from ..steps.context import Data, Host
from ..steps.model import Call, Phase, Work

PHASE = Phase("hook_facts")


@PHASE.step(host_facts.MODULE, reads=True)
def gather(_host: Host) -> Work:
    yield Call()


@PHASE.decision
def variables(host: Host) -> Data:
    """Return the facts under the names that many roles use, such as C(ansible_os_family), if Ansible does not set these."""
    if constants.INJECT_FACTS_AS_VARS:
        return {}
    given = host.run.variables
    facts = {f"ansible_{name}": value for name, value in given.get("ansible_facts", {}).items()}
    earlier = journal.get_names(host.name, journal.PROVIDED)
    provided = {}
    for name, value in host_facts.select(facts).items():
        # a VLAN interface has a dot, and the inventory keeps its own variables
        if name.isidentifier() and (name in earlier or name not in given):
            provided[name] = value
    journal.add_names(host.name, journal.PROVIDED, provided)
    return provided


@PHASE.step("node_info", reads=True)
def search(host: Host) -> Work:
    """A run only has diffs with --diff."""
    given = host.run.variables
    if "__pve_hook" not in given or (given["__pve_hook"]["has_plan"] and given.get("ansible_diff_mode")):
        yield Call({"gather": ["private_paths"]})


@PHASE.step(reads=True)
def note(host: Host) -> Work:
    if found := host.answer("hook_facts.search").get("node", {}).get("private_paths"):
        journal.put_private_paths(host.name, PrivatePaths(found["paths"], found["links"]))
    return ()
