"""One run: on new machines, or on those that a failed run has kept."""

from __future__ import annotations

import contextlib
import os
import shutil
import subprocess
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import redfish
from pve_rehearsal.rack import host, real_repository, state
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.image import ImageStore
from pve_rehearsal.rack.metal import live
from pve_rehearsal.rack.rack import Rack

from official import download, evidence, gateway, inventory, machines, requirements, stages
from official.progress import Attempt, Progress


@dataclass(frozen=True)
class Options:
    """Without `iso` and `stand_in`, the image comes from `server`."""

    iso: Path | None
    server: str
    stand_in: bool

    @property
    def installer(self) -> str:
        if self.stand_in:
            return "the rack's stand-in, which proves nothing about the official packages"
        return str(self.iso or self.server)


def say(text: str) -> None:
    print(f"official: {text}", flush=True)


def start(options: Options) -> None:
    """Run the stages that have not passed. Raise RackError for a refusal or a failed stage."""
    kvm = _check_host()
    spec = machines.build_spec(stand_in=options.stand_in, kvm=kvm)
    rack = Rack(spec.name)
    output = state.state_dir() / "official"
    progress = Progress.load(rack.directory)
    if progress is None:
        progress = _begin(options, rack, output, kvm=kvm)
    elif (progress.installer, progress.kvm) != (options.installer, kvm):
        raise RackError(
            "the machines of a failed run are still there, and that run had another installer or RACK_ACCEL. "
            f"Repeat its command, or remove them with `make official-down`.\n{progress.summary()}"
        )
    else:
        say("continuing on the machines of the last run")
    output.mkdir(exist_ok=True)
    Rack.bring_up(spec, say)
    progress.save(rack.directory)
    try:
        _run_stages(rack, progress, output)
    except BaseException:
        say("the machines are kept. The same command continues with them, and `make official-down` removes them")
        raise
    finally:
        (output / "summary.txt").write_text(progress.summary())
        say(f"saving the logs and versions in {output}")
        evidence.collect(rack, output)
        print(progress.summary(), end="", flush=True)
    rack.down()
    say(f"passed. The report is {output / 'acceptance.html'}")


def _check_host() -> bool:
    """Return whether the machines use KVM."""
    if real_repository.url():
        raise RackError(f"{real_repository.VARIABLE} is set, but the nodes use the default repositories. Unset it")
    host.check_root()
    host.check_tools(requirements.TOOLS)
    requirements.check_memory()
    return requirements.choose_kvm(say)


def _begin(options: Options, rack: Rack, output: Path, *, kvm: bool) -> Progress:
    rack.down()
    requirements.check_space()
    if options.stand_in:
        iso = ImageStore(state.cache_dir(), host.find_mirrors(), live.flavour()).ensure("trixie", say) / live.IMAGE
    else:
        iso = options.iso or download.fetch_newest_image(options.server, state.cache_dir() / "iso", say)
    if output.exists():
        shutil.rmtree(output)
    nested_kvm = kvm and requirements.has_nested_kvm()
    return Progress(options.installer, str(iso), download.sha256_of(iso), kvm, nested_kvm)


@contextlib.contextmanager
def _surroundings(rack: Rack, output: Path) -> Iterator[redfish.Bmc]:
    """Enter the rack's network, and start its services. With the stand-in, no packet can leave the rack."""
    online = not rack.spec.installed
    # The BMC and the answer server are in the rack, where no proxy of the host could reach them
    os.environ["no_proxy"] = "*"
    with contextlib.ExitStack() as services:
        if online:
            services.enter_context(gateway.uplink(rack, output / "uplink.log"))
        services.enter_context(gateway.inside(rack))
        services.enter_context(gateway.dhcp_server(rack, output, dns=online))
        yield services.enter_context(machines.serve_bmc(rack))


def _run_stages(rack: Rack, progress: Progress, output: Path) -> None:
    with _surroundings(rack, output) as bmc:
        machines.resume(rack)
        inventory.write(rack, bmc, Path(progress.iso), output, nested_kvm=progress.nested_kvm)
        for stage in stages.STAGES:
            if not progress.has_passed(stage.name):
                _attempt(stage, rack, progress, output)


def _attempt(stage: stages.Stage, rack: Rack, progress: Progress, output: Path) -> None:
    say(f"stage {stage.name}: ansible-playbook {' '.join(stage.arguments)}")
    commit = _describe_commit()
    started = time.monotonic()
    passed = False
    try:
        stages.play(stage, rack, output)
        passed = True
    finally:
        progress.attempts.append(Attempt(stage.name, passed, round(time.monotonic() - started), commit))
        progress.save(rack.directory)


def _describe_commit() -> str:
    """A `+` marks uncommitted changes."""
    command = ["git", "describe", "--always", "--dirty=+"]
    described = subprocess.run(command, cwd=stages.ROOT, capture_output=True, text=True, check=False)
    return described.stdout.strip() or "an unknown commit"
