# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The program that changes a node's network, and rolls the change back unless it is confirmed.

M(baremetal.proxmox.node_network) copies this file to the node's C(/run), because it has to keep running when Ansible's
connection breaks. It runs on its own, with the standard library only. It cannot import other files of the collection, so it
has its own functions to write files and run commands. systemd starts it with C(apply), and, by a timer that is started
first, with C(rollback).

Until the change is confirmed, C(/etc/network/interfaces) is unchanged. Only ifreload sees the new file, in its own mount
namespace. After a reboot or power failure, the machine therefore comes up with the old configuration. C(confirm) replaces the
file with a rename.

ifreload removes what its last run has configured and the new file lacks, according to its state file. This misses addresses
of interfaces with several stanzas, and everything from an interrupted run. C(settle) handles both.

Files in the directory: C(transaction.json) (written once, at the start), C(state.json), C(candidate), C(lock).
States: C(armed), C(applying), C(applied), then C(confirmed), or C(rolling_back) and C(rolled_back).
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

INTERFACES = Path("/etc/network/interfaces")
APPLY_UNIT = "baremetal-network-apply"
ROLLBACK_UNIT = "baremetal-network-rollback"
FIREWALL = "/usr/libexec/proxmox/proxmox-firewall"
VIRTUAL = ("bond", "bridge", "vlan", "OVSBridge", "OVSBond", "OVSIntPort")
ENDED = ("confirmed", "rolled_back")
# exit code of ifupdown2 while another instance is running
BUSY = 89
# Debian's ifupdown2 configures the interface nevertheless, and a hook of slaac.py does the rest
SLAAC_ERROR = re.compile(r"^.*error: .*: iface \S+: unsupported address method 'auto'$\n?", re.MULTILINE)
ENVIRONMENT = {
    "LC_ALL": "C",
    "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "HOME": "/root",
}


class Failed(Exception):
    """The new configuration does not work. The message has the reason."""


