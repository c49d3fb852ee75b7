//! Resolves the paths that a crate's modules mention to the files that define them.
//!
//! It follows `crate`, `super`, `self`, renamings, globs and re-exports. So an import from a
//! `mod.rs` that only passes a name on counts as an import from the file behind it.

use crate::modules::{Module, Segments};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

/// The names that the first file takes from the second, for each pair that has some.
pub type Imports = BTreeMap<(PathBuf, PathBuf), BTreeSet<String>>;

/// Returns the imports between the files of a crate.
pub fn between_files(modules: &BTreeMap<Segments, Module>) -> Imports {
    let mut resolver = Resolver { modules, open: Vec::new() };
    let mut imports = Imports::new();
    for (scope, module) in modules {
        for path in &module.mentioned {
            if let Some(file) = resolver.file_of(scope, path)
                && file != module.file
            {
                let item = path.iter().find(|segment| segment.starts_with(char::is_uppercase));
                let pair = (module.file.clone(), file.to_owned());
                imports.entry(pair).or_default().extend(item.or(path.last()).cloned());
            }
        }
    }
    imports
}

/// A module and a function may have the same name.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Namespace {
    Modules,
    Items,
}

struct Resolver<'a> {
    modules: &'a BTreeMap<Segments, Module>,
    /// The lookups that are under way. Globs may lead back to one.
    open: Vec<(Segments, String, Namespace)>,
}

impl<'a> Resolver<'a> {
    /// Returns the file that defines the item of a path, or `None` if it is not in this crate.
    fn file_of(&mut self, scope: &[String], path: &[String]) -> Option<&'a Path> {
        let home = self.resolve(scope, path, Namespace::Items)?;
        Some(&self.modules[&home].file)
    }

    /// Returns the module that a path names, or the one that defines its item.
    fn resolve(
        &mut self,
        scope: &[String],
        path: &[String],
        wanted: Namespace,
    ) -> Option<Segments> {
        let (first, rest) = path.split_first()?;
        let module = match first.as_str() {
            "crate" => Some(Vec::new()),
            "super" => Some(scope.split_last()?.1.to_vec()),
            "self" => Some(scope.to_vec()),
            _ if rest.is_empty() && wanted == Namespace::Items => None,
            name => self.look_up(scope, name, Namespace::Modules),
        };
        match (module, wanted) {
            (Some(module), Namespace::Modules) if rest.is_empty() => Some(module),
            (Some(module), _) => self.resolve(&module, rest, wanted),
            // The rest of the path is a variant or an associated item.
            (None, Namespace::Items) => self.look_up(scope, first, wanted),
            (None, Namespace::Modules) => None,
        }
    }

    fn look_up(&mut self, scope: &[String], name: &str, wanted: Namespace) -> Option<Segments> {
        let module = &self.modules[scope];
        let child = [scope, &[name.to_owned()]].concat();
        match wanted {
            Namespace::Modules if self.modules.contains_key(&child) => return Some(child),
            Namespace::Items if module.defined.contains(name) => return Some(scope.to_vec()),
            _ => {}
        }
        let lookup = (scope.to_vec(), name.to_owned(), wanted);
        if self.open.contains(&lookup) {
            return None;
        }
        self.open.push(lookup);
        let found = self.look_up_imported(scope, name, wanted);
        self.open.pop();
        found
    }

    fn look_up_imported(
        &mut self,
        scope: &[String],
        name: &str,
        wanted: Namespace,
    ) -> Option<Segments> {
        let module = &self.modules[scope];
        if let Some(paths) = module.bound.get(name) {
            return paths.iter().find_map(|path| self.resolve(scope, path, wanted));
        }
        for glob in module.bound.get("*").into_iter().flatten() {
            if let Some(origin) = self.resolve(scope, glob, Namespace::Modules)
                && let Some(found) = self.look_up(&origin, name, wanted)
            {
                return Some(found);
            }
        }
        let is_from_macro = wanted == Namespace::Items && module.macro_words.contains(name);
        is_from_macro.then(|| scope.to_vec())
    }
}
