#!/usr/bin/env python3
"""Records the fixtures of a release: tests/releases/record.py BINARY COMMIT [STEP...]

In: the binary of a released commit, and real servers in TIKV_SERVER and PD_SERVER for the step
real_tikv. By default all steps run.
Out: COMMIT/files.tar.zst next to this script, with a folder for each step and the files that
the release wrote there. NAME.out is the standard output of a command and NAME.code its exit code.

HTML reports, zip archives and the stores' data of test runs are left out, the identifiers of the
machine are replaced, and the logs of real servers keep only some events. Needs bash, GNU tar
and zstd.
"""

import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import time
import urllib.request

# The tests replace both with their own (fixture.rs).
ROOT = pathlib.Path("/tmp/jepsen-tikv-release")
HOST = "127.35.0.1"

BINARY = ROOT / "bin/jepsen-tikv"
SERVERS = {"tikv-server": "TIKV_SERVER", "pd-server": "PD_SERVER"}
# The lines of TiKV's log from which `check` counts events.
LOGGED_EVENTS = re.compile("became leader|conf change succ|split region|new region|CommitMerge|apply snapshot")
SMALL = "--stores 3 --concurrency 4 --keys 4 --value-bytes 16 --rate 20"
SETTINGS = """\
[simulate]
stores = 3
keys = 7
time = 10
seed = 11
rate = 20
nemesis = ["pause-leader", "kill-all"]

[self-test]
quick = true
"""
NIGHTLY = """\
budget = "20m"
time = "5"
self-test = "quick"
keep = "failing"
workloads = ["register --stores 3 --concurrency 4 --rate 50"]
nemeses = ["none"]
targets = ["embedded", "embedded --defect failed-cas-writes"]
profiles = ["fast"]
clients = ["direct"]
"""
NIGHTS = """\
time-limit = "20m"
sweep = false
time = "5"
self-test = "short"
must-reach = []
workloads = ["register --stores 3 --concurrency 4 --rate 30"]
nemeses = ["none"]
targets = ["embedded", "embedded --defect failed-cas-writes"]
profiles = ["fast"]
clients = ["direct"]
"""
BUGS = """\
time-limit = "60m"
sweep = false
time = "4"
self-test = "short"
must-reach = []
workloads = ["register --stores 3 --concurrency 4 --rate 60", "append --stores 3 --concurrency 4 --keys 2 --rate 40"]
nemeses = ["none"]
targets = ["binaries --tikv-server servers/tikv-server --pd-server servers/pd-server"]
profiles = ["fast"]
clients = ["direct"]
"""
# A part of a stand-in for tikv-server: the second store panics once, after the first CAS of a run.
PANIC = """\
for flag; do case $flag in --log-file=*) log=${flag#*=} ;; --data-dir=*) store=${flag##*[!0-9]} ;; esac; done
if [ "${0##*/}" = tikv-server ] && [ "$store" = 2 ] && mkdir panicked 2>/dev/null; then
  (
    until grep -rqs --include=history.jsonl '"f":"cas"' "ROOT/nights/latest/runs"/register*; do kill -0 $$ || exit; sleep 0.3; done
    echo "[$(date -u '+%Y/%m/%d %T.%3N') +00:00] [FATAL] [lib.rs:480] [\\"MESSAGE\\"] [location=components/cdc/src/delegate.rs:400]" >>"$log"
    kill -KILL $$
  ) >/dev/null 2>&1 &
fi
"""
# Only real TiKV has a change feed, so this record of one write is written here. The release checks it.
FEED = [
    {"format": "jepsen-tikv change feed", "version": 1},
    {"subscribed": {"id": 1, "region": 2, "start": "a", "end": "b", "checkpoint": 0}},
    {"initialized": 1},
    {"row": [1, {"kind": "committed", "key": "a", "start-ts": 10, "commit-ts": 11, "value": "v"}]},
    {"settled": 100},
    {"resolved": {"id": 1, "ts": 101}},
    "end",
]


def start(folder, arguments, **options):
    place = ROOT / folder
    place.mkdir(parents=True, exist_ok=True)
    environment = {"PATH": "/usr/bin:/bin", "HOME": str(place), "XDG_STATE_HOME": str(place / "state")}
    command = [BINARY, *arguments.split()]
    return subprocess.Popen(command, cwd=place, env=environment, stdin=subprocess.DEVNULL, text=True, **options)


def run(folder, arguments, name=None, codes=(0,)):
    process = start(folder, arguments, stdout=subprocess.PIPE)
    output = process.communicate()[0]
    if process.returncode not in codes:
        sys.exit(f"{output}\n{arguments}: exit code {process.returncode}")
    if name:
        (ROOT / folder / f"{name}.out").write_text(output)
        (ROOT / folder / f"{name}.code").write_text(f"{process.returncode}\n")
    return output


