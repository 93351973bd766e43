# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings of the kernel: its command line, modules, sysctl, the cache of ZFS, and swap."""

from __future__ import annotations

import platform
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..core import variables
from ..core.errors import InputError, ProxmoxError
from ..core.parsers import read_bytes
from ..machine.commands import Command
from ..machine.configuration import (
    DAEMON_RELOAD,
    HEADER,
    Context,
    Refresh,
    RuntimeChange,
    Setting,
    Symlink,
    read_content,
)
from ..machine.machine import Machine
from .boot import GRUB_CONFIG, KernelParameters, boot_loader, changed_since_boot, name_of, running_parameters
from .host_setting import ByHand, HostSetting, read_lines
from .options import HostOptions

MODULES = "/etc/modules-load.d/baremetal-proxmox.conf"
MODPROBE = "/etc/modprobe.d/baremetal-proxmox.conf"
# the last file wins (sysctl.d(5)), and /etc/sysctl.conf is read as 99-sysctl.conf
SYSCTL = "/etc/sysctl.d/zz-baremetal-proxmox.conf"
ZFS = "/etc/modprobe.d/zfs.conf"
ZFS_PARAMETERS = "/sys/module/zfs/parameters"
SWAP = "/etc/systemd/system/swap.target"

MODPROBE_LOAD = Command(("modprobe", "--"), ("module",))
SWAPOFF = Command(("swapoff", "--all"))
# pve-docs, qm-pci-passthrough.adoc; proxmox-boot-tool has a hook that copies the result
INITRAMFS = Refresh("initramfs", Command(("update-initramfs", "-u", "-k", "all")))
# What the installer or the boot loader puts on the command line
_OF_THE_LOADER = frozenset({"root", "boot", "BOOT_IMAGE", "initrd", "rootflags", "resume", "ro", "rw", "quiet"})


class CommandLine(HostSetting):
    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        if options.cmdline is None and options.cmdline_absent is None:
            return
        wanted = KernelParameters(options.cmdline or (), options.cmdline_absent or ())
        if both := wanted.list_contradictions():
            raise InputError(f"{variables.name('cmdline')}: {', '.join(both)} cannot be both set and absent")
        if on.container:
            return
        boot = boot_loader(on.machine)
        files = boot.files(wanted)
        lacking = wanted.difference(running_parameters(on.machine))
        # derived from the files, not recorded, because the inventory may change again before the reboot
        later = (
            boot.stale(wanted)
            or any(on.machine.read(path) != text for path, text in files.items())
            or changed_since_boot(on.machine, [*files, GRUB_CONFIG])
        )
        reason = f"kernel command line: {' '.join(lacking)}"

        def verify() -> None:
            if boot.stale(wanted):
                raise ProxmoxError(
                    f"{' '.join(boot.command.words)} did not add {' '.join(wanted.present)} to the first entry of {GRUB_CONFIG}.",
                    hint="Check the scripts in /etc/grub.d.",
                )

        yield Setting(
            "cmdline",
            files,
            refresh=[Refresh("boot-loader", boot.command)],
            stale=boot.stale(wanted),
            pending=[reason] if lacking and later else [],
            ineffective=[reason] if lacking and not later else [],
            verify=verify,
        )

    def gather(self, machine: Machine) -> HostOptions:
        try:
            words = [] if machine.container() else boot_loader(machine).parameters
        except ProxmoxError:
            words = []
        return HostOptions(cmdline=[word for word in words if name_of(word) not in _OF_THE_LOADER])


class LoadedModules(HostSetting):
    """Loads modules now and at every boot (modules-load.d(5))."""

    by_hand = {"modules": ByHand(("modules", "modules-load.d/*.conf"), r"\w")}

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        names = options.modules
        if names is None:
            return
        files: dict[str, str | Symlink | None] = {
            MODULES: HEADER + "".join(f"{name}\n" for name in names) if names else None
        }
        missing = [] if on.container else [name for name in names if not _loaded(on.machine, name)]
        here = [name for name in missing if name in _known(on.machine, platform.release())]
        elsewhere = {name for kernel in _kernels(on.machine) for name in missing if name in _known(on.machine, kernel)}
        unknown = [name for name in missing if name not in elsewhere]
        if unknown and not on.early:
            raise InputError(
                f"{variables.name('modules')}: no module {', '.join(unknown)} for an installed kernel"
                f" ({', '.join(_kernels(on.machine)) or 'none'})."
            )
        later = [f"kernel module {name}" for name in missing if name not in here and not on.early]
        yield Setting("modules", files, runtime=[_load(on.machine, name) for name in here], pending=later)

    def gather(self, machine: Machine) -> HostOptions:
        return HostOptions(modules=read_lines(machine, MODULES))


