"""Draws stories until the time is over, and reports what has happened in them."""

import collections
import gc
import json
import re
import time
import traceback
from collections.abc import Iterator

import yaml

from . import advice, driver, faults, meddling, situations, stories, wiring
from .clock import real
from .coverage import Coverage
from .events import EVENTS
from .expected import DIFFERENCES, VIOLATIONS
from .invariants.table import describe_changes


def _explain(table, text):
    return next((reason for pattern, reason in table.items() if re.search(pattern, text)), None)


def _report(story, violation, options, seed):
    end = real() + options.shrink
    events, (_number, name, text) = stories.shrink(story, violation, lambda: real() > end)
    print(f"Seed {seed} breaks {name}.\n  {json.dumps(story.layout)}")
    for number, line in enumerate(events, 1):
        print(f"  {number:2}. {stories.describe(line)}")
    print(f"  Then {text}", flush=True)
    if options.failures:
        options.failures.mkdir(parents=True, exist_ok=True)
        file = options.failures / f"{seed}-{name}.yml"
        saved = [{"name": f"Seed {seed}", "layout": story.layout, "events": events}]
        file.write_text(yaml.safe_dump(saved, default_flow_style=None, sort_keys=False))
        print(f"  To see the runs: python3 -m simulation --replay {file}", flush=True)


def _report_retreats(story, seed, counts):
    """Deleting what has worked is no repair, so these ends show where a message lacks advice that can be followed."""
    counts["end", "clean after deleting items" if story.retreats else "without deleting items"] += 1
    for deleted, error in story.retreats:
        print(
            f"Seed {seed} is only clean after deleting {', '.join(deleted)}: {' '.join(error.split())[:400]}",
            flush=True,
        )


def _summarize(counts, seconds):
    for name in EVENTS:
        counts["event", name] += 0
    for name in (*faults.KINDS, *meddling.MEDDLINGS):
        counts["fault", name] += 0
    for heading in ("event", "fault", "run", "runs", "end", "expected", "violation"):
        numbers = [f"{name} {number}" for (group, name), number in sorted(counts.items()) if group == heading]
        print(f"\n{heading}: {', '.join(numbers) or 'none'}")
    total = sum(number for (group, _name), number in counts.items() if group == "event")
    print(f"\n{total} events in {seconds:.0f} s of one core: {total / seconds:.1f} a second")


def search(options):
    counts, seen, records = collections.Counter(), set(), []
    began, seconds = real(), 0.0
    coverage = Coverage() if options.coverage or options.lines else None
    seeds = options.seeds or range(options.seed, options.seed + (options.stories or 10**9))
    for seed in seeds:
        start = time.process_time()
        if coverage:
            coverage.begin(seed)
        try:
            story = stories.draw_for_rack(seed) if options.for_rack else stories.draw(seed, options.length)
        except Exception:
            print(f"\nSeed {seed} breaks the simulation or the stand-in.\n{traceback.format_exc(-5)}")
            seen.add(seed)
            continue
        finally:
            if coverage:
                coverage.end()
        seconds += time.process_time() - start
        counts += story.counts
        _report_retreats(story, seed, counts)
        if options.record:
            parts = {key: getattr(story, key) for key in ("layout", "events", "verdicts", "violations", "steps")}
            records.append({**parts, "seed": seed, "skipped": driver.SKIPPED})
        for violation in story.violations:
            kind = stories.classify(violation)
            if not options.release and _explain(VIOLATIONS, violation[2]):
                counts["expected", kind[1]] += 1
                continue
            counts["violation", kind[1]] += 1
            if kind not in seen:
                seen.add(kind)
                print(f"\nAfter {seconds:.0f} s:")
                _report(story, violation, options, seed)
            else:
                print(f"Seed {seed} also breaks {violation[1]}: {violation[2]}", flush=True)
        if real() - began > 60 * options.minutes:
            break
    if options.coverage:
        coverage.report()
    if options.lines:
        coverage.save(options.lines)
    print(f"\nSeeds {seeds[0]} to {seed}")
    _summarize(counts, seconds)
    if options.record:
        options.record.write_text(json.dumps(records))
    return bool(seen)


