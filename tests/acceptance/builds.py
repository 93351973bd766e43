"""The racks that several files of tests start from. A file names one as its BUILD, and gets it from the fixture `rack`."""

from __future__ import annotations

import os
from dataclasses import replace

from ceph_under_test import CLUSTER_ONLY
from pve_rehearsal.rack.model import Spec
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from saved_racks import Build
from site_under_test import ROOT, Site


def spec(name: str, nodes: int | None = None) -> Spec:
    """All racks have one name, so each takes the place of what a killed test has left."""
    return load_spec(ROOT / f"tests/rack/specs/{name}.yml", "acceptance", os.environ.get("RACK_RELEASE"), nodes)


def _empty(machines: Spec) -> Spec:
    """A machine would bring its guests along on each new boot disk, too."""
    return replace(machines, nodes=[replace(node, guests=[]) for node in machines.nodes])


def _cluster(rack: Rack) -> None:
    Site(rack).converge(*CLUSTER_ONLY)


def _without_guests(rack: Rack) -> None:
    Site(rack, skip="guest").converge()


def _everything(rack: Rack) -> None:
    Site(rack).converge()


CLUSTER = Build("cluster", spec("spare"), _cluster)
CEPH = Build("ceph", spec("spare"), _without_guests)
DEMO = Build("demo", spec("demo"), _everything)
# A rack that only one file deploys is not worth saving
BARE_DEMO = Build("bare-demo", spec("demo"))
BARE_PAIR = Build("bare-pair", spec("three", nodes=2))
BARE_EDGE = Build("bare-edge", _empty(spec("edge", nodes=2)))
