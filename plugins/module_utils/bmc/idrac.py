# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where Dell's iDRAC differs from standard Redfish.

Source: ironic/drivers/modules/drac/boot.py, and _validate_vendor in redfish/boot.py, of OpenStack Ironic.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, NoReturn

from ..core.errors import ProxmoxError
from .answers import nested, task_failure
from .service import Service

if TYPE_CHECKING:
    from sushy.resources.manager.manager import Manager
    from sushy.resources.system.system import System

# Major versions of iDRAC 9 that follow the standard. iDRAC 10 counts from 1 again.
_STANDARD_FIRMWARE = ("6", "7")
_FIRST_GENERATION_OF_IDRAC_10 = 17


@dataclass(frozen=True)
class Idrac:
    """An iDRAC for which the standard boot device C(Cd) is the physical drive."""

    name: str
    manager: Manager

    @classmethod
    def find(cls, service: Service, system: System) -> Idrac | None:
        """Return None for other vendors, and for firmware that follows the standard."""
        dell = str(system.manufacturer).lower().startswith("dell") or nested(system.json, "Oem", "Dell") is not None
        try:
            managers = service.managers(system)
        except service.unreadable:
            if dell:
                raise
            return None
        for manager in managers:
            # Old firmware and resold machines show no brand. A blade also lists the manager of its chassis.
            is_idrac = manager.identity.startswith("iDRAC") or (dell and manager.json.get("ManagerType") == "BMC")
            if is_idrac and str(manager.firmware_version).partition(".")[0] not in _STANDARD_FIRMWARE:
                return cls(service.name, manager)
        return None

    def can_use(self, drive: str) -> bool:
        """iDRAC 10 only works with its first virtual drive. Models have names such as C(17G Monolithic)."""
        generation = str(self.manager.model)[:2]
        return drive == "1" or not generation.isdecimal() or int(generation) < _FIRST_GENERATION_OF_IDRAC_10

    def has_boot_action(self) -> bool:
        extension = self.manager.get_oem_extension("Dell")
        return bool(getattr(extension, "import_system_configuration_uri", None))

    def boot_virtual_cd_once(self) -> None:
        import sushy

        extension = self.manager.get_oem_extension("Dell")
        answer = extension.set_virtual_boot_device(
            sushy.VirtualMediaType.CD, persistent=False, system=_NoReboot(self.name)
        )
        failure = task_failure(answer)
        # An interrupted run may have left the same setting
        if failure and "no changes" not in failure.lower():
            raise ProxmoxError(f"{self.name} cannot set the boot device: {failure}.")


@dataclass(frozen=True)
class _NoReboot:
    """Stands in for the machine, which sushy only needs to cut its power if a configuration job is pending."""

    name: str

    def __getattr__(self, _attribute: str) -> NoReturn:
        raise ProxmoxError(
            f"{self.name} cannot set the boot device while a configuration job is pending.",
            hint="Reboot the machine to finish the job, or delete it from the job queue of the iDRAC.",
        )
