# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""File backups with file systems below their paths, and with paths that have lost their content."""

import json
import os
import shutil
import tarfile
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import file_backup_runner as runner
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_file_backup import SERVER, fixture_host  # noqa: F401


def mount(path, kind, options="rw"):
    """Create a directory with a file, and list it as a mount point."""
    path.mkdir(parents=True, exist_ok=True)
    (path / "rows").write_text("data")
    escaped = str(path).replace("\\", "\\134").replace(" ", "\\040")
    with open(runner.MOUNTS, "a", encoding="utf-8") as file:
        file.write(f"2 1 0:9 / {escaped} rw shared:1 - {kind} source {options}\n")
    return path


def unmount(path):
    (path / "rows").unlink()
    Path(runner.MOUNTS).write_text("1 0 8:1 / / rw - ext4 /dev/sda1 rw\n")


def run(host, **options):
    host.converge({**host.job, **options})
    return runner.main(["run", "wiki"])


def list_added(host):
    """Return the names that tar got. It enters another file system only by such a name."""
    return [f"/{word.partition('=')[2]}" for word in host.recorded("tar.argv") if word.startswith("--add-file=")]


@pytest.mark.parametrize("kind", ["ext4", "zfs", "tmpfs"])
def test_local_file_system_is_in_the_archive(host, kind):
    database = mount(host.data / "db", kind)
    host.recorder("tar", f'exec {shutil.which("tar")} "$@"')
    assert run(host) == 0
    assert list_added(host) == [str(host.data), str(database)]
    with tarfile.open(next((host.share / "own").iterdir())) as archive:
        assert archive.extractfile(f"{database}/rows"[1:]).read() == b"data"


def test_backup_server_gets_the_local_file_systems(host):
    database = mount(host.data / "db", "xfs")
    host.recorder("proxmox-backup-client")
    host.converge({**SERVER, "paths": [str(host.data)], "secret": "canary"})
    assert runner.main(["run", "wiki"]) == 0
    arguments = host.recorded("proxmox-backup-client.argv")
    assert arguments[arguments.index("--include-dev") + 1] == str(database)


@pytest.mark.parametrize("kind", ["nfs4", "fuse.sshfs", "autofs"])
def test_other_file_system_has_to_be_listed_or_excluded(host, capsys, kind):
    far = mount(host.data / "far/away", kind)
    host.recorder("tar")
    assert run(host) == 1
    assert f"would lack the contents of {far} ({kind})" in capsys.readouterr().err
    assert os.listdir(host.share) == []
    assert run(host, paths=[str(host.data), str(far)]) == 0
    assert list_added(host) == [str(host.data), str(far)]
    assert run(host, exclude_mounts=[str(far.parent)]) == 0
    assert list_added(host) == [str(host.data)]


def test_share_and_virtual_file_systems_are_left_out(host):
    top = host.root / "srv"
    host.share = mount(top / "nas", "nfs4")
    host.mounts.add(str(host.share))
    mount(top / "chroot/proc", "proc")
    mount(top / "docker/merged", "overlay", f"rw,upperdir={top}/docker/diff")
    mount(host.root / "srv2", "cifs")
    host.recorder("tar")
    assert run(host, paths=[str(top)], mount=str(host.share)) == 0
    assert list_added(host) == [str(top)]


def test_subvolume_of_btrfs_is_included(host, monkeypatch):
    mount(host.data, "btrfs")
    (host.data / "a/subvolume").mkdir(parents=True)
    monkeypatch.setattr(runner, "_is_other_device", lambda directory: directory.endswith("subvolume"))
    host.recorder("tar")
    assert run(host) == 0
    assert list_added(host) == [str(host.data), f"{host.data}/a/subvolume"]


@pytest.mark.parametrize("is_listed", [True, False])
def test_path_that_has_lost_its_content_fails(host, capsys, is_listed):
    disk = mount(host.root / "data" if is_listed else host.data / "db", "ext4")
    paths = [str(host.data), *([str(disk)] if is_listed else [])]
    assert run(host, paths=paths, keep=1) == 0
    (good,) = (host.share / "own").iterdir()
    good = good.rename(good.with_name("wiki-20200101T000000Z.tar.gz"))
    unmount(disk)
    (disk / "lost+found").mkdir()
    for _night in range(2):
        assert runner.main(["run", "wiki"]) == 1
        assert f"{disk} is empty" in capsys.readouterr().err
    assert list((host.share / "own").iterdir()) == [good]
    assert run(host, exclude_mounts=[str(disk)]) == 0


def test_path_that_has_always_been_empty_passes(host):
    (host.root / "spool").mkdir()
    assert [run(host, paths=[str(host.data), str(host.root / "spool")]) for _night in range(2)] == [0, 0]


@pytest.mark.parametrize(("options", "code"), [("defaults,nofail", 1), ("noauto", 0)])
def test_first_backup_knows_the_mounts_of_fstab(host, options, code):
    (host.root / "data").mkdir()
    (host.root / "etc").mkdir()
    Path(runner.FSTAB).write_text(f"# disks\nUUID=1 {host.root}/data/ ext4 {options} 0 2\n")
    assert run(host, paths=[str(host.data), str(host.root / "data")]) == code


def test_job_of_an_earlier_release_runs(host):
    mount(host.data / "db", "ext4")
    host.converge(host.job)
    file = Path(runner.JOBS, "wiki.json")
    settings = json.loads(file.read_text())
    del settings["exclude_mounts"]
    file.write_text(json.dumps(settings))
    assert runner.main(["run", "wiki"]) == 0


def test_removed_job_forgets_its_paths(host):
    assert run(host) == 0
    host.converge({"name": "wiki", "state": "absent"})
    assert os.listdir(runner.JOBS) == []
