"""What the restores of virtual machines and containers have in common."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import IO, Any

from .. import configs, guests, paths, pvefiles
from ..errors import ApiError, Failure, forbidden
from ..permissions import Permissions
from ..storage import space, volumes
from ..text import truth
from .model import Opened


def check_rights(user: str, params: dict[str, Any], *, exists: bool) -> None:
    """Who may only back up a guest may also restore over it."""
    allowed, path, pool = Permissions(), f"/vms/{params['vmid']}", params.get("pool")
    if pool and pool not in allowed.config.pools:
        raise forbidden(f"pool '{pool}' does not exist")
    if pool and allowed.allowed(user, f"/pool/{pool}", ["VM.Allocate"]):
        return
    if not (exists and truth(params.get("force")) and allowed.allowed(user, path, ["VM.Backup"])):
        allowed.check(user, path, ["VM.Allocate"])


def check_unused(vmid: str) -> None:
    if known := pvefiles.guests().get(vmid):
        raise Failure(f"{configs.SORTS[known['type']].title} {vmid} already exists on node '{known['node']}'")


def reserve(kind: str, node: str, vmid: str, *, force: bool) -> None:
    """create_and_lock_config: the guest exists, with the lock `create`, before its task does."""
    sort, file = configs.SORTS[kind], guests.file(node, vmid, kind)
    try:
        with configs.exclusive(kind, vmid, 5):
            if not force:
                check_unused(vmid)
            exists = paths.pve(file).exists()
            if not exists and vmid in pvefiles.guests():
                raise Failure(f"close (rename) atomic file '/etc/pve/{file}' failed: File exists")
            guest = guests.read(node, vmid, kind) if exists else guests.Guest({})
            configs.require_unlocked(sort, guest.current)
            guest.current["lock"] = "create"
            guests.write(node, vmid, guest, kind)
    except ApiError as error:
        raise Failure(f"unable to restore {sort.title} {vmid} - {error.message}") from error


@contextmanager
def fetched(backup: Opened, archive: str, volid: str) -> Iterator[IO[bytes]]:
    """An archive as a file, if it is intact and the volume's storage has room for it."""
    with volumes.scratch() as stream:
        stream.writelines(backup.read(archive))
        if not space.fits(volid.partition(":")[0], stream.tell()):
            raise backup.failure(archive, "No space left on device (os error 28)")
        stream.seek(0)
        yield stream


def write_firewall(vmid: str, rules: str) -> None:
    paths.pve("firewall").mkdir(exist_ok=True)
    pvefiles.write(f"firewall/{vmid}.fw", rules)