def _list_differences(old: dict, new: dict, run: stories.Run) -> Iterator[str]:
    if old["code"] != new["code"]:
        yield f"{run.playbook}.yml exits with {new['code']}: {new['errors']}"
        return
    for name in sorted(old["state"].keys() | new["state"].keys()):
        earlier, later = (collections.Counter(verdict["state"].get(name, ())) for verdict in (old, new))
        if earlier != later:
            subject = name if tuple(name.split(" ", 1)) in run.before.objects else f"new {name}"
            added, removed = (" ".join(values) or "nothing" for values in (later - earlier, earlier - later))
            yield f"{run.playbook}.yml leaves {subject} with {added} instead of {removed}"


def _find_differences(record: dict) -> tuple[int, list[str]]:
    """Compare as far as the recorded release has kept the invariants, and has not met a fault."""
    end = min((violation[0] for violation in record["violations"]), default=len(record["events"]))
    story = stories.replay(record["layout"], record["events"][:end])
    for old, new, run in zip(record["verdicts"], story.verdicts, story.runs, strict=False):
        if old["code"] == new["code"] and old["state"] == new["state"]:
            continue
        # faults strike at a call, and releases make different calls
        if old["code"] != 0 or old["struck"] or new["struck"] or old["event"] != new["event"]:
            return old["event"], []
        return old["event"], list(_list_differences(old, new, run))
    return end, []


def compare(options):
    counts, has_failed = collections.Counter(), False
    for record in json.loads(options.compare.read_text()):
        number, differences = _find_differences(record)
        counts["events agree"] += number
        reasons = {difference: _explain(DIFFERENCES, difference) for difference in differences}
        counts.update({f"stories differ: {reason}" for reason in reasons.values() if reason})
        if unexplained := [difference for difference, reason in reasons.items() if not reason]:
            has_failed = True
            print(f"Seed {record['seed']} differs at '{stories.describe(record['events'][number])}'.")
            print("\n".join(f"  {difference}" for difference in unexplained))
    for text, number in counts.items():
        print(f"{number} {text}")
    return has_failed


def replay(options):
    violations = []
    for saved in yaml.safe_load(options.replay.read_text()):
        print(f"\n{saved['name']}")
        story = stories.Story({**stories.PLAIN, **saved.get("layout", {})})
        for line in saved["events"]:
            runs = len(story.runs)
            if story.play(line):
                print(f"== {stories.describe(line)}")
            for run in story.runs[runs:]:
                print(f"-- {run.playbook}.yml: {run.outcome.code}\n{run.outcome.readable}")
                print(f"   wrote: {', '.join(run.outcome.writes)}")
                print(f"   changed: {describe_changes(run.after.list_changes(run.before))}")
        for _number, name, text in story.violations:
            print(f"{name}: {text}")
        violations += story.violations
    return bool(violations)


def try_situations(options):
    """Show which guards they walk into, on the cluster of the seed, without other guests."""
    layout, violations = {**stories.choose_layout(options.seed), "faults": 0}, []
    print(json.dumps(layout))
    for situation in situations.SITUATIONS:
        if not any(text in situation for text in options.situations):
            continue
        print(f"\n{situation}")
        story = stories.Story(layout, options.seed).draw_situation(situation)
        for number, line in enumerate(story.events):
            print(f"== {stories.describe(line)}")
            for verdict, run in zip(story.verdicts, story.runs, strict=True):
                for error in advice.list_errors(run.outcome)[:1] if verdict["event"] == number else ():
                    print(f"   {' '.join(error.split())}")
        for _number, name, text in story.violations:
            print(f"{name}: {text}", flush=True)
        violations += story.violations
    return bool(violations)


def main(options):
    wiring.connect(options.scratch)
    # or a fifth of the time goes into searching the same objects for garbage
    gc.freeze()
    gc.set_threshold(100_000, 20, 100)
    if options.situations:
        return int(try_situations(options))
    return int((replay if options.replay else compare if options.compare else search)(options))
