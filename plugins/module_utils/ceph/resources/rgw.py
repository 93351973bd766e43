# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Users and buckets of the object gateways: radosgw-admin as client.admin, and S3 to create a bucket.

radosgw-admin creates the pools of the gateways if they do not exist, so it is not asked before there is a gateway.
"""

from __future__ import annotations

import base64
import email.utils
import hashlib
import hmac
import http.client
import json
import re
import ssl
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...core.errors import ProxmoxError
from ...core.findings import Finding
from ...definitions.kinds import PATH
from ...definitions.resource import Field
from ...machine.commands import Cli, Command
from ...machine.files import write
from .. import conf
from .common import CephResource, other_keys
from .pools import BYTES

_ADMIN = Command(("radosgw-admin", "--conf", conf.PATH), rest="words")
# The gateways create it first
_ROOT_POOL = ".rgw.root"
_CREDENTIALS = "[default]\naws_access_key_id = {access_key}\naws_secret_access_key = {secret_key}\n"
# RGWUserInfo::dump in src/rgw/rgw_common.cc, and the values of a new user
_USER_KEYS = ("user_id", "full_user_id", "display_name", "keys", "create_date", "user_quota", "bucket_quota")
_NEW_USER: Mapping[str, Sequence[Any]] = {
    "admin": [False],
    "default_storage_class": ["STANDARD"],
    "max_buckets": [1000],
    "op_mask": ["read, write, delete"],
    "path": ["/"],
    "suspended": [0],
    "system": [False],
    "type": ["rgw"],
}
# The settings among the statistics of a bucket (bucket_stats in src/rgw/driver/rados/rgw_bucket.cc), as a new one has them
_NEW_BUCKET: Mapping[str, Sequence[Any]] = {
    "mfa_enabled": [False],
    "object_lock_enabled": [False],
    "placement_rule": ["default-placement"],
    "tenant": [],
    "versioning": ["off"],
}


def _ask(*words: str) -> Any:
    output = Cli().run(_ADMIN, words=[*words, "--format=json"], timeout=120).stdout
    return json.loads(output) if output.strip() else None


def _tell(api: Any, *words: str) -> Any:
    answer = _ask(*words)
    api.writes += 1
    return answer


def _has_gateway(api: Any) -> bool:
    return _ROOT_POOL in api.command("osd pool ls")


def _bucket_quota(about: Mapping[str, Any]) -> list[str]:
    return ["bucket_quota"] if about.get("bucket_quota", {}).get("enabled") else []


class _OfGateway(CephResource):
    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        if changes and not _has_gateway(api):
            yield changes[0].finding(
                "", "there is no object gateway", "Create one first (module ceph_rgw)", pending=True, absent="gateway"
            )


class S3User(_OfGateway):
    name = "S3 user"
    plural = "S3 users"
    module = "ceph_rgw_user"
    removal = "its keys are lost"
    variable = "pve_ceph_rgw_users"
    essentials = {"quota": ("quota {}", "no quota"), "secret_file": "keys in {}"}
    description = (
        "Creates, changes and removes users of the object gateways.",
        "Ceph generates the access key and the secret key of a user. The module writes both to O(config[].secret_file).",
    )
    notes = ("A user who owns buckets cannot be removed.",)
    examples = """
- name: Create a user for backups and limit its space
  baremetal.proxmox.ceph_rgw_user:
    config:
      - {name: backup, quota: 2T, secret_file: /etc/pve/priv/s3-backup}

- name: Remove a user
  baremetal.proxmox.ceph_rgw_user:
    config:
      - name: backup
    state: deleted
