//! Typed access to a YAML document, with errors that give the path of the field.
//!
//! Like tiup's parser, it follows merge keys (`<<`) and takes `yes` and `on` for true.

use super::TopologyError;
use run_directory::plain_file;
use std::{collections::BTreeMap, net::Ipv6Addr};
use yaml_rust2::{Event, ScanError, Yaml, YamlLoader, parser::Parser};

const DEPTH_MAX: usize = 64;
/// The largest size of a document in bytes, with the copies of its anchors and aliases.
const EXPANDED_MAX: usize = 64 << 20;

/// Parses the only document of a file.
pub fn document(bytes: &[u8]) -> Result<Yaml, TopologyError> {
    let text = &plain_file::decode(bytes).map_err(|error| error.to_string())?;
    let invalid = |error: ScanError| format!("it is not valid YAML: {error}");
    if let Some(limit) = exceeded_limit(text).map_err(invalid)? {
        return Err(TopologyError::limit(limit));
    }
    let mut documents = YamlLoader::load_from_str(text).map_err(invalid)?;
    documents.retain(|it| !it.is_null() && !it.is_badvalue());
    match documents.pop() {
        Some(document @ Yaml::Hash(_)) if documents.is_empty() => Ok(document),
        _ => Err("expected one YAML mapping with pd_servers and tikv_servers".to_owned().into()),
    }
}

/// Returns the limit that loading would exceed. The loader recurses, and copies the value of every
/// anchor and of every alias.
fn exceeded_limit(text: &str) -> Result<Option<String>, ScanError> {
    let mut parser = Parser::new_from_str(text);
    let (mut size, mut copied, mut open, mut anchors) = (0, 0, Vec::new(), BTreeMap::new());
    while size + copied <= EXPANDED_MAX {
        let before = size;
        size += size_of::<Yaml>();
        let ended = match parser.next_token()?.0 {
            Event::StreamEnd => return Ok(None),
            Event::Alias(anchor) => {
                size += anchors.get(&anchor).unwrap_or(&0);
                None
            }
            Event::Scalar(text, _, anchor, _) => {
                size += text.len();
                Some((anchor, before))
            }
            Event::SequenceStart(..) | Event::MappingStart(..) if open.len() == DEPTH_MAX => {
                return Ok(Some(format!(
                    "it is nested deeper than the limit of {DEPTH_MAX} levels"
                )));
            }
            Event::SequenceStart(anchor, _) | Event::MappingStart(anchor, _) => {
                open.push((anchor, before));
                None
            }
            Event::SequenceEnd | Event::MappingEnd => open.pop(),
            _ => None,
        };
        // A value without an anchor has the number 0.
        if let Some((anchor @ 1.., begin)) = ended {
            anchors.insert(anchor, size - begin);
            copied += size - begin;
        }
    }
    Ok(Some(format!(
        "its anchors and aliases expand beyond the limit of {} MiB",
        EXPANDED_MAX >> 20
    )))
}

/// A value that may be absent.
#[derive(Debug, Clone)]
pub struct Node<'a> {
    path: String,
    value: &'a Yaml,
}

fn field<'a>(value: &'a Yaml, key: &str) -> Option<&'a Yaml> {
    Some(&value[key]).filter(|it| !it.is_badvalue()).or_else(|| match &value["<<"] {
        Yaml::Array(merged) => merged.iter().find_map(|it| field(it, key)),
        merged @ Yaml::Hash(_) => field(merged, key),
        _ => None,
    })
}

/// Returns all fields of a mapping, including the merged ones that it does not override.
fn fields(value: &Yaml) -> BTreeMap<&str, &Yaml> {
    let mut all = match &value["<<"] {
        Yaml::Array(merged) => merged.iter().rev().flat_map(fields).collect(),
        merged @ Yaml::Hash(_) => fields(merged),
        _ => BTreeMap::new(),
    };
    let own = value.as_hash().into_iter().flatten();
    all.extend(own.filter_map(|(key, value)| Some((key.as_str()?, value))));
    all.remove("<<");
    all
}

impl<'a> Node<'a> {
    pub fn root(value: &'a Yaml) -> Self {
        Self { path: String::new(), value }
    }

    pub fn get(&self, key: &str) -> Self {
        let path = if self.path.is_empty() { key.into() } else { format!("{}.{key}", self.path) };
        Self { path, value: field(self.value, key).unwrap_or(&Yaml::Null) }
    }

