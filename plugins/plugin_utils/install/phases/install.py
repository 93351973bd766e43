# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/install.yml: Proxmox's installer, booted on a machine without an operating system."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from ....module_utils.bmc.options import BmcOptions, BmcOrder, BmcSettings
from ....module_utils.core import installed
from ....module_utils.core.effects import Change
from ....module_utils.core.errors import InputError
from ....module_utils.definitions.option import options_of
from ...inventory.values import arguments
from ...steps.context import Data, Host
from ...steps.model import Call, Note, Phase, Problem, Work
from .. import answer, images, methods
from ..options import section
from ..server import Machines

PHASE = Phase("install", run_by="playbooks/install.yml")
_FOUND = "__pve_install_found"
# For check mode, until the image is prepared
_ANY_IMAGE = "https://controller.invalid/unprepared.iso"


def _path(host: Host, name: str) -> Path:
    """On the controller. Without its known hosts, a node that is off would count as a bare machine."""
    text = host.values[f"pve_install_{name}"]
    if not text.strip():
        raise InputError(f"{host.name}: pve_install_{name}: expected a path, found an empty string.")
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


def bmc_options(host: Host, order: Data | None = None) -> Data:
    """C(order): options of C(BmcOrder)."""
    names = {name: variable for name, one in options_of(BmcSettings).items() for variable in one.origins}
    given = host.values.pick(serial="pve_install_serial", **names) | dict(order or {})
    options: Data = host.values.fill("pve_install", BmcOptions, **given)
    return options


def _answer(host: Host, **options: object) -> Call:
    return Call({"host": host.name, "directory": str(_path(host, "directory")), **options}, ())


def _again(host: Host) -> bool:
    return bool(host.values["pve_install_reinstall"] and host.values.get("pve_allow_reinstall"))


def _system(host: Host) -> str:
    """Why the machine may have one. A node that is off may be unknown to this controller, but not to its cluster."""
    answers = [host.run.host(name).result(_FOUND) for name in host.run.variables["ansible_play_hosts_all"]]
    answers += host.answer("install.neighbors").get("results", ())
    known = any(host.values["pve_host_name"] in one.get("members", ()) for one in answers)
    return str(host.result(_FOUND).get("system") or ("its cluster knows it" if known else ""))


def has_bmc(host: Host) -> bool:
    return "pve_install_bmc_address" in host.values


def _method(host: Host) -> methods.Method:
    protocol = host.values.get("pve_install_bmc_protocol") if has_bmc(host) else None
    return methods.chosen(host.values.get("pve_install_method"), protocol)


def _by_hand(host: Host) -> bool:
    """Whether somebody has to start the machine."""
    method = _method(host)
    return method is methods.STICK or (method.over_network and not has_bmc(host))


def _boot_options(host: Host) -> Any:
    method = _method(host)
    media = (_image(host) or _ANY_IMAGE) if method is methods.MEDIA else None
    return arguments(BmcOrder, media=media, boot=method.device)


def _how_to_repeat(host: Host) -> str:
    """Only a virtual drive shows that a machine is on because of us."""
    first = "" if _method(host) is methods.MEDIA else "Turn the machine off. "
    return f"{first}Run the playbook again to start over."


@PHASE.decision
def takes_part(host: Host) -> bool:
    """A backup server may have a BMC only for shutdowns."""
    server = _product(host) is images.PBS
    if server and images.PBS.iso not in host.values and images.PBS.media not in host.values:
        return False
    return has_bmc(host) or _by_hand(host)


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


@PHASE.step("install_check", reads=True)
def neighbors(host: Host) -> Work:
    """The nodes that the survey has left out, such as with --limit. They only count for a machine that seems bare."""
    if not host.result(_FOUND).get("install") or _again(host):
        return
    for name in host.run.nodes:
        if not host.run.host(name).result(_FOUND):
            yield Call({"known_hosts": str(_path(host, "known_hosts"))}, on=name)


