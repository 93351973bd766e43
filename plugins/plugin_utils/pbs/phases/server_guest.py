# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A backup server in a guest of the cluster. That guest is created ahead of the others, because they need its backups."""

from __future__ import annotations

import hashlib
import json
from pathlib import Path

from ....module_utils.core.effects import Change
from ....module_utils.core.secrecy.masking import masked_inside
from ...guests.entry import Entry
from ...guests.phases import guest
from ...guests.phases.inner_servers import awaited
from ...inventory.values import SPECS
from ...resources.phases import resources
from ...steps.context import Data, Host, Run, node_of
from ...steps.model import Call, Phase, Problem, Work

PHASE = Phase("server_guest", tags=["backup_server"], title="backup_server")
_VARIABLES = ("pbs_server_", "pve_base_", "pve_alerts_", "pve_security_")


@PHASE.decision
def wanted(host: Host) -> bool:
    return bool(awaited(host.run))


def _selected(run: Run, tag: str) -> bool:
    """A tag of the user's own selects all phases."""
    wanted, skipped = (run.variables.get(f"ansible_{kind}_tags", ()) for kind in ("run", "skip"))
    return tag not in skipped and ("all" in wanted or tag in wanted or "backup_server" not in wanted)


def summary(run: Run, name: str, entry: Entry) -> dict[str, object]:
    """For the one line of the plan that stands for all changes in the server. An approval only covers these variables."""
    values = run.host(name).values
    own = {one: values.get(one) for one in SPECS.options if one.startswith(_VARIABLES)}
    text = json.dumps(masked_inside(own, values.secrets(), ""), sort_keys=True, default=str)
    return {"guest": entry.vmid, "checksum": hashlib.sha256(text.encode()).hexdigest()[:16]}


@PHASE.step(once=True)
def check(host: Host) -> Work:
    lacking = [tag for tag in ("storage", "guest") if not _selected(host.run, tag)]
    for name in awaited(host.run) if lacking else ():
        yield Problem(
            f"{name}: its guest has to be created, but this run leaves out the phase {lacking[0]}."
            " Select that tag, too, or skip backup_server."
        )


def _only_added(options: Data) -> Data:
    """Removals and resets keep their place in the run."""
    return {**options, "state": "merged"} if "state" in options else options


@PHASE.step("resources", once=True)
def create(host: Host) -> Work:
    """In the plan, the guest has its lines among those of the other resources."""
    vmids = {entry.key for entry in awaited(host.run).values()}
    if host.run.planning or not vmids:
        return
    tags = [tag for tag in ("mapping", "storage", "sdn") if _selected(host.run, tag)]
    parts = {name: one for tag in tags for name, one in resources.OF_CLUSTER[tag](host).items()}
    config = {name: _only_added(one) for name, one in parts.items() if one.get("state") != "deleted"}
    if definitions := config.get("storage", {}).get("config"):
        config["storage"] = {"config": [one for one in definitions if one.get("type") != "pbs"]}
    modules = guest.modules(host)
    config |= {name: modules[name] for name in ("guest_image", "guest_snippet")}
    for kind in guest.KINDS:
        # its pool comes with the other guests
        own = [_without_pool(one) for one in guest.items(host).first[kind] if str(one["vmid"]) in vmids]
        config[kind] = {
            "config": own,
            "protect_backups": modules[kind]["protect_backups"],
            **guest.ignored_volumes(host),
            **guest.ignored_backups(host),
        }
    yield Call({"config": config})


def _without_pool(item: Data) -> Data:
    return {name: value for name, value in item.items() if name != "pool"}


@PHASE.step("node_info", reads=True, checkable=False)
def keys(host: Host) -> Work:
    if vmids := [entry.vmid for entry in awaited(host.run).values()]:
        yield Call({"gather": ["guest_keys"], "guests": vmids})


@PHASE.step("ansible.builtin.known_hosts", part_of="server_guest.create", checkable=False)
def trust(host: Host) -> Work:
    """A VM only reveals its key through the guest agent. Without one, the settings of SSH decide."""
    run = host.run
    answers = (node_of(run.host(name).answer("server_guest.keys")) for name in run.play)
    running = {one["vmid"]: one["host_key"] for answer in answers for one in answer.get("guest_keys", ())}
    for name, entry in awaited(run).items() if not run.check_mode else ():
        values = run.host(name).values
        address, port = values.get("ansible_host", name), int(values.get("ansible_port", 22))
        known_as = address if port == 22 else f"[{address}]:{port}"
        if entry.vmid not in running:
            yield Problem(f"{name}: its guest {entry.name} ({entry.vmid}) does not run. Start it, and run again.")
        elif key := running[entry.vmid]:
            path = Path(values["pve_install_known_hosts"]).expanduser().absolute()
            options = {"path": str(path), "name": known_as, "key": f"{known_as} {' '.join(str(key).split()[:2])}"}
            yield Call(options, [Change("trust", f"the SSH host key of {known_as}")])


@PHASE.step("ansible.builtin.wait_for", reads=True, checkable=False)
def port(host: Host) -> Work:
    """From a node, because the guest may lack Python, and the controller may only reach it through a jump host."""
    for name in awaited(host.run):
        values = host.run.host(name).values
        message = f"{name}: no SSH server answers at {values['pbs_server_address']}. Check the network of its guest."
        yield Call({"host": values["pbs_server_address"], "port": 22, "search_regex": "SSH-", "msg": message})
