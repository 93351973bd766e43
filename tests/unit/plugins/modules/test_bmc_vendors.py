# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module bmc and the real sushy, with made-up answers in the shapes of the vendors' Redfish services."""

from __future__ import annotations

import json
from urllib.parse import urlsplit

import pytest
import requests
from ansible_collections.baremetal.proxmox.plugins.modules import bmc as module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

URL = "https://images.invalid/setup.iso"
INSTALL = {"media": URL, "boot": "cd", "power": "on"}
ALLOWED = "BootSourceOverrideTarget@Redfish.AllowableValues"
ON = ("system/Reset", {"ResetType": "On"})
FAILED_TASK = {"TaskState": "Exception", "Messages": [{"Message": "No route to the image."}]}


def link(name):
    return {"@odata.id": f"/redfish/v1/{name}"}


def action(name):
    return {"target": f"/redfish/v1/{name}"}


def boots(target, **more):
    return "system", {"Boot": {"BootSourceOverrideTarget": target, "BootSourceOverrideEnabled": "Once", **more}}


class Service:
    """C(fixed): status and body by path, instead of the usual answer and its effect."""

    def __init__(self, monkeypatch):
        self.monkeypatch, self.writes, self.fixed, self.only_image = monkeypatch, [], {}, False
        self.boot = {"BootSourceOverrideEnabled": "Disabled", ALLOWED: ["Cd", "Pxe", "UefiHttp"]}
        self.reset = action("system/Reset")
        self.system = {"Id": "1", "PowerState": "Off", "Boot": self.boot, "Links": {"ManagedBy": [link("manager")]}}
        self.system["Actions"] = {"#ComputerSystem.Reset": self.reset}
        self.manager = {"Id": "1", "VirtualMedia": link("drives")}
        self.pages = {
            "": {"Id": "root", "Systems": link("systems")},
            "systems": {"Members": [link("system")]},
            "system": self.system,
            "manager": self.manager,
            "drives": {"Members": []},
        }

    def drive(self, name, **shown):
        actions = {f"#VirtualMedia.{one}": action(f"{name}/{one}") for one in ("InsertMedia", "EjectMedia")}
        self.pages[name] = {"Id": name, "Name": name, "Inserted": False, "Actions": actions, **shown}
        self.pages["drives"]["Members"].append(link(name))
        return self.pages[name]

    def _answer(self, method, path, body):
        page = self.pages.get(path.partition("/")[0])
        if page and method != "GET":
            self.writes.append((path, body))
        if path in self.fixed:
            return self.fixed[path]
        if not page:
            return 404, {}
        if method == "GET":
            return 200, page
        if "ResetType" in body:
            page["PowerState"] = "Off" if body["ResetType"] == "ForceOff" else "On"
        elif "Boot" in body:
            self.boot |= body["Boot"]
        elif self.only_image and set(body) != {"Image"}:
            return 400, {"error": {"code": "Base.1.0.PropertyUnknown"}}
        else:
            page |= {"Image": body.get("Image"), "Inserted": bool(body.get("Image"))}
        return 200, {}

    def send(self, request, **_options):
        path = urlsplit(request.url).path.removeprefix("/redfish/v1/")
        response = requests.Response()
        response.status_code, body = self._answer(request.method, path, json.loads(request.body or "{}"))
        response._content = body if isinstance(body, bytes) else json.dumps(body).encode()
        response.request, response.url = request, request.url
        response.headers.update({"Allow": "GET, PATCH" if self.only_image else "GET", "Location": "/redfish/v1/task"})
        return response

    def run(self, **options):
        self.writes.clear()
        login = {"address": "bmc.invalid", "username": "admin", "password": "bmc-secret", "timeout": 0}
        return run_module(self.monkeypatch, lambda _connect: module.main(), login | options)


@pytest.fixture
def bmc(monkeypatch):
    service = Service(monkeypatch)
    monkeypatch.setattr(requests.Session, "send", service.send)
    monkeypatch.setattr("sushy.connector.time.sleep", lambda _seconds: None)
    return service


@pytest.mark.parametrize(("oem", "attempts"), [({"Hp": {}}, 1), ({}, 2)])
def test_a_drive_that_takes_only_the_image(bmc, oem, attempts):
    bmc.only_image = True
    bmc.drive("2", MediaTypes=["DVD"], Actions={}, Oem=oem)
    for options, image in (({"media": URL}, URL), ({"eject": True}, None)):
        assert bmc.run(**options)["changed"]
        assert bmc.writes[attempts - 1 :] == [("2", {"Image": image})]


def test_a_padded_serial_number_matches(bmc):
    bmc.system["SerialNumber"] = " QK83A1   "
    assert bmc.run(serial="QK83A1")["machine"]["serial"] == "QK83A1"


def test_a_drive_without_media_types_is_chosen_by_its_name(bmc):
    bmc.drive("HD1")
    bmc.drive("CD2")
    bmc.run(**INSTALL)
    assert bmc.writes == [("CD2/InsertMedia", {"Image": URL}), boots("Cd"), ON]


@pytest.mark.parametrize(
    ("page", "shown", "cause"),
    [
        ("manager", {"Oem": {"Ami": {"VirtualMedia": {"RMediaStatus": "Disabled"}}}}, "remote media is disabled"),
        ("manager", {"Oem": {"Hpe": {"License": {"LicenseString": "iLO Standard"}}}}, "lacks the license"),
        ("manager", {"VirtualMedia": None}, "it has no virtual media"),
        ("drives", {"Oem": {"Supermicro": {"VirtualMediaConfig": link("old")}}}, "Supermicro's older"),
    ],
)
def test_a_refusal_names_the_cause_and_the_other_methods(bmc, page, shown, cause):
    bmc.pages[page] |= shown
    bmc.boot[ALLOWED].remove("UefiHttp")
    message = bmc.run(**INSTALL)["msg"]
    assert cause in message and message.endswith("pve_install_method: pxe or stick.")
    assert bmc.writes == []
    assert bmc.run(power="on")["changed"]


