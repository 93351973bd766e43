# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module bmc, with the Redfish emulator of sushy-tools. Each test lists the requests that change something."""

from __future__ import annotations

import socket
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import redfish
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import variables
from ansible_collections.baremetal.proxmox.plugins.modules import bmc as module
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_install_steps import run as play
from fileserver import FileServer

Run = Callable[..., dict[str, Any]]
INSERT = "VirtualMedia/Cd/Actions/VirtualMedia.InsertMedia"
EJECT = "VirtualMedia/Cd/Actions/VirtualMedia.EjectMedia"
RESET = "Actions/ComputerSystem.Reset"


@pytest.fixture
def machine() -> redfish.Machine:
    return redfish.Machine("X7")


@pytest.fixture
def bmc(machine: redfish.Machine, tmp_path: Path) -> Iterator[redfish.Bmc]:
    with redfish.serve(tmp_path / "bmc", [machine]) as server:
        yield server


@pytest.fixture
def image() -> Iterator[str]:
    with FileServer({"proxmox.iso": b"an image", "rescue.iso": b"another"}) as server:
        yield f"{server.url}/proxmox.iso"


@pytest.fixture
def run(bmc: redfish.Bmc, monkeypatch: pytest.MonkeyPatch) -> Run:
    def run(*, check: bool = False, **options: Any) -> dict[str, Any]:
        bmc.writes.clear()
        arguments = {**bmc.login, "_ansible_check_mode": check, **options}
        return run_module(monkeypatch, lambda _connect: module.main(), arguments)

    return run


@pytest.mark.slow
def test_a_machine_boots_an_image_once(run: Run, bmc: redfish.Bmc, machine: redfish.Machine, image: str) -> None:
    machine.running = True
    boots: list[tuple[str, bytes]] = []
    machine.boot = lambda device, file: boots.append((device, Path(str(file)).read_bytes()))  # type: ignore[method-assign]
    run(power="off")
    options = {"serial": "X7", "media": image, "boot": "cd", "power": "on"}

    predicted = run(check=True, **options)
    assert (predicted["changed"], bmc.writes) == (True, [])

    result = run(**options)
    assert bmc.writes == [
        ("POST", f"X7/{INSERT}", {"Image": image}),
        ("PATCH", "X7", {"Boot": {"BootSourceOverrideTarget": "Cd", "BootSourceOverrideEnabled": "Once"}}),
        ("POST", f"X7/{RESET}", {"ResetType": "On"}),
    ]
    assert boots == [("Cd", b"an image")]
    assert result["diff"] == predicted["diff"]
    assert (result["diff"]["before"]["power"], result["diff"]["after"]["power"]) == ("off", "on")

    again = run(media=image, power="on")
    assert (again["changed"], bmc.writes, again["machine"]["boot"]) == (False, [], None)


@pytest.mark.slow
def test_an_image_makes_room_for_another(run: Run, bmc: redfish.Bmc, image: str) -> None:
    run(media=image)
    other = image.replace("proxmox", "rescue")
    assert run(media=other)["changed"]
    assert bmc.writes == [("POST", f"X7/{EJECT}", None), ("POST", f"X7/{INSERT}", {"Image": other})]
    assert run(eject=True)["changed"]
    assert bmc.writes == [("POST", f"X7/{EJECT}", None)]
    assert not run(eject=True)["changed"]


def test_some_vendors_want_all_boot_options(run: Run, bmc: redfish.Bmc, machine: redfish.Machine) -> None:
    machine.manufacturer = "Supermicro"
    run(boot="pxe")
    boot = {"BootSourceOverrideTarget": "Pxe", "BootSourceOverrideEnabled": "Once", "BootSourceOverrideMode": "UEFI"}
    assert bmc.writes == [("PATCH", "X7", {"Boot": boot})]
    assert not run(boot="pxe")["changed"]


def test_it_waits_for_the_end_of_an_installation(run: Run, bmc: redfish.Bmc, machine: redfish.Machine) -> None:
    machine.running = True
    result = run(wait_for="off", timeout=2)
    assert result["failed"]
    assert "waited 2 s for the machine" in result["msg"]
    machine.running = False
    assert not run(wait_for="off")["changed"]
    assert bmc.writes == []


def test_the_bmc_of_another_machine_is_left_alone(run: Run, bmc: redfish.Bmc) -> None:
    result = run(serial="X8", power="on")
    assert "belongs to another machine: expected serial number X8, found X7. Correct the serial number" in result["msg"]
    assert bmc.writes == []