"""

    path = "radosgw-admin user"
    harmless = ("email", "max_buckets")
    key = Field("name", "ID of the user.", pattern=r"[A-Za-z0-9][A-Za-z0-9_.@-]*", meaning="letters, digits and _.@-")
    fields = (
        Field("display_name", "Full name. The default is the ID.", generated=True),
        Field("quota", "Maximum size of all buckets of the user together, such as V(500G).", BYTES),
        Field(
            "secret_file",
            "File for the keys, in the credentials format of the AWS CLI. A file below C(/etc/pve/priv) is available on all"
            " nodes, and only root can read it.",
            PATH,
            once=True,
            pattern=r"/etc/pve/priv/[^/]+",
            meaning="a file in /etc/pve/priv",
        ),
    )

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        return self.named(api, sorted(self.names(api)))

    def names(self, api: Any) -> set[str]:
        return set(_ask("user", "list")) if _has_gateway(api) else set()

    def named(self, api: Any, identities: Sequence[str]) -> Iterable[Mapping[str, Any]]:
        known = self.names(api)
        return [self._row(name) for name in identities if name in known]

    def _row(self, name: str) -> Mapping[str, Any]:
        about = _ask("user", "info", f"--uid={name}")
        quota = about["user_quota"]
        size = quota["max_size"] if quota["enabled"] and quota["max_size"] > 0 else None
        usual = {"max_objects": [-1], "check_on_raw": [False]}
        limits = other_keys(quota, ("enabled", "max_size", "max_size_kb"), usual) if quota["enabled"] else []
        others = [*other_keys(about, _USER_KEYS, _NEW_USER), *_bucket_quota(about), *(f"quota.{one}" for one in limits)]
        return {
            "name": name,
            "display_name": about["display_name"],
            "quota": size,
            **{key: about[key] for key in others if key in self.harmless},
            "unsupported": [key for key in others if key not in self.harmless],
        }

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        """Without files that have the keys already."""
        known = self.names(api) if any(item.values.get("secret_file") for item in items) else set()
        return [self._without_file(item) if item.key in known else item for item in items]

    @staticmethod
    def _without_file(item: Any) -> Any:
        file = item.values.get("secret_file")
        if file is None or _content(file) != _credentials(item.key):
            return item
        return replace(item, values={name: value for name, value in item.values.items() if name != "secret_file"})

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        name = form.get("display_name", change.key)
        _tell(api, "user", "create", f"--uid={change.key}", f"--display-name={name}")
        self._apply(api, change)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        if "display_name" in form:
            _tell(api, "user", "modify", f"--uid={change.key}", f"--display-name={form['display_name']}")
        self._apply(api, change)

    @staticmethod
    def _apply(api: Any, change: Any) -> None:
        scope = ("--quota-scope=user", f"--uid={change.key}")
        if quota := change.to_set.get("quota"):
            _tell(api, "quota", "set", *scope, f"--max-size={quota}")
            _tell(api, "quota", "enable", *scope)
        elif "quota" in change.to_unset:
            _tell(api, "quota", "disable", *scope)
        if file := change.to_set.get("secret_file"):
            write(file, _credentials(change.key), 0o600)
            api.writes += 1

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        _tell(api, "user", "rm", f"--uid={change.key}")


def _content(file: str) -> str | None:
    try:
        with open(file, encoding="utf-8") as found:
            return found.read()
    except FileNotFoundError:
        return None


def _keys(user: str) -> Mapping[str, str]:
    return next(iter(_ask("user", "info", f"--uid={user}")["keys"]))


def _credentials(user: str) -> str:
    return _CREDENTIALS.format(**_keys(user))


class S3Bucket(_OfGateway):
    name = "S3 bucket"
    plural = "S3 buckets"
    module = "ceph_rgw_bucket"
    only_settings = True
    variable = "pve_ceph_rgw_buckets"
    essentials = {"owner": "owned by {}"}
    description = ("Creates and removes buckets of the object gateways.",)
    notes = ("A bucket that contains objects cannot be removed.",)
    examples = """
- name: Create a bucket for backups
  baremetal.proxmox.ceph_rgw_bucket:
    config:
      - {name: backup, owner: backup}

- name: Remove an empty bucket
  baremetal.proxmox.ceph_rgw_bucket:
    config:
      - name: backup
    state: deleted
"""

    path = "radosgw-admin bucket"
    reported = ("objects",)
    key = Field(
        "name",
        "Name of the bucket.",
        pattern=r"[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]",
        meaning="3 to 63 lower-case letters, digits, dots and hyphens",
    )
    fields = (Field("owner", "User who owns the bucket.", refers=S3User, required=True, fixed=True),)
    recreatable = False

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        for one in _ask("bucket", "stats") if _has_gateway(api) else ():
            objects = sum(part.get("num_objects", 0) for part in one["usage"].values())
            others = other_keys({key: one.get(key) for key in _NEW_BUCKET}, (), _NEW_BUCKET) + _bucket_quota(one)
            yield {"name": one["bucket"], "owner": one["owner"], "objects": objects, "unsupported": others}

    def names(self, api: Any) -> set[str]:
        return {str(row["name"]) for row in self.rows(api)}

    def held(self, row: Mapping[str, Any]) -> str | None:
        return f"it contains {row['objects']} objects" if row["objects"] else None

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        keys, refusals = _keys(form["owner"]), []
        for host, port in _endpoints(api):
            if (refusal := _put(host, port, change.key, keys)) is None:
                api.writes += 1
                return
            refusals.append(f"{host}: {refusal}")
        raise ProxmoxError(f"no object gateway has created it ({'; '.join(refusals) or 'none runs'}).")

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        _tell(api, "bucket", "rm", f"--bucket={change.key}")
        # The exit code is 0 also after a refusal
        if change.key in self.names(api):
            raise ProxmoxError("radosgw-admin has not removed it. A client may have written to it in the meantime.")


def _endpoints(api: Any) -> Iterator[tuple[str, int]]:
    """Addresses and ports of the running gateways, as they report them to Ceph."""
    # Not at the top: the controller needs only the fields, and would compile it in every run
    from ..info import gateways

    for one in gateways(api.command("status")):
        if port := re.search(r"\bssl_port=(\d+)", one["frontend"]):
            yield one["address"], int(port[1])


def _put(host: str, port: int, bucket: str, keys: Mapping[str, str]) -> str | None:
    """Creates a bucket over S3. Returns why the gateway refuses.

    Signed as in version 2 of the protocol. The secret key is not sent, so the certificate does not matter.
    """
    date = email.utils.formatdate(usegmt=True)
    text = f"PUT\n\n\n{date}\n/{bucket}".encode()
    signature = base64.b64encode(hmac.digest(keys["secret_key"].encode(), text, hashlib.sha1)).decode()
    headers = {"Date": date, "Authorization": f"AWS {keys['access_key']}:{signature}"}
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    connection = http.client.HTTPSConnection(host, port, timeout=30, context=context)
    try:
        connection.request("PUT", f"/{bucket}", headers=headers)
        answer = connection.getresponse()
        code = re.search(r"<Code>(.*?)</Code>", answer.read().decode(errors="replace"))
    except OSError as error:
        return str(error)
    finally:
        connection.close()
    return None if answer.status == http.HTTPStatus.OK else code[1] if code else f"status {answer.status}"
