"""A rack of containers in one file: its machines, their disks and guests, and the keys of the controller."""

from __future__ import annotations

from pathlib import Path

from pve_rehearsal.rack import disks, processes
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.model import Spec
from pve_rehearsal.rack.rack import Rack

# overlayfs notes in extended attributes which directories hide those of the image
_TAR = ("tar", "--numeric-owner", "--xattrs", "--xattrs-include=*", "--blocking-factor=2048")


def save(rack: Rack, file: Path) -> None:
    """Cut the power of all machines, and write the file. `Rack.bring_up` starts them again."""
    if rack.spec.backend != "container":
        raise RackError(f"rack {rack.name} cannot be saved: its machines are no containers")
    rack.stop()
    # The kernel keeps a disk until it has written and unmounted its file system
    processes.wait_until(lambda: not disks.attached(rack.directory), 60, f"the disks of rack {rack.name} are free")
    partial = file.with_name(f"{file.name}.partial")
    partial.touch(mode=0o600)
    _tar(rack, "--create", "--sparse", "--anchored", "--exclude=./cgroup", f"--file={partial}", ".")
    partial.replace(file)


def restore(spec: Spec, file: Path) -> Rack:
    """Replace the rack with the one that was saved with this spec, and start it. Its image has to be in the cache."""
    if not file.is_file():
        raise RackError(f"{file}: there is no such saved rack")
    rack = Rack(spec.name)
    rack.down()
    rack.make_directory(spec)
    _tar(rack, "--extract", "--same-permissions", f"--file={file}")
    return Rack.bring_up(spec)


def _tar(rack: Rack, *arguments: str) -> None:
    done = processes.run(
        rack.directory, [*_TAR, "--warning=no-file-ignored", f"--directory={rack.directory}", *arguments]
    )
    if done.returncode != 0:
        raise RackError(f"rack {rack.name}: {done.stderr.strip()}")