def _load(machine: Machine, name: str) -> RuntimeChange:
    return RuntimeChange(f"module {name}", "not loaded", "loaded", lambda: machine.cli.run(MODPROBE_LOAD, module=name))


def _underscored(name: str) -> str:
    return name.replace("-", "_")


def _loaded(machine: Machine, name: str) -> bool:
    return machine.path(f"/sys/module/{_underscored(name)}").exists() or name in _listed(
        machine, platform.release(), "builtin"
    )


def _kernels(machine: Machine) -> list[str]:
    folder = machine.path("/lib/modules")
    return sorted(entry.name for entry in folder.iterdir()) if folder.is_dir() else []


def _listed(machine: Machine, kernel: str, what: str) -> set[str]:
    """Names in modules.dep or modules.builtin, with hyphens and with underscores."""
    text = machine.read(f"/lib/modules/{kernel}/modules.{what}") or ""
    names = re.findall(r"^(?:\S*/)?([^/\s:]+)\.ko\S*", text, re.MULTILINE)
    return {form for name in names for form in (name, name.replace("_", "-"), _underscored(name))}


def _known(machine: Machine, kernel: str) -> set[str]:
    return _listed(machine, kernel, "dep") | _listed(machine, kernel, "builtin")


class ModuleOptions(HostSetting):
    """pve-docs, qm-pci-passthrough.adoc: the initramfs contains a copy of these files."""

    by_hand = {
        "module_options": ByHand(("modprobe.d/*.conf",), r"options\s(?!zfs(\s+zfs_arc_m(in|ax)=\d+)+$)"),
        "module_blacklist": ByHand(("modprobe.d/*.conf",), r"blacklist\s"),
    }

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        if options.module_options is None and options.module_blacklist is None:
            return
        lines = [f"options {name} {text}" for name, text in sorted((options.module_options or {}).items())]
        lines += [f"blacklist {name}" for name in sorted(options.module_blacklist or ())]
        yield Setting(
            "module_options",
            {MODPROBE: HEADER + "".join(f"{line}\n" for line in lines) if lines else None},
            refresh=[] if on.container else [INITRAMFS],
            reboot=None if on.container else "kernel module options",
        )

    def gather(self, machine: Machine) -> HostOptions:
        options, blacklist = {}, []
        for line in read_lines(machine, MODPROBE):
            word, _blank, rest = line.partition(" ")
            if word == "options":
                name, _blank, text = rest.partition(" ")
                options[name] = text
            elif word == "blacklist":
                blacklist.append(rest)
        return HostOptions(module_options=options, module_blacklist=blacklist)


class Sysctl(HostSetting):
    by_hand = {"sysctl": ByHand(("sysctl.conf", "sysctl.d/*.conf"), r"[\w-]")}

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        if options.sysctl is None and options.swappiness is None:
            return
        values = dict(options.sysctl or {})
        if options.swappiness is not None:
            values["vm.swappiness"] = options.swappiness
        wanted = {name: _sysctl_text(value) for name, value in sorted(values.items())}
        text = HEADER + "".join(f"{name} = {value}\n" for name, value in wanted.items())
        runtime = []
        for name, value in () if on.container else wanted.items():
            # sysctl(8): if the first separator is a slash, dots are part of names
            path = "/proc/sys/" + (name if "/" in name.partition(".")[0] else name.replace(".", "/"))
            found = on.machine.read(path)
            if found is None and not on.early and not options.modules:
                raise InputError(f"{variables.name('sysctl')}: this kernel has no setting {name}.")
            if found is None or found.split() != value.split():
                runtime.append(_write(on.machine, name, path, " ".join((found or "missing").split()), value))
        yield Setting("sysctl", {SYSCTL: text if wanted else None}, runtime=runtime)

    def gather(self, machine: Machine) -> HostOptions:
        values = dict(re.split(r"\s*=\s*", line, maxsplit=1) for line in read_lines(machine, SYSCTL) if "=" in line)
        swappiness = int(values.pop("vm.swappiness")) if values.get("vm.swappiness", "").isdecimal() else None
        return HostOptions(sysctl=dict(values), swappiness=swappiness)


def _sysctl_text(value: Any) -> str:
    return str(int(value)) if isinstance(value, bool) else " ".join(str(value).split())


