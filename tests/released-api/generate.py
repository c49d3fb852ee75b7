#!/usr/bin/env python3
"""Writes a program that uses the public API of a release: generate.py DIR [EARLIER.rs ...] > COMMIT.rs

DIR has rustdoc's JSON of the released commit, from this command in its checkout:

    RUSTC_BOOTSTRAP=1 RUSTDOCFLAGS="-Z unstable-options --output-format json" \\
        cargo doc --workspace --no-deps --lib --exclude jepsen-tikv

The program names every public path, calls every function with its signature, destructures every
exhaustive type, implements every trait, and requires the traits that each type had. An item whose
signature has a type that cannot be named here is only named, or left out if it is a method.
Uses that are in the files of earlier releases are not repeated.
"""

import json
import pathlib
import re
import sys

# The dependencies whose types the program names. Cargo.toml lists them too.
FOREIGN = {
    "bytes::Bytes", "serde::Serialize", "serde::Deserialize", "serde::Serializer", "serde::Deserializer",
    "serde::de::DeserializeOwned", "serde_json::Value", "serde_json::Error", "serde_json::Map", "schemars::JsonSchema",
    "clap::ValueEnum", "clap::Args", "maud::Markup", "maud::PreEscaped", "axum::Router", "prost::Message",
    "tonic::Status", "tonic::Code", "tonic::transport::Channel", "tokio::task::JoinError", "tokio::task::JoinHandle",
    "tokio::net::TcpListener", "tokio::time::Instant", "futures::future::BoxFuture", "toml::Table",
    "toml::Value", "tokio::sync::watch::Receiver", "tokio::sync::mpsc::Receiver", "tokio::io::DuplexStream",
    "tokio::runtime::Handle", "tonic::transport::Error", "axum::extract::Request", "nix::sys::signal::Signal",
}
FACADES = {"axum_core": "axum", "serde_core": "serde", "clap_builder": "clap", "futures_core": "futures"}
NESTED_STD = ["sync::atomic", "sync::mpsc", "os::fd", "os::unix::net"]
PRELUDE = {"Box", "Clone", "Copy", "Default", "Eq", "From", "Option", "PartialEq", "Send", "String", "Sync", "Vec"}
CHECKED_AUTO_TRAITS = {"Send", "Sync"}
UNSTABLE_TRAITS = {"StructuralPartialEq", "TrivialClone", "Drop"}
KEYWORDS = {"type", "match", "ref", "move", "in", "gen", "async", "final", "loop", "mod", "use", "fn", "as"}


class Unnameable(Exception):
    """A type has no path here."""


def ident(name):
    return f"r#{name}" if name in KEYWORDS else name


def tagged(value):
    return (value, None) if isinstance(value, str) else next(iter(value.items()))


def joined(parts, opening="", closing=""):
    parts = list(parts)
    return opening + ", ".join(parts) + closing if parts else ""


class Crate:
    def __init__(self, file):
        document = json.loads(file.read_text())
        self.index = {int(key): item for key, item in document["index"].items()}
        self.paths = {int(key): tuple(it["path"]) for key, it in document["paths"].items()}
        root = self.index[document["root"]]
        self.name = root["name"]
        self.exported = sorted(self.walk(root, (self.name,), set()), key=lambda it: (len(it[0]), it))

    def walk(self, module, path, above):
        """Yields the public path and the id of everything that a module exports."""
        for item in (self.index[it] for it in module["inner"]["module"]["items"] if it in self.index):
            kind, inner = tagged(item["inner"])
            name, target = (inner["name"], inner["id"]) if kind == "use" else (item["name"], item["id"])
            is_glob = kind == "use" and inner["is_glob"]
            if name is None or target is None or name == "_":
                continue
            if not is_glob:
                yield (*path, name), target
            if "module" in self.index.get(target, {}).get("inner", {}) and target not in above:
                yield from self.walk(self.index[target], path if is_glob else (*path, name), above | {target})


