//! A document as a tree with ordered keys, and its YAML and JSON forms.

use std::fmt::Display;

use serde_json::Value;
use trunkline_directory_rules::{percent_text, span_text};
use trunkline_model::vocabulary::Millis;

/// A part that fits into this many bytes is written on one line.
const LINE_LEN_MAX: usize = 200;
const DAY_MS: i64 = 86_400_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Tree {
    Text(String),
    Number(i64),
    True,
    List(Vec<Tree>),
    Map(Map),
}

/// Keys with values, in the order of writing. Each method leaves a key out that has its default.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Map(Vec<(&'static str, Tree)>);

/// A span as a document has it; whole days as `90d`.
pub(super) fn span(span: Millis) -> String {
    if span.0 > DAY_MS && span.0 % DAY_MS == 0 { format!("{}d", span.0 / DAY_MS) } else { span_text(span) }
}

impl Map {
    pub(super) fn put(mut self, key: &'static str, value: Tree) -> Self {
        self.0.push((key, value));
        self
    }

    pub(super) fn text(self, key: &'static str, value: impl Display) -> Self {
        self.put(key, Tree::Text(value.to_string()))
    }

    pub(super) fn word(self, key: &'static str, value: &str, default: &str) -> Self {
        if value == default { self } else { self.text(key, value) }
    }

    pub(super) fn nonempty(self, key: &'static str, value: &str) -> Self {
        self.word(key, value, "")
    }

    pub(super) fn optional(self, key: &'static str, value: Option<impl Display>) -> Self {
        match value {
            Some(value) => self.text(key, value),
            None => self,
        }
    }

    /// A word that is written when `set` holds.
    pub(super) fn when(self, key: &'static str, set: bool, word: &str) -> Self {
        self.optional(key, set.then_some(word))
    }

    pub(super) fn flag(self, key: &'static str, set: bool) -> Self {
        if set { self.put(key, Tree::True) } else { self }
    }

    pub(super) fn number(self, key: &'static str, value: impl Into<i64>) -> Self {
        self.put(key, Tree::Number(value.into()))
    }

    pub(super) fn count(self, key: &'static str, value: impl Into<i64>, default: i64) -> Self {
        let value: i64 = value.into();
        if value == default { self } else { self.number(key, value) }
    }

    pub(super) fn span(self, key: &'static str, value: Millis, default_ms: i64) -> Self {
        self.optional(key, (value.0 != default_ms).then(|| span(value)))
    }

    pub(super) fn percent(self, key: &'static str, basis_points: u32, default: u32) -> Self {
        self.optional(key, (basis_points != default).then(|| percent_text(basis_points)))
    }

    pub(super) fn texts(self, key: &'static str, values: impl IntoIterator<Item = impl Display>) -> Self {
        self.list(key, texts(values))
    }

    pub(super) fn parts(self, key: &'static str, parts: impl IntoIterator<Item = Map>) -> Self {
        self.list(key, parts.into_iter().map(Tree::Map).collect())
    }

    pub(super) fn part(self, key: &'static str, part: Option<Map>) -> Self {
        match part {
            Some(part) => self.put(key, Tree::Map(part)),
            None => self,
        }
    }

    /// A part that is left out when it has no key.
    pub(super) fn filled(self, key: &'static str, part: Map) -> Self {
        self.part(key, Some(part).filter(|it| !it.0.is_empty()))
    }

    fn list(self, key: &'static str, items: Vec<Tree>) -> Self {
        if items.is_empty() { self } else { self.put(key, Tree::List(items)) }
    }

    pub(super) fn only(mut self, kept: impl Fn(&str) -> bool) -> Self {
        self.0.retain(|(key, _)| kept(key));
        self
    }

    pub(super) fn json(&self) -> serde_json::Map<String, Value> {
        self.0.iter().map(|(key, value)| ((*key).to_owned(), value.json())).collect()
    }