class Guard:
    def __init__(self, directory: Path, interfaces: Path = INTERFACES) -> None:
        self.directory = directory
        self.interfaces = interfaces
        self.candidate = directory / "candidate"
        self.transaction: dict[str, Any] = json.loads((directory / "transaction.json").read_text())

    # state

    def state(self) -> dict[str, Any]:
        return json.loads((self.directory / "state.json").read_text())

    def note(self, state: str, **more: Any) -> None:
        old = self.state() if (self.directory / "state.json").exists() else {}
        write(self.directory / "state.json", json.dumps({**old, **more, "state": state}))

    @contextlib.contextmanager
    def lock(self) -> Iterator[None]:
        with (self.directory / "lock").open("w") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            yield

    # commands

    def apply(self) -> None:
        with self.lock():
            if self.state()["state"] != "armed":
                return
            self.note("applying")
            try:
                self._rename(self.transaction["renames"])
                output = reload(self.candidate)
                self.note("applying", output=output)
                self._judge(output)
                self.settle(self.transaction["new"], self.transaction["old"])
                self._missing(self.transaction["new"])
                self.note("applied")
                return
            except Failed as error:
                self.note("applying", reason=str(error))
            self._roll_back()

    def rollback(self, reason: str) -> None:
        if self.state()["state"] in ENDED:
            return
        run("systemctl", "stop", f"{APPLY_UNIT}.timer")
        run("systemctl", "kill", "--kill-whom=all", "--signal=KILL", f"{APPLY_UNIT}.service")
        with self.lock():
            if self.state()["state"] in ENDED:
                return
            state = self.state()
            self.note(state["state"], reason=state.get("reason") or reason)
            if state["state"] == "armed":
                # nothing has changed yet
                self.note("rolled_back")
            else:
                self._roll_back()

    def confirm(self) -> None:
        """Makes the applied configuration permanent. Raises Failed if no change is waiting for this."""
        with self.lock():
            state = self.state()["state"]
            if state != "applied":
                raise Failed(f"expected an applied change, found one that is {state.replace('_', ' ')}")
            if self.interfaces.read_text() != (self.directory / "before").read_text():
                raise Failed(f"{self.interfaces} was changed in the meantime")
            # link files and interfaces depend on each other, so both are prepared on disk before the renames
            links = [
                prepare(Path(path), text) for path, text in self.transaction["link_files"].items() if text is not None
            ]
            ready = prepare(self.interfaces, self.candidate.read_text())
            for temporary, path in links:
                temporary.replace(path)
            ready[0].replace(ready[1])
            for path, text in self.transaction["link_files"].items():
                if text is None:
                    Path(path).unlink(missing_ok=True)
            for parent in {path.parent for _temporary, path in [*links, ready]}:
                sync(parent)
            self.note("confirmed")
        run("systemctl", "stop", f"{ROLLBACK_UNIT}.timer")

    # steps

    def _judge(self, output: str) -> None:
        """ifreload reports failed commands only as warnings, and exits with 0."""
        new = self.transaction["new"]["interfaces"]
        before = " ".join((self.directory / "before").read_text().replace("\\\n", " ").split())
        for line in output.splitlines():
            # each reload runs the old commands again, and `ip route add` then finds its own route
            again = re.search(r"warning: .* cmd '(.*)' failed: .*(?:File exists|already assigned)", line)
            if again and " ".join(again[1].split()) in before:
                continue
            found = re.match(r"(?:ifreload: )?(error|warning): (?:(\S+): )?(.*)", line)
            hook = re.match(r"(\S+): (pre-up|up|post-up) ", line.partition("warning: ")[2])
            if (found and found.group(1) == "error") or (hook and new.get(hook.group(1), {}).get("listed")):
                raise Failed(f"ifreload failed: {line.strip()}")
            # the first node of a cluster has nobody to ping with a larger MTU
            write_error = re.search(r"writing to file /sys/class/net/([^/]+)/mtu", line)
            wanted = new.get(write_error[1], {}) if write_error else {}
            if write_error and wanted.get("listed") and wanted.get("mtu"):
                shown = run("ip", "link", "show", "dev", write_error[1]).stdout
                if f" mtu {wanted['mtu']} " not in shown:
                    raise Failed(f"{write_error[1]} did not get its MTU {wanted['mtu']}: {line.strip()}")

    def _missing(self, config: dict[str, Any]) -> None:
        there = addresses()
        for name, interface in config["interfaces"].items():
            for address in interface["addresses"] if interface["listed"] and interface["autostart"] else []:
                if not any(entry[:2] == (name, address) for entry in there):
                    raise Failed(f"{name} did not get its address {address}")

    def _roll_back(self) -> None:
        new, old = self.transaction["new"], self.transaction["old"]
        self.note("rolling_back", without_carrier=without_carrier(new["interfaces"]))
        # in the same order, because a NIC may still have its numbered temporary name
        with contextlib.suppress(Failed):
            self._rename([{"old": pair["new"], "new": pair["old"]} for pair in self.transaction["renames"]])
        output = reload(None)
        self._remove_links(new["interfaces"], old["interfaces"])
        self.settle(old, new)
        try:
            self._missing(old)
        except Failed as error:
            # the first run may have removed the obstacle
            output += f"\n{error}, retrying\n" + reload(None)
        self.note("rolled_back", rollback_output=output)
        run("systemctl", "stop", f"{ROLLBACK_UNIT}.timer")

    def _rename(self, pairs: list[dict[str, str]]) -> None:
        """Uses temporary names, because two NICs may swap theirs."""
        for number, pair in enumerate(pairs):
            if Path(f"/sys/class/net/{pair['old']}").exists():
                run("ip", "link", "set", "dev", pair["old"], "down")
                run("ip", "link", "set", "dev", pair["old"], "name", f"bmtmp{number}")
        for number, pair in enumerate(pairs):
            if Path(f"/sys/class/net/bmtmp{number}").exists():
                done = run("ip", "link", "set", "dev", f"bmtmp{number}", "name", pair["new"])
                if done.returncode:
                    raise Failed(f"{pair['old']} could not be renamed to {pair['new']}: {done.stderr.strip()}")
                run("ip", "link", "set", "dev", pair["new"], "up")

    def _remove_links(self, new: dict[str, Any], old: dict[str, Any]) -> None:
        before = self.transaction["links_before"]
        for name, interface in new.items():
            if name in old or name in before or interface["type"] not in VIRTUAL:
                continue
            if interface["type"] == "OVSBridge":
                run("ovs-vsctl", "--if-exists", "del-br", name)
            elif interface["type"].startswith("OVS"):
                run("ovs-vsctl", "--if-exists", "del-port", name)
            elif Path(f"/sys/class/net/{name}").exists():
                run("ip", "link", "delete", "dev", name)

    def settle(self, target: dict[str, Any], other: dict[str, Any]) -> None:
        """Removes what only C(other) has, and makes DHCP addresses of C(target) permanent."""
        wanted, unwanted = target["interfaces"], other["interfaces"]
        for name, interface in unwanted.items():
            own = wanted.get(name, {"addresses": [], "dhcp": [], "gateways": [], "routes": []})
            lent = set(interface["dhcp"]) - set(own["dhcp"])
            for version in lent:
                stop_dhcp(name, version)
            for address in own["addresses"] if lent else []:
                run("ip", "address", "replace", address, "dev", name)
            for gateway in own["gateways"] if lent else []:
                run(
                    *ip_for(gateway),
                    "route",
                    "replace",
                    "default",
                    "via",
                    gateway,
                    "dev",
                    name,
                    "onlink",
                    *table_of(own),
                )
            for address in set(interface["addresses"]) - set(own["addresses"]):
                run("ip", "address", "del", address, "dev", name)
            for gateway in set(interface["gateways"]) - set(own["gateways"]):
                run(*ip_for(gateway), "route", "del", "default", "via", gateway, "dev", name, *table_of(interface))
            for route in interface["routes"]:
                if route not in own["routes"]:
                    run(*ip_for(route[1]), "route", "del", route[0], "via", route[1], "dev", name, *table_of(interface))
        for name, address, lent in addresses():
            if lent and address in wanted.get(name, {"addresses": []})["addresses"]:
                run("ip", "address", "change", address, "dev", name, "valid_lft", "forever", "preferred_lft", "forever")
        # as Proxmox does after a reload: the connections of each SDN zone with a VRF are tracked by its interfaces
        if any(map(table_of, [*wanted.values(), *unwanted.values()])) and Path(FIREWALL).exists():
            run(FIREWALL, "sdn-ct-zones")


