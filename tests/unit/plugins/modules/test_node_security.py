# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""SSH keys, their rollback, and the hardening profile."""

import base64
import re

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.security import profile, rollback, ssh
from ansible_collections.baremetal.proxmox.plugins.module_utils.security.modules.node_security import NodeSecurity
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.site_machine import Box
from ansible_collections.baremetal.proxmox.tests.unit.validate_in_process import judge

TIMER = "baremetal-ssh-rollback.timer"
ARM = ["systemctl daemon-reload", f"systemctl enable {TIMER}", f"systemctl restart {TIMER}"]
RELOAD = ["sshd -t", "systemctl try-restart ssh.service"]


def key(number):
    data = b"\0\0\0\x0bssh-ed25519\0\0\0\x20" + bytes([number]) * 32
    return f"ssh-ed25519 {base64.b64encode(data).decode()} admin{number}"


@pytest.fixture
def box(tmp_path):
    found = Box(tmp_path / "root")
    found.put("/usr/bin/pveversion")

    def effective():
        usual = "permitrootlogin yes\nauthorizedkeysfile .ssh/authorized_keys\n"
        return usual + "\n".join(ssh.lines(found, ssh.CONF))

    found.cli.answers["sshd -T"] = effective
    return found


def test_keys_are_added_beside_those_of_the_cluster(box, monkeypatch):
    assert box.converge(monkeypatch, NodeSecurity, ssh_keys=[key(1), key(2)]) == [*ARM, *RELOAD]
    assert ssh.lines(box, ssh.CONF) == ["Match User root", f"AuthorizedKeysFile {ssh.KEYS} .ssh/authorized_keys"]
    box.converge(monkeypatch, NodeSecurity, ssh_keys=[key(2)])
    assert ssh.lines(box, ssh.KEYS) == [key(2)]
    assert not rollback.is_armed(box)


def test_dropped_key_that_the_installer_has_added_is_revoked_for_root(box, monkeypatch):
    box.put("/root/.ssh/id_rsa.pub", key(9))
    box.put("/root/.ssh/authorized_keys", "\n".join(map(key, (1, 4, 9))))
    box.converge(monkeypatch, NodeSecurity, ssh_keys=list(map(key, (1, 2, 3, 9))))
    box.converge(monkeypatch, NodeSecurity, ssh_keys=[key(3)], revoked_ssh_keys=[key(5)])
    assert ssh.lines(box, ssh.WITHDRAWN) == [key(5).removesuffix(" admin5"), key(1).replace("admin1", "withdrawn")]
    assert ssh.lines(box, ssh.CONF)[-1] == f"RevokedKeys {ssh.WITHDRAWN}"
    box.converge(monkeypatch, NodeSecurity, ssh_keys=[key(1)], revoked_ssh_keys=[])
    assert (ssh.lines(box, ssh.WITHDRAWN), "RevokedKeys" in box.read(ssh.CONF)) == ([], False)


def test_withdrawal_does_not_replace_another_list_of_revoked_keys(box, monkeypatch):
    box.put("/etc/ssh/sshd_config", "Include /etc/ssh/sshd_config.d/*.conf\nRevokedKeys /etc/ssh/theirs\n")
    box.put("/root/.ssh/authorized_keys", key(1))
    box.converge(monkeypatch, NodeSecurity, ssh_keys=[key(1), key(2)])
    assert "Delete the key from these files" in box.module(monkeypatch, NodeSecurity, ssh_keys=[key(2)])["msg"]
    box.converge(monkeypatch, NodeSecurity, ssh_keys=[key(1)])


def test_list_that_is_not_exclusive_withdraws_nothing(box, monkeypatch):
    box.converge(monkeypatch, NodeSecurity, ssh_keys=[key(1)])
    box.converge(monkeypatch, NodeSecurity, ssh_keys=[key(2)], exclusive=False)
    assert ssh.lines(box, ssh.KEYS) == [key(2), key(1)]


