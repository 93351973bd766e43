# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import datetime
import hashlib
import json
import os
import secrets
import shutil
import socket
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.module_utils.common.validation import check_type_dict
from ansible.plugins.action import ActionBase

from ..module_utils.core.parsers import tidied
from ..module_utils.node.files import write
from ..plugin_utils.install import server as install_server
from ..plugin_utils.install.answer import answer, problems
from ..plugin_utils.install.images import PRODUCTS, Product
from ..plugin_utils.validation.forms import converted
from ..plugin_utils.validation.raw import plain
from ..plugin_utils.validation.specs import meaning
from ..plugin_utils.validation.values import SPECS

SPEC = {
    "host": {"type": "str", "required": True},
    "directory": {"type": "path", "required": True},
    "variables": {"type": "dict", "default": {}},
    "image": {"type": "path"},
    "product": {"type": "str", "choices": list(PRODUCTS), "default": "pve"},
    "address": {"type": "str"},
    "port": {"type": "int", "default": 8443},
    "state": {"type": "str", "choices": ["present", "withdrawn", "absent"], "default": "present"},
}
YEARS = 10


class ActionModule(ActionBase):
    """Runs on the controller, without connecting to any machine."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = False

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        _result, given = self.validate_argument_spec(SPEC)
        # since ansible-core 2.19, even numbers are wrapped
        given = plain(given)
        directory = _state_directory(given["directory"], given["host"])
        try:
            directory.mkdir(mode=0o700, parents=True, exist_ok=True)
            with install_server.locked(directory):
                if given["state"] == "present":
                    result["url"] = _offer(directory, given)
                else:
                    for kind in ("json", "asked", "report") if given["state"] == "absent" else ("json",):
                        (directory / f"{given['host']}.{kind}").unlink(missing_ok=True)
        except OSError as error:
            raise AnsibleActionFail(f"{error.filename or directory}: {error.strerror}.") from error
        return result | {"changed": False}


def _state_directory(directory: str, host: str) -> Path:
    """The files of a host are named after it, and have to stay in this directory."""
    if not directory.strip():
        raise AnsibleActionFail("directory: expected a path, found an empty text.")
    if not host.strip() or host.startswith((".", "-")) or "/" in host or not host.isprintable():
        raise AnsibleActionFail(f"host: expected the inventory name of a machine, found {host!r}.")
    return Path(directory)


def _offer(directory: Path, given: Mapping[str, Any]) -> str:
    product = PRODUCTS[given["product"]]
    variables = _checked(given["host"], given["variables"], product)
    machine = {
        # YAML reads some as numbers
        "serial": str(variables.get("pve_install_serial") or ""),
        "mac": str(variables.get("pve_install_mac") or "").lower(),
        "answer": answer(variables),
        "secret": secrets.token_urlsafe(32),
    }
    address = given["address"] or _own_address(variables["pve_host_address"])
    if ":" in address:
        # proxmox-installer-common/src/http.rs since 9.0: rustls takes the brackets of such a URL for a name
        raise AnsibleActionFail(
            f"Proxmox's installer cannot connect to the IPv6 address {address}. Set pve_install_address to a host name."
        )
    url = f"https://{address}:{given['port']}"
    _make_identity(directory)
    if given["image"]:
        _prepare(Path(given["image"]), directory, url, product)
    for kind in ("asked", "report"):
        (directory / f"{given['host']}.{kind}").unlink(missing_ok=True)
    write(directory / f"{given['host']}.json", json.dumps(machine), 0o600)
    _start(directory, given["port"], url)
    return url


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
    if errors := [f"{host}: {one}" for one in problems(variables, product) if not one.warning]:
        raise AnsibleActionFail("\n".join(errors))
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


def _prepare(image: Path, directory: Path, url: str, product: Product) -> None:
    """Adds to the image where the installer gets its answer.

    C(proxmox-auto-install-assistant prepare-iso) does the same, but takes the secret as an argument, which other users can see.
    """
    secret = f"{url}/{(directory / 'secret').read_text()}"
    write(directory / product.url, f"{secret}/{product.image}", 0o600)
    settings = {"url": f"{secret}/answer", "cert_fingerprint": install_server.fingerprint(directory)}
    found = image.stat()
    source = json.dumps([settings, str(image), found.st_size, found.st_mtime_ns])
    made, target = directory / product.digest, directory / product.image
    digest = hashlib.sha256(source.encode()).hexdigest()
    if target.exists() and made.exists() and made.read_text() == digest:
        return
    made.unlink(missing_ok=True)
    if "auto-installer-capable" not in _xorriso("-indev", str(image), "-ls", "/"):
        raise AnsibleActionFail(f"{image} is no {product.title} image, or too old for automated installations.")
    # the boot loader finds the image by this date
    report = _xorriso("-indev", str(image), "-report_system_area", "cmd").splitlines()
    date = next(line.split()[-1].strip("'") for line in report if line.startswith("-volume_date uuid"))
    shutil.copyfile(image, target)
    target.chmod(0o600)
    file = directory / "auto-installer-mode.toml"
    write(file, 'mode = "http"\n' + install_server.toml({"http": settings}), 0o600)
    keep = ("-boot_image", "any", "keep", "-volume_date", "uuid", date)
    _xorriso(*keep, "-dev", str(target), "-map", str(file), "/auto-installer-mode.toml")
    file.unlink()
    write(made, digest, 0o600)


def _xorriso(*arguments: str) -> str:
    try:
        done = subprocess.run(["xorriso", *arguments], capture_output=True, text=True, check=False)
    except FileNotFoundError as error:
        raise AnsibleActionFail("xorriso is required on the controller. Install its package.") from error
    if done.returncode:
        raise AnsibleActionFail(f"xorriso {arguments[1]}: {done.stderr.strip().splitlines()[-1]}")
    return done.stdout


def _start(directory: Path, port: int, url: str) -> None:
    """The server ends with this run, whose process is the parent of this one."""
    if install_server.running(directory):
        return
    (directory / "strangers").unlink(missing_ok=True)
    command = [sys.executable, install_server.__file__, str(directory), str(port), url, str(os.getppid())]
    with (directory / "server.log").open("w+") as log:
        server = subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log, start_new_session=True
        )
        with server.stdout as output:
            if output.readline():
                return
        log.seek(0)
        problem = log.read().strip().splitlines()[-1]
        raise AnsibleActionFail(f"The answer server cannot start: {problem}. Set pve_install_port to another one.")
