# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Power and boot device of a machine over IPMI, with the sessions and the FRU parser of pyghmi.

The commands are those of pyghmi/ipmi/command.py. Its own methods also load code of the vendor, and give up if a BMC lacks
an optional command. Supermicro's number for the disk is from ironic/drivers/modules/ipmitool.py of OpenStack Ironic.
"""

from __future__ import annotations

import contextlib
from typing import Any, NoReturn

from ..core.errors import InputError, NotInstalled, ProxmoxError
from ..core.wait import Deadline
from .client import Client, NoAnswer, Product, State

_PORT = 623
_MOST_BYTES = {"username": 16, "password": 20}
_LOGIN_SECONDS = 15
# Network function and command
_STATUS, _CONTROL, _SET_BOOT_OPTION, _GET_BOOT_OPTION = (0, 1), (0, 2), (0, 8), (0, 9)
_FRU_SIZE, _READ_FRU = (0x0A, 0x10), (0x0A, 0x11)
# In bytes. Some BMCs refuse pieces as large as pyghmi's.
_FRU_PIECE, _FRU_LIMIT = 16, 2048
_CONTROLS = {"off": 0, "on": 1, "reset": 3}
# Without this boot option, the BMC forgets the device after a minute
_KEEP_FLAGS = (3, 0x08)
_BOOT_FLAGS = 5
_VALID, _PERSISTENT, _UEFI = 0x80, 0x40, 0x20
_DEVICE_BITS = 0x3C
_DEVICES = {"pxe": 0x04, "disk": 0x08, "cd": 0x14}
_SUPERMICRO_UEFI_DISK = 0x24
# pyghmi's words for it
_SILENCE = ("timeout", "Session failed to initialize")


class _Declined(ProxmoxError):
    """The BMC has answered a command with an error."""


class Ipmi(Client):
    _connection: Any = None
    _has_answered = False

    def open(self) -> None:
        for option, limit in _MOST_BYTES.items():
            if len(getattr(self.options, option).encode()) > limit:
                raise InputError(f"{self.name}: {option}: IPMI allows at most {limit} bytes.")
        self._log_in()
        fru = self._fru()
        # Not that of the chassis, which several machines may share
        numbers = [fru[key] for key in ("Serial Number", "Board serial number") if key in fru]
        serial = self.options.serial
        if serial is not None and serial.strip() not in numbers:
            raise self.wrong_machine(numbers)
        self.product = Product(
            serial=next(iter(numbers), None),
            manufacturer=fru.get("Manufacturer") or fru.get("Board manufacturer"),
            model=fru.get("Product name") or fru.get("Board product name"),
        )

    def _log_in(self) -> None:
        try:
            from pyghmi.exceptions import PyghmiException
            from pyghmi.ipmi.command import Command
        except ImportError as error:
            hint = "Install the Python package pyghmi on the controller."
            raise NotInstalled(f"Python on this machine cannot talk IPMI: {error}.", hint=hint) from error
        # Given as text, a second login of this process would get pyghmi's first session, even if that is closed
        username, password = self.options.username.encode(), self.options.password.encode()
        answer: dict[str, Any] = {}
        # Without a callback, pyghmi tries forever if a BMC ignores an unknown user
        deadline = Deadline(_LOGIN_SECONDS)
        try:
            connection = Command(
                self.host, username, password, self.port or _PORT, onlogon=lambda result, _own: answer.update(result)
            )
            while not answer and deadline.left:
                Command.wait_for_rsp(1)
        except (PyghmiException, OSError, UnicodeError) as error:
            raise self._no_answer() from error
        if not answer:
            connection.ipmi_session.logout()
        if not answer or answer.get("error") in _SILENCE:
            raise self._no_answer()
        self._has_answered = True
        if "error" in answer:
            hint = "Check user name and password, and whether the account may use IPMI as an operator."
            raise ProxmoxError(f"{self.name} refuses the login ({answer['error']}).", hint=hint)
        self._connection = connection

    def _no_answer(self) -> NoAnswer:
        hint = "Check its address, its network cable, the user name, and whether IPMI over LAN is enabled."
        return NoAnswer(f"{self.name} does not answer on UDP port {self.port or _PORT}.", hint=hint)

    def has_answered(self) -> bool:
        return self._has_answered

    def close(self) -> None:
        if self._connection:
            from pyghmi.exceptions import PyghmiException

            with contextlib.suppress(PyghmiException, OSError):
                self._connection.ipmi_session.logout()

    def _fru(self) -> dict[str, str]:
        """Return the texts of the machine's inventory record, which may be missing or malformed."""
        from pyghmi.exceptions import PyghmiException
        from pyghmi.ipmi.fru import FRU

        try:
            fields = FRU(rawdata=self._read_fru()).info or {}
        except (_Declined, PyghmiException, LookupError, ValueError):
            return {}
        return {key: value.strip() for key, value in fields.items() if isinstance(value, str) and value.strip()}

    def _read_fru(self) -> bytes:
        size = int.from_bytes(self._send("show its FRU data", _FRU_SIZE, 0)[:2], "little")
        data = b""
        # The size may be that of the chip, of which only the start can be read
        with contextlib.suppress(_Declined):
            while len(data) < min(size, _FRU_LIMIT):
                offset, count = len(data).to_bytes(2, "little"), min(_FRU_PIECE, size - len(data))
                piece = self._send("show its FRU data", _READ_FRU, 0, *offset, count)[1:]
                if not piece:
                    break
                data += piece
        return data

    def _send(self, purpose: str, command: tuple[int, int], *data: int) -> bytes:
        from pyghmi.exceptions import PyghmiException

        if not self._connection:
            self._log_in()
        try:
            answer = self._connection.raw_command(*command, data=data)
        except (PyghmiException, OSError):
            answer = None
        if answer is None or answer.get("error") in _SILENCE:
            self._connection = None
            raise self._no_answer()
        if "error" in answer:
            raise _Declined(f"{self.name} refuses to {purpose}: {answer['error']}.")
        return bytes(answer["data"])

    def state(self) -> State:
        flags, number = self._next_boot()
        boot = None
        if flags & _VALID and not flags & _PERSISTENT:
            boot = {self._device(name): name for name in _DEVICES}.get(number)
        return State(self.power(), None, boot)

    def _next_boot(self) -> tuple[int, int]:
        """Return the flags and the device number, or zeros if the BMC does not tell them."""
        try:
            _version, option, flags, device = self._send("show the boot device", _GET_BOOT_OPTION, _BOOT_FLAGS, 0, 0)[
                :4
            ]
        except (_Declined, ValueError):
            return 0, 0
        # Its highest bit marks the option as invalid
        if option != _BOOT_FLAGS:
            return 0, 0
        return flags, device & _DEVICE_BITS

    def power(self) -> str:
        status = self._send("show the power state", _STATUS)
        return "on" if status[0] & 1 else "off"

    def switch(self, wanted: str) -> None:
        self._send(f"turn the machine {wanted}", _CONTROL, _CONTROLS[wanted])

    def reset(self) -> None:
        self._send("reset the machine", _CONTROL, _CONTROLS["reset"])

    def shows_mac(self, mac: str) -> bool:
        """IPMI only knows the MAC address of the BMC itself."""
        return False

    def require_drive(self) -> None:
        self._refuse("virtual media")

    def change_media(self, url: str | None) -> None:
        self._refuse("virtual media")

    def require_boot_device(self, target: str) -> None:
        if target not in _DEVICES:
            self._refuse(f"boot device {target}")

    def _refuse(self, feature: str) -> NoReturn:
        hint = "Nothing was changed. Use Redfish, or install with pve_install_method: pxe or stick."
        raise InputError(f"{self.name}: IPMI has no {feature}.", hint=hint)

    @property
    def _uefi(self) -> bool:
        """Every request names a mode, and IPMI cannot ask for that of the machine."""
        return self.options.boot_mode != "bios"

    def _device(self, target: str) -> int:
        supermicro = str(self.product.manufacturer).lower().startswith("supermicro")
        if target == "disk" and supermicro and self._uefi:
            return _SUPERMICRO_UEFI_DISK
        return _DEVICES[target]

    def has_boot_options(self) -> bool:
        flags, _device = self._next_boot()
        return bool(flags & _UEFI) == self._uefi

    def boot_once(self, target: str) -> None:
        with contextlib.suppress(_Declined):
            self._send("keep the boot device", _SET_BOOT_OPTION, *_KEEP_FLAGS)
        flags = _VALID | _UEFI if self._uefi else _VALID
        self._send(f"boot from {target}", _SET_BOOT_OPTION, _BOOT_FLAGS, flags, self._device(target), 0, 0, 0)
