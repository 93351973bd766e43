# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""From one release of Debian and Proxmox to the next.

Everything is tried before the first change: Proxmox's own check, and the upgrade with package lists of its own.
"""

from __future__ import annotations

import contextlib
import re
import shutil
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ..apt.apt_sources import ONE_LINE, Sources
from ..core import variables
from ..core.errors import NotInstalled, ProxmoxError
from ..core.findings import Finding
from ..hardware import nic_pins
from ..machine.commands import Command
from ..machine.files import write
from ..machine.machine import MARKS, Machine

# pve-docs and the release notes: the keyring of all releases since Debian 13
_KEYRING = "/usr/share/keyrings/proxmox-archive-keyring.gpg"
_OLD_KEYRING = "/etc/apt/trusted.gpg.d/proxmox-release-bookworm.gpg"
_PROXMOX = re.compile(r"/debian/(pve|pbs|pbs-client|ceph-\w+)$")

# Until the upgrade is complete, Proxmox's check complains about what it has done so far
_MARK = f"{MARKS}/release"
# apt reads it without root privileges
TRIAL = "/var/cache/baremetal-proxmox"
TRY = (
    *("-o", f"Dir::Etc::SourceList={TRIAL}/sources.list", "-o", f"Dir::Etc::SourceParts={TRIAL}/sources.list.d"),
    *("-o", f"Dir::State::Lists={TRIAL}/lists", "-o", "Dir::Cache::PkgCache=", "-o", "Dir::Cache::SrcPkgCache="),
)

# What the playbook does itself, or what does not matter before it. The package proxmox-backup only brings a kernel.
_KNOWN = re.compile(
    r"running guest\(s\) detected|'noout' flag not set|^updates for the following packages"
    r"|^could not match the 'proxmox-backup' package version"
)
# Only warnings to Proxmox, which expects a reader
_HARMFUL = (
    # the node may not boot, or not mount /etc/pve
    r"boot ?loader|systemd-boot|grub|free space|resolve hostname",
    # forwarding ends, or NICs get other names
    r"sysctl\.conf|persistent-net|NIC-pinning",
    # a driver may be missing in the new kernel
    r"\bdkms\b|NVIDIA vGPU",
    # volumes may not be found. Those of snapshots are not needed for a start.
    r"autoactivation|but not active|^activating '|content type checks",
    r"^(?!.*in snapshot).*storage does not (exist|have content)",
    # Ceph's daemons or clients may not start
    r"keyring'? option|ms_bind_ipv6|empty ceph config",
    # QEMU drops old machine versions
    r"^(?!.*snapshots).*old machine version",
    # a container has settings for cgroup v1, or could not be checked for v2
    r"lxc\.cgroup|'ostype'|^failed to .*\bCTs?\b",
)
_SERIOUS = re.compile("|".join(_HARMFUL), re.IGNORECASE)
# A guest of the node may serve a storage, so these can be the result of draining it
_AFTER_DRAIN = re.compile(r"but not active|^activating '|mount CT")
_NO_GUESTS = "no running guest"
# The only notice about something that changes for guests
_MTU = re.compile(r"NOTICE: (.*\bmtu\b.*)")
# A message ends with its color, or else before the next message or heading
_MESSAGE = re.compile(
    r"^\0*(WARN|FAIL): (.+?)(?=^\0|^(?:PASS|SKIP|INFO|NOTICE|WARN|FAIL): |^= |^Checking |\Z)", re.MULTILINE | re.DOTALL
)


@dataclass(frozen=True)
class Release:
    """C(checks): Proxmox's programs that look for obstacles, with the package that each is for."""

    name: str
    old: str
    checks: dict[str, Command]


# They end normally whatever they find (PVE/CLI/pve8to9.pm)
RELEASES = {
    "trixie": Release(
        "trixie",
        "bookworm",
        {"pve-manager": Command(("pve8to9", "--full")), "proxmox-backup-server": Command(("pbs3to4", "--full"))},
    )
}


def begun(machine: Machine) -> str | None:
    """The release that an interrupted upgrade was on its way to."""
    return machine.read(_MARK)


def running_release(machine: Machine) -> str:
    found = re.search(r'^VERSION_CODENAME="?([a-z]+)', machine.read("/etc/os-release") or "", re.MULTILINE)
    return found[1] if found else "unknown"


