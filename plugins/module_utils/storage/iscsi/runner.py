# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Logs in to the iSCSI targets of baremetal.proxmox. It is also installed as a program, so it only uses the standard library.

Whenever a portal of an iSCSI storage has no session, Proxmox VE runs a discovery (iscsi_login in PVE/Storage/ISCSIPlugin.pm).
That replaces the records of all targets of the portal with the defaults of iscsid.conf (idbm_add_node in usr/idbm.c of open-
iscsi). So the credentials are kept in a file of their own, and are written to the records before each login. The records are
edited as files, because iscsiadm only takes a secret as an argument.
"""

from __future__ import annotations

import ipaddress
import json
import os
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

CONFIG = "etc/iscsi/baremetal-proxmox.json"
# Debian 12 has the first one, and Debian 13 the second
DATABASES = ("etc/iscsi", "var/lib/iscsi")
SESSIONS = "sys/class/iscsi_session"
# As records and sysfs call them
CREDENTIALS = ("username", "password", "username_in", "password_in")
# include/iscsi_err.h
SESSION_EXISTS, NOT_FOUND, NOT_AUTHORIZED = 15, 21, 24
_ATTEMPTS = 3
# For another program's login to succeed or fail
_PAUSE_SECONDS = 2

# Runs iscsiadm with these arguments, and returns its exit code and its error output
Iscsiadm = Callable[[Sequence[str]], tuple[int, str]]


class LoginError(Exception):
    pass


@dataclass(frozen=True)
class Session:
    """A session is in sysfs before its login has ended (usr/initiator.c), and stays there while it has no connection."""

    number: str
    target: str
    portal: str
    credentials: Mapping[str, str]
    is_logged_in: bool


def format_portal(address: str, port: object) -> str:
    try:
        return f"[{ipaddress.IPv6Address(address)}]:{port}"
    except ValueError:
        return f"{address}:{port}"


def is_reachable(portal: str) -> bool:
    """iscsiadm would try for two minutes."""
    address, _colon, port = portal.rpartition(":")
    try:
        with socket.create_connection((address.strip("[]"), int(port)), timeout=5):
            return True
    except OSError:
        return False


def _read(path: Path) -> str:
    """A session or a record may vanish at any time, and the driver of an adapter may refuse an attribute."""
    try:
        return path.read_text(encoding="utf-8", errors="surrogateescape")
    except OSError:
        return ""


def list_sessions(root: Path) -> list[Session]:
    sessions = []
    for directory in sorted(root.glob(f"{SESSIONS}/session*")):
        number = directory.name.removeprefix("session")
        connection = root / f"sys/class/iscsi_connection/connection{number}:0"
        address, port = (_read(connection / name).strip() for name in ("persistent_address", "persistent_port"))
        credentials = {}
        for name in CREDENTIALS:
            value = _read(directory / name).removesuffix("\n")
            if value not in ("", "(null)"):
                credentials[name] = value
        target = _read(directory / "targetname").strip()
        is_logged_in = _read(directory / "state").strip() == "LOGGED_IN"
        sessions.append(Session(number, target, format_portal(address, port), credentials, is_logged_in))
    return sessions


def has_login(root: Path, target: str, portal: str) -> bool:
    return any(one.is_logged_in and (one.target, one.portal) == (target, portal) for one in list_sessions(root))


def read_record(path: Path) -> dict[str, str]:
    settings = {}
    for line in _read(path).split("\n"):
        name, separator, value = line.partition(" = ")
        if separator:
            settings[name] = value
    return settings


def list_records(root: Path, target: str) -> Iterator[tuple[str, Path]]:
    """Yield the portal and the file of each record. A portal has one for each interface."""
    for database in DATABASES:
        for path in sorted((root / database / "nodes" / target).rglob("*")):
            record = read_record(path)
            if "node.conn[0].address" in record:
                yield format_portal(record["node.conn[0].address"], record.get("node.conn[0].port")), path


def replace_record(path: Path, settings: Mapping[str, str]) -> None:
    """The draft is outside the directory of the nodes, where iscsiadm would take it for a record."""
    database = [parent for parent in path.parents if parent.name == "nodes"][0].parent  # noqa: RUF015
    handle, draft = tempfile.mkstemp(prefix=".record-", dir=database)
    try:
        with open(handle, "w", encoding="utf-8", errors="surrogateescape") as file:
            file.writelines(f"{name} = {value}\n" for name, value in settings.items() if value)
            file.flush()
            os.fsync(handle)
        os.replace(draft, path)
    finally:
        Path(draft).unlink(missing_ok=True)


def write_records(root: Path, target: str, portal: str, credentials: Mapping[str, str] | None) -> bool:
    """Return whether a record differed. Without C(credentials), a record keeps its own."""
    wanted = {"node.startup": "automatic"}
    if credentials is not None:
        wanted["node.session.auth.authmethod"] = "CHAP" if credentials else "None"
        wanted |= {f"node.session.auth.{name}": credentials.get(name, "") for name in CREDENTIALS}
    differed = False
    for own_portal, path in list_records(root, target):
        record = read_record(path)
        if own_portal == portal and any(record.get(name, "") != value for name, value in wanted.items()):
            kept = {name: value for name, value in record.items() if not _is_derived(name, wanted)}
            replace_record(path, kept | wanted)
            differed = True
    return differed


def _is_derived(name: str, wanted: Mapping[str, str]) -> bool:
    """iscsiadm computes the length of a password when it reads the password."""
    return name.endswith("_length") and name.removesuffix("_length") in wanted


def select(target: str, portal: str) -> list[str]:
    return ["--mode", "node", "--targetname", target, "--portal", portal]


def prepare(root: Path, iscsiadm: Iscsiadm, target: str, portal: str, credentials: Mapping[str, str] | None) -> None:
    """Create the record of a portal if it has none. That needs no discovery, which would reset other records."""
    if iscsiadm(select(target, portal))[0] == NOT_FOUND:
        code, said = iscsiadm([*select(target, portal), "--op", "new"])
        if code:
            raise LoginError(f"{portal}: {' '.join(said.split())}")
    write_records(root, target, portal, credentials)


def log_in(root: Path, iscsiadm: Iscsiadm, target: str, portal: str, credentials: Mapping[str, str] | None) -> None:
    prepare(root, iscsiadm, target, portal, credentials)
    for _attempt in range(_ATTEMPTS):
        code, said = iscsiadm([*select(target, portal), "--login"])
        has_session = code in (0, SESSION_EXISTS)
        if has_session and not has_login(root, target, portal):
            time.sleep(_PAUSE_SECONDS)
        if has_session and has_login(root, target, portal):
            return
        # a discovery may have come in between
        if not (write_records(root, target, portal, credentials) or has_session):
            break
    if has_session:
        raise LoginError(f"{portal}: a session exists, but it is not logged in")
    if code == NOT_AUTHORIZED:
        raise LoginError(f"{portal}: the target has refused the credentials or the initiator name")
    raise LoginError(f"{portal}: {' '.join(said.split())}")


def _iscsiadm(arguments: Sequence[str]) -> tuple[int, str]:
    done = subprocess.run(["iscsiadm", *arguments], capture_output=True, text=True, check=False)
    return done.returncode, done.stderr


def log_in_to_all(root: Path, iscsiadm: Iscsiadm) -> Iterator[str]:
    """Yield a message for each portal that stays without a login."""
    for target, login in json.loads((root / CONFIG).read_bytes()).items():
        for portal in login["portals"]:
            if has_login(root, target, portal):
                continue
            if not is_reachable(portal):
                yield f"{target}: {portal} does not answer"
                continue
            try:
                log_in(root, iscsiadm, target, portal, login["credentials"])
            except (LoginError, OSError) as error:
                yield f"{target}: {error}"


if __name__ == "__main__":
    # systemd repeats it after a failure
    raise SystemExit("\n".join(log_in_to_all(Path("/"), _iscsiadm)) or None)