    /// Writes the keys in block style. The first one continues the line that `out` has begun.
    pub(super) fn write_yaml(&self, out: &mut String, indent: usize) {
        let margin = " ".repeat(indent);
        for (index, (key, value)) in self.0.iter().enumerate() {
            if index > 0 {
                out.push_str(&margin);
            }
            out.push_str(key);
            out.push(':');
            match (value, value.line()) {
                (Tree::Text(text), _) if fits_a_block(text) => {
                    out.push_str(if text.ends_with('\n') { " |\n" } else { " |-\n" });
                    for line in text.lines() {
                        out.push_str(&if line.is_empty() {
                            "\n".to_owned()
                        } else {
                            format!("{margin}  {line}\n")
                        });
                    }
                }
                (Tree::Map(map), None) => {
                    out.push_str(&format!("\n{margin}  "));
                    map.write_yaml(out, indent + 2);
                }
                (Tree::List(items), None) => {
                    out.push('\n');
                    for item in items {
                        out.push_str(&format!("{margin}  - "));
                        match (item, item.line()) {
                            (Tree::Map(map), None) => map.write_yaml(out, indent + 4),
                            (_, line) => out.push_str(&format!("{}\n", line.unwrap_or_else(|| item.flow()))),
                        }
                    }
                }
                (_, line) => out.push_str(&format!(" {}\n", line.unwrap_or_else(|| value.flow()))),
            }
        }
    }
}

pub(super) fn texts(values: impl IntoIterator<Item = impl Display>) -> Vec<Tree> {
    values.into_iter().map(|it| Tree::Text(it.to_string())).collect()
}

impl Tree {
    fn json(&self) -> Value {
        match self {
            Self::Text(text) => text.as_str().into(),
            Self::Number(number) => (*number).into(),
            Self::True => true.into(),
            Self::List(items) => items.iter().map(Self::json).collect(),
            Self::Map(map) => map.json().into(),
        }
    }

    /// The value on one line, if it reads well so.
    fn line(&self) -> Option<String> {
        self.compact().then(|| self.flow()).filter(|it| it.len() <= LINE_LEN_MAX)
    }

    /// Whether it has neither a list of parts nor a text of several lines.
    fn compact(&self) -> bool {
        match self {
            Self::Text(text) => !text.contains('\n'),
            Self::Number(_) | Self::True => true,
            Self::List(items) => items.iter().all(|it| matches!(it, Self::Text(_))),
            Self::Map(map) => map.0.iter().all(|(_, it)| it.compact()),
        }
    }

    fn flow(&self) -> String {
        match self {
            Self::Text(text) if plain(text) => text.clone(),
            Self::Text(text) => escaped(&Value::from(text.as_str()).to_string()),
            Self::Number(number) => number.to_string(),
            Self::True => "true".to_owned(),
            Self::List(items) => format!("[{}]", items.iter().map(Self::flow).collect::<Vec<_>>().join(", ")),
            Self::Map(map) if map.0.is_empty() => "{}".to_owned(),
            Self::Map(map) => {
                let keys: Vec<String> =
                    map.0.iter().map(|(key, it)| format!("{key}: {}", it.flow())).collect();
                format!("{{ {} }}", keys.join(", "))
            }
        }
    }
}

/// Whether every YAML reader takes a text without quotation marks as that text.
fn plain(text: &str) -> bool {
    const RESERVED: [&str; 9] = ["true", "false", "null", "yes", "no", "on", "off", "y", "n"];
    let begins = text.starts_with(char::is_alphabetic)
        || (text.starts_with(|it: char| it.is_ascii_digit()) && text.ends_with(['s', 'm', 'h']));
    begins
        && text.chars().all(|it| it.is_alphanumeric() || " _-./@".contains(it))
        && !text.ends_with([' ', '-'])
        && !RESERVED.iter().any(|it| it.eq_ignore_ascii_case(text))
}

/// A character that YAML does not allow as it is, or takes for a line break.
fn unprintable(character: char) -> bool {
    (character.is_control() && character != '\n')
        || matches!(character, '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
}

/// JSON that is YAML too.
pub(crate) fn escaped(json: &str) -> String {
    let mut out = String::with_capacity(json.len());
    for character in json.chars() {
        match unprintable(character) {
            true => out.push_str(&format!("\\u{:04x}", u32::from(character))),
            false => out.push(character),
        }
    }
    out
}

/// Whether a literal block (`|`) reads back as exactly this text.
fn fits_a_block(text: &str) -> bool {
    text.contains('\n')
        && !text.starts_with(char::is_whitespace)
        && !text.ends_with("\n\n")
        && !text.contains(unprintable)
        && text.lines().all(|line| line.is_empty() || !line.trim().is_empty())
}
