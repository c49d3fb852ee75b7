#!/usr/bin/env python3
"""Prints the licences of every crate that is linked into the binary, for a release.

Usage: packaging/licences.py [TARGET]    (default: x86_64-unknown-linux-musl)

In: Cargo.lock and the unpacked sources of the dependencies, as cargo has them. Out: on stdout, one section for each
crate, with its licence texts; crates with the same text share one. Ends with 1 if a crate names no licence.
"""

import collections
import json
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
FILES = re.compile(r"(licen[cs]e|copying|copyright|notice|unlicense)", re.IGNORECASE)
# Parts of a release that are no crates linked into the binary.
OTHERS = """\
Rust's standard library: MIT OR Apache-2.0, https://github.com/rust-lang/rust/blob/master/COPYRIGHT
musl, the C library of static builds: MIT, https://git.musl-libc.org/cgit/musl/tree/COPYRIGHT
Apache ECharts, the script in the pages: Apache-2.0 (the text is that of the file LICENSE), with this notice:
  Apache ECharts. Copyright The Apache Software Foundation. This product includes software developed at The Apache
  Software Foundation (https://www.apache.org/). It contains ZRender (BSD-3-Clause, Copyright Baidu Inc.) and parts
  of d3.js (BSD-3-Clause, Copyright Mike Bostock).
"""


def metadata(target):
    command = ["cargo", "metadata", "--format-version", "1", "--locked", "--filter-platform", target]
    # The features of the build in release.sh.
    command += ["--features", "parquet"]
    return json.loads(subprocess.check_output(command, cwd=ROOT))


def linked(data):
    """The ids of the packages that the root package needs at run time, directly or not."""
    nodes = {node["id"]: node for node in data["resolve"]["nodes"]}
    found, open_ids = set(), [data["resolve"]["root"]]
    while open_ids:
        package = open_ids.pop()
        if package in found:
            continue
        found.add(package)
        for dependency in nodes[package]["deps"]:
            # `None` stands for a normal dependency; the others are for builds and tests.
            if any(kind["kind"] is None for kind in dependency["dep_kinds"]):
                open_ids.append(dependency["pkg"])
    return found


def texts(package):
    folder = pathlib.Path(package["manifest_path"]).parent
    named = [folder / package["license_file"]] if package["license_file"] else []
    files = sorted(path for path in folder.iterdir() if path.is_file() and FILES.match(path.name))
    files += [path for path in named if path.is_file() and path.resolve() not in {it.resolve() for it in files}]
    return "\n\n".join(path.read_text(encoding="utf-8", errors="replace").strip() for path in files)


def main():
    data = metadata(sys.argv[1] if len(sys.argv) > 1 else "x86_64-unknown-linux-musl")
    packages = {package["id"]: package for package in data["packages"]}
    ours = set(data["workspace_members"])
    sections, nameless = collections.defaultdict(list), []
    for package in sorted((packages[it] for it in linked(data) - ours), key=lambda it: (it["name"], it["version"])):
        text = texts(package)
        if not package["license"] and not text:
            nameless.append(package["name"])
        sections[text].append(f"{package['name']} {package['version']}: {package['license'] or 'see below'}")
    print("jepsen-tikv is licensed under Apache-2.0 (file LICENSE). It contains the following works.\n")
    print(OTHERS)
    for text, names in sorted(sections.items(), key=lambda it: it[1]):
        print("=" * 100)
        print("\n".join(names), end="\n\n")
        print(text or "(no licence file in the package; the line above is what its manifest says)", end="\n\n")
    if nameless:
        sys.exit(f"no licence is named by: {', '.join(nameless)}")


if __name__ == "__main__":
    main()
