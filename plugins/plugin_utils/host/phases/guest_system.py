# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Packages and shared addresses inside the guests, over SSH."""

from __future__ import annotations

import re

from ....module_utils.core.findings import listed
from ....module_utils.host.guest_options import GuestSystemOptions
from ...guests.phases import guest
from ...steps.context import SEEN, Data, Host, node_of
from ...steps.model import Call, Note, Phase, Problem, Work
from . import base

DISCOVERY = Phase("guests", tags=["guest"], asks=lambda host: {"guests": vmids(host)})
PHASE = Phase("guest_system", hosts="guests", tags=["guest"])
_FOUND = "__pve_guest_found"


def content(system: Data) -> dict[str, object]:
    return {key: system[key] for key in ("packages", "pairs", "locale", "file_backups") if system.get(key)}


def summarize(system: Data) -> str:
    """Return the same for the reader of a plan."""
    facts = [f"installs {listed(system['packages'])}"] if system.get("packages") else []
    if system.get("locale"):
        facts.append(f"locale {system['locale']}")
    facts += [f"shares the address {pair['address']}" for pair in system.get("pairs") or ()]
    if system.get("file_backups"):
        facts.append(f"runs the file backups {listed(system['file_backups'])}")
    return "; ".join(facts)


def vmids(host: Host) -> list[int]:
    return [one["vmid"] for one in guest.items(host).hosts]


def _outdated(host: Host) -> bool:
    """Whether the comparison may have missed a guest that runs now."""
    return not host.run.settled("guests.keys", "guests.keys") or bool(host.seen["api"]["error"])


@DISCOVERY.decision
def outdated(host: Host) -> bool:
    return any(_outdated(host.run.host(name)) for name in host.run.play)


@DISCOVERY.step("node_info", reads=True, after=[*guest.CHANGED, "host.boot", "ha.resources"])
def keys(host: Host) -> Work:
    if _outdated(host) and vmids(host):
        yield Call({"gather": ["guest_keys", "api"], "guests": vmids(host)})


@DISCOVERY.step(reads=True)
def answered(host: Host) -> Work:
    for name in host.run.play:
        node = node_of(host.run.host(name).result(_FOUND))
        if node and node["proxmox"]["installed"] and node["api"]["error"]:
            yield Problem(f"{name}: {node['api']['error']}")
    rebuilt, known = guest.rebuilt(host), _host_keys(host)
    for one in guest.items(host).hosts:
        if one["vmid"] in rebuilt and not known.get(one["vmid"]):
            yield Note(
                f"{one['name']} is rebuilt, and no guest agent tells its new SSH host key. If SSH refuses that key, run"
                f" 'ssh-keygen -R {one['address']}' on the controller."
            )


def _host_keys(host: Host) -> dict[int, str | None]:
    """Those of the running guests, by VMID."""
    answers = [one.result(_FOUND) or one.result(SEEN) for one in map(host.run.host, host.run.play)]
    return {one["vmid"]: one["host_key"] for answer in answers for one in node_of(answer).get("guest_keys", ())}


@DISCOVERY.decision
def running(host: Host) -> list[Data]:
    """What add_host needs for each."""
    systems = guest.items(host).hosts
    if not systems:
        return []
    known = _host_keys(host)
    ssh = host.values.evaluate(
        "lookup('ansible.builtin.config', 'ssh_args', plugin_type='connection', plugin_name='ssh')"
    )
    return [
        {
            **one,
            "host": guest.host_name(one),
            "timezone": host.values.get("pve_host_timezone") if one["timezone"] == "host" else one["timezone"],
            "ssh_args": ssh + _trust(known[one["vmid"]]),
        }
        for one in systems
        if one["vmid"] in known
    ]


def _trust(key: object) -> str:
    """A node must not choose other words of this command."""
    return f' -o "KnownHostsCommand=/bin/echo %H {re.sub("[^A-Za-z0-9+/= -]", "", str(key))}"' if key else ""


@PHASE.step("node_base", leaf=True)
def site(host: Host) -> Work:
    if given := base.of_guest(host):
        yield Call(given)


@PHASE.step("guest_system", leaf=True)
def system(host: Host) -> Work:
    values = host.values
    timezone, locale = values["guest_system_timezone"] or None, values["guest_system_locale"] or None
    port = values.get("ansible_port", GuestSystemOptions.port)
    yield Call(values.fill("guest_system", GuestSystemOptions, timezone=timezone, locale=locale, port=port))


@PHASE.step(reads=True)
def shared(host: Host) -> Work:
    for address in (pair["address"] for pair in host.values["guest_system_pairs"]):
        owners = [
            name for name in host.run.play if address in host.run.host(name).result("__guest_system").get("shared", ())
        ]
        if len(owners) > 1:
            yield Problem(
                f"{address} is on {' and '.join(owners)} at the same time. Allow VRRP (IP protocol 112) between them in their"
                " firewalls."
            )
