"""Recording and reading the history, with a directory in the place of pmxcfs."""

import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import wording
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import Change, Declared
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.history import reading, recorder, recording, store
from ansible_collections.baremetal.proxmox.plugins.module_utils.history.events import Event, Origin
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.history.actions import own_events

ORIGIN = Origin("a1", "ana", "desk", "site.yml", "5" * 40, "dirty")
REQUEST = recorder.Request(ORIGIN, 10**12, "pve1", "node_dns")
USER = Change("create", "user alice@pve")


@pytest.fixture(autouse=True)
def node(tmp_path, monkeypatch):
    (tmp_path / "priv").mkdir()
    (tmp_path / "local").symlink_to("nodes/pve1")
    (tmp_path / "corosync.conf").touch()
    journal = []
    monkeypatch.setattr(store, "PMXCFS", tmp_path)
    monkeypatch.setattr(store.syslog, "syslog", lambda _priority, text: journal.append(text))
    monkeypatch.setenv(recorder.VARIABLE, REQUEST.encode())
    return SimpleNamespace(directory=tmp_path / store.DIRECTORY, journal=journal)


def run(main, check=False):
    return recorder.recorded(SimpleNamespace(check_mode=check, no_log_values={"s3cret-Pass!"}), lambda _module: main())


def make(*changes):
    for change in changes:
        with recording.making([change]):
            pass
    return Declared({"changed": bool(changes)}, *changes)


def recorded():
    return [(one.state, str(one)) for one in reading.read().records["a1"].changes()]


def test_change_is_recorded_once_and_logged(node):
    result = run(lambda: make(USER))
    assert wording.with_done(result)["done"] == ["create user alice@pve"]
    assert recorded() == [("done", "create user alice@pve")]
    origin = "[run a1, ana@desk, site.yml, commit 555555555555 with uncommitted changes]"
    assert node.journal == [f"{state}: create user alice@pve {origin}" for state in ("begun", "done")]


def test_check_mode_and_no_change_write_nothing(node):
    assert (run(lambda: make(USER), check=True), run(make)) == ({"changed": True}, {"changed": False})
    assert (node.directory.exists(), node.journal) == (False, [])


@pytest.mark.parametrize(("changes", "text"), [([USER], "create user alice@pve"), ([], "long work")])
def test_result_of_an_operation_replaces_its_announcement(changes, text):
    def main():
        recording.announce("long work")
        assert recorded() == [("begun", "long work")]
        return Declared({"changed": True}, *changes)

    run(main)
    assert recorded() == [("done", text)]


def test_killed_module_leaves_what_was_done_and_begun():
    def main():
        make(USER)
        with recording.making([Change("create", "vm 100")]):
            os.kill(os.getpid(), signal.SIGKILL)

    if not (child := os.fork()):
        try:
            run(main)
        finally:
            os._exit(1)
    os.waitpid(child, 0)
    assert recorded() == [("done", "create user alice@pve"), ("begun", "create vm 100")]


def test_failure_is_recorded_without_its_message():
    def main():
        with recording.making([USER]):
            raise ProxmoxError("wrong token abc")

    with pytest.raises(ProxmoxError):
        run(main)
    assert reading.read().records["a1"].outcome() == ("failed", "pve1: create user alice@pve")


@pytest.mark.parametrize(
    ("states", "result"),
    [
        (["done"], "unfinished"),
        (["failed", "done", "run succeeded"], "succeeded"),
        (["done", "run succeeded", "begun"], "unfinished"),
        (["done", "run succeeded", "run failed", "done"], "failed"),
    ],
)
def test_result_follows_the_order_of_the_controller(states, result):
    store.Store(ORIGIN).write([Event(call, 0, 100 - call, state) for call, state in enumerate(states)][::-1])
    assert reading.read().records["a1"].outcome()[0] == result


def test_texts_are_one_line_without_secrets():
    new = {"memory": 1024, "url": "https://example.org/hook/abc"}
    run(lambda: make(Change("update", "a\n\x1b\udc80b s3cret-Pass!", (), {"memory": 512}, new, tuple(new))))
    assert recorded() == [("done", "update a b ********: memory 512 → 1024; url")]


def test_longest_lines_fit_into_a_file():
    text = '"' * 9000
    assert len(Origin(*[text] * 7).line() + Event(2**64, 2**64, 2**35, *[text] * 6).line()) < store.FILE_BYTES


@pytest.mark.slow
def test_threads_record_5000_guests_in_small_files(node):
    def main():
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(make, (Change("create", f"vm {vmid}", name=f"web-{vmid}") for vmid in range(5000))))
        return {"changed": True}

    run(main)
    assert sorted(recorded()) == sorted(("done", f"create vm {vmid} (web-{vmid})") for vmid in range(5000))
    sizes = [file.stat().st_size for file in node.directory.iterdir()]
    assert len(sizes) < 200 and max(sizes) <= 8192


