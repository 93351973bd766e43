# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plans a change of a node's network, and starts it."""

from __future__ import annotations

import fcntl
import functools
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ..core import wording
from ..core.effects import INTERRUPTS, Change, Declared, Part
from ..core.errors import InputError
from ..core.findings import Finding
from ..core.reader import require_reader
from ..definitions.option import as_arguments, read_options
from ..interfaces import stack, vlans
from ..interfaces.file import parse
from ..machine.machine import Machine, require_root
from ..machine.ssh_session import find_session
from . import cutoff, guest_ports, plain_debian
from .description import Description
from .in_use import InUse
from .interfaces import awaited_vrfs, removal
from .interfaces.checks import check_interfaces
from .interfaces.plan import InterfacesPlan, dropped_options, gather_interfaces, items, lost_options, plan_interfaces
from .nics import Device, devices, plan_link_files, resolve_matches
from .node import INTERFACES, NodeNetwork
from .options import NetworkOptions

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule
    from .transaction import Transaction

LOCK = "/run/baremetal-proxmox-network.lock"


def converge(module: RunningModule) -> dict[str, Any]:
    """The module C(node_network)."""
    require_root()
    node, options = NodeNetwork(Machine()), read_options(NetworkOptions, module.params)
    if options.state == "gathered":
        nics = [device.name for device in devices(node.machine).values() if device.physical]
        gathered, kept = gather_interfaces(node.interfaces(), nics)
        return {"changed": False, "gathered": gathered, "kept": kept}
    change = NetworkChange(node, options)
    result = change.run(check_mode=module.check_mode)
    for warning in change.warnings:
        module.warn(warning)
    return result


