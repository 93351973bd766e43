"""proxmox-backup-client: backups of files (proxmox-backup-client/src/main.rs). A pxar archive is a tar archive here."""

from __future__ import annotations

import argparse
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, NoReturn

from . import crypt
from .connection import Connection, Repository
from .crypt import ClientError, Key
from .snapshots import MANIFEST, Name, Reader, Writer

_KEEP = tuple(f"keep-{rule}" for rule in ("last", "hourly", "daily", "weekly", "monthly", "yearly"))
_REPOSITORY = re.compile(
    r"(?:(?:(?P<user>[^\s:/]+@[\w.-]+(?:![\w.-]+)?)@)?(?P<server>[\w.-]+|\[[0-9a-fA-F:]+\]):)?"
    r"(?:(?P<port>\d{1,5}):)?(?P<store>\w[\w.-]*)"
)
_TAR = ("tar", "--numeric-owner", "--xattrs", "--xattrs-include=*")
_ALIASES = {"snapshots": ["snapshot", "list"], "forget": ["snapshot", "forget"]}


class _Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise ClientError(f"parameter verification failed - {message}")


def _password() -> str:
    if "PBS_PASSWORD" in os.environ:
        return os.environ["PBS_PASSWORD"]
    if "PBS_PASSWORD_FILE" in os.environ:
        return Path(os.environ["PBS_PASSWORD_FILE"]).read_text().partition("\n")[0]
    raise ClientError("no password input mechanism available")


def _connect(given: argparse.Namespace) -> Connection:
    text = given.repository or os.environ.get("PBS_REPOSITORY")
    if not text:
        raise ClientError("unable to get (default) repository")
    match = _REPOSITORY.fullmatch(text)
    if not match:
        raise ClientError(f"unable to parse repository url '{text}'")
    server, port = (match["server"] or "localhost").strip("[]"), int(match["port"] or 8007)
    ns, fingerprint = given.ns or os.environ.get("PBS_NAMESPACE", ""), os.environ.get("PBS_FINGERPRINT")
    return Connection(
        Repository(server, port, match["store"], match["user"] or "root@pam", _password(), fingerprint, ns)
    )


def _key(given: argparse.Namespace) -> Key | None:
    if given.crypt_mode == "none":
        if given.keyfile:
            raise ClientError("--keyfile/--keyfd and --crypt-mode=none are mutually exclusive")
        return None
    default = Path(os.environ.get("XDG_CONFIG_HOME") or Path.home() / ".config") / "proxmox-backup/encryption-key.json"
    if given.keyfile or default.exists():
        return Key(Path(given.keyfile or default).read_text())
    if given.crypt_mode:
        raise ClientError("--crypt-mode without --keyfile and no default key file available")
    return None


def _sources(specifications: list[str]) -> dict[str, Path]:
    found: dict[str, Path] = {}
    for text in specifications:
        match = re.fullmatch(r"([a-zA-Z0-9_-]+\.(pxar|conf|log)):(.+)", text)
        if not match:
            raise ClientError(f"unable to parse backup source specification '{text}'")
        if match[1] in found:
            raise ClientError(f"got target twice: '{match[1]}'")
        found[match[1]] = path = Path(match[3])
        if not path.exists():
            raise ClientError(f"unable to access '{path}' - No such file or directory (os error 2)")
        if path.is_dir() != (match[2] == "pxar"):
            raise ClientError(f"got unexpected file type (expected {'regular file' if path.is_dir() else 'directory'})")
    return found


def _packing(path: Path, given: argparse.Namespace) -> list[str]:
    """Mount points stay empty unless they are asked for. A pattern with a leading slash begins at the archive's root."""
    command = [*_TAR, "--create", "--sparse", f"--directory={path}", "--no-wildcards-match-slash"]
    for pattern in (one.rstrip("/") for one in given.exclude):
        anchored = pattern.startswith("/")
        command += ["--anchored" if anchored else "--no-anchored", f"--exclude={'.' * anchored}{pattern}"]
    if given.all_file_systems in ("true", "1", "yes", "on"):
        return [*command, "."]
    mounts = [Path(one).resolve() for one in given.include_dev]
    inside = [f"./{one.relative_to(path.resolve())}" for one in mounts if path.resolve() in one.parents]
    return [*command, "--one-file-system", ".", *inside]


def _backup(given: argparse.Namespace) -> None:
    sources, key, connection = _sources(given.sources), _key(given), _connect(given)
    name = Name(given.backup_type, given.backup_id, given.backup_time or int(time.time()))
    ns = connection.repository.ns
    print(f"Starting backup: {f'[{ns}]:' if ns else ''}{name}", file=sys.stderr)
    if given.master_pubkey_file:
        crypt.check_master(Path(given.master_pubkey_file).read_text())
    writer = Writer(connection, name, key, encrypt=given.crypt_mode != "sign-only")
    for archive, path in sources.items():
        if not path.is_dir():
            writer.blob(f"{archive}.blob", path.read_bytes())
            continue
        print(f"Upload directory '{path}' to '{connection.repository}' as {archive}.didx", file=sys.stderr)
        with subprocess.Popen(_packing(path, given), stdout=subprocess.PIPE) as tar:
            assert tar.stdout is not None
            writer.archive(f"{archive}.didx", tar.stdout)
        # 1: a file changed while it was read
        if tar.returncode not in (0, 1):
            raise ClientError(f"error at {path}")
    writer.finish()
    print(f"End Time: {time.ctime()}", file=sys.stderr)


def _listed(connection: Connection, group: str | None) -> list[dict[str, Any]]:
    found = connection.api("GET", "snapshots", _group(group) if group else {})
    return sorted(found, key=lambda entry: (entry["backup-type"], entry["backup-id"], entry["backup-time"]))


