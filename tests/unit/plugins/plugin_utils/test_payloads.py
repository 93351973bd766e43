# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is kept between runs is never outdated, damaged or somebody else's."""

import os

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common import payloads

NAME = "ansible_collections.baremetal.proxmox.plugins.modules.vm-ZIP_DEFLATED-none"


@pytest.fixture
def run(tmp_path):
    """The payload that a run uses. One that it has to build holds the name of the run."""
    (tmp_path / "source").mkdir()

    def payload(name, source):
        (tmp_path / "source/vm.py").write_text(source)
        file = tmp_path / name / NAME
        with payloads.kept("vm", file.parent, tmp_path / "store", [tmp_path / "source"]):
            if not file.exists():
                file.parent.mkdir()
                file.write_text(name)
        return file.read_text()

    return payload


def test_payload_is_reused_until_a_source_changes(run):
    assert [run("first", "a"), run("second", "a"), run("third", "b")] == ["first", "first", "third"]


def test_store_that_others_can_write_to_is_ignored(run, tmp_path):
    run("first", "a")
    (tmp_path / "store").chmod(0o777)
    assert run("second", "a") == "second"


def test_old_payloads_are_removed(run, tmp_path):
    run("first", "a")
    [old] = (tmp_path / "store").iterdir()
    os.utime(old, (0, 0))
    run("second", "b")
    assert not old.exists()


def test_link_is_not_a_private_directory(tmp_path):
    (tmp_path / "link").symlink_to("own")
    assert payloads._private(tmp_path / "own")
    assert not payloads._private(tmp_path / "link")
