"""The programs that modules start on a node, and the network around it."""

import ipaddress
import re
import shlex
import socket
import subprocess
from dataclasses import replace

from pvestandin import guests, maintenance, paths
from pvestandin.storage import datasets, records

from .collection import load

errors, commands = load("module_utils.core.errors"), load("module_utils.machine.commands")
_SILENT = ("ssh-keyscan", "dpkg-query", "corosync-cmapctl")


def run(wiring, command, given, text):
    world, words, node = wiring.world, command.argv(given), paths.node_name()
    if words[0] == "ssh":
        target = next(name for name in world.nodes if words[-2] in (name, world.address(name)))
        if world.nodes[target].state not in ("on", "cut"):
            raise errors.CliError(words, 255, "", "No route to host")
        words = [word.replace(f"{world.base}/{node}/", f"{world.base}/{target}/") for word in shlex.split(words[-1])]
        node = target
    is_write = words[0] in ("ha-manager", "pvecm", "systemd-run") or (words[0] == "zfs" and words[1] != "list")
    is_write |= bool(text) and words[0] != "openssl"
    wiring.faults.before(paths.node_name(), is_write=is_write)
    if is_write:
        wiring.writes.append(" ".join(words))
    with world.on(node):
        answer = _run_script(world, node, words, text) if words[0] == "sh" else _answer(world, node, words)
        return commands.Output(words, 0, answer or "")


def _run_script(world, node, words, text):
    """The scripts that read and replace a file run for real. Their first argument is its path."""
    if not words[4].startswith(f"{world.base}/"):
        raise NotImplementedError(f"This file is not in the world: {words[4]}")
    if text and not world.is_writable(node):
        raise errors.CliError(words, 1, "", "Permission denied")
    # the disks of the real machine have nothing to wait for
    words = [*words[:2], f"sync() {{ :; }}; {words[2]}", *words[3:]]
    done = subprocess.run(words, input=text or "", capture_output=True, text=True, check=False)
    if done.returncode:
        raise errors.CliError(words, done.returncode, done.stdout, done.stderr)
    return done.stdout


def _answer(world, node, words):
    match words:
        case ["corosync-quorumtool", *_]:
            return _describe_quorum(world, node)
        case ["corosync-cfgtool", *_]:
            states = {True: "connected", False: "disconnected"}
            peers = [
                (one.number, states[{name, node} <= {*world.online}])
                for name, one in world.nodes.items()
                if name != node
            ]
            lines = [f"\t\tnodeid: {number}:\t{state}" for number, state in peers]
            return "\n".join(["LINK ID 0 udp", f"\taddr\t= {world.address(node)}", *lines])
        case ["corosync-cmapctl", "totem.config_version"]:
            version = re.search(r"config_version: (\d+)", (world.pve / "corosync.conf").read_text())[1]
            return f"totem.config_version (u64) = {version}"
        case ["pvecm", "qdevice", "remove"]:
            return world.remove_qdevice()
        case ["pvecm", "expected", votes]:
            world.expected_votes = int(votes)
            return world.publish()
        case ["ha-manager", "crm-command", "node-maintenance", verb, name]:
            if not world.has_quorum(node):
                raise errors.CliError(words, 255, "", "no quorum!")
            return maintenance.ask(verb, name)
        case ["zfs", verb, *arguments]:
            return _run_zfs(world, node, verb, arguments)
        case ["systemctl", "show", *arguments]:
            units = arguments[arguments.index("--") + 1 :]
            return "\n\n".join(f"Names={unit}\nLoadState=loaded\nActiveState=active" for unit in units)
        case ["systemctl", "is-system-running"]:
            return "running"
        case ["systemd-run", *_, "poweroff"]:
            return world.shut_down(node)
        case ["openssl", "x509", *_]:
            return f"X509v3 Subject Alternative Name:\n    IP Address:{world.address(node)}, DNS:{node}"
        case ["pct", "exec", vmid, *_]:
            if not guests.running(vmid):
                raise errors.CliError(words, 255, "", f"container '{vmid}' not running!")
            if words[-1] == "false":
                raise errors.CliError(words, 1, "", "")
            return ""
        case ["ip", *_]:
            return "[]"
        case [program, *_] if program in (*_SILENT, "systemctl"):
            return ""
    raise NotImplementedError(f"The simulation does not play this: {words}")


def run_for_standin(wiring, words, run, **options):
    """The API's calls for services use systemctl."""
    node = wiring.world.nodes[paths.node_name()]
    match words:
        case ["systemctl", "show", service, *_]:
            state = "inactive" if service in node.stopped_services else "active"
            return subprocess.CompletedProcess(words, 0, f"Description={service}\nActiveState={state}\n", "")
        case ["systemctl", "start" | "stop" as verb, service]:
            wiring.world.switch_service(node.name, service, verb)
            return subprocess.CompletedProcess(words, 0, "", "")
    return run(words, **options)


def _describe_quorum(world, node):
    side = world.online if node in world.online else [node]
    votes, expected = world.count_votes(side)
    lines = [f"Node ID: {world.nodes[node].number}", f"Quorate: {'Yes' if world.has_quorum(node) else 'No'}"]
    lines += [f"Expected votes: {expected}", f"Total votes: {votes}"]
    if world.has_qdevice:
        state = "A,V,NMW" if node in world.online else "A,NV,NMW"
        lines += [f" {world.nodes[name].number} 1 {state} {name}{' (local)' * (name == node)}" for name in side]
        lines.append(" 0 1 Qdevice")
    return "\n".join(lines)


def _run_zfs(world, node, verb, arguments):
    if world.is_away(node, "tank") or not world.has(node, "tank"):
        raise errors.CliError(["zfs", verb], 1, "", "cannot open 'tank': dataset does not exist")
    if verb == "list":
        snapshots = world.list_snapshots(node)
        return "\n".join(f"{volid.replace(':', '/')}@__replicate_{job}_{time}__" for volid, job, time in snapshots)
    volid, _at, snapshot = arguments[0].replace("/", ":").partition("@")
    if not records.get(volid):
        raise errors.CliError(["zfs", verb], 1, "", f"cannot open '{arguments[0]}': dataset does not exist")
    with datasets.edit() as ledger:
        if verb == "destroy":
            del ledger.snapshots[node][volid][snapshot.split("_")[3]]
            return ""
        new = arguments[1].replace("/", ":")
        if records.get(new):
            raise errors.CliError(["zfs", verb], 1, "", f"cannot rename to '{arguments[1]}': dataset already exists")
        if snapshots := ledger.snapshots.get(node, {}).pop(volid, None):
            ledger.snapshots[node][new] = snapshots
        records.put(replace(records.get(volid), volid=new))
        records.drop(volid)
    return ""


def probe(world, addresses):
    answering = [world.address(name) for name in world.named("on", "cut", "new")]
    return {address: "answers a ping" for address in addresses if address in answering}


def resolve(name, *_arguments, **_options):
    try:
        return [(socket.AF_INET, socket.SOCK_STREAM, 0, "", (str(ipaddress.ip_address(name)), 0))]
    except ValueError:
        raise socket.gaierror(name) from None
