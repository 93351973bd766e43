# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Operations that lock the cluster. They run as root on a node, with its API, and with Ceph where there is one."""

from __future__ import annotations

import contextlib
from abc import abstractmethod

from ansible.module_utils.basic import AnsibleModule

from ..api.client import Client, local_session
from ..api.connection import Api
from ..ceph.connection import Ceph
from ..core.operation import Operation, Result
from ..node.machine import Machine, require_root
from ..resources.run import not_installed


class OnCluster(Operation):
    api = True
    lock = True

    @abstractmethod
    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        """The same as C(converge), with the connections."""

    def monitors(self, module: AnsibleModule) -> Ceph | None:
        return Ceph.from_module(module)

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        ceph = self.monitors(module)
        api = Api(Client(local_session(), local=True))
        with contextlib.closing(ceph) if ceph else contextlib.nullcontext(), contextlib.closing(api):
            if not api.installed:
                raise not_installed(api)
            return self.work(module, api, Machine(), ceph)
