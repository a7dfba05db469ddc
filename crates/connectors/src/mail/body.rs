//! The body of an outgoing mail, as plain text and as HTML that say the same.

use std::collections::{HashMap, HashSet};

use super::{html, sanitise};

const TAGS: [&str; 12] = ["a", "b", "br", "div", "em", "i", "li", "ol", "p", "strong", "u", "ul"];
/// What a forwarded mail keeps besides.
const LAYOUT_TAGS: [&str; 13] =
    ["blockquote", "h1", "h2", "h3", "h4", "h5", "h6", "pre", "table", "tbody", "td", "th", "tr"];
const QUOTATION_STYLE: &str = "margin:0 0 0 .8ex;border-left:1px solid #ccc;padding-left:1ex";

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Body {
    pub text: String,
    pub html: String,
}

impl Body {
    pub fn plain(text: &str) -> Self {
        Self { text: text.to_owned(), html: linked(text) }
    }

    /// Keeps only emphasis, lists and links of an agent's HTML. `None` if it is nested too deeply to be parsed quickly.
    pub fn formatted(source: &str) -> Option<Self> {
        html::is_simple(source).then(|| Self::cleaned(source, &[]))
    }

    /// The text, links and tables of a raw mail's HTML. `None` if it has none that can be shown.
    pub fn of_mail(raw: &[u8], fallback_charset: &str) -> Option<Self> {
        let content = super::mime::Content::read(raw, fallback_charset).1.ok()?;
        Some(Self::cleaned(&sanitise::html_source(&content)?, &LAYOUT_TAGS))
    }

    fn cleaned(source: &str, more_tags: &[&'static str]) -> Self {
        let mut builder = ammonia::Builder::default();
        builder
            .tags(TAGS.iter().chain(more_tags).copied().collect())
            .add_clean_content_tags(["title", "xml"])
            .generic_attributes(HashSet::new())
            .tag_attributes(HashMap::from([("a", ["href"].into())]))
            .url_schemes(["http", "https", "mailto"].into())
            .url_relative(ammonia::UrlRelative::Deny)
            .link_rel(None);
        let html = builder.clean(source).to_string();
        Self { text: html::to_text(&with_numbers(&with_addresses(&html)), usize::MAX), html }
    }

    /// Adds a signature behind the separator of RFC 3676 §4.3.
    pub fn add_signature(&mut self, signature: &str) {
        if !signature.is_empty() {
            self.add_text(&format!("-- \n{signature}"));
        }
    }

    /// Adds a paragraph of plain text.
    pub fn add_text(&mut self, text: &str) {
        self.add(&Self::plain(text));
    }

    /// Adds a line such as `On …, Ann wrote:`, and the text that it introduces.
    pub fn add_quotation(&mut self, attribution: &str, text: &str) {
        let lines: Vec<String> = text.lines().map(|it| format!("> {it}").trim_end().to_owned()).collect();
        let html = format!(
            "{}<blockquote type=\"cite\" style=\"{QUOTATION_STYLE}\">{}</blockquote>",
            html::from_text(attribution),
            html::from_text(text)
        );
        self.add(&Self { text: format!("{attribution}\n{}", lines.join("\n")), html });
    }

    pub fn add(&mut self, Self { text, html }: &Self) {
        if !self.text.is_empty() {
            self.text.push_str("\n\n");
            self.html.push_str("<br>\n");
        }
        self.text.push_str(text);
        self.html.push_str(html);
    }
}

/// Plain text as HTML in which each web address is a link. Mail programs find them only in plain text.
fn linked(text: &str) -> String {
    let word = |word: &str| {
        let len = word.find(|it: char| it.is_whitespace() || "\"<>".contains(it)).unwrap_or(word.len());
        let (address, rest) =
            word.split_at(word[..len].trim_end_matches(['.', ',', ';', ':', '!', '?', ')']).len());
        if address.starts_with("https://") || address.starts_with("http://") {
            format!("<a href=\"{0}\">{0}</a>{1}", html::escape(address), html::escape(rest))
        } else {
            html::escape(word)
        }
    };
    html::keep_lines(&text.split_inclusive(char::is_whitespace).map(word).collect::<String>())
}

/// Sanitised HTML with the address of each link behind its label, where the two differ.
fn with_addresses(sanitised: &str) -> String {
    let mut parts = sanitised.split("<a href=\"");
    let mut html = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let Some((address, rest)) = part.split_once("\">") else { continue };
        let (label, rest) = rest.split_once("</a>").unwrap_or((rest, ""));
        let address = address.trim_start_matches("mailto:").replace('<', "&lt;");
        html.push_str(label);
        if label.trim_end_matches('/') != address.trim_end_matches('/') {
            html.extend([" (", &address, ")"]);
        }
        html.push_str(rest);
    }
    html
}

