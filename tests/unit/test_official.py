"""`make official` without machines: its refusals, its stages, how it continues, and its inventory."""

from __future__ import annotations

import contextlib
import shutil
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace

import pytest
import redfish
import yaml
from official import __main__ as command_line
from official import download, gateway, inventory, machines, requirements, run, stages
from pve_rehearsal.rack import host, state
from pve_rehearsal.rack.metal import accelerator
from pve_rehearsal.rack.model import Spec
from pve_rehearsal.rack.rack import Rack
from site_playbook import Play

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGdKc9Ldn0U9Qf0kmZbUeTnGm1bHh2mRkq2n0D3kFJ5x"
# Takes its exit code and its changes from files that are named after its last argument
FAKE_PLAYBOOK = """#!/bin/sh
for last; do :; done
cd "$(dirname "$0")"
echo "$last" | tee -a calls
cat "./$(basename -- "$last").changes" > "$REHEARSAL_CHANGES" 2> /dev/null || echo '{}' > "$REHEARSAL_CHANGES"
[ ! -e "./$(basename -- "$last").fails" ]
"""
INSTALL, SITE, UNCHANGED, ACCEPT = (stage.arguments[-1] for stage in stages.STAGES)


def write_rack(spec: Spec, _say: object = None) -> Rack:
    """Write the files of a rack that is up, and start nothing."""
    rack = Rack(spec.name)
    rack.directory.mkdir(parents=True, exist_ok=True)
    state.write_json(rack.directory / "spec.json", spec.to_dict())
    state.write_json(rack.directory / "proxmox.json", {"keyring_sha256": "0" * 64})
    (rack.directory / "id_ed25519.pub").write_text(KEY)
    return rack


@dataclass
class Bench:
    """`services`: what the runs have started around the machines."""

    directory: Path
    services: list[str] = field(default_factory=list)

    @property
    def output(self) -> Path:
        return self.directory / "state/official"

    def run(self, *arguments: str) -> int:
        (self.directory / "calls").write_text("")
        return command_line.main(list(arguments or ["--iso=pve.iso"]))

    def calls(self) -> list[str]:
        return (self.directory / "calls").read_text().splitlines()


