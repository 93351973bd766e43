# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The HTTP server for machines that boot from the network. Neither a firmware nor iPXE would trust our certificate.

A program like the answer server, with the same directory and the same lifetime:

    /ipxe.efi      iPXE, for UEFI HTTP boot
    /boot.ipxe     has the machine ask again, with its numbers
    /machine       the installer for a machine whose answer is waiting. Any other goes on to its next boot device.
    /TICKET/FILE   vmlinuz and initrd.img, until that machine has its answer
"""

from __future__ import annotations

import hmac
import stat
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from .server import BaseHandler, BaseServer, serve

RUNNING = "booting"
LOADER = "ipxe.efi"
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
kernel {ticket}/vmlinuz ramdisk_size=16777216 rw quiet initrd=initrd.img splash=silent proxmox-start-auto-installer{vlan}
initrd {ticket}/initrd.img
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
            self._send_installer(url.path)

    def do_HEAD(self) -> None:
        self.do_GET()

    def _is_waiting(self, host: str, offer: Mapping[str, Any]) -> bool:
        return bool(offer["ticket"]) and self.server.machines.is_waiting(host)

    def _script(self, query: Mapping[str, list[str]]) -> str:
        """One number is enough, because iPXE may see only one NIC. The answer server compares all."""
        serials = {one.strip() for one in query.get("serial", ())}
        macs = {one.lower() for one in query.get("mac", ())}
        for host, offer in self.server.machines:
            if offer["mac"] in macs or (offer["distinctive"] and offer["serial"] in serials):
                if not self._is_waiting(host, offer):
                    self.server.machines.note(host, "it booted from the network, and was sent on to its next device")
                    return _NOTHING
                self.server.machines.note(host, "iPXE asked what to boot")
                vlan = f" proxmox-vlan={offer['vlan']}" if offer.get("vlan") else ""
                return _INSTALLER.format(ticket=offer["ticket"], vlan=vlan)
        self.server.machines.note_stranger(serials, macs)
        return _NOTHING

    def _holder(self, ticket: str) -> tuple[str, Path] | None:
        """The machine with this ticket, and its files."""
        for host, offer in self.server.machines:
            if self._is_waiting(host, offer) and hmac.compare_digest(ticket.encode(), offer["ticket"].encode()):
                return host, files_of(self.server.machines.directory, offer["product"])
        return None

    def _send_installer(self, path: str) -> None:
        ticket, _slash, name = path.lstrip("/").partition("/")
        holder = self._holder(ticket)
        if not holder or name not in ("vmlinuz", "initrd.img"):
            return self._send(404)
        (host, files), what = holder, "the kernel" if name == "vmlinuz" else "the image"
        self.server.machines.note(host, f"it began to load {what}")
        if name == "vmlinuz":
            self._send_file(files / name)
        else:
            self._send_initrd(files / name, files / "proxmox.iso")
        return self.server.machines.note(host, f"it has loaded {what}")

    def _send_initrd(self, initrd: Path, image: Path) -> None:
        """With the image in a second archive. Proxmox's script leaves that to iPXE, but Debian 12's cannot do it with UEFI."""
        initrd_size, image_size = initrd.stat().st_size, image.stat().st_size
        between = _padding(initrd_size) + _cpio_header(image.name, image_size)
        end = _padding(image_size) + _cpio_header("TRAILER!!!", 0)
        self._head(200, "application/octet-stream", initrd_size + len(between) + image_size + len(end))
        if self.command == "GET":
            for path, following in ((initrd, between), (image, end)):
                with path.open("rb") as file:
                    self.connection.sendfile(file)
                self.wfile.write(following)


def _cpio_header(name: str, size: int) -> bytes:
    """The format newc: inode, mode, owner, group, links, time, size, four device numbers, length of the name, checksum."""
    fields = (1, stat.S_IFREG | 0o644, 0, 0, 1, 0, size, 0, 0, 0, 0, len(name) + 1, 0)
    header = "070701" + "".join(f"{field:08x}" for field in fields) + f"{name}\0"
    return header.encode() + _padding(len(header))


def _padding(size: int) -> bytes:
    return bytes(-size % 4)


def main() -> None:
    directory, port, run = Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[4])
    serve(directory, RUNNING, run, lambda: BaseServer(directory, port, Handler))


if __name__ == "__main__":
    main()
