# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_init)."""

from __future__ import annotations

import contextlib
from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client
from ...core.effects import Change, Declared
from ...core.errors import NotInstalled
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from .. import connection, init
from ..options import InitOptions


class CephInit(Operation):
    module = "ceph_init"
    options = InitOptions
    planned = True

    def __init__(self, connect: Callable[[], Client] = init.local) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        options, machine = read_options(InitOptions, module.params), Machine()
        if not connection.installed(machine.root):
            if not module.check_mode:
                raise NotInstalled(
                    f"{machine.hostname}: Ceph is not installed.", hint="Install it with the role pve_ceph."
                )
            module.warn(f"{machine.hostname}: Ceph is not installed. The plan assumes a new cluster.")
        before = init.read(machine)
        init.check(options, before)
        lacking = init.missing(options, before)
        after = before.view()
        if lacking and module.check_mode:
            after = init.predicted(options, before)
        elif lacking:
            with contextlib.closing(self.connect()) as client:
                after = init.initialize(options, before, machine, client).view()
        if sizes := init.other_sizes(options, before):
            if not module.check_mode:
                init.write_sizes(machine, sizes)
            after = {**(after or {}), **sizes}
            lacking += sizes
        result = {
            "changed": bool(lacking),
            "ceph": after,
            "missing": lacking,
            "diff": {"before": {"ceph": before.view()}, "after": {"ceph": after}},
        }
        if lacking and before.initialized:
            return Declared(result, Change("update", "the configuration of Ceph", options=tuple(lacking)))
        return Declared(result, Change("initialize", "Ceph")) if lacking else result

    documentation = """
short_description: Initialize Ceph in a Proxmox VE cluster
description:
  - Creates C(/etc/pve/ceph.conf), the key of C(client.admin) and the link C(/etc/ceph/ceph.conf) on this node, as
    C(pveceph init) does.
  - A cluster is initialized once, on any node. On further nodes, the module only creates the link.
  - Completes an interrupted initialization with the same C(fsid).
  - Changes the networks only while there is no monitor. Afterwards, other networks are an error, where Proxmox itself would
    write them and cut off the running monitors.
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  platform:
    platforms: debian
    support: full
requirements:
  - python3-proxmoxer
  - python3-requests
seealso:
  - module: baremetal.proxmox.ceph_mon
"""
    examples = """
- name: Initialize Ceph with separate networks
  baremetal.proxmox.ceph_init:
    network: 10.98.0.0/24
    cluster_network: 10.97.0.0/24
  run_once: true
"""
    returns = """
ceph:
  description:
    - The configuration, with C(fsid), C(network), C(cluster_network), C(size), C(min_size), C(cephx), and C(linked) for the link
      on this node.
  returned: success
  type: dict
  sample: {fsid: 5b5a..., network: 10.98.0.0/24, cluster_network: 10.97.0.0/24, size: 3, min_size: 2, cephx: true, linked: true}
missing:
  description: Files and options that were missing or different before.
  returned: success
  type: list
  elements: str
  sample: [/etc/pve/ceph.conf]
"""