def wait_for(condition):
    deadline = time.monotonic() + 300
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except OSError:
            pass
        time.sleep(0.2)
    sys.exit("timed out")


def get(address, path):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    return opener.open(f"http://{address}{path}", timeout=30).read().decode()


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def runs():
    run("valid", f"simulate {SMALL} --workload register --nemesis mix --time 20 --seed 1", "run")
    failing = f"simulate {SMALL} --workload register --nemesis pause-leader --defect stale-read --time 20"
    for seed in range(1, 50):
        shutil.rmtree(ROOT / "invalid", ignore_errors=True)
        run("invalid", f"{failing} --seed {seed}", "run", codes=(0, 1, 2))
        if (ROOT / "invalid/run.code").read_text() == "1\n":
            break
    shutil.copytree(ROOT / "invalid", ROOT / "shrink", symlinks=True)
    run("shrink", "shrink runs/latest --attempts-per-step 2", "shrink", codes=(0, 1))
    run("invalid", "when runs/latest --branches 2 --moments 2", codes=(0, 1, 2))
    lists = SMALL.replace(" --value-bytes 16", "")
    run("transactions", f"simulate {lists} --workload append --nemesis kill-one --time 15 --seed 1", "run")


def real():
    address = f"127.0.0.1:{free_port()}"
    test = start("real", f"test {SMALL} --nemesis pause-one --time 15 --seed 1 --metrics {address}")
    metrics = ""
    while test.poll() is None:
        try:
            metrics = get(address, "/metrics")
        except OSError:
            pass
        time.sleep(0.5)
    (ROOT / "real/run.code").write_text(f"{test.returncode}\n")
    (ROOT / "real/metrics.out").write_text(metrics)
    server = start("real", f"serve runs --port {address.split(':')[1]}")
    (ROOT / "real/runs.json.out").write_text(wait_for(lambda: get(address, "/runs.json")))
    (ROOT / "real/panels.out").write_text(get(address, f"/panels/{os.readlink(ROOT / 'real/runs/latest')}"))
    server.kill()
    server.wait()
    run("real", "doctor --json", "doctor")


def plans():
    run("plans", f"plan draw {SMALL} --nemesis mix --time 10 --seed 1", "mix")
    run("plans", f"plan draw {SMALL} --client tikv-client-stock --time 10 --seed 1", "retries")
    run("plans", "plan schema", "schema")
    (ROOT / "plans/jepsen-tikv.toml").write_text(SETTINGS)
    run("plans", "simulate --config jepsen-tikv.toml", "settings", codes=(0, 2))


def later_plans():
    binaries = "--target binaries --tikv-server /bin/false --pd-server /bin/false"
    options = "--boundary-values --txn-options async-commit --failover-max 10s --idle-regions 2 --keep-operators"
    run("plans", f"plan draw {binaries} --workload bank --change-feed {options} --seed 1", "options")
    # Drawing a plan for hosts needs hosts, so these are edited, and then checked by the release.
    plan = json.loads(run("plans", "plan draw --nemesis kill-one --time 60 --seed 1"))
    plan["config"]["nemesis"]["faults"] = ["kill-host", "kill-zone", "kill-one"]
    for name, entry in [("topology", "topology=/hosts.yaml"), ("tiup-cluster", "tiup-cluster=old")]:
        hosts = {"pd": [f"{HOST}:1"], "ssh": [entry], "ssh-command": ["ssh"], "keep-keys": False}
        plan["config"]["target"] = {"kind": "attach", **hosts}
        (ROOT / f"plans/{name}.out").write_text(json.dumps(plan, indent=2))
        run("plans", f"plan check {name}.out")