class NetworkChange:
    def __init__(self, node: NodeNetwork, options: NetworkOptions, transaction: Transaction | None = None) -> None:
        self.node = node
        self.in_use = InUse(node.machine)
        self._transaction = transaction
        self.config, self.removed = removal.split(map(as_arguments, options.config))
        self.overridden = options.state == "overridden"
        self.timeout = options.confirm_timeout
        self.awaited_vrfs = options.awaited_vrfs
        self.variable = options.variable
        self.host = options.host or "this machine"
        self.warnings: list[str] = []

    @functools.cached_property
    def transaction(self) -> Transaction:
        # a comparison is sent without it (shipping/subjects.py)
        from .transaction import Transaction

        return self._transaction or Transaction(self.node.machine.cli)

    @functools.cached_property
    def _connected(self) -> str:
        """The address of this machine to which the controller is connected, if that is known."""
        session = find_session(str(self.node.machine.path("/proc")))
        return session.server if session else ""

    def run(self, *, check_mode: bool) -> dict[str, Any]:
        if check_mode:
            return self._run(check_mode=True)
        with self.node.machine.path(LOCK).open("w") as lock:
            # a second run waits until the first one has armed its change, and then until that change has ended
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.transaction.await_end()
            return self._run(check_mode=False)

    def _run(self, *, check_mode: bool) -> dict[str, Any]:
        known = devices(self.node.machine)
        # the plan decides about what the list does not define, because it knows the file
        invalid = [one for one in check_interfaces(self.config, partial=not self.overridden) if not one.warning]
        if self.overridden and not self.config:
            invalid.append(Finding("", "an empty list would leave this host without network"))
        self._refuse([*invalid, *removal.check_removals(self.config, self.removed)])
        config, findings, renames = resolve_matches(self.config, known)
        moved = {device.name: name for name, device in renames.items() if device.name != name}
        before = self.node.interfaces()
        physical = {moved.get(name, name) for name, device in known.items() if device.physical}
        names = {moved.get(name, name) for name in known} | {name for one in known.values() for name in one.altnames}
        config, held = self._hold_back(config, before, physical, names)
        planner = functools.partial(
            plan_interfaces,
            before,
            overridden=self.overridden,
            physical=physical,
            known=names,
            moved=moved,
            removed=self.removed,
        )
        plan = planner(config)
        self._refuse(list(self._against_removals(plan, known)))
        if not (findings or plan.findings):
            findings = self._missing_nics(before, plan.text, {str(item["name"]) for item in config}, names, physical)
        files = plan_link_files(renames, self.node.machine.root)
        changed = plan.text != before or bool(files) or bool(moved)
        missing = self.node.missing_packages(config, plan.text) if changed else []
        obstacles = self.node.findings(config) if changed else []
        if missing and not check_mode:
            obstacles.append(Finding("", f"missing packages: {', '.join(missing)}"))
        self._refuse([*findings, *plan.findings, *(self.in_use.findings(plan) if changed else [])], obstacles)
        cuts = self._cuts(plan, config, planner) if changed else []
        if changed and not self.overridden:
            self._warn_of_dropped(plan, config)
        self._warn_of_missing_vids(plan, config)
        if changed and "ifupdown2" not in missing:
            self._refuse([Finding("", f"ifupdown2: {line}") for line in self.node.syntax_errors(plan.text)])
        additions = plain_debian.Additions()
        if changed:
            additions = plain_debian.additions(self.node.machine, plan, {**known, **renames})
        files |= self._replacements(additions.links)
        other_files = files | self._replacements(additions.hooks)
        removals = self._removals(before, plan)
        parts: list[Part] = []
        if changed:
            parts = self._list_parts(Description(before, plan, known, self._list_users(), moved), other_files)
        result = {
            # a plan has to show that the node differs from the list
            "changed": changed or (check_mode and bool(held)),
            "due": changed,
            "held": held,
            "missing_packages": missing,
            "diff": _diff(before, plan.text, other_files),
            "removed_addresses": sorted(self.in_use.find_removed(plan)) if changed else [],
            "renames": {new: old for old, new in moved.items()},
            "mtus": {address: device.mtu for device in known.values() for address in device.addresses},
        }
        if changed and not check_mode:
            additions.prepare(self.node.machine)
            result["transaction"] = self._start(plan, before, config, moved, files, known)
        installs = [Change("install", name) for name in missing]
        changes = [_declare(result, parts, [*removals, *cuts])] if changed or not held else []
        postponed = [Change("postpone", f"the addresses of {name} until SDN has created {held[name]}") for name in held]
        return Declared(result, *installs, *changes, *removals, *cuts, *postponed)

    def _list_users(self) -> dict[str, list[str]]:
        users = self.in_use.list_users()
        if self._connected:
            users.setdefault(self._connected, []).append("the controller's connection")
        return users

    def _list_parts(self, description: Description, files: Mapping[str, tuple[str, str | None]]) -> list[Part]:
        """An absent interface has a change of its own."""
        return [part for part in description.list_parts(files) if part.name not in self.removed]

    def _hold_back(
        self, config: list[dict[str, Any]], text: str, physical: Collection[str], names: Collection[str]
    ) -> tuple[list[dict[str, Any]], dict[str, str]]:
        missing = [vrf for vrf in self.awaited_vrfs if vrf not in names and vrf not in parse(text).interfaces]
        if not missing:
            return config, {}
        possible, held = awaited_vrfs.hold_back(config, gather_interfaces(text, physical)[0], missing)
        for name, vrf in held.items():
            self._warn(name, f"its addresses and routes wait for the VRF {vrf}", "Run again after SDN is applied")
        return possible, held

    def _removals(self, before: str, plan: InterfacesPlan) -> list[Change]:
        old, new = parse(before).interfaces, parse(plan.text).interfaces
        return [
            Change("remove", f"the configuration of {name}" if name in new else f"interface {name}", (INTERRUPTS,))
            for name in dict.fromkeys(self.removed)
            if name in old and (name not in new or old[name].text() != new[name].text())
        ]

    def _against_removals(self, plan: InterfacesPlan, known: Mapping[str, Device]) -> Iterator[Finding]:
        if not self.removed:
            return
        yield from removal.still_needed(stack.of_files([plan.text, self.node.included()]), self.removed)
        sourced = self.node.sourced()
        connected = self._connected
        may_stay = any(_has(item, connected) or item["method"] == "dhcp" for item in plan.after.values())
        for name in self.removed:
            path, old = f"[{name}].state", plan.before.get(name)
            if name in sourced:
                yield Finding(path, f"{name} is configured in {sourced[name]}", "Remove it there")
            elif name in plan.after and plan.after[name]["addresses"]:
                yield Finding(path, f"{name} holds an address of {name.partition(':')[0]}", "Remove the address there")
            elif (
                old
                and not may_stay
                and (_has(old, connected) or (name in known and connected in known[name].addresses))
            ):
                problem = f"cannot remove {connected}, to which Ansible is connected"
                yield Finding(path, problem, "Give the address to another interface, or connect to another address")

    def _replacements(self, texts: Mapping[str, str]) -> dict[str, tuple[str, str | None]]:
        return {path: (self.node.machine.read(path) or "", text) for path, text in texts.items()}

    def _cuts(
        self, plan: InterfacesPlan, config: list[dict[str, Any]], planner: Callable[..., InterfacesPlan]
    ) -> list[Change]:
        """Name the guests that lose their network. Refuse if a running one only does so because an option is omitted."""
        ports = guest_ports.read(self.node.machine)
        if not ports:
            return []
        included = items(parse(self.node.included()))
        before = cutoff.with_taken_vlans(included | plan.before)
        self._refuse(list(_against_taken_vlans(ports, before, included | plan.after)))
        dropped = {entry["name"]: dropped_options(plan, entry) for entry in config}
        after = cutoff.with_taken_vlans(cutoff.without_mismatched_bonds(included | plan.after, dropped))
        losses = cutoff.losses(ports, before, after)
        running = [loss for loss in losses if loss.port.running]
        omitted: list[str] = []
        completed = []
        for entry in config:
            kept = {name: value for name, value in dropped[entry["name"]].items() if name in cutoff.CARRYING}
            omitted += [f"{name} of {entry['name']}" for name in kept]
            completed.append(kept | entry)
        if running and omitted:
            asked_for = cutoff.losses(ports, before, included | planner(completed).after)
            unasked = cutoff.guests_by_loss([loss for loss in running if loss not in asked_for])
            cause = f"because the list omits {', '.join(omitted)}"
            hint = "List all options of an interface. To remove one, set it to [] or false, or stop the guests"
            self._refuse(
                [Finding("", f"{guests} would lose {what}, {cause}", hint) for what, guests in unasked.items()]
            )
        for what, guests in cutoff.guests_by_loss(losses).items():
            self.warnings.append(f"{self.host}: {self.variable}: this change takes {what} from {guests}.")
        subjects = dict.fromkeys(f"{loss.port.guest} from {loss.what}" for loss in running)
        return [Change("disconnect", subject, (INTERRUPTS,)) for subject in subjects]

    def _warn_of_dropped(self, plan: InterfacesPlan, config: list[dict[str, Any]]) -> None:
        for entry in config:
            if dropped := lost_options(plan, entry):
                problem = f"given as a whole, so it loses {', '.join(dropped)}"
                self._warn(entry["name"], problem, "List every option that should stay")

    def _warn_of_missing_vids(self, plan: InterfacesPlan, config: list[dict[str, Any]]) -> None:
        """The validation of the guests' VLANs assumes the default, which an existing bridge does not get."""
        for entry in config:
            item = plan.after[entry["name"]]
            if vlans.passes_none(item, plan.after):
                self._warn(entry["name"], "VLAN-aware, but passes no VLAN to its ports", "Set bridge_vids")

    def _warn(self, interface: str, problem: str, hint: str) -> None:
        finding = Finding(f"{self.variable}[{interface}]", problem, hint, self.host)
        self.warnings.append(f"{finding}.")

    def _missing_nics(
        self, before: str, after: str, listed: Collection[str], names: Collection[str], physical: Collection[str]
    ) -> list[Finding]:
        """Refusals for the NICs that this change begins to use. The others are warnings, so that it can still repair one."""
        old, new = stack.of_files([before]), stack.of_files([after])
        used = {name: [] for name in stack.idle_nics(old)} | stack.needed_nics(old)
        wanted = {name: [] for name in stack.idle_nics(new) if name in listed} | stack.needed_nics(new)
        refusals = []
        for name, users in wanted.items():
            if name in names or name in self.node.sourced():
                continue
            finding = stack.missing_nic(name, users, physical)
            if name in used and set(users) <= set(used[name]):
                self.warnings.append(f"{replace(finding, path=INTERFACES, host=self.host)}.")
            else:
                refusals.append(finding)
        return refusals

    def _refuse(self, of_config: Collection[Finding], of_host: Collection[Finding] = ()) -> None:
        findings = [finding.inside(self.variable) for finding in of_config]
        if lines := [str(replace(finding, host=self.host)) for finding in [*findings, *of_host]]:
            message = "Cannot apply this network configuration. Nothing was changed."
            raise InputError(message, hint="\n".join(lines), findings=lines)

    def _start(
        self,
        plan: InterfacesPlan,
        before: str,
        config: list[dict[str, Any]],
        moved: Mapping[str, str],
        files: Mapping[str, tuple[str, str | None]],
        known: Mapping[str, Device],
    ) -> dict[str, Any]:
        from . import connectivity
        from .transaction import summary

        change = {
            "old": summary(plan.before, [*plan.before]),
            "new": summary(plan.after, [str(item["name"]) for item in config]),
            "renames": [{"old": old, "new": new} for old, new in moved.items()],
            "link_files": {path: after for path, (_before, after) in files.items()},
            "links_before": sorted(known),
            "connectivity": connectivity.record(self.in_use),
        }
        require_reader()
        return {"id": self.transaction.start(plan.text, before, change, self.timeout), "timeout": self.timeout}


