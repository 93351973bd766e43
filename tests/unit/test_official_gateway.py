"""The gateway of `make official`, with real dnsmasq and slirp4netns. Namespaces play the host, the rack and a machine.

As a program, in new network and mount namespaces that have no way out, this file prints what the machine has fetched.
"""

from __future__ import annotations

import contextlib
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from official import gateway, machines
from pve_rehearsal.rack import network, processes, state
from pve_rehearsal.rack.rack import Rack

SERVER = "192.0.2.80"
FETCH = "import urllib.request; print(urllib.request.urlopen('http://mirror.example:8000/file', timeout=20).read().decode())"


@pytest.mark.system
def test_machine_resolves_a_name_and_reaches_a_server_of_the_outside(tmp_path: Path) -> None:
    command = ["unshare", "--net", "--mount", sys.executable, __file__]
    environment = {**os.environ, "RACK_STATE": str(tmp_path), "no_proxy": "*", "RES_OPTIONS": "timeout:5"}
    done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stderr
    assert "a package" in done.stdout


def shell(script: str, namespace: int | None = None) -> None:
    enter = ["nsenter", f"--target={namespace}", "--net"] if namespace else []
    subprocess.run([*enter, "sh", "-ec", script], check=True)


@contextlib.contextmanager
def new_namespace() -> Iterator[int]:
    """Yield the ID of a process in it."""
    command = ["unshare", "--net", "sh", "-c", "echo; exec cat"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        holder.stdout.readline()
        yield holder.pid


def fetch_from_machine(rack: Rack, switch: int, machine: int) -> None:
    network.handle(rack.directory).symlink_to(f"/proc/{switch}/ns/net")
    shell(f"ip link add br0 type veth peer name ens18 netns {machine}", switch)
    shell("ip address add 10.99.0.1/24 dev br0; ip link set br0 up", switch)
    shell("ip address add 10.99.0.11/24 dev ens18; ip link set ens18 up; ip route add default via 10.99.0.1", machine)
    Path("of-machine").write_text("nameserver 10.99.0.1\n")
    script = f'mount --bind of-machine /etc/resolv.conf; {sys.executable} -c "{FETCH}"'
    with (
        gateway.uplink(rack, rack.directory / "uplink.log"),
        gateway.inside(rack),
        gateway.dhcp_server(rack, rack.directory, dns=True),
    ):
        subprocess.run(
            ["nsenter", f"--target={machine}", "--net", "unshare", "--mount", "sh", "-ec", script], check=True
        )


def main() -> None:
    rack = Rack(machines.RACK)
    rack.directory.mkdir(parents=True)
    state.write_json(rack.directory / "spec.json", machines.build_spec(stand_in=False, kvm=True).to_dict())
    Path("file").write_text("a package")
    # Like systemd-resolved, the host's name server only listens on the loopback interface
    Path("of-host").write_text("nameserver 127.0.0.53\n")
    shell(f"ip link set lo up; ip address add {SERVER}/32 dev lo; mount --bind of-host /etc/resolv.conf")
    name_server = ["dnsmasq", "--keep-in-foreground", "--conf-file=", "--no-resolv", "--pid-file=", "--local=/example/"]
    with (
        gateway.running(rack, [*name_server, f"--host-record=mirror.example,{SERVER}"]),
        gateway.running(rack, [sys.executable, "-m", "http.server", "--bind", SERVER]),
        new_namespace() as switch,
        new_namespace() as machine,
    ):
        processes.wait_until(lambda: ":8000 " in subprocess.getoutput("ss -ltn"), 60, "the web server listens")
        fetch_from_machine(rack, switch, machine)


if __name__ == "__main__":
    main()
