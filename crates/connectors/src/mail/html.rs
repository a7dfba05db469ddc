//! Reads HTML in one pass without building a tree, so that no message can cost more than its length.

use std::collections::BTreeMap;

use mail_parser::decoders::html::add_html_token;

/// Elements whose content is not text.
const HIDDEN: [&str; 4] = ["script", "style", "title", "xml"];
const BLOCKS: [&str; 17] = [
    "div",
    "tr",
    "li",
    "ul",
    "ol",
    "dt",
    "dd",
    "table",
    "pre",
    "hr",
    "section",
    "article",
    "header",
    "footer",
    "address",
    "center",
    "blockquote",
];
const PARAGRAPHS: [&str; 7] = ["p", "h1", "h2", "h3", "h4", "h5", "h6"];
/// Elements that are empty, or that the next of their kind closes.
const UNNESTED: [&str; 18] = [
    "area", "base", "br", "col", "hr", "img", "input", "link", "meta", "wbr", "p", "li", "dt", "dd", "tr",
    "td", "th", "option",
];
/// Elements that a parser opens again in each following block until they are closed.
const FORMATTING: [&str; 14] =
    ["a", "b", "big", "code", "em", "font", "i", "nobr", "s", "small", "strike", "strong", "tt", "u"];
const QUOTE_DEPTH_MAX: usize = 8;

enum Token<'a> {
    Text(&'a str),
    Open(String),
    Close(String),
}

fn tokens(html: &str) -> impl Iterator<Item = Token<'_>> {
    let mut rest = html;
    std::iter::from_fn(move || {
        loop {
            let first = rest.chars().next()?;
            let markup = first == '<'
                && rest[1..].starts_with(|it: char| it.is_ascii_alphabetic() || "/!?".contains(it));
            if !markup {
                let skipped = first.len_utf8();
                let (text, after) =
                    rest.split_at(rest[skipped..].find('<').map_or(rest.len(), |at| at + skipped));
                rest = after;
                return Some(Token::Text(text));
            }
            if rest.starts_with("<!--") {
                rest = rest[2..].split_once("-->").map_or("", |(_, after)| after);
                continue;
            }
            let (tag, after) = rest.split_at(tag_len(rest));
            rest = after;
            let name = tag.trim_start_matches(['<', '/']);
            let name =
                name.split(|it: char| it.is_whitespace() || "/>".contains(it)).next().unwrap_or_default();
            if !name.starts_with(['!', '?']) {
                let name = name.to_ascii_lowercase();
                return Some(if tag.starts_with("</") { Token::Close(name) } else { Token::Open(name) });
            }
        }
    })
}

/// The length of the tag at the start of a text. A `>` in a quoted value does not end it.
fn tag_len(text: &str) -> usize {
    let (mut quote, mut previous) = (None, b'<');
    for (at, byte) in text.bytes().enumerate() {
        match (quote, byte) {
            (None, b'>') => return at + 1,
            (None, b'"' | b'\'') if previous == b'=' => quote = Some(byte),
            (Some(open), _) if open == byte => quote = None,
            _ => {}
        }
        if !byte.is_ascii_whitespace() {
            previous = byte;
        }
    }
    text.len()
}

/// Whether a tree of this HTML stays small. Deep nesting and unclosed formatting make an HTML parser quadratic.
pub(super) fn is_simple(html: &str) -> bool {
    let mut open: BTreeMap<String, usize> = BTreeMap::new();
    let (mut depth, mut formatting_count, mut node_count) = (0_usize, 0_usize, 0_usize);
    for token in tokens(html) {
        match token {
            Token::Open(name) => {
                node_count += 1 + formatting_count;
                if !UNNESTED.contains(&name.as_str()) {
                    depth += 1;
                    formatting_count += usize::from(FORMATTING.contains(&name.as_str()));
                    *open.entry(name).or_default() += 1;
                }
            }
            Token::Close(name) => {
                if let Some(count) = open.get_mut(&name).filter(|it| **it > 0) {
                    *count -= 1;
                    depth -= 1;
                    formatting_count -= usize::from(FORMATTING.contains(&name.as_str()));
                }
            }
            Token::Text(_) => {}
        }
        if depth > 400 || node_count > 100_000 {
            return false;
        }
    }
    true
}

