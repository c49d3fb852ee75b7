#!/usr/bin/env python3
"""Fails if a public item has become visible without a reason, or a released one no longer is.

An item is visible if other crates can name it and it is not #[doc(hidden)]. Fields, variants, methods
and the items of traits count. Implementations of traits do not, since a derived one cannot be hidden.
"""

import argparse
import collections
import gc
import json
import pathlib
import sys

HERE = pathlib.Path(__file__).resolve().parent
RELEASED, ADDED = HERE / "released-items.txt", HERE / "added-items.txt"
# The program and the benchmarks offer no library.
NOT_LIBRARIES = {"jepsen_tikv", "benchmarks"}


def tagged(value):
    return (value, None) if isinstance(value, str) else next(iter(value.items()))


def is_hidden(item):
    return "#[doc(hidden)]" in str(item["attrs"])


def lookup(crate, ids):
    """Returns the items with these ids, except for hidden ones."""
    items = (crate["index"].get(str(id)) for id in ids)
    return [item for item in items if item and not is_hidden(item)]


def public(items):
    return [item for item in items if item["visibility"] == "public"]


def fields(crate, shape):
    _, inner = tagged(shape)
    return lookup(crate, (inner["fields"] if isinstance(inner, dict) else inner) or [])


def members(crate, item):
    """Yields the names of the visible members of a type or trait."""
    kind, inner = tagged(item["inner"])
    if kind == "trait":
        yield from (it["name"] for it in lookup(crate, inner["items"]))
    if kind == "struct":
        yield from (it["name"] for it in public(fields(crate, inner["kind"])))
    if kind == "enum":
        for variant in lookup(crate, inner["variants"]):
            yield variant["name"]
            yield from (f"{variant['name']}::{it['name']}" for it in fields(crate, variant["inner"]["variant"]["kind"]))
    if kind in ("struct", "enum"):
        for block in (it["inner"]["impl"] for it in lookup(crate, inner["impls"])):
            if not block["trait"]:
                yield from (it["name"] for it in public(lookup(crate, block["items"])))


class Workspace:
    """Rustdoc's JSON of all crates. Re-exports are followed, so an item may move to another crate."""

    def __init__(self, directory):
        self.crates = {file.stem: json.loads(file.read_text()) for file in directory.glob("*.json")}
        self.definitions = {
            (it["kind"], *it["path"]): (crate, crate["index"][id])
            for crate in self.crates.values()
            for id, it in crate["paths"].items()
            if it["crate_id"] == 0 and id in crate["index"]
        }

    def definition(self, crate, id):
        if str(id) in crate["index"]:
            return crate, crate["index"][str(id)]
        it = crate["paths"].get(str(id))
        return self.definitions.get(it and (it["kind"], *it["path"]), (None, None))

    def walk(self, crate, id, path, above=()):
        """Yields the path and the members of an item, and of everything that it exports."""
        crate, item = self.definition(crate, id)
        if item and is_hidden(item):
            return
        kind, inner = tagged(item["inner"]) if item else (None, None)
        if kind == "type_alias" and "resolved_path" in inner["type"]:
            yield from self.walk(crate, inner["type"]["resolved_path"]["id"], path)
            return
        yield path, members(crate, item) if item else ()
        if kind != "module" or any(it is item for it in above):
            return
        for child in public(lookup(crate, inner["items"])):
            export = child["inner"].get("use", child)
            inner_path = path if export.get("is_glob") else f"{path}::{export['name']}"
            yield from self.walk(crate, export["id"], inner_path, (*above, item))

    def visible(self):
        """Returns the members of each visible path. A crate itself is not an item."""
        found = collections.defaultdict(set)
        for name in self.crates.keys() - NOT_LIBRARIES:
            for path, names in self.walk(self.crates[name], self.crates[name]["root"], name):
                found[path].update(names)
        return {path: names for path, names in found.items() if "::" in path}


def entries(file):
    """Returns the first word of each line with the other words."""
    lines = (line.split() for line in file.read_text().splitlines() if not line.startswith("#"))
    return {words[0]: words[1:] for words in lines if words}


def difference(items, others):
    """Returns the items that the others lack. A whole type stands for its members."""
    shared = items.keys() & others.keys()
    return items.keys() - shared | {f"{path}::{it}" for path in shared for it in items[path] if it not in others[path]}


def problems(visible, released, added):
    new = difference(visible, released)
    return [
        *(f"{it} is new and visible" for it in sorted(new - added.keys())),
        *(f"{it} is listed without a reason" for it, reason in added.items() if not reason),
        *(f"{it} is listed, but is not a new visible item" for it in added if it not in new),
        *(f"{it} was released, and must stay visible" for it in sorted(difference(released, visible))),
    ]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=pathlib.Path, help="the JSON that `.ci/run lints` leaves in target/doc")
    parser.add_argument("--release", action="store_true", help=f"write the items to {RELEASED.name} instead")
    arguments = parser.parse_args()
    # The collector would scan the growing JSON again and again.
    gc.disable()
    visible = Workspace(arguments.directory).visible()
    if not visible:
        sys.exit(f"{arguments.directory} has no JSON from rustdoc")
    if arguments.release:
        lines = (" ".join([path, *sorted(names)]) + "\n" for path, names in sorted(visible.items()))
        RELEASED.write_text("# Written by visible.py --release: each released path, with its members. Never edit it.\n" + "".join(lines))
    elif found := problems(visible, entries(RELEASED), entries(ADDED)):
        print(*found, sep="\n", file=sys.stderr)
        sys.exit(
            "\nMake a new item pub(crate), or #[doc(hidden)] if another crate needs it. If users need it,\n"
            f"list it with the reason in tests/released-api/{ADDED.name}."
        )


if __name__ == "__main__":
    main()