@pytest.mark.slow
def test_oldest_of_10000_runs_are_removed(monkeypatch):
    assert store.FILES * store.FILE_BYTES <= 8 * 2**20
    monkeypatch.setattr(store, "FILES", 10)
    for number in range(10_000):
        store.append(Origin(f"r{number}"), [Event(1, 0, 0, "done").line()], "", store.PMXCFS)
    history = reading.read()
    assert list(history.records) == [f"r{number}" for number in range(9990, 10_000)]
    assert (history.full, history.problems) == (True, [])


@pytest.mark.parametrize("content", [b"\xff\0", b"[]", b'{"format":2}', b'{"format":1}\n{"call":1e999}', None])
def test_damaged_or_lost_file_is_a_warning(node, content):
    for name in "xyz":
        store.Store(Origin(name)).write([Event(1, 0, 0, "done")])
    file = sorted(node.directory.iterdir())[1]
    file.unlink()
    if content:
        file.write_bytes(content)
    run(lambda: make(USER))
    history = reading.read()
    assert (list(history.records), len(history.problems)) == (["x", "z", "a1"], 1)


@pytest.mark.parametrize("fault", ["hangs", "unwritable", "not installed"])
def test_controller_gets_what_cannot_be_written(node, monkeypatch, fault):
    if fault == "hangs":
        monkeypatch.setattr(store, "SECONDS", 0.5)
        monkeypatch.setattr(store, "names", lambda _directory: time.sleep(60))
    elif fault == "unwritable":
        node.directory.touch()
    else:
        (store.PMXCFS / "local").unlink()
    started = time.monotonic()
    receipt = run(lambda: make(*[USER] * 20))[recorder.RECEIPT]
    assert time.monotonic() - started < 8
    assert [one.state for one in own_events(receipt["unsafe"], REQUEST)] == ["done"] * 20
    assert (bool(receipt["problem"]), len(node.journal)) == (fault != "not installed", 40)


def test_host_cannot_speak_for_another_host_or_the_run():
    lines = [Event(1, 0, 0, "done", "pve2").line(), Event(1, 1, 0, "run succeeded").line(), 7, "{"]
    assert own_events(lines, REQUEST) == [Event(REQUEST.call, 0, 0, "done", "pve1")]


@pytest.mark.parametrize(
    ("wanted", "subject", "found"),
    [
        ("100", "vm 1000", False),
        ("100", "acl /vms/100 alice@pve", True),
        ("vm 100", "guest 100 web to pve2", True),
        ("alice@pve", "token alice@pve!ci", True),
        ("alice@pve", "user malice@pve", False),
        (".*", "vm 100", False),
    ],
)
def test_object_matches_whole_words(wanted, subject, found):
    assert reading.concerns(Event(1, 0, 0, "done", subject=subject), wanted) == found


def done(*changes):
    result = {}
    module = SimpleNamespace(check_mode=False, no_log_values=set(), exit_json=lambda **values: result.update(values))
    recorder.run(module, lambda _module: make(*changes))
    return result["done"]


def update(old, new, subject="pool prod"):
    return Change("update", subject, (), old, new, tuple({**old, **new}))


@pytest.mark.parametrize(
    ("old", "new", "details"),
    [
        ({"vms": [120, 200]}, {"vms": [120, 130]}, "vms -200 +130"),
        ({"groups": ["ops"]}, {}, "groups -ops"),
        ({"schedule": "sat 02:00"}, {"schedule": "12:00"}, "schedule sat 02:00 → 12:00"),
        ({"cores": 2}, {"onboot": True}, "cores 2 → unset; onboot unset → yes"),
        (
            {"disks": {"a": {"size": "1G"}}},
            {"disks": {"a": {"size": "2G"}, "b": {"size": "4G"}}},
            "disks.a.size 1G → 2G; disks.b unset → (size 4G)",
        ),
        ({"boot": ["scsi0"]}, {"boot": ["ide2", "scsi0"]}, "boot scsi0 → ide2, scsi0"),
        ({}, {"rules": [{"type": "in", "action": "DROP", "comment": "hunter2"}]}, "rules +(in DROP)"),
        ({"comment": "hunter2"}, {"comment": "hunter3"}, "comment"),
        ({"server": "a"}, {"server": "nas:hunter2@b"}, "server"),
        ({"source": "a"}, {"source": "https://b/hunter2"}, "source"),
        ({"header": {"X": "a"}}, {"header": {"X": "hunter2"}}, "header"),
        ({}, {"options": ["password=hunter2"]}, "options"),
    ],
)
def test_run_and_history_name_the_values(old, new, details):
    assert done(update(old, new)) == [f"update pool prod: {details}"]
    assert recorded() == [("done", f"update pool prod: {details}")]


def test_history_finds_each_member_of_a_long_list():
    lines = done(update({"vms": list(range(100, 300))}, {}), update({"cores": 7}, {"cores": 777}))
    assert lines[0].endswith("-111 and 188 more")
    record = reading.read().records["a1"]
    assert [len(record.changes(wanted)) for wanted in ("100", "299", "vm 200", "300", "777")] == [1, 1, 1, 0, 0]
