# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import datetime
import json
import os
import secrets
import socket
import subprocess
import sys
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from types import ModuleType
from typing import Any
from urllib.parse import urlsplit

from ansible.errors import AnsibleActionFail
from ansible.module_utils.common.validation import check_type_dict
from ansible.plugins.action import ActionBase

from ..module_utils.core.errors import ProxmoxError
from ..module_utils.core.findings import Finding
from ..module_utils.core.parsers import tidied
from ..module_utils.hardware.serials import is_distinctive
from ..module_utils.machine.files import write
from ..plugin_utils.install import abilities, boot_server, controller, dhcp, iso, methods
from ..plugin_utils.install import server as install_server
from ..plugin_utils.install.answer import answer, dhcp_vlan, problems
from ..plugin_utils.install.images import PRODUCTS, Product
from ..plugin_utils.inventory.forms import converted
from ..plugin_utils.inventory.raw import plain
from ..plugin_utils.inventory.specs import meaning
from ..plugin_utils.inventory.values import SPECS

SPEC = {
    "host": {"type": "str", "required": True},
    "directory": {"type": "path", "required": True},
    "variables": {"type": "dict", "default": {}},
    "image": {"type": "path"},
    "product": {"type": "str", "choices": list(PRODUCTS), "default": "pve"},
    "address": {"type": "str"},
    "port": {"type": "int", "default": 8443},
    "boot_port": {"type": "int", "default": 8480},
    "ipxe": {"type": "path", "default": "/usr/lib/ipxe/snponly.efi"},
    "dhcp_server": {"type": "str", "choices": list(dhcp.SERVERS), "default": "dnsmasq"},
    "state": {"type": "str", "choices": ["present", "withdrawn", "absent"], "default": "present"},
}
YEARS = 10
# The files of a machine that only count while its answer is offered, and those that the next run needs
_PASSING, _LASTING = ("json", "seen", "failed"), ("asked", "report")


