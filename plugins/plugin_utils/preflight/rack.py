# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks that compare all hosts: clones, different releases, clocks, names."""

from __future__ import annotations

import ipaddress
import statistics
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from ...module_utils.core.findings import Finding
from ...module_utils.storage import luns
from ..common.repeats import FEW
from ..storage import claims as disk_claims
from . import network
from .limits import Machine, number
from .machine import find

Check = Callable[[Sequence[Machine]], Iterator[Finding]]
RESOLVING = "Check /etc/hosts and DNS"


def _shared(
    machines: Sequence[Machine], check: str, what: str, values: Callable[[Machine], set[str]], hint: str = ""
) -> Iterator[Finding]:
    """One finding for every host that shares a value with another one."""
    owners: dict[str, list[str]] = {}
    for machine in machines:
        for value in values(machine):
            owners.setdefault(value, []).append(machine.name)
    for machine in machines:
        for value in sorted(values(machine)):
            others = [owner for owner in owners[value] if owner != machine.name]
            if len(others) > FEW:
                # equal words share a line, which names the hosts
                yield machine.finding(check, f"same {what} on {len(owners[value])} hosts: {value}", hint)
            elif others:
                yield machine.finding(check, f"same {what} as {', '.join(others)}: {value}", hint)


def clones(machines: Sequence[Machine]) -> Iterator[Finding]:
    """Hosts that were installed from one image."""
    yield from _shared(
        machines,
        "machine_id_unique",
        "machine ID",
        lambda machine: {machine.facts["machine_id"]} - {None},
        "On the clone, run rm /etc/machine-id && systemd-machine-id-setup, then reboot",
    )
    yield from _shared(
        machines,
        "host_keys_unique",
        "SSH host key",
        lambda machine: {f"{kind} {digest}" for kind, digest in machine.facts["host_keys"].items()},
        "On the clone, run rm /etc/ssh/ssh_host_* && dpkg-reconfigure openssh-server",
    )
    yield from _shared(machines, "mac_unique", "MAC address", _macs)
    yield from _shared(
        machines,
        "iscsi_initiator_unique",
        "iSCSI initiator name",
        lambda machine: {machine.facts["iscsi_initiator"]} - {None},
        "Set pve_host_iscsi_initiator on the clone",
    )
    # gateways for guests may be the same on all hosts, unless a host has that address elsewhere
    gateways = set().union(*map(_gateways, machines)) - set().union(*map(addresses, machines))
    yield from _shared(
        machines,
        "address_unique",
        "IP address",
        lambda machine: (addresses(machine) | _gateways(machine)) - gateways,
    )


def _macs(machine: Machine) -> set[str]:
    """An unconfigured virtual function has none."""
    private = network.bmc_links(machine)
    return {
        nic["mac"] for nic in machine.facts["nics"] if (nic["mac"] or "").strip("0:") and nic["name"] not in private
    }


def addresses(machine: Machine) -> set[str]:
    """Addresses that other hosts can reach."""
    private = network.bmc_links(machine)
    return {
        own["address"]
        for own in machine.facts["addresses"]
        if own["scope"] == "global" and own["interface"] not in private and not network.for_guests(machine, own)
    }


def _gateways(machine: Machine) -> set[str]:
    return {own["address"] for own in machine.facts["addresses"] if network.for_guests(machine, own)}


def skew(machines: Sequence[Machine]) -> Iterator[Finding]:
    """Different releases and CPU vendors. Unsupported releases have a finding already."""
    known = [one for one in machines if one.facts["debian"]["release"] in one.limits["debian_releases"]]
    yield from _differing(known, "debian_skew", "Debian", lambda machine: machine.facts["debian"]["release"])
    installed = [
        one for one in machines if one.facts["proxmox"]["installed"] and _major(one) in one.limits["proxmox_releases"]
    ]
    yield from _differing(
        installed,
        "proxmox_skew",
        "Proxmox VE",
        lambda machine: machine.facts["proxmox"]["release"],
        warning=len({_major(machine) for machine in installed}) == 1,
    )
    # live migration needs the same vendor
    yield from _differing(machines, "cpu_vendor_skew", "CPU vendor", lambda machine: machine.facts["cpu"]["vendor"])


def _major(machine: Machine) -> str:
    return (machine.facts["proxmox"]["release"] or "").partition(".")[0]


def _differing(
    machines: Sequence[Machine], check: str, what: str, value: Callable[[Machine], Any], *, warning: bool = False
) -> Iterator[Finding]:
    """A finding for each host that differs from most; without a majority, the first ones are right."""
    values = [value(machine) for machine in machines]
    if len(set(values)) > 1:
        usual = max(values, key=values.count)
        for machine, own in zip(machines, values, strict=True):
            if own != usual:
                others = [other.name for other, found in zip(machines, values, strict=True) if found == usual]
                problem = f"expected {what} {usual} as on {', '.join(others)}, found {own}"
                yield machine.finding(check, problem, warning=warning)


