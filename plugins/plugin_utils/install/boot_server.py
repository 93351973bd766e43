# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The HTTP server for machines that boot from the network. Neither a firmware nor iPXE would trust our certificate.

A program like the answer server, with the same directory and the same lifetime:

    /ipxe.efi      iPXE, for UEFI HTTP boot
    /boot.ipxe     has the machine ask again, with its numbers
    /machine       the installer for a machine whose answer is waiting. Any other goes on to its next boot device.
    /TICKET/FILE   kernel, initrd and image, until that machine has its answer
"""

from __future__ import annotations

import hmac
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from .server import BaseHandler, BaseServer, serve

RUNNING = "booting"
LOADER = "ipxe.efi"
_FILES = ("vmlinuz", "initrd.img", "proxmox.iso")
# netX is the NIC that has booted
_MACS = "".join(f"&mac=${{net{number}/mac}}" for number in "X01234567")
_NUMBERS = "serial=${serial:uristring}&serial=${board-serial:uristring}" + _MACS
# In a relative URL, iPXE would take all before the first colon of a MAC address for the scheme.
# After a success, UEFI would open its menu instead of trying the next device.
_QUESTION = """#!ipxe
chain --autofree http://{host}/machine?{numbers} ||
exit 1
"""
_NOTHING = """#!ipxe
echo No installation is waiting for this machine.
"""
# The parameters are those of Proxmox's own script, for its entry "Automated"
_INSTALLER = """#!ipxe
kernel {ticket}/vmlinuz ramdisk_size=16777216 rw quiet initrd=initrd.img splash=silent proxmox-start-auto-installer
initrd {ticket}/initrd.img
initrd {ticket}/proxmox.iso proxmox.iso
boot
"""


def files_of(directory: Path, product: str) -> Path:
    return directory / f"network-{product}"


class Handler(BaseHandler):
    server: BaseServer

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        if url.path == "/boot.ipxe":
            self._send(200, _QUESTION.format(host=self.headers["Host"], numbers=_NUMBERS).encode())
        elif url.path == "/machine":
            self._send(200, self._script(parse_qs(url.query)).encode())
        elif url.path == f"/{LOADER}":
            self._send_file(self.server.machines.directory / LOADER, "application/efi")
        else:
            self._send_file(self._file(url.path))

    def do_HEAD(self) -> None:
        self.do_GET()

    def _is_waiting(self, host: str, offer: Mapping[str, Any]) -> bool:
        return bool(offer["ticket"]) and not self.server.machines.has_asked(host)

    def _script(self, query: Mapping[str, list[str]]) -> str:
        """One number is enough, because iPXE may see only one NIC. The answer server compares all."""
        serials = {one.strip() for one in query.get("serial", ())}
        macs = {one.lower() for one in query.get("mac", ())}
        for host, offer in self.server.machines:
            if offer["mac"] in macs or (offer["distinctive"] and offer["serial"] in serials):
                return _INSTALLER.format(ticket=offer["ticket"]) if self._is_waiting(host, offer) else _NOTHING
        self.server.machines.note_stranger(serials, macs)
        return _NOTHING

    def _file(self, path: str) -> Path | None:
        ticket, _slash, name = path.lstrip("/").partition("/")
        if name not in _FILES:
            return None
        for host, offer in self.server.machines:
            if self._is_waiting(host, offer) and hmac.compare_digest(ticket.encode(), offer["ticket"].encode()):
                return files_of(self.server.machines.directory, offer["product"]) / name
        return None


def main() -> None:
    directory, port, run = Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[4])
    serve(directory, RUNNING, run, lambda: BaseServer(directory, port, Handler))


if __name__ == "__main__":
    main()
