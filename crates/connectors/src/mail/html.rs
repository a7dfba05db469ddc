//! Reads HTML in one pass without building a tree, so that no message can cost more than its length.

use std::collections::BTreeMap;
use std::ops::Range;

use mail_parser::add_html_token;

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
/// The elements of sanitised HTML that have no end tag.
const VOID: [&str; 5] = ["br", "col", "hr", "img", "wbr"];
const QUOTE_DEPTH_MAX: usize = 8;

enum Token<'a> {
    Text(&'a str),
    Open(String),
    Close(String),
}

/// The tokens of HTML, each with the range of its source.
fn tokens(html: &str) -> impl Iterator<Item = (Token<'_>, Range<usize>)> {
    let mut rest = html;
    std::iter::from_fn(move || {
        loop {
            let (first, start) = (rest.chars().next()?, html.len() - rest.len());
            let markup = first == '<'
                && rest[1..].starts_with(|it: char| it.is_ascii_alphabetic() || "/!?".contains(it));
            if !markup {
                let skipped = first.len_utf8();
                let (text, after) =
                    rest.split_at(rest[skipped..].find('<').map_or(rest.len(), |at| at + skipped));
                rest = after;
                return Some((Token::Text(text), start..start + text.len()));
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
                let token = if tag.starts_with("</") { Token::Close(name) } else { Token::Open(name) };
                return Some((token, start..start + tag.len()));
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
pub fn is_simple(html: &str) -> bool {
    // For each open element, the nodes that a copy of it counts as.
    let mut open: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    let (mut depth, mut formatting_count, mut node_count) = (0_usize, 0_usize, 0_usize);
    for (token, range) in tokens(html) {
        match token {
            Token::Open(name) => {
                node_count += 1 + formatting_count;
                if !UNNESTED.contains(&name.as_str()) {
                    depth += 1;
                    // The parser copies the attributes too.
                    let weight = if FORMATTING.contains(&name.as_str()) { 1 + range.len() / 128 } else { 0 };
                    formatting_count += weight;
                    open.entry(name).or_default().push(weight);
                }
            }
            Token::Close(name) => {
                if let Some(weight) = open.get_mut(&name).and_then(Vec::pop) {
                    depth -= 1;
                    formatting_count -= weight;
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
    for (token, _) in tokens(html) {
        if writer.text.len() > len_max {
            break;
        }
        writer.add(&token);
    }
    writer.text
}

/// Puts all that follows the first `shown_len` bytes of its text into a `details` element. The HTML is sanitised, so each of its
/// elements is closed. Those that the cut divides are closed before it and opened again behind it.
pub(super) fn fold_after(html: &str, shown_len: usize) -> Option<String> {
    let (mut writer, mut open) = (TextWriter::default(), Vec::<(String, &str)>::new());
    // Behind the last text, image or end tag that is shown, and how many elements are open there.
    let mut cut = (0, 0);
    for (token, range) in tokens(html) {
        let before = writer.text.len();
        writer.add(&token);
        if writer.text.len() > shown_len {
            let divided = &open[..cut.1];
            let ends: String = divided.iter().rev().flat_map(|(name, _)| ["</", name, ">"]).collect();
            let starts: String = divided.iter().map(|(_, tag)| *tag).collect();
            let (shown, folded) = html.split_at(cut.0);
            let whole = format!("{shown}{ends}<details><summary>···</summary>{starts}{folded}</details>");
            // Preformatted text may have both in one token.
            return (before == shown_len).then_some(whole);
        }
        let shown = match token {
            Token::Open(name) if VOID.contains(&name.as_str()) => name == "img",
            Token::Open(name) => {
                open.push((name, &html[range.clone()]));
                false
            }
            Token::Close(_) => open.pop().is_some() && open.len() < cut.1,
            Token::Text(_) => writer.text.len() > before,
        };
        if shown {
            cut = (range.end, open.len());
        }
    }
    None
}

/// Collapses white space as a browser does. Breaks and spaces are written only when text follows them.
#[derive(Default)]
struct TextWriter {
    text: String,
    break_count: usize,
    spaced: bool,
    quote_depth: usize,
    hidden_by: Option<String>,
    preformatted: bool,
}

impl TextWriter {
    fn add(&mut self, token: &Token<'_>) {
        match token {
            Token::Close(name) if self.hidden_by.as_ref() == Some(name) => self.hidden_by = None,
            Token::Open(name) if name == "body" => self.hidden_by = None,
            _ if self.hidden_by.is_some() => {}
            Token::Text(text) => self.write(&unescape(text), self.preformatted),
            Token::Open(name) if HIDDEN.contains(&name.as_str()) => self.hidden_by = Some(name.clone()),
            Token::Open(name) => {
                self.boundary(name);
                match name.as_str() {
                    "br" => self.break_count = (self.break_count + 1).min(2),
                    "blockquote" => self.quote_depth += 1,
                    "pre" => self.preformatted = true,
                    "li" => self.write("- ", false),
                    _ => {}
                }
            }
            Token::Close(name) => {
                self.boundary(name);
                match name.as_str() {
                    "blockquote" => self.quote_depth = self.quote_depth.saturating_sub(1),
                    "pre" => self.preformatted = false,
                    "td" | "th" => self.spaced = true,
                    _ => {}
                }
            }
        }
    }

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
    keep_lines(&escape(text))
}

pub(super) fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

pub(super) fn keep_lines(escaped: &str) -> String {
    format!("<div>{}</div>", escaped.replace("  ", " &nbsp;").replace('\n', "<br>\n"))
}