def experiments():
    aimed = "--zones 3 --nemesis kill@zone-a,pause@leader --pause-ms-max 4000 --nemesis-interval 16"
    bounds = "--recovery-max 10s --throughput-min 10% --p99-max 10s"
    # It is unknown on a busy machine, but has the same measurements.
    run("experiment", f"test {SMALL} {aimed} {bounds} --time 60 --seed 1", "run", codes=(0, 2))
    binaries = "--target binaries --tikv-server /bin/false --pd-server /bin/false"
    run("plans", f"plan draw {binaries} --workload bank --read-paths all --seed 1", "read-paths")
    run("plans", f"plan draw {binaries} --nemesis clock-skew --clock-drift 20 --seed 1", "drift")
    run("plans", "plan draw --pd-count 3 --nemesis delay@pd-leader=50ms,partition@leader/pd-leader --seed 1", "aims")
    # As above, these are edited and then checked by the release.
    plan = json.loads(run("plans", "plan draw --nemesis kill@leader --time 60 --seed 1"))
    pods = {"kubernetes": {"cluster": "tidb/basic", "image": "tester:old"}}
    for name, topology, fault in [("hosts", {"file": "/hosts.yaml"}, "kill@"), ("kubernetes", pods, "delete-pod@")]:
        hosts = {"pd": [f"{HOST}:1"], "topology": topology, "ssh-command": ["ssh"], "keep-keys": False}
        plan["config"]["target"] = {"kind": "attach", **hosts}
        (ROOT / f"plans/{name}.out").write_text(json.dumps(plan, indent=2).replace("kill@", fault))
        run("plans", f"plan check {name}.out")


def episodes():
    run("interleavings", "test --interleave --defect secondary-commits-early --time 300 --fail-fast --seed 1", "run", codes=(1,))
    run("raft", "test --raft-faults --regions 2 --time 30 --seed 1", "run", codes=(0, 2))


def requests():
    run("sequences", "test --interleave --workload register --defect failed-cas-writes --time 300 --fail-fast --seed 1", "run", codes=(1,))
    run("standard", "test --nemesis pause-two --keys 50 --value-bytes 16 --rate 40 --time 40 --seed 1", "run")
    # The time is too short for all of these faults.
    faults = "--nemesis kill-one,pause-one,kill-all,partition-one,split"
    run("untested", f"simulate {SMALL} --workload register {faults} --time 10 --seed 1", "run", codes=(2,))


def stalls():
    tester = start("stalls", f"test {SMALL} --nemesis stall@leader --nemesis-interval 3 --time 25 --seed 1")
    history = ROOT / "stalls/runs/latest/history.jsonl"
    wait_for(lambda: history.read_text().count('"stop-cpu-pressure"') >= 2)
    tester.send_signal(signal.SIGSTOP)
    time.sleep(1.5)
    tester.send_signal(signal.SIGCONT)
    if tester.wait() != 0:
        sys.exit(f"the suspended run: exit code {tester.returncode}")
    # A drawn plan lists no episodes, so this one is edited and then checked by the release.
    plan = json.loads(run("plans", "plan draw --raft-faults --seed 1"))
    plan["raft-faults"]["episodes"] = [[{"stall": ["store-writer", "leader", 300]}, "split", "heal"]]
    (ROOT / "plans/stall-step.out").write_text(json.dumps(plan, indent=2))
    run("plans", "plan check stall-step.out")


def records():
    for folder, flags, code in [
        ("failed-records", "--defect failed-cas-writes --operations get=1,cas=1 --time 5", 1),
        ("unknown-records", "--time 1", 2),
    ]:
        for shard in (1, 2):
            seeds = f"--seed 1 --runs 2 --shard {shard}/2 --runs-dir {shard}"
            run(folder, f"simulate {SMALL} --workload register --nemesis none {flags} {seeds}", codes=(code,))
        run(folder, "nightly merge 1 2 --out merged", "merge", codes=(code,))


def change_feed():
    history = [{"format": "jepsen-tikv history", "version": 2, "nemesis": [], "change-feed": True}]
    write, read = ["w", "a", "v"], ["r", "a", "v"]
    steps = [("invoke", write, {}), ("ok", write, {"start_ts": 10, "commit_ts": 11})]
    steps += [("invoke", ["r", "a", None], {}), ("ok", read, {"start_ts": 90})]
    for index, (kind, step, times) in enumerate(steps):
        value = {"mode": "optimistic", "isolation": "snapshot", "steps": [step], **times}
        history.append({"index": index, "time": index * 10**9, "process": 0, "type": kind, "f": "txn", "key": None, "value": value})
    for name, feed, code in [("complete", FEED, 0), ("missed", [it for it in FEED if "row" not in it], 1)]:
        (ROOT / "feed" / name).mkdir(parents=True)
        for file, lines in [("history.jsonl", history), ("change-feed.jsonl", feed)]:
            (ROOT / "feed" / name / file).write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in lines))
        run("feed", f"check {name} --json", name, codes=(code,))


def campaigns():
    run("fuzz", "fuzz --simulate --defect stale-read --time-max 10 --seed 1", "fuzz", codes=(1,))
    for run_directory in (ROOT / "fuzz/runs").glob("*/20*"):
        shutil.rmtree(run_directory)
    for shard in (1, 2):
        flags = f"--nemesis none --time 2 --seed 1 --runs 2 --shard {shard}/2 --runs-dir {shard}"
        run("shards", f"simulate {SMALL} {flags}")
    run("shards", "nightly merge 1 2 --out merged", "merge")


