"""Requests that the manual rules out, or that cannot be understood in only one way. Such a run has to fail without a change."""

from .events import event


class Mistakes:
    """Each public method returns a playbook with its variables, or raises C(Impossible)."""

    def __init__(self, story):
        self.story, self.guest = story, story.guest(story.subject)

    def _restore(self, *items, **options):
        self.story.require(self.story.state.list_backups(self.guest.vmid))
        return "restore", {"pve_restore_guests": list(items), "pve_restore_replace": [], **options}

    def _copy(self, **settings):
        self.story.require("303" not in self.story.state.guests)
        return {"vmid": int(self.guest.vmid), "new_vmid": 303, **settings}

    def restore_twice(self):
        return self._restore(self._copy(), self._copy())

    def restore_unknown_backup(self):
        return self._restore(self._copy(backup="backup:backup/vzdump-qemu-100-2001_01_01-00_00_00.vma.zst"))

    def restore_unknown_name(self):
        return self._restore("nobody")

    def restore_without_backup(self):
        return self._restore(399)

    def restore_over_another(self):
        others = [one for one in self.story.state.guests.values() if one.name != self.guest.name]
        return self._restore({"vmid": int(self.guest.vmid), "new_vmid": int(self.story.pick(others).vmid)})

    def restore_to_unknown_storage(self):
        return self._restore(self._copy(), pve_restore_storages={"*": "gone"})

    def restore_to_backup_storage(self):
        return self._restore(self._copy(), pve_restore_storages={"*": "backup"})

    def restore_to_offline_node(self):
        return self._restore(self._copy(node=self.story.pick(self.story.world.named("off"))))

    def restore_stranded_guest(self):
        self.story.require(self.guest.node in self.story.world.named("off"))
        return self._restore(int(self.guest.vmid), pve_restore_replace=[f"{self.guest.vmid} {self.guest.name}"])

    def _recover(self, **options):
        node = self.story.pick(self.story.world.named("off"))
        return "recover", {"pve_recover_node": node, "pve_recover_confirm": node, **options}

    def exclude_unknown_guest(self):
        return self._recover(pve_recover_exclude=[f"{self.guest.name}x"])

    def remove_other_than_lost(self):
        return self._recover(pve_recover_remove=self.story.pick(self.story.world.online[1:]))

    def remove_online_node(self):
        """If possible, one that nothing else would hold."""
        others, busy = self.story.world.online[1:], {guest.node for guest in self.story.state.guests.values()}
        return "modules", {"removal": {"name": self.story.pick([one for one in others if one not in busy] or others)}}

    def remove_own_node(self):
        return "modules", {"removal": {"name": self.story.pick(self.story.world.online[:1])}}

    def remove_node_with_guests(self):
        self.story.require(self.guest.node in self.story.world.named("off"))
        return "modules", {"removal": {"name": self.guest.node}}

    def drain_with_unknown_policy(self):
        self.story.require(self.guest.node in self.story.world.online)
        return "modules", {"limit": self.guest.node, "maintenance": {"guests": {"*": "kep"}}}


def _draw_mistake(story, variant):
    playbook, options = getattr(Mistakes(story), variant)()
    limit = {"limit": story.pick(story.world.online[:1])} if playbook == "modules" else {}
    return {"name": variant, "playbook": playbook, "options": limit | options}


@event("operator", "Make the mistake {name}: run {playbook}.yml {options}", 0, _draw_mistake)
def mistake(story, name, playbook, options):
    story.run(playbook, **options)
