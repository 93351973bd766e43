"""Simulated time. Import this before the collection and the stand-in, whose default arguments keep the functions of time."""

import subprocess
import time
from types import SimpleNamespace

import time_machine

START = 1_800_000_000
real = time.monotonic


class Clock:
    """C(on_sleep) gets the seconds that the code under test wants to wait."""

    def __init__(self):
        self.now = START
        self.on_sleep = self.advance
        self._traveller = time_machine.travel(START, tick=False).start()
        # git is a real program
        subprocess.time = SimpleNamespace(sleep=time.sleep)
        time.monotonic = lambda: float(self.now - START + 1000)
        time.sleep = lambda seconds: self.on_sleep(seconds)

    def set(self, now):
        self.now = now
        self._traveller.move_to(now)

    def advance(self, seconds):
        self.set(self.now + max(1, round(seconds)))


CLOCK = Clock()
