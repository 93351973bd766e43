# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stages of an upgrade: the updates within the machine's release of Debian, and then the next release."""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING

from ...apt import ceph_record, dpkg_state
from ...apt.packages import FIX, RENAMES_NICS, Apt
from ...core.errors import InputError, ProxmoxError
from ...core.reader import require_reader
from ...definitions.changes import judge
from ...definitions.option import as_arguments
from ...hardware import nic_pins
from ...history import recording
from ...machine.commands import Command
from ..options import UpgradeOptions
from ..release import RELEASES, Switch, begun, running_release
from . import headers, offers, stock
from .simulation import Base, PackageChanges
from .versions import Versions

if TYPE_CHECKING:
    from ...definitions.running_module import RunningModule


class Installation:
    """One call of C(node_upgrade). C(reached): the versions after each stage that it has made or predicted."""

    def __init__(self, module: RunningModule, options: UpgradeOptions, apt: Apt, scratch: Path) -> None:
        self.module, self.apt, self.machine, self.scratch = module, apt, apt.machine, scratch
        self.options = options
        self.reached: list[Versions] = []
        self.fixed: offers.Fixed | None = None
        given, only = options.versions, options.only
        if given is not None or only:
            versions = None if given is None else [Versions.parse(as_arguments(entry)) for entry in given]
            unlisted = options.unlisted == "upgrade"
            self.fixed = offers.Fixed(apt, versions, scratch, module.warn, unlisted, only, module.check_mode)

    def find_switch(self) -> Switch | None:
        """Return the way to the next release, if the machine has to go it."""
        name = begun(self.machine) or self.options.release
        if not name or self.options.only:
            self._require_no_planned_switch()
            return None
        switch = Switch(self.machine, RELEASES[name])
        if not switch.due:
            return None
        if self.fixed:
            # before the updates within the old release
            self.fixed.require(switch.release.name)
        return switch

    def finish(self) -> bool:
        """Complete an interrupted installation, and return whether there was one."""
        return self.apt.finish(self._find_repair)

    def download(self, switch: Switch | None) -> tuple[list[str], list[str]] | None:
        """Return the files that the cache was lacking for each stage, or None if no versions are fixed."""
        if self.fixed is None:
            return None
        base = self._read_base()
        first = self._offer_updates(switch, base)
        if switch is None:
            return list(first.downloaded), []
        second = self._offer_release(switch, self._predict(base, first))
        return list(first.downloaded), list(second.downloaded)

    def upgrade(self) -> PackageChanges:
        """Make all stages, or predict them in check mode."""
        switch, base = self.find_switch(), self._read_base()
        updates = self._offer_updates(switch, base)
        if self._has_updates_stage(switch):
            self.reached.append(Versions.after(self._current_release(switch), base.packages, updates.changes))
        if updates.changes.packages and not self.module.check_mode:
            if any(RENAMES_NICS.fullmatch(package["name"]) for package in updates.changes.packages):
                nic_pins.pin(self.machine)
            self._install(updates)
        changes = updates.changes
        if switch:
            base = self._predict(base, updates) if self.module.check_mode else self._read_base()
            changes = changes.followed_by(self._switch(switch, base))
        if not self.module.check_mode:
            stock.discard(self.machine)
        return changes

    def _read_base(self) -> Base:
        """Fixed versions would seem to be kept back if the apt of an interrupted run installed them meanwhile."""
        if self.fixed:
            self.apt.deadline.until(
                "another package installation to finish",
                lambda: (not dpkg_state.is_working(self.machine), "dpkg is locked"),
                interval=2,
            )
        return Base.of(self.machine)

    def _current_release(self, switch: Switch | None) -> str:
        return switch.release.old if switch else running_release(self.machine)

    def _has_updates_stage(self, switch: Switch | None) -> bool:
        """Versions from a cluster that already has the next release say nothing about the old one."""
        if switch is None:
            return True
        return not switch.begun and (self.fixed is None or self.fixed.covers(switch.release.old))

    def _offer_updates(self, switch: Switch | None, base: Base) -> offers.Offer:
        if not self._has_updates_stage(switch):
            return offers.Offer(PackageChanges([], []))
        offer = self.fixed.offer(self._current_release(switch), base) if self.fixed else offers.latest(self.apt, base)
        ceph_record.require_same_release(self.machine, offer.changes.packages)
        self._require_headers(base, offer)
        return offer

    def _offer_release(self, switch: Switch, base: Base) -> offers.Offer:
        with switch.trial():
            if self.fixed:
                offer = self.fixed.offer(switch.release.name, base, trial=True)
            else:
                offer = offers.latest(self.apt, base, trial=True)
        self._require_headers(base, offer)
        return offer

    def _require_headers(self, base: Base, offer: offers.Offer) -> None:
        """Whoever names single packages gets only those."""
        found = headers.check_new_kernels(base.packages, offer.changes, refuse=not self.options.only)
        judge(self.module, list(found))

    def _predict(self, base: Base, offer: offers.Offer) -> Base:
        return base.after(self.machine, offer.changes, offer.lists, self.scratch / "status")

    def _install(self, offer: offers.Offer) -> None:
        require_reader()
        recording.announce("upgrade the packages")
        self.apt.check("cannot upgrade the packages", offer.installation)

    def _switch(self, switch: Switch, base: Base) -> PackageChanges:
        accept = [text for text in self.options.accept if text.strip()]
        judge(self.module, switch.findings(accept, check_mode=self.module.check_mode))
        offer = self._offer_release(switch, base)
        self.reached.append(Versions.after(switch.release.name, base.packages, offer.changes))
        if self.module.check_mode:
            return offer.changes
        require_reader()
        switch.begin()
        if self.fixed is None:
            self.apt.update()
        self._install(offer)
        switch.require_boot_loader(accept)
        switch.end()
        if self.fixed:
            self._refresh_own_lists()
        return offer.changes

    def _refresh_own_lists(self) -> None:
        """They are still those of the old release. The upgrade is complete without them."""
        try:
            self.apt.update()
        except ProxmoxError as error:
            self.module.warn(f"{self.machine.hostname}: {error}")

    def _find_repair(self) -> Command:
        if self.fixed is None:
            return FIX
        switch, base = self.find_switch(), self._read_base()
        if switch and not self._has_updates_stage(switch):
            return self._offer_release(switch, base).repair
        return self._offer_updates(switch, base).repair

    def _require_no_planned_switch(self) -> None:
        """Otherwise, the run would succeed after the first half of its plan."""
        if self.fixed is None or self.fixed.versions is None or self.fixed.only:
            return
        for release in RELEASES.values():
            if release.old == running_release(self.machine) and self.fixed.covers(release.name):
                raise InputError(
                    f"{self.machine.hostname} has Debian {release.old}, but the planned versions lead to {release.name}.",
                    hint="To upgrade it, set release (pve_upgrade_to, pbs_server_upgrade_to).",
                )
