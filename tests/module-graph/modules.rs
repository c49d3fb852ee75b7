//! Reads the modules of a crate: what each defines, imports and mentions. Test code is left out.
//!
//! It reads tokens and builds no syntax tree, so it also sees the paths inside macro calls.

use proc_macro2::{Delimiter, Spacing, TokenStream, TokenTree};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
};

/// The segments of a Rust path.
pub type Segments = Vec<String>;

/// The keywords that the name of a definition follows.
const DEFINING: [&str; 7] = ["const", "enum", "fn", "static", "struct", "trait", "type"];

/// A file, or an inline module.
#[derive(Debug, Default)]
pub struct Module {
    /// Its file, relative to the crate's source folder.
    pub file: PathBuf,
    /// The names of its items.
    pub defined: BTreeSet<String>,
    /// The words in its top-level macro calls. A macro may define any of them.
    pub macro_words: BTreeSet<String>,
    /// The paths that its `use` declarations bind to each name. Globs are under `*`.
    pub bound: BTreeMap<String, Vec<Segments>>,
    /// The paths in its code and in its private `use` declarations.
    pub mentioned: BTreeSet<Segments>,
}

/// Returns the modules of a crate by their paths. The root's path is empty.
pub fn read(source: &Path) -> BTreeMap<Segments, Module> {
    let mut reader = Reader { source, modules: BTreeMap::new() };
    let root = ["lib.rs", "main.rs"].into_iter().find(|file| source.join(file).is_file());
    if let Some(root) = root {
        reader.read_file(&[], root.into());
    }
    reader.modules
}

#[derive(Debug, PartialEq)]
enum Token {
    Word(String),
    /// `::`
    Separator,
    /// `..`, which unlike a single dot may be followed by a path.
    Range,
    Mark(char),
    Literal,
    Group(Delimiter, Vec<Token>),
}

impl Token {
    fn is(&self, word: &str) -> bool {
        matches!(self, Self::Word(own) if own == word)
    }

    fn ends_item(&self) -> bool {
        matches!(self, Self::Mark(';') | Self::Group(Delimiter::Brace, _))
    }
}

fn tokens(stream: TokenStream) -> Vec<Token> {
    let mut all = Vec::new();
    let mut trees = stream.into_iter().peekable();
    while let Some(tree) = trees.next() {
        all.push(match tree {
            TokenTree::Ident(word) => Token::Word(word.to_string()),
            TokenTree::Literal(_) => Token::Literal,
            TokenTree::Group(group) => Token::Group(group.delimiter(), tokens(group.stream())),
            TokenTree::Punct(mark) => {
                let is_joined = mark.spacing() == Spacing::Joint;
                let repeats = |next: &TokenTree| {
                    is_joined && matches!(next, TokenTree::Punct(next) if next.as_char() == mark.as_char())
                };
                match mark.as_char() {
                    ':' if trees.next_if(repeats).is_some() => Token::Separator,
                    '.' if trees.next_if(repeats).is_some() => Token::Range,
                    other => Token::Mark(other),
                }
            }
        });
    }
    all
}

struct Reader<'a> {
    source: &'a Path,
    modules: BTreeMap<Segments, Module>,
}

impl Reader<'_> {
    fn read_file(&mut self, path: &[String], file: PathBuf) {
        let text = fs::read_to_string(self.source.join(&file));
        let text = text.unwrap_or_else(|error| panic!("{}: {error}", file.display()));
        let stream = text.parse().unwrap_or_else(|error| panic!("{}: {error}", file.display()));
        self.read_module(path, file, &tokens(stream));
    }

    fn read_module(&mut self, path: &[String], file: PathBuf, body: &[Token]) {
        let mut module = Module { file, ..Module::default() };
        for item in body.split_inclusive(Token::ends_item) {
            match item {
                _ if (0..item.len()).any(|start| is_test_attribute(&item[start..])) => {}
                [.., keyword, Token::Word(name), end] if keyword.is("mod") => {
                    let child = [path, std::slice::from_ref(name)].concat();
                    if let Token::Group(_, inner) = end {
                        self.read_module(&child, module.file.clone(), inner);
                    } else {
                        self.read_file(&child, self.file_of(&child));
                    }
                }
                _ => {
                    module.note_definition(item);
                    module.note_paths(item, &local_names(item));
                }
            }
        }
        self.modules.insert(path.to_vec(), module);
    }

    fn file_of(&self, path: &[String]) -> PathBuf {
        let folder: PathBuf = path.iter().collect();
        let file = folder.with_extension("rs");
        if self.source.join(&file).is_file() { file } else { folder.join("mod.rs") }
    }
}

