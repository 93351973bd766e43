"""Runs the collection's action plugins and modules in this process. Those that work on the host itself are played."""

import contextlib
import copy
import io
import json
import os
import traceback
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace

from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure
from ansible.module_utils import basic
from ansible.module_utils.common import warnings
from ansible.module_utils.testing import patch_module_args
from ansible.plugins.action import ActionBase
from known_secrets import WITH_INVOCATION, as_registered

from .clock import CLOCK
from .collection import load
from .faults import HostDied
from .wiring import WIRING

# What node_info reads without a machine, and what it finds for the rest
_GATHERED = ("cluster", "storage", "strays")
_OF_MACHINE = {
    "api": {"answers": True, "error": None},
    "guest_keys": [],
    "services": {},
    "packages": {},
    "watchdogs": [],
    "ceph": {"answers": False, "installed": False},
}


@dataclass
class Task:
    """What the action plugins use of Ansible's class."""

    action: str
    args: dict
    name: str
    check_mode: bool
    delegate_to: str | None
    keywords: dict
    environment: list = field(default_factory=list)
    async_val = 0
    no_log = until = ignore_errors = _parent = None

    def __getattr__(self, name):
        if name in ("changed_when", "failed_when", "ignore_unreachable"):
            return self.keywords.get(name)
        raise AttributeError(name)

    def copy(self):
        return copy.copy(self)

    def get_play(self):
        return SimpleNamespace(vars={})

    def get_include_params(self):
        return {}


class InProcess(ActionBase):
    def run(self, tmp=None, task_vars=None):
        return {}

    def cleanup(self, force=False):
        pass

    def _execute_module(self, module_name=None, module_args=None, task_vars=None, **_options):
        task = self._task
        name, arguments = (module_name, module_args) if module_name else (task.action, task.args)
        environment = {key: value for part in task.environment for key, value in part.items()}
        return run_module(self._connection.host, name.rpartition(".")[2], arguments, task.check_mode, environment)


class OwnModule(load("plugin_utils.shipping.action").RunsOwnModule, InProcess):
    def run(self, tmp=None, task_vars=None):
        return self._execute_module(task_vars=task_vars)

    def send_only(self, *_arguments, **_options):
        pass


class Step(load("action.step").ActionModule, InProcess):
    def _with_defaults(self, _module, arguments):
        return arguments


class HistoryRecord(load("action.history_record").ActionModule, InProcess):
    pass


class Validation(load("action.validate_inventory").ActionModule, InProcess):
    """Most runs have the variables of an earlier one. Only a verdict without errors is kept, because errors are printed."""

    verdicts = {}

    def run(self, tmp=None, task_vars=None):
        hostvars = task_vars["hostvars"]
        key = repr([self._task.args, [hostvars[name] for name in task_vars["groups"]["all"]]])
        verdict = self.verdicts.get(key) or super().run(tmp, task_vars)
        if not verdict.get("failed"):
            self.verdicts[key] = verdict
        return verdict


class Played(InProcess):
    def run(self, tmp=None, task_vars=None):
        name, node = self._task.action.rpartition(".")[2], WIRING.world.nodes.get(self._connection.host)
        if node and name != "host_connection":
            _require_answer(node.name)
        return _PLAYED[name](node, self._task.args, self._task.check_mode)


def _log_in(node, arguments, check_mode):
    if arguments.get("wait_for") == "up" and not check_mode:
        # Somebody presses the power button. Ansible waits for all hosts at once, so in a cluster that is down, they
        # boot within the minute that a new HA manager waits before it fences (PVE/HA/NodeStatus.pm).
        world = WIRING.world
        is_down = not any(map(world.has_quorum, world.online))
        for name in world.named("off") if is_down else ():
            world.bring_back(name)
        world.bring_back(node.name)
        world.rounds(1)
    if not node.answers:
        return {"up": False, "error": "No route to host"}
    return {"up": True, "hostname": node.name, "controller": False}


