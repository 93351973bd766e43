# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A marked secret in each field and variable that can hold a URL or a header is in no output and in no file.

The fields come from the definitions and the argument specs. SECRET_SEED selects other secrets.
"""

import json
import os
import random
import re
import string
from types import SimpleNamespace

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts.proof import Proof
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER, VIRTUAL_ENVIRONMENT
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.all import RESOURCES
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import errors
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.secrecy import url_secrets
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import Change, Present, declared
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import confidential
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import resources as gather
from ansible_collections.baremetal.proxmox.plugins.module_utils.history import reading, recorder, store
from ansible_collections.baremetal.proxmox.plugins.module_utils.history.events import Origin
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes, resources, resources_info
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather.phases import patch
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import SPECS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.tests import canaries
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_resources, test_secrets_covered
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_patch import apply_patch, host_of
from fileserver import FileServer
from validate_in_process import judge

RANDOM = random.Random(int(os.environ.get("SECRET_SEED", "0")))
HOLDS_URL = re.compile(r"^(?:\w+_)?(?:url|uri|headers?|proxy) |^\w+ (?:\w+ ){0,9}UR[LI]\b| or URL of")
# No secret can be in their values, although their descriptions mention a URL
OTHERS = {"compression", "proxy_exceptions", "pve_base_proxy_exceptions", "secret", "disable"}
EXAMPLES = [
    *canaries.CALLS,
    canaries.Call("guest_image", [{"name": "one.iso", "storage": "local", "type": "iso", "url": "unset"}]),
]
# The stand-in would have to be a CA or download a file
ONLY_PLANNED = ("acme_account", "pbs_acme_account", "guest_image")


def secret():
    return canaries.canary("".join(RANDOM.choices(string.ascii_letters + string.digits, k=12)), "")


def holds_url(name, description):
    text = description if isinstance(description, str) else " ".join(description or ())
    return name not in OTHERS and bool(HOLDS_URL.search(f"{name} {text}"))


def valid_values(name, host, *, webhook=False):
    if "header" in name:
        return [{"Authorization": f"Bearer {secret()}"}, {"X-Room": secret(), "Content-Type": "text/plain"}]
    urls = [f"http://{host}/one?id={secret()}", f"http://me:{secret()}@{host}/one"]
    return [*urls, f"http://{host}/hooks/{secret()}"] if webhook else urls


def wrong_values(name, *, webhook=False):
    if "header" in name:
        line = f"Authorization: Bearer {secret()}"
        return [line, [line], {line: None}, {"Authorization": [secret()]}]
    good = valid_values(name, "host.invalid", webhook=webhook)
    logins = [f"me:{secret()} {secret()}", f"me:{secret()}{'x' * 90}", secret()]
    if name != "directory":
        # the stand-in would derive the CA's terms from the text before the slash
        logins.append(f"me:{secret()}/{secret()}")
    values = [f"http://{login}@host.invalid/one" for login in logins]
    for url in good:
        values += [url.removeprefix("http://"), url.replace("http", "htp"), f'"{url}"', [url], {"url": url}]
    return values


def find_fields():
    for resource in RESOURCES:
        for one in resource.fields:
            if holds_url(one.option, one.doc) and one.kind.option["type"] != "bool" and not one.secret:
                yield pytest.param(resource(), one, id=f"{resource.variable}.{one.option}")


def find_variables(options, path=()):
    for name, option in options.items():
        if holds_url(name, option.get("description")):
            yield (*path, name)
        yield from find_variables(option.get("options") or {}, (*path, name))


def as_options(resource, items, **options):
    key = resource.variable.removeprefix("pve_sdn_") if resource.module == "sdn" else "config"
    return {resource.module: {key: items, **options}}


def example(resource, field):
    """Return an item of a type that takes a URL or headers in the field."""
    (key,) = as_options(resource, [])[resource.module]
    for call in EXAMPLES:
        for item in call.arguments.get(key, ()) if call.module == resource.module else ():
            if field.name in resource.variants[item.get("type")].names and item.get("type") != "smtp":
                return {name: value for name, value in item.items() if name != "secret"}
    raise AssertionError(f"add an example of {resource.module} to EXAMPLES")


def write_inventory(directory, variables):
    file = directory / "hosts.yml"
    groups = {"pve": {"hosts": {"pve1": None}}, "pbs": {"hosts": {"pbs1": None}}}
    groups["pbs" if next(iter(variables)).startswith("pbs_") else "pve"]["vars"] = variables
    file.write_text(yaml.safe_dump(groups))
    return file


def assert_clean(*outputs):
    text = json.dumps(outputs, default=vars)
    assert canaries.found_in(text) == [], re.findall(r".{0,150}canaryZ.{0,50}", text)


class Server:
    """Each result is searched for secrets."""

    def __init__(self, resource, directory, monkeypatch):
        self.resource, self.monkeypatch = resource, monkeypatch
        self.product = BACKUP_SERVER if resource.part == "backup_server" else VIRTUAL_ENVIRONMENT
        if self.product is BACKUP_SERVER:
            self.api = BackupStandIn(directory / "node", monkeypatch, "4.2")
        else:
            self.api = StandIn(directory / "node", monkeypatch, "9.2")
        (directory / "history/priv").mkdir(parents=True)
        (directory / "history/local").symlink_to("nodes/pve1")
        self.journal = []
        monkeypatch.setattr(store, "PMXCFS", directory / "history")
        monkeypatch.setattr(store.syslog, "syslog", lambda *words: self.journal.append(words))
        monkeypatch.setenv(recorder.VARIABLE, recorder.Request(Origin("a1"), 1, "pve1", "resources").encode())

    def call(self, items, main=resources.main, **options):
        with self.monkeypatch.context() as patches:
            patches.setattr(resources, "main", main)
            result = test_resources.run(self.api, as_options(self.resource, items, **options), patches)
        assert_clean(result)
        return result

    def plan(self, *items):
        """Each item is a step of its own, so that no refusal hides another."""
        step = {"step": "resources", "id": "resources.cluster"}
        steps = [step | {"modules": as_options(self.resource, [item])} for item in items]
        run = self.api.run
        with self.monkeypatch.context() as patches:
            patches.setattr(self.api, "run", lambda start, **_options: run(start, steps=steps, host="pve1"))
            return self.call([], planned_changes.main)["planned"]

    def gather(self):
        found = gather.read(Api(FakeClient(self.api, product=self.product)), self.resource.part, gather.Found())
        assert_clean(found)
        return found


def refusal(approved, lines):
    variables = {"inventory_hostname": "pve1", "groups": {}, "proxmox_plan": json.loads(json.dumps(approved))}
    return "\n".join(approval.refusal(Run(variables, DataLoader()).own, lines))


@pytest.fixture(scope="module")
def host():
    with FileServer({}) as server:
        yield server.url.removeprefix("http://")


@pytest.mark.slow
@pytest.mark.parametrize(("resource", "field"), list(find_fields()))
def test_field_of_a_resource(resource, field, host, tmp_path, monkeypatch):
    server, item, option = Server(resource, tmp_path, monkeypatch), example(resource, field), field.option
    item |= {key: f"http://{host}" for key in item.keys() & {"url", "directory"}}
    webhook = item.get("type") == "webhook"
    wrong = []
    for number, value in enumerate(wrong_values(option, webhook=webhook)):
        wrong.append(item | {option: value, resource.key.option: f"a{number}{item[resource.key.option]}"})
    verdict = judge(write_inventory(tmp_path, {resource.variable: wrong}), partial=True)
    assert_clean(verdict.errors, verdict.warnings)
    server.plan(*wrong)

    first, second = (valid_values(option, host, webhook=webhook) for _version in range(2))
    for old, new in zip(first, second, strict=True):
        before, after = item | {option: old}, item | {option: new}
        approved, lines = server.plan(before), server.plan(after)
        if resource.module in ONLY_PLANNED:
            continue
        assert (refusal(approved, approved), f": {option}" in refusal(approved, lines)) == ("", True)
        assert_clean(refusal(approved, lines))
        created = server.call([before])
        if created["failed"] and server.product is BACKUP_SERVER and "@" in str(old):
            # its schema for URLs has no login
            continue
        assert created["changed"]
        assert server.plan(before) == []
        assert option in server.plan(after)[0]["change"]

        found = server.gather()
        assert any(confidential.REASON in note for note in found.notes)
        assert not server.call(found.variables.get(resource.variable, []))["changed"]
        for items in ([], [after]):
            assert confidential.REASON in str(server.call(items, resources_info.main, state="replaced")["differences"])
        assert server.call([after])["changed"]
        assert server.plan(after) == []
    if resource.module not in ONLY_PLANNED:
        assert option in str(server.journal)
        assert_clean(server.journal, [str(one) for one in reading.read().records["a1"].changes()])
        assert_clean([file.read_text() for file in (tmp_path / "history/priv").rglob("*") if file.is_file()])


@pytest.mark.slow
def test_variables_of_roles(tmp_path):
    own = {name: option for name, option in SPECS.options.items() if name not in {one.variable for one in RESOURCES}}
    paths = list(find_variables(own))
    assert {("pve_host_repository_url",), ("pve_alerts_webhooks", "header"), ("pbs_server_media",)} <= set(paths)
    columns = [[*valid_values(path[-1], "host.invalid"), *wrong_values(path[-1])] for path in paths]
    for number in range(max(map(len, columns))):
        variables = {}
        for path, values in zip(paths, columns, strict=True):
            value = values[number % len(values)]
            if len(path) == 1:
                variables[path[0]] = value
            elif own[path[0]]["type"] == "list":
                variables.setdefault(path[0], [{"name": "one"}])[0][path[1]] = value
            else:
                variables.setdefault(path[0], {})[path[1]] = value
        verdict = judge(write_inventory(tmp_path, {"pve_cluster_name": "rack"}), variables)
        assert_clean(verdict.errors, verdict.warnings)


@pytest.mark.slow
def test_options_of_operations(monkeypatch, capfd):
    """Ansible writes the options of a module to the journal, unless the module prevents that."""
    seen = set()
    for module in set(canaries.module_names()) - {one.module for one in RESOURCES}:
        for path, _option in canaries.options(canaries.argument_spec(module)):
            *outer, name = path.split(".")
            if not holds_url(name, "") or len(outer) > 1:
                continue
            seen.add(module)
            for value in [*valid_values(name, "host.invalid"), *wrong_values(name)[:4]]:
                arguments = {outer[0]: {name: value}} if outer else {name: value}
                call = canaries.Call(module, where="node")
                assert_clean(test_secrets_covered._run(call, arguments, monkeypatch, capfd))
    assert {"apt_repositories", "ceph_upgrade"} <= seen


def test_diffs_of_files_and_errors_are_masked():
    url = f"https://me:{secret()}@mirror.invalid/debian?key={secret()}"
    ended = []

    class Module:
        exit_json = fail_json = staticmethod(lambda **result: ended.append(result))

    def fail(_module):
        raise errors.ProxmoxError(f"apt cannot download {url}.", stderr=f"'{url}' failed")

    errors.run(Module, lambda _module: {"diff": [{"before": "", "after": f"URIs: {url}\n"}]})
    errors.run(Module, fail)
    assert_clean(ended)
    assert ended[1]["msg"] == "apt cannot download https://********@mirror.invalid/debian?********."


HOOK = {"name": "chat", "type": "webhook", "method": "post"}
TARGETS = "pve_datacenter_notification_targets"


@pytest.mark.slow
def test_patch_leaves_out_webhook_secrets_and_says_so(tmp_path, monkeypatch):
    api, file = StandIn(tmp_path / "node", monkeypatch, "9.2"), tmp_path / "inventory.patch"
    by_path = HOOK | {"url": f"https://chat.invalid/hooks/{secret()}"}
    by_header = HOOK | {"name": "other", "url": "https://chat.invalid", "header": {"Authorization": secret()}}
    with monkeypatch.context() as patches:
        test_resources.run(api, {"notification_target": {"config": [by_path, by_header]}}, patches)
    gone = by_header | {"name": "gone"}
    for items in ([], [by_path | {"comment": "old"}, by_header | {"header": {"Authorization": secret()}}, gone]):
        inventory = write_inventory(tmp_path, {TARGETS: items})
        output = apply_patch(api, inventory, file, ["all"], ["notification_target"])
        assert_clean(output, file.read_text())
        assert re.search(r"Not in the patch:(\n  .*)*header.*password or a token", output)
        assert ("name: other" in file.read_text()) == (not items)


def test_failed_test_message_does_not_quote_the_webhook():
    def post(path):
        raise errors.ApiError(500, "POST", path, f"https://chat.invalid/hooks/{secret()}: status code 404")

    client = SimpleNamespace(product=VIRTUAL_ENVIRONMENT, post=post)
    assert Proof(client, None)._failure("chat", "webhook") == "https://chat.invalid/********: status code 404"


def test_patch_looks_for_new_targets_on_a_backup_server(tmp_path):
    run = host_of(write_inventory(tmp_path, {"pbs_server_state": "merged"}), ansible_play_hosts=["pve1", "pbs1"]).run
    (call,) = patch.read(run.host("pbs1"))
    assert call.arguments["config"]["pbs_notification_target"] == {"config": [], "state": "replaced"}


def test_changed_snippet_is_planned_as_replaced():
    resource = next(one() for one in RESOURCES if one.module == "guest_snippet")
    for copies, old in (({"pve1": "a", "pve2": "b"}, {"content": "(set)"}), ({}, {})):
        present = Present("local a.yml", None, {}, {"copies": copies, "content": None})
        (change,) = declared(resource, Change("update", present.key, None, present, {"content": "c"})).changes
        assert (change.old, change.new) == (old, {"content": "(secret)"})


def test_approved_plan_of_an_earlier_release_still_counts(tmp_path, monkeypatch):
    resource = next(one() for one in RESOURCES if one.variable == TARGETS)
    server = Server(resource, tmp_path, monkeypatch)
    old, new = ({"url": f"https://chat.invalid/{secret()}", "header": {"X-Key": secret()}} for _version in range(2))
    server.call([HOOK | old | {"secret": {"a": secret()}}])
    (line,) = server.plan(HOOK | new | {"secret": {"b": secret()}})
    assert (line["old"]["secret"], line["new"]["secret"]) == ("(set)", "(secret)")
    earlier = line | {"old": old, "new": new | {"secret": "(secret)"}}
    assert refusal([earlier], [line]) == ""
    said = refusal([earlier | {"new": earlier["new"] | {"url": old["url"]}}], [line])
    assert "webhook:chat: url would be" in said
    assert_clean(said)


@pytest.mark.parametrize(
    "value",
    [
        "cannot reach https://[fd00::1]:8006/api2/json/access/users/root@pam",
        "GET https://pve1:8006/access/users/root@pam failed",
        HOOK | {"url": "https://chat.invalid/api/webhooks/{{ secrets.a }}?token={{ secrets.b }}"},
        HOOK | {"url": "https://chat.invalid/", "header": {"Authorization": "Bearer {{ secrets.a }}", "Title": "Rack"}},
        {
            "url": "https://images.invalid/@latest/one.iso",
            "proxmox-default-headers": "2.0",
            "after_header": "/etc/motd",
        },
    ],
)
def test_values_without_secrets_stay_readable(value):
    assert url_secrets.mask_values(value) == value


def test_only_a_comment_with_a_clear_secret_is_left_out_of_an_inventory():
    item = {"comment": "https://wiki.invalid/?page=7", "description": "See https://me:word@wiki.invalid"}
    assert confidential.find_options(item) == ["description"]


@pytest.mark.parametrize(
    ("body", "is_secret"),
    [
        ('{"token": "azGDORePK8gMaC0Q", "message": {{ json message }} }', True),
        ("token=hunter&message={{ url-encode message }}", True),
        ('{"routing_key": {{ json "azGDORePK8gMaC0Q" }} }', True),
        ({"key": "azGDORePK8gMaC0Q"}, True),
        ('{"content": {{ json title }} }', False),
        ('{"token": "{{ secrets.token }}", "action": "trigger"}', False),
        ("{{ message }}", False),
    ],
)
def test_body_of_a_webhook_is_masked_like_its_url(body, is_secret):
    shown = url_secrets.mask_values({"body": body})
    assert bool(re.fullmatch(r"\(secret:\w{4}\)", str(shown["body"]))) is is_secret
    assert url_secrets.mask_values(shown) == shown
    assert confidential.find_options({"body": body}) == ["body"] * is_secret