impl Module {
    fn note_definition(&mut self, item: &[Token]) {
        let name = item.windows(2).find_map(|pair| match pair {
            [keyword, Token::Word(name)] if DEFINING.iter().any(|word| keyword.is(word)) => {
                // A `const fn` is named by its second keyword.
                (name != "fn").then_some(name)
            }
            _ => None,
        });
        // The lifetime `'static` in the head of an `impl` defines nothing.
        let is_impl = item.iter().take_while(|token| !token.is("fn")).any(|token| token.is("impl"));
        if let Some(name) = name {
            if !is_impl {
                self.defined.insert(name.clone());
            }
        } else if let [.., Token::Mark('!'), Token::Group(_, inner)]
        | [.., Token::Mark('!'), Token::Group(_, inner), Token::Mark(';')] = item
        {
            self.macro_words.extend(inner.iter().filter_map(|token| match token {
                Token::Word(word) => Some(word.clone()),
                _ => None,
            }));
        }
    }

    fn note_paths(&mut self, tokens: &[Token], locals: &BTreeSet<&str>) {
        let mut position = 0;
        while position < tokens.len() {
            let (before, rest) = tokens.split_at(position);
            position += match rest {
                _ if is_test_attribute(rest) => {
                    let is_end = |token: &Token| token.ends_item() || *token == Token::Mark(',');
                    rest.iter().position(is_end).map_or(rest.len(), |end| end + 1)
                }
                [keyword, Token::Word(_) | Token::Separator | Token::Group(..), ..]
                    if keyword.is("use") =>
                {
                    let end = rest
                        .iter()
                        .position(|token| *token == Token::Mark(';'))
                        .unwrap_or(rest.len());
                    let is_public = before.iter().rev().take(2).any(|token| token.is("pub"));
                    self.note_use(&rest[1..end], &[], is_public);
                    end
                }
                [keyword, Token::Group(Delimiter::Parenthesis, _), ..] if keyword.is("pub") => 2,
                [Token::Group(_, inner), ..] => {
                    self.note_paths(inner, locals);
                    1
                }
                [Token::Word(_), ..] => self.note_path(before.last(), rest, locals),
                _ => 1,
            };
        }
    }

    /// Notes the path at the start of `tokens`, unless it is a method or a local name. Returns its
    /// length in tokens.
    fn note_path(
        &mut self,
        previous: Option<&Token>,
        tokens: &[Token],
        locals: &BTreeSet<&str>,
    ) -> usize {
        let mut path = Vec::new();
        let mut rest = tokens;
        while let [Token::Word(word), after @ ..] = rest {
            path.push(word.clone());
            rest = after;
            let [Token::Separator, Token::Word(_), ..] = rest else { break };
            rest = &rest[1..];
        }
        let is_member = previous.is_some_and(|token| {
            matches!(token, Token::Mark('.') | Token::Separator) || token.is("fn")
        });
        let is_call = matches!(rest.first(), Some(Token::Group(Delimiter::Parenthesis, _)));
        let is_item = path.len() > 1
            || path[0].starts_with(char::is_uppercase)
            || is_call && !locals.contains(path[0].as_str());
        if is_item && !is_member {
            self.mentioned.insert(path);
        }
        tokens.len() - rest.len()
    }

    /// Notes the comma-separated trees of a `use` declaration. A re-export alone is no import.
    fn note_use(&mut self, trees: &[Token], prefix: &[String], is_public: bool) {
        for tree in trees.split(|token| *token == Token::Mark(',')) {
            let (tree, alias) = match tree {
                [] => continue,
                [tree @ .., keyword, Token::Word(alias)] if keyword.is("as") => (tree, Some(alias)),
                _ => (tree, None),
            };
            let mut path = prefix.to_vec();
            for token in tree {
                if let Token::Word(word) = token
                    && (word != "self" || path.is_empty())
                {
                    path.push(word.clone());
                }
            }
            match tree.last() {
                Some(Token::Group(_, inner)) => self.note_use(inner, &path, is_public),
                Some(Token::Mark('*')) => self.bound.entry("*".into()).or_default().push(path),
                _ => {
                    let name = alias.or(path.last()).expect("a name").clone();
                    if !is_public {
                        self.mentioned.insert(path.clone());
                    }
                    self.bound.entry(name).or_default().push(path);
                }
            }
        }
    }
}

/// Returns true if the tokens begin with `#[cfg(test)]`.
fn is_test_attribute(tokens: &[Token]) -> bool {
    let [Token::Mark('#'), Token::Group(_, attribute), ..] = tokens else { return false };
    let [name, Token::Group(_, condition)] = &attribute[..] else { return false };
    name.is("cfg") && matches!(&condition[..], [word] if word.is("test"))
}

/// Returns the names that an item binds with `let`. A closure may hide a function of its name.
fn local_names(tokens: &[Token]) -> BTreeSet<&str> {
    let mut names = BTreeSet::new();
    for start in 0..tokens.len() {
        match &tokens[start..] {
            [keyword, mutable, Token::Word(name), ..] if keyword.is("let") && mutable.is("mut") => {
                names.insert(name.as_str());
            }
            [keyword, Token::Word(name), ..] if keyword.is("let") => {
                names.insert(name.as_str());
            }
            [Token::Group(_, inner), ..] => names.extend(local_names(inner)),
            _ => {}
        }
    }
    names
}
