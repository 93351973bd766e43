# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the parts of a rehearsal hand to each other."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

STAGES = ("create", "older", "plan", "site", "again", "verify", "tests", "report")
# The reader hands this variable of the nodes to the host that it is about
QDEVICE = "pve_cluster_qdevice_address"


@dataclass(frozen=True)
class Options:
    """older: the inventory to build first. playbook: the user's own, in place of site.yml. tests: for pytest.

    variables: a file with extra variables.
    """

    inventory: Path
    older: Path | None = None
    playbook: Path | None = None
    tests: Path | None = None
    variables: Path | None = None
    output: Path | None = None
    release: str = "trixie"
    backend: str | None = None


@dataclass(frozen=True)
class Host:
    """A host of a valid inventory.

    group: pve or pbs; debian for the QDevice's host; None for one that the playbooks do not use.
    given: the collection's variables that the inventory sets, templated.
    values: the same with checked types, and with the roles' defaults.
    others: its other variables that are text, such as ansible_host.
    extra: the names of extra variables.
    secrets: what no note may show. also_server: a node that is in the group pbs, too.
    """

    name: str
    group: str | None
    given: dict[str, Any] = field(default_factory=dict)
    values: dict[str, Any] = field(default_factory=dict)
    others: dict[str, str] = field(default_factory=dict)
    extra: list[str] = field(default_factory=list)
    secrets: list[str] = field(default_factory=list)
    also_server: bool = False

    @property
    def groups(self) -> list[str]:
        return list(filter(None, [self.group, "pbs" if self.also_server else None]))


@dataclass(frozen=True)
class Note:
    """One difference between the twin and the inventory, such as `nas (nfs) is a directory`. It never has a secret."""

    host: str
    variable: str
    text: str


@dataclass(frozen=True)
class Setting:
    """The running twin.

    backend: container or metal. emulated: QEMU without KVM. proxy: URL of the package proxy.
    public_key: with which the controller logs in. addresses: {inventory name: address} of the hosts that have a machine.
    """

    backend: str
    emulated: bool
    release: str
    proxy: str
    keyring_sha256: str
    public_key: str
    addresses: dict[str, str]


@dataclass(frozen=True)
class Replaced:
    """variables: {inventory name: {variable: the whole value that takes the place of the inventory's}}."""

    variables: dict[str, dict[str, Any]]
    notes: list[Note]
