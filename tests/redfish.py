"""BMCs for tests: the Redfish emulator of sushy-tools, with machines that the test provides.

The emulator knows no serial numbers, and no device for the next boot only. Both are added to its answers here, and so is
Dell's action for the boot device.
"""

from __future__ import annotations

import contextlib
import json
import logging
import threading
import uuid
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import bcrypt
import flask
import selfsigned
from sushy_tools.emulator import main as emulator
from sushy_tools.emulator.resources.systems.base import AbstractSystemsDriver
from werkzeug.serving import make_server

USER, PASSWORD = "admin", "bmc-secret"
DELL_IMPORT = "/redfish/v1/Managers/iDRAC.Embedded.1/Actions/Oem/EID_674_Manager.ImportSystemConfiguration"


class Machine:
    """What a BMC controls. Subclasses do something when it is turned on or off."""

    def __init__(self, serial: str, manufacturer: str = "Acme") -> None:
        self.serial = serial
        self.manufacturer = manufacturer
        self.uuid = str(uuid.uuid5(uuid.NAMESPACE_DNS, serial))
        self.macs: list[str] = []
        self.running = False
        # The BMC has reported that since it has turned the machine on
        self.seen_running = threading.Event()
        self.next_boot: str | None = None
        self.image: str | None = None

    def boot(self, device: str, image: str | None) -> None:
        """C(device): Hdd, Cd or Pxe."""

    def cut(self) -> None:
        """The power is gone."""


class Driver(AbstractSystemsDriver):
    """The machines as sushy-tools wants them."""

    driver = "<machines of a test>"

    def __init__(self, machines: Sequence[Machine]) -> None:
        self.machines = {one.uuid: one for one in machines}

    @property
    def systems(self) -> list[str]:
        return list(self.machines)

    def uuid(self, identity: str) -> str:
        return self.machines[identity].uuid

    def name(self, identity: str) -> str:
        return self.machines[identity].serial

    def get_power_state(self, identity: str) -> str:
        machine = self.machines[identity]
        if not machine.running:
            return "Off"
        machine.seen_running.set()
        return "On"

    def set_power_state(self, identity: str, state: str) -> None:
        machine = self.machines[identity]
        if state == "ForceOff" and machine.running:
            machine.running = False
            machine.cut()
        elif state == "On" and not machine.running:
            device, machine.next_boot = machine.next_boot or "Hdd", None
            machine.running = True
            machine.seen_running.clear()
            machine.boot(device, machine.image)

    def get_nics(self, identity: str) -> list[dict[str, str]]:
        return [{"id": str(number), "mac": mac} for number, mac in enumerate(self.machines[identity].macs)]

    def get_boot_device(self, identity: str) -> str:
        return self.machines[identity].next_boot or "None"

    def set_boot_device(self, identity: str, boot_source: str) -> None:
        self.machines[identity].next_boot = boot_source

    def get_boot_mode(self, identity: str) -> str:
        return "UEFI"

    def set_boot_mode(self, identity: str, boot_mode: str) -> None:
        assert boot_mode == "UEFI"

    def get_boot_image(self, identity: str, device: str) -> tuple[str | None, bool, bool]:
        image = self.machines[identity].image
        return image, True, bool(image)

    def set_boot_image(
        self, identity: str, device: str, boot_image: str | None = None, write_protected: bool = True
    ) -> None:
        self.machines[identity].image = boot_image


class Bmc:
    """A running emulator. C(writes): the requests that were to change something, in order."""

    def __init__(self, address: str, certificate: Path) -> None:
        self.address = address
        self.certificate = certificate
        self.writes: list[tuple[str, str, Any]] = []
        # Model and FirmwareVersion, if it is an iDRAC
        self.idrac: dict[str, str] = {}
        self.pending_job = False
        # Properties that replace those in the answers, by the end of their path
        self.shown: dict[str, dict[str, Any]] = {}

    @property
    def login(self) -> dict[str, Any]:
        """Options of the module C(bmc)."""
        return {"address": self.address, "username": USER, "password": PASSWORD, "ca_path": str(self.certificate)}


