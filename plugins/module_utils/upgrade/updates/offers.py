# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the packages of an upgrade come from: the latest lists, or versions that were fixed earlier."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from ...apt.packages import FIX, UPDATE, UPGRADE, Apt
from ...core.errors import CliError, InputError, ProxmoxError
from ...core.findings import listed
from ...machine.commands import Command
from ..release import TRIAL, TRY
from . import selection
from .headers import with_headers
from .simulation import SIMULATE, Base, PackageChanges, require_harmless, simulate, with_options
from .stock import Stock
from .versions import Versions

# 'URL' FILE SIZE CHECKSUM
_NEEDED = re.compile(r"^'([^']+)' (\S+)", re.MULTILINE)


@dataclass(frozen=True)
class Offer:
    """An upgrade that apt has planned. C(lists): the options that it has found the packages with.

    C(downloaded): the files that apt's cache was lacking.
    """

    changes: PackageChanges
    lists: tuple[str, ...] = ()
    installation: Command = UPGRADE
    repair: Command = FIX
    downloaded: Sequence[str] = ()


def latest(apt: Apt, base: Base, *, trial: bool = False) -> Offer:
    """C(trial): with the sources that C(Switch.prepare) has written."""
    lists = TRY if trial else ()
    # also in check mode, or the answer would be old
    apt.update(with_options(UPDATE, *lists))
    changes = simulate(apt, with_options(SIMULATE, *lists, *base.options))
    require_harmless(apt.machine, changes)
    return Offer(changes, lists)


def list_needed(apt: Apt, question: Command, *, local: bool = True) -> list[str]:
    """Return the files that a command with --print-uris names. apt never caches those of a C(local) repository."""
    output = apt.run(question)
    if output.rc:
        raise ProxmoxError("apt cannot plan the download.", stderr=output.stdout[-4000:])
    return [file for url, file in _NEEDED.findall(output.stdout) if local or not url.startswith("file:")]


@dataclass(frozen=True)
class Fixed:
    """Offers the given versions. C(versions): None for the latest ones. C(scratch): a directory that outlasts the offers."""

    apt: Apt
    versions: Sequence[Versions] | None
    scratch: Path
    warn: Callable[[str], None]
    unlisted: bool = False
    only: Sequence[str] = ()
    check: bool = False

    def covers(self, release: str) -> bool:
        return self.versions is None or any(entry.release == release for entry in self.versions)

    def require(self, release: str) -> Versions:
        """Return the versions for a release of Debian, or raise InputError."""
        if self.versions is None:
            return Versions(release)
        for entry in self.versions:
            if entry.release == release:
                return entry
        planned = listed(entry.release for entry in self.versions) or "no release"
        raise InputError(
            f"{self.apt.machine.hostname} needs versions for Debian {release}, but the planned ones are for {planned}.",
            hint="Preview the upgrade again, on a host with the same release and with the same variables.",
        )

    def offer(self, release: str, base: Base, *, trial: bool = False) -> Offer:
        """Download the packages, unless in check mode. The mirror is only asked for what the machine has not put aside."""
        request = self._request(release, base)
        stock = Stock(self.apt.machine, release)
        if stock.exists and not request.unlisted and (offer := self._from_stock(request, stock)):
            return offer
        lists = TRY if trial else ()
        is_due = request.unlisted or request.list_outdated() or self.apt.machine.dpkg_unfinished()
        if is_due or trial:
            self.apt.update(with_options(UPDATE, *lists))
        if self.check or not is_due:
            chosen = self._select(request, lists)
            # without a newer version, apt may still add a package, or install another build of one
            if self.check or not chosen.changes.packages:
                return self._accept(request, chosen, lists, (), self._list_needed(chosen))
        sources, directory = (TRIAL, f"{TRIAL}/lists") if trial else ("/etc/apt", "/var/lib/apt/lists")
        stock.keep_lists(sources, directory)
        return self._download(request, stock)

    def _request(self, release: str, base: Base) -> selection.Request:
        wanted = with_headers(self.require(release), base.packages)
        return selection.Request(wanted, base, self.unlisted or self.versions is None, self.only)

    def _select(self, request: selection.Request, lists: Sequence[str]) -> selection.Selection:
        chosen = selection.select(self.apt, request, lists, self.scratch / "preferences")
        require_harmless(self.apt.machine, chosen.changes)
        return chosen

    def _list_needed(self, chosen: selection.Selection, *archives: str) -> list[str]:
        if not chosen.changes.packages:
            return []
        return list_needed(
            self.apt, with_options(self._tolerant(chosen.installation), *archives, "--print-uris"), local=False
        )

    def _tolerant(self, installation: Command) -> Command:
        """An interrupted installation may have left unmet dependencies."""
        return installation if self.only else with_options(installation, "--fix-broken")

    def _from_stock(self, request: selection.Request, stock: Stock) -> Offer | None:
        """Return None if the stock is incomplete, damaged, or made for other versions."""
        try:
            chosen = self._select(request, stock.lists)
        except (selection.Unsatisfiable, CliError):
            return None
        if self._list_needed(chosen, *stock.archives):
            return None
        return self._accept(request, chosen, stock.lists, stock.archives, ())

    def _download(self, request: selection.Request, stock: Stock) -> Offer:
        """Into apt's own cache, which may have some files already, and keeps them after the installation."""
        chosen = self._select(request, stock.lists)
        if missing := self._list_needed(chosen):
            download = with_options(self._tolerant(chosen.installation), "--download-only")
            self.apt.check("cannot download the packages", download)
        stock.keep_files(self._list_needed(chosen, *stock.archives))
        return self._accept(request, chosen, stock.lists, stock.archives, missing)

    def _accept(
        self,
        request: selection.Request,
        chosen: selection.Selection,
        lists: tuple[str, ...],
        archives: tuple[str, ...],
        downloaded: Sequence[str],
    ) -> Offer:
        self._warn(request, chosen, lists)
        repair = with_options(FIX, *chosen.options, *archives)
        return Offer(chosen.changes, lists, with_options(chosen.installation, *archives), repair, downloaded)

    def _warn(self, request: selection.Request, chosen: selection.Selection, lists: Sequence[str]) -> None:
        warnings = list(chosen.warnings)
        if self.check and (names := selection.list_unlisted_updates(self.apt, request, lists)):
            warnings.append(
                f"These packages have updates, but the plan does not list them: {selection.abridged(names)}."
                " To upgrade them too, set pve_upgrade_unlisted: upgrade."
            )
        for text in warnings:
            self.warn(f"{self.apt.machine.hostname}: {text}")
