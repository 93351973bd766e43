"""What Proxmox VE 9.3 adds to the resources, and clusters whose nodes differ in their versions."""

from __future__ import annotations

import json
import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.access.pools import Pool
from ansible_collections.baremetal.proxmox.plugins.module_utils.access.tokens import Token
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import ReplicationJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.certificates.acme import AcmePlugin
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.datacenter import DatacenterOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.notifications import NotificationMatcher
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.objects import SecurityGroup
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall.rule_lists import ClusterRules
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaRule
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.multipath import MultipathLun
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_datacenter import MANAGED
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_inventory import FILES, Cluster

RULES, MATCHERS = HaRule.path, NotificationMatcher.path
GUESTS = [{"sid": "ct:102"}, {"sid": "vm:100"}, {"sid": "vm:101"}]


class Mixed(Cluster):
    """pve1 answers with the stand-in. `versions` are those of the other nodes."""

    def __init__(self, root, monkeypatch, release):
        super().__init__(root, monkeypatch, release)
        self.versions = {"pve2": "9.3.1", "pve3": "9.3.1"}
        self.api.write("ha/resources.cfg", MANAGED["ha/resources.cfg"])
        send = self.api.send

        def answer(method, path, params, timeout):
            if path.endswith("/version") and (version := self.versions.get(path.split("/")[-2])):
                return {"version": version}
            return send(method, path, params, timeout)

        self.api.send = answer

    def writes(self, resource, *config, **arguments):
        """Check mode has to agree, and a second run to change nothing."""
        given = config[0] if resource.single and not resource.listed else list(config)
        predicted = self.api.module(resource, config=given, check=True, **arguments)
        done = self.api.module(resource, config=given, **arguments)
        assert not done["failed"], done["msg"]
        assert predicted["changes"] == done["changes"]
        writes = [
            (*call, {name: one for name, one in sent.items() if name != "digest"}) for *call, sent in self.api.writes
        ]
        assert not self.api.module(resource, config=given, **arguments)["changed"]
        return writes

    def refusal(self, resource, *config):
        result = self.api.module(
            resource, config=config[0] if resource.single and not resource.listed else list(config)
        )
        assert (result["failed"], self.api.writes) == (True, [])
        return result["msg"]


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    return Mixed(tmp_path / "node", monkeypatch, "9.3")


OFF = {"rule": "off", "type": "node-affinity", "resources": ["vm:100"], "nodes": ["pve2"], "affinity": "negative"}


def test_negative_node_affinity(cluster):
    sent = {"rule": "off", "type": "node-affinity", "resources": "vm:100", "nodes": "pve2", "affinity": "negative"}
    assert cluster.writes(HaRule, OFF) == [("POST", RULES, sent)]
    assert cluster.writes(HaRule, {"rule": "off", "comment": "kept"}) == [
        ("PUT", f"{RULES}/off", {"type": "node-affinity", "comment": "kept"})
    ]
    assert cluster.writes(HaRule, {**OFF, "affinity": "positive"}) == [
        ("PUT", f"{RULES}/off", {"type": "node-affinity", "delete": "affinity"})
    ]


@pytest.mark.parametrize("how", ["exclude", "avoid", "pin", "prefer"])
def test_placement_is_gathered_with_its_meaning(cluster, how):
    entry = {"name": "off", "how": "exclude", "guests": ["vm:100"], "nodes": ["pve1", "pve2"]}
    for placement in ([entry], [{**entry, "how": how}]):
        cluster.converge({"pve_ha_guests": GUESTS, "pve_ha_placement": placement})
        found = cluster.gathered()
        assert (found["cluster"]["pve_ha_placement"], found["notes"]) == (placement, [])


def test_positive_node_affinity_is_not_sent_to_older_releases(tmp_path, monkeypatch):
    ((_method, _path, sent),) = Mixed(tmp_path, monkeypatch, "9.2").writes(HaRule, {**OFF, "affinity": "positive"})
    assert "affinity" not in sent


@pytest.mark.parametrize(
    ("nodes", "problem"), [(["pve2:1"], "have no priorities"), (["pve1", "pve2", "pve3"], "avoids all nodes")]
)
def test_impossible_negative_node_affinity(cluster, nodes, problem):
    assert problem in cluster.refusal(HaRule, {**OFF, "nodes": nodes})


