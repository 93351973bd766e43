# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Power, virtual media and boot device of a machine, through the Redfish API of its BMC."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from typing import Any

from ..core import variables
from ..core.errors import InputError, ProxmoxError, Timeout
from ..core.findings import Invalid
from ..core.parsers import read_mac
from .boot import NextBoot
from .client import Client, Product, State
from .drive import MediaError
from .idrac import Idrac
from .media import Media
from .options import BmcOptions
from .service import Service

# In the order of preference. None of them asks the operating system.
_RESET_TYPES = {"on": ("On", "ForceOn"), "off": ("ForceOff",), "reset": ("ForceRestart", "PowerCycle")}


def _numbers(system: Any) -> list[str]:
    """Some BMCs pad them with spaces."""
    return [number.strip() for number in (system.sku, system.serial_number) if number and number.strip()]


class Redfish(Client):
    def __init__(self, options: BmcOptions) -> None:
        super().__init__(options)
        self.service = Service(self.name, options)

    def open(self) -> None:
        self.system = self._system(self.service.log_in(), self.options.serial)
        serial = self.system.serial_number
        self.product = Product(serial and serial.strip(), self.system.manufacturer, self.system.model)
        self.boot = NextBoot(self.service, self.system, self.options.boot_mode, self.options.boot_url)

    def has_answered(self) -> bool:
        return self.service.has_connected

    def close(self) -> None:
        self.service.log_out()

    def _system(self, systems: list[Any], serial: str | None) -> Any:
        """That with the serial number. Dell's service tag is the SKU."""
        # NVIDIA lists the board of the GPUs as a system of its own
        hosts = [one for one in systems if not one.identity.startswith("HGX_")] or systems
        if serial is None and len(hosts) == 1:
            return hosts[0]
        found = [one for one in systems if (serial or "").strip() in _numbers(one)]
        if len(found) == 1:
            return found[0]
        if found:
            raise InputError(
                f"{self.name} manages {len(found)} machines with the number {serial}. Nothing was changed."
            )
        numbers = dict.fromkeys(number for one in systems for number in _numbers(one))
        if serial is None:
            raise InputError(
                f"{self.name} manages {len(systems)} machines.",
                hint=f"Set {variables.name('serial')} to one of: {', '.join(numbers)}.",
            )
        raise self.wrong_machine(numbers)

    def shows_mac(self, mac: str) -> bool:
        """Many BMCs list only the NICs on the board, or none, so False does not prove another machine."""
        errors = self.service.errors
        with self.service.in_words(), contextlib.suppress(errors.MissingAttributeError, errors.HTTPError):
            for nic in self.system.ethernet_interfaces.get_members():
                # iLO 4 has a spelling of its own
                for shown in (nic.mac_address, nic.permanent_mac_address, nic.json.get("MacAddress")):
                    with contextlib.suppress(Invalid):
                        if read_mac(shown) == mac:
                            return True
        return False

    def _idrac(self) -> Idrac | None:
        return Idrac.find(self.service, self.system)

    def state(self) -> State:
        power = self.power()
        self.media = Media(self.service, self.system)
        if self.options.eject and self.media.unread and not self.media.drives:
            self.warnings.append(f"{self.name} does not show whether an image is inserted: {self.media.unread}")
        device = self.boot.device()
        try:
            physical_drive = device == "cd" and self._idrac() is not None
        except self.service.unreadable:
            physical_drive = True
        return State(power, self.media.image(), None if physical_drive else device)

    def power(self) -> str:
        with self.service.in_words():
            # A forced refresh would also read the manager and the drives again, and fail with them
            self.system.invalidate()
            self.system.refresh(force=False)
        power = self.system.power_state
        return str(power.value).lower() if power else "unknown"

    def _send_reset(self, purpose: str) -> bool:
        """Return False if the BMC offers nothing for this purpose."""
        with self.service.in_words():
            offered = self.system.get_allowed_reset_system_values()
            for kind in map(self.service.sushy.ResetType, _RESET_TYPES[purpose]):
                if kind in offered:
                    self.system.reset_system(kind)
                    return True
        return False

    def switch(self, wanted: str) -> None:
        if not self._send_reset(wanted):
            raise ProxmoxError(f"{self.name} does not offer to turn the machine {wanted}.")

    def reset(self) -> None:
        if not self._send_reset("reset"):
            self.turn("off")
            self.turn("on")

    def _other_methods(self, failed: str) -> str:
        with self.service.in_words():
            methods = [device for device in ("pxe", "http") if device != failed and self.boot.offers(device)]
        return f"To install without it, set pve_install_method: {' or '.join([*methods, 'stick'])}."

    @contextlib.contextmanager
    def _using_media(self, verb: str, advice: str) -> Iterator[None]:
        with self.service.in_words():
            try:
                yield
            except (MediaError, Timeout, self.service.errors.HTTPError) as error:
                reason = error.message if isinstance(error, ProxmoxError) else self.media.reason(error)
                if verb == "insert":
                    advice = f"{advice} {self._other_methods('cd')}"
                raise ProxmoxError(f"{self.name} cannot {verb} the image: {reason}.", hint=advice) from error

    def require_drive(self) -> None:
        with self._using_media("insert", "Nothing was changed."):
            self.media.usable_drives(self._idrac())

    def change_media(self, url: str | None) -> None:
        with self._using_media("eject", "Eject it in the web interface of the BMC."):
            self.media.eject(self.deadline)
        if url:
            with self._using_media("insert", "The BMC has to reach the URL, and to support its protocol."):
                self.media.insert(url, self.media.usable_drives(self._idrac()), self.deadline)

    def require_boot_device(self, target: str) -> None:
        with self.service.in_words():
            offered = self.boot.offers(target)
            if target == "cd" and (idrac := self._idrac()):
                offered = idrac.has_boot_action()
            if not offered:
                problem = f"{self.name} does not offer the boot device {target}. Nothing was changed."
                raise ProxmoxError(problem, hint=self._other_methods(target))
            if target == "http" and self.boot.url and not self.boot.has_property("HttpBootUri"):
                hint = "Leave out boot_url, and let the DHCP server name it. Nothing was changed."
                raise ProxmoxError(f"{self.name} takes no URL for HTTP boot.", hint=hint)

    def has_boot_options(self) -> bool:
        return self.boot.has_options()

    def boot_once(self, target: str) -> None:
        with self.service.in_words():
            if target == "cd" and (idrac := self._idrac()):
                idrac.boot_virtual_cd_once()
            else:
                self.boot.set(target, self.deadline)
