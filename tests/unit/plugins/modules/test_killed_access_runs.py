# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The next run knows of the access and the passwords that a run has changed before it was killed."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.tracking import run as tracker
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.run import Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import Clone
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_changed_secrets import (
    NEW,
    OLD,
    alice,
    logs_in,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_withdrawal import ADMIN, Office, access


class Killed(BaseException):
    pass


@pytest.fixture
def office(tmp_path, monkeypatch):
    return Office(tmp_path, monkeypatch)


def run_and_kill(office, variables):
    """The run ends when its first module has made its changes."""

    def apply(*arguments, real=Run._apply):
        real(*arguments)
        raise Killed

    with pytest.MonkeyPatch.context() as patch, pytest.raises(Killed):
        patch.setattr(Run, "_apply", apply)
        patch.setattr(tracker, "track", lambda *_arguments, **_options: None)
        office.attempt(variables)


def test_grant_of_a_killed_run_is_withdrawn(office):
    office.site(access())
    run_and_kill(office, access(ADMIN))
    assert office.roles() == ["alice@pve Administrator"]
    office.site(access())
    assert office.roles() == []


@pytest.mark.parametrize("earlier", [{"pve_access_users": []}, alice(NEW)], ids=["created", "changed"])
def test_password_of_a_killed_run_is_replaced(office, earlier):
    office.site(earlier)
    run_and_kill(office, alice(OLD))
    assert logs_in(OLD)
    office.site(alice(NEW))
    assert (logs_in(OLD), logs_in(NEW)) == (False, True)


def test_check_mode_records_nothing(office):
    office.site(access(ADMIN), check=True)
    assert not office.record.exists()


def test_old_checkout_does_not_undo_a_killed_run(office, tmp_path):
    ana = Clone(tmp_path / "ana")
    office.site(access(ADMIN, **ana.variables))
    ben = Clone(tmp_path / "ben", ana)
    ana.commit()
    run_and_kill(office, access(**ana.variables))
    assert "This checkout is behind" in office.refusal(access(ADMIN, **ben.variables))
    assert office.roles() == []
