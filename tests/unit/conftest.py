"""What several tests of whole inventories need, and what all tests do without: names that only a DNS server knows."""

from __future__ import annotations

import pytest
import site_playbook
from known_secrets import no_known_secrets  # noqa: F401
from offline import no_dns  # noqa: F401
from remote_tmp import own_remote_tmp  # noqa: F401


@pytest.fixture(scope="module")
def play(tmp_path_factory: pytest.TempPathFactory) -> site_playbook.Play:
    return site_playbook.runner(tmp_path_factory)
