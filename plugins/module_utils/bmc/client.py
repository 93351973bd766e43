# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the module C(bmc) needs from a BMC, whatever its protocol."""

from __future__ import annotations

import re
from abc import ABC, abstractmethod
from collections.abc import Iterable
from dataclasses import asdict, dataclass

from ..core.errors import InputError, ProxmoxError
from ..core.wait import Deadline
from .options import BmcOptions

_ADDRESS = re.compile(r"(?P<host>\w[\w.-]*|\[[\w:.%]+\])(?::(?P<port>\d+))?/?")
_LAST_PORT = 65535


class NoAnswer(ProxmoxError):
    """The BMC is out of reach."""


@dataclass(frozen=True)
class State:
    """C(media): URL of the inserted image. C(boot): device of the next boot only."""

    power: str
    media: str | None
    boot: str | None

    def shown(self) -> dict[str, str | None]:
        """With the file name of the image only, because its URL may hold a secret."""
        name = self.media and self.media.partition("?")[0].rpartition("/")[2]
        return {**asdict(self), "media": name}


@dataclass(frozen=True)
class Product:
    serial: str | None
    manufacturer: str | None
    model: str | None


class Client(ABC):
    """The connection to the BMC of one machine."""

    product: Product

    def __init__(self, options: BmcOptions) -> None:
        address = _ADDRESS.fullmatch(options.address)
        if not address or not 0 < int(address["port"] or 1) <= _LAST_PORT:
            raise InputError(
                "address: expected the host name or IP address of a BMC, optionally with a port.",
                hint="Leave out https:// and paths, and put an IPv6 address in brackets.",
            )
        self.host = address["host"].strip("[]")
        self.port = int(address["port"]) if address["port"] else None
        self.options = options
        self.warnings: list[str] = []
        self.name = f"BMC {options.address}"
        self.deadline = Deadline(options.timeout)

    @abstractmethod
    def open(self) -> None:
        """Log in and find the machine. Fail if it does not have the expected serial number."""

    @abstractmethod
    def has_answered(self) -> bool:
        """Tell whether the BMC has given any sign of life, which shows that the machine has mains power."""

    @abstractmethod
    def close(self) -> None:
        """Log out: a BMC has only a few sessions."""

    @abstractmethod
    def state(self) -> State:
        pass

    @abstractmethod
    def power(self) -> str:
        pass

    @abstractmethod
    def switch(self, wanted: str) -> None:
        """Ask for a power state, without waiting for it."""

    @abstractmethod
    def reset(self) -> None:
        pass

    @abstractmethod
    def shows_mac(self, mac: str) -> bool:
        pass

    @abstractmethod
    def require_drive(self) -> None:
        pass

    @abstractmethod
    def change_media(self, url: str | None) -> None:
        """Eject the image, and insert that at C(url), if any."""

    @abstractmethod
    def require_boot_device(self, target: str) -> None:
        pass

    @abstractmethod
    def has_boot_options(self) -> bool:
        """Tell whether the next boot is already set to C(boot_mode) and C(boot_url)."""

    @abstractmethod
    def boot_once(self, target: str) -> None:
        pass

    def turn(self, wanted: str) -> None:
        # Dell's boot action may have turned it on
        if self.power() not in (wanted, f"powering{wanted}"):
            self.switch(wanted)
        self.wait_for_power(wanted)

    def wait_for_power(self, wanted: str) -> None:
        def probe() -> tuple[bool, str]:
            try:
                power = self.power()
            except NoAnswer as error:
                # A port that the BMC shares with the machine loses its link when the power changes
                return False, error.message
            return power == wanted, f"it is {power}"

        self.deadline.until(f"the machine of {self.name} to be {wanted}", probe, interval=2)

    def wrong_machine(self, numbers: Iterable[str]) -> InputError:
        expected, found = self.options.serial, ", ".join(numbers)
        if not found:
            return InputError(
                f"{self.name} may belong to another machine: expected serial number {expected}, found none.",
                hint="If its address is right, give a MAC address instead of the serial number. Nothing was changed.",
            )
        return InputError(
            f"{self.name} belongs to another machine: expected serial number {expected}, found {found}.",
            hint="Correct the serial number or the address of the BMC. Nothing was changed.",
        )
