"""The notifications of a backup server (src/server/notifications). As a program, it forwards the mail on stdin."""

from __future__ import annotations

import json
import sys
import uuid

from pvestandin import delivery, notify, paths
from pvestandin.notifications import BUILT_IN, Config, Product
from pvestandin.text import truth

from . import files, node_config, users

SPOOL = "/var/lib/proxmox-backup/notifications"
_TEMPLATES = "/usr/share/proxmox-backup/templates/default"
_PUBLIC, _PRIVATE = "notifications.cfg", "notifications-priv.cfg"
_DEFAULT_MATCHER = {
    "type": "matcher",
    "comment": "Route everything but successful prune job notifications to mail-to-root",
    "mode": "all",
    "invert-match": 1,
    "match-field": ["exact:type=prune"],
    "match-severity": ["info"],
    "target": ["mail-to-root"],
}


def _write(public: str, private: str) -> None:
    files.write(_PUBLIC, public)
    files.write_secret(_PRIVATE, private)


BACKUP_SERVER = Product(
    read=lambda: (files.read(_PUBLIC), files.read(_PRIVATE)),
    write=_write,
    lock=lambda: files.lock("notifications"),
    built_in={**BUILT_IN, "default-matcher": _DEFAULT_MATCHER},
    email_of=lambda user: users.read().all("user").get(user, {}).get("email"),
    proxy=lambda: node_config.read().get("http-proxy"),
    switch=lambda value: bool(truth(value)),
)


def verified(store: str, job: str, *, failed: bool) -> None:
    fields = {"type": "verify", "hostname": paths.node_name(), "datastore": store, "job-id": job}
    title = f"Verify Datastore '{store}' {'failed' if failed else 'successful'}"
    message = delivery.Message(title, f"Job ID: {job}\nDatastore: {store}", "error" if failed else "info", fields)
    delivery.notify(Config(BACKUP_SERVER), message)


def send_spooled() -> None:
    """A malformed file stays, and ends the pass without any message. Nothing is tried twice."""
    taken = []
    for file in paths.at(SPOOL).glob("*.json"):
        try:
            found = json.loads(file.read_text())
            uuid.UUID(found["id"])
            content, about = found["content"]["template"], found["metadata"]
            parts = (about["severity"], content["template-name"], content["data"], about["additional-fields"])
            taken.append((about["timestamp"], parts))
            file.unlink()
        except (OSError, ValueError, KeyError, TypeError) as error:
            print(f"ERROR: {file.name}: {error!r}", file=sys.stderr)
            return
    for _time, parts in sorted(taken, key=lambda one: one[0]):
        try:
            delivery.notify(Config(BACKUP_SERVER), notify.from_template(_TEMPLATES, *parts))
        except OSError as error:
            print(f"ERROR: could not notify via targets: {error}", file=sys.stderr)


if __name__ == "__main__":
    delivery.notify(Config(BACKUP_SERVER), delivery.Message.of_mail(sys.stdin.buffer.read()))
