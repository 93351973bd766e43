# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rewords the messages of a module for a run from an inventory, whose user sets variables and not options."""

from __future__ import annotations

import re
from collections.abc import Collection

from .context import Data

# By module, the variable for its list "config". In a plan, a problem begins with the name of the module instead.
LISTS = {"node_datasets": "pve_storage_datasets", "node_iscsi": "pve_storage_iscsi_logins"}
# For options that only the command line sets, or that have no variable
PHRASES = {
    "set allow_wipe: true for the run": "run with -e ceph_allow_wipe=true",
    "and allow_wipe: true for the run": "and run with -e ceph_allow_wipe=true",
    ", or set allow_last": "",
    "see the option force": "call the module ceph_osd with its option force",
    "remove it with state: absent and osds": "call the module ceph_osd with state: absent and osds",
    "the OSD with state: absent": "the OSD with pve_ceph_osds_remove",
    "set quorum: false (pve_upgrade_quorum)": "set pve_upgrade_quorum: false",
    "the option guests, or pve_upgrade_guests in the inventory": "pve_upgrade_guests",
    ", or the option protocol": "",
    "Set serial to": "Set pve_install_serial to",
}
_REMOVAL = "set allow_remove:"
# A list of the inventory may have other consents, which "set" would overwrite
_CONSENT = re.compile(r"\bset (?=(?:pve|pbs)_\w+: \[(?!\]))")
# Of an answer, and of a line of the plan
_TEXTS = ("msg", "problems", "warnings", "warned", "change", "subject")


def with_variables(module: str, arguments: Data, answer: Data, step_id: str = "") -> Data:
    """Return the answer to a call with reworded messages. Changes keep their words, which approved plans rely on."""
    if module == "resources":
        return _with_texts(answer, arguments["config"])
    if module != "planned_changes" or "planned" not in answer:
        return _with_texts(answer, [module, step_id])
    by_step: dict[str, list[str]] = {}
    for step in arguments["steps"]:
        by_step.setdefault(step["id"], [step["id"]]).extend(step["modules"])
    lines = []
    for line in answer["planned"]:
        is_finding = line.get("kind") == "problem" or line.get("action") == "pending"
        lines.append(_with_texts(line, by_step.get(line.get("id"), ())) if is_finding else line)
    return {**_with_texts(answer, ()), "planned": lines}


def _with_texts(values: Data, modules: Collection[str]) -> Data:
    found = dict(values)
    for key in found.keys() & _TEXTS:
        if isinstance(found[key], list):
            found[key] = [_reworded(one, modules) for one in found[key]]
        else:
            found[key] = _reworded(found[key], modules)
    if found.get("msg") != values.get("msg"):
        # it has a copy of the message, which is printed as well
        found.pop("exception", None)
    return found


def _reworded(message: object, modules: Collection[str]) -> object:
    if not isinstance(message, str):
        # A warning is an object. An action may still return a string in its place.
        original = getattr(getattr(message, "event", None), "msg", "")
        reworded = _reworded(original, modules)
        return message if reworded == original else reworded
    text = message
    for phrase, replacement in PHRASES.items():
        text = text.replace(phrase, replacement)
    for module in modules:
        if module in LISTS:
            text = re.sub(rf"(?m)^(- )?(?:config|{module.removeprefix('node_')})\[", rf"\1{LISTS[module]}[", text)
            text = text.replace(_REMOVAL, f"set {LISTS[module]}_remove:")
    if "backup_server.datasets" in modules:
        text = text.replace(LISTS["node_datasets"], "pbs_server_datasets")
        text = text.replace("pve_storage_local", "pbs_server_disks")
    return _CONSENT.sub("add to ", text)