@PHASE.step(reads=True)
def spared(host: Host) -> Work:
    if (reason := _system(host)) not in ("", "it answers on SSH") and not _again(host):
        yield Note(
            f"{host.name} is left alone, because it may have an operating system: {reason}."
            " To install it again, set pve_install_reinstall and run with -e pve_allow_reinstall=true"
            f" -e pve_install_confirm={host.name}."
        )


@PHASE.step("bmc", reads=True)
def machine(host: Host) -> Work:
    """In check mode. Reports a wrong address, password or serial number, or a missing drive, before anything is changed."""
    if has_bmc(host):
        yield Call(bmc_options(host, _boot_options(host) | arguments(BmcOrder, mac=host.values.get("pve_install_mac"))))


@PHASE.step(reads=True)
def check(host: Host) -> Work:
    """Only our own image proves an interrupted installation."""
    found, product = host.answer("install.machine"), _product(host)
    is_on = "machine" in found and found["machine"]["power"] != "off"
    if is_on and not (_again(host) or found["already_inserted"]):
        yield Problem(
            f"{host.name} is on, but does not answer on SSH, so it may have an operating system."
            " If it has none, turn it off and run the playbook again."
        )
    elif is_on and not (found.get("identified") or _by_hand(host)):
        yield Problem(
            f"{host.name}: pve_install_bmc_address: this BMC may belong to another machine, which is on: it shows neither"
            " pve_install_mac nor a pve_install_serial that is more than a factory default."
            " Correct the address, set the serial number, or turn the machine off yourself."
        )
    elif not (host.values.get(product.iso) or _image(host)):
        yield Problem(f"{host.name}: {product.iso}: required: the ISO image of {product.title} on the controller.")
    elif host.run.check_mode:
        yield Note(f"Would install {host.name} on {_describe_disks(host)}")


def _has_first_boot(host: Host) -> bool:
    """Such a program may create users, and give them keys."""
    return bool(section(host.values["pve_install_answer"], "first-boot"))


@PHASE.step(reads=True)
def user(host: Host) -> Work:
    """Ansible only leaves out sudo if it knows that it logs in as root. It does not read the configuration of ssh."""
    name = host.result(_FOUND).get("user", "root")
    if name != "root" and not (name and _has_first_boot(host)):
        yield Problem(
            f"{host.name}: ansible_user: expected root, found {name or 'nothing'}. The installed system has no other user,"
            " and no sudo. Set ansible_user: root."
        )


def _describe_disks(host: Host) -> str:
    return " and ".join(host.values.get("pve_install_disks", ())) or "selected disks"


def _is_confirmed(host: Host) -> bool:
    names = {host.name}
    if host.name in host.run.nodes:
        names.add(host.values["pve_host_name"])
    return not names.isdisjoint(host.values.get("pve_install_confirm", ()))


@PHASE.step(reads=True)
def consent(host: Host) -> Work:
    """Nothing proves that a machine is bare: one that is off, and that this controller has never seen, looks the same."""
    if _is_confirmed(host):
        return
    names = [name for name in host.run.play if wanted(host.run.host(name))]
    command = f"ansible-playbook baremetal.proxmox.install -e pve_install_confirm={','.join(names)}"
    if _again(host):
        command += " -e pve_allow_reinstall=true"
    if host.run.check_mode:
        yield Note(f"To install {host.name}, run: {command}")
    else:
        yield Problem(
            f"{host.name}: pve_install_confirm: the installer would erase {_describe_disks(host)}, and this variable does not"
            " name the machine. It was not touched. A working machine that is off looks like a bare one, so check each name,"
            f" and then run: {command}"
        )


@PHASE.step("install_answer")
def offer(host: Host) -> Work:
    product = _product(host)
    server = host.values.pick(image=product.iso, address="pve_install_address", port="pve_install_port")
    variables = {name: host.values.get(product.own(name), "") for name in answer.VARIABLES}
    variables["pve_install_method"] = _method(host).name
    if _method(host).over_network:
        server |= host.values.pick(**{name: f"pve_install_{name}" for name in ("boot_port", "ipxe", "dhcp_server")})
    yield _answer(host, variables=variables, product=product.name, **server)


