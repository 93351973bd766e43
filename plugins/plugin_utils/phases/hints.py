# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rewords the messages of a module for a run from an inventory, whose user sets variables and not options."""

from __future__ import annotations

import re
from collections.abc import Collection

from ...module_utils.resources import batch
from .context import Data

# The variable for each option that a hint names as "set OPTION"
SWITCHES = {
    "allow_disconnect": "pve_firewall_allow_disconnect",
    "allow_lockout": "pve_firewall_allow_lockout",
    "allow_rebuild": "pve_guest_rebuild",
    "allow_replace": "pve_restore_replace",
    "apply_pending": "pve_sdn_apply_pending",
    "ignore_volumes": "pve_guest_ignore_volumes",
}
# The variable for allow_remove, by module
REMOVALS = {
    "acme_account": "pve_certificate_allow_remove",
    "ceph_fs": "pve_ceph_filesystems_remove",
    "ceph_pool": "pve_ceph_pools_remove",
    "container": "pve_guest_remove",
    "guest_image": "pve_guest_files_remove",
    "guest_snippet": "pve_guest_files_remove",
    "pbs_acme_account": "pbs_server_acme_accounts_remove",
    "pbs_datastore": "pbs_server_datastores_remove",
    "pbs_encryption_key": "pbs_server_encryption_keys_remove",
    "vm": "pve_guest_remove",
}
# By module, the variable for each option that a message begins with
PLACES = {
    "accept_canary": {"spare_vmid": "pve_accept_spare_vmid"},
    "container": {"require_backup": "pve_guest_remove_backup_max_age"},
    "guest_drill": {name: f"pve_drill_{name}" for name in ("spare_vmid", "timeout")},
    "guest_restore": {name: f"pve_restore_{name}" for name in ("backup_storage", "spare_vmid", "storages")},
    "vm": {"require_backup": "pve_guest_remove_backup_max_age"},
}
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
    "use state deleted": "call its module with state deleted",
    "the item with state deleted": "the item with its module and state deleted",
    "set quorum: false (pve_upgrade_quorum)": "set pve_upgrade_quorum: false",
    "the option guests, or pve_upgrade_guests in the inventory": "pve_upgrade_guests",
    ", or the option protocol": "",
    "Set serial to": "Set pve_install_serial to",
}
_SWITCH = re.compile(rf"(?<=\b[Ss]et )({'|'.join(SWITCHES)})\b")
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
        # since ansible-core 2.19, it has a copy of the message, which is printed as well
        found.pop("exception", None)
    return found


def _reworded(message: object, modules: Collection[str]) -> object:
    if not isinstance(message, str):
        # since ansible-core 2.19, a warning is an object. An action may still return a string in its place.
        original = getattr(getattr(message, "event", None), "msg", "")
        reworded = _reworded(original, modules)
        return message if reworded == original else reworded
    text = _SWITCH.sub(lambda option: SWITCHES[option[0]], message)
    for phrase, replacement in PHRASES.items():
        text = text.replace(phrase, replacement)
    for module in modules:
        for option, variable in PLACES.get(module, {}).items():
            text = re.sub(rf"(?m)^(- )?{option}: ", rf"\1{variable}: ", text)
        if module in LISTS:
            text = re.sub(rf"(?m)^(- )?(?:config|{module.removeprefix('node_')})\[", rf"\1{LISTS[module]}[", text)
            text = text.replace(_REMOVAL, f"set {LISTS[module]}_remove:")
    if "backup_server.datasets" in modules:
        text = text.replace(LISTS["node_datasets"], "pbs_server_datasets")
        text = text.replace("pve_storage_local", "pbs_server_disks")
    if _REMOVAL in text:
        text = _with_removals(text, modules)
    return _CONSENT.sub("add to ", text)


def _with_removals(text: str, modules: Collection[str]) -> str:
    """A refusal is of one module. It names a listed item as C(vm[100]), and an unlisted one as C(VM '100')."""
    for module, runner in batch.runners(REMOVALS.keys() & modules).items():
        if re.search(rf"(?m)^(- )?({module}\[|{runner.resource.name} ')", text):
            return text.replace(_REMOVAL, f"set {REMOVALS[module]}:")
    return text
