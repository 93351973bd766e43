# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The device for the next boot of a Redfish system.

Source: ironic/drivers/modules/redfish/management.py of OpenStack Ironic.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ..core.wait import Deadline
from .answers import nested
from .service import Service

_TARGET, _ENABLED, _MODE = "BootSourceOverrideTarget", "BootSourceOverrideEnabled", "BootSourceOverrideMode"
_TARGETS = {"cd": "Cd", "disk": "Hdd", "pxe": "Pxe", "http": "UefiHttp"}
_MODES = {"uefi": "UEFI", "bios": "Legacy"}
# They forget the boot mode, or refuse the request, unless it has everything
_ALL_AT_ONCE = ("supermicro", "american megatrends", "ami", "asrockrack")


@dataclass(frozen=True)
class NextBoot:
    """C(mode) and C(url) are the requested ones, if any."""

    service: Service
    system: Any
    mode: str | None
    url: str | None

    @property
    def _shown(self) -> dict[str, Any]:
        return self.system.json.get("Boot") or {}

    @property
    def _allowed(self) -> list[str]:
        return self._shown.get(f"{_TARGET}@Redfish.AllowableValues") or []

    @property
    def _vendor(self) -> str:
        return str(self.system.manufacturer).lower()

    def _target(self, device: str) -> str:
        target = _TARGETS[device]
        # There, Cd is the physical drive
        if device == "cd" and self._vendor.startswith("supermicro") and "UsbCd" in self._allowed:
            target = "UsbCd"
        # Supermicro's X10 has the mode in the name
        if self.mode == "uefi" and _MODE not in self._shown and f"Uefi{target}" in self._allowed:
            target = f"Uefi{target}"
        return target

    def device(self) -> str | None:
        if self._shown.get(_ENABLED) == "Once":
            for device in _TARGETS:
                if self._shown.get(_TARGET) == self._target(device):
                    return device
        return None

    def offers(self, device: str) -> bool:
        if self._allowed:
            return self._target(device) in self._allowed
        return self.has_property(_TARGET) or _ENABLED in self._shown

    def has_property(self, name: str) -> bool:
        """Some BMCs take changes in a resource of their own."""
        if name in self._shown:
            return True
        path = nested(self.system.json, "@Redfish.Settings", "SettingsObject", "@odata.id")
        return bool(path) and name in (self.service.http.get(path).json().get("Boot") or {})

    def _new_mode(self) -> str | None:
        if self.mode and _MODE in self._shown and self._shown[_MODE] != _MODES[self.mode]:
            return _MODES[self.mode]
        return None

    def has_options(self) -> bool:
        other_url = self.url and self.device() == "http" and self.url != self._shown.get("HttpBootUri")
        return not (self._new_mode() or other_url)

    def set(self, device: str, deadline: Deadline) -> None:
        def attempt() -> tuple[bool, str]:
            try:
                self._request(self._target(device))
            except self.service.errors.BadRequestError as error:
                if "UnableToModifyDuringSystemPOST" not in str(error):
                    raise
                return False, "the machine is in its self-test"
            return True, ""

        deadline.until(f"{self.service.name} to take the boot device", attempt, interval=3)

    def _request(self, target: str) -> None:
        sushy = self.service.sushy
        everything = self._vendor.startswith(_ALL_AT_ONCE)
        mode = self._new_mode()
        if everything and not mode and _MODE in self._shown:
            mode = self._shown[_MODE] or "UEFI"
        standard = target in {one.value for one in sushy.BootSource}
        # sushy takes it for granted that Supermicro lists its devices
        unlisted = self._vendor == "supermicro" and target == "Cd" and not self._allowed
        if unlisted or not standard:
            boot = {_TARGET: target, _ENABLED: "Once"}
            if mode:
                boot[_MODE] = mode
            self.service.http.patch(self.system.path, data={"Boot": boot})
            return
        # Others refuse a value that is already set
        enabled = "Once" if everything or self._shown.get(_ENABLED) != "Once" else None
        self.system.set_system_boot_options(
            sushy.BootSource(target), enabled=enabled, mode=mode, http_boot_uri=self.url
        )