/// The text of HTML, with `> ` before quoted lines. It ends soon after `len_max` bytes.
pub(super) fn to_text(html: &str, len_max: usize) -> String {
    let mut writer = TextWriter::default();
    let (mut hidden_by, mut preformatted) = (None::<String>, false);
    for token in tokens(html) {
        if writer.text.len() > len_max {
            break;
        }
        match token {
            Token::Close(name) if hidden_by.as_ref() == Some(&name) => hidden_by = None,
            Token::Open(name) if name == "body" => hidden_by = None,
            _ if hidden_by.is_some() => {}
            Token::Text(text) => writer.write(&unescape(text), preformatted),
            Token::Open(name) if HIDDEN.contains(&name.as_str()) => hidden_by = Some(name),
            Token::Open(name) => {
                writer.boundary(&name);
                match name.as_str() {
                    "br" => writer.break_count = (writer.break_count + 1).min(2),
                    "blockquote" => writer.quote_depth += 1,
                    "pre" => preformatted = true,
                    "li" => writer.write("- ", false),
                    _ => {}
                }
            }
            Token::Close(name) => {
                writer.boundary(&name);
                match name.as_str() {
                    "blockquote" => writer.quote_depth = writer.quote_depth.saturating_sub(1),
                    "pre" => preformatted = false,
                    "td" | "th" => writer.spaced = true,
                    _ => {}
                }
            }
        }
    }
    writer.text
}

/// Collapses white space as a browser does. Breaks and spaces are written only when text follows them.
#[derive(Default)]
struct TextWriter {
    text: String,
    break_count: usize,
    spaced: bool,
    quote_depth: usize,
}

impl TextWriter {
    fn boundary(&mut self, name: &str) {
        if PARAGRAPHS.contains(&name) {
            self.break_count = 2;
        } else if BLOCKS.contains(&name) {
            self.break_count = self.break_count.max(1);
        }
    }

    fn write(&mut self, text: &str, preformatted: bool) {
        for character in text.chars() {
            if preformatted && character == '\n' {
                self.break_count = (self.break_count + 1).min(2);
            } else if character.is_whitespace() {
                self.spaced = true;
            } else {
                if self.text.is_empty() || self.break_count > 0 {
                    self.text.push_str(&"\n".repeat(if self.text.is_empty() { 0 } else { self.break_count }));
                    self.text.push_str(&"> ".repeat(self.quote_depth.min(QUOTE_DEPTH_MAX)));
                } else if self.spaced {
                    self.text.push(' ');
                }
                (self.break_count, self.spaced) = (0, false);
                self.text.push(character);
            }
        }
    }
}

fn unescape(text: &str) -> String {
    let (mut plain, mut rest) = (String::with_capacity(text.len()), text);
    while let Some(at) = rest.find('&') {
        plain.push_str(&rest[..at]);
        rest = &rest[at..];
        let name_len =
            rest.bytes().skip(1).take(32).take_while(|it| it.is_ascii_alphanumeric() || *it == b'#').count();
        let len = if rest[1 + name_len..].starts_with(';') { name_len + 2 } else { 1 };
        add_html_token(&mut plain, &rest.as_bytes()[..len], false);
        rest = &rest[len..];
    }
    plain + rest
}

/// Plain text as an HTML element that keeps its lines.
pub(super) fn from_text(text: &str) -> String {
    let escaped = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    format!("<div>{}</div>", escaped.replace("  ", " &nbsp;").replace('\n', "<br>\n"))
}