@PHASE.step(reads=True)
def instructions(host: Host) -> Work:
    if lines := host.answer("install.offer").get("dhcp"):
        yield Note(f"The DHCP server of the management network needs these lines:\n{lines}")
    if host.run.check_mode or not _by_hand(host):
        return
    if _method(host) is methods.STICK:
        yield Note(
            f"{host.name}: boot it from a stick with {_path(host, 'directory') / _product(host).image}."
            " When it has turned itself off, remove the stick and turn it on."
        )
    else:
        yield Note(f"{host.name}: boot it from the network now.")


@PHASE.step("bmc")
def boot(host: Host) -> Work:
    """Only an insertion shows that the BMC has the license and reaches the image, so it comes before the power is cut."""
    if _by_hand(host):
        return
    guard = arguments(BmcOrder, require_identity=True, mac=host.values.get("pve_install_mac"))
    if _method(host) is methods.MEDIA:
        inserting = guard | arguments(BmcOrder, media=_image(host))
        yield Call(bmc_options(host, inserting), [Change("insert", "the installer's image")])
    yield Call(bmc_options(host, guard | arguments(BmcOrder, power="off")), [Change("turn off", host.name)])
    booting = _boot_options(host) | arguments(BmcOrder, power="on")
    yield Call(bmc_options(host, booting), [Change("boot", "the installer")])


@PHASE.step("install_wait", reads=True)
def wait(host: Host) -> Work:
    """One wait for all machines, however few forks there are. The next step fails those that have not reported."""
    offered = [one for one in map(host.run.host, host.run.play) if "url" in one.answer("install.offer")]
    for directory in dict.fromkeys(_path(one, "directory") for one in offered):
        own = [one for one in offered if _path(one, "directory") == directory]
        limits = {"boot_timeout": "pve_install_boot_timeout", "timeout": "pve_install_timeout"}
        yield Call(
            {
                "directory": str(directory),
                "hosts": [one.name for one in own if _by_hand(one)],
                "timeout": max((one.values["pve_install_timeout"] for one in own if _by_hand(one)), default=0),
                "booted": [{"host": one.name, **one.values.pick(**limits)} for one in own if not _by_hand(one)],
            }
        )


@PHASE.step(reads=True)
def ended(host: Host) -> Work:
    if not reported(host):
        cause = Machines(_path(host, "directory")).failure(host.name) or "the installer has not reported."
        yield Problem(f"{host.name}: {cause} {_how_to_repeat(host)}")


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
    if _method(host) is methods.MEDIA:
        yield Call(bmc_options(host))


@PHASE.step("bmc")
def start(host: Host) -> Work:
    if _by_hand(host):
        if _method(host) is methods.STICK:
            yield Note(f"{host.name}: installed. If it is still off, remove the stick and turn it on.")
        return
    order = arguments(BmcOrder, power="on", timeout=host.values["pve_install_boot_timeout"])
    if _method(host) is methods.MEDIA:
        order |= arguments(BmcOrder, eject=True)
        if host.answer("install.media")["machine"]["media"] is not None:
            order |= arguments(BmcOrder, wait_for="off")
    yield Call(bmc_options(host, order), [Change("start", "the installed system")])


@PHASE.step("host_connection", reads=True)
def started(host: Host) -> Work:
    hint = (
        "The installer has only set up root, with the keys of pve_install_ssh_keys: check ansible_user and the private key."
        " Its host key is in pve_install_known_hosts, which ssh has to read. The console shows whether the system has started."
    )
    options = {"wait_for": "up", "hint": hint, "fail_if_denied": not _has_first_boot(host)}
    yield Call({**options, **host.values.pick(timeout="pve_install_boot_timeout")})


@PHASE.step("install_answer", checkable=False)
def cleanup(host: Host) -> Work:
    yield _answer(host, state="absent")
