"""Starts a container in the foreground: `python3 -m pvestandin.lxc_start VMID`, by the unit pve-container@VMID.

systemd has made namespaces for its mounts and its network.
"""

from __future__ import annotations

import re
import secrets
import shutil
import subprocess
import sys
from pathlib import Path

from . import containers, devices, guests, paths, programs, pvefiles
from .devices import Config

_OF_NODE = ("nsenter", "--net=/proc/1/ns/net", "ip", "link")
SOURCES = "etc/apt/sources.list.d/debian.sources"


def _mount(vmid: str) -> Path:
    home = containers.home(vmid)
    layers = f"lowerdir={containers.IMAGE},upperdir={home}/upper,workdir={home}/work"
    programs.run(["mount", "-t", "overlay", "overlay", home / "root", "-o", layers], check=True)
    return home / "root"


def _bridge(network: dict[str, str]) -> str | None:
    """The kernel of a rack has no VLANs on bridges. What Proxmox VE makes for other bridges has to be there: vmbr0v30."""
    bridge = network.get("bridge")
    # SDN creates no interfaces here
    if f"vnet: {bridge}" in (pvefiles.read("sdn/vnets.cfg") or "").splitlines():
        return None
    if bridge and "tag" in network:
        bridge += f"v{network['tag']}"
        if programs.run([*_OF_NODE, "show", bridge], check=False, capture_output=True).returncode:
            return None
    return bridge


def plug(vmid: str, config: Config) -> str:
    """Connect the container to the bridges of the node. Returns its /etc/network/interfaces."""
    lines = ["auto lo", "iface lo inet loopback"]
    for slot in sorted(key for key in config if re.fullmatch(r"net\d+", key)):
        network = devices.parse(str(config[slot]))[1]
        name, port = network["name"], f"veth{vmid}i{slot[3:]}"
        # a cable of the last run can still be there
        programs.run([*_OF_NODE, "delete", port], check=False, stderr=subprocess.DEVNULL)
        # a bridge takes the lowest address of its ports, which must not be this one
        peer = f"name {port} address fe{network['hwaddr'][2:]} netns 1"
        programs.run(f"ip link add {name} address {network['hwaddr']} type veth peer {peer}".split(), check=True)
        if bridge := _bridge(network):
            programs.run([*_OF_NODE, "set", port, "alias", bridge, "master", bridge, "up"], check=True)
        lines += ["", f"auto {name}"]
        for family, address, gateway in (("inet", "ip", "gw"), ("inet6", "ip6", "gw6")):
            if "/" in network.get(address, ""):
                lines += [f"iface {name} {family} static", f"\taddress {network[address]}"]
                lines += [f"\tgateway {network[gateway]}"] if gateway in network else []
    return "\n".join([*lines, ""])


def _name(root: Path, name: str) -> None:
    (root / "etc/hostname").write_text(f"{name}\n")
    (root / "etc/hosts").write_text(f"127.0.0.1 localhost\n127.0.1.1 {name}\n::1 localhost\n")


def _make_unique(root: Path, keys: Path) -> None:
    command = ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", root / containers.HOST_KEY]
    programs.run(command, check=True)
    (root / "etc/machine-id").write_text(f"{secrets.token_hex(16)}\n")
    # ct_modify_file in PVE/LXC/Setup/Base.pm
    (root / "root/.ssh/authorized_keys").write_text(f"# --- BEGIN PVE ---\n{keys.read_text()}# --- END PVE ---\n")
    # a rack has its own Debian mirror
    shutil.copyfile(f"/{SOURCES}", root / SOURCES)


def main(vmid: str) -> None:
    """Becomes systemd-nspawn."""
    config = guests.read(paths.node_name(), vmid, "lxc").current
    root = _mount(vmid)
    # systemd-nspawn would find systemd without it
    if programs.run(["chroot", root, "test", "/sbin/init", "-ef", "/lib/systemd/systemd"], check=False).returncode:
        sys.exit('Failed to exec "/sbin/init"')
    if not (root / containers.HOST_KEY).exists():
        _make_unique(root, containers.home(vmid) / containers.KEYS)
    _name(root, config["hostname"])
    # Proxmox always writes this file (PVE/LXC/Setup/Base.pm). A rack has no name server to put in it.
    (root / "etc/resolv.conf").touch()
    (root / "etc/network/interfaces").write_text(plug(vmid, config))
    command = [
        *("systemd-nspawn", "--quiet", "--boot", "--settings=no", "--register=no", "--keep-unit"),
        *("--link-journal=no", "--resolv-conf=off", "--timezone=off", "--console=read-only", "--suppress-sync=yes"),
        *("--network-namespace-path=/proc/self/ns/net", "--capability=CAP_NET_ADMIN"),
        *(f"--directory={root}", f"--machine=ct{vmid}", f"--hostname={config['hostname']}"),
    ]
    programs.become(command)


if __name__ == "__main__":
    main(sys.argv[1])