def clocks(machines: Sequence[Machine]) -> Iterator[Finding]:
    """Clocks that differ from the median by more than the error of measurement.

    With fewer than three hosts, the clock of the controller decides which one is wrong.
    """
    known = [(machine, machine.clock) for machine in machines if machine.clock]
    if not known:
        return
    offsets = [clock["offset"] for _machine, clock in known]
    if len(known) > 2:
        middle = min((statistics.median_low(offsets), statistics.median_high(offsets)), key=abs)
        whose = "the other hosts"
    else:
        middle, whose = 0.0, "the controller"
    doubt = min((clock["error"] for _machine, clock in known if clock["offset"] == middle), default=0.0)
    for machine, clock in known:
        apart = clock["offset"] - middle
        error = clock["error"] + doubt
        sure = abs(apart) - error
        limit = machine.limits["clock_fail_seconds"]
        if sure > min(limit, machine.limits["clock_warn_seconds"]):
            direction = "ahead of" if apart > 0 else "behind"
            services = ", ".join(machine.facts["clock"]["services"])
            yield machine.finding(
                "clock_offset",
                f"clock is {abs(apart):.2f} s (± {error:.2f} s) {direction} {whose}",
                f"Check {services}" if services else "No NTP client is running",
                warning=sure <= limit,
            )


def names(machines: Sequence[Machine]) -> Iterator[Finding]:
    """How each host resolves the names and addresses of all hosts."""
    owner = {address: machine.name for machine in machines for address in addresses(machine)}
    called = {machine.declared["name"].lower(): machine.name for machine in machines}
    for machine in machines:
        yield from _forward(machine, owner, called)
        yield from _unresolved(machine, called)
        yield from _reverse(machine, owner, called)
        questions = {**machine.probe.get("names", {}), **machine.probe.get("addresses", {})}
        late = sorted(item for item, told in questions.items() if "no answer within" in (told["error"] or ""))
        if late:
            problem = f"cannot resolve {', '.join(late)}: {questions[late[0]]['error']}"
            yield machine.finding("name_service", problem, "Check /etc/resolv.conf")


def _forward(machine: Machine, owner: dict[str, str], called: dict[str, str]) -> Iterator[Finding]:
    for name, told in machine.probe.get("names", {}).items():
        whose = called.get(name.partition(".")[0].lower())
        if whose is None or told["answer"] is None:
            continue
        # Debian maps the host name to 127.0.1.1; the role pve_host corrects that
        found = [address for address in told["answer"] if not ipaddress.ip_address(address).is_loopback]
        wrong = [address for address in found if owner.get(address) not in (None, whose)]
        strange = [address for address in found if address not in owner]
        kind = "name_own" if whose == machine.name else "name_forward"
        if wrong:
            problem = f"{name} resolves to {', '.join(wrong)}, which belongs to {owner[wrong[0]]}"
            yield machine.finding(kind, problem, RESOLVING)
        elif strange and len(strange) == len(found):
            problem = f"{name} resolves to {', '.join(strange)}, which no host has"
            yield machine.finding(kind, problem, RESOLVING, warning=True)


def _unresolved(machine: Machine, called: dict[str, str]) -> Iterator[Finding]:
    answers = {}
    for name, told in machine.probe.get("names", {}).items():
        if called.get(name.partition(".")[0].lower()) not in (None, machine.name):
            answers[name] = told["answer"]
    unknown = [name for name, answer in answers.items() if answer == []]
    if len(unknown) <= FEW:
        yield from (machine.finding("name_unresolved", f"{name} does not resolve") for name in unknown)
    elif len(unknown) == len(answers):
        yield machine.finding("name_unresolved", "the names of the other hosts do not resolve")
    else:
        yield machine.finding("name_unresolved", f"{', '.join(unknown)} do not resolve")


def _reverse(machine: Machine, owner: dict[str, str], called: dict[str, str]) -> Iterator[Finding]:
    for address, told in machine.probe.get("addresses", {}).items():
        whose = owner.get(address)
        if whose is None or told["answer"] is None:
            continue
        for name in told["answer"]:
            other = called.get(name.partition(".")[0].lower())
            if other not in (None, whose):
                yield machine.finding("name_reverse", f"{address} belongs to {whose} but resolves to {name}", RESOLVING)


def ceph(machines: Sequence[Machine]) -> Iterator[Finding]:
    """The inventory counts, so hosts that are down or excluded by --limit are included."""
    with_osds = [machine for machine in machines if machine.osds]
    for machine in with_osds[:1]:
        wanted = machine.limits["ceph_nodes"]
        names = list(dict.fromkeys([*(other.name for other in with_osds), *machine.declared.get("ceph_hosts", [])]))
        if len(names) < wanted:
            found = f"{len(names)} ({', '.join(names)})"
            yield machine.finding("ceph_nodes", f"expected at least {number(wanted)} hosts with OSDs, found {found}")


def shared_disks(machines: Sequence[Machine]) -> Iterator[Finding]:
    """One LUN that several hosts take for their own, under any name."""
    yield from _shared(machines, "disk_unique", "disk (WWN)", _claimed, luns.HINT)


def _claimed(machine: Machine) -> set[str]:
    variables = {"pve_ceph_osds": machine.osds, **machine.declared.get("disks", {})}
    disks = [find(machine, device) for _place, device in disk_claims.claims(variables)]
    return luns.shareable(filter(None, disks))


CHECKS: tuple[Check, ...] = (clones, skew, clocks, names, ceph, shared_disks)