class Switch:
    """The way of one machine to C(release). C(due): whether it still has to go it."""

    def __init__(self, machine: Machine, release: Release) -> None:
        self.machine, self.release = machine, release
        self.sources = Sources(str(machine.path("/etc/apt")))
        renew(self.sources, release)
        self.begun = bool(begun(machine))
        if self.begun:
            disable_additional(self.sources)
        self.due = self.begun or bool(self.sources.changed())

    def findings(self, accept: Sequence[str], *, check_mode: bool) -> Iterator[Finding]:
        """C(accept): texts of failures that do not matter. The role asks in check mode before it drains the node."""
        return iter(()) if self.begun else self._checked(accept, check_mode=check_mode)

    def require_boot_loader(self, accept: Sequence[str]) -> None:
        """On a machine that boots with systemd-boot, Proxmox's check only judges the boot loader after the upgrade."""
        found = self._checked(accept) if self.machine.path("/usr/share/doc/systemd-boot").exists() else ()
        if problems := [str(one) for one in found if not one.warning and "systemd-boot" in one.problem]:
            text = "\n".join(["The packages are upgraded, but this machine must not be rebooted yet.", *problems])
            raise ProxmoxError(text, hint=f"{_advise_accepting()}, and run the upgrade again.", changed=True)

    def _checked(self, accept: Sequence[str], *, check_mode: bool = False) -> Iterator[Finding]:
        for package, version in self.machine.packages(list(self.release.checks)).items():
            if version is None:
                continue
            command = self.release.checks[package]
            try:
                output = self.machine.cli.run(command, timeout=600).stdout
            except NotInstalled:
                yield Finding("", f"{package} {version} has no {command.words[0]}", "First upgrade within this release")
                continue
            if "SUMMARY" not in output:
                raise ProxmoxError(f"{command.words[0]} has not finished.", stderr=output[-4000:])
            for notice in _MTU.findall(output):
                yield Finding(command.words[0], notice, "Set mtu=1500 on it to keep its MTU", warning=True)
            drained = not check_mode and _NO_GUESTS in output
            for level, text in messages(output):
                accepted = any(" ".join(part.split()) in " ".join(text.split()) for part in accept)
                if drained and level == "WARN" and _AFTER_DRAIN.search(text):
                    accepted = True
                if not _KNOWN.search(text):
                    outdated = "is too old, please upgrade" in text
                    serious = level == "WARN" and bool(_SERIOUS.search(text)) and not accepted
                    warning = (level == "WARN" and not serious) or accepted
                    # on a line of its own, so that a repair command at the end of the text can be copied
                    problem = f"{text}\n{_advise_accepting()}" if serious else text.rstrip(".")
                    yield Finding(command.words[0], problem, warning=warning, pending=outdated)

    def prepare(self) -> None:
        """A directory where apt can plan the upgrade."""
        self.clean()
        parts = self.machine.path(f"{TRIAL}/sources.list.d")
        parts.mkdir(parents=True)
        self.machine.path(f"{TRIAL}/lists").mkdir()
        for path in self.sources.parts:
            name = path.rpartition("/")[2]
            target = parts.parent / name if name == "sources.list" else parts / name
            write(target, self.sources.text(path), 0o644)

    @contextlib.contextmanager
    def trial(self) -> Iterator[None]:
        try:
            self.prepare()
            yield
        finally:
            self.clean()

    def clean(self) -> None:
        shutil.rmtree(self.machine.path(TRIAL), ignore_errors=True)

    def begin(self) -> None:
        """First the names of the NICs: another release of systemd may give others."""
        nic_pins.pin(self.machine)
        self.machine.path(MARKS).mkdir(parents=True, exist_ok=True)
        write(self.machine.path(_MARK), self.release.name, 0o600)
        for path in self.sources.changed():
            write(path, self.sources.text(path), 0o644)

    def end(self) -> None:
        """The new packages bring the enterprise repository, which only subscribers can read."""
        sources = Sources(str(self.machine.path("/etc/apt")))
        disable_additional(sources)
        for path in sources.changed():
            write(path, sources.text(path), 0o644)
        self.machine.path(_MARK).unlink(missing_ok=True)
        # unless there is other unfinished work
        with contextlib.suppress(OSError):
            self.machine.path(MARKS).rmdir()


def messages(output: str) -> Iterator[tuple[str, str]]:
    """(WARN or FAIL, text) of Proxmox's check, whose messages may have several lines."""
    for level, text in _MESSAGE.findall(re.sub(r"\x1b\[[0-9;]*m", "\0", output)):
        # indented lines continue a sentence, others may be commands
        lines = re.sub(r"(?<!\n)\n[ \t]+", " ", text).splitlines()
        yield level, "\n".join(line.strip() for line in lines if line.strip())


def renew(sources: Sources, release: Release) -> None:
    """All enabled repositories of the old release, also those of others."""
    old = re.compile(rf"(?<!\S){release.old}(?=[-/\s]|$)")
    for path, index, entries in list(sources.entries()):
        if not any(old.match(suite) for _uri, suite, _components in entries):
            continue
        deb822, part = path.endswith(".sources"), sources.parts[path][index]
        if deb822:
            part = re.sub(r"(?im)^suites[ \t]*:.*(?:\n[ \t].*)*", lambda found: old.sub(release.name, found[0]), part)
        elif match := ONE_LINE.match(part):
            start, end = match.span("suite")
            part = part[:start] + old.sub(release.name, match["suite"]) + part[end:]
        part = re.sub(r"(?<=\s)pvetest\b", "pve-test", part.replace(_OLD_KEYRING, _KEYRING))
        if _PROXMOX.search(entries[0][0]) and not re.search(r"(?i)signed-by", part):
            part = (
                f"{part.rstrip()}\nSigned-By: {_KEYRING}"
                if deb822
                else re.sub(r"^\s*deb\s+(?:\[([^]]*)\]\s+)?", _signed, part)
            )
        sources.parts[path][index] = part
        sources.touched.add(path)


def disable_additional(sources: Sources) -> None:
    """Of the repositories of a product, the one in a package's own file, if there is another."""
    products = [
        (path, index, component[:3])
        for path, index, entries in sources.entries()
        for component in entries[0][2]
        if re.fullmatch(r"(pve|pbs)-?(enterprise|no-subscription|test)", component)
    ]
    for path, index, product in products:
        if path.endswith(f"/{product}-enterprise.sources") and any(
            other != path and same == product for other, _index, same in products
        ):
            sources.disable(path, index)


def _signed(match: re.Match[str]) -> str:
    return f"deb [{' '.join(filter(None, [(match[1] or '').strip(), f'signed-by={_KEYRING}']))}] "


def _advise_accepting() -> str:
    return f"Repair it, or put a part of this text in {variables.mention('accept')}"
