# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is done rather than described, such as joining a cluster. C(make generate) writes the module from its definition."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Mapping
from typing import Any, ClassVar

from ansible.module_utils.basic import AnsibleModule

from ..core.prepared import PreparedModule
from ..core.secrecy import masking
from .option import spec_of

Result = Mapping[str, Any]


class Operation(ABC):
    """One subclass in a file of the folder C(modules) of its subject.

    module         the name of the module
    options        their dataclass (C(option.py)), and C(relations) between them, such as C(required_if)
    connection     further options for the API of another host, which the plan does not take
    planned        the plan runs it in check mode. Otherwise, a step has to declare what it changes
    api            it needs the API of the host, so the plan leaves it out while that is down
    lock           it may take the lock of the cluster, and has to know which run it belongs to

    C(documentation), C(examples) and C(returns) are YAML, as in a module. The options document themselves.
    """

    module: ClassVar[str] = ""
    options: ClassVar[type | None] = None
    relations: ClassVar[Mapping[str, Any]] = {}
    connection: ClassVar[Mapping[str, Any]] = {}
    planned: ClassVar[bool] = False
    api: ClassVar[bool] = False
    lock: ClassVar[bool] = False

    documentation: ClassVar[str]
    examples: ClassVar[str]
    returns: ClassVar[str]

    @property
    def spec(self) -> dict[str, Any]:
        return spec_of(self.options) if self.options else {}

    @abstractmethod
    def converge(self, module: AnsibleModule) -> Result:
        """Do it, or predict it in check mode. The result declares its changes, see C(wording)."""

    @property
    def has_secrets(self) -> bool:
        spec = {**self.spec, **self.connection}
        return masking.has_secrets(spec) or masking.has_urls(spec)

    def module_options(self) -> dict[str, Any]:
        return {"argument_spec": {**self.spec, **self.connection}, "supports_check_mode": True, **self.relations}

    def make_module(self) -> AnsibleModule:
        options = self.module_options()
        if self.has_secrets:
            return masking.Module(no_log=True, **options)
        return PreparedModule(**options)

    def run(self) -> None:
        # a comparison is sent without it (shipping/subjects.py)
        from ..history import recorder

        recorder.run(self.make_module(), self.converge)
