//! `Serialize`. libdol writes the value as JSON text, whose tokens are then passed to the
//! serializer, so every format gets the names and shapes of `to_json`.

use std::borrow::Cow;

use serde::ser::{self, Serialize, Serializer};

use super::data::{to_json, Data};

pub fn serialize<T: Data, S: Serializer>(value: &T, to: S) -> Result<S::Ok, S::Error> {
    let json = to_json(value).map_err(ser::Error::custom)?;
    let tree = Tokens(&json).value();
    tree.ok_or_else(|| ser::Error::custom("a number or a string has no equivalent in serde"))?
        .serialize(to)
}

/// Some formats need the length of an array or object before its items, so a tree is built.
enum Tree<'a> {
    Null,
    Bool(bool),
    Unsigned(u64),
    Signed(i64),
    Float(f64),
    String(Cow<'a, str>),
    Array(Vec<Tree<'a>>),
    Object(Vec<(Tree<'a>, Tree<'a>)>),
}

impl Serialize for Tree<'_> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self {
            Tree::Null => to.serialize_none(),
            Tree::Bool(value) => to.serialize_bool(*value),
            Tree::Unsigned(value) => to.serialize_u64(*value),
            Tree::Signed(value) => to.serialize_i64(*value),
            Tree::Float(value) => to.serialize_f64(*value),
            Tree::String(text) => to.serialize_str(text),
            Tree::Array(items) => to.collect_seq(items),
            Tree::Object(entries) => to.collect_map(entries.iter().map(|(key, item)| (key, item))),
        }
    }
}

/// The rest of a text that libdol has written: valid JSON without white space.
struct Tokens<'a>(&'a str);

impl<'a> Tokens<'a> {
    fn skip(&mut self, token: &str) -> bool {
        self.0.strip_prefix(token).map(|rest| self.0 = rest).is_some()
    }

    fn take(&mut self, len: usize) -> Option<&'a str> {
        let (taken, rest) = self.0.split_at_checked(len)?;
        self.0 = rest;
        Some(taken)
    }

    fn value(&mut self) -> Option<Tree<'a>> {
        if self.skip("\"") {
            self.string().map(Tree::String)
        } else if self.skip("[") {
            self.items("]", Self::value).map(Tree::Array)
        } else if self.skip("{") {
            self.items("}", Self::entry).map(Tree::Object)
        } else {
            self.literal()
        }
    }

    fn items<T>(&mut self, end: &str, item: fn(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        let mut items = Vec::new();
        while !self.skip(end) {
            self.skip(",");
            items.push(item(self)?);
        }
        Some(items)
    }

    fn entry(&mut self) -> Option<(Tree<'a>, Tree<'a>)> {
        let key = self.value()?;
        self.skip(":");
        Some((key, self.value()?))
    }

    fn literal(&mut self) -> Option<Tree<'a>> {
        let text = self.take(self.0.find([',', ']', '}']).unwrap_or(self.0.len()))?;
        match text {
            "null" => Some(Tree::Null),
            "true" | "false" => Some(Tree::Bool(text == "true")),
            _ => (text.parse().ok().map(Tree::Unsigned))
                .or_else(|| text.parse().ok().map(Tree::Signed))
                .or_else(|| text.parse().ok().filter(|x: &f64| x.is_finite()).map(Tree::Float)),
        }
    }

    fn string(&mut self) -> Option<Cow<'a, str>> {
        let mut text = Cow::Borrowed(self.take(self.0.find(['"', '\\'])?)?);
        while self.skip("\\") {
            let text = text.to_mut();
            text.push(self.escape()?);
            text.push_str(self.take(self.0.find(['"', '\\'])?)?);
        }
        self.skip("\"");
        Some(text)
    }

    /// libdol escapes no character above U+FFFF, so there are no surrogate pairs.
    fn escape(&mut self) -> Option<char> {
        match self.take(1)? {
            "b" => Some('\x08'),
            "f" => Some('\x0c'),
            "n" => Some('\n'),
            "r" => Some('\r'),
            "t" => Some('\t'),
            "u" => char::from_u32(u32::from_str_radix(self.take(4)?, 16).ok()?),
            itself => itself.chars().next(),
        }
    }
}
