# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""No error quotes a secret from a header or a URL."""

import json
from collections import defaultdict
from urllib.parse import quote

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts import sending
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import client, file_backup_runner
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import VIRTUAL_ENVIRONMENT
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import repositories
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt.repository_options import Repository
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.secrecy import masking
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from fileserver import FileServer

# refused before any connection
MALFORMED = "http://hook.invalid:canary/"


def headers(**given):
    login = {"api_host": "pve.invalid", "api_user": "me@pve", "api_token_id": "ci", "api_token_secret": "canary"}
    return client._remote_session(defaultdict(bool, login | given), VIRTUAL_ENVIRONMENT)._identity.headers("GET")


def refusal(function, *arguments, **options):
    with pytest.raises((ProxmoxError, file_backup_runner.Failed)) as caught:
        function(*arguments, **options)
    assert "canary" not in str(caught.value)
    return str(caught.value)


def test_an_api_token_loses_its_line_end():
    assert headers(api_token_id="ci\n", api_token_secret="canary\r\n") == {
        "Authorization": "PVEAPIToken=me@pve!ci=canary"
    }


@pytest.mark.parametrize("option", ["api_user", "api_token_id", "api_token_secret"])
def test_a_malformed_api_token_is_refused(option):
    assert "contains a" in refusal(headers, **{option: "canary\nmore"})


@pytest.mark.parametrize("path", ["missing", "key", "key?token=canary 1"])
def test_the_login_of_a_mirror_is_not_shown(path):
    with FileServer({"key": b"another key"}) as server:
        url = f"{server.url.replace('://', '://me:canary@')}/{path}"
        item = Repository(
            name="a", uri="b", suite="c", components=[], signed_by="/d", keyring_url=url, checksum=f"sha256:{'0' * 64}"
        )
        assert server.url in refusal(repositories._download, item)


def test_malformed_hooks_are_not_shown(tmp_path, monkeypatch):
    monkeypatch.setenv("no_proxy", "*")
    assert "malformed" in refusal(sending.heartbeat, Machine(tmp_path), MALFORMED)
    assert "malformed" in refusal(file_backup_runner._to_webhook, {"webhook": MALFORMED}, {})


@pytest.mark.parametrize("spelled", [repr, str.encode, json.dumps, quote, str.strip])
def test_a_module_masks_other_spellings(monkeypatch, spelled):
    def start(_connect):
        module = masking.Module(argument_spec={"token": {"type": "str", "no_log": True}})
        module.fail_json(f"refused: {spelled(module.params['token'])}")

    message = run_module(monkeypatch, start, {"token": "canary-ä\\1\n"})["msg"]
    assert message.startswith("refused: ") and "canary" not in message
