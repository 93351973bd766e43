"""Ansible keeps each secret that a module has seen, and masks it in all that the process prints later.

Our tests run many modules in one process. The password of one test would garble the messages of the next, or hide its leak.
"""

from __future__ import annotations

import pytest
from ansible.module_utils import basic

# With this key, a module tells the controller what to mask. The controller takes it out of the result.
FOR_THE_CONTROLLER = "_ansible_new_secrets"
# Ansible returns the arguments only on request
WITH_INVOCATION = {"_ansible_inject_invocation": True}


def forget():
    """As in a new process. Ansible has no public way."""
    masker = basic._secrets._secret_masker
    for known in (masker._secrets, masker._forms, masker._json_forms):
        known.clear()
    masker._matcher = type(masker._matcher)()


def showing_arguments(words):
    """The environment in which a run with -vvv prints the modules' arguments."""
    return {"ANSIBLE_INJECT_INVOCATION": "1"} if any(str(word).startswith("-vvv") for word in words) else {}


def as_registered(result):
    return {key: value for key, value in result.items() if key != FOR_THE_CONTROLLER}


@pytest.fixture(autouse=True)
def no_known_secrets():
    forget()