def run(*argv: str) -> subprocess.CompletedProcess[str]:
    """Output goes to files, because a dhclient started by ifreload would keep a pipe open forever."""
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        try:
            rc = subprocess.run(
                argv, env=ENVIRONMENT, cwd="/", stdin=subprocess.DEVNULL, stdout=out, stderr=err, check=False
            ).returncode
        except FileNotFoundError as error:
            return subprocess.CompletedProcess(list(argv), 127, "", str(error))
        texts = []
        for file in (out, err):
            file.seek(0)
            texts.append(file.read().decode(errors="replace"))
    return subprocess.CompletedProcess(list(argv), rc, *texts)


def reload(candidate: Path | None) -> str:
    """Runs ifreload, with C(candidate) instead of the file if given. Returns its output. Raises Failed."""
    # ifupdown2 3.0 fails without this directory, which iproute2 no longer has in Debian 13 (addons/vrf.py)
    Path("/etc/iproute2/rt_tables.d").mkdir(parents=True, exist_ok=True)
    command = ["ifreload", "-a"]
    if candidate is not None:
        # slave: unmounts on the machine take effect here too, or a dhclient started here would keep file systems busy
        shell = 'mount --bind "$1" "$2" && shift 2 && exec "$@"'
        prefix = ["unshare", "--mount", "--propagation", "slave", "sh", "-c", shell, "sh"]
        command = [*prefix, str(candidate), str(INTERFACES), *command]
    # a rollback has to succeed, however long it takes
    deadline = time.monotonic() + (30 if candidate else 300)
    while True:
        done = run(*command)
        if done.returncode != BUSY or time.monotonic() > deadline:
            break
        time.sleep(0.5)
    rc, output = without_slaac_errors(done.returncode, done.stdout + done.stderr)
    if rc and candidate is not None:
        errors = [line for line in output.splitlines() if "error" in line] or output.splitlines() or ["no output"]
        raise Failed(
            f"ifreload failed with exit code {done.returncode}: {'; '.join(line.strip() for line in errors[-5:])}"
        )
    return output


