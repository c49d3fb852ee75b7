//! Parsed values, stored in preorder in two flat buffers.

use std::fmt;
use std::io::Write as _;

use crate::error::excerpt;

/// The type of a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Nil,
    Keyword,
    Text,
    Number,
    /// A boolean, a character, or a symbolic value such as `##Inf`.
    Literal,
    Symbol,
    /// A vector or a list.
    Sequence,
    Set,
    Map,
}

/// The position of a value on its tape. The default is nil on every tape.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct NodeId(u32);

/// An atom's range in the tape's bytes; or a collection's length, and the node after its contents.
#[derive(Debug, Clone, Copy)]
struct Node {
    kind: Kind,
    start: u32,
    end: u32,
}

/// Storage for the values of one event.
#[derive(Debug, Clone)]
pub(crate) struct Tape {
    nodes: Vec<Node>,
    bytes: Vec<u8>,
}

/// A value on a tape. It is displayed as an excerpt for error messages.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Edn<'a> {
    tape: &'a Tape,
    at: u32,
}

impl Default for Tape {
    fn default() -> Self {
        Self { nodes: vec![Node { kind: Kind::Nil, start: 0, end: 0 }], bytes: Vec::new() }
    }
}

impl Tape {
    pub(crate) fn clear(&mut self) {
        self.nodes.truncate(1);
        self.bytes.clear();
    }

    pub(crate) fn get(&self, NodeId(at): NodeId) -> Edn<'_> {
        Edn { tape: self, at }
    }

    /// The number of values, nested ones included.
    pub(crate) fn len(&self) -> usize {
        self.nodes.len()
    }

    /// The approximate memory in use.
    pub(crate) fn bytes(&self) -> usize {
        self.nodes.len() * size_of::<Node>() + self.bytes.len()
    }

    #[inline]
    pub(crate) fn atom(&mut self, kind: Kind, bytes: &[u8]) -> NodeId {
        let start = self.bytes.len() as u32;
        self.bytes.extend_from_slice(bytes);
        self.nodes.push(Node { kind, start, end: self.bytes.len() as u32 });
        NodeId(self.nodes.len() as u32 - 1)
    }

    /// Begins a collection, whose elements are the values added until it is closed.
    pub(crate) fn open(&mut self, kind: Kind) -> NodeId {
        self.nodes.push(Node { kind, start: 0, end: 0 });
        NodeId(self.nodes.len() as u32 - 1)
    }

    pub(crate) fn close(&mut self, NodeId(at): NodeId, elements: u32) {
        let end = self.nodes.len() as u32;
        let node = &mut self.nodes[at as usize];
        (node.start, node.end) = (elements, end);
    }

    /// Gives the plain keywords of a map a namespace: `#:a{:b 1}` is `{:a/b 1}`.
    pub(super) fn qualify(&mut self, map: NodeId, namespace: &[u8]) {
        let keys = self.get(map).children().step_by(2).filter(|key| key.kind() == Kind::Keyword);
        let keys: Vec<(u32, Vec<u8>)> = keys.map(|key| (key.at, key.atom().to_vec())).collect();
        // Each key repeats the namespace, so a huge one would multiply the event's size.
        let namespace = &namespace[..namespace.len().min(256)];
        for (at, name) in keys {
            let start = self.bytes.len() as u32;
            if !name.contains(&b'/') {
                self.bytes.extend_from_slice(namespace);
                self.bytes.push(b'/');
            }
            self.bytes.extend_from_slice(name.strip_prefix(b"_/").unwrap_or(&name));
            let end = self.bytes.len() as u32;
            self.nodes[at as usize] = Node { kind: Kind::Keyword, start, end };
        }
    }
}

impl<'a> Edn<'a> {
    fn node(self) -> Node {
        self.tape.nodes[self.at as usize]
    }

    pub(crate) fn kind(self) -> Kind {
        self.node().kind
    }

    pub(crate) fn is_nil(self) -> bool {
        self.kind() == Kind::Nil
    }

    pub(crate) fn is_collection(self) -> bool {
        matches!(self.kind(), Kind::Sequence | Kind::Set | Kind::Map)
    }

    /// An atom without its quotes or colon; empty for nil and collections.
    pub(crate) fn atom(self) -> &'a [u8] {
        let Node { start, end, .. } = self.node();
        if self.is_collection() { &[] } else { &self.tape.bytes[start as usize..end as usize] }
    }

    /// A keyword's name, or a string or symbol in its place.
    pub(crate) fn word(self) -> Option<&'a [u8]> {
        matches!(self.kind(), Kind::Keyword | Kind::Text | Kind::Symbol).then(|| self.atom())
    }

    /// The elements of a vector or list.
    pub(crate) fn elements(self) -> Option<impl ExactSizeIterator<Item = Self> + Clone> {
        (self.kind() == Kind::Sequence).then(|| self.children())
    }

    /// The elements of a vector or list of exactly this length.
    pub(crate) fn tuple<const N: usize>(self) -> Option<[Self; N]> {
        let mut elements = self.elements().filter(|elements| elements.len() == N)?;
        Some(std::array::from_fn(|_| elements.next().unwrap_or(self)))
    }

    fn children(self) -> impl ExactSizeIterator<Item = Self> + Clone {
        let length = if self.is_collection() { self.node().start } else { 0 };
        let mut next = Self { at: self.at + 1, ..self };
        (0..length).map(move |_| {
            let child = next;
            next.at = if child.is_collection() { child.node().end } else { child.at + 1 };
            child
        })
    }

    /// Appends the canonical text, which is the same if and only if Clojure finds values equal.
    pub(crate) fn write(self, out: &mut Vec<u8>) {
        match self.kind() {
            Kind::Nil => out.extend_from_slice(b"nil"),
            Kind::Keyword => {
                out.push(b':');
                out.extend_from_slice(self.atom());
            }
            // Writing to a vector cannot fail.
            Kind::Text => match std::str::from_utf8(self.atom()) {
                Ok(text) => drop(write!(out, "{text:?}")),
                Err(_) => drop(write!(out, "\"{}\"", self.atom().escape_ascii())),
            },
            Kind::Number | Kind::Literal | Kind::Symbol => out.extend_from_slice(self.atom()),
            Kind::Sequence => {
                out.push(b'[');
                for (place, element) in self.children().enumerate() {
                    out.extend((place > 0).then_some(b' '));
                    element.write(out);
                }
                out.push(b']');
            }
            Kind::Set => {
                let mut members: Vec<Vec<u8>> = self.children().map(Self::text).collect();
                members.sort_unstable();
                out.extend([b"#{".as_slice(), &members.join(&b' '), b"}"].concat());
            }
            Kind::Map => {
                let parts: Vec<Vec<u8>> = self.children().map(Self::text).collect();
                let mut entries: Vec<Vec<u8>> = parts.chunks(2).map(|it| it.join(&b' ')).collect();
                entries.sort_unstable();
                out.extend([b"{".as_slice(), &entries.join(b", ".as_slice()), b"}"].concat());
            }
        }
    }

    /// The canonical text.
    pub(crate) fn text(self) -> Vec<u8> {
        let mut text = Vec::new();
        self.write(&mut text);
        text
    }
}

impl fmt::Display for Edn<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&excerpt(&self.text()))
    }
}
