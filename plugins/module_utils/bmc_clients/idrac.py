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
    def find(cls, name: str, system: System) -> Idrac | None:
        """Return None for other vendors, and for firmware that follows the standard."""
        if not str(system.manufacturer).lower().startswith("dell"):
            return None
        # a blade also lists the manager of its chassis
        manager = next((one for one in system.managers if one.manager_type and one.manager_type.value == "BMC"), None)
        if manager is None or str(manager.firmware_version).partition(".")[0] in _STANDARD_FIRMWARE:
            return None
        return cls(name, manager)

    def can_use(self, drive: str) -> bool:
        """iDRAC 10 only works with its first virtual drive. Models have names such as C(17G Monolithic)."""
        generation = str(self.manager.model)[:2]
        return drive == "1" or not generation.isdecimal() or int(generation) < _FIRST_GENERATION_OF_IDRAC_10

    def require_boot_action(self) -> None:
        extension = self.manager.get_oem_extension("Dell")
        if not getattr(extension, "import_system_configuration_uri", None):
            raise ProxmoxError(f"{self.name} cannot boot from its virtual CD drive.", hint="Update its firmware.")

    def boot_virtual_cd_once(self) -> None:
        import sushy

        extension = self.manager.get_oem_extension("Dell")
        extension.set_virtual_boot_device(sushy.VirtualMediaType.CD, persistent=False, system=_NoReboot(self.name))


@dataclass(frozen=True)
class _NoReboot:
    """Stands in for the machine, which sushy only needs to cut its power if a configuration job is pending."""

    name: str

    def __getattr__(self, _attribute: str) -> NoReturn:
        raise ProxmoxError(
            f"{self.name} cannot set the boot device while a configuration job is pending.",
            hint="Reboot the machine to finish the job, or delete it from the job queue of the iDRAC.",
        )
