# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Operations that lock the cluster. They run as root on a node, with its API, and with Ceph where there is one."""

from __future__ import annotations

import contextlib
from abc import abstractmethod
from collections.abc import Callable
from typing import ClassVar

from ansible.module_utils.basic import AnsibleModule

from ..api.client import Client, local_session
from ..api.connection import Api
from ..ceph.connection import Ceph
from ..definitions.operation import Operation, Result
from ..machine.machine import Machine, require_root
from ..resources.run import not_installed


def _local(_module: AnsibleModule) -> Client:
    return Client(local_session(), local=True)


class OnCluster(Operation):
    api = True
    lock = True
    with_ceph: ClassVar[bool] = True

    def __init__(
        self,
        connect: Callable[[AnsibleModule], Client] = _local,
        ceph_of: Callable[[AnsibleModule], Ceph | None] = Ceph.from_module,
    ) -> None:
        self.connect, self.ceph_of = connect, ceph_of

    @abstractmethod
    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        """The same as C(converge), with the connections."""

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        ceph = self.ceph_of(module) if self.with_ceph else None
        api = Api(self.connect(module))
        with contextlib.closing(ceph) if ceph else contextlib.nullcontext(), contextlib.closing(api):
            if not api.installed:
                raise not_installed(api)
            return self.work(module, api, Machine(), ceph)
