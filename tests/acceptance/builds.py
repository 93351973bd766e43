"""The racks that several files of tests start from. A file names one as its BUILD, and gets it from the fixture `rack`."""

from __future__ import annotations

import os
from dataclasses import replace

from ceph_under_test import CLUSTER_ONLY, Ceph, set_up
from pve_rehearsal.rack.model import Spec
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from saved_racks import Build
from site_under_test import ROOT, Site

QDEVICE, NOT_ON_EDGE = ("-e", "pve_cluster_qdevice=pbs1"), "ceph,guest"


def spec(name: str, nodes: int | None = None) -> Spec:
    """All racks have one name, so each takes the place of what a killed test has left."""
    return load_spec(ROOT / f"tests/rack/specs/{name}.yml", "acceptance", os.environ.get("RACK_RELEASE"), nodes)


def _empty(machines: Spec) -> Spec:
    """A machine would bring its guests along on each new boot disk, too."""
    return replace(machines, nodes=[replace(node, guests=[]) for node in machines.nodes])


def _cluster(rack: Rack) -> None:
    Site(rack).converge(*CLUSTER_ONLY)


def _ceph_by_hand(rack: Rack) -> None:
    _cluster(rack)
    set_up(Ceph(Site(rack)))


def _without_guests(rack: Rack) -> None:
    Site(rack, skip="guest").converge()


def _without_guests_and_ha(rack: Rack) -> None:
    Site(rack, skip="ceph,guest,ha").converge()


def _with_qdevice(rack: Rack) -> None:
    Site(rack, skip=NOT_ON_EDGE).converge(*QDEVICE)


def _everything(rack: Rack) -> None:
    Site(rack).converge()


PAIR = Build("pair", spec("three", nodes=2), _without_guests_and_ha)
EDGE = Build("edge", _empty(spec("edge", nodes=2)), _with_qdevice)
CLUSTER = Build("cluster", spec("spare"), _cluster)
CEPH_BY_HAND = Build("ceph-by-hand", spec("ceph"), _ceph_by_hand)
CEPH = Build("ceph", spec("spare"), _without_guests)
DEMO = Build("demo", spec("demo"), _everything)
BARE_DEMO = Build("bare-demo", spec("demo"))