    /// Returns the entries of the table `a.b`, whichever dots are written as nesting. An entry
    /// overrides earlier ones of the same name.
    pub fn table(&self, path: &str) -> Vec<(&'a str, Self)> {
        let below = |long: &'a str| long.strip_prefix(path)?.strip_prefix('.');
        let mut found = Vec::new();
        for (key, node) in self.entries() {
            if key == path {
                found.extend(node.entries());
            } else if let Some(name) = below(key) {
                found.push((name, node));
            } else if let Some(rest) = path.strip_prefix(key).and_then(|it| it.strip_prefix('.')) {
                found.extend(node.table(rest));
            }
        }
        found
    }

    fn entries(&self) -> impl Iterator<Item = (&'a str, Self)> {
        let node = |(key, value)| (key, Self { path: format!("{}.{key}", self.path), value });
        fields(self.value).into_iter().map(node)
    }

    pub fn exists(&self) -> bool {
        !self.value.is_null()
    }

    pub fn error(&self, problem: &str) -> String {
        format!("{} {problem}", self.path)
    }

    pub fn items(&self) -> Result<Vec<Self>, String> {
        let item = |(index, value)| Self { path: format!("{}[{index}]", self.path), value };
        match self.value {
            Yaml::Null => Ok(Vec::new()),
            Yaml::Array(items) => Ok(items.iter().enumerate().map(item).collect()),
            _ => Err(self.error("is not a list: begin each server with `- host:`")),
        }
    }

    /// Returns a scalar as text; `None` if it is absent or empty.
    pub fn text(&self) -> Result<Option<String>, String> {
        let text = match self.value {
            Yaml::Null => String::new(),
            Yaml::String(text) | Yaml::Real(text) => text.trim().to_owned(),
            Yaml::Integer(number) => number.to_string(),
            Yaml::Boolean(flag) => flag.to_string(),
            _ => return Err(self.error("is not a single value")),
        };
        if text.contains(char::is_control) {
            return Err(self.error("has a control character"));
        }
        Ok(Some(text).filter(|it| !it.is_empty()))
    }

    fn parsed<T>(
        &self,
        what: &str,
        parse: impl Fn(&str) -> Option<T>,
    ) -> Result<Option<T>, String> {
        let Some(text) = self.text()? else { return Ok(None) };
        parse(&text).map(Some).ok_or_else(|| self.error(&format!("is {text:?}, not {what}")))
    }

    pub fn flag(&self) -> Result<bool, String> {
        let flag = self.parsed("true or false", |text| match &*text.to_lowercase() {
            "true" | "yes" | "on" | "y" => Some(true),
            "false" | "no" | "off" | "n" => Some(false),
            _ => None,
        });
        flag.map(Option::unwrap_or_default)
    }

    /// To tiup, 0 means the default.
    pub fn port(&self) -> Result<Option<u16>, String> {
        Ok(self.parsed("a port", |text| text.parse().ok())?.filter(|port| *port != 0))
    }

    pub fn name(&self) -> Result<Option<String>, String> {
        self.parsed("a user name", |text| is_word(text, "._-@").then(|| text.into()))
    }

    pub fn host(&self) -> Result<Option<String>, String> {
        self.parsed("a host name or IP address without user or port", host)
    }

    /// Returns `host:port`, without the scheme of a URL.
    pub fn address(&self) -> Result<Option<String>, String> {
        self.parsed("HOST:PORT", |text| {
            let bare = text.split_once("://").map_or(text, |it| it.1).trim_end_matches('/');
            let (name, port) = bare.rsplit_once(':')?;
            host(name).and(port.parse::<u16>().ok()).map(|port| format!("{name}:{port}"))
        })
    }
}

fn host(text: &str) -> Option<String> {
    let bare = text.strip_prefix('[').and_then(|it| it.strip_suffix(']')).unwrap_or(text);
    (is_word(text, "._-") || bare.parse::<Ipv6Addr>().is_ok()).then(|| bare.into())
}

/// Returns true if ssh can take the text for neither an option nor a command.
fn is_word(text: &str, others: &str) -> bool {
    !text.is_empty()
        && !text.starts_with('-')
        && text.chars().all(|it| it.is_ascii_alphanumeric() || others.contains(it))
}