@pytest.fixture(name="bench", autouse=True)
def fixture_bench(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Bench:
    bench = Bench(tmp_path)
    bmc = redfish.Bmc("127.0.0.1:1", tmp_path / "bmc.pem")

    def service(name: str):
        def start(*_arguments, **_options):
            bench.services.append(name)
            return contextlib.nullcontext(bmc)

        return start

    for name in ("pve.iso", "kvm", "bmc.pem", "proxmox-ve.iso"):
        (tmp_path / name).touch()
    for name, value in {"RACK_STATE": tmp_path / "state", "CALLER_DIRECTORY": tmp_path, "no_proxy": ""}.items():
        monkeypatch.setenv(name, str(value))
    monkeypatch.delenv("RACK_ACCEL", raising=False)
    monkeypatch.delenv("RACK_PROXMOX_REPOSITORY", raising=False)
    for name in ("check_root", "check_tools", "find_mirrors"):
        monkeypatch.setattr(host, name, lambda *_arguments: None)
    for name in ("uplink", "inside", "dhcp_server"):
        monkeypatch.setattr(gateway, name, service(name))
    monkeypatch.setattr(machines, "serve_bmc", service("bmc"))
    monkeypatch.setattr(download, "SERVER", "no server in tests")
    monkeypatch.setattr(run, "ImageStore", lambda *_arguments: SimpleNamespace(ensure=lambda *_more: tmp_path))
    monkeypatch.setattr(run.evidence, "_OF_CONTROLLER", "echo versions")
    monkeypatch.setattr(requirements, "KVM_DEVICE", tmp_path / "kvm")
    monkeypatch.setattr(requirements, "MEMORY_GIB", 0)
    monkeypatch.setattr(requirements, "SPACE_GIB", 0)
    monkeypatch.setattr(requirements, "_test_kernel", lambda _say: tmp_path)
    monkeypatch.setattr(accelerator, "probe", lambda _kernel: True)
    monkeypatch.setattr(Rack, "bring_up", write_rack)
    monkeypatch.setattr(Rack, "down", lambda rack: shutil.rmtree(rack.directory, ignore_errors=True))
    return bench


@pytest.fixture(name="fake_playbook")
def fixture_fake_playbook(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "ansible-playbook").write_text(FAKE_PLAYBOOK)
    (tmp_path / "ansible-playbook").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")


@pytest.mark.parametrize(
    ("change", "message"),
    [
        (lambda patch: patch.setattr(requirements, "KVM_DEVICE", Path("/missing")), "KVM is required, but /missing"),
        (lambda patch: patch.setattr(accelerator, "probe", lambda _kernel: False), "a test kernel does not boot"),
        (lambda patch: patch.setenv("RACK_ACCEL", "yes"), "expected kvm or tcg"),
        (lambda patch: patch.setenv("RACK_PROXMOX_REPOSITORY", "file:///mirror"), "use the default repositories"),
        (lambda patch: patch.setattr(requirements, "MEMORY_GIB", 10**6), "GiB of memory"),
        (lambda patch: patch.setattr(requirements, "SPACE_GIB", 10**9), "Free some space"),
    ],
)
def test_unsuitable_host_is_refused_before_the_download(bench, monkeypatch, capsys, change, message) -> None:
    change(monkeypatch)
    assert command_line.main([]) == 1
    assert message in capsys.readouterr().err
    assert Rack.names() == []


@pytest.mark.parametrize(
    ("arguments", "message"),
    [(["--iso=missing.iso"], "there is no file"), (["--iso=pve.iso", "--stand-in"], "Set only one of them")],
)
def test_wrong_options_are_refused(bench, capsys, arguments, message) -> None:
    assert bench.run(*arguments) == 1
    assert message in capsys.readouterr().err


def test_emulation_needs_no_kvm(bench, fake_playbook, monkeypatch) -> None:
    (bench.directory / "kvm").unlink()
    monkeypatch.setenv("RACK_ACCEL", "tcg")
    assert bench.run() == 0
    assert "Nodes:      emulated" in (bench.output / "summary.txt").read_text()


def test_passed_run_keeps_the_logs_and_removes_the_machines(bench, fake_playbook) -> None:
    assert bench.run() == 0
    assert bench.calls() == [INSTALL, SITE, UNCHANGED, ACCEPT]
    assert (bench.output / "site.log").read_text() == f"{SITE}\n"
    assert (bench.output / "versions.txt").read_text() == "versions\n"
    assert Rack.names() == []


@pytest.mark.parametrize(("option", "online"), [("--stand-in", False), ("--iso=pve.iso", True)])
def test_only_the_official_installer_gets_the_internet_and_the_default_sources(bench, fake_playbook, option, online):
    assert bench.run(option) == 0
    variables = yaml.safe_load((bench.output / inventory.FILE).read_text())["pve"]["vars"]
    assert ("uplink" in bench.services) == online
    for name in ("pve_host_repository_url", "pve_host_keyring_url", "pve_ceph_repository_url"):
        assert (name not in variables) == online


def test_failed_run_continues_without_installing_again(bench, fake_playbook) -> None:
    (bench.directory / "site.yml.fails").touch()
    assert bench.run() == 1
    assert bench.calls() == [INSTALL, SITE]
    (bench.directory / "site.yml.fails").unlink()
    assert bench.run() == 0
    assert bench.calls() == [SITE, UNCHANGED, ACCEPT]
    summary = (bench.output / "summary.txt").read_text()
    assert "site        FAILED" in summary and "site        passed" in summary


def test_kept_machines_are_not_used_for_another_installer(bench, fake_playbook, capsys) -> None:
    (bench.directory / "site.yml.fails").touch()
    assert bench.run("--stand-in") == 1
    assert bench.run("--iso=pve.iso") == 1
    assert "that run had another installer" in capsys.readouterr().err
    assert (bench.calls(), Rack.names()) == ([], ["official"])


def test_change_in_the_second_run_fails(bench, fake_playbook, capsys) -> None:
    (bench.directory / f"{UNCHANGED}.changes").write_text('{"pve1": 0, "pve2": 1}')
    assert bench.run() == 1
    assert "the second run has changed pve2;" in capsys.readouterr().err
    assert ACCEPT not in bench.calls()


def test_only_machines_without_a_host_key_are_turned_off(monkeypatch) -> None:
    rack = write_rack(machines.build_spec(stand_in=False, kvm=True))
    (rack.directory / "known_hosts").write_text(f"10.99.0.12 {KEY}\n")
    calls = []
    for method in ("start", "cut", "wait_for_ssh"):
        monkeypatch.setattr(rack, method, lambda node, method=method, **_options: calls.append(f"{method} {node}"))
    machines.resume(rack)
    assert calls == ["cut pve1", "start pve2", "cut pve3", "wait_for_ssh pve2"]


@pytest.mark.parametrize(
    ("flags", "parameter", "expected"), [("vmx", "Y", True), ("vmx", "N", False), ("svm hypervisor", "1", False)]
)
def test_guests_use_kvm_only_on_a_physical_host_that_nests(tmp_path, flags, parameter, expected) -> None:
    for name, text in {"proc/cpuinfo": f"flags : {flags}", "sys/module/kvm_x/parameters/nested": parameter}.items():
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(f"{text}\n")
    assert requirements.has_nested_kvm(tmp_path) == expected


@pytest.mark.parametrize("stand_in", [False, True])
def test_inventory_is_valid_without_warnings(play: Play, tmp_path: Path, stand_in: bool) -> None:
    rack = write_rack(machines.build_spec(stand_in=stand_in, kvm=not stand_in))
    bmc = redfish.Bmc("127.0.0.1:1", tmp_path / "bmc.pem")
    inventory.write(rack, bmc, tmp_path / "pve.iso", tmp_path, nested_kvm=not stand_in)
    done = play(tmp_path / inventory.FILE, playbook="validate.yml")
    assert done.code == 0 and "WARNING" not in done.output, done.output
