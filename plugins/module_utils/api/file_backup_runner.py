# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the jobs of the module baremetal.proxmox.file_backup, which installs this file. It needs only the standard library.

Usage: baremetal-file-backup COMMAND JOB

  run JOB                              back up now, as the service does
  notify JOB                           report the result of the service
  list JOB                             show the backups
  restore JOB SNAPSHOT ARCHIVE TARGET  restore from a backup server
"""

from __future__ import annotations

import contextlib
import fcntl
import http.client
import json
import os
import re
import shutil
import socket
import sqlite3
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Collection, Iterable, Iterator, Sequence
from email.message import EmailMessage
from pathlib import Path
from typing import Any, NamedTuple

JOBS = "/etc/baremetal-file-backup"
RUNTIME = "/run/baremetal-file-backup"
DATABASE = "/var/lib/pve-cluster/config.db"
NODE_PATHS = ("/etc", "/etc/pve")
STORAGE_SECRETS = "/etc/pve/priv/storage"
SENDMAIL = "/usr/sbin/sendmail"
MOUNTS = "/proc/self/mountinfo"
FSTAB = "/etc/fstab"
_LOCAL_TYPES = frozenset(
    [
        "bcachefs",
        "btrfs",
        "exfat",
        "ext2",
        "ext3",
        "ext4",
        "f2fs",
        "jfs",
        "ntfs",
        "ntfs3",
        "reiserfs",
        "tmpfs",
        "vfat",
        "xfs",
        "zfs",
    ]
)
# They have no data, or only that of an image which is a file elsewhere
_VIRTUAL_TYPES = frozenset(
    [
        "binfmt_misc",
        "cgroup",
        "cgroup2",
        "devpts",
        "devtmpfs",
        "fuse.lxcfs",
        "mqueue",
        "nsfs",
        "proc",
        "rpc_pipefs",
        "squashfs",
        "sysfs",
    ]
)
_SYSTEM_DIRECTORIES = ("/dev", "/proc", "/run", "/sys", "/tmp")
# pmxcfs computes these for each read, so they never have their announced size
_VIRTUAL = (".clusterlog", ".debug", ".members", ".rrd", ".version", ".vmlist")
_TAR = ("tar", "--create", "--gzip", "--sparse", "--acls", "--xattrs", "--one-file-system", "--no-unquote")
# pve-cluster, src/PVE/Notify.pm
_NOTIFY = """
use JSON::PP; use PVE::Cluster; use PVE::Notify;
my $data = decode_json(join('', <STDIN>));
PVE::Cluster::cfs_update();
my $fields = {type => 'file-backup', hostname => $data->{host}, 'job-id' => $data->{job}};
PVE::Notify::notify($data->{severity}, 'file-backup', $data, $fields);
"""

Job = dict[str, Any]


class Failed(Exception):
    pass


class Mount(NamedTuple):
    """C(options): those of its file system."""

    path: str
    type: str
    options: str = ""


def load(name: str) -> Job:
    """The settings of a job together with its secrets."""
    files = [Path(JOBS, f"{name}.{kind}") for kind in ("json", "secrets")]
    if not files[0].is_file():
        raise Failed(f"no job {name} in {JOBS}")
    return {key: value for file in files for key, value in json.loads(file.read_text()).items()}


def host() -> str:
    return socket.gethostname().partition(".")[0]


def call(argv: Sequence[str], **options: Any) -> str:
    done = subprocess.run(argv, capture_output=True, text=True, errors="replace", check=False, **options)
    if done.returncode:
        raise Failed(f"{argv[0]} exited with {done.returncode}: {done.stderr.strip()[-1000:]}")
    sys.stderr.write(done.stderr)
    return done.stdout


def sources(job: Job) -> list[str]:
    """Links are resolved, because the archive of a link would have no data."""
    if job["node_configuration"] and not os.path.ismount(NODE_PATHS[-1]):
        raise Failed(f"{NODE_PATHS[-1]} is not mounted")
    paths = [*(NODE_PATHS if job["node_configuration"] else ()), *job["paths"]]
    if absent := [path for path in paths if not os.path.exists(path)]:
        raise Failed(f"{', '.join(absent)} does not exist")
    if all(os.path.isdir(path) and not os.listdir(path) for path in paths):
        raise Failed(f"{', '.join(paths)} is empty, and empty backups would replace good ones. Is it mounted?")
    return list(dict.fromkeys(map(os.path.realpath, paths)))


# -- file systems below the paths


def _unescape(text: str) -> str:
    return re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), text)


def _is_within(path: str, directories: Iterable[str]) -> bool:
    return any(Path(path).is_relative_to(directory) for directory in directories)


def read_mounts() -> list[Mount]:
    """Return the topmost mount of each mount point, parents first (proc_pid_mountinfo(5))."""
    mounts = {}
    for line in os.fsdecode(Path(MOUNTS).read_bytes()).splitlines():
        fields, _dash, file_system = line.partition(" - ")
        path, (kind, _source, options) = _unescape(fields.split(" ")[4]), file_system.split(" ", 2)
        mounts[path] = Mount(path, kind, _unescape(options))
    return sorted(mounts.values())


def _is_wanted(path: str, job: Job, paths: Sequence[str]) -> bool:
    """Return whether a mount point is below a listed path, and nothing that is left out lies between them."""
    above = [listed for listed in paths if _is_within(path, [listed])]
    if not above or "/.zfs/" in path:
        return False
    nearest = max(above, key=len)
    # all jobs share this program, also those whose settings an earlier release has written
    excluded = map(os.path.realpath, job.get("exclude_mounts", ()))
    if path != nearest and _is_within(path, excluded):
        return False
    own = [os.path.realpath(job["mount"])] if job["mount"] else []
    between = [place for place in (*_SYSTEM_DIRECTORIES, *own) if not _is_within(nearest, [place])]
    return not _is_within(path, between)


def _has_own_data(mount: Mount, paths: Sequence[str]) -> bool:
    """An overlay, such as that of a Docker container, shows files that are stored in its upper directory."""
    upper = re.search(r"(?:^|,)upperdir=([^,]+)", mount.options)
    if mount.type == "overlay" and upper:
        return not _is_within(upper[1], paths)
    return mount.type not in _VIRTUAL_TYPES


def _list_subvolumes(top: str, mount_points: Collection[str]) -> Iterator[str]:
    """A subvolume of Btrfs is a device of its own, even if it is not mounted."""
    for directory, names, _files in os.walk(top):
        names[:] = [name for name in names if os.path.join(directory, name) not in mount_points]
        if directory != top and _is_other_device(directory):
            yield directory


def _is_other_device(directory: str) -> bool:
    try:
        return os.stat(directory).st_dev != os.stat(os.path.dirname(directory)).st_dev
    except FileNotFoundError:
        return False


def list_file_systems(job: Job, paths: Sequence[str]) -> list[str]:
    """Return the local file systems below the paths, at which tar and the client would stop. Raises Failed for others."""
    mounts = read_mounts()
    found, others = [], []
    for mount in mounts:
        if mount.path in paths or not _is_wanted(mount.path, job, paths):
            continue
        if not _has_own_data(mount, paths) or os.path.isfile(mount.path):
            continue
        if mount.type in _LOCAL_TYPES:
            found.append(mount.path)
        else:
            others.append(f"{mount.path} ({mount.type})")
    if others:
        raise Failed(f"the backup would lack the contents of {', '.join(others)}. List each in paths or exclude_mounts")
    for top in (*paths, *found):
        holders = [mount for mount in mounts if _is_within(top, [mount.path])]
        if holders and holders[-1].type == "btrfs":
            subvolumes = _list_subvolumes(top, {mount.path for mount in mounts})
            found += [path for path in subvolumes if path not in paths and _is_wanted(path, job, paths)]
    return found


# -- paths that have lost their content


def _is_empty(path: str) -> bool:
    if os.path.isdir(path):
        with os.scandir(path) as entries:
            return all(entry.name == "lost+found" for entry in entries)
    return os.path.isfile(path) and not os.path.getsize(path)


def _filled_file(job: Job) -> Path:
    return Path(JOBS, f"{job['name']}.filled")


def _list_unmounted() -> Iterator[str]:
    """Yield the mount points that the system mounts when it starts, and that have no file system."""
    mounted = {mount.path for mount in read_mounts()}
    text = os.fsdecode(Path(FSTAB).read_bytes()) if os.path.exists(FSTAB) else ""
    for path, options in re.findall(r"(?m)^[ \t]*[^#\s]\S*[ \t]+(/\S*)[ \t]+\S+[ \t]*(\S*)", text):
        place = os.path.normpath(_unescape(path))
        if place not in mounted and "noauto" not in options.split(","):
            yield place


def _read_filled(job: Job) -> list[str]:
    file = _filled_file(job)
    try:
        return list(json.loads(file.read_text())["paths"])
    except FileNotFoundError:
        return []
    except (ValueError, KeyError, TypeError):
        raise Failed(f"{file} is damaged. Check that all paths have their data, and remove it") from None


def require_content(job: Job, paths: Sequence[str]) -> None:
    """Raise Failed for a path or a mount point below it that is empty, although it had content or should be mounted."""
    volatile = {mount.path for mount in read_mounts() if mount.type == "tmpfs" and mount.path not in paths}
    expected = sorted({*_read_filled(job), *_list_unmounted()} - volatile)
    if emptied := [path for path in expected if _is_wanted(path, job, paths) and _is_empty(path)]:
        raise Failed(
            f"{', '.join(emptied)} is empty, and backups without its data would replace good ones. Is it mounted?"
            " If it is empty on purpose, put something in it"
        )


def remember_content(job: Job, filled: Iterable[str]) -> None:
    file = _filled_file(job)
    partial = file.with_suffix(".partial")
    with partial.open("w", encoding="utf-8") as output:
        json.dump({"format": 1, "paths": list(filled)}, output)
        output.flush()
        os.fsync(output.fileno())
    partial.replace(file)


@contextlib.contextmanager
def database(job: Job) -> Iterator[Path | None]:
    """A consistent copy of the database of pmxcfs, in memory. Its file alone lacks what is still in the write-ahead log."""
    if not job["node_configuration"]:
        yield None
        return
    stage = _stage(job["name"])
    try:
        copy = Path(stage, DATABASE.lstrip("/"))
        copy.parent.mkdir(parents=True)
        with (
            contextlib.closing(sqlite3.connect(f"file:{DATABASE}?mode=ro", uri=True, timeout=60)) as live,
            contextlib.closing(sqlite3.connect(copy)) as target,
        ):
            live.backup(target)
        copy.chmod(0o600)
        yield stage
    finally:
        _remove_stage(job["name"])


def _stage(name: str) -> Path:
    return Path(RUNTIME, f"{name}.stage")


def _remove_stage(name: str) -> None:
    """Requires the lock of the job."""
    with contextlib.suppress(FileNotFoundError):
        shutil.rmtree(_stage(name))


# -- tar


@contextlib.contextmanager
def share(job: Job) -> Iterator[None]:
    """Enters the mounted share. Relative paths stay on it, even if it is unmounted meanwhile."""
    with contextlib.ExitStack() as stack:
        place = job["mount"]
        if job["nfs"]:
            place = tempfile.mkdtemp(dir=RUNTIME)
            stack.callback(os.rmdir, place)
            call(["mount", "-t", "nfs", job["nfs"], place], timeout=300)
            stack.callback(call, ["umount", "--lazy", place])
        place = os.path.realpath(place)
        if os.path.isdir(place):
            # this also starts an automount
            os.chdir(place)
            stack.callback(os.chdir, "/")
        if place == "/" or not os.path.ismount(place) or not os.path.samefile(".", place):
            raise Failed(f"nothing is mounted on {place}")
        yield


def archives(job: Job) -> list[Path]:
    """From old to new."""
    pattern = rf"{re.escape(job['name'])}-\d{{8}}T\d{{6}}Z\.tar\.gz(\.age)?"
    return sorted(file for file in Path(job["directory"]).glob("*") if re.fullmatch(pattern, file.name))


def pack(job: Job, paths: Sequence[str], stage: Path | None, file: Path) -> None:
    argv = [*_TAR, "--file=-", "--anchored", "--no-wildcards"]
    argv += [f"--exclude={NODE_PATHS[-1][1:]}/{name}" for name in _VIRTUAL]
    argv += ["--directory=/", *(f"--add-file={path[1:] or '.'}" for path in paths)]
    argv += [f"--directory={stage}", f"--add-file={DATABASE[1:]}"] if stage else []
    age = ["age", *(f"--recipient={key}" for key in job["encrypt_to"])]
    with file.open("xb") as output, tempfile.TemporaryFile(dir=RUNTIME) as log:
        with subprocess.Popen(argv, stdout=subprocess.PIPE if job["encrypt_to"] else output, stderr=log) as tar:
            codes = [subprocess.call(age, stdin=tar.stdout, stdout=output, stderr=log)] if job["encrypt_to"] else []
        log.seek(0)
        messages = log.read().decode(errors="replace")
        sys.stderr.write(messages)
        # 1: a file has changed while it was read
        if tar.returncode not in (0, 1) or any(codes):
            raise Failed(f"the archive is incomplete: {messages.strip()[-1000:]}")
        os.fsync(output.fileno())


def to_share(job: Job, paths: Sequence[str], file_systems: Sequence[str], stage: Path | None) -> str:
    """An archive gets its name when it is complete, and only then are old ones removed."""
    paths = [*paths, *file_systems]
    with share(job):
        directory = Path(job["directory"])
        if inside := [path for path in paths if _contains(path, os.getcwd(), directory)]:
            raise Failed(f"{inside[0]} contains the archives themselves")
        directory.mkdir(parents=True, exist_ok=True)
        partial = directory / f".{job['name']}.partial"
        partial.unlink(missing_ok=True)
        try:
            pack(job, paths, stage, partial)
            stamp = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
            archive = partial.rename(directory / f"{job['name']}-{stamp}.tar.gz{'.age' if job['encrypt_to'] else ''}")
        finally:
            partial.unlink(missing_ok=True)
        handle = os.open(directory, os.O_RDONLY)
        try:
            os.fsync(handle)
        finally:
            os.close(handle)
        # archives that are dated later than the new one do not count, or they would push out all others
        for old in [file for file in reversed(archives(job)) if file.name < archive.name][job["keep"] - 1 :]:
            old.unlink()
        return f"{archive}, {archive.stat().st_size} bytes"


def _contains(path: str, mount: str, directory: Path) -> bool:
    """tar does not enter the share from another file system."""
    return Path(path).is_relative_to(mount) and Path(mount, directory).is_relative_to(path)


# -- proxmox-backup-client


def connection(job: Job) -> tuple[dict[str, str], list[str], list[str]]:
    """Environment, options for the namespace, and options for the key. A storage is read for each run, as its secret changes."""
    found, key = job, Path(JOBS, f"{job['name']}.key")
    if name := job["storage"]:
        found = json.loads(call(["pvesh", "get", f"/storage/{name}", "--output-format", "json"]))
        if found["type"] != "pbs":
            raise Failed(f"the storage {name} is not on a backup server")
        found["repository"] = repository(found["username"], found["server"], found.get("port"), found["datastore"])
        found["secret"] = Path(STORAGE_SECRETS, f"{name}.pw").read_text().strip()
        key = Path(STORAGE_SECRETS, f"{name}.enc")
    environment = {**os.environ, "PBS_REPOSITORY": found["repository"], "PBS_PASSWORD": found["secret"]}
    environment |= {"PBS_FINGERPRINT": found["fingerprint"]} if found.get("fingerprint") else {}
    namespace = ["--ns", found["namespace"]] if found.get("namespace") else []
    return environment, namespace, ["--keyfile", str(key)] if key.exists() else []


def repository(user: str, server: str, port: int | None, datastore: str) -> str:
    address = f"[{server}]" if ":" in server and not server.startswith("[") else server
    return f"{user}@{address}:{port or 8007}:{datastore}"


def backup_id(job: Job) -> str:
    """Nodes share their namespace."""
    return f"{host()}-{job['name']}" if job["storage"] else str(job["name"])


def archive_names(paths: Sequence[str]) -> dict[str, str]:
    """Paths by the names of their archives (pbs-client, backup_specification.rs)."""
    names: dict[str, str] = {}
    for path in paths:
        name = re.sub(r"[^A-Za-z0-9]+", "-", path).strip("-")[-100:].lstrip("-") or "root"
        while f"{name}.pxar" in names:
            name += "_"
        names[f"{name}.pxar"] = path
    return names


def to_server(job: Job, paths: Sequence[str], file_systems: Sequence[str], stage: Path | None) -> str:
    if files := [path for path in paths if not os.path.isdir(path)]:
        raise Failed(f"{', '.join(files)} is not a directory, and a backup server only takes directories")
    environment, namespace, key = connection(job)
    if job["node_configuration"] and not key and not job["unencrypted"]:
        raise Failed("there is no encryption key, and the configuration of a node contains secrets")
    names = archive_names(paths) | ({"_pmxcfs.pxar": str(stage / os.path.dirname(DATABASE[1:]))} if stage else {})
    master = Path(STORAGE_SECRETS, f"{job['storage']}.master.pem")
    argv = ["proxmox-backup-client", "backup", *(f"{name}:{path}" for name, path in names.items())]
    argv += ["--backup-type", "host", "--backup-id", backup_id(job), *namespace]
    for path in file_systems:
        argv += ["--include-dev", path]
    argv += ["--crypt-mode", "encrypt" if key else "none", *key]
    argv += ["--master-pubkey-file", str(master)] if key and job["storage"] and master.exists() else []
    call(argv, env=environment, stdin=subprocess.DEVNULL)
    return f"host/{backup_id(job)}: {', '.join(names)}"


# -- commands


@contextlib.contextmanager
def locked(name: str) -> Iterator[None]:
    """Takes the lock of a job, and removes the copy of the database that a killed run has left."""
    with Path(RUNTIME, f"{name}.lock").open("w", encoding="utf-8") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Failed("the job is already running") from None
        _remove_stage(name)
        yield


def run(job: Job) -> None:
    with locked(job["name"]):
        if job["before"]:
            call(job["before"], stdin=subprocess.DEVNULL)
        paths = sources(job)
        file_systems = list_file_systems(job, paths)
        require_content(job, paths)
        filled = [path for path in (*paths, *file_systems) if not _is_empty(path)]
        with database(job) as stage:
            done = (to_share if job["mount"] or job["nfs"] else to_server)(job, paths, file_systems, stage)
        remember_content(job, filled)
    _outcome(job["name"]).write_text(done)
    sys.stdout.write(f"{done}\n")


def _outcome(name: str) -> Path:
    return Path(RUNTIME, f"{name}.outcome")


def notify(job: Job) -> None:
    """systemd runs this after the backup, also after a kill or a timeout (systemd.exec, $SERVICE_RESULT)."""
    with contextlib.suppress(Failed, OSError), locked(job["name"]):
        pass
    result, file = os.environ.get("SERVICE_RESULT", "success"), _outcome(job["name"])
    detail = file.read_text() if file.exists() else f"The service ended with the result {result}."
    file.unlink(missing_ok=True)
    if result == "success" and job["notify"] != "always":
        return
    status, severity = ("succeeded", "info") if result == "success" else ("failed", "error")
    title = f"File backup {job['name']} on {host()} {status}"
    data = {"host": host(), "job": job["name"], "status": status, "severity": severity, "title": title}
    data["text"] = f"{title}: {detail}"
    channels = ((job["proxmox"], _to_proxmox), (job.get("webhook"), _to_webhook), (job["mail"], _to_mail))
    errors = []
    for send in (send for wanted, send in channels if wanted):
        try:
            send(job, data)
        except (Failed, OSError, subprocess.SubprocessError) as error:
            errors.append(f"{send.__name__.removeprefix('_to_')}: {error}")
    if errors:
        raise Failed(f"cannot notify: {'; '.join(errors)}")


def _to_proxmox(_job: Job, data: dict[str, str]) -> None:
    call(["perl", "-e", _NOTIFY], input=json.dumps(data), timeout=60)


def _to_webhook(job: Job, data: dict[str, str]) -> None:
    request = urllib.request.Request(job["webhook"], json.dumps(data).encode(), {"Content-Type": "application/json"})
    try:
        urllib.request.build_opener().open(request, timeout=30).close()
    except (ValueError, http.client.HTTPException) as error:
        # its text may quote the URL, which is a secret
        raise Failed(f"malformed URL or answer ({type(error).__name__})") from None


def _to_mail(job: Job, data: dict[str, str]) -> None:
    message = EmailMessage()
    message["To"], message["Subject"] = ", ".join(job["mail"]), data["title"]
    message.set_content(data["text"])
    call([SENDMAIL, "-i", "--", *job["mail"]], input=message.as_string(), timeout=60)


def show(job: Job) -> None:
    if job["mount"] or job["nfs"]:
        with share(job):
            sys.stdout.writelines(f"{job['mount'] or job['nfs']}/{file}\n" for file in archives(job))
        return
    environment, namespace, _key = connection(job)
    sys.stdout.write(
        call(["proxmox-backup-client", "snapshot", "list", f"host/{backup_id(job)}", *namespace], env=environment)
    )


def restore(job: Job, *arguments: str) -> None:
    if job["mount"] or job["nfs"]:
        raise Failed("the archives of this job are restored with tar")
    environment, namespace, key = connection(job)
    call(["proxmox-backup-client", "restore", *arguments, *namespace, *key], env=environment)


def main(argv: Sequence[str]) -> int:
    command = argv[0] if argv else ""
    if len(argv) != {"run": 2, "notify": 2, "list": 2, "restore": 5}.get(command) or not re.fullmatch(
        r"[\w-]+", argv[1]
    ):
        sys.stderr.write(__doc__ or "")
        return 2
    previous = os.umask(0o077)
    try:
        os.makedirs(RUNTIME, exist_ok=True)
        if command == "run":
            _outcome(argv[1]).unlink(missing_ok=True)
        job = load(argv[1])
        if command == "restore":
            restore(job, *argv[2:])
        else:
            {"run": run, "notify": notify, "list": show}[command](job)
    except (Failed, OSError, sqlite3.Error, subprocess.SubprocessError) as error:
        sys.stderr.write(f"{argv[1]}: {error}\n")
        if command == "run":
            _outcome(argv[1]).write_text(str(error))
        return 1
    finally:
        os.umask(previous)
    return 0


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))
