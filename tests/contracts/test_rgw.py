"""Users and buckets of object gateways. The fake is the one of the modules' tests. The real side needs the rack's network."""

from __future__ import annotations

import boto3
import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources import rgw
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources.common import CephModule
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources.rgw import S3Bucket, S3User
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import FakeClient, run_module
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_ceph_rgw_tables as tables

from . import ceph_on_rack
from .programs import Node

USER = {"name": "contract"}
BUCKET = {"name": "contract", "owner": "contract"}


class Fake:
    def __init__(self, monkeypatch, folder):
        self.monkeypatch, self.gateway = monkeypatch, tables.Gateway(monkeypatch, folder)

    def run(self, resource, *items, **options):
        return tables.run(self.gateway, self.monkeypatch, resource, *items, **options)

    def put_object(self):
        self.gateway.buckets["contract"]["usage"] = {"rgw.main": {"num_objects": 1}}

    def clean(self):
        pass


class Real:
    def __init__(self, monkeypatch, rack):
        self.monkeypatch, self.rack, self.node = monkeypatch, rack, Node(rack)
        monkeypatch.setattr(rgw, "Cli", lambda: self.node)
        monkeypatch.setattr(FakeClient, "node", self.node.name)

    def run(self, resource, *items, **options):
        with ceph_on_rack.connect(self.rack) as ceph:
            self.monkeypatch.setattr(CephModule, "ceph", lambda _self, _module: ceph)
            arguments = {"config": list(items), **options}
            return run_module(self.monkeypatch, lambda connect: CephModule(resource, connect).run(), arguments)

    def put_object(self):
        with ceph_on_rack.connect(self.rack) as ceph:
            host, port = next(rgw._endpoints(ceph))
        keys = rgw._keys("contract")
        client = boto3.client(
            "s3",
            endpoint_url=f"https://{host}:{port}",
            aws_access_key_id=keys["access_key"],
            aws_secret_access_key=keys["secret_key"],
            region_name="default",
            # The certificate names only the shared address
            verify=False,
        )
        client.put_object(Bucket="contract", Key="one", Body=b"data")

    def clean(self):
        if "contract" in rgw._ask("user", "list"):
            rgw._ask("user", "rm", "--uid=contract", "--purge-data")


@pytest.fixture
def gateways(side, request, monkeypatch, tmp_path):
    found = Fake(monkeypatch, tmp_path) if side == "fake" else Real(monkeypatch, request.getfixturevalue("rack"))
    yield found
    found.clean()


def converged(gateways, resource, item, **options):
    assert gateways.run(resource, item, **options).get("changed") is True
    assert gateways.run(resource, item, **options).get("changes") == []


def gathered(gateways, resource):
    return [one for one in gateways.run(resource, state="gathered")["gathered"] if one["name"] == "contract"]


def settings(name):
    """A user that only we have written has nothing that gather would not understand."""
    row = dict(S3User()._row(name))
    assert row.pop("unsupported") == []
    return {key: value for key, value in row.items() if key not in S3User.harmless}


def test_user_is_created_changed_and_removed(gateways):
    converged(gateways, S3User, USER | {"quota": "2G"})
    assert settings("contract") == USER | {"display_name": "contract", "quota": 2 * 2**30}
    converged(gateways, S3User, USER | {"display_name": 'The "first" --uid=x', "quota": None})
    assert settings("contract") == USER | {"display_name": 'The "first" --uid=x', "quota": None}
    assert rgw._keys("contract").keys() >= {"access_key", "secret_key"}
    converged(gateways, S3User, USER, state="deleted")
    with pytest.raises(CliError) as caught:
        settings("contract")
    assert caught.value.rc == 22


def test_empty_bucket_is_created_and_removed(gateways):
    converged(gateways, S3User, USER)
    converged(gateways, S3Bucket, BUCKET)
    assert gathered(gateways, S3Bucket) == [BUCKET]
    converged(gateways, S3Bucket, BUCKET, state="deleted")
    assert gathered(gateways, S3Bucket) == []


def test_objects_keep_their_bucket_and_its_owner(gateways, monkeypatch):
    converged(gateways, S3User, USER)
    converged(gateways, S3Bucket, BUCKET)
    gateways.put_object()
    assert gateways.run(S3Bucket, BUCKET, state="deleted").get("failed")
    assert gateways.run(S3User, USER, state="deleted").get("failed")
    # as if the object had come after our look at the bucket
    monkeypatch.setattr(S3Bucket, "held", lambda _self, _row: None)
    assert gateways.run(S3Bucket, BUCKET, state="deleted").get("failed")
    assert gathered(gateways, S3Bucket) == [BUCKET]
    assert len(gathered(gateways, S3User)) == 1
