# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/recover.yml: whether a lost node is off, as far as its BMC can tell."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.bmc.options import BmcOrder
from ....module_utils.core.effects import Change
from ...inventory.values import arguments
from ...shutdown.phases import power
from ...steps.context import Data, Host
from ...steps.model import Call, Note, Problem, Work
from ...upgrade.request import is_extra
from .recover import PHASE, acts, list_powered, named

# A line in the inventory may be from an earlier outage, so only the extra variable counts
_BY_HAND = "pve_power_offline"


def _is_off_by_hand(lost: Host) -> bool:
    return lost.name in named(lost, _BY_HAND) and is_extra(_BY_HAND, lost.run.loader)


def _refuse_failure(lost: Host, answer: Data) -> Iterator[Problem]:
    """A BMC that answers has power, and so may the node."""
    if answer and "machine" not in answer and not _is_off_by_hand(lost):
        yield Problem(
            f"The BMC of {lost.name} does not confirm that it is off, so its guests could run twice: {answer.get('msg')}"
            f" Repair the access to the BMC, or turn {lost.name} off by hand, and add -e {_BY_HAND}={lost.name}."
        )


def list_obstacles(lost: Host) -> list[Problem]:
    """Return what the login to the BMC has shown to stand in the way of the recovery."""
    answer = lost.answer("recover.bmc")
    return [] if answer.get("silent") else list(_refuse_failure(lost, answer))


def describe(lost: Host) -> str:
    """Return the line of the preview for a node that does not answer, and has no obstacles."""
    answer = lost.answer("recover.bmc")
    if "machine" in answer and answer["machine"]["power"] == "off":
        return f"{lost.name} is off, as its BMC confirms."
    if "machine" in answer:
        return f"The BMC of {lost.name} will cut its power."
    if _is_off_by_hand(lost):
        return f"{lost.name} was turned off by hand, according to {_BY_HAND}."
    make_sure = f"Make sure that {lost.name} is off. If it is only disconnected, its guests will run twice."
    return f"The BMC of {lost.name} does not answer either. {make_sure}" if answer else make_sure


@PHASE.step("bmc", reads=True)
def bmc(host: Host) -> Work:
    if host.name in list_powered(host):
        yield Call(power.bmc_options(host))


@PHASE.step("bmc")
def cut_power(host: Host) -> Work:
    if acts(host) and host.name in list_powered(host) and not host.answer("recover.bmc").get("silent"):
        yield Call(power.bmc_options(host, arguments(BmcOrder, power="off")), [Change("turn off", host.name)])


@PHASE.step(reads=True)
def dark(host: Host) -> Work:
    """A machine without mains power has no BMC either, so only one that never answers does not stop the recovery."""
    if host.name not in list_powered(host):
        return
    answer = host.answer("recover.cut_power")
    if "machine" in answer:
        yield Note(f"{host.name} is off, as its BMC confirms.")
    elif host.answer("recover.bmc").get("silent") and not _is_off_by_hand(host):
        text = (
            f"The BMC of {host.name} does not answer. The recovery goes on, because nothing shows that the node runs."
        )
        yield Call(returns={"warnings": [text]})
    else:
        yield from _refuse_failure(host, answer)
