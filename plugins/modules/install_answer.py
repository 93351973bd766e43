#!/usr/bin/python

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: install_answer
short_description: Offer an answer file to the Proxmox VE installer
version_added: 0.1.0
description:
  - Creates the answer file of a machine from its variables, prepares an image for automated installations, and starts an HTTPS
    server for both. Runs on the controller, without connecting to any machine.
  - The server only answers requests with a secret from the image. A machine gets its answer once. The server ends when no answer
    is left, or when Ansible ends.
  - When the machine has its answer, there is a file C(HOST.asked) in the directory. C(HOST.report) has the SSH host key of the
    installed system. If the request or the report shows that the installation cannot succeed, C(HOST.failed) has the cause.
  - If C(pve_install_method) in O(variables) is V(pxe) or V(http), it also starts an HTTP server that boots the machine with iPXE.
  - The role C(baremetal.proxmox.pve_install) runs these steps in the right order.
options:
  host:
    description: Inventory name of the machine.
    type: str
    required: true
  directory:
    description: Directory for images, answers and reports. Only its owner can read it.
    type: path
    required: true
  variables:
    description: Variables of the roles C(pve_install) and C(pve_host), and the networks of the host, by name.
    type: dict
    default: {}
  image:
    description: ISO image of the O(product). Without it, the server only serves answers.
    type: path
  product:
    description: V(pbs) for Proxmox Backup Server. Its name, address and interfaces are in O(variables) like those of a node.
    type: str
    choices: [pve, pbs]
    default: pve
    version_added: 0.3.0
  address:
    description: Address under which machines reach the controller. It is detected by default.
    type: str
  port:
    description: TCP port of the server.
    type: int
    default: 8443
  boot_port:
    description: TCP port of the server for network boots.
    type: int
    default: 8480
    version_added: 0.4.0
  ipxe:
    description: The program that UEFI HTTP boot loads.
    type: path
    default: /usr/lib/ipxe/snponly.efi
    version_added: 0.4.0
  dhcp_server:
    description: The syntax of RV(dhcp).
    type: str
    choices: [dnsmasq, isc, kea]
    default: dnsmasq
    version_added: 0.4.0
  state:
    description: V(withdrawn) no longer offers the answer, V(absent) also removes what is left of the installation.
    type: str
    choices: [present, withdrawn, absent]
    default: present
extends_documentation_fragment:
  - baremetal.proxmox.internal
attributes:
  check_mode:
    description: Checks the answer and the image, but writes and starts nothing.
    support: full
  diff_mode:
    description: Has no differences to return.
    support: none
  platform:
    description: Runs on the controller.
    platforms: all
    support: full
requirements:
  - xorriso, for O(image)
  - zstd, for network boots
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Offer an answer file
  baremetal.proxmox.install_answer:
    host: pve1
    directory: ~/.ansible/baremetal_proxmox_install
    image: ~/proxmox-ve_9.2-1.iso
    variables:
      pve_host_name: pve1
      pve_host_domain: example.org
      pve_host_address: 192.0.2.11
      pve_networks: {management: {cidr: 192.0.2.0/24, gateway: 192.0.2.1}}
      pve_install_serial: 4XKJ9Z3
      pve_install_mac: '52:54:00:12:34:56'
      pve_install_disks: [/dev/disk/by-id/ata-MODEL_SERIAL]
      pve_install_filesystem: zfs
"""

RETURN = r"""
url:
  description: URL of the server, without its secret part.
  returned: if O(state=present)
  type: str
dhcp:
  description: The lines for the site's DHCP server. They are also in the file C(dhcp.conf) of the directory.
  returned: for network boots
  type: str
  version_added: 0.4.0
"""
