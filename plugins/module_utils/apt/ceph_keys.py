# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the storage library of Proxmox VE and the kernel can use the keys of the Ceph that a node gets.

Since 19.2.6 and 20.2.4, Ceph creates longer keys, which end in one C(=). Before 9.1.9, PVE/CephConfig.pm accepts only
keys that end in two. Ceph is then healthy, but none of its storages can be used.
"""

from __future__ import annotations

import re
from dataclasses import dataclass

from ..core.errors import ProxmoxError
from ..machine.commands import Command
from ..machine.machine import Machine
from . import ceph_kernel

POLICY = Command(("apt-cache", "policy"), ("package",))
LIBRARY = "libpve-storage-perl"
HINT = "Upgrade the node with the playbook upgrade.yml, then run this again."
_ADMIN_KEYRING = "/etc/pve/priv/ceph.client.admin.keyring"


@dataclass(frozen=True)
class Versions:
    """Of a package, by the package lists on the machine. Empty if there is none."""

    installed: str
    candidate: str

    @classmethod
    def read(cls, machine: Machine, package: str) -> Versions:
        text = machine.cli.run(POLICY, package=package).stdout
        found = dict(re.findall(r"^ +(Installed|Candidate): (\d\S*)", text, re.MULTILINE))
        return cls(found.get("Installed", ""), found.get("Candidate", ""))


def outdated(library: str | None) -> bool:
    """Whether this version of the library is known to reject long keys."""
    return (9,) <= _numbers(library or "") < (9, 1, 9)


def explain(reason: str) -> str | None:
    if re.search(r"Not a proper \w+ authentication file", reason):
        return f"If the key ends in a single '=', {LIBRARY} is too old for it. {HINT}"
    return None


def rejected(machine: Machine, path: str = _ADMIN_KEYRING) -> bool:
    """Whether a keyring or a secret file has a long key that the installed library cannot read."""
    return _has_long_key(machine, path) and outdated(machine.packages([LIBRARY])[LIBRARY])


def _has_long_key(machine: Machine, path: str) -> bool:
    return bool(re.search(r"^\s*(?:key\s*=\s*)?[A-Za-z0-9+/]+=$", machine.read(path) or "", re.MULTILINE))


def storage_error(machine: Machine, storage: str, kind: str) -> str | None:
    """The list of storages does not say why one is inactive."""
    suffix = {"rbd": "keyring", "cephfs": "secret"}.get(kind)
    path = f"/etc/pve/priv/ceph/{storage}.{suffix}"
    if suffix and rejected(machine, path):
        return f"{LIBRARY} is too old for its key. {HINT.rstrip('.')}"
    if kind == "cephfs" and _has_long_key(machine, path):
        return ceph_kernel.limitation(machine)
    return None


def obstacle(machine: Machine, ceph: Versions) -> str | None:
    """Why the node needs an upgrade first. Before Ceph is installed, any pending update of the library counts."""
    library = Versions.read(machine, LIBRARY)
    where, version = f"{machine.hostname}: {LIBRARY} {library.installed}", ceph.installed or ceph.candidate
    if outdated(library.installed) and _long_keys(machine, _numbers(version)):
        return f"{where} rejects the keys of Ceph {version}."
    if not ceph.installed and library.installed and library.candidate not in ("", library.installed):
        return f"{where} may reject the keys of a current Ceph, and {library.candidate} is available."
    return None


def kernel_problem(machine: Machine, ceph: Versions) -> str | None:
    """Return why the kernel does not suit the keys that the cluster has, or will get."""
    limitation = ceph_kernel.limitation(machine)
    if limitation and _long_keys(machine, _numbers(ceph.installed or ceph.candidate)):
        return f"{machine.hostname}: {limitation}."
    return None


def _requires_kernel(machine: Machine) -> bool:
    """Whether such a problem stops a run. An existing Ceph may only serve VMs, and Proxmox VE 8 has no kernel 7.0."""
    exists = re.search(r"^\s*mon[_ ]host\s*=[ \t]*\S", machine.read("/etc/pve/ceph.conf") or "", re.MULTILINE)
    return not exists and _numbers(machine.proxmox()["version"] or "")[:1] != (8,)


def require_usable(machine: Machine, ceph: Versions) -> None:
    """Raise ProxmoxError if the node must not get this Ceph."""
    if problem := obstacle(machine, ceph):
        raise ProxmoxError(problem, hint=HINT)
    problem = kernel_problem(machine, ceph)
    if problem and _requires_kernel(machine):
        raise ProxmoxError(f"{problem} A new Ceph cluster allows no other type.", hint=ceph_kernel.HINT)


def _long_keys(machine: Machine, ceph: tuple[int, ...]) -> bool:
    """An existing cluster keeps its keys when it is upgraded."""
    if key := re.search(r"^\s*key\s*=\s*(\S+)", machine.read(_ADMIN_KEYRING) or "", re.MULTILINE):
        return not key[1].endswith("==")
    return (19, 2, 6) <= ceph < (20,) or ceph >= (20, 2, 4)


def _numbers(version: str) -> tuple[int, ...]:
    return tuple(map(int, re.findall(r"\d+", version.rpartition(":")[2])[:3]))