class Writer:
    """Writes the uses of one crate."""

    def __init__(self, crate, public):
        self.crate, self.public = crate, public
        self.self_type, self.elided = None, None

    def path(self, it):
        return self.name_of(it["id"]) + self.arguments(it.get("args"))

    def name_of(self, id):
        defined = self.crate.paths.get(id)
        own = self.public.get((self.crate.name, id)) or self.public.get(defined)
        if own or not defined:
            return own or self.fail(id)
        if defined[0] in ("std", "core", "alloc"):
            inner = "::".join(defined[1:])
            module = next((it for it in NESTED_STD if inner.startswith(it)), defined[1])
            return defined[-1] if defined[-1] in PRELUDE else f"::std::{module}::{defined[-1]}"
        crate = FACADES.get(defined[0], defined[0])
        fits = lambda it: it[0] == crate and it[-1] == defined[-1] and set(it[1:]) <= set(defined)
        return next((f"::{it}" for it in sorted(FOREIGN) if fits(it.split("::"))), None) or self.fail(defined)

    def fail(self, what):
        raise Unnameable(what)

    def lifetime(self, name):
        return self.elided or name if name in (None, "'_") else name

    def signature(self, inputs, output):
        elided, self.elided = self.elided, None
        text = f"({joined(map(self.type, inputs))})" + (f" -> {self.type(output)}" if output else "")
        self.elided = elided
        return text

    def arguments(self, arguments):
        kind, inner = tagged(arguments or "none")
        if kind == "parenthesized":
            return self.signature(inner["inputs"], inner["output"])
        if kind != "angle_bracketed":
            return ""
        show = {"lifetime": self.lifetime, "type": self.type, "const": lambda it: it["expr"]}
        parts = [show[kind](value) for kind, value in map(tagged, inner["args"])]
        for it in inner["constraints"]:
            kind, value = tagged(it["binding"])
            parts.append(it["name"] + (f" = {self.type(value['type'])}" if kind == "equality" else f": {self.bounds(value)}"))
        return joined(parts, "<", ">")

    def binder(self, parameters):
        return joined((it["name"] for it in parameters), "for<", "> ")

    def bounds(self, bounds):
        def one(kind, it):
            if kind == "trait_bound":
                return self.binder(it["generic_params"]) + "?" * (it["modifier"] == "maybe") + self.path(it["trait"])
            return self.lifetime(it) if kind == "outlives" else ""

        return " + ".join(filter(None, (one(*tagged(it)) for it in bounds)))

    def type(self, value, is_operand=False):
        kind, it = tagged(value)
        if kind == "resolved_path":
            return self.path(it)
        if kind == "generic":
            return self.self_type if it == "Self" and self.self_type else it
        if kind == "primitive":
            return "!" if it == "never" else it
        if kind == "tuple":
            return f"({joined(map(self.type, it))}{',' * (len(it) == 1)})"
        if kind == "slice":
            return f"[{self.type(it)}]"
        if kind == "array" and it["len"].isdigit():
            return f"[{self.type(it['type'])}; {it['len']}]"
        if kind == "borrowed_ref":
            lifetime = self.lifetime(it["lifetime"])
            return f"&{lifetime + ' ' if lifetime else ''}{'mut ' * it['is_mutable']}{self.type(it['type'], True)}"
        if kind == "function_pointer":
            inputs = [type for _, type in it["sig"]["inputs"]]
            return f"{self.binder(it['generic_params'])}fn{self.signature(inputs, it['sig']['output'])}"
        if kind == "qualified_path":
            trait = it["trait"] and it["trait"]["path"] and self.path(it["trait"])
            owner = self.type(it["self_type"])
            return f"<{owner} as {trait}>::{it['name']}" if trait else f"{owner}::{it['name']}"
        if kind == "impl_trait":
            text = f"impl {self.bounds(it)}"
        elif kind == "dyn_trait":
            traits = [self.binder(each["generic_params"]) + self.path(each["trait"]) for each in it["traits"]]
            text = "dyn " + " + ".join(traits + [self.lifetime(it["lifetime"])] * bool(it["lifetime"]))
        else:
            self.fail(kind)
        return f"({text})" if is_operand and "+" in text else text

    def generics(self, *all, lifetimes=()):
        """Returns the parameters as declared, and the where clause."""
        lifetimes, others, clauses = list(lifetimes), [], []
        for parameter in (it for generics in all for it in generics["params"]):
            name, (kind, it) = parameter["name"], tagged(parameter["kind"])
            if kind == "lifetime":
                lifetimes += [name + (": " + " + ".join(it["outlives"]) if it["outlives"] else "")] * (name != "'_")
            elif kind == "const":
                others.append(f"const {name}: {self.type(it['type'])}")
            elif not it["is_synthetic"]:
                others.append(name + (f": {self.bounds(it['bounds'])}" if it["bounds"] else ""))
        for kind, it in (tagged(it) for generics in all for it in generics["where_predicates"]):
            if kind == "bound_predicate":
                clauses.append(f"{self.binder(it['generic_params'])}{self.type(it['type'])}: {self.bounds(it['bounds'])}")
            elif kind == "lifetime_predicate":
                clauses.append(f"{it['lifetime']}: {' + '.join(it['outlives'])}")
        return joined(lifetimes + others, "<", ">"), joined(clauses, " where ")

    def call(self, path, function, outer=()):
        """A function with the same signature, which calls it."""
        inputs, output, header = function["sig"]["inputs"], function["sig"]["output"], function["header"]
        types = [self.type(type) for _, type in inputs]
        borrows_self = bool(inputs) and inputs[0][0] == "self" and re.match(r"&(?!')", types[0])
        if borrows_self:
            types[0], self.elided = "&'this " + types[0][1:], "'this"
        result = f" -> {self.type(output)}" if output else ""
        self.elided = None
        declared, clause = self.generics(*outer, function["generics"], lifetimes=["'this"] * bool(borrows_self))
        own = [it["name"] for it in function["generics"]["params"] if not it["kind"].get("type", {}).get("is_synthetic", "const" not in it["kind"])]
        names = [f"a{at}" for at in range(len(types))]
        parameters = joined(f"{name}: {type}" for name, type in zip(names, types))
        body = f"{path}{joined(own, '::<', '>')}({joined(names)}){'.await' * header['is_async']}"
        qualifiers = "const " * header["is_const"] + "async " * header["is_async"]
        return f"{qualifiers}fn f{declared}({parameters}){result}{clause} {{ {body} }}"

    def constant(self, path, type):
        # A list of all values grows with a type that may grow.
        shown = f"[{self.type(type['array']['type'])}; _]" if "array" in type else self.type(type)
        return f"fn f() {{ let _: &{shown} = &{path}; }}"

    def pattern(self, path, item, kind):
        """Returns a pattern with the public fields, and statements that require their types."""
        shape, it = tagged(kind)
        ids = (it["fields"] if isinstance(it, dict) else it) or []
        fields = [self.crate.index[id] for id in ids if id in self.crate.index]
        is_open = "non_exhaustive" in item["attrs"] or len(fields) < len(ids) or isinstance(it, dict) and it["has_stripped_fields"]
        names = [f"{ident(field['name'])}: a{at}" for at, field in enumerate(fields)]
        checks = [self.attempt(lambda: f"let _: &{self.type(field['inner']['struct_field'], True)} = a{at};") for at, field in enumerate(fields)]
        return f"{path} {{ {joined(names + ['..'] * bool(is_open))} }}", " ".join(filter(None, checks))

    def shape(self, path, item, kind, inner):
        declared, clause = self.generics(inner["generics"])
        self.self_type = path + joined((it["name"] for it in inner["generics"]["params"]), "<", ">")
        if kind == "struct":
            arms = [self.pattern(path, item, inner["kind"])]
        else:
            variants = [self.crate.index[id] for id in inner["variants"]]
            arms = [self.pattern(f"{path}::{it['name']}", it, it["inner"]["variant"]["kind"]) for it in variants]
            arms += [("_", "")] * ("non_exhaustive" in item["attrs"] or inner["has_stripped_variants"])
        arms = "".join(f"\n    {pattern} => {{ {checks} }}" for pattern, checks in arms)
        return f"fn f{declared}(it: &{self.self_type}){clause} {{ match it {{{arms}\n}} }}"

    def members(self, impls):
        """Yields the uses of a type's methods, constants and traits."""
        traits = {}
        for block in (self.crate.index[id]["inner"]["impl"] for id in impls):
            self.self_type = None
            owner = self.self_type = self.attempt(lambda: self.type(block["for"]))
            if not owner or block["blanket_impl"] or block["is_negative"]:
                continue
            if block["trait"]:
                name = self.crate.paths.get(block["trait"]["id"], ("",))[-1]
                is_checked = name in CHECKED_AUTO_TRAITS if block["is_synthetic"] else name not in UNSTABLE_TRAITS
                bound = is_checked and self.attempt(lambda: self.path(block["trait"]))
                bound = "::serde::de::DeserializeOwned" if bound == "::serde::Deserialize<'de>" else bound
                if bound and "'" not in owner + bound and all(it["name"] == "'de" for it in block["generics"]["params"]):
                    traits.setdefault(owner.replace("&", "&'static "), []).append(bound.replace("&", "&'static "))
                continue
            for member in (self.crate.index[id] for id in block["items"] if id in self.crate.index):
                (kind, inner), path = tagged(member["inner"]), f"<{owner}>::{ident(member['name'])}"
                if kind == "function":
                    yield self.attempt(lambda: self.call(path, inner, [block["generics"]]))
                elif kind == "assoc_const":
                    yield self.attempt(lambda: self.constant(path, inner["type"]))
        for owner, bounds in traits.items():
            yield f"fn f() where {owner}: {' + '.join(sorted(bounds))} {{}}"

    def implementation(self, path, trait, with_provided):
        """An implementation with the required items, or with all. Its type is a parameter, so that
        it has the supertraits."""
        self.self_type, members = None, []
        for member in (self.crate.index[id] for id in trait["items"]):
            kind, it = tagged(member["inner"])
            if kind != "function":
                self.fail(kind)
            if with_provided or not it["has_body"]:
                declared, clause = self.generics(it["generics"])
                inputs = joined(f"{name if name == 'self' else '_'}: {self.type(type)}" for name, type in it["sig"]["inputs"])
                output = it["sig"]["output"]
                result = f" -> {self.type(output)}" if output else ""
                body = "async { loop {} }" if re.match(r" -> impl ::std::future::Future", result) else "loop {}"
                members.append(f"\n    {'async ' * it['header']['is_async']}fn {member['name']}{declared}({inputs}){result}{clause} {{ {body} }}")
        if trait["generics"]["params"]:
            self.fail("generic trait")
        return f"struct User<T>(T); impl<T> {path} for User<T> where Self: {self.bounds(trait['bounds'])} {{{''.join(members)}\n}}"

    def attempt(self, write):
        try:
            return write()
        except Unnameable as cause:
            self.elided = None
            print(f"{self.crate.name}: cannot name {cause}", file=sys.stderr)
            return None

    def uses(self):
        seen = set()
        for parts, id in self.crate.exported:
            path, item = "::" + "::".join(map(ident, parts)), self.crate.index.get(id)
            kind, inner = tagged(item["inner"]) if item and id not in seen else (None, None)
            seen.add(id)
            self.self_type, found = None, []
            if kind == "function":
                found = [self.attempt(lambda: self.call(path, inner))]
            elif kind in ("constant", "static"):
                found = [self.attempt(lambda: self.constant(path, inner["type"]))]
            elif kind in ("struct", "enum"):
                found = [self.attempt(lambda: self.shape(path, item, kind, inner)), *self.members(inner["impls"])]
            elif kind == "trait":
                found = [self.attempt(lambda: self.implementation(path, inner, all)) for all in (False, True)]
            elif kind == "type_alias" and not inner["generics"]["params"]:
                found = [self.attempt(lambda: f"fn f(it: &{path}) -> &{self.type(inner['type'], True)} {{ it }}")]
            yield from dict.fromkeys(filter(None, found)) or [f"use {path};"]


def main():
    crates = [Crate(file) for file in sorted(pathlib.Path(sys.argv[1]).glob("*.json"))]
    earlier = "".join(pathlib.Path(file).read_text() for file in sys.argv[2:])
    public = {}
    for crate in crates:
        for parts, id in crate.exported:
            keys = [(crate.name, id), crate.paths.get(id)] if id in crate.index else []
            for key in filter(None, keys):
                public.setdefault(key, "::" + "::".join(map(ident, parts)))
    print("// Written by generate.py. Never edit it to make it compile: keep the released item instead.")
    for crate in crates:
        uses = (f"const _: () = {{ {use} }};" for use in Writer(crate, public).uses())
        if new := [use for use in uses if use not in earlier]:
            print(f"\n// {crate.name}", *new, sep="\n")


if __name__ == "__main__":
    main()
