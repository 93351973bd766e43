# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The calls of cluster_gate. They belong to the change that they guard, and are no lines of their own."""

from __future__ import annotations

from collections.abc import Callable
from typing import Concatenate

from ...module_utils.gate.options import GateOptions
from ..inventory.values import arguments
from .context import Data, Host
from .model import Call


def _build_caller[**Given](kind: Callable[Given, object]) -> Callable[Concatenate[Host, Given], Call]:
    """The function takes the fields of C(kind), so that mypy checks them."""

    def build_call(host: Host, /, *none: Given.args, **given: Given.kwargs) -> Call:
        options = arguments(kind, *none, **given)
        if options["state"] in ("entered", "left"):
            options = host.values.pick(accept="pve_ceph_health_accept", patience="pve_ceph_health_timeout") | options
        return Call(options, ())

    return build_call


call = _build_caller(GateOptions)


def reboot(seconds: int) -> Data:
    """Options of ansible.builtin.reboot. /etc/pve/local is writable only with quorum."""
    return {"reboot_timeout": seconds, "test_command": "stat -c %A /etc/pve/local | grep -q '^.rw'"}
