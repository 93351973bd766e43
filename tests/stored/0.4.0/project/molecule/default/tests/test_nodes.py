"""Your own tests of the twin, with testinfra. They run after verify.yml."""

testinfra_hosts = ["ansible://pve"]


def test_the_web_interface_runs(host):
    assert host.service("pveproxy").is_running