class ActionModule(ActionBase):
    """Runs on the controller, without connecting to any machine."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        _result, given = self.validate_argument_spec(SPEC)
        # Ansible wraps even numbers
        given = plain(given)
        directory = _state_directory(given["directory"], given["host"])
        try:
            result |= _preview(directory, given) if self._task.check_mode else _apply(directory, given)
        except OSError as error:
            raise AnsibleActionFail(f"{error.filename or directory}: {error.strerror}.") from error
        except ProxmoxError as error:
            raise AnsibleActionFail(str(error)) from error
        if "url" in result and _method(given).over_network:
            result["dhcp"] = _dhcp_lines(given, result["url"])
        return result | {"changed": False}


def _apply(directory: Path, given: Mapping[str, Any]) -> dict[str, Any]:
    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    with install_server.locked(directory):
        if given["state"] == "present":
            return {"url": _offer(directory, given)}
        for kind in (*_PASSING, *_LASTING) if given["state"] == "absent" else _PASSING:
            (directory / f"{given['host']}.{kind}").unlink(missing_ok=True)
    return {}


def _preview(directory: Path, given: Mapping[str, Any]) -> dict[str, Any]:
    if given["state"] != "present":
        return {}
    if given["image"] and not Path(given["image"]).exists():
        # An earlier task may download it
        return {"warnings": [f"{PRODUCTS[given['product']].iso}: there is no file {given['image']} on the controller."]}
    return {"url": _offer(directory, given, check_mode=True)}


def _state_directory(directory: str, host: str) -> Path:
    """The files of a host are named after it, and have to stay in this directory."""
    if not directory.strip():
        raise AnsibleActionFail("directory: expected a path, found an empty string.")
    if not host.strip() or host.startswith((".", "-")) or "/" in host or not host.isprintable():
        raise AnsibleActionFail(f"host: expected the inventory name of a machine, found {host!r}.")
    return Path(directory)


def _offer(directory: Path, given: Mapping[str, Any], check_mode: bool = False) -> str:
    host, product = given["host"], PRODUCTS[given["product"]]
    variables = _checked(host, given["variables"], product)
    method = _method(given)
    # pve_install_media is a copy of the prepared image
    source = Path(given["image"] or directory / product.image)
    image = iso.read(source) if source.is_file() else None
    _refuse(host, _file_problems(image, given, variables))
    address = given["address"] or _own_address(variables["pve_host_address"])
    ports = {"pve_install_port": given["port"]}
    if method.over_network:
        ports["pve_install_boot_port"] = given["boot_port"]
    _refuse(host, controller.problems(address, ports))
    _refuse(host, abilities.ipv6_problems(image, product, address))
    url = f"https://{controller.in_url(address)}:{given['port']}"
    if check_mode:
        return url
    if not install_server.running(directory):
        # The answers of a killed run: their machines may have a system by now
        for file in (*directory.glob("*.json"), *directory.glob("*.read"), directory / "strangers"):
            file.unlink(missing_ok=True)
    _make_identity(directory)
    if given["image"]:
        _refuse(host, _other_images(directory, given, dhcp_vlan(variables)))
        _prepare(source, directory, url, product, method, dhcp_vlan(variables))
    for kind in ("seen", "failed", *_LASTING):
        (directory / f"{host}.{kind}").unlink(missing_ok=True)
    machine = _machine(given, variables) | {"url": url, "silent_causes": list(abilities.silent_causes(image, product))}
    write(directory / f"{host}.json", json.dumps(machine), 0o600)
    if not install_server.running(directory):
        _start(install_server, directory, given["port"], url, "pve_install_port")
    if method.over_network:
        _serve_network(directory, given, url)
    return url


def _method(given: Mapping[str, Any]) -> methods.Method:
    return methods.chosen(given["variables"].get("pve_install_method"))


def _machine(given: Mapping[str, Any], variables: Mapping[str, Any]) -> dict[str, Any]:
    """What the servers know about it."""
    method = _method(given)
    # YAML reads some as numbers
    serial = str(variables.get("pve_install_serial") or "").strip()
    return {
        "serial": serial,
        "distinctive": is_distinctive(serial),
        "mac": str(variables.get("pve_install_mac") or "").lower(),
        "product": given["product"],
        "image": given["image"],
        "method": method.name,
        "vlan": dhcp_vlan(variables),
        "answer": answer(variables),
        "secret": secrets.token_urlsafe(32),
        "ticket": secrets.token_hex(16) if method.over_network else None,
    }


def _file_problems(
    image: iso.Contents | None, given: Mapping[str, Any], variables: Mapping[str, Any]
) -> Iterator[Finding]:
    product, method = PRODUCTS[given["product"]], _method(given)
    if not given["image"] and method is not methods.MEDIA:
        yield Finding(product.iso, f"required with the method {method.name}")
    elif image:
        unfit = list(iso.problems(image, product, variables.get("pve_install_answer") or {}))
        yield from unfit or abilities.problems(image, product, variables)
    elif given["image"]:
        yield Finding(product.iso, f"there is no file {given['image']} on the controller")
    if method is methods.HTTP and not Path(given["ipxe"]).is_file():
        problem = f"there is no file {given['ipxe']} on the controller"
        yield Finding("pve_install_ipxe", problem, "Install the package ipxe")


def _other_images(directory: Path, given: Mapping[str, Any], vlan: int | None) -> Iterator[Finding]:
    """There is one prepared image for each product, and another machine may be reading it."""
    for name, other in install_server.Machines(directory):
        shared = name != given["host"] and other.get("product") == given["product"]
        if shared and other["image"] not in (None, given["image"]):
            problem = f"{name} is being installed from {other['image']}"
            yield Finding(PRODUCTS[given["product"]].iso, problem, "Run the playbook again when it is done")
            return
        # over the network, the tag is not in the image
        if shared and not (_method(given).over_network or other.get("ticket")) and other.get("vlan") != vlan:
            problem = f"{name} is being installed from an image with another VLAN tag"
            yield Finding(abilities.DHCP_VLAN, problem, "Run the playbook again when it is done")
            return


def _serve_network(directory: Path, given: Mapping[str, Any], url: str) -> None:
    if Path(given["ipxe"]).is_file():
        write(directory / boot_server.LOADER, Path(given["ipxe"]).read_bytes())
    write(directory / "dhcp.conf", _dhcp_lines(given, url))
    if not install_server.running(directory, boot_server.RUNNING):
        _start(boot_server, directory, given["boot_port"], url, "pve_install_boot_port")


def _dhcp_lines(given: Mapping[str, Any], url: str) -> str:
    address = controller.in_url(str(urlsplit(url).hostname))
    return dhcp.lines(given["dhcp_server"], f"http://{address}:{given['boot_port']}")


def _refuse(host: str, findings: Iterable[Finding]) -> None:
    if errors := [f"{host}: {one}" for one in findings if not one.warning]:
        raise AnsibleActionFail("\n".join(errors))


def _checked(host: str, given: Mapping[str, Any], product: Product) -> dict[str, Any]:
    """The role may run without the validation, and Ansible accepts text for its lists and dictionaries."""
    variables = dict(given)
    for name in ("pve_install_disks", "pve_install_ssh_keys", "pve_install_mac", "pve_install_answer", "pve_networks"):
        if variables.get(name) and isinstance(variables[name], str):
            option = SPECS.options[name]
            try:
                value = tidied(option, converted(name, option, variables[name]))
                variables[name] = check_type_dict(value) if option["type"] == "dict" else value
            except (TypeError, ValueError):
                raise AnsibleActionFail(f"{host}: {name}: expected {meaning(option)}.") from None
    _refuse(host, problems(variables, product))
    return variables


def _own_address(other: str) -> str:
    """The address of this machine in the direction of another."""
    family, _kind, _protocol, _name, target = socket.getaddrinfo(other, 9, type=socket.SOCK_DGRAM)[0]
    with socket.socket(family, socket.SOCK_DGRAM) as probe:
        # sends nothing
        probe.connect(target)
        return str(probe.getsockname()[0])


def _make_identity(directory: Path) -> None:
    """Secret and certificate. They stay, because the image has them."""
    if not (directory / "secret").exists():
        write(directory / "secret", secrets.token_urlsafe(32), 0o600)
    if (directory / "server.pem").exists():
        return
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec

    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "installation")])
    now = datetime.datetime.now(datetime.UTC)
    certificate = (
        x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number())
        .not_valid_before(now - datetime.timedelta(days=1))
        .not_valid_after(now + datetime.timedelta(days=365 * YEARS))
        .sign(key, hashes.SHA256())
    )
    private = key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    text = certificate.public_bytes(serialization.Encoding.PEM) + private
    write(directory / "server.pem", text.decode(), 0o600)


def _prepare(
    image: Path, directory: Path, url: str, product: Product, method: methods.Method, vlan: int | None
) -> None:
    """Adds to the image where the installer gets its answer."""
    secret = (directory / "secret").read_text()
    if method.over_network:
        secret = install_server.network_secret(secret)
    server = {"url": f"{url}/{secret}/answer", "cert_fingerprint": install_server.fingerprint(directory)}
    settings = {"mode": "http", "http": server}
    if method.over_network:
        iso.split(image, settings, boot_server.files_of(directory, product.name))
    else:
        write(directory / product.url, f"{url}/{secret}/{product.image}", 0o600)
        # older installers refuse the key
        tag = {"vlan_id": vlan} if vlan else {}
        iso.prepare(image, {**settings, **tag}, directory / product.image, directory / product.digest)


def _start(program: ModuleType, directory: Path, port: int, url: str, variable: str) -> None:
    """The server ends with this run, whose process is the parent of this one."""
    collections = Path(program.__file__).parents[program.__name__.count(".")]
    command = [sys.executable, "-P", "-m", program.__name__, str(directory), str(port), url, str(os.getppid())]
    with (directory / "server.log").open("w+") as log:
        server = subprocess.Popen(
            command,
            env={**os.environ, "PYTHONPATH": str(collections)},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=log,
            start_new_session=True,
        )
        with server.stdout as output:
            if output.readline():
                return
        log.seek(0)
        problem = log.read().strip().splitlines()[-1]
        raise AnsibleActionFail(f"The server cannot start: port {port}: {problem}. Set {variable} to another one.")