def nightly():
    (ROOT / "nightly").mkdir()
    (ROOT / "nightly/nightly.toml").write_text(NIGHTLY)
    command, journal = "nightly --config nightly.toml --seed 7", ROOT / "nightly/nights/latest/journal.jsonl"
    # The self-test needs an idle machine, so the run resumes after the one that df8dd1ec recorded.
    archive = pathlib.Path(__file__).resolve().parent / "df8dd1ec/files.tar.zst"
    old = subprocess.check_output(["tar", "-xOf", archive, "--wildcards", "./nightly/nights/2*/journal.jsonl"], text=True)
    first = start("nightly", command)
    wait_for(lambda: journal.read_text().count("\n") >= 2)
    first.send_signal(signal.SIGINT)
    first.wait()
    journal.write_text("".join(journal.read_text().splitlines(True)[:2] + old.splitlines(True)[2:3]))
    run("nightly", command, "nightly", codes=(0, 1, 2))


def nights() -> None:
    """Records a nightly run that fails, and a second one that is interrupted after the failure's retry."""
    (ROOT / "nights").mkdir()
    (ROOT / "nights/nightly.toml").write_text(NIGHTS)
    run("nights", "nightly --config nightly.toml --seed 7", "finished", codes=(1,))
    latest = ROOT / "nights/nights/latest"
    finished = latest.resolve()
    second = start("nights", "nightly --config nightly.toml --seed 8")
    wait_for(lambda: latest.resolve() != finished and '"outcome":"invalid"' in (latest / "journal.jsonl").read_text())
    second.send_signal(signal.SIGINT)
    second.wait()


def bugs() -> None:
    """Records two nightly runs with triage. The second build lacks the first one's bug, and has another."""
    servers = ROOT / "bugs/servers"
    servers.mkdir(parents=True)
    (ROOT / "bugs/nightly.toml").write_text(BUGS)
    stand_in = (pathlib.Path(__file__).resolve().parents[2] / ".ci/engines/server.sh").read_text()
    for night, defect in [("first", "failed-cas-writes"), ("second", "conflict-unchecked")]:
        for name in SERVERS:
            (servers / name).write_text(f"#!/bin/bash\ntester={BINARY} defect=--defect={defect}\n{stand_in}")
            (servers / name).chmod(0o755)
        run("bugs", "nightly --config nightly.toml --seed 7", night, codes=(1,))
    # The searches for known bugs have large histories.
    for history in ROOT.glob("bugs/nights/2*/runs/known.*/**/history.jsonl"):
        history.unlink()


def bug_records() -> None:
    """Records four nightly runs, which leave a known, a declared, a fixed and an open bug."""
    folder = ROOT / "bug-records"
    (folder / "servers").mkdir(parents=True)
    stand_in = (pathlib.Path(__file__).resolve().parents[2] / ".ci/engines/server.sh").read_text()
    declared = '[[known-issues]]\nname = "ours"\ncrash = "our own assertion"\n'
    for night, defect, panic in [
        ("known", "", "assertion failed, left: MiniLock"),
        ("declared", "", "our own assertion"),
        ("fixed", "--defect=failed-cas-writes", ""),
        ("open", "--defect=conflict-unchecked", ""),
    ]:
        settings = BUGS if panic else BUGS.replace("--stores 3", "--stores 1 --replicas 1")
        if panic:
            settings = re.sub(', "append[^"]*"', "", settings)
        (folder / "nightly.toml").write_text(settings + declared)
        shutil.rmtree(folder / "panicked", ignore_errors=True)
        code = PANIC.replace("MESSAGE", panic).replace("ROOT", str(folder)).replace("panicked", f"{folder}/panicked")
        for name in SERVERS:
            (folder / "servers" / name).write_text(f"#!/bin/bash\ntester={BINARY} defect={defect}\n{code if panic else ''}{stand_in}")
            (folder / "servers" / name).chmod(0o755)
        run("bug-records", "nightly --config nightly.toml --seed 7 --time-limit 30m", night, codes=(0, 2) if panic else (1,))
    for history in folder.glob("nights/2*/runs/**/history.jsonl"):
        history.unlink()


def request_record() -> None:
    """Records a failure of transactions, with its requests.jsonl."""
    flags = "--stores 1 --replicas 1 --concurrency 4 --keys 2 --rate 40 --client direct --nemesis none"
    run("requests", f"test --workload append {flags} --defect conflict-unchecked --time 8 --seed 1", "run", codes=(1,))


