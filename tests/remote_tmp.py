"""A fixture for all quick tests: Ansible's tasks on this machine leave the home of the user alone."""

from __future__ import annotations

from collections.abc import Iterator

import pytest


@pytest.fixture(autouse=True, scope="session")
def own_remote_tmp(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Ansible takes the home in its default from the account, so that another HOME does not help."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("ANSIBLE_REMOTE_TEMP", str(tmp_path_factory.mktemp("remote_tmp")))
        yield
