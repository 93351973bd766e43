# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The kernel command line: its parameters, and the files that configure them for the boot loader of a Proxmox VE node.

Facts: pve-docs, system-booting.adoc. GRUB reads /etc/default/grub and its drop-ins, applied by update-grub; systemd-boot
the single line of /etc/kernel/cmdline, applied by C(proxmox-boot-tool refresh). The latter also writes GRUB's
configuration if proxmox-boot-tool manages the EFI system partitions (/etc/kernel/proxmox-boot-uuids).
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Protocol

from ..core.errors import InputError
from ..hardware import firmware
from ..machine.commands import Command
from ..machine.machine import Machine

KERNEL_CMDLINE = "/etc/kernel/cmdline"
GRUB_DEFAULTS = "/etc/default/grub"
GRUB_DROPINS = "/etc/default/grub.d"
GRUB_CONFIG = "/boot/grub/grub.cfg"

UPDATE_GRUB = Command(("update-grub",))
REFRESH_ESPS = Command(("proxmox-boot-tool", "refresh"))

# spaces in quotes are part of the parameter (Documentation/admin-guide/kernel-parameters.rst)
_PARAMETER = re.compile(r'(?:[^\s"]|"[^"]*")+')
_ASSIGNMENT = re.compile(
    r"(?P<head>\s*(?:export\s+)?(?P<name>GRUB_CMDLINE_LINUX(?:_DEFAULT)?)=)(?P<rest>.*)", re.DOTALL
)
_VALUE = re.compile(r"(?P<quote>[\"']?)(?P<text>[^\"'\\`]*)(?P=quote)(?P<tail>\s*(?:#.*)?)")


def split_parameters(text: str) -> list[str]:
    return _PARAMETER.findall(text)


def name_of(parameter: str) -> str:
    """To the kernel, - and _ are the same in names."""
    return parameter.partition("=")[0].replace("-", "_")


@dataclass(frozen=True)
class KernelParameters:
    """Parameters to set, and parameters to remove. A name alone removes all parameters with this name."""

    present: Sequence[str] = ()
    absent: Sequence[str] = ()

    def list_contradictions(self) -> list[str]:
        """Return the parameters to set that are also to be removed."""
        return [word for word in self.present if self._unwanted(word)]

    def _unwanted(self, word: str) -> bool:
        return any(word == one or ("=" not in one and name_of(word) == name_of(one)) for one in self.absent)

    def difference(self, present: Sequence[str]) -> list[str]:
        """Missing parameters, and those to remove with a leading C(-). All parameters of one name are compared together."""
        missing = [
            word for word in self.present if self._of(name_of(word), present) != self._of(name_of(word), self.present)
        ]
        return missing + [f"-{word}" for word in dict.fromkeys(present) if self._unwanted(word)]

    @staticmethod
    def _of(name: str, some: Iterable[str]) -> list[str]:
        return [word for word in some if name_of(word) == name]

    def apply(self, lines: Sequence[Sequence[str]], last: int) -> list[list[str]]:
        """The lists that together form the command line, with as few changes as possible.

        Parameters replace the first one with the same name, or are appended to list number C(last).
        """
        result = [[word for word in line if not self._unwanted(word)] for line in lines]
        for name in dict.fromkeys(map(name_of, self.present)):
            wanted = self._of(name, self.present)
            places = [
                (at, index)
                for at, line in enumerate(result)
                for index, word in enumerate(line)
                if name_of(word) == name
            ]
            if [result[at][index] for at, index in places] == wanted:
                continue
            at, index = places[0] if places else (last, len(result[last]))
            result = [[word for word in line if name_of(word) != name] for line in result]
            result[at][index:index] = wanted
        return result


class BootLoader(Protocol):
    """The configured parameters of a boot loader, its files with changed parameters, and the command that applies them."""

    name: str
    command: Command
    parameters: list[str]

    def files(self, wanted: KernelParameters) -> dict[str, str]:
        """{path: text} of all files with parameters, changed or not."""

    def stale(self, wanted: KernelParameters) -> bool:
        """Whether the generated configuration is known to be outdated."""


class SystemdBoot:
    name = "systemd-boot"
    command = REFRESH_ESPS

    def __init__(self, machine: Machine) -> None:
        text = machine.read(KERNEL_CMDLINE)
        if text is None:
            # proxmox-boot-tool then uses the running kernel's command line, without the loader's own parameters
            running = split_parameters(machine.read("/proc/cmdline") or "")
            text = " ".join(one for one in running if name_of(one) not in ("BOOT_IMAGE", "initrd"))
        self.parameters = split_parameters(text)

    def files(self, wanted: KernelParameters) -> dict[str, str]:
        return {KERNEL_CMDLINE: " ".join(wanted.apply([self.parameters], 0)[0]) + "\n"}

    def stale(self, wanted: KernelParameters) -> bool:
        """Unknown: its entries are on unmounted partitions."""
        return False