def _import_configuration(bmc: Bmc, machine: Machine, settings: str) -> flask.Response:
    if bmc.pending_job:
        problem = {"MessageId": "IDRAC.2.8.LC068", "Message": "A job is pending."}
        return flask.make_response({"error": {"@Message.ExtendedInfo": [problem]}}, 400)
    if 'FirstBootDevice">VCD-DVD<' in settings and 'BootOnce">Enabled<' in settings:
        machine.next_boot = "Cd"
    return flask.make_response({}, 200)


@contextlib.contextmanager
def serve(directory: Path, machines: Sequence[Machine], host: str = "127.0.0.1") -> Iterator[Bmc]:
    """One BMC for all machines, with HTTPS and a password. The emulator is one object: only one at a time."""
    directory.mkdir(exist_ok=True)
    certificate, key, users = directory / "bmc.pem", directory / "bmc.key", directory / "users"
    selfsigned.make(certificate, key, rsa=False)
    users.write_text(f"{USER}:{bcrypt.hashpw(PASSWORD.encode(), bcrypt.gensalt(4)).decode()}\n")
    driver = Driver(machines)
    app = emulator.app
    app.config["SUSHY_EMULATOR_STATE_DIR"] = str(directory)
    app._cache = {emulator.Application.systems.fget.__wrapped__: {(frozenset(), frozenset()): driver}}
    for name in ("sushy_tools", "werkzeug", app.logger.name):
        logging.getLogger(name).setLevel(logging.ERROR)
    plain, hooks = flask.Flask.wsgi_app.__get__(app), app.after_request_funcs
    guarded, turn = emulator.RedfishAuthMiddleware(plain, str(users)), threading.Lock()

    def in_turn(environment: dict[str, Any], start_response: Any) -> Any:
        """The emulator makes its databases at the first request, and fails if two do that at once."""
        with turn:
            return guarded(environment, start_response)

    app.wsgi_app = in_turn
    server = make_server(host, 0, app, threaded=True, ssl_context=(str(certificate), str(key)))
    bmc = Bmc(f"{host}:{server.port}", certificate)

    def complete(response: flask.Response) -> flask.Response:
        request = flask.request
        if request.method != "GET":
            path = request.path.replace("/redfish/v1/Systems/", "")
            for machine in machines:
                path = path.replace(machine.uuid, machine.serial)
            bmc.writes.append((request.method, path, request.get_json(silent=True)))
            if bmc.idrac and request.path == DELL_IMPORT:
                return _import_configuration(bmc, machines[0], request.get_json()["ImportBuffer"])
        elif request.endpoint == "manager_resource" and bmc.idrac:
            actions = {"Oem": {"#OemManager.ImportSystemConfiguration": {"target": DELL_IMPORT}}}
            own = {"Id": "iDRAC.Embedded.1", "Actions": actions, **bmc.idrac}
            response.set_data(json.dumps(json.loads(response.get_data()) | own))
        elif request.endpoint == "system_resource":
            machine = driver.machines[request.view_args["identity"]]
            system = json.loads(response.get_data())
            system |= {"SerialNumber": machine.serial, "Manufacturer": machine.manufacturer}
            system["Boot"] |= {
                "BootSourceOverrideEnabled": "Once" if machine.next_boot else "Disabled",
                "HttpBootUri": None,
            }
            response.set_data(json.dumps(system))
        for end, properties in bmc.shown.items():
            if request.method == "GET" and request.path.endswith(end):
                response.set_data(json.dumps(json.loads(response.get_data()) | properties))
        return response

    app.after_request_funcs = {None: [complete]}
    thread = threading.Thread(target=server.serve_forever, args=[0.01], daemon=True)
    thread.start()
    try:
        yield bmc
    finally:
        server.shutdown()
        thread.join()
        server.server_close()
        app.after_request_funcs = hooks