def test_one_bmc_for_several_machines(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    blades = [redfish.Machine("A1"), redfish.Machine("A2")]
    with redfish.serve(tmp_path, blades) as bmc:
        refused = run_module(monkeypatch, lambda _connect: module.main(), {**bmc.login, "power": "on"})
        assert "manages 2 machines. Set serial to one of: A1, A2." in refused["msg"]
        from_step = {**bmc.login, variables.KEY: {"serial": "pve_install_serial"}}
        refused = run_module(monkeypatch, lambda _connect: module.main(), from_step)
        assert "Set pve_install_serial to one of" in refused["msg"]
        run_module(monkeypatch, lambda _connect: module.main(), {**bmc.login, "power": "on", "serial": "A2"})
    assert [one.running for one in blades] == [False, True]


def test_a_wrong_password(run: Run, bmc: redfish.Bmc) -> None:
    result = run(password="wrong-password", power="on")
    assert "refuses the login or the operation (401). Check user name and password" in result["msg"]
    assert "wrong-password" not in str(result)


def test_a_bmc_that_does_not_answer(run: Run) -> None:
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{free.getsockname()[1]}"
        result = run(address=address)
    assert result["msg"].startswith(f"BMC {address} does not answer. Check its address")
    assert result["silent"]


def test_a_bmc_without_a_common_tls_protocol_is_not_silent(run: Run) -> None:
    with FileServer({}) as plain_http:
        result = run(address=plain_http.url.removeprefix("http://"))
    assert (result["failed"], result["silent"]) == (True, False)


def test_a_certificate_that_nobody_trusts(run: Run) -> None:
    assert "has a certificate that is not trusted" in run(ca_path=None)["msg"]
    assert not run(ca_path=None, validate_certs=False)["changed"]


def test_an_image_that_the_bmc_cannot_fetch(run: Run, image: str) -> None:
    result = run(media=f"{image}.missing", timeout=5)
    assert "cannot insert the image" in result["msg"]
    assert "404" in result["msg"]


@pytest.mark.slow
def test_an_image_is_recognized_by_its_whole_url(run: Run, image: str) -> None:
    assert not run(media=image)["already_inserted"]
    urls = (image, image.replace("proxmox.iso", "other/proxmox.iso"), "", None)
    assert [run(check=True, media=url)["already_inserted"] for url in urls] == [True, False, False, False]


@pytest.mark.slow
@pytest.mark.parametrize(
    "model, firmware, call",
    [
        ("13G Monolithic", "2.86.86.86", ("POST", redfish.DELL_IMPORT)),
        ("14G Monolithic", "5.10.50.00", ("POST", redfish.DELL_IMPORT)),
        ("15G Monolithic", "6.00.02.00", ("PATCH", "X7")),
        ("16G Monolithic", "7.10.30.00", ("PATCH", "X7")),
        ("17G Monolithic", "1.20.25.00", ("POST", redfish.DELL_IMPORT)),
    ],
)
def test_idrac_boots_its_virtual_cd(run, bmc, machine, model, firmware, call) -> None:
    machine.manufacturer, bmc.idrac = "Dell Inc.", {"Model": model, "FirmwareVersion": firmware}
    assert (run(check=True, boot="cd")["changed"], bmc.writes) == (True, [])
    assert run(boot="cd")["changed"]
    assert ([one[:2] for one in bmc.writes], machine.next_boot) == ([call], "Cd")
    run(boot="pxe")
    assert [one[:2] for one in bmc.writes] == [("PATCH", "X7")]


def test_a_pending_idrac_job_does_not_reboot_the_machine(run, bmc, machine) -> None:
    machine.manufacturer, bmc.idrac = "Dell Inc.", {"Model": "13G Monolithic", "FirmwareVersion": "2.86.86.86"}
    machine.running = bmc.pending_job = True
    assert "while a configuration job is pending" in run(boot="cd")["msg"]
    assert [one[:2] for one in bmc.writes] == [("POST", redfish.DELL_IMPORT)]


def test_idrac_10_gets_the_image_in_its_first_drive(machine, image, tmp_path, monkeypatch) -> None:
    drives = {name: {"Name": "Virtual CD", "MediaTypes": ["CD", "DVD"]} for name in ("2", "1")}
    monkeypatch.setitem(redfish.emulator.app.config, "SUSHY_EMULATOR_VMEDIA_DEVICES", drives)
    with redfish.serve(tmp_path, [machine]) as bmc:
        machine.manufacturer, bmc.idrac = "Dell Inc.", {"Model": "17G Monolithic", "FirmwareVersion": "1.20.25.00"}
        run_module(monkeypatch, lambda _connect: module.main(), {**bmc.login, "media": image})
    assert bmc.writes == [("POST", "X7/VirtualMedia/1/Actions/VirtualMedia.InsertMedia", {"Image": image})]


def test_an_old_sushy_is_reported(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sushy.Sushy", lambda base_url, username, password, verify, server_side_retries: None)
    assert "sushy is too old. Install 5.11 or later" in run()["msg"]


@pytest.mark.parametrize("address", ["", ".", "..", "-a", "https://{}", "{}/redfish", "admin@{}"])
def test_a_malformed_address_is_refused(run: Run, bmc: redfish.Bmc, address: str) -> None:
    assert run(address=address.format(bmc.address), power="on")["msg"].startswith("address: expected the host name")
    assert bmc.writes == []


def test_a_reset(run, bmc, machine):
    machine.running = True
    assert run(check=True, reset=True)["changed"] and bmc.writes == []
    assert run(reset=True, serial="another")["failed"] and bmc.writes == []
    assert run(reset=True, serial="X7")["changed"]
    assert bmc.writes == [("POST", f"X7/{RESET}", {"ResetType": "ForceRestart"})]


MAC = "02:00:00:aa:bb:0c"
REINSTALL = {"pve_install_reinstall": True, "pve_allow_reinstall": True, "pve_install_iso": "pve.iso"}


@pytest.fixture
def reinstall(run, bmc, machine, tmp_path):
    """Runs a step of install.yml on a machine that is on. Returns the refusal, if any, and the paths written to."""
    machine.running = True

    def step(name, **variables):
        given, paths = {**REINSTALL, "pve_install_directory": str(tmp_path), **variables}, []
        given["pve_install_bmc_address"] = bmc.address
        for call in task(play(**given), f"install.{name}").calls:
            result = run(check=name == "machine", **call.arguments)
            paths += [path.partition("/")[2] for _method, path, _content in bmc.writes]
            if result["failed"]:
                return result["msg"], paths
        if name == "machine":
            return " ".join(task(play(**given, __pve_install_machine=result), "install.check").problems), paths
        return "", paths

    return step


@pytest.mark.slow
@pytest.mark.parametrize("step", ["machine", "boot"])
@pytest.mark.parametrize(
    ("macs", "known"),
    [
        (["02:00:00:aa:bb:0d"], {"pve_install_mac": MAC}),
        ([], {"pve_install_mac": MAC}),
        ([], {"pve_install_serial": "0123456789"}),
    ],
)
def test_an_unidentified_machine_keeps_its_power(reinstall, machine, step, macs, known):
    machine.serial, machine.macs = "0123456789", macs
    refusal, written = reinstall(step, **known)
    assert "may belong to another machine" in refusal
    assert (written, machine.running) == ([], True)


@pytest.mark.slow
def test_a_mac_address_identifies_a_machine(reinstall, machine, image):
    machine.macs = ["", "02-00-00-AA-BB-0C"]
    assert reinstall("machine", pve_install_mac=MAC) == ("", [])
    assert reinstall("boot", pve_install_mac=MAC, pve_install_media=image) == ("", [INSERT, RESET, "", RESET])


@pytest.mark.slow
def test_a_machine_that_is_off_needs_no_proof(reinstall, machine, image):
    machine.running = False
    assert reinstall("boot", pve_install_mac=MAC, pve_install_media=image) == ("", [INSERT, "", RESET])


@pytest.mark.parametrize("shown", [{"VirtualMedia": {"Members": []}}, {"VirtualMedia/Cd": {"Actions": {}}}])
def test_a_missing_drive_is_found_before_the_first_change(reinstall, run, bmc, shown):
    bmc.shown = shown
    assert "no virtual CD drive" in reinstall("machine", pve_install_serial="X7")[0]
    assert run(power="off", media="https://images.invalid/a.iso")["failed"] and bmc.writes == []


def test_a_missing_boot_device_is_found_before_the_first_change(reinstall, bmc, machine):
    bmc.shown = {machine.uuid: {"Boot": {"BootSourceOverrideTarget@Redfish.AllowableValues": ["Pxe"]}}}
    assert "does not offer the boot device cd" in reinstall("machine", pve_install_serial="X7")[0]


def test_a_failed_insertion_leaves_the_machine_on(reinstall, machine, image):
    refusal, written = reinstall("boot", pve_install_serial="X7", pve_install_media=f"{image}.missing")
    assert "cannot insert the image" in refusal
    assert (written, machine.running) == ([INSERT], True)


def test_blades_with_one_serial_number_are_refused(tmp_path, monkeypatch):
    blades = [redfish.Machine("B4"), redfish.Machine("B4  ")]
    with redfish.serve(tmp_path, blades) as bmc:
        result = run_module(monkeypatch, lambda _connect: module.main(), {**bmc.login, "reset": True, "serial": "B4"})
    assert "manages 2 machines with the number B4" in result["msg"] and bmc.writes == []


def test_a_malformed_mac_address_is_refused(run):
    assert run(mac="eno1")["msg"].startswith("mac: expected a MAC address")


@pytest.mark.parametrize("password", ["canary-4711\n", "canary-4711€"])
def test_an_odd_password_is_not_shown(run, password):
    result = run(password=password)
    assert "login" in result["msg"] and "canary" not in str(result)


def test_no_power_is_cut_without_a_controller(run, bmc, machine, lose_controller):
    machine.running = True
    lose_controller()
    assert "no longer connected" in run(power="off")["msg"]
    assert (bmc.writes, machine.running) == ([], True)
