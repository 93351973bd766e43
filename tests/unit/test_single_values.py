# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Values that are nearly right: line ends, ports, and texts in place of lists."""

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Refused
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import Values
from ansible_collections.baremetal.proxmox.tests import selfsigned
from validate_in_process import judge

RELAY = {"server": "mail.example.org", "sender": "pve@example.org"}
SMTP = {"name": "out", "type": "smtp", "server": "mail", "from_address": "a@example.org", "mailto": ["b@example.org"]}
URL = "https://chat.example.org/hook"


def read(name, value):
    return Values("pve1", {name: value}, DataLoader())[name]


def findings(tmp_path, name, value):
    own = {"ansible_host": "192.0.2.11", "pve_cluster_name": "lab", "pve_alerts_mailto": ["ops@example.org"]}
    own |= {"pve_base_proxy_username": "apt", name: value}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pve": {"hosts": {"pve1": own}}}))
    return judge(tmp_path / "hosts.yml").findings


@pytest.mark.parametrize("head", ["", "# Our CA\n", "subject=O = Example, CN = CA\n"])
def test_text_of_a_pem_file(tmp_path, head):
    selfsigned.make(tmp_path / "ca.pem")
    text = (tmp_path / "ca.pem").read_text()
    (item,) = read("pve_base_ca_certificates", head + text)
    assert item.endswith(text.strip())
    assert findings(tmp_path, "pve_base_ca_certificates", head + text) == []


def test_urls_and_headers_lose_their_line_end():
    given = {"name": "chat", "url": f"{URL}\n", "header": {"X-Token": "abc\r\n"}}
    assert read("pve_alerts_webhooks", [given]) == [{"name": "chat", "url": URL, "header": {"X-Token": "abc"}}]
    assert read("pve_alerts_heartbeat", f"{URL}\n") == URL


@pytest.mark.parametrize(
    ("name", "value", "words", "warning"),
    [
        ("pve_base_proxy_password", "s3cr3t!\n", "line end", False),
        ("pve_base_proxy_username", "apt\n", "line end", False),
        ("pve_base_proxy", "http://[2001:db8::1]:65536/", "65535", False),
        ("pve_alerts_heartbeat", "https://up.example.org:0/a", "65535", False),
        ("pve_alerts_webhooks", [{"name": "chat", "url": f"{URL} b"}], "spaces", False),
        ("pve_cluster_root_password", "s3cr3t!\n", "line end", True),
        ("pve_alerts_severities", "notice,warning", "error is not", True),
        ("pve_alerts_relay", RELAY | {"port": "465"}, "needs tls", True),
        ("pve_alerts_relay", RELAY | {"port": 587, "security": "tls"}, "needs starttls", True),
        ("pve_alerts_syslog", [{"server": "logs", "port": 6514}], "needs tls", True),
        ("pve_datacenter_notification_targets", [SMTP | {"port": 465, "mode": "starttls"}], "needs tls", True),
    ],
)
def test_finding(tmp_path, name, value, words, warning):
    (found,) = findings(tmp_path, name, value)
    assert found.path.startswith(name) and words in found.problem
    assert found.warning is warning
    assert "s3cr3t" not in str(found)


@pytest.mark.parametrize(("port", "security"), [(465, "tls"), (25, "none"), (2525, "tls")])
def test_matching_port(tmp_path, port, security):
    assert findings(tmp_path, "pve_alerts_relay", RELAY | {"port": port, "security": security}) == []


def test_limit_applies_to_a_text():
    with pytest.raises(Refused, match="50001 items exceed"):
        read("pve_host_packages", "tree\n" * 50_001)