def _upgrade(node, arguments, check_mode):
    packages = [{"name": "proxmox-kernel", "from": "1", "to": "2"}] * node.has_update
    reasons = ["a new kernel"] * (node.has_update or node.needs_reboot)
    installs = node.has_update and not (check_mode or arguments.get("download_only"))
    if installs:
        node.has_update, node.needs_reboot = False, True
    return {"changed": installs, "packages": packages, "reboot_required": reasons, "unfinished": False, "versions": []}


def _reboot(node, _arguments, _check_mode):
    world = WIRING.world
    world.shut_down(node.name)
    world.incidents.lost_quorum |= bool(world.online) and not any(map(world.has_quorum, world.online))
    world.rounds(2, 20)
    world.bring_back(node.name)
    world.rounds(1)
    return {"changed": True} if world.has_quorum(node.name) else {"failed": True, "msg": "Timed out waiting for quorum"}


def _copy(_node, arguments, _check_mode):
    Path(arguments["dest"]).write_text(arguments["content"])
    return {"changed": True}


_PLAYED = {
    "host_connection": _log_in,
    "node_upgrade": _upgrade,
    "reboot": _reboot,
    "copy": _copy,
    "packages": lambda *_arguments: {"changed": False},
}
_ACTIONS = {"step": Step, "history_record": HistoryRecord, "validate_inventory": Validation}


class ActionLoader:
    def has_plugin(self, _name):
        return True

    def get(self, name, **arguments):
        short = name.rpartition(".")[2]
        return (Played if short in _PLAYED else _ACTIONS.get(short, OwnModule))(**arguments)


def run_action(task, host, variables, loader):
    connection = SimpleNamespace(host=host, transport="simulated", _shell=SimpleNamespace(tmpdir=None))
    templar = SimpleNamespace(template=lambda value: value)
    arguments = {"task": task, "connection": connection, "play_context": None, "loader": loader, "templar": templar}
    action = ActionLoader().get(task.action, **arguments, shared_loader_obj=None)
    action._shared_loader_obj = SimpleNamespace(action_loader=ActionLoader())
    try:
        return dict(action.run(task_vars=variables))
    except AnsibleConnectionFailure as error:
        return {"unreachable": True, "msg": error.message}
    except AnsibleActionFail as error:
        return {"failed": True, "msg": error.message}


def _require_answer(host):
    if not WIRING.world.nodes[host].answers:
        raise AnsibleConnectionFailure("Failed to connect to the host via ssh: No route to host")


def run_module(host, name, arguments, check_mode, environment):
    _require_answer(host)
    if name == "node_info":
        arguments = {
            **arguments,
            "gather": [part for part in _GATHERED if part in arguments.get("gather", _GATHERED[:2])],
        }
    arguments = {**arguments, "_ansible_check_mode": check_mode, "_ansible_diff": True, "_ansible_module_name": name}
    arguments |= {"_ansible_tracebacks_for": [], **WITH_INVOCATION}
    main, output = load(f"modules.{name}").main, io.StringIO()
    warnings._global_warnings.clear()
    CLOCK.advance(1)
    with WIRING.world.on(host, is_busy=False), _as_module(environment), patch_module_args(arguments):
        try:
            with contextlib.redirect_stdout(output), contextlib.suppress(SystemExit):
                main()
        except HostDied:
            WIRING.faults.ending = None
            raise AnsibleConnectionFailure("Shared connection closed") from None
        except Exception:
            return {"failed": True, "msg": traceback.format_exc(-4)}
    result = as_registered(json.loads(output.getvalue()))
    result["warnings"] = [one["event"]["msg"] for one in result.get("warnings", ())]
    result.pop("exception", None)
    if "node" in result and name == "node_info":
        result["node"] = {**_OF_MACHINE, **result["node"]}
    return result


@contextlib.contextmanager
def _as_module(environment):
    root = Path(os.environ["PVE_STANDIN_ROOT"])
    load("module_utils.history.store").PMXCFS = root / "etc/pve"
    (root / "etc/pve/local").unlink(missing_ok=True)
    (root / "etc/pve/local").symlink_to(f"nodes/{root.name}")
    os.environ.update(environment)
    WIRING.in_module = True
    try:
        yield
    finally:
        WIRING.in_module = False
        for key in environment:
            del os.environ[key]


basic.AnsibleModule.log = lambda _self, message, log_args=None: WIRING.journal.append(str(message))
