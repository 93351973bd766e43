# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Operations on guests. They work on a node, or through the API from elsewhere."""

from __future__ import annotations

import contextlib
from abc import abstractmethod
from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ..api.client import CONNECTION_SPEC, Client
from ..api.connection import Api
from ..definitions.operation import Operation, Result
from .run import not_installed


class OnGuests(Operation):
    connection = CONNECTION_SPEC
    api = True

    def __init__(self, connect: Callable[[AnsibleModule], Client] = Client.from_module) -> None:
        self.connect = connect

    @abstractmethod
    def work(self, module: AnsibleModule, api: Api) -> Result:
        """The same as C(converge), on a host that has Proxmox VE."""

    def converge(self, module: AnsibleModule) -> Result:
        with contextlib.closing(Api(self.connect(module))) as api:
            api.host = module.params["api_host"]
            if api.installed:
                return self.work(module, api)
            if not module.check_mode:
                raise not_installed(api)
            module.warn(f"{api.product} is not installed on this host yet, so there are no guests.")
            return {"changed": False, "changes": []}
