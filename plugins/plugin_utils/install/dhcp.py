# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the site's DHCP server has to tell a machine that boots from the network. None of it hands out addresses.

A firmware gets iPXE, by TFTP from the DHCP server or by HTTP from the controller. iPXE asks again, and gets its script.
"""

from __future__ import annotations

from string import Template

_DNSMASQ = """\
dhcp-userclass=set:ipxe,iPXE
dhcp-vendorclass=set:pxeclient,PXEClient
dhcp-vendorclass=set:httpclient,HTTPClient
dhcp-match=set:bios,option:client-arch,0
dhcp-boot=tag:ipxe,$url/boot.ipxe
dhcp-boot=tag:!ipxe,tag:pxeclient,tag:bios,undionly.kpxe
dhcp-boot=tag:!ipxe,tag:pxeclient,tag:!bios,snponly.efi
dhcp-boot=tag:!ipxe,tag:httpclient,$url/ipxe.efi
dhcp-option-force=tag:httpclient,60,HTTPClient
enable-tftp
tftp-root=/usr/lib/ipxe
"""
_ISC = """\
# Also set next-server to a TFTP server with the files of iPXE
if exists user-class and option user-class = "iPXE" {
  filename "$url/boot.ipxe";
} elsif substring(option vendor-class-identifier, 0, 10) = "HTTPClient" {
  option vendor-class-identifier "HTTPClient";
  filename "$url/ipxe.efi";
} elsif substring(option vendor-class-identifier, 0, 20) = "PXEClient:Arch:00000" {
  filename "undionly.kpxe";
} elsif substring(option vendor-class-identifier, 0, 9) = "PXEClient" {
  filename "snponly.efi";
}
"""
_KEA = """\
# Also set next-server to a TFTP server with the files of iPXE
"client-classes": [
  {"name": "ipxe", "test": "option[77].hex == 'iPXE'",
   "boot-file-name": "$url/boot.ipxe"},
  {"name": "http", "test": "not member('ipxe') and substring(option[60].hex, 0, 10) == 'HTTPClient'",
   "option-data": [{"name": "vendor-class-identifier", "data": "HTTPClient", "always-send": true}],
   "boot-file-name": "$url/ipxe.efi"},
  {"name": "pxe", "test": "not member('ipxe') and substring(option[60].hex, 0, 9) == 'PXEClient'"},
  {"name": "bios", "test": "member('pxe') and option[93].hex == 0x0000",
   "boot-file-name": "undionly.kpxe"},
  {"name": "uefi", "test": "member('pxe') and not member('bios')",
   "boot-file-name": "snponly.efi"}
],
"""
SERVERS = {"dnsmasq": _DNSMASQ, "isc": _ISC, "kea": _KEA}


def lines(server: str, url: str) -> str:
    """C(url): that of the boot server."""
    return Template(SERVERS[server]).substitute(url=url)
