#!/usr/bin/env python3
"""Tests visible.py with the installed rustdoc, whose JSON format is not stable."""

import pathlib
import subprocess
import tempfile
import unittest

from visible import HERE, Workspace, problems

OLD = "pub struct S { pub a: u8 } pub enum E { A {} } pub trait T {}"
RELEASED = {"c::S": ["a"], "c::E": ["A"], "c::T": []}


def rustdoc(source, directory):
    flags = ["--edition=2024", "--crate-name=c", "--crate-type=lib", "--document-private-items", "-Dwarnings"]
    return subprocess.run([HERE / "rustdoc-json.sh", *flags, "-o", directory, "-"], input=source, text=True, capture_output=True)


def check(source, added=None):
    with tempfile.TemporaryDirectory() as directory:
        result = rustdoc(source, directory)
        assert result.returncode == 0, result.stderr
        return problems(Workspace(pathlib.Path(directory)).visible(), RELEASED, added or {})


class Visible(unittest.TestCase):
    def test_every_kind_of_new_item_is_reported(self):
        source = """
            pub struct S { pub a: u8, pub b: u8 } pub enum E { A { x: u8 }, B } pub trait T { fn t() {} }
            mod private { impl crate::S { pub fn m() {} } pub fn named() {} pub mod all { pub const G: u8 = 0; } }
            pub use private::{named, all::*};
            pub mod open { pub fn f() {} }
            #[macro_export] macro_rules! mac { () => {} }"""
        new = "E::A::x E::B G S::b S::m T::t mac named open open::f".split()
        self.assertEqual(check(source), [f"c::{it} is new and visible" for it in new])

    def test_private_and_hidden_items_pass(self):
        source = """
            pub(crate) fn a() {} #[doc(hidden)] pub mod hidden { pub fn b() {} }
            mod private { pub fn c() {} pub fn d() {} #[doc(hidden)] pub fn e() {} }
            #[doc(hidden)] pub use private::d; pub use private::e;
            impl S { fn f() {} #[doc(hidden)] pub fn g() {} }"""
        self.assertEqual(check(OLD + source), [])

    def test_a_listed_item_needs_a_reason_and_must_exist(self):
        source, added = OLD + "pub struct N(pub u8);", {"c::N": ["because"]}
        self.assertEqual(check(source, added), [])
        self.assertEqual(check(source, {"c::N": []}), ["c::N is listed without a reason"])
        self.assertEqual(check(OLD, added), ["c::N is listed, but is not a new visible item"])

    def test_a_released_item_may_move_but_not_hide(self):
        self.assertEqual(check(f"#[doc(hidden)] pub mod moved {{ {OLD} }} pub use moved::{{E, T}}; pub type S = moved::S;"), [])
        self.assertEqual(check("#[doc(hidden)]" + OLD), ["c::S was released, and must stay visible"])

    def test_rustdoc_still_checks_the_comments(self):
        with tempfile.TemporaryDirectory() as directory:
            errors = rustdoc("/// [`Missing`] <b>\nfn f() {}", directory).stderr
        self.assertIn("error: unresolved link", errors)
        self.assertIn("error: unclosed HTML tag", errors)


if __name__ == "__main__":
    unittest.main()