def real_tikv() -> None:
    """Records a run of administration, and a default nightly run that keeps its round."""
    target = "--target binaries"
    for name, variable in SERVERS.items():
        (ROOT / "bin" / name).symlink_to(os.environ[variable])
        target += f" --{name} {ROOT}/bin/{name}"
    run("admin", f"test --workload admin --time 20 --seed 1 {target}", "run", codes=(0, 1, 3))
    (ROOT / "round").mkdir()
    (ROOT / "round/nightly.toml").write_text('time-limit = "4m"\nkeep = "all"\n')
    run("round", f"nightly --config nightly.toml --seed 2 {target}", "nightly")
    trim_real_runs()


def trim_real_runs() -> None:
    """Removes what is large or names this machine's paths."""
    for path in [*ROOT.glob("admin/**/*"), *ROOT.glob("round/**/*")]:
        is_other_run = re.search(r"/nights/[^/]+/runs/(?!round-)", str(path))
        if not path.is_file() or "data" in path.parts:
            continue
        if is_other_run and path.name not in ("plan.json", "verdict.json"):
            path.unlink()
        elif path.suffix == ".log":
            lines = path.read_text().splitlines(True)
            path.write_text("".join(it for it in lines if LOGGED_EVENTS.search(it)))
        elif path.name == "cluster.json":
            text = path.read_text()
            for name, variable in SERVERS.items():
                text = text.replace(os.path.realpath(os.environ[variable]), f"{ROOT}/bin/{name}")
            path.write_text(text)


def cluster():
    run("cluster", f"cluster up --tag old --kv 3 --regions 2 --host {HOST} --without-monitor --detach")
    try:
        run("cluster", "load --tag old -p recordcount=50 -p fieldcount=1 -p fieldlength=16")
        status = json.loads(run("cluster", "cluster status --tag old --json", "status"))
        store = next(it for it in status["instances"] if it["component"] == "tikv")
        (ROOT / "cluster/pd-metrics.out").write_text(get(status["pd"], "/metrics"))
        (ROOT / "cluster/store-metrics.out").write_text(get(store["status_address"], "/metrics"))
        run("cluster", "count --tag old", "count")
        run("monitor", f"monitor --target attach --pd {status['pd']} --part 5 --parts 1", "monitor", codes=(0, 2))
        # A tester that is killed leaves keys in the cluster, and an undo record for them.
        flags = "--keys 5 --concurrency 2 --rate 5 --nemesis none --time 120 --prefix undo/"
        tester = start("undo", f"test --target attach --pd {status['pd']} {flags}")
        history = ROOT / "undo/runs/latest/history.jsonl"
        wait_for(lambda: history.read_text().count('"ok"') >= 10)
        tester.kill()
        tester.wait()
    finally:
        run("cluster", "cluster down --tag old")


STEPS = [runs, real, plans, later_plans, experiments, episodes, requests, stalls, records, change_feed, campaigns, cluster, nightly, nights, bugs, bug_records, request_record, real_tikv]


def anonymise():
    identifiers = [os.readlink("/proc/self/ns/pid"), os.environ.get("CARGO_HOME") or os.path.expanduser("~/.cargo")]
    for path in map(pathlib.Path, ["/etc/machine-id", "/proc/sys/kernel/random/boot_id"]):
        identifiers += path.read_text().split() if path.exists() else []
    for path in ROOT.rglob("*"):
        if path.is_file() and path.suffix in (".json", ".jsonl", ".journal", ".log", ".out"):
            text = path.read_text()
            for identifier in identifiers:
                text = text.replace(identifier, "recorded")
            path.write_text(text)


def pack(out):
    for data in list(ROOT.rglob("20*/data")):
        shutil.rmtree(data)
    anonymise()
    left_out = [f"--exclude={it}" for it in ["./bin", "*.html", "*.zip"]]
    archive = ["--create", "--file", out / "files.tar.zst", "--use-compress-program", "zstd -19", "--sparse"]
    subprocess.run(["tar", *archive, "--sort=name", "--owner=0", "--group=0", *left_out, "-C", ROOT, "."], check=True)


def main():
    binary, commit, *names = sys.argv[1:]
    steps = {step.__name__: step for step in STEPS}
    if unknown := set(names) - set(steps):
        sys.exit(f"no such step: {', '.join(sorted(unknown))}")
    out = pathlib.Path(__file__).resolve().parent / commit
    BINARY.parent.mkdir(parents=True)
    shutil.copy(binary, BINARY)
    out.mkdir(exist_ok=True)
    for name in names or steps:
        steps[name]()
    pack(out)
    shutil.rmtree(ROOT)


if __name__ == "__main__":
    main()
