# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Power, virtual media and boot device of a machine, through the Redfish API of its BMC.

The library sushy knows most of what vendors do differently. The rest comes from its main user, OpenStack Ironic
(ironic/drivers/modules/redfish/boot.py and management.py).
"""

from __future__ import annotations

import contextlib
import inspect
import logging
from collections.abc import Iterator
from typing import Any

from ..core.errors import InputError, NotInstalled, ProxmoxError
from ..core.findings import Invalid
from ..core.parsers import read_mac
from .client import Client, NoAnswer, Product, State
from .idrac import Idrac

_MODES = {"uefi": "UEFI", "bios": "Legacy"}
_TARGETS = {"cd": "Cd", "disk": "Hdd", "pxe": "Pxe", "http": "UefiHttp"}
# Supermicro calls a virtual CD a USB CD
_BOOTS = {target: name for name, target in _TARGETS.items()} | {"UsbCd": "cd"}
# They forget the boot mode, or refuse the request, unless it has everything
_ALL_AT_ONCE = ("supermicro", "american megatrends", "ami", "asrockrack")
_NO_DRIVE = "it has no virtual CD drive that takes a URL. Some vendors require a license"


def _numbers(system: Any) -> list[str]:
    """Some BMCs pad them with spaces."""
    return [number.strip() for number in (system.sku, system.serial_number) if number and number.strip()]


class Redfish(Client):
    _root: Any = None

    def open(self) -> None:
        params = self.params
        try:
            import sushy
        except ImportError as error:
            hint = "Install the Python package sushy on the controller."
            raise NotInstalled(f"Python on this machine cannot talk to a BMC: {error}.", hint=hint) from error
        if "connect_timeout" not in inspect.signature(sushy.Sushy).parameters:
            raise NotInstalled("The Python package sushy is too old.", hint="Install 5.11 or later on the controller.")
        # What it logs would be printed
        logging.getLogger("sushy").addHandler(logging.NullHandler())
        self.sushy = sushy
        with self._in_words():
            self._root = sushy.Sushy(
                f"https://{params['address']}",
                username=params["username"],
                password=params["password"],
                verify=(params["ca_path"] or True) if params["validate_certs"] else False,
                connect_timeout=10,
                server_side_retries=3,
            )
            self.system = self._system(self._root.get_system_collection().get_members(), params["serial"])
            self.idrac = Idrac.find(self.name, self.system)
        self.product = Product(self.system.serial_number, self.system.manufacturer, self.system.model)

    def close(self) -> None:
        # sushy logs out when this object goes
        self._root = None

    def _system(self, systems: list[Any], serial: str | None) -> Any:
        """That with the serial number. Dell's service tag is the SKU."""
        if serial is None and len(systems) == 1:
            return systems[0]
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
                f"{self.name} manages {len(systems)} machines.", hint=f"Set serial to one of: {', '.join(numbers)}."
            )
        raise self.wrong_machine(numbers)

    @contextlib.contextmanager
    def _in_words(self) -> Iterator[None]:
        errors = self.sushy.exceptions
        try:
            yield
        except errors.AccessError as error:
            raise ProxmoxError(
                f"{self.name} refuses the login or the operation ({error.status_code}).",
                hint="Check user name and password, and whether the account may change power and virtual media.",
            ) from error
        except errors.ConnectionError as error:
            if "CERTIFICATE_VERIFY_FAILED" in str(error):
                hint = "Set the CA of the BMC, or turn off the validation of its certificate."
                raise ProxmoxError(f"{self.name} has a certificate that is not trusted.", hint=hint) from error
            hint = "Check its address, its network cable, and whether Redfish is enabled."
            raise NoAnswer(f"{self.name} does not answer.", hint=hint) from error
        except UnicodeEncodeError:
            raise InputError(
                f"{self.name}: its login takes only Latin-1 characters in username and password."
            ) from None
        except errors.SushyError as error:
            raise ProxmoxError(f"{self.name}: {error}") from error

    def state(self) -> State:
        with self._in_words():
            self.system.refresh(force=True)
            boot = self.system.boot
            once = boot.enabled == self.sushy.BootSourceOverrideEnabled.ONCE and boot.target
            media = [one.image or "" for one in self._drives() if one.inserted]
            device = _BOOTS.get(boot.target.value) if once else None
            physical = self.idrac and device == "cd"
            return State(self._power(), media[0] if media else None, None if physical else device)

    def _power(self) -> str:
        power = self.system.power_state
        return power.value.lower() if power else "unknown"

    def _drives(self) -> list[Any]:
        """The virtual CD drives: of the system, or with older BMCs of its manager."""
        try:
            found = self.system.virtual_media.get_members()
        except self.sushy.exceptions.MissingAttributeError:
            found = [one for manager in self.system.managers for one in manager.virtual_media.get_members()]
        types = self.sushy.VirtualMediaType
        return [one for one in found if {types.CD, types.DVD} & set(one.media_types or ())]

    def _usable_drives(self) -> Iterator[Any]:
        for drive in self._drives():
            if self.idrac and not self.idrac.can_use(drive.identity):
                continue
            # Some drives are only for the remote console. sushy has no public way to ask without inserting.
            if "#VirtualMedia.InsertMedia" in (drive.json.get("Actions") or {}) or drive._allow_patch():
                yield drive

    def require_drive(self) -> None:
        with self._in_words():
            if not list(self._usable_drives()):
                raise ProxmoxError(f"{self.name} cannot insert the image: {_NO_DRIVE}.", hint="Nothing was changed.")

    def require_boot_device(self, target: str) -> None:
        with self._in_words():
            if self.idrac and target == "cd":
                self.idrac.require_boot_action()
            elif self.sushy.BootSource(_TARGETS[target]) not in self.system.get_allowed_system_boot_source_values():
                raise ProxmoxError(f"{self.name} does not offer the boot device {target}. Nothing was changed.")

    def shows_mac(self, mac: str) -> bool:
        """Many BMCs list only the NICs on the board, or none, so False does not prove another machine."""
        errors = self.sushy.exceptions
        with self._in_words(), contextlib.suppress(errors.MissingAttributeError, errors.HTTPError):
            for nic in self.system.ethernet_interfaces.get_members():
                # iLO 4 has a spelling of its own
                for shown in (nic.mac_address, nic.permanent_mac_address, nic.json.get("MacAddress")):
                    with contextlib.suppress(Invalid):
                        if read_mac(shown) == mac:
                            return True
        return False

    def power(self) -> str:
        with self._in_words():
            self.system.refresh(force=True)
        return self._power()

    def switch(self, wanted: str) -> None:
        types = self.sushy.ResetType
        with self._in_words():
            self.system.reset_system(types.ON if wanted == "on" else types.FORCE_OFF)

    def reset(self) -> None:
        with self._in_words():
            self.system.reset_system(self.sushy.ResetType.FORCE_RESTART)

    def eject(self) -> None:
        with self._in_words():
            for drive in self._drives():
                if drive.inserted:
                    drive.eject_media()

    def change_media(self, url: str | None) -> None:
        self.eject()
        if not url:
            return
        # Dell's are busy for a while after an ejection
        self.deadline.until(f"{self.name} to insert the image", lambda: self._try_to_insert(url), interval=3)

    def _try_to_insert(self, url: str) -> tuple[bool, str]:
        errors = self.sushy.exceptions
        problem = _NO_DRIVE
        with self._in_words():
            for drive in self._usable_drives():
                try:
                    drive.insert_media(url)
                    return True, ""
                except errors.ServerSideError as error:
                    return False, str(error)
                except errors.BadRequestError as error:
                    problem = str(error)
        raise ProxmoxError(f"{self.name} cannot insert the image: {problem}.")

    def has_boot_options(self) -> bool:
        mode = self.params["boot_mode"]
        return not mode or self.system.json["Boot"].get("BootSourceOverrideMode") == _MODES[mode]

    def boot_once(self, target: str) -> None:
        boot, once = self.system.boot, self.sushy.BootSourceOverrideEnabled.ONCE
        everything = str(self.system.manufacturer).lower().startswith(_ALL_AT_ONCE)
        mode = (boot.mode or self.sushy.BootSourceOverrideMode.UEFI) if everything else None
        if not self.has_boot_options():
            mode = self.sushy.BootSourceOverrideMode(_MODES[self.params["boot_mode"]])
        with self._in_words():
            if self.idrac and target == "cd":
                self.idrac.boot_virtual_cd_once()
                return
            self.system.set_system_boot_options(
                self.sushy.BootSource(_TARGETS[target]),
                # others refuse a value that is already set
                enabled=once if everything or boot.enabled != once else None,
                mode=mode,
                http_boot_uri=self.params["boot_url"],
            )
