"""A playbook that was written for the first release."""

import playing
import test_access_role

node = test_access_role.node


def test_old_variables_and_results(node, tmp_path):
    variables = {
        "pve_storage_config": [{"storage": "old", "type": "dir", "path": "/srv/old", "disable": True}],
        "pve_mapping_config": [{"id": "dongle", "type": "usb", "map": [{"node": "pve1", "id": "0529:0001"}]}],
        "pve_ceph_config": [{"who": "osd", "name": "osd_memory_target", "value": "1G"}],
        "pve_access_tokens": [{"tokenid": "root@pam!old"}],
    }
    secret = "{{ hostvars.localhost.pve_access_tokens_made.secrets['root@pam!old'] }}"
    tasks = [
        {"ansible.builtin.import_role": {"name": "baremetal.proxmox.pve_ceph", "tasks_from": "health"}},
        {"ansible.builtin.assert": {"that": "pve_ceph_settings == pve_ceph_config"}},
        {"ansible.builtin.copy": {"content": secret, "dest": str(tmp_path / "secret")}, "no_log": True},
    ]
    roles = [f"baremetal.proxmox.pve_{name}" for name in ("storage", "mapping", "access")]
    playing.write(tmp_path / "play.yml", playing.by_token(node), variables, roles=roles, tasks=tasks)
    done = playing.run(tmp_path, "play.yml", "-i", "localhost,", "-vv")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "dir: old" in (node.pve / "storage.cfg").read_text()
    assert "dongle" in (node.pve / "mapping/usb.cfg").read_text()
    value = (tmp_path / "secret").read_text()
    assert f"root@pam!old {value}" in (node.pve / "priv/token.cfg").read_text()
    assert value not in done.stdout + done.stderr