ERRORS = {"match": {"type": "severity", "severities": ["error"]}}
NESTED = {"any_of": [ERRORS, {"not": {"match": {"type": "field", "field": "job_id", "values": ["a_b"]}}}]}


@pytest.mark.parametrize(
    ("resource", "item"),
    [
        (HaRule, OFF),
        (NotificationMatcher, {"name": "night", "expression": NESTED}),
        (Storage, {"storage": "local", "content": ["vm-vol"]}),
        (DatacenterOptions, {"next_id": {"enforce": True}}),
        (DatacenterOptions, {"token_policy": {"require_expiry": True}}),
        (MultipathLun, {"wwid": "36001"}),
        (Storage, {"storage": "san", "type": "nvmeof", "subsysnqn": "nqn.2026-01.a:b", "portals": ["192.0.2.1"]}),
        (Pool, {"poolid": "lab", "network": ["vnet/lan/office"]}),
    ],
)
def test_an_older_node_would_misread_it(cluster, resource, item):
    cluster.versions["pve3"] = "9.2.5"
    assert "on all nodes, but pve3 has 9.2.5" in cluster.refusal(resource, item)


def test_a_node_that_is_offline_may_be_older(cluster):
    members = json.loads(FILES[".members"])
    members["nodelist"]["pve3"]["online"] = 0
    cluster.api.write(".members", json.dumps(members))
    assert "cannot be checked for pve3 (offline)" in cluster.refusal(DatacenterOptions, {"next_id": {"enforce": True}})


def test_nested_and_flat_matchers_replace_each_other(cluster):
    path, flat = f"{MATCHERS}/night", {"name": "night", "match_severity": ["error"], "mode": "all"}
    cluster.writes(NotificationMatcher, flat)
    ((_method, _path, sent),) = cluster.writes(NotificationMatcher, {"name": "night", "expression": NESTED})
    assert sent["delete"] == ["match-severity", "mode"]
    assert json.loads(sent["expression"]) == {"any-of": NESTED["any_of"]}
    found = cluster.gathered()["cluster"]["pve_datacenter_notification_matchers"]
    assert found == [{"name": "night", "expression": NESTED}]
    assert "to which mode and invert_match" in cluster.refusal(NotificationMatcher, {"name": "night", "mode": "any"})
    assert cluster.writes(NotificationMatcher, flat) == [
        ("PUT", path, {"match-severity": ["error"], "delete": ["expression"]})
    ]


def test_expression_of_a_newer_release_stays(cluster):
    cluster.api.call("POST", MATCHERS, name="night", expression='{"most-of":[]}')
    found = cluster.gathered()
    assert "pve_datacenter_notification_matchers" not in found["cluster"]
    assert "'night' as a whole: the value of expression" in found["notes"][0]["text"]
    assert cluster.writes(NotificationMatcher, {"name": "night", "comment": "x"}, state="replaced") == [
        ("PUT", f"{MATCHERS}/night", {"comment": "x"})
    ]


@pytest.mark.parametrize(
    ("settings", "problem"),
    [
        ({"expression": {}}, "expression: expected exactly one of"),
        ({"expression": {"all_of": ERRORS}}, "expression.all_of: expected a list"),
        ({"expression": {"one_of": [ERRORS, {"mach": {}}]}}, "expression.one_of[1]: unknown key `mach`"),
        ({"expression": {"match": {"field": "type"}}}, "expression.match.type: required"),
        ({"expression": {"match": {"type": "field", "field": "type"}}}, "takes field and values, or field and regex"),
        ({"expression": ERRORS, "invert_match": True}, "cannot be combined with invert_match"),
    ],
)
def test_invalid_expression(cluster, settings, problem):
    assert problem in cluster.refusal(NotificationMatcher, {"name": "night", **settings})


SDN = {
    "pve_sdn_zones": [{"zone": "lan", "type": "simple"}],
    "pve_sdn_vnets": [{"vnet": "office", "zone": "lan", "vlanaware": True}],
}


def test_new_settings_are_built_and_gathered(cluster):
    cluster.converge(SDN)
    wanted = {
        "pve_access_pools": [{"poolid": "lab", "network": ["vnet/lan/office", "vnet/lan/office/20"]}],
        "pve_datacenter_options": {
            "next_id": {"enforce": True, "unique": True, "upper": 5000},
            "token_policy": {"max_lifetime": 3600, "require_privilege_separation": True},
        },
    }
    disks = {"storage": "disks", "type": "dir", "path": "/srv/disks", "content": ["ct-vol", "vm-vol"]}
    cluster.converge({**wanted, "pve_storage_definitions": [disks]})
    found = cluster.gathered()
    assert ({name: found["cluster"][name] for name in wanted}, found["notes"]) == (wanted, [])
    assert disks in found["cluster"]["pve_storage_definitions"]


