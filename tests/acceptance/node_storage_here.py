"""Runs the module node_storage on the machine that this file is copied to, and prints its result and the health of the disks.

The API is the stand-in in the same process, because installing its packages takes an emulated machine ten minutes.

    node_storage_here.py '{"config": […], "check": false}'

Further keys are options of the module. `"shared": true` runs storage_shared_lvm instead. `"gather": true` prints the variables.
"""

from __future__ import annotations

import contextlib
import io
import json
import os
import sys
from pathlib import Path
from types import SimpleNamespace
from typing import Any

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE / "ansible_collections/baremetal/proxmox/rehearsal/src/pve_rehearsal/standin")]
os.environ["PYTHONPATH"] = os.pathsep.join(sys.path[:2])

from ansible_collections.baremetal.proxmox.plugins.module_utils.api import disk_health  # noqa: E402
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client  # noqa: E402
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api  # noqa: E402
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd.disks import Disks  # noqa: E402
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError, ProxmoxError  # noqa: E402
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import resources, storage  # noqa: E402
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine  # noqa: E402
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.modules.node_storage import NodeStorage  # noqa: E402
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.modules.storage_shared_lvm import (  # noqa: E402
    StorageSharedLvm,
)
from pvestandin import dispatch, registry  # noqa: E402


class Here:
    """The API of this machine."""

    def send(self, method: str, path: str, params: Any, timeout: float) -> Any:
        answer = dispatch.answer(dispatch.Call(method, path, dict(params), "root@pam"))
        body = json.loads(json.dumps(answer.body()))
        if answer.status >= 400:
            raise ApiError(answer.status, method, path, str(body.get("message", "")).strip(), body.get("errors"))
        return body["data"]

    def renew(self) -> bool:
        return False

    def close(self) -> None:
        pass


def prepare() -> None:
    """What the packages would bring."""
    for directory in ("/etc/pve/priv/lock", "/etc/pve/nodes", "/usr/share/pve-standin", "/var/lib/vz"):
        os.makedirs(directory, exist_ok=True)
    version = {"version": "9.2.1", "release": "9.2", "repoid": "0123456789abcdef"}
    Path("/usr/share/pve-standin/version.json").write_text(json.dumps(version))
    Path("/usr/bin/pveversion").touch()
    registry.load()


def gathered() -> dict[str, Any]:
    api, disks, found = Api(Client(Here(), local=True)), Disks(Machine()), resources.Found()
    storage.local(api, disks, found)
    storage.shared(api, disks.machine, disks.devices, found)
    return {**found.variables, "notes": found.notes}


def main() -> None:
    given, warnings = json.loads(sys.argv[1]), []
    prepare()
    if given.get("gather"):
        print(json.dumps(gathered()))
        return
    operation = StorageSharedLvm if given.get("shared") else NodeStorage
    module = SimpleNamespace(params=given, check_mode=given["check"], warn=warnings.append)
    with contextlib.redirect_stdout(io.StringIO()):
        try:
            result = operation(lambda reads: Client(Here(), local=True)).converge(module)
        except ProxmoxError as error:
            result = {"failed": True, "msg": str(error)}
        machine = Machine()
        health = disk_health.read(machine, Client(Here(), local=True), machine.hostname)
    print(json.dumps({**result, "warnings": warnings, "health": health}))


if __name__ == "__main__":
    main()
