"""Processes come and go while a test reads their arguments."""

import subprocess

import exposure


def started(name):
    """Return a process that runs until its input is closed."""
    process = subprocess.Popen(["sh", "-c", "echo; read line", name], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    process.stdout.readline()
    return process


def test_a_process_that_ends_after_the_listing_is_skipped(tmp_path):
    with started(f"{tmp_path}/stays"):
        with started(f"{tmp_path}/ends"):
            lines = exposure.Processes().command_lines()
            next(lines)
        names = [line.split()[-1] for line in lines if str(tmp_path) in line]
    assert names == [f"{tmp_path}/stays"]
