# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.module_utils.basic import env_fallback
from ansible.plugins.action import ActionBase

from ..module_utils.core import wording
from ..module_utils.core.errors import ProxmoxError
from ..module_utils.core.findings import Invalid
from ..plugin_utils.guests.addresses.netbox import NetBox
from ..plugin_utils.guests.addresses.reservations import Reservations
from ..plugin_utils.guests.addresses.wanted_addresses import reserved, used
from ..plugin_utils.guests.site import Site
from ..plugin_utils.inventory.guest_keys import absent
from ..plugin_utils.inventory.raw import plain

NETBOX = {
    "url": {"type": "str", "required": True},
    "token": {"type": "str", "required": True, "no_log": True, "fallback": (env_fallback, ["NETBOX_TOKEN"])},
    "validate_certs": {"type": "bool", "default": True},
    "ca_path": {"type": "path"},
    "vrf": {"type": "str"},
}
SPEC = {
    "netbox": {"type": "dict", "required": True, "options": NETBOX},
    "cluster": {"type": "str", "required": True},
    "guests": {"type": "list", "elements": "dict"},
    "networks": {"type": "dict", "default": {}},
    "defaults": {"type": "dict", "default": {}},
    "state": {"type": "str", "choices": ["merged", "replaced", "overridden", "deleted"], "default": "merged"},
    "allow_remove": {"type": "list", "elements": "str", "default": []},
    "release": {"type": "list", "elements": "str"},
}


class ActionModule(ActionBase):
    """Runs on the controller, without connecting to any machine."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = True
    _supports_diff = True

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        choice = [["guests", "release"]]
        _result, given = self.validate_argument_spec(SPEC, mutually_exclusive=choice, required_one_of=choice)
        variables = task_vars or {}
        nodes = {name: variables["hostvars"][name].get("ansible_host") for name in variables["ansible_play_hosts_all"]}
        try:
            result.update(converge(plain(given), plain(nodes), self._task.check_mode))
        except Invalid as error:
            raise AnsibleActionFail(str(error.finding)) from None
        except ProxmoxError as error:
            raise AnsibleActionFail(str(error)) from None
        return result


def converge(options: Mapping[str, Any], nodes: Mapping[str, Any], check_mode: bool) -> dict[str, Any]:
    """C(nodes): their addresses, which no guest may get."""
    connection = dict(options["netbox"])
    vrf = connection.pop("vrf")
    if options["release"] is None:
        # before the first request
        site = Site(options["networks"], defaults=options["defaults"])
        wanted = reserved(options["guests"], site)
    reservations = Reservations(NetBox(**connection), options["cluster"], vrf)
    known = reservations.addresses()
    if options["release"] is not None:
        gone = {name: known[name] for name in options["release"] if name in known}
        if not check_mode:
            reservations.release(gone)
        return _result("release", gone, before=gone)
    names = {str(guest.get("name")) for guest in options["guests"]}
    staying = {str(one.get("name")) for one in options["guests"] if options["state"] != "deleted" and not absent(one)}
    leaving = (known.keys() if options["state"] == "overridden" else names & known.keys()) - staying
    unused = list(_unused(options["allow_remove"], leaving))
    # the VMID of a guest to remove may depend on its address
    addresses = {str(one.get("name")): known.get(str(one.get("name"))) for one in options["guests"] if absent(one)}
    if options["state"] == "deleted":
        addresses |= {name: known.get(name) for name in wanted}
        return {**_result("reserve", {}), "addresses": addresses, "unused": unused}
    others = {str(address): f"the address of {name}" for name, address in nodes.items()}
    new = reservations.reserve(wanted, others | used(options["guests"], site), dry=check_mode)
    addresses |= {name: new.get(name) or reservations.address(name, network) for name, network in wanted.items()}
    return {**_result("reserve", new, after=new), "addresses": addresses, "unused": unused}


def _unused(allow_remove: Sequence[str], leaving: Collection[str]) -> Iterator[dict[str, Any]]:
    """The guests that a run removes, as far as their addresses are reserved."""
    for entry in allow_remove:
        vmid, _space, name = entry.partition(" ")
        if vmid.isdigit() and name in leaving:
            yield {"vmid": vmid, "name": name}


def _result(action: str, addresses: Mapping[str, str], **diff: Any) -> dict[str, Any]:
    changes = [wording.item(action, f"{address} for {name}") for name, address in addresses.items()]
    return wording.with_done(
        {"changed": bool(changes), "changes": changes, "diff": {"before": {}, "after": {}, **diff}}
    )
