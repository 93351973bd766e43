"""What the collection uses of Ansible without a public API."""

import inspect
import json
import re
import subprocess
import sys
from pathlib import Path

import known_secrets
import pytest
from ansible.executor import module_common
from ansible.inventory.host import Host
from ansible.inventory.manager import InventoryManager
from ansible.module_utils import secrets as registry
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible.playbook.block import Block
from ansible.playbook.task import Task
from ansible.plugins.action import ActionBase
from ansible.plugins.callback.default import CallbackModule
from ansible.vars.manager import VariableManager
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common.vault import decrypted
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.history.steps import has_rescue
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.hooks.facts import PreviewedFacts
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.hooks.vaults import vaulted_variables

MODULE = """
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.secrecy.masking import Module

class Probe(Module):
    def prepare(self):
        super().prepare()
        self.written = self.params.get("count")

module = Probe({"count": {"type": "int", "default": 3}})
module.exit_json(written=module.written, checked=module.params["count"])
"""


def test_prepare_runs_before_the_options_are_checked():
    given = json.dumps({"ANSIBLE_MODULE_ARGS": {}})
    done = subprocess.run([sys.executable, "-c", MODULE], input=given, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    result = json.loads(done.stdout)
    assert (result["written"], result["checked"]) == (None, 3)


@pytest.mark.parametrize(
    "content", [b"", "gr\u00fc\u00df\r\n".encode(), bytes(range(256))], ids=["empty", "text", "binary"]
)
@pytest.mark.parametrize("encrypt", [False, True])
def test_decrypted_keeps_every_byte(tmp_path, content, encrypt):
    secrets = [("default", VaultSecret(b"password"))]
    loader = DataLoader()
    loader.set_vault_secrets(secrets)
    (tmp_path / "file").write_bytes(VaultLib(secrets).encrypt(content) if encrypt else content)
    assert decrypted(str(tmp_path / "file"), loader) == content


def test_loader_remembers_the_files_that_it_has_decrypted(tmp_path):
    secrets = [("default", VaultSecret(b"password"))]
    loader = DataLoader()
    loader.set_vault_secrets(secrets)
    (tmp_path / "sealed.yml").write_bytes(VaultLib(secrets).encrypt(b"sealed: 1"))
    (tmp_path / "plain.yml").write_text("plain: 2")
    for name in ("sealed.yml", "plain.yml"):
        loader.load_from_file(str(tmp_path / name))
    assert vaulted_variables({}, loader) == {"sealed": [1]}


def test_a_fact_can_be_taken_back():
    manager = VariableManager(loader=DataLoader(), inventory=InventoryManager(DataLoader(), sources="pve1,"))
    facts = PreviewedFacts(manager)
    facts.turn_to("hook")
    manager.set_nonpersistent_facts("pve1", {"previewed": 1})
    facts.turn_to("")
    assert "previewed" in manager.get_vars(host=Host("pve1"))
    facts.take_back("hook")
    assert "previewed" not in manager.get_vars(host=Host("pve1"))


def test_playbooks_load_the_callback_of_hooks(tmp_path):
    """Ansible does not promise to look for plugins beside the playbooks of a collection."""
    loader = Path("playbooks/callback_plugins/baremetal_proxmox_hooks.py")
    imported = {"ansible.builtin.import_playbook": "baremetal.proxmox.record"}
    (tmp_path / "play.yml").write_text(json.dumps([imported]))
    for playbook in ("baremetal.proxmox.record", str(tmp_path / "play.yml")):
        command = ["ansible-playbook", "-vvvv", playbook]
        done = subprocess.run(command, input="", capture_output=True, text=True, timeout=120, check=False)
        loaded = re.search(r"Loading callback plugin baremetal.proxmox.hooks .* from (\S+)", done.stdout + done.stderr)
        assert Path(loaded[1]).name == loader.name


def test_task_knows_whether_it_is_rescued():
    outer = Block()
    inner = Block(parent_block=outer)
    tried, rescuing = Task(block=inner), Task(block=outer)
    inner.block, outer.block, outer.rescue = [tried], [inner], [rescuing]
    assert (has_rescue(tried.copy()), has_rescue(rescuing.copy())) == (True, False)


def test_step_can_apply_module_defaults():
    names = inspect.signature(module_common._apply_action_arg_defaults).parameters
    assert list(names) == ["action", "task", "action_args", "templar"]


def test_actions_can_override_the_execution():
    assert "module_name" in inspect.signature(ActionBase._execute_module).parameters
    assert "self._discovered_interpreter_key = " in inspect.getsource(ActionBase)


def test_step_sends_a_bundle_and_the_whole_module_if_that_does_not_fit(tmp_path):
    python = tmp_path / "python"
    python.write_text(
        f"""#!/bin/sh
grep -o -E 'plugins.modules.(node_info|baremetal_proxmox_launcher)' | head -1 >> {tmp_path}/sent
[ "$(wc -l < {tmp_path}/sent)" = 1 ] && echo '{{"failed": true, "not_unpacked": true}}' || echo '{{"node": {{}}}}'
"""
    )
    python.chmod(0o755)
    step = {"baremetal.proxmox.step": {"name": "ceph.read"}}
    misspelt = {"module_defaults": {"baremetal.proxmox.node_info": {"misspelt": 1}}, "register": "answer"}
    tasks = [
        {**step, "vars": {"ansible_python_interpreter": str(python), "ansible_pipelining": True}},
        {**step, **misspelt, "failed_when": "'(baremetal.proxmox.node_info) module: misspelt' not in answer.msg"},
    ]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    command = ["ansible-playbook", str(tmp_path / "play.yml")]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert re.fullmatch(r"\S+_launcher\n\S+node_info\n", (tmp_path / "sent").read_text())


@pytest.mark.parametrize("delegated", [{}, {"delegate_to": "other"}], ids=["own", "delegated"])
def test_step_starts_again_with_the_python_that_has_rados(tmp_path, delegated):
    python = tmp_path / "python"
    python.write_text("""#!/bin/sh\ncat > /dev/null\necho '{"failed": true, "other_python": true}'\n""")
    python.chmod(0o755)
    own = f"ansible_connection=local ansible_pipelining=true ansible_python_interpreter={python}"
    (tmp_path / "hosts").write_text(f"first {own}\nother {own}\n")
    step = {"baremetal.proxmox.step": {"name": "ceph.read"}, "register": "answer", **delegated}
    play = {"hosts": "first", "gather_facts": False, "tasks": [{**step, "failed_when": "'node' not in answer"}]}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    command = ["ansible-playbook", "-i", str(tmp_path / "hosts"), str(tmp_path / "play.yml")]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_neither_python_nor_ansible_is_patched():
    patches = re.compile(r"meta_path|zipimport|\bgc\.|_low_level_execute_command")
    plugins = Path(__file__).parents[2] / "plugins"
    assert [file.name for file in plugins.rglob("*.py") if patches.search(file.read_text())] == []


def test_callback_can_suppress_the_task_banner():
    assert "self._last_task_banner != " in inspect.getsource(CallbackModule)
    assert Task()._uuid


def test_confirmations_report_a_refusal_at_once(tmp_path):
    """They would take it for a broken connection, and try again until the change is rolled back."""
    calls = {"firewall_confirm": {"timeout": 1}, "node_network_confirm": {"transaction": {"timeout": 1}}}
    tasks = []
    for name, options in calls.items():
        refused = "answer.msg.startswith('Unsupported parameters') or answer.msg.startswith('missing required')"
        tasks += [
            {f"baremetal.proxmox.{name}": {**options, "misspelt": 1}, "register": "answer", "failed_when": False},
            {"ansible.builtin.assert": {"that": refused, "fail_msg": "{{ answer.msg }}"}},
        ]
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    done = subprocess.run(
        ["ansible-playbook", str(tmp_path / "play.yml")],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr


def test_controller_gets_no_word_to_mask_everywhere():
    code = MODULE.partition("class Probe")[0] + (
        "module = Module(dict.fromkeys(['path', 'token'], {'no_log': True}))\n"
        "module.exit_json(name='alerts-chat', url='/chat')"
    )
    given = json.dumps({"ANSIBLE_MODULE_ARGS": {"path": "chat", "token": "7f3a-91bc-44de"}})
    done = subprocess.run([sys.executable, "-c", code], input=given, capture_output=True, text=True, check=True)
    result = json.loads(done.stdout)
    assert (result["name"], "chat" in result["url"]) == ("alerts-chat", False)
    assert result["_ansible_new_secrets"] == ["7f3a-91bc-44de"]


def test_a_secret_of_one_test_does_not_reach_the_next():
    for _ in range(2):
        registry.register_secret("approval")
        assert "approval" not in registry.mask_secrets("without an approval")
        known_secrets.forget()
        assert registry.mask_secrets("without an approval") == "without an approval"
