"""The declared changes of a result, in words."""

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wording import changes_in


def changes(result):
    return [str(one) for one in changes_in(result)]


def with_effects(result):
    return [(str(one), one.effects) for one in changes_in(result)]