def test_vnets_leave_a_pool_before_it_is_removed(cluster):
    cluster.converge(SDN)
    cluster.converge({"pve_access_pools": [{"poolid": "lab", "network": ["vnet/lan/office"]}]})
    assert cluster.writes(Pool, {"poolid": "lab", "network": ["vnet/lan/office/*"]}) == [
        ("PUT", "/pools", {"poolid": "lab", "delete": "1", "network": "vnet/lan/office"}),
        ("PUT", "/pools", {"poolid": "lab", "network": "vnet/lan/office/*"}),
    ]
    assert cluster.writes(Pool, {"poolid": "lab"}, state="deleted") == [
        ("PUT", "/pools", {"poolid": "lab", "delete": "1", "network": "vnet/lan/office/*"}),
        ("DELETE", "/pools", {"poolid": "lab"}),
    ]


@pytest.mark.parametrize(("member", "problem"), [("office", "expected vnet/ZONE/VNET"), ("vnet/lan/none", "no VNet")])
def test_invalid_vnet_of_a_pool(cluster, member, problem):
    assert problem in cluster.refusal(Pool, {"poolid": "lab", "network": [member]})


TOKEN, HOUR = "root@pam!deploy", 3600
TOKEN_PATH = "/access/users/root@pam/token/deploy"


def test_an_expiry_that_the_policy_fills_in_is_not_reset(cluster):
    cluster.api.write("datacenter.cfg", f"token-policy: max-lifetime={HOUR},default-to-max-lifetime=1\n")
    assert cluster.writes(Token, {"tokenid": TOKEN}, state="replaced") == [("POST", TOKEN_PATH, {})]
    assert cluster.writes(Token, {"tokenid": TOKEN, "comment": "x"}, state="replaced") == [
        ("PUT", TOKEN_PATH, {"comment": "x"})
    ]


def test_a_token_from_before_the_policy_can_be_changed(cluster):
    cluster.writes(Token, {"tokenid": TOKEN, "privsep": False})
    cluster.api.write("datacenter.cfg", "token-policy: require-expiry=1,require-privilege-separation=1\n")
    assert cluster.writes(Token, {"tokenid": TOKEN, "privsep": False, "expire": 0, "comment": "x"}) == [
        ("PUT", TOKEN_PATH, {"comment": "x"})
    ]


@pytest.mark.parametrize(
    ("policy", "token", "hours", "problem"),
    [
        ("require-expiry=1", {"tokenid": "root@pam!new"}, None, "expire: the token policy requires an expiration"),
        ("max-lifetime=60", {"expire": 0}, None, "requires an expiration date"),
        (f"max-lifetime={2 * HOUR}", {}, 3, "allows at most 7200 seconds"),
        ("disallow-expiry-extension=1", {}, 2, "does not allow a later expiration date"),
        ("require-privilege-separation=1", {"privsep": False}, None, "privsep: the token policy requires"),
    ],
)
def test_what_the_token_policy_forbids_is_refused_before_any_change(cluster, policy, token, hours, problem):
    now = int(time.time())
    cluster.writes(Token, {"tokenid": TOKEN, "expire": now + HOUR})
    cluster.api.write("datacenter.cfg", f"token-policy: {policy}\n")
    expiry = {"expire": now + hours * HOUR} if hours else {}
    harmless = {"tokenid": "root@pam!first", "expire": now + 30}
    assert problem in cluster.refusal(Token, harmless, {"tokenid": TOKEN, **token, **expiry})


PING = {"type": "in", "action": "ACCEPT", "proto": "icmp"}


@pytest.mark.parametrize("dport", ["3,8", "3:8", "08", "256", "ssh"])
def test_icmp_types_that_are_no_longer_applied(cluster, dport):
    rules = [{**PING, "dport": "echo-request"}, {**PING, "dport": dport}]
    assert "config[1].dport: Proxmox VE 9.3 only takes one ICMP type" in cluster.refusal(ClusterRules, *rules)
    assert "rules[1].dport: Proxmox VE 9.3 only" in cluster.refusal(SecurityGroup, {"group": "ping", "rules": rules})


