# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_system): packages, the time zone, shared addresses and the preparation of a template inside a guest."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from ..apt.options import PackageOptions
from ..apt.packages import ensure
from ..core import wording
from ..core.errors import InputError
from ..core.findings import Invalid
from ..definitions.changes import refuse
from ..definitions.option import read_options
from ..machine.configuration import DAEMON_RELOAD, Configuration, Context, Setting
from ..machine.machine import Machine, require_root
from . import keepalived, locales, service_check
from .guest_options import GuestSystemOptions
from .time_zones import time_zone

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule

# A clone has the SSH host keys of its template, but a machine ID of its own
_HOST_KEYS = """[Unit]
Description=New SSH host keys for a clone
Before=ssh.service ssh.socket
ConditionPathIsReadWrite=/etc/ssh

[Service]
Type=oneshot
RemainAfterExit=true
ExecStart=/bin/sh -ec 'cmp -s /etc/machine-id /etc/ssh/machine-id && exit; \
if [ -e /etc/ssh/machine-id ]; then rm -f /etc/ssh/ssh_host_*; ssh-keygen -A; fi; cp /etc/machine-id /etc/ssh/machine-id'

[Install]
WantedBy=multi-user.target
"""


def configure_guest(module: RunningModule, options: GuestSystemOptions) -> dict[str, Any]:
    require_root()
    machine, check = Machine(), module.check_mode
    _require_debian(machine)
    addresses = _addresses(machine) if options.pairs else {}
    pairs = [asdict(pair) for pair in options.pairs]
    for pair in pairs:
        refuse([one.inside("pairs.check") for one in service_check.problems(pair["check"])])
    try:
        locale = options.locale and locales.read_locale(options.locale)
    except Invalid as error:
        raise InputError(f"{error.finding}.") from None
    text = _keepalived(pairs, addresses)
    wanted = [*options.packages, *(["tzdata"] if options.timezone else []), *(["keepalived"] if text else [])]
    wanted += ["locales"] if locale and locale not in locales.BUILT_IN else []
    packages = ensure(machine, read_options(PackageOptions, {"name": wanted}), check=check)
    settings = list(time_zone(options.timezone, Context(machine, check))) if options.timezone else []
    settings += locales.settings(machine, locale) if locale else []
    settings += service_check.settings(machine, pairs, addresses) if text else []
    settings += keepalived.settings(machine, text) if text else []
    settings += _template() if options.template else []
    configured = Configuration(machine, settings).result(check=check)
    # the service of a new guest may still lack its configuration, and then neither guest has the address
    failing = [] if check else [one["address"] for one in pairs if service_check.fails(machine, one)]
    for address in failing:
        module.warn(f"pairs: the check for {address} fails in this guest, so it does not take the address.")
    shared = [pair["address"] for pair in pairs if pair["address"] not in failing]
    result = {
        "changed": packages["changed"] or configured["changed"],
        "installed": packages["installed"],
        "files": configured["files"],
        "shared": [] if check else keepalived.shared(machine, shared, options.port, changed=configured["changed"]),
        "diff": [packages["diff"], *configured["diff"]],
    }
    return wording.combined(result, *wording.installed(packages["installed"]), *configured.changes)


def _require_debian(machine: Machine) -> None:
    found = re.search(r'^ID="?([^"\n]*)', machine.read("/etc/os-release") or "", re.MULTILINE)
    name = found[1] if found else "an unknown system"
    if name not in ("debian", "ubuntu"):
        raise InputError(f"{name} is not supported, only Debian and Ubuntu.")


def _addresses(machine: Machine) -> dict[str, str]:
    """{address: interface}."""
    return {info["local"]: link["ifname"] for link in machine.links() for info in link["addr_info"]}


def _keepalived(pairs: Sequence[Mapping[str, Any]], addresses: Mapping[str, str]) -> str:
    instances = []
    for pair in pairs:
        guests = pair["guests"]
        own = next((one for one in guests if one in addresses), None)
        if own is None:
            raise InputError(f"pairs: this guest has none of the addresses {', '.join(guests)}.")
        peers = [f"    {one}" for one in guests if one != own]
        more = [f"unicast_src_ip {own}", "unicast_peer {", *peers, "}"]
        if pair["check"]:
            instances.append(service_check.definition(pair["address"]))
            more += service_check.tracking(pair["address"])
        instances.append(keepalived.instance(pair["address"], addresses[own], 200 - guests.index(own) * 50, more))
    checked = any(pair["check"] for pair in pairs)
    return (service_check.SECURITY if checked else "") + "".join(instances)


def _template() -> Iterator[Setting]:
    """Proxmox VE removes the machine ID only from containers."""
    files = {"/etc/systemd/system/ssh-host-keys.service": keepalived.MANAGED + _HOST_KEYS, "/etc/machine-id": ""}
    yield Setting("template", files, refresh=[DAEMON_RELOAD, keepalived.start("ssh-host-keys")])