def without_slaac_errors(rc: int, output: str) -> tuple[int, str]:
    """Return the exit code and the output of ifupdown2 as they would be if it knew C(inet6 auto)."""
    if not SLAAC_ERROR.search(output):
        return rc, output
    rest = SLAAC_ERROR.sub("", output)
    if rc == 1 and "error:" not in rest.lower():
        return 0, rest
    return rc, rest


def addresses() -> list[tuple[str, str, bool]]:
    """All addresses as (device, CIDR, from DHCP)."""
    links = json.loads(run("ip", "-json", "address", "show").stdout or "[]")
    return [
        (link["ifname"], f"{entry['local']}/{entry['prefixlen']}", bool(entry.get("dynamic")))
        for link in links
        for entry in link.get("addr_info", [])
        if "local" in entry
    ]


def ip_for(address: str) -> list[str]:
    return ["ip", "-6"] if ":" in address else ["ip"]


def table_of(interface: dict[str, Any]) -> list[str]:
    return ["vrf", interface["vrf"]] if interface.get("vrf") else []


def stop_dhcp(name: str, version: int) -> None:
    """Stops the DHCP client, if possible without releasing the address, which may stay in use."""
    if any(Path("/run/dhcpcd").glob(f"{name}*.pid")):
        run("dhcpcd", "--exit", name)
    client = "dhclient6" if version == 6 else "dhclient"
    for path in (f"/run/{client}.{name}.pid", f"/run/{client}-{name}.pid"):
        with contextlib.suppress(OSError, ValueError):
            pid = int(Path(path).read_text())
            if "dhclient" in Path(f"/proc/{pid}/cmdline").read_text():
                os.kill(pid, signal.SIGKILL)


def without_carrier(interfaces: dict[str, Any]) -> list[str]:
    found = []
    for name in interfaces:
        try:
            carrier = Path(f"/sys/class/net/{name}/carrier").read_text().strip()
        except OSError:
            continue
        if carrier == "0":
            found.append(name)
    return found


def write(path: Path, text: str) -> None:
    temporary, path = prepare(path, text)
    temporary.replace(path)


def prepare(path: Path, text: str) -> tuple[Path, Path]:
    """A new file next to C(path) with its mode and owner, synced to disk and ready for the rename."""
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(f".{path.name}.baremetal")
    try:
        with temporary.open("w") as file:
            file.write(text)
            if path.exists():
                shutil.copystat(path, temporary)
                os.chown(temporary, path.stat().st_uid, path.stat().st_gid)
            else:
                temporary.chmod(0o644)
            file.flush()
            os.fsync(file.fileno())
    except OSError as error:
        # OSError only has a file name if opening fails
        error.filename = error.filename or str(path)
        raise
    return temporary, path


def sync(directory: Path) -> None:
    descriptor = os.open(directory, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def main(arguments: list[str]) -> int:
    guard = Guard(Path(arguments[0]))
    if arguments[1] == "apply":
        guard.apply()
    elif arguments[1] == "rollback":
        guard.rollback("it was not confirmed in time")
    else:
        return 2
    return 0


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))
