#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_connection
short_description: Check whether a host accepts logins, or wait until that changes
version_added: 0.2.0
description:
  - Connects like any other task, so that proxies and ports of the inventory count. A host that is off is not an error.
  - While it waits, it says every two minutes what it has last seen.
options:
  wait_for:
    description: Wait until the host accepts logins (V(up)), or no longer does (V(down)). Ignored in check mode.
    type: str
    choices: [up, down]
  timeout:
    description: Time limit for O(wait_for) in seconds.
    type: int
    default: 900
  hint:
    description: What to tell the user if the time is up.
    type: str
  fail_if_denied:
    description: End the wait with O(hint) as soon as the host keeps denying the login, or has the wrong host key.
    type: bool
    default: false
    version_added: 0.8.0
  host_keys:
    description:
      - Fingerprints of SSH host keys that the user has checked, such as V(SHA256:...).
      - If the login fails because of the host key, and the host offers one of these, that key replaces the old ones in the
        controller's C(known_hosts) files.
    type: list
    elements: str
    version_added: 0.6.0
extends_documentation_fragment:
  - baremetal.proxmox.internal
attributes:
  check_mode:
    description: Runs in check mode as well, but accepts no host key.
    support: full
  diff_mode:
    description: Has no differences to return.
    support: none
  platform:
    description: The host needs a shell.
    platforms: posix
    support: full
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Wait until the host is gone
  baremetal.proxmox.host_connection:
    wait_for: down
"""

RETURN = r"""
up:
  description: Whether the host accepts logins.
  returned: success
  type: bool
hostname:
  description: Host name up to the first dot.
  returned: if the host is up
  type: str
controller:
  description: Whether the host is the controller.
  returned: if the host is up
  type: bool
host_key:
  description: The C(fingerprint) of the key that the host offers, its C(file) there, and whether it is C(listed) in O(host_keys).
  returned: with O(host_keys), if the controller did not know the key
  type: dict
  version_added: 0.6.0
error:
  description: Why the login failed.
  returned: if the host is down
  type: str
"""
