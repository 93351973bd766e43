# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/install.yml: Proxmox's installer, booted through the BMC of a machine without an operating system."""

from __future__ import annotations

import os
from pathlib import Path

from ...module_utils.core import installed
from ...module_utils.core.effects import Change
from ...module_utils.core.errors import InputError
from ..install import answer, images
from .context import Data, Host
from .model import Call, Note, Phase, Problem, Work

PHASE = Phase("install")
_FOUND = "__pve_install_found"
# For check mode, until the image is prepared
_ANY_IMAGE = "https://controller.invalid/unprepared.iso"


def _path(host: Host, name: str) -> Path:
    """On the controller. Without its known hosts, a node that is off would count as a bare machine."""
    text = host.values[f"pve_install_{name}"]
    if not text.strip():
        raise InputError(f"{host.name}: pve_install_{name}: expected a path, found an empty text.")
    path = Path(os.path.expanduser(os.path.expandvars(text))).absolute()
    if refusal := installed.refusal(path):
        raise InputError(f"{host.name}: pve_install_{name}: {refusal}.")
    return path


def _file(host: Host, kind: str) -> Path:
    return _path(host, "directory") / f"{host.name}.{kind}"


def _product(host: Host) -> images.Product:
    return images.PBS if host.name in host.run.servers and host.name not in host.run.nodes else images.PVE


def _image(host: Host) -> str:
    """The URL for the BMCs. Empty until the image is prepared."""
    file = _path(host, "directory") / _product(host).url
    return str(host.values.get(_product(host).media) or (file.read_text().strip() if file.exists() else ""))


def bmc_options(host: Host, **options: object) -> Data:
    names = {
        name: f"pve_install_bmc_{name}"
        for name in ("address", "protocol", "username", "password", "validate_certs", "ca_path", "boot_mode")
    }
    return {**host.values.pick(serial="pve_install_serial", **names), **options}


def _answer(host: Host, **options: object) -> Call:
    return Call({"host": host.name, "directory": str(_path(host, "directory")), **options}, ())


def _again(host: Host) -> bool:
    return bool(host.values["pve_install_reinstall"] and host.values.get("pve_allow_reinstall"))


def _system(host: Host) -> str:
    """Why the machine may have one. A node that is off may be unknown to this controller, but not to its cluster."""
    answers = (host.run.host(name).result(_FOUND) for name in host.run.variables["ansible_play_hosts_all"])
    known = any(host.values["pve_host_name"] in one.get("members", ()) for one in answers)
    return str(host.result(_FOUND).get("system") or ("its cluster knows it" if known else ""))


def has_bmc(host: Host) -> bool:
    return "pve_install_bmc_address" in host.values


@PHASE.decision
def takes_part(host: Host) -> bool:
    """A backup server may have a BMC only for shutdowns."""
    server = _product(host) is images.PBS
    return has_bmc(host) and (not server or images.PBS.iso in host.values or images.PBS.media in host.values)


@PHASE.decision
def wanted(host: Host) -> bool:
    return bool(host.result(_FOUND).get("install") and (_again(host) or not _system(host)))


@PHASE.decision
def reported(host: Host) -> bool:
    """Whether the installer has finished, so that only the first start is missing."""
    return _file(host, "report").exists()


@PHASE.step("install_check", reads=True)
def survey(host: Host) -> Work:
    if not reported(host):
        state = {"interrupted": _file(host, "asked").exists(), "reinstall": _again(host)}
        yield Call({"known_hosts": str(_path(host, "known_hosts")), **state})


@PHASE.step(reads=True)
def spared(host: Host) -> Work:
    if (reason := _system(host)) not in ("", "it answers on SSH") and not _again(host):
        yield Note(
            f"{host.name} is left alone, because it may have an operating system: {reason}."
            " To install it again, set pve_install_reinstall and run with -e pve_allow_reinstall=true."
        )


@PHASE.step("bmc", reads=True)
def machine(host: Host) -> Work:
    """In check mode. Reports a wrong address, password or serial number, or a missing drive, before anything is changed."""
    mac = host.values.pick(mac="pve_install_mac")
    yield Call(bmc_options(host, media=_image(host) or _ANY_IMAGE, boot="cd", **mac))