@dataclass
class _Assignment:
    """VARIABLE="parameters" in line number C(line) of a file."""

    path: str
    line: int
    variable: str
    head: str
    quote: str
    parameters: list[str]
    tail: str

    def text(self) -> str:
        quote = self.quote or '"'
        return f"{self.head}{quote}{' '.join(self.parameters)}{quote}{self.tail}"


class Grub:
    """/etc/default/grub and its drop-ins, which grub-mkconfig sources in order."""

    name = "grub"
    _variable = "GRUB_CMDLINE_LINUX_DEFAULT"

    def __init__(self, machine: Machine, *, synced: bool = False) -> None:
        self.machine = machine
        self.synced = synced
        self.command = REFRESH_ESPS if synced else UPDATE_GRUB
        folder = machine.path(GRUB_DROPINS)
        dropins = sorted(entry.name for entry in folder.glob("*.cfg")) if folder.is_dir() else []
        paths = [GRUB_DEFAULTS, *(f"{GRUB_DROPINS}/{name}" for name in dropins)]
        self.texts = {path: machine.read(path) or "" for path in paths}
        self._found = self._effective([one for path in paths for one in self._assignments(path)])
        self.parameters = [word for one in self._found for word in one.parameters if not word.startswith("$")]

    def _assignments(self, path: str) -> Iterable[_Assignment]:
        for number, line in enumerate(self.texts[path].splitlines()):
            match = _ASSIGNMENT.fullmatch(line)
            if match is None:
                continue
            value = _VALUE.fullmatch(match["rest"])
            if value is None or "$(" in value["text"] or (not value["quote"] and re.search(r"\s", value["text"])):
                raise InputError(
                    f'{path}: expected {match["name"]}="…" in line {number + 1}, found {line.strip()!r}.',
                    hint="Remove escapes and command substitutions from this line.",
                )
            yield _Assignment(
                path,
                number,
                match["name"],
                match["head"],
                value["quote"],
                split_parameters(value["text"]),
                value["tail"],
            )

    @staticmethod
    def _effective(all_: Sequence[_Assignment]) -> list[_Assignment]:
        """Without assignments that a later one of the same variable overrides."""
        kept: list[_Assignment] = []
        for one in all_:
            if not {f"${one.variable}", f"${{{one.variable}}}"} & set(one.parameters):
                kept = [other for other in kept if other.variable != one.variable]
            kept.append(one)
        return kept

    def files(self, wanted: KernelParameters) -> dict[str, str]:
        found = list(self._found)
        places = [number for number, one in enumerate(found) if one.variable == self._variable]
        if not places:
            places = [len(found)]
            end = len(self.texts[GRUB_DEFAULTS].splitlines())
            found.append(_Assignment(GRUB_DEFAULTS, end, self._variable, f"{self._variable}=", '"', [], ""))
        result = dict(self.texts)
        for one, new in zip(found, wanted.apply([one.parameters for one in found], places[-1]), strict=True):
            if new != one.parameters:
                lines = result[one.path].splitlines()
                lines[one.line : one.line + 1] = [replace(one, parameters=new).text()]
                result[one.path] = "".join(f"{line}\n" for line in lines)
        return result

    def stale(self, wanted: KernelParameters) -> bool:
        """Whether the first entry of grub.cfg, which is booted by default, differs from the files."""
        text = None if self.synced else self.machine.read(GRUB_CONFIG)
        entry = re.search(r"^\s*linux(?:efi|16)?\s+\S+(.*)$", text or "", re.MULTILINE)
        return bool(entry and wanted.difference(split_parameters(entry[1])))


def boot_loader(machine: Machine) -> BootLoader:
    """Raises InputError for an unknown boot loader."""
    found = firmware.boot(machine)
    synced = found["managed_by"] is not None
    if synced and found["loader"] == "systemd-boot":
        return SystemdBoot(machine)
    if found["loader"] != "systemd-boot" and machine.path(GRUB_DEFAULTS).exists():
        return Grub(machine, synced=synced)
    raise InputError(
        "cmdline: expected GRUB, or systemd-boot managed by proxmox-boot-tool"
        f" ({firmware.BOOT_UUIDS}), found {found['loader'] or 'no boot loader'}."
    )


def running_parameters(machine: Machine) -> list[str]:
    return split_parameters(machine.read("/proc/cmdline") or "")


def changed_since_boot(machine: Machine, paths: Iterable[str]) -> bool:
    """Whether one of the files was changed since the last boot."""
    booted = re.search(r"^btime (\d+)$", machine.read("/proc/stat") or "", re.MULTILINE)
    stats = [machine.lstat(path) for path in paths]
    return bool(booted) and any(stat.st_mtime > int(booted[1]) for stat in stats if stat)