def test_older_releases_only_get_a_warning_about_icmp_types(tmp_path, monkeypatch):
    result = Mixed(tmp_path, monkeypatch, "9.2").api.module(ClusterRules, config=[{**PING, "dport": "08"}])
    assert result["changed"] and "only takes one ICMP type" in str(result["warnings"])


def test_multipath_luns(cluster):
    path, lun = MultipathLun.path, {"wwid": "36001", "alias": "guests", "nodes": ["pve1"], "no_path_retry": "5"}
    sent = {"wwid": "36001", "alias": "guests", "nodes": "pve1", "no-path-retry": "5"}
    assert cluster.writes(MultipathLun, lun) == [("POST", path, sent)]
    assert cluster.gathered()["cluster"]["pve_storage_multipath"] == [lun]
    assert cluster.writes(MultipathLun, {"wwid": "36001", "paths_expected": 2}, state="replaced") == [
        ("PUT", f"{path}/36001", {"paths-expected": "2", "delete": "alias,no-path-retry,nodes"})
    ]
    assert cluster.writes(MultipathLun, state="overridden") == [("DELETE", f"{path}/36001", {})]
    assert "expected the WWID of a SCSI LUN" in cluster.refusal(MultipathLun, {"wwid": "eui.0025"})


def test_nvme_over_fabrics(cluster):
    san = {"storage": "san", "type": "nvmeof", "subsysnqn": "nqn.2026-01.org.example:san", "disable": True}
    assert cluster.writes(Storage, {**san, "portals": ["192.0.2.30"]}) == [
        ("POST", "/storage", {**san, "disable": "1", "portals": "192.0.2.30"})
    ]
    more = {**san, "portals": ["192.0.2.30", "[2001:db8::30]:4420"], "fast_io_fail_tmo": -1}
    assert cluster.writes(Storage, more) == [
        ("PUT", "/storage/san", {"portals": "192.0.2.30,[2001:db8::30]:4420", "fast-io-fail-tmo": "-1"})
    ]
    assert more in cluster.gathered()["cluster"]["pve_storage_definitions"]
    assert "expected an address" in cluster.refusal(Storage, {**san, "portals": ["san.example.org"]})


def test_an_older_release_has_neither(tmp_path, monkeypatch):
    older = Mixed(tmp_path, monkeypatch, "9.2")
    assert "node_settings" in older.refusal(MultipathLun, {"wwid": "36001"})
    iscsi = {"storage": "san", "type": "iscsi", "portal": "192.0.2.30", "target": "iqn.x", "managed_multipath": True}
    assert "9.2.34" in older.refusal(Storage, iscsi)


LVM = {"storage": "vg", "type": "lvm", "vgname": "vg0", "disable": True}
SAN = {
    "storage": "san",
    "type": "iscsi",
    "portal": "192.0.2.30",
    "target": "iqn.2026-01.org.example:a",
    "disable": True,
}
ESXI = {"storage": "old", "type": "esxi", "server": "192.0.2.40", "username": "root", "password": "pw", "disable": True}
JOB = {"id": "100-0", "type": "local", "target": "pve2"}
NIC = {"vmid": 100, "networks": {"net7": {"bridge": "vmbr0", "host_tunnel": True}}}
NEW_OPTIONS = [
    (Storage, LVM | {"on_volume_remove": {"discard": True}}, "on-volume-remove", "discard=1"),
    (ReplicationJob, JOB | {"skip_freeze_fs": True}, "skip-freeze-fs", "1"),
    (VirtualMachine, NIC, "net7", "host-tunnel=1"),
]


@pytest.mark.parametrize(("resource", "item", "name", "text"), NEW_OPTIONS)
def test_new_option_needs_all_nodes(cluster, resource, item, name, text):
    cluster.api.write("nodes/pve1/qemu-server/100.conf", "name: web\n")
    cluster.api.write("replication.cfg", "local: 100-0\n\ttarget pve2\n\tsource pve1\n")
    cluster.versions["pve2"] = "9.1.4"
    assert "pve2 has 9.1.4" in cluster.refusal(resource, item)
    cluster.versions["pve2"] = "9.3.1"
    ((_method, _path, sent),) = cluster.writes(resource, item)
    assert text in sent[name]