@pytest.mark.parametrize("page", ["manager", "drives", "CD"])
@pytest.mark.parametrize("answer", [(403, {}), (404, {}), (500, {}), (200, b"<html>")])
def test_power_and_network_boot_need_no_virtual_media(bmc, page, answer):
    bmc.system["Manufacturer"] = "Dell Inc."
    bmc.drive("CD")
    bmc.fixed[page] = answer
    assert bmc.run(**INSTALL)["failed"] and bmc.writes == []
    assert not bmc.run(boot="pxe", power="on", eject=True)["failed"]
    assert bmc.writes == [boots("Pxe"), ON]


def test_an_idrac_is_recognized_by_its_manager(bmc):
    actions = {"Oem": {"#OemManager.ImportSystemConfiguration": action("manager/Import")}}
    bmc.manager |= {"Id": "iDRAC.Embedded.1", "FirmwareVersion": "3.30.30.30", "Actions": actions}
    assert bmc.run(boot="cd")["changed"]
    assert [path for path, _body in bmc.writes] == ["manager/Import"]
    bmc.fixed["manager/Import"] = 200, {"TaskState": "Exception"}
    assert "cannot set the boot device" in bmc.run(boot="cd", power="on")["msg"]
    assert ON not in bmc.writes


@pytest.mark.parametrize(
    ("status", "task", "cause"),
    [
        (202, (200, FAILED_TASK), "No route to the image"),
        (202, (404, {}), "it is empty"),
        (204, None, "it is empty"),
        (403, None, "forbidden to this account"),
    ],
)
def test_the_machine_stays_off_without_the_image(bmc, status, task, cause):
    bmc.drive("CD", MediaTypes=["CD"])
    bmc.fixed = {"CD/InsertMedia": (status, {}), "task": task}
    assert cause in bmc.run(**INSTALL)["msg"]
    assert bmc.writes == [("CD/InsertMedia", {"Image": URL})]


def test_a_refused_ejection_is_reported(bmc):
    bmc.drive("CD", MediaTypes=["CD"], Inserted=True, Image=URL)
    bmc.fixed["CD/EjectMedia"] = 409, {}
    assert "cannot eject the image" in bmc.run(eject=True, power="on")["msg"]
    assert bmc.writes == [("CD/EjectMedia", {})]


@pytest.mark.parametrize("status", [403, 404, 405, 500, 501])
def test_the_next_drive_is_tried(bmc, status):
    bmc.drive("A", MediaTypes=["CD"])
    bmc.drive("B", MediaTypes=["CD"])
    bmc.fixed["A/InsertMedia"] = status, b""
    assert bmc.run(media=URL)["changed"]
    assert bmc.writes == [("A/InsertMedia", {"Image": URL}), ("B/InsertMedia", {"Image": URL})]


@pytest.mark.parametrize(
    ("offered", "sent"),
    [(["PowerCycle"], ["PowerCycle"]), (["ForceOn", "ForceOff", "GracefulRestart"], ["ForceOff", "ForceOn"])],
)
def test_a_reset_uses_what_is_offered(bmc, offered, sent):
    bmc.system["PowerState"], bmc.reset["ResetType@Redfish.AllowableValues"] = "On", offered
    bmc.run(reset=True)
    assert [body["ResetType"] for _path, body in bmc.writes] == sent


def test_a_gpu_board_is_no_second_machine(bmc):
    bmc.pages["gpus"] = {"Id": "HGX_Baseboard_0"}
    bmc.pages["systems"]["Members"].insert(0, link("gpus"))
    bmc.run(power="on")
    assert bmc.writes == [ON]


@pytest.mark.parametrize(
    ("shown", "write"),
    [
        ({"BootSourceOverrideMode": "Legacy"}, boots("Pxe", BootSourceOverrideMode="UEFI")),
        ({ALLOWED: ["Pxe", "UefiPxe"]}, boots("UefiPxe")),
        ({}, boots("Pxe")),
    ],
)
def test_the_boot_mode_is_set_where_the_bmc_has_one(bmc, shown, write):
    bmc.system["Manufacturer"] = "Supermicro"
    bmc.boot |= shown
    bmc.run(boot="pxe", boot_mode="uefi")
    assert bmc.writes == [write]
    assert not bmc.run(boot="pxe", boot_mode="uefi")["changed"]


def test_an_impossible_boot_is_refused_with_the_power_on(bmc):
    bmc.system["PowerState"] = "On"
    assert "takes no URL" in bmc.run(power="off", boot="http", boot_url=URL)["msg"]
    bmc.boot.clear()
    assert bmc.run(power="off", boot="pxe")["msg"].endswith("pve_install_method: stick.")
    assert bmc.system["PowerState"] == "On"


@pytest.mark.parametrize(
    "fixed", [{"": (404, {})}, {"": (200, b"<html>")}, {"systems": (403, {"error": {"message": "Not licensed"}})}]
)
def test_ipmi_is_named_without_redfish(bmc, fixed):
    bmc.fixed = fixed
    assert "set protocol: ipmi" in bmc.run(power="on")["msg"]