def _group(text: str) -> dict[str, str]:
    match = re.fullmatch(r"(vm|ct|host)/([^/]+)", text)
    if not match:
        raise ClientError(f"unable to parse backup group path '{text}'")
    return {"backup-type": match[1], "backup-id": match[2]}


def _snapshot(connection: Connection, text: str) -> Name:
    """A group stands for its latest snapshot."""
    if text.count("/") > 1:
        return Name.parse(text)
    found = _listed(connection, text)
    if not found:
        raise ClientError(f"backup group {text} does not contain any snapshots")
    return Name.of(found[-1])


def _restore(given: argparse.Namespace) -> None:
    connection = _connect(given)
    reader = Reader(connection, _snapshot(connection, given.snapshot), _key(given))
    archive = given.archive.removesuffix(".didx").removesuffix(".blob")
    if not archive.endswith(".pxar"):
        whole = f"{archive}.blob"
        data = json.dumps(reader.manifest).encode() if whole == MANIFEST else reader.blob(whole)
        with sys.stdout.buffer if given.target == "-" else Path(given.target).open("xb") as target:
            target.write(data)
        return
    if given.target == "-":
        sys.stdout.buffer.writelines(reader.archive(f"{archive}.didx"))
        return
    with tempfile.TemporaryFile(dir="/var/tmp") as packed:
        packed.writelines(reader.archive(f"{archive}.didx"))
        packed.seek(0)
        Path(given.target).mkdir(parents=True, exist_ok=True)
        existing = "--overwrite" if given.overwrite in ("true", "1", "yes", "on") else "--keep-old-files"
        command = [*_TAR, "--extract", "--same-permissions", existing, f"--directory={given.target}"]
        if subprocess.run(command, stdin=packed, check=False).returncode:
            raise ClientError("error extracting archive - encountered unexpected error during extraction")


def _show(given: argparse.Namespace, entries: list[dict[str, Any]], column: str) -> None:
    if given.output_format != "text":
        print(json.dumps(entries, indent=2 if given.output_format == "json-pretty" else None))
        return
    for entry in entries:
        print(Name.of(entry), entry.get(column, ""))


def _list(given: argparse.Namespace) -> None:
    _show(given, _listed(_connect(given), given.group), "size")


def _forget(given: argparse.Namespace) -> None:
    _connect(given).api("DELETE", "snapshots", Name.parse(given.snapshot).params)


def _prune(given: argparse.Namespace) -> None:
    keep = {rule: count for rule in _KEEP if (count := getattr(given, rule.replace("-", "_"))) is not None}
    params = {**_group(given.group), **keep, "dry-run": given.dry_run in ("true", "1", "yes", "on")}
    _show(given, _connect(given).api("POST", "prune", params), "keep")


def _create_key(given: argparse.Namespace) -> None:
    with open(given.path, "x", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
        file.write(crypt.new_key())


def _version(given: argparse.Namespace) -> None:
    query = ["dpkg-query", "--show", "--showformat=${Version}", "proxmox-backup-client*"]
    version = subprocess.run(query, capture_output=True, text=True, check=False).stdout.partition("-")[0]
    print(f"client version: {version or 'unknown'}")


def _parser() -> argparse.ArgumentParser:
    parser = _Parser(prog="proxmox-backup-client")
    commands = parser.add_subparsers(required=True)

    def add(below: Any, name: str, function: Any, *switches: str, key: bool = False) -> argparse.ArgumentParser:
        command: argparse.ArgumentParser = below.add_parser(name)
        command.set_defaults(function=function)
        command.add_argument("--repository")
        command.add_argument("--ns")
        command.add_argument("--output-format", choices=("text", "json", "json-pretty"), default="text")
        for switch in switches:
            command.add_argument(f"--{switch}", nargs="?", const="true")
        if key:
            command.add_argument("--keyfile")
            command.add_argument("--crypt-mode", choices=("none", "encrypt", "sign-only"))
        return command

    backup = add(commands, "backup", _backup, "all-file-systems", "skip-lost-and-found", key=True)
    backup.add_argument("sources", nargs="+")
    backup.add_argument("--backup-type", choices=("vm", "ct", "host"), default="host")
    backup.add_argument("--backup-id", default=socket.gethostname().partition(".")[0])
    backup.add_argument("--backup-time", type=int)
    backup.add_argument("--master-pubkey-file")
    backup.add_argument("--change-detection-mode", choices=("legacy", "data", "metadata"))
    for name in ("--exclude", "--include-dev"):
        backup.add_argument(name, action="append", default=[])
    restore = add(commands, "restore", _restore, "allow-existing-dirs", "overwrite", key=True)
    for name in ("snapshot", "archive", "target"):
        restore.add_argument(name)
    prune = add(commands, "prune", _prune, "dry-run", "quiet")
    prune.add_argument("group")
    for rule in _KEEP:
        prune.add_argument(f"--{rule}", type=int)
    snapshot = commands.add_parser("snapshot").add_subparsers(required=True)
    add(snapshot, "list", _list).add_argument("group", nargs="?")
    add(snapshot, "forget", _forget).add_argument("snapshot")
    create = add(commands.add_parser("key").add_subparsers(required=True), "create", _create_key)
    create.add_argument("path")
    create.add_argument("--kdf", choices=("none",), required=True)
    add(commands, "version", _version)
    return parser


def main() -> int:
    words = sys.argv[1:]
    try:
        given = _parser().parse_args([*_ALIASES.get(words[0], words[:1]), *words[1:]] if words else [])
        given.function(given)
    except (ClientError, OSError) as error:
        print(f"Error: {error}", file=sys.stderr)
        return 255
    return 0
