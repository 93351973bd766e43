"""One rack: brought up, looked at, disturbed, taken down."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import subprocess
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from pve_rehearsal.rack import backend as backends
from pve_rehearsal.rack import (
    cgroup,
    disks,
    faults,
    host,
    inventory,
    kernel,
    machine,
    network,
    processes,
    provision,
    proxy,
    real_repository,
    repository,
    state,
)
from pve_rehearsal.rack.backend import Backend
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.model import Node, Spec
from pve_rehearsal.rack.upstream import Upstream


def _quiet(text: str) -> None:
    """Progress that nobody asked for."""


class Rack:
    """A rack by name, whatever state it is in.

    `Rack.bring_up(spec)` makes it or completes it; `with Rack.running(spec) as rack:` also takes it down.
    Methods raise RackError with a sentence for a person.
    """

    def __init__(self, name: str) -> None:
        self.name = name
        self.directory = state.racks_dir() / name

    # What exists

    @classmethod
    def names(cls) -> list[str]:
        if not state.racks_dir().is_dir():
            return []
        return sorted(path.name for path in state.racks_dir().iterdir() if path.is_dir())

    @classmethod
    def find(cls, name: str | None = None) -> Rack:
        """The rack of that name, of $RACK_NAME, or the only one there is."""
        names = cls.names()
        name = name or os.environ.get("RACK_NAME")
        if name is None and len(names) == 1:
            name = names[0]
        if name is None:
            raise RackError(
                f"there are several racks ({', '.join(names)}); name one"
                if names
                else "there is no rack; `rack up SPEC`"
            )
        if name not in names:
            raise RackError(f"there is no rack {name!r}; there are: {', '.join(names) or 'none'}")
        return cls(name)

    @property
    def spec(self) -> Spec:
        try:
            return Spec.from_dict(json.loads((self.directory / "spec.json").read_text()))
        except FileNotFoundError:
            raise RackError(
                f"rack {self.name} was never brought up completely; `rack up SPEC` or `rack down`"
            ) from None

    @property
    def backend(self) -> Backend:
        return backends.make(self.directory, self.spec)

    def check_network(self) -> Path:
        """The network namespace, for nsenter."""
        if not network.is_up(self.directory):
            raise RackError(f"rack {self.name} has no running network; `rack up SPEC` starts it")
        return network.handle(self.directory)

    # Up and down

    @classmethod
    @contextlib.contextmanager
    def running(cls, spec: Spec, say: Callable[[str], None] = _quiet) -> Iterator[Rack]:
        """A fresh rack: one of that name that a killed test left goes first."""
        cls(spec.name).down()
        try:
            yield cls.bring_up(spec, say)
        finally:
            cls(spec.name).down()

    @classmethod
    def bring_up(cls, spec: Spec, say: Callable[[str], None] = _quiet) -> Rack:
        """Make everything in `spec` run; what runs already is left alone."""
        real_repository.check(spec, has_ceph=inventory.for_ceph(spec))
        host.check_root()
        rack = cls(spec.name)
        backend = backends.make(rack.directory, spec)
        backend.check_host()
        with state.locked(f"rack-{spec.name}"):
            rack._adopt(spec)
            mirrors = host.find_mirrors()
            missing = [node for node in spec.nodes if not backend.is_built(node)]
            state.state_dir().mkdir(parents=True, exist_ok=True)
            host.check_space(state.state_dir(), len(missing), not backend.image_exists(mirrors))
            image = backend.ensure_image(mirrors, say)
            rack._write_spec(spec)
            rack._provision(spec, missing, image, mirrors)
            rack._start_switch()
            rack._start_proxy(spec, mirrors, say)
            installed = [node for node in spec.nodes if not node.bare]
            for node in installed:
                rack._start_machine(node)
            for node in installed:
                rack.wait_for_ssh(node.name)
        return rack

    def down(self) -> None:
        """Remove every trace of the rack, in whatever state it is; cached images and packages stay."""
        host.check_root()
        with state.locked(f"rack-{self.name}"):
            self.stop()
            self._unmount()
            if self.directory.exists():
                state.remove_tree(self.directory)

    def stop(self) -> None:
        """Cut the power of the machines and the switch. Their files stay."""
        self._close_ssh_masters()
        processes.kill_all(self.directory)
        cgroup.remove_all(self.directory)
        disks.detach(self.directory)

    def make_directory(self, spec: Spec) -> None:
        """With RACK_IN_MEMORY=1, a new rack of containers has its machines and their guests on tmpfs."""
        state.private_dir(self.directory)
        if spec.backend != "container" or os.environ.get("RACK_IN_MEMORY") != "1":
            return
        for place in (self.directory / "nodes", self.directory / machine.CONTAINERS):
            if not place.exists():
                place.mkdir()
                # The machines take this size for that of their disk. Only what they write takes memory.
                kernel.mount("tmpfs", str(place), "tmpfs", 0, "mode=755,size=100g")

    def _adopt(self, spec: Spec) -> None:
        """A rack may grow; anything else that differs needs a new one."""
        if not (self.directory / "spec.json").exists():
            return
        current = self.spec
        before, after = ((item.release, item.backend, item.networks) for item in (current, spec))
        if before != after:
            raise RackError(
                f"rack {self.name} exists with another release or backend or other networks; `rack down {self.name}` first, "
                "or give this one a name of its own (--name)"
            )
        if spec.nodes[: len(current.nodes)] != current.nodes:
            raise RackError(
                f"rack {self.name} exists with other nodes ({', '.join(node.name for node in current.nodes)}); "
                f"nodes can be added at the end, anything else needs `rack down {self.name}` first"
            )

    def _write_spec(self, spec: Spec) -> None:
        self.make_directory(spec)
        state.write_json(self.directory / "spec.json", spec.to_dict())

    def _provision(self, spec: Spec, nodes: list[Node], image: Path, mirrors: host.Mirrors) -> None:
        processes.kill_all(self.directory, {processes.HELPER})
        key = provision.make_key(self.directory, self.directory / "id_ed25519", f"rack {self.name}")
        password = provision.hash_password(provision.make_password(self.directory / "password"))

        backend = backends.make(self.directory, spec)

        def build(node: Node) -> None:
            backend.build(image, node, key, password, bool(mirrors.security))

        with ThreadPoolExecutor(max_workers=4) as pool:
            list(pool.map(build, nodes))
        self.trust()
        state.private_dir(self.directory / "cp")

    def _start_switch(self) -> None:
        if network.is_up(self.directory):
            self.backend.grow_switch()
            return
        # Machines of a dead switch hang on cables that no longer exist.
        processes.kill_all(self.directory)
        cgroup.remove_all(self.directory)
        log = self.directory / "switch.log"
        processes.spawn(self.directory, "switch", [str(self.directory)], log)
        processes.wait_until(
            lambda: network.is_up(self.directory), 20, f"the network of rack {self.name} is up", f"see {log}"
        )

    def _start_proxy(self, spec: Spec, mirrors: host.Mirrors, say: Callable[[str], None]) -> None:
        archives = {"debian": mirrors.debian}
        if mirrors.security:
            archives["debian-security"] = mirrors.security
        real = real_repository.url()
        directories: list[Path] = []
        if real:
            archives["proxmox"] = real
        else:
            releases = [spec.proxmox_release, *repository.LATER.get(spec.proxmox_release, ())]
            found = [repository.ensure(self.directory, release, state.cache_dir(), say) for release in releases]
            directories = [directory for directory in found if directory]
        config = {
            "namespace": str(network.handle(self.directory)),
            "address": spec.management.gateway,
            "port": proxy.PORT,
            "release": spec.release,
            "cache": str(state.cache_dir() / "apt"),
            "archives": archives,
            "repositories": [str(directory) for directory in directories],
        }
        path = self.directory / "proxy.json"
        changed = not path.exists() or json.loads(path.read_text()) != config
        if changed and path.exists():
            # The machines may know another repository, which was built later
            signer = repository.Signer(state.cache_dir() / repository.KEY_DIRECTORY)
            for directory in directories:
                repository.renew(directory, signer)
        if changed:
            processes.kill_all(self.directory, {"proxy"})
            state.write_json(path, config)
        if "proxy" not in processes.find(self.directory).values():
            processes.spawn(self.directory, "proxy", [str(path)], self.directory / "proxy.log")
        processes.wait_until(
            lambda: self._answers(
                spec.management.gateway, proxy.PORT, b"GET /health HTTP/1.0\r\n\r\n", b"HTTP/1.1 200"
            ),
            20,
            f"the apt proxy of rack {self.name} answers",
            f"see {self.directory / 'proxy.log'}",
        )
        known = {"keyring_sha256": self._keyring(spec, real, directories), "stand_in": not real}
        state.write_json(self.directory / "proxmox.json", known)

    def _keyring(self, spec: Spec, real: str, directories: Sequence[Path]) -> str | None:
        if directories:
            content = (directories[0] / repository.KEYRING).read_bytes()
        elif real:
            upstream = Upstream(state.cache_dir() / "apt", {"proxmox": real})
            try:
                content = upstream.get(f"/proxmox/{proxy.real_keyring(spec.release)}").read_bytes()
            finally:
                upstream.acquirer.close()
        else:
            return None
        return hashlib.sha256(content).hexdigest()

    def _start_machine(self, node: Node) -> None:
        if machine.role(node.name) in processes.find(self.directory).values():
            return
        self.backend.before_start(node)
        processes.spawn(
            self.directory,
            machine.role(node.name),
            [str(self.directory), node.name],
            machine.node_dir(self.directory, node.name) / "console.log",
        )

    def _close_ssh_masters(self) -> None:
        for path in (self.directory / "cp").glob("*"):
            subprocess.run(
                ["ssh", "-O", "exit", "-S", str(path), "any"],
                capture_output=True,
                stdin=subprocess.DEVNULL,
                check=False,
            )

    def _unmount(self) -> None:
        for line in reversed(Path("/proc/self/mountinfo").read_text().splitlines()):
            target = line.split()[4].replace("\\040", " ")
            if Path(target).is_relative_to(self.directory):
                subprocess.run(["umount", "--lazy", target], check=True)

    # Machines

    def leader(self, node: str) -> int | None:
        """PID, as the host sees it, of what lives as long as one boot: the machine's init, or its QEMU."""
        return self.backend.leader(self.spec.node(node))

    def _living(self, node: str) -> int:
        leader = self.leader(node)
        if leader is None:
            raise RackError(f"node {node} of rack {self.name} is off; `rack start {node}` switches it on")
        return leader

    def _answers(self, address: str, port: int, question: bytes, answer: bytes, seconds: float = 2) -> bool:
        if not network.is_up(self.directory):
            return False
        try:
            with kernel.connect_in(network.handle(self.directory), address, port, 2) as connection:
                connection.settimeout(seconds)
                connection.sendall(question)
                return connection.recv(64).startswith(answer)
        except OSError:
            return False

    def ssh_answers(self, node: str, seconds: float = 2) -> bool:
        """`seconds`: for the greeting, once the connection is accepted."""
        return self._answers(self.spec.node(node).address, 22, b"", b"SSH-", seconds)

    def wait_for_ssh(self, node: str, timeout: float | None = None) -> None:
        timeout = timeout or self.backend.boot_seconds
        log = machine.node_dir(self.directory, node) / "console.log"

        def answers() -> bool:
            if machine.role(node) not in processes.find(self.directory).values():
                lines = log.read_text(errors="replace").splitlines()[-3:] if log.exists() else []
                raise RackError(f"node {node} went off while booting ({' / '.join(lines)}); see {log}")
            # Each attempt that is given up leaves a busy machine one more process to start
            return self.ssh_answers(node, timeout / 10)

        processes.wait_until(answers, timeout, f"node {node} answers on ssh", f"see {log}")

    def enter_command(self, node: str, command: Sequence[str]) -> list[str]:
        leader = self._living(node)
        return self.backend.enter_command(self.spec.node(node), leader, command)

    def exec(
        self, node: str, command: Sequence[str], check: bool = False, **options: Any
    ) -> subprocess.CompletedProcess[Any]:
        """Run a command in the machine without its network; options as for subprocess.run."""
        return subprocess.run(self.enter_command(node, command), check=check, **options)

    def ssh_command(self, node: str, command: Sequence[str] = ()) -> list[str]:
        """`node` can also be the address of a container, whose host key nobody knows."""
        container = "." in node
        address = node if container else self.spec.node(node).address
        trust = ("-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null", "-oLogLevel=ERROR")
        return [
            *("ssh", *(trust if container else ()), *inventory.ssh_options(self.directory)),
            *("-i", str(self.directory / "id_ed25519"), f"root@{address}"),
            *command,
        ]

    def reboot(self, node: str, wait: bool = True) -> None:
        before = self._living(node)
        self.exec(node, ["systemctl", "--no-block", "reboot"], check=True)
        if wait:
            processes.wait_until(
                lambda: self.leader(node) not in (before, None),
                self.backend.boot_seconds,
                f"node {node} boots again",
            )
            self.wait_for_ssh(node)

    def cut(self, node: str) -> None:
        """Power off without a word: peers hear nothing, everything in the machine is gone, its files stay."""
        self.backend.cut(self.spec.node(node))

    def replace(self, *nodes: str) -> None:
        """New machines in the place of dead ones, with nothing on their disks. The other machines stay."""
        for node in nodes:
            state.remove_tree(self._pull_disks(node))
        machine.drop_containers(self.directory, nodes)
        self._close_ssh_masters()
        self.bring_up(self.spec)

    def reinstall(self, node: str) -> str:
        """Give a machine a new boot disk with a fresh system, and start it. Its other disks and the other machines stay.

        known_hosts keeps the old host key, as that of a user would. Returns the fingerprint of the new one.
        """
        spec, item = self.spec, self.spec.node(node)
        self.check_network()
        known = (self.directory / "known_hosts").read_text()
        for path in self._pull_disks(node).iterdir():
            if path.is_dir() and not path.is_symlink():
                if path.name != disks.DIRECTORY:
                    state.remove_tree(path)
            else:
                path.unlink()
        machine.drop_containers(self.directory, [node])
        self._close_ssh_masters()
        mirrors = host.find_mirrors()
        self._provision(spec, [item], self.backend.ensure_image(mirrors, _quiet), mirrors)
        state.write_atomically(self.directory / "known_hosts", known)
        self.start(node, wait=not item.bare)
        return provision.fingerprint(self.backend.host_key(item))

    def trust(self) -> None:
        """Put the present host keys of all machines into known_hosts. A bare one keeps what its installer reported."""
        lines = []
        for node in self.spec.nodes:
            key = self.trusted_key(node.name) if node.bare else self.backend.host_key(node)
            if key:
                lines.append(f"{node.address} {key}\n")
        state.write_atomically(self.directory / "known_hosts", "".join(lines))

    def trusted_key(self, node: str) -> str | None:
        """`TYPE KEY` of the machine in known_hosts."""
        file = self.directory / "known_hosts"
        if not file.exists():
            return None
        for line in file.read_text().splitlines():
            address, _space, key = line.partition(" ")
            if address == self.spec.node(node).address:
                return key
        return None

    def _pull_disks(self, node: str) -> Path:
        """Turn a machine off and release its disks. Returns its directory."""
        if self.leader(node) is not None:
            self.cut(node)
        directory = machine.node_dir(self.directory, node)
        disks.detach(directory)
        return directory

    def start(self, node: str, wait: bool = True) -> None:
        item = self.spec.node(node)
        self.check_network()
        self._start_machine(item)
        if wait:
            self.wait_for_ssh(node)

    def set_port(self, node: str, interface: str, **values: Any) -> None:
        """Change the switch's port of a NIC: up (bool), native (VLAN), tagged (list of VLANs, None: all), mtu, lag (None: in
        no LACP group), swap (NODE/INTERFACE: the port to exchange cables with).
        """
        self.backend.set_port(self.spec.node(node), interface, values)

    def ports(self) -> dict[str, Any]:
        """The switch's ports, {NODE/INTERFACE: settings, addresses learned, frames dropped by reason, LACP}."""
        self.check_network()
        return self.backend.ports()

    # Faults

    def read(self, node: str, path: str) -> str | None:
        """Text of a file of the machine, also when it is off (on its disk); None when there is none."""
        return self.backend.read(self.spec.node(node), path)

    def fault(self, node: str, action: str, match: str, **options: Any) -> None:
        """Arm a fault: action status, drop, drop-after, delay or task-fail; options as for faults.rule."""
        rule = faults.rule(action, match, **options)
        self._living(node)
        self.backend.edit_faults(self.spec.node(node), rule)

    def faults(self, node: str) -> list[dict[str, Any]]:
        self._living(node)
        return json.loads(self.read(node, faults.FILE) or "[]")

    def clear_faults(self, node: str) -> None:
        self._living(node)
        self.backend.edit_faults(self.spec.node(node), None)

    def hold_lock(self, node: str, name: str) -> None:
        """Take a cluster lock as a process on another node would; it expires by itself as the real one does."""
        result = self.exec(node, ["mkdir", faults.lock_path(name)], capture_output=True, text=True)
        if result.returncode != 0:
            raise RackError(f"node {node}: the lock cannot be taken: {result.stderr.strip()}")

    def release_lock(self, node: str, name: str) -> None:
        result = self.exec(node, ["rmdir", faults.lock_path(name)], capture_output=True, text=True)
        if result.returncode != 0:
            raise RackError(f"node {node}: the lock cannot be released: {result.stderr.strip()}")

    # What others want to know

    def requests(self, node: str, since: float = 0) -> list[dict[str, Any]]:
        """Calls that the node's stand-in has answered since a time (seconds of the epoch); also when it is off."""
        log = self.read(node, "var/log/pve-standin/requests.jsonl") or ""
        calls = [json.loads(line) for line in log.splitlines() if line.endswith("}")]
        return [call for call in calls if call["ts"] >= since]

    def status(self) -> dict[str, Any]:
        roles = set(processes.find(self.directory).values())
        try:
            spec = self.spec
        except RackError:
            return {"name": self.name, "state": "half up", "nodes": {}}
        nodes = {}
        for node in spec.nodes:
            running = self.leader(node.name) is not None
            ssh = running and self.ssh_answers(node.name)
            nodes[node.name] = {"state": "up" if ssh else "booting" if running else "off", "address": node.address}
        complete = {"switch", "proxy"} <= roles
        return {
            "name": self.name,
            "release": spec.release,
            "state": "up" if complete else "half up",
            "directory": str(self.directory),
            "proxy": provision.proxy_url(spec),
            "nodes": nodes,
        }

    def inventory(self) -> dict[str, Any]:
        spec = self.spec
        try:
            proxmox = json.loads((self.directory / "proxmox.json").read_text())
        except FileNotFoundError:
            raise RackError(f"rack {self.name} is half up; `rack up SPEC` completes it") from None
        return inventory.build(self.directory, spec, provision.proxy_url(spec), **proxmox)
