# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(access_info)."""

from __future__ import annotations

from contextlib import closing

from ansible.module_utils.basic import AnsibleModule

from ...api.client import CONNECTION_SPEC, Client
from ...definitions.operation import Operation, Result
from ...security import accounts


class AccessInfo(Operation):
    module = "access_info"
    connection = CONNECTION_SPEC
    api = True

    def converge(self, module: AnsibleModule) -> Result:
        with closing(Client.from_options(module.params, check_mode=True)) as client:
            found = accounts.read(client) if client.installed else {"users": [], "tokens": [], "acls": []}
        return {"changed": False, **found}

    documentation = """
short_description: Gather who can do what in a cluster
description:
  - Returns users, API tokens and ACL entries, with what a review of the access needs to know about them.
extends_documentation_fragment:
  - baremetal.proxmox.connection
attributes:
  check_mode:
    description: Runs in check mode as well, because it changes nothing.
    support: full
  diff_mode:
    description: Has no differences to return.
    support: none
"""
    examples = """
- name: Read the accounts
  baremetal.proxmox.access_info:
  register: access

- name: List the administrators without a second factor
  ansible.builtin.debug:
    msg: "{{ access.users | selectattr('administrator') | rejectattr('second_factor') | map(attribute='userid') }}"
"""
    returns = """
users:
  description:
    - Each with C(userid), the C(realm_type), and whether it is C(active), an C(administrator), and has a C(second_factor).
    - An administrator can change permissions, users or the system somewhere, or open a node's console.
    - For OpenID Connect, C(second_factor) is null, because the provider decides.
  returned: success
  type: list
  elements: dict
tokens:
  description: Each with C(tokenid) and C(expire), in seconds since 1970 or 0 for never. The expiry of its user counts, too.
  returned: success
  type: list
  elements: dict
acls:
  description: Each with C(path), C(ugid) and C(roleid).
  returned: success
  type: list
  elements: dict
"""
