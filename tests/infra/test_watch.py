"""The watch on the nodes and the backup server. It comes last, because other tests count API calls and stop services."""

from __future__ import annotations

import os

import pytest
from ansible_collections.baremetal.proxmox.tests.acceptance.watch_under_test import watched

pytestmark = pytest.mark.skipif(os.environ["RACK_RELEASE"] != "trixie", reason="the watch runs in the scenario default")

SCHEDULER, PROXY = "pvescheduler", "proxmox-backup-proxy"


@pytest.fixture(scope="module")
def watch(site, tmp_path_factory):
    with watched(site, tmp_path_factory.mktemp("watch"), interval=8) as found:
        yield found


def test_healthy_rack_sends_only_its_heartbeat(watch):
    # a problem is sent in its third round
    watch.rounds(3)
    assert watch.messages() == []
    assert watch.services.received("heartbeat")


def test_stopped_service_and_its_return_are_told_once(watch):
    with watch.site.stopped("pve2", SCHEDULER), watch.site.stopped("pbs1", PROXY):
        watch.until_told("began", SCHEDULER)
        watch.until_told("began", PROXY)
    watch.until_told("ended", SCHEDULER)
    watch.until_told("ended", PROXY)
    # the nodes may also report the storage on that server
    for service in (SCHEDULER, PROXY):
        assert sum(service in text for text in watch.messages()) == 2, watch.messages()
    for request, body in zip(watch.services.received("hook"), watch.services.hooks(), strict=False):
        assert request["path"] == f"/hook?severity={body['severity']}"
