# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a machine needs before its first package: the proxy and the certificate authorities of the site."""

from __future__ import annotations

import shlex

from ....module_utils.apt import base
from ....module_utils.apt.options import BaseOptions
from ....module_utils.definitions.changes import refuse
from ...apt.findings import foreign_member
from ...steps.context import Data, Host, node_of
from ...steps.model import Call, Phase, Problem, Work
from . import machines

_LOGIN = ("proxy_username", "proxy_password")


def options(host: Host) -> Data:
    """Empty if the inventory sets neither."""
    given: Data = host.values.fill("pve_base", BaseOptions)
    return given if given.keys() & {"proxy", "ca_certificates"} else {}


PHASE = Phase("base", hosts="machines", applies=machines.wanted(options))


def of_guest(host: Host) -> Data:
    """A guest of the cluster gets those of the first node. Its users can read the login at the proxy, and so can its clones."""
    source = host.run.host(host.run.in_order(host.run.nodes)[0]) if host.run.nodes else host
    if "pve_base_guests" not in source.values:
        return {name: value for name, value in options(source).items() if name not in _LOGIN}
    return options(source) if source.values["pve_base_guests"] else {}


@PHASE.decision
def bootstrap(host: Host) -> str:
    """Shell commands that prepare APT to install Python. Without the login at the proxy, which other users could see."""
    guest = host.name in host.run.variables["groups"].get("guest_system", ())
    given = of_guest(host) if guest else options(host)
    refuse([one.inside("pve_base") for one in base.check(given)])
    lines = base.proxy_lines(given["proxy"], given["proxy_exceptions"]) if given.get("proxy") else []
    authorities = "".join(base.certificates(given.get("ca_certificates") or ()))
    if not (lines or authorities):
        return ""
    commands = [
        'd=$(mktemp -d) && chmod 755 "$d"',
        "trap 'rm -r \"$d\"' EXIT",
        'export APT_CONFIG="$d/apt.conf"',
        f'echo {shlex.quote(" ".join(lines))} > "$APT_CONFIG"',
    ]
    if authorities:
        text = shlex.quote(authorities.replace("\n", "\\n"))
        commands.append(f'{{ cat {base.BUNDLE} 2>/dev/null; printf %b {text}; }} > "$d/ca.crt"')
        commands.append('echo "Acquire::https::CAInfo \\"$d/ca.crt\\";" >> "$APT_CONFIG"')
    return "".join(f"{one}; " for one in commands)


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    """Unless the comparison has done so. restore.yml has only read the storages."""
    if list(machine(host)) and host.node.get("cluster") is None:
        yield Call({"gather": ["host", "cluster"]})


@PHASE.step(reads=True)
def check(host: Host) -> Work:
    """The phase host refuses a member of another cluster, too, but its proxy would be changed by then."""
    node = node_of(host.answer("base.read")) or host.node
    name = host.values["pve_host_cluster_name"] if host.name in host.run.nodes else ""
    if node and options(host) and (finding := foreign_member(node, name)):
        yield Problem(f"{host.name}: {finding}")


@PHASE.step("node_base", leaf=True)
def machine(host: Host) -> Work:
    if given := options(host):
        yield Call(given)