def test_profile_and_its_end(box, monkeypatch):
    box.put(profile.PROXY, "LISTEN_IP=192.0.2.1")
    calls = box.converge(monkeypatch, NodeSecurity, hardening=True, trusted=["192.0.2.0/24"], tls_minimum="1.3")
    own = [
        "fail2ban-client --test",
        "systemctl enable fail2ban.service",
        "systemctl restart fail2ban.service",
        "systemctl try-reload-or-restart pveproxy.service",
    ]
    assert calls == [*own, *ARM, *RELOAD]
    assert ssh.lines(box, ssh.CONF) == ["Match User root", "PermitRootLogin prohibit-password"]
    assert profile.in_force(box).items() >= {"trusted": ["192.0.2.0/24"], "tls_minimum": "1.3"}.items()
    box.put(profile.INSTALLED)
    assert "systemctl disable --now fail2ban.service" in box.converge(monkeypatch, NodeSecurity, hardening=False)
    assert (box.read(profile.PROXY), box.read(profile.JAILS), ssh.lines(box, ssh.CONF)) == (
        "LISTEN_IP=192.0.2.1\n",
        None,
        [],
    )


def test_the_last_confirmed_keys_are_those_to_return_to(box, monkeypatch):
    box.converge(monkeypatch, NodeSecurity, ssh_keys=[key(1)])
    for number in (2, 3):
        assert box.module(monkeypatch, NodeSecurity, ssh_keys=[key(number)])["state"] == "unconfirmed"
    assert ssh.lines(box, f"{rollback.PREVIOUS}/authorized_keys") == [key(1)]
    # as the timer does
    box.path(f"{rollback.PREVIOUS}/authorized_keys").replace(box.path(ssh.KEYS))
    assert box.module(monkeypatch, NodeSecurity, ssh_keys=[key(3)], confirm=True)["state"] == "rolled_back"


def test_an_sshd_that_ignores_the_file_is_an_error(box, monkeypatch):
    box.cli.answers["sshd -T"] = "permitrootlogin yes\nauthorizedkeysfile .ssh/authorized_keys\n"
    assert "sshd does not follow" in box.module(monkeypatch, NodeSecurity, ssh_keys=[key(1)])["msg"]
    assert (box.read(ssh.KEYS), rollback.is_armed(box)) == (None, False)


@pytest.mark.parametrize(
    ("arguments", "place"),
    [
        ({"ssh_keys": [key(1)[:40]]}, "ssh_keys[0]"),
        ({"ssh_keys": [f"{key(1)}\n{key(2)}"]}, "ssh_keys[0]"),
        ({"ssh_keys": [key(1)], "revoked_ssh_keys": [key(1)]}, "ssh_keys[0]"),
        ({"ssh_keys": [f"{key(1)} {key(2)}"]}, "ssh_keys[0]"),
        ({"revoked_ssh_keys": [key(3), f"{key(1)} {key(2)}"]}, "revoked_ssh_keys[1]"),
        ({"revoked_ssh_keys": [f"{key(1)};{key(2)[:40]}"]}, "revoked_ssh_keys[0]"),
        ({"revoked_ssh_keys": [f'"{key(1)}" {key(2)}']}, "revoked_ssh_keys[0]"),
        ({"revoked_ssh_keys": [key(9)]}, "revoked_ssh_keys"),
        ({"revoked_ssh_keys": [key(8)]}, "revoked_ssh_keys"),
        ({"hardening": True, "trusted": ["office"]}, "trusted[0]"),
        ({"hardening": True, "tls_ciphers": "HIGH:'$(id)'"}, "tls_ciphers"),
    ],
)
def test_wrong_values_change_nothing(box, monkeypatch, arguments, place):
    box.put("/root/.ssh/id_rsa.pub", key(9))
    box.put("/etc/pve/.members", '{"nodelist": {"pve1": {}, "pve2": {}}}')
    box.put("/etc/pve/priv/authorized_keys", key(8).replace("admin8", "root@pve2"))
    before = box.files()
    result = box.module(monkeypatch, NodeSecurity, **arguments)
    assert result["failed"] and result["msg"].startswith(f"{place}: ")
    assert (box.files(), box.cli.calls) == (before, [])


@pytest.mark.parametrize(
    ("line", "address"),
    [
        ("pve1 pvedaemon[7]: authentication failure; rhost=192.0.2.9 user=a@pam msg=no such user", "192.0.2.9"),
        ("pve1 pvedaemon[7]: authentication failure; rhost=192.0.2.9 user=a rhost=192.0.2.1 user=b", "192.0.2.9"),
        ("pve1 pvedaemon[7]: <a@pam> x pvedaemon[7]: authentication failure; rhost=192.0.2.1 user=b", None),
    ],
)
def test_a_user_name_cannot_get_somebody_else_banned(box, monkeypatch, line, address):
    box.module(monkeypatch, NodeSecurity, hardening=True)
    pattern = re.search(r"failregex = (.*)", box.read(profile.FILTER))[1].replace("<ADDR>", r"([\d.]+)")
    assert (re.search(pattern, line) or [None, None])[1] == address