def _write(machine: Machine, name: str, path: str, before: str, after: str) -> RuntimeChange:
    return RuntimeChange(name, before, after, lambda: machine.path(path).write_text(f"{after}\n"))


class ZfsCache(HostSetting):
    """ZFS ignores a maximum that is not above the minimum (local-zfs.adoc)."""

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        limits = {"zfs_arc_min": options.zfs_arc_min, "zfs_arc_max": options.zfs_arc_max}
        wanted = {name: read_bytes(size) for name, size in limits.items() if size is not None}
        if not wanted:
            return
        memory = re.search(r"^MemTotal:\s+(\d+) kB$", on.machine.read("/proc/meminfo") or "", re.MULTILINE)
        least = wanted.get("zfs_arc_min", int(memory[1]) * 1024 // 32 if memory else 0)
        if 0 < wanted.get("zfs_arc_max", 0) <= least:
            raise InputError(
                f"{variables.name('zfs_arc_max')}: {wanted['zfs_arc_max']} bytes is not above zfs_arc_min ({least}"
                " bytes, by default 1/32 of the"
                " memory), so ZFS would ignore it.",
                hint="Set a lower zfs_arc_min.",
            )
        runtime = []
        for name, value in () if on.container else wanted.items():
            found = (on.machine.read(f"{ZFS_PARAMETERS}/{name}") or "").strip()
            if found and found != str(value):
                runtime.append(_write(on.machine, name, f"{ZFS_PARAMETERS}/{name}", found, str(value)))
        # the minimum first: the maximum cannot drop below it
        runtime.sort(key=lambda one: one.name != "zfs_arc_min")
        root = re.search(r"^\S+ / zfs ", on.machine.read("/proc/mounts") or "", re.MULTILINE)
        yield Setting(
            "zfs_arc",
            {ZFS: _zfs_text(on.machine.read(ZFS) or "", wanted)},
            refresh=[INITRAMFS] if root and not on.container else [],
            runtime=runtime,
        )

    def gather(self, machine: Machine) -> HostOptions:
        sizes = dict(re.findall(r"\bzfs_arc_(min|max)=(\d+)", machine.read(ZFS) or ""))
        return HostOptions(zfs_arc_max=sizes.get("max"), zfs_arc_min=sizes.get("min"))


def _zfs_text(text: str, wanted: Mapping[str, int]) -> str:
    """The file with these options of the zfs module. Other lines stay."""
    left = {name: f"{name}={value}" for name, value in wanted.items()}
    lines = []
    for line in text.splitlines():
        parts = line.split()
        if parts[:2] == ["options", "zfs"] and any(part.partition("=")[0] in wanted for part in parts[2:]):
            kept = [
                left.pop(part.partition("=")[0], "") if part.partition("=")[0] in wanted else part for part in parts[2:]
            ]
            line = " ".join(["options zfs", *filter(None, kept)])
            if line == "options zfs":
                continue
        lines.append(line)
    lines += [f"options zfs {option}" for option in left.values()]
    return "".join(f"{line}\n" for line in lines)


class Swap(HostSetting):
    """Masks swap.target, which covers fstab and partitions that systemd detects (systemd-gpt-auto-generator(8))."""

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        if options.swap != "off":
            return
        areas = [line.split()[0] for line in (on.machine.read("/proc/swaps") or "").splitlines()[1:]]
        runtime = []
        if areas and not on.container:
            _require_memory(on.machine)
            runtime = [
                RuntimeChange("swap", ", ".join(areas), "none", lambda: on.machine.cli.run(SWAPOFF, timeout=600))
            ]
        yield Setting("swap", {SWAP: Symlink("/dev/null")}, refresh=[DAEMON_RELOAD], runtime=runtime)

    def gather(self, machine: Machine) -> HostOptions:
        return HostOptions(swap="off" if read_content(machine, SWAP) == Symlink("/dev/null") else None)


def _require_memory(machine: Machine) -> None:
    found = {
        name: int(kib)
        for name, kib in re.findall(r"^(\w+):\s+(\d+) kB$", machine.read("/proc/meminfo") or "", re.MULTILINE)
    }
    used = found.get("SwapTotal", 0) - found.get("SwapFree", 0)
    if used > found.get("MemAvailable", 0):
        raise InputError(
            f"{variables.name('swap')}: {used // 1024} MiB are swapped out, but only"
            f" {found.get('MemAvailable', 0) // 1024} MiB of memory are"
            " available.",
            hint="Stop or migrate guests first.",
        )