@pytest.mark.parametrize(("resource", "item"), [case[:2] for case in NEW_OPTIONS])
def test_new_option_is_refused_on_release_8(tmp_path, monkeypatch, resource, item):
    cluster = Mixed(tmp_path, monkeypatch, "8.4")
    cluster.api.write("nodes/pve1/qemu-server/100.conf", "name: web\n")
    assert "requires Proxmox VE 9.2." in cluster.refusal(resource, item)


def test_host_tunnel_is_for_virtio(cluster):
    cluster.api.write("nodes/pve1/qemu-server/100.conf", "name: web\nnet7: e1000=BC:24:11:00:00:07,bridge=vmbr0\n")
    assert "net7.host_tunnel: only valid for the model virtio" in cluster.refusal(VirtualMachine, NIC)


def test_server_of_an_esxi_storage_is_fixed(cluster):
    cluster.writes(Storage, ESXI)
    moved = ESXI | {"server": "192.0.2.41"}
    assert "cannot change server" in cluster.refusal(Storage, moved)
    assert cluster.api.module(Storage, config=[moved], check=True)["failed"]
    assert [call[0] for call in cluster.writes(Storage, moved | {"recreate": True})] == ["DELETE", "POST"]


def test_server_of_an_esxi_storage_can_change_on_9_2(tmp_path, monkeypatch):
    cluster = Mixed(tmp_path, monkeypatch, "9.2")
    cluster.writes(Storage, ESXI)
    assert [call[0] for call in cluster.writes(Storage, ESXI | {"server": "192.0.2.41"})] == ["PUT"]


def with_volume_groups(cluster, *names):
    send, groups = cluster.api.send, {"children": [{"name": name} for name in names]}
    cluster.api.send = lambda method, path, *more: groups if path.endswith("/disks/lvm") else send(method, path, *more)


@pytest.mark.parametrize(
    ("storages", "rival"),
    [
        ([SAN], "san"),
        ([SAN | {"content": ["vm-vol"]}], "san"),
        ([SAN | {"content": ["none"]}, SAN | {"storage": "direct", "type": "iscsidirect"}], "direct"),
    ],
)
def test_no_volume_group_is_made_on_a_target_with_disks_of_guests(cluster, storages, rival):
    lvm = LVM | {"base": "san:0.0.1.scsi-36001"}
    with_volume_groups(cluster)
    assert f"a target that the storage {rival} uses for disks" in cluster.refusal(Storage, *storages, lvm)
    with_volume_groups(cluster, "vg0")
    cluster.writes(Storage, *storages, lvm)


def test_base_may_lose_its_content_in_the_same_run(cluster):
    cluster.writes(Storage, SAN)
    with_volume_groups(cluster)
    writes = cluster.writes(Storage, LVM | {"base": "san:0.0.1.scsi-36001"}, SAN | {"content": ["none"]})
    assert [call[0] for call in writes] == ["PUT", "POST"]


def test_no_lvm_storage_is_made_on_namespaces_for_guests(cluster):
    nvme = {
        "storage": "fast",
        "type": "nvmeof",
        "subsysnqn": "nqn.2026-01.a:b",
        "portals": ["192.0.2.30"],
        "disable": True,
    }
    with_volume_groups(cluster, "vg0")
    assert "fast offers its namespaces as disks" in cluster.refusal(Storage, nvme, LVM | {"base": "fast:uuid-1"})


@pytest.mark.parametrize(("gone", "successor"), [("hetzner", "hetznercloud"), ("linode", "linode_v4")])
def test_retired_dns_api_names_its_successor(cluster, tmp_path, monkeypatch, gone, successor):
    plugin = {"id": "dns", "type": "dns", "api": gone, "data": {"KEY": "a"}}
    assert f"no longer has the DNS API {gone}. Use {successor}" in cluster.refusal(AcmePlugin, plugin)
    cluster.writes(AcmePlugin, plugin | {"api": successor})
    assert Mixed(tmp_path / "older", monkeypatch, "9.2").writes(AcmePlugin, plugin)


def test_stand_in_has_the_parameters_of_each_type(cluster):
    cluster.writes(Storage, LVM)
    for method, path, sent in (("POST", "/storage", {**SAN, "disable": "1"}), ("PUT", "/storage/vg", {})):
        with pytest.raises(ApiError, match="sparse: property is not defined in schema"):
            cluster.api.send(method, path, {**sent, "sparse": "1"}, 5)
