"""Builds a rack once, saves it, and gives each file of tests a copy of its own."""

from __future__ import annotations

import inspect
import json
import os
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

import used_code
from pve_rehearsal.rack import archive, machine, state
from pve_rehearsal.rack.model import Spec
from pve_rehearsal.rack.rack import Rack

# Debian's packages change, and the cluster begins to miss its backups
MAX_AGE = 24 * 3600
# The machines have the stand-in installed, so a fix of it never reaches a saved rack
INSTALLED = ("rehearsal/src/pve_rehearsal/standin/*",)
# For the files and the processes of the largest rack
ENOUGH_MEMORY = 20 * 2**30


def prefer_memory() -> None:
    if os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") >= ENOUGH_MEMORY:
        os.environ.setdefault("RACK_IN_MEMORY", "1")


@dataclass(frozen=True)
class Build:
    """Machines, and the function that deploys them. Without one, they stay bare, and nothing is saved."""

    name: str
    spec: Spec
    deploy: Callable[[Rack], None] | None = None


@dataclass(frozen=True)
class Origin:
    """When and from what a saved rack was built."""

    time: float
    commit: str
    tree: str
    spec: dict[str, Any]
    settings: dict[str, str]
    image: str


class SavedRacks:
    """Those in a directory. With C(since), a rack that this commit or a later one has built is good enough."""

    def __init__(self, directory: Path, checkout: used_code.Checkout, since: str = "") -> None:
        self.directory, self.checkout, self.since = directory, checkout, since

    @contextmanager
    def copy(self, build: Build) -> Iterator[Rack]:
        """A deployed rack has just booted, also for the file that had to build it."""
        rack = Rack(build.spec.name)
        rack.down()
        try:
            if build.deploy is None:
                Rack.bring_up(build.spec)
            elif self._is_current(build, Path(inspect.getfile(build.deploy))):
                archive.restore(build.spec, self._archive(build))
            else:
                self._build(build, build.deploy)
                Rack.bring_up(build.spec)
            yield rack
        finally:
            rack.down()

    def _archive(self, build: Build) -> Path:
        return self.directory / f"{build.name}.tar"

    def _origin(self, build: Build) -> Path:
        return self.directory / f"{build.name}.json"

    def _build(self, build: Build, deploy: Callable[[Rack], None]) -> None:
        state.private_dir(self.directory)
        self._origin(build).unlink(missing_ok=True)
        self._archive(build).unlink(missing_ok=True)
        commit, tree = self.checkout.commit(), self.checkout.tree()
        rack = Rack.bring_up(build.spec)
        deploy(rack)
        archive.save(rack, self._archive(build))
        # Without overlayfs, the machines have a copy of their image
        link = machine.node_dir(rack.directory, build.spec.nodes[0].name) / "image"
        image = str(link.resolve()) if link.exists() else ""
        origin = Origin(time.time(), commit, tree, build.spec.to_dict(), used_code.settings(), image)
        state.write_json(self._origin(build), asdict(origin))

    def _is_current(self, build: Build, recipe: Path) -> bool:
        if not (self._origin(build).exists() and self._archive(build).exists()):
            return False
        origin = Origin(**json.loads(self._origin(build).read_text()))
        if Spec.from_dict(origin.spec) != build.spec or origin.settings != used_code.settings():
            return False
        if origin.image and not Path(origin.image).exists():
            return False
        if time.time() - origin.time > MAX_AGE or not self.checkout.has(origin.tree, "tree"):
            return False
        changed = self.checkout.changes(recipe, origin.tree, self.checkout.tree())
        if not changed:
            return True
        for file in changed:
            if used_code.matches(file, INSTALLED) or self.checkout.root / file == recipe.resolve():
                return False
        if not self.since or origin.commit not in self.checkout.commits_from(self.since):
            return False
        uncommitted = self.checkout.changes(recipe, origin.commit, origin.tree)
        return not uncommitted