# As OpenSSH 9.2 and 10.0 treat a login with them
TAKEN = [
    'from="127.0.0.0/8,!*.example.org"',
    "Restrict,pty",
    r'command="echo \"a, b\""',
    'permitopen="[::1]:8006"',
    'expiry-time="20991231Z",no-X11-forwarding',
    'environment="A=b c",permitlisten="80",tunnel="1"',
]
REFUSED = [
    "from=127.0.0.1",
    "from='127.0.0.1'",
    'from="127.0.0.1/8"',
    'from="*",from="*"',
    "backup:",
    "-",
    "no-restrict",
    'pty="yes"',
    'expiry-time="2099-12-31"',
    'permitopen="localhost"',
    'environment="A"',
    'principals="root"',
]


@pytest.mark.parametrize("options", TAKEN)
def test_keys_may_have_options_and_tabs(box, monkeypatch, options):
    line = "\t".join([options, *key(1).split()])
    box.converge(monkeypatch, NodeSecurity, ssh_keys=[line])
    assert ssh.lines(box, ssh.KEYS) == [line]


@pytest.mark.parametrize("options", REFUSED)
def test_a_key_with_bad_options_can_only_be_revoked(box, monkeypatch, options):
    line = f"{options} {key(1)}"
    assert box.module(monkeypatch, NodeSecurity, ssh_keys=[line])["msg"].startswith("ssh_keys[0]: sshd ")
    box.converge(monkeypatch, NodeSecurity, revoked_ssh_keys=[line])
    assert ssh.lines(box, ssh.REVOKED) == [key(1).removesuffix(" admin1")]


INCLUDE = "Include /etc/ssh/sshd_config.d/*.conf\n"
KEY_ONLY = ["Match User root", "PermitRootLogin prohibit-password"]
NO_PASSWORDS = ["Match User root", "PasswordAuthentication no", "KbdInteractiveAuthentication no"]


@pytest.mark.parametrize(
    ("text", "written"),
    [
        ("PermitRootLogin no\nMatch Address 10.1.0.0/16\n\tPermitRootLogin yes", NO_PASSWORDS),
        ("PermitRootLogin no\nMatch Address 127.0.0.1,10.1.0.0/16\nPermitRootLogin yes", NO_PASSWORDS),
        ('match LocalPort 2200\npermitrootlogin="No" # outside', NO_PASSWORDS),
        ("Match Group admins Host *.example.org\nInclude closed.conf", NO_PASSWORDS),
        ("Match User *,!root\nInclude closed.conf", KEY_ONLY),
        ("PermitRootLogin yes\nPermitRootLogin no\nMatch Address 10.1.0.0/16\nPermitRootLogin yes", KEY_ONLY),
    ],
)
def test_hardening_lets_root_in_nowhere_new(box, monkeypatch, text, written):
    box.put("/etc/group", "root:x:0:\nadmins:x:900:root,other\n")
    box.put("/etc/ssh/closed.conf", "PermitRootLogin forced-commands-only\n")
    box.put("/etc/ssh/sshd_config", INCLUDE + text)
    box.converge(monkeypatch, NodeSecurity, hardening=True)
    assert ssh.lines(box, ssh.CONF) == written
    again = box.module(monkeypatch, NodeSecurity)
    assert (again["changed"], again["warnings"]) == (False, [])


def test_the_profile_gives_way_when_root_is_closed_later(box, monkeypatch):
    box.converge(monkeypatch, NodeSecurity, hardening=True)
    box.put("/etc/ssh/sshd_config", INCLUDE + "PermitRootLogin no\n")
    (diff,) = box.module(monkeypatch, NodeSecurity, hardening=True, _ansible_check_mode=True)["diff"]
    assert "PermitRootLogin" in diff["before"] and "PermitRootLogin" not in diff["after"]


