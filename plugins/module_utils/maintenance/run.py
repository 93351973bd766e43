# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The flow of the modules of this package: as root on a node, with its API, and with Ceph where there is one."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..api.client import Client, local_session
from ..api.connection import Api
from ..ceph.connection import Ceph
from ..core import errors
from ..node.machine import Machine, require_root
from ..resources.run import not_installed


def run(
    arguments: Mapping[str, Any],
    converge: Callable[[Any, Api, Machine, Ceph | None], dict[str, Any]],
    connect: Callable[[Any], Client] | None = None,
    ceph_of: Callable[[Any], Ceph | None] = Ceph.from_module,
) -> None:
    def main(module: Any) -> dict[str, Any]:
        require_root()
        ceph = ceph_of(module)
        api = Api(connect(module) if connect else Client(local_session(), local=True))
        try:
            if not api.installed:
                raise not_installed(api)
            return converge(module, api, Machine(), ceph)
        finally:
            api.close()
            if ceph:
                ceph.close()

    errors.run(AnsibleModule(argument_spec=dict(arguments), supports_check_mode=True), main)