@PHASE.step(reads=True)
def check(host: Host) -> Work:
    """Only our own image proves an interrupted installation."""
    found, product = host.answer("install.machine"), _product(host)
    if not (_again(host) or found["machine"]["power"] == "off" or found["already_inserted"]):
        yield Problem(
            f"{host.name} is on, but does not answer on SSH, so it may have an operating system."
            " If it has none, turn it off and run the playbook again."
        )
    elif found["machine"]["power"] != "off" and not found.get("identified"):
        yield Problem(
            f"{host.name}: pve_install_bmc_address: this BMC may belong to another machine, which is on: it shows neither"
            " pve_install_mac nor a pve_install_serial that is more than a factory default."
            " Correct the address, set the serial number, or turn the machine off yourself."
        )
    elif not (host.values.get(product.iso) or _image(host)):
        yield Problem(f"{host.name}: {product.iso}: required: the ISO image of {product.title} on the controller.")
    elif host.run.check_mode:
        disks = " and ".join(host.values.get("pve_install_disks", ())) or "selected disks"
        yield Note(f"Would install {host.name} on {disks}")


@PHASE.step("install_answer")
def offer(host: Host) -> Work:
    product = _product(host)
    server = host.values.pick(image=product.iso, address="pve_install_address", port="pve_install_port")
    variables = {name: host.values.get(product.own(name), "") for name in answer.VARIABLES}
    yield _answer(host, variables=variables, product=product.name, **server)


@PHASE.step("bmc")
def boot(host: Host) -> Work:
    """Only an insertion shows that the BMC has the license and reaches the image, so it comes before the power is cut."""
    guarded = bmc_options(host, require_identity=True, **host.values.pick(mac="pve_install_mac"))
    yield Call({**guarded, "media": _image(host)}, [Change("insert", "the installer's image")])
    yield Call({**guarded, "power": "off"}, [Change("turn off", host.name)])
    yield Call(bmc_options(host, media=_image(host), boot="cd", power="on"), [Change("boot", "the installer")])


@PHASE.step("ansible.builtin.wait_for", reads=True)
def asked(host: Host) -> Work:
    seconds, url = host.values["pve_install_boot_timeout"], host.answer("install.offer")["url"]
    message = (
        f"{host.name}: the installer has not asked for its answer file within {seconds} s. The console shows whether the"
        f" machine has booted the image, got an address by DHCP, and reaches {url}. Machines with other"
        f" serial numbers or MAC addresses are in {_path(host, 'directory')}/strangers. Run the playbook again to start over."
    )
    yield Call({"path": str(_file(host, "asked")), "timeout": seconds, "msg": message})


@PHASE.step("ansible.builtin.wait_for", reads=True)
def ended(host: Host) -> Work:
    seconds = host.values["pve_install_timeout"]
    message = (
        f"{host.name}: the installation has not ended within {seconds} s. The console shows where it stopped."
        " Run the playbook again to start over."
    )
    yield Call({"path": str(_file(host, "report")), "timeout": seconds, "msg": message})


@PHASE.step("install_answer")
def withdrawal(host: Host) -> Work:
    yield _answer(host, state="withdrawn")


@PHASE.step(reads=True)
def ssh_name(host: Host) -> Work:
    """In a delegated task, Ansible fills in missing connection variables with those of the controller."""
    address, port = host.values.get("ansible_host", host.name), int(host.values.get("ansible_port", 22))
    yield Call(returns={"known_as": address if port == 22 else f"[{address}]:{port}"})


@PHASE.step("ansible.builtin.known_hosts")
def trust(host: Host) -> Work:
    name, key = host.answer("install.ssh_name")["known_as"], _file(host, "report").read_text().strip()
    options = {"path": str(_path(host, "known_hosts")), "name": name, "key": f"{name} {key}"}
    yield Call(options, [Change("trust", f"the SSH host key of {name}")])


@PHASE.step("bmc", reads=True)
def media(host: Host) -> Work:
    yield Call(bmc_options(host))


@PHASE.step("bmc")
def start(host: Host) -> Work:
    wait = {} if host.answer("install.media")["machine"]["media"] is None else {"wait_for": "off"}
    options = bmc_options(host, eject=True, power="on", timeout=host.values["pve_install_boot_timeout"], **wait)
    yield Call(options, [Change("start", "the installed system")])


@PHASE.step("ansible.builtin.wait_for_connection", reads=True)
def started(host: Host) -> Work:
    yield Call(host.values.pick(timeout="pve_install_boot_timeout"))


@PHASE.step("install_answer", checkable=False)
def cleanup(host: Host) -> Work:
    yield _answer(host, state="absent")