def test_blocks_keep_their_key_files(box, monkeypatch):
    blocks = {"Group sftp": "/srv/%u", "Address 127.0.0.1": "/etc/local", "LocalPort 2200": "none"}
    text = "".join(f"Match {condition}\nAuthorizedKeysFile {files}\n" for condition, files in blocks.items())
    box.put("/etc/ssh/sshd_config", f"{INCLUDE}AuthorizedKeysFile /etc/usual\n{text}")
    box.converge(monkeypatch, NodeSecurity, ssh_keys=[key(1)])
    assert ssh.lines(box, ssh.CONF) == [
        "Match User root Address 127.0.0.1",
        f"AuthorizedKeysFile {ssh.KEYS} /etc/local",
        "Match User root LocalPort 2200",
        "AuthorizedKeysFile none",
        "Match User root",
        f"AuthorizedKeysFile {ssh.KEYS} /etc/usual",
    ]


@pytest.mark.parametrize(
    ("main", "earlier", "said"),
    [
        (INCLUDE, "PermitRootLogin yes\nPasswordAuthentication yes", "may still work under 'Match Host a' in"),
        (INCLUDE, "AuthorizedKeysFile /etc/other", "cannot log in under 'Match Host a'"),
        (INCLUDE + "Match User b\nRevokedKeys none", "", "still log in under 'Match User b'"),
        (INCLUDE + "RevokedKeys /etc/other", "", "would ignore RevokedKeys in /etc/ssh/sshd_config"),
        ("Match Host localhost\n" + INCLUDE, "", "only for 'Match Host localhost'"),
        ("Port 22", "", "does not read"),
    ],
)
def test_configuration_that_defeats_ours_is_named(box, monkeypatch, main, earlier, said):
    box.put("/etc/ssh/sshd_config", main)
    box.put("/etc/ssh/sshd_config.d/00-access.conf", f"Match Host a\n{earlier}")
    wishes = {"hardening": True, "ssh_keys": [key(1)], "revoked_ssh_keys": [key(2)]}
    result = box.module(monkeypatch, NodeSecurity, **wishes, _ansible_check_mode=True)
    # only a block that keeps more keys out is harmless
    assert result["failed"] != said.startswith("cannot log in")
    assert said in (result["msg"] if result["failed"] else result["warnings"][0])


@pytest.mark.parametrize(
    ("listening", "socket", "ports"),
    [
        ("port 22\nlistenaddress [::]:22", "inactive", []),
        ("port 22\nport 4422", "inactive", ["22,4422"]),
        ("port 22\nlistenaddress [2001:db8::1]:830", "inactive", ["22,830"]),
        ("port 22", "active", ["22,922"]),
    ],
)
def test_a_ban_closes_all_ports_of_sshd(box, monkeypatch, listening, socket, ports):
    box.cli.answers["sshd -T"] = f"{listening}\npermitrootlogin without-password\n"
    box.cli.answers["systemctl show --property=ActiveState,Listen"] = (
        f"Listen=[::]:922 (Stream)\nActiveState={socket}\n"
    )
    box.converge(monkeypatch, NodeSecurity, hardening=True)
    assert re.findall(r"(?m)^port = (.*)", box.read(profile.JAILS)) == [*ports, "8006,8007"]


def test_the_validation_judges_keys_too(tmp_path):
    (tmp_path / "hosts.yml").write_text("pve: {hosts: {pve1: {pve_install_bmc_address: bmc1}}}")
    given = dict.fromkeys(("pve_install_ssh_keys", "pve_security_revoked_ssh_keys"), f"{key(1)} {key(2)}\n")
    found = {one.path: one.warning for one in judge(tmp_path / "hosts.yml", given).findings if "several" in one.problem}
    assert found == {"pve_install_ssh_keys[0]": True, "pve_security_revoked_ssh_keys[0]": False}


@pytest.mark.parametrize(
    ("comment", "refused"), [("# former staff ", True), ("# former staff\n", False), ("# ", False)]
)
def test_revoked_keys_that_are_folded_into_a_comment(tmp_path, comment, refused):
    (tmp_path / "hosts.yml").write_text("pve: {hosts: {pve1: {}}}")
    errors = judge(tmp_path / "hosts.yml", {"pve_security_revoked_ssh_keys": f"{comment}{key(1)}\n"}).errors
    assert any("part of a comment" in one for one in errors) is refused