/// Sanitised HTML in which each item of a numbered list is a line that begins with its number.
fn with_numbers(sanitised: &str) -> String {
    let mut counts: Vec<Option<u32>> = Vec::new();
    let numbered = |piece: &str| {
        let (text, tag) = piece.split_at(piece.rfind('<').unwrap_or(piece.len()));
        match (tag, counts.last_mut()) {
            ("<ol>" | "<ul>", _) => counts.push((tag == "<ol>").then_some(0)),
            ("</ol>" | "</ul>", _) => counts.truncate(counts.len().saturating_sub(1)),
            ("<li>", Some(Some(count))) => {
                *count += 1;
                return format!("{text}<div>{count}. ");
            }
            _ => {}
        }
        piece.to_owned()
    };
    sanitised.split_inclusive('>').map(numbered).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formatted_text_keeps_emphasis_lists_and_links_and_its_plain_text_says_the_same() {
        for (source, html, text) in [
            ("<p onclick='x()' style='a:b'>Hi <b>Ann</b></p>", "<p>Hi <b>Ann</b></p>", "Hi Ann"),
            ("<ul><li>one<li>two</ul>", "<ul><li>one</li><li>two</li></ul>", "- one\n- two"),
            ("a<script>x()</script><img src='https://t.example/p'><h1>b</h1>", "ab", "ab"),
            (
                "<ol><li>a<ul><li>b</ul><li>c</ol>",
                "<ol><li>a<ul><li>b</li></ul></li><li>c</li></ol>",
                "1. a\n- b\n2. c",
            ),
            ("<a href='javascript:x()'>pay</a>", "<a>pay</a>", "pay"),
            ("&lt;a href=\"x\"&gt;", "&lt;a href=\"x\"&gt;", "<a href=\"x\">"),
            (
                "<a href='https://a.example/?b&c'>form</a>.",
                "<a href=\"https://a.example/?b&amp;c\">form</a>.",
                "form (https://a.example/?b&c).",
            ),
            (
                "<a href='mailto:a@b.example'>a@b.example</a>",
                "<a href=\"mailto:a@b.example\">a@b.example</a>",
                "a@b.example",
            ),
        ] {
            assert_eq!(Body::formatted(source), Some(Body { text: text.to_owned(), html: html.to_owned() }));
        }
        assert_eq!(Body::formatted(&"<b>".repeat(500)), None);
    }

    #[test]
    fn a_forwarded_mail_keeps_its_links_and_tables() {
        let raw = b"Content-Type: text/html\r\n\r\n<table width=1><tr><td><a href='https://a.example'>invoice</a><img src=x>";
        let html =
            "<table><tbody><tr><td><a href=\"https://a.example\">invoice</a></td></tr></tbody></table>"
                .to_owned();
        assert_eq!(
            Body::of_mail(raw, ""),
            Some(Body { text: "invoice (https://a.example)".to_owned(), html })
        );
        assert_eq!(Body::of_mail(b"Subject: plain\r\n\r\ntext", ""), None);
    }

    #[test]
    fn an_address_in_plain_text_is_a_link_and_cannot_leave_its_attribute() {
        assert_eq!(
            Body::plain("See https://a.example/?b&c.\nhttp://b.example\"onclick=<x>").html,
            "<div>See <a href=\"https://a.example/?b&amp;c\">https://a.example/?b&amp;c</a>.<br>\n\
             <a href=\"http://b.example\">http://b.example</a>\"onclick=&lt;x&gt;</div>"
        );
    }
}
