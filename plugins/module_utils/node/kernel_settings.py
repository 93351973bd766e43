# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings of the kernel: its command line, modules, sysctl, the cache of ZFS, and swap."""

from __future__ import annotations

import platform
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..core.errors import InputError, ProxmoxError
from ..core.parsers import read_bytes
from .boot import GRUB_CONFIG, KernelParameters, boot_loader, changed_since_boot, running_parameters
from .commands import Command
from .configuration import DAEMON_RELOAD, HEADER, Context, Refresh, RuntimeChange, Setting, Symlink
from .machine import Machine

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

# also used by the validation of the inventory
MODULE = re.compile(r"[A-Za-z0-9_-]+")
ONE_LINE = re.compile(r"\S[^\n]*")


def kernel_parameters(wanted: KernelParameters, on: Context) -> Iterable[Setting]:
    wanted.check()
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


def loaded_modules(names: Sequence[str], on: Context) -> Iterable[Setting]:
    """Loads modules now and at every boot (modules-load.d(5))."""
    wrong = [name for name in names if not MODULE.fullmatch(name)]
    if wrong:
        raise InputError(f"modules: not valid as names of kernel modules: {', '.join(map(repr, wrong))}.")
    files: dict[str, str | Symlink | None] = {
        MODULES: HEADER + "".join(f"{name}\n" for name in names) if names else None
    }
    missing = [] if on.container else [name for name in names if not _loaded(on.machine, name)]
    here = [name for name in missing if name in _known(on.machine, platform.release())]
    elsewhere = {name for kernel in _kernels(on.machine) for name in missing if name in _known(on.machine, kernel)}
    unknown = [name for name in missing if name not in elsewhere]
    if unknown and not on.early:
        raise InputError(
            f"modules: no module {', '.join(unknown)} for an installed kernel ({', '.join(_kernels(on.machine)) or 'none'})."
        )
    later = [f"kernel module {name}" for name in missing if name not in here and not on.early]
    yield Setting("modules", files, runtime=[_load(on.machine, name) for name in here], pending=later)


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


def module_options(options: Mapping[str, str], blacklist: Sequence[str], on: Context) -> Iterable[Setting]:
    """pve-docs, qm-pci-passthrough.adoc: the initramfs contains a copy of these files."""
    wrong = [name for name in [*options, *blacklist] if not MODULE.fullmatch(name)]
    wrong += [text for text in options.values() if not ONE_LINE.fullmatch(str(text))]
    if wrong:
        raise InputError(
            f"module_options: expected module names, each with its options in one line, found {', '.join(map(repr, wrong))}."
        )
    lines = [f"options {name} {text}" for name, text in sorted(options.items())]
    lines += [f"blacklist {name}" for name in sorted(blacklist)]
    yield Setting(
        "module_options",
        {MODPROBE: HEADER + "".join(f"{line}\n" for line in lines) if lines else None},
        refresh=[] if on.container else [INITRAMFS],
        reboot=None if on.container else "kernel module options",
    )


def sysctl(values: Mapping[str, Any], on: Context, loading: Sequence[str] = ()) -> Iterable[Setting]:
    if wrong := [name for name in values if not re.fullmatch(r"\w+(?:[./][^\s./=]+)+", str(name))]:
        raise InputError(f"sysctl: not valid as names of settings: {', '.join(map(repr, wrong))}.")
    wanted = {name: _sysctl_text(value) for name, value in sorted(values.items())}
    text = HEADER + "".join(f"{name} = {value}\n" for name, value in wanted.items())
    runtime = []
    for name, value in () if on.container else wanted.items():
        # sysctl(8): if the first separator is a slash, dots are part of names
        path = "/proc/sys/" + (name if "/" in name.partition(".")[0] else name.replace(".", "/"))
        found = on.machine.read(path)
        if found is None and not on.early and not loading:
            raise InputError(f"sysctl: this kernel has no setting {name}.")
        if found is None or found.split() != value.split():
            runtime.append(_write(on.machine, name, path, " ".join((found or "missing").split()), value))
    yield Setting("sysctl", {SYSCTL: text if wanted else None}, runtime=runtime)


def _sysctl_text(value: Any) -> str:
    return str(int(value)) if isinstance(value, bool) else " ".join(str(value).split())


def _write(machine: Machine, name: str, path: str, before: str, after: str) -> RuntimeChange:
    return RuntimeChange(name, before, after, lambda: machine.path(path).write_text(f"{after}\n"))


def zfs_arc(limits: Mapping[str, str], on: Context) -> Iterable[Setting]:
    """C(limits): zfs_arc_max, zfs_arc_min or both. ZFS ignores a maximum that is not above the minimum (local-zfs.adoc)."""
    wanted = {name: number_of_bytes(name, value) for name, value in limits.items()}
    memory = re.search(r"^MemTotal:\s+(\d+) kB$", on.machine.read("/proc/meminfo") or "", re.MULTILINE)
    least = wanted.get("zfs_arc_min", int(memory[1]) * 1024 // 32 if memory else 0)
    if 0 < wanted.get("zfs_arc_max", 0) <= least:
        raise InputError(
            f"zfs_arc_max: {wanted['zfs_arc_max']} bytes is not above zfs_arc_min ({least} bytes, by default 1/32 of the"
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


def number_of_bytes(name: str, value: str) -> int:
    try:
        return read_bytes(value)
    except ValueError:
        raise InputError(f"{name}: expected a number of bytes or a size such as 8G, found '{value}'.") from None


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


def no_swap(on: Context) -> Iterable[Setting]:
    """Masks swap.target, which covers fstab and partitions that systemd detects (systemd-gpt-auto-generator(8))."""
    areas = [line.split()[0] for line in (on.machine.read("/proc/swaps") or "").splitlines()[1:]]
    runtime = []
    if areas and not on.container:
        _require_memory(on.machine)
        runtime = [RuntimeChange("swap", ", ".join(areas), "none", lambda: on.machine.cli.run(SWAPOFF, timeout=600))]
    yield Setting("swap", {SWAP: Symlink("/dev/null")}, refresh=[DAEMON_RELOAD], runtime=runtime)


def _require_memory(machine: Machine) -> None:
    found = {
        name: int(kib)
        for name, kib in re.findall(r"^(\w+):\s+(\d+) kB$", machine.read("/proc/meminfo") or "", re.MULTILINE)
    }
    used = found.get("SwapTotal", 0) - found.get("SwapFree", 0)
    if used > found.get("MemAvailable", 0):
        raise InputError(
            f"swap: {used // 1024} MiB are swapped out, but only {found.get('MemAvailable', 0) // 1024} MiB of memory are"
            " available.",
            hint="Stop or migrate guests first.",
        )
