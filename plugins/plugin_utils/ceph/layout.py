# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The Ceph cluster that the inventory describes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.machine.answer import DaemonKind
from ..network import ceph_networks as networks

KINDS: tuple[DaemonKind, ...] = ("mons", "mgrs", "mds", "rgw")
TITLES = {"mons": "monitor", "mgrs": "manager", "mds": "metadata server", "rgw": "RADOS gateway"}


@dataclass(frozen=True)
class Daemons:
    """Hosts by kind of daemon."""

    mons: Sequence[str] = ()
    mgrs: Sequence[str] = ()
    mds: Sequence[str] = ()
    rgw: Sequence[str] = ()

    def of(self, kind: str) -> Sequence[str]:
        """C(kind): one of KINDS."""
        return {"mons": self.mons, "mgrs": self.mgrs, "mds": self.mds, "rgw": self.rgw}[kind]


@dataclass(frozen=True)
class Networks:
    """CIDRs. C(public) is None if it is missing or ambiguous, C(cluster) unless it is a separate network."""

    public: str | None
    cluster: str | None

    @classmethod
    def choose(cls, public: str | None, cluster: str | None, declared: Mapping[str, Any]) -> Networks:
        """Take those that are not given from C(declared), the value of C(pve_networks)."""
        public = networks.chosen(public, declared, networks.PUBLIC[1])
        cluster = networks.chosen(cluster, declared, networks.CLUSTER[1])
        return cls(public, None if cluster == public else cluster)


@dataclass(frozen=True)
class Source:
    """Where the packages come from: C(pve_ceph_release), C(pve_ceph_repository) and C(pve_ceph_repository_url)."""

    release: str | None = None
    repository: str | None = None
    url: str | None = None


@dataclass(frozen=True)
class Layout:
    """C(leaving): the daemons to remove. C(osds) and C(leaving_osds), their devices, are by host."""

    daemons: Daemons
    networks: Networks
    source: Source = Source()
    leaving: Daemons = Daemons()
    osds: Mapping[str, Sequence[object]] = field(default_factory=dict)
    leaving_osds: Mapping[str, Sequence[str]] = field(default_factory=dict)