def _declare(result: Mapping[str, Any], parts: Sequence[Part], others: Sequence[Change]) -> Change:
    """C(others): the removals and disconnections, which have lines of their own."""
    interrupts = bool(others) or any(part.effects for part in parts)
    whole = wording.whole(result, "the network", [INTERRUPTS] if interrupts else [])
    return replace(whole, parts=tuple(parts)) if parts or others else whole


def _against_taken_vlans(
    ports: Collection[guest_ports.Port], before: cutoff.Interfaces, after: cutoff.Interfaces
) -> Iterator[Finding]:
    """Nothing in such an item says that guests are to be disconnected."""
    running = [port for port in ports if port.running]
    for name, bridge, tag in vlans.list_taken(after):
        otherwise = cutoff.losses(running, before, after)
        with_it = cutoff.losses(running, before, {**after, bridge: {**after[bridge], "taken": {tag}}})
        for what, guests in cutoff.guests_by_loss([loss for loss in with_it if loss not in otherwise]).items():
            problem = f"{guests} would lose {what}, because {name} takes the frames of VLAN {tag} from {bridge}"
            yield Finding(f"[{name}]", problem, f"Use {bridge}.{tag} on a VLAN-aware {bridge}, or stop the guests")


def _has(item: Mapping[str, Any], address: str) -> bool:
    return any(text.partition("/")[0] == address for text in item["addresses"])


def _diff(before: str, after: str, files: Mapping[str, tuple[str, str | None]]) -> list[dict[str, str]]:
    changes = {INTERFACES: (before, after), **files}
    return [
        {"before_header": path, "after_header": path, "before": old, "after": new or ""}
        for path, (old, new) in changes.items()
        if old != (new or "")
    ]
