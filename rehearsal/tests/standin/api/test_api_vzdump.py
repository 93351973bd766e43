"""What vzdump leaves out of a backup that still ends with OK (PVE/VZDump/{LXC,QemuServer}.pm)."""

from __future__ import annotations

import tarfile
import tempfile

import pytest
from pvestandin import containers, guest_volumes, paths
from pvestandin.backups import dump, stores
from pvestandin.backups.model import ROOT

STORAGES = (
    "dir: dumps\n\tpath /srv/dumps\n\tcontent backup\n\ndir: disks\n\tpath /srv/disks\n\tcontent images,rootdir\n"
)
MACHINE = """cores: 1
efidisk0: disks:310/vm-310-disk-2.raw,size=128K
ide2: disks:iso/rescue.iso,media=cdrom
parent: monday
scsi0: disks:310/vm-310-disk-0.raw,size=1M
scsi1: disks:310/vm-310-disk-1.raw,backup=0,size=1M
unused0: disks:310/vm-310-disk-3.raw

[PENDING]
cores: 7

[monday]
cores: 5
snaptime: 1700000000
"""
CONTAINER = """cores: 1
mp0: disks:320/vm-320-disk-1.raw,mp=/srv/kept,backup=1,size=1M
mp1: disks:320/vm-320-disk-2.raw,mp=/srv/default,size=1M
mp2: /mnt/share,mp=/srv/bind,backup=1
mp3: /dev/sdz1,mp=/srv/device,backup=1
parent: monday
rootfs: disks:320/vm-320-disk-0.raw,size=1M
unprivileged: 1

[pve:pending]
cores: 7

[monday]
cores: 5
snaptime: 1700000000
"""
KEPT = {"etc/hosts", "srv/kept/a", "var/run/a.sock"}
STANDARD = {"tmp/a", "var/tmp/.a", "var/run/a.pid"}
NEVER = {"srv/default/a", "srv/bind/a", "srv/device/a", "srv/kept/lost+found/a", "var/cache/a", "opt/a", "etc/a.bak"}


@pytest.fixture
def backup(node, monkeypatch):
    monkeypatch.setattr(dump, "interruptible", lambda: None)
    node.write("storage.cfg", STORAGES)
    node.write("nodes/pve1/qemu-server/310.conf", MACHINE)
    node.write("nodes/pve1/lxc/320.conf", CONTAINER)
    guest_volumes.adopt()

    def make(vmid, **given):
        dump.job("pve1", [vmid], {"storage": "dumps", **given}, -1)
        (entry,) = stores.get("dumps").listed(vmid)
        store, name = stores.find(entry["volid"])
        return store.open(name)

    return make


def test_vm_has_only_its_current_settings_and_included_disks(backup, capsys):
    made = backup("310")
    assert list(made.sizes) == ["drive-scsi0"]
    keys = [line.partition(":")[0] for line in made.config.splitlines() if not line.startswith("#")]
    assert (keys, "cores: 1" in made.config) == (["cores", "efidisk0", "ide2", "scsi0", "scsi1"], True)
    log = capsys.readouterr().out
    for line in ("(backup=no)", "(efidisk but no OVMF BIOS)", "skip unused drive", "snapshots found", "pending config"):
        assert line in log


def test_container_has_no_snapshots_or_pending_changes(backup, capsys):
    made = backup("320")
    assert made.config.split() == CONTAINER.partition("\n\n")[0].replace("parent: monday", "").split()
    assert [line for line in capsys.readouterr().out.splitlines() if "excluding" in line] == [
        "INFO: excluding volume mount point mp1 ('/srv/default') from backup (disabled)",
        "INFO: excluding bind mount point mp2 ('/srv/bind') from backup (not a volume)",
        "INFO: excluding device mount point mp3 ('/srv/device') from backup (not a volume)",
    ]


@pytest.mark.system
@pytest.mark.parametrize(("stdexcludes", "expected"), [(1, KEPT), (0, KEPT | STANDARD)])
def test_files_of_a_container(backup, stdexcludes, expected):
    """The paths of vzdump.conf count in addition to those of the job."""
    for name in KEPT | STANDARD | NEVER:
        file = containers.home(320) / "upper" / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.touch()
    (containers.home(320) / containers.KEYS).touch()
    paths.at("/etc/vzdump.conf").write_text("exclude-path: /var/cache\nexclude-path: *.bak /srv/kept/\n")
    made = backup("320", stdexcludes=stdexcludes, **{"exclude-path": ["/opt"]})
    with tempfile.TemporaryFile() as stream:
        stream.writelines(made.read(ROOT))
        stream.seek(0)
        with tarfile.open(fileobj=stream) as archive:
            found = {one.name.removeprefix("upper/") for one in archive if one.isfile()}
    assert found == {*expected, containers.KEYS}
