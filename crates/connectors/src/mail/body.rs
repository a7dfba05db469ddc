//! The body of an outgoing mail, as plain text and as HTML that say the same.

use std::collections::{HashMap, HashSet};

use super::html;

const TAGS: [&str; 12] = ["a", "b", "br", "div", "em", "i", "li", "ol", "p", "strong", "u", "ul"];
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
        if !html::is_simple(source) {
            return None;
        }
        let mut builder = ammonia::Builder::default();
        builder
            .tags(TAGS.into())
            .add_clean_content_tags(["title", "xml"])
            .generic_attributes(HashSet::new())
            .tag_attributes(HashMap::from([("a", ["href"].into())]))
            .url_schemes(["http", "https", "mailto"].into())
            .url_relative(ammonia::UrlRelative::Deny)
            .link_rel(None);
        let html = builder.clean(source).to_string();
        Some(Self { text: html::to_text(&with_addresses(&html), usize::MAX), html })
    }

    /// Adds a signature behind the separator of RFC 3676 §4.3.
    pub fn add_signature(&mut self, signature: &str) {
        if !signature.is_empty() {
            self.add_text(&format!("-- \n{signature}"));
        }
    }

    /// Adds a paragraph of plain text.
    pub fn add_text(&mut self, text: &str) {
        let Self { text, html } = Self::plain(text);
        self.add(&text, &html);
    }

    /// Adds a line such as `On …, Ann wrote:`, and the text that it introduces.
    pub fn add_quotation(&mut self, attribution: &str, text: &str) {
        let lines: Vec<String> = text.lines().map(|it| format!("> {it}").trim_end().to_owned()).collect();
        let html = format!(
            "{}<blockquote type=\"cite\" style=\"{QUOTATION_STYLE}\">{}</blockquote>",
            html::from_text(attribution),
            html::from_text(text)
        );
        self.add(&format!("{attribution}\n{}", lines.join("\n")), &html);
    }

    fn add(&mut self, text: &str, html: &str) {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formatted_text_keeps_emphasis_lists_and_links_and_its_plain_text_says_the_same() {
        for (source, html, text) in [
            ("<p onclick='x()' style='a:b'>Hi <b>Ann</b></p>", "<p>Hi <b>Ann</b></p>", "Hi Ann"),
            ("<ul><li>one<li>two</ul>", "<ul><li>one</li><li>two</li></ul>", "- one\n- two"),
            ("a<script>x()</script><img src='https://t.example/p'><h1>b</h1>", "ab", "ab"),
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
    fn an_address_in_plain_text_is_a_link_and_cannot_leave_its_attribute() {
        assert_eq!(
            Body::plain("See https://a.example/?b&c.\nhttp://b.example\"onclick=<x>").html,
            "<div>See <a href=\"https://a.example/?b&amp;c\">https://a.example/?b&amp;c</a>.<br>\n\
             <a href=\"http://b.example\">http://b.example</a>\"onclick=&lt;x&gt;</div>"
        );
    }
}
