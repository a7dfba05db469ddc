//! Markdown as safe HTML and as plain text. Neither recurses.

use pulldown_cmark::{Event, LinkType, Options, Parser, Tag, TagEnd};

/// Quotes, lists and emphasis inside this many elements are written without their tags.
const DEPTH_MAX: usize = 24;
/// The output ends with `…` once it passes this size.
const HTML_BYTES_MAX: usize = 4 << 20;
/// The parser walks all open blocks for each line, so the indentation that opens them is limited.
const INDENT_MAX: usize = 128;
/// The parser fills short rows, so a small text can make a huge table.
const CELL_COUNT_MAX: usize = 200_000;

/// CommonMark with tables and strikethrough, as HTML that is safe inside a page. A line break stays one, headings
/// begin at `h2`, raw HTML is text, images are never loaded, and links are only http, https, mailto and tel.
pub fn render_html(markdown: &str) -> String {
    let mut html = String::new();
    // Each open element has the tag that was written for it, or an empty one.
    let mut open: Vec<&str> = Vec::new();
    let (mut linked, mut cell) = (false, "td");
    let mut events = events(markdown).into_iter().peekable();
    while let Some(event) = events.next().filter(|_| html.len() <= HTML_BYTES_MAX) {
        match event {
            Event::Start(tag) => {
                let shallow = |name| if open.len() < DEPTH_MAX { name } else { "" };
                let (mut attribute, href) = (String::new(), href(&tag).filter(|_| !linked));
                let name = match tag {
                    Tag::Paragraph | Tag::HtmlBlock => "p",
                    Tag::Heading { level, .. } => ["h2", "h3", "h4"][(level as usize - 1).min(2)],
                    Tag::CodeBlock(_) => "pre",
                    Tag::BlockQuote(_) => shallow("blockquote"),
                    Tag::List(start) => {
                        attribute.extend(start.filter(|it| *it != 1).map(|it| format!(" start=\"{it}\"")));
                        shallow(if start.is_some() { "ol" } else { "ul" })
                    }
                    Tag::Item if open.last() != Some(&"") => "li",
                    Tag::Emphasis => shallow("em"),
                    Tag::Strong => shallow("strong"),
                    Tag::Strikethrough => shallow("del"),
                    Tag::Table(_) => "table",
                    Tag::TableHead => "thead",
                    Tag::TableRow => "tr",
                    Tag::TableCell => cell,
                    _ => href.as_ref().map_or("", |_| "a"),
                };
                match (name, href) {
                    ("", _) => {}
                    ("pre", _) => html += "<pre><code>",
                    ("thead", _) => (cell, html) = ("th", html + "<thead><tr>"),
                    (_, Some(href)) => {
                        let empty = matches!(events.peek(), Some(Event::End(_)));
                        html += &format!("<a href=\"{href}\">{}", if empty { &href } else { "" });
                        linked = true;
                    }
                    _ => html += &format!("<{name}{attribute}>"),
                }
                open.push(name);
            }
            Event::End(tag) => {
                let name = open.pop().unwrap_or_default();
                close(&mut html, name);
                linked &= name != "a";
                cell = if tag == TagEnd::TableHead { "td" } else { cell };
            }
            Event::Text(text) => html += &escape(&text),
            Event::Code(text) => html += &format!("<code>{}</code>", escape(&text)),
            Event::SoftBreak | Event::HardBreak => html += "<br>",
            Event::Rule => html += "<hr>",
            _ => {}
        }
    }
    html.extend((html.len() > HTML_BYTES_MAX).then_some('…'));
    open.iter().rev().for_each(|name| close(&mut html, name));
    html
}

/// The text that [`render_html`] shows, with a line for each block.
pub fn plain_text(markdown: &str) -> String {
    use TagEnd::{Emphasis, Image, Link, Strikethrough, Strong};
    let inline = |tag| matches!(tag, Emphasis | Strong | Strikethrough | Link | Image);
    let mut text = String::new();
    for event in events(markdown) {
        match event {
            Event::Text(it) | Event::Code(it) => text += &it,
            Event::Start(tag) if inline(tag.to_end()) => {}
            Event::End(tag) if inline(tag) => {}
            _ => text.extend((!text.ends_with('\n')).then_some('\n')),
        }
    }
    text.trim().to_owned()
}

/// A parser, unless the text is nested too deeply to parse in linear time.
pub(crate) fn parser(markdown: &str) -> Option<Parser<'_>> {
    let (mut column_count, mut cell_count) = (0, 0);
    for line in markdown.lines().flat_map(|it| it.split('\r')) {
        let markers = line.split(|it| !" \t>-+*.)0123456789".contains(it)).next().unwrap_or_default();
        if markers.trim_end().matches([' ', '\t', '>']).count() > INDENT_MAX {
            return None;
        }
        let blank = line.trim_matches([' ', '\t']).is_empty();
        column_count = if blank { 0 } else { line.matches('|').count().max(column_count) };
        cell_count += column_count;
    }
    let tables = if cell_count <= CELL_COUNT_MAX { Options::ENABLE_TABLES } else { Options::empty() };
    Some(Parser::new_ext(markdown, tables | Options::ENABLE_STRIKETHROUGH | Options::ENABLE_FOOTNOTES))
}

/// The events of a text, in which raw HTML has become text and line breaks.
fn events(markdown: &str) -> Vec<Event<'_>> {
    let Some(parser) = parser(markdown) else {
        return vec![
            Event::Start(Tag::Paragraph),
            Event::Text(markdown.into()),
            Event::End(TagEnd::Paragraph),
        ];
    };
    let (mut events, mut block) = (Vec::new(), String::new());
    for event in parser {
        match event {
            Event::InlineHtml(raw) => events.extend(raw_html(&raw)),
            Event::FootnoteReference(label) => events.push(Event::Text(format!("[{label}]").into())),
            Event::Start(Tag::FootnoteDefinition(ref label)) => {
                let mark = Event::Text(format!("[{label}]").into());
                events.extend([event, mark]);
            }
            Event::Html(line) => block += &line,
            Event::End(TagEnd::HtmlBlock) => {
                events.extend(raw_html(&std::mem::take(&mut block)));
                if events.pop_if(|it| *it == Event::Start(Tag::HtmlBlock)).is_none() {
                    events.push(event);
                }
            }
            _ => events.push(event),
        }
    }
    events
}

fn raw_html(mut raw: &str) -> Vec<Event<'static>> {
    let mut text = String::new();
    while let Some((before, rest)) = raw.split_once("<!--") {
        let Some((_, after)) = rest.split_once("-->") else { break };
        (text, raw) = (text + before, after);
    }
    let breaks = ["<br>", "<br/>", "<br />", "<BR>", "<BR/>", "<BR />"];
    let text = breaks.iter().fold((text + raw).trim().to_owned(), |text, it| text.replace(it, "\n"));
    let lines = text.split('\n').flat_map(|it| [Event::HardBreak, Event::Text(it.to_owned().into())]);
    lines.skip(1).filter(|_| !text.is_empty()).collect()
}

/// The escaped address of a link or an image, if its scheme is allowed.
fn href(tag: &Tag<'_>) -> Option<String> {
    match tag {
        Tag::Link { link_type: LinkType::Email, dest_url, .. } => {
            Some(format!("mailto:{}", escape(dest_url)))
        }
        Tag::Link { dest_url, .. } if begins(dest_url, &["mailto:", "tel:"]) => Some(escape(dest_url)),
        Tag::Link { dest_url: url, .. } | Tag::Image { dest_url: url, .. } => {
            begins(url, WEB).then(|| escape(url))
        }
        _ => None,
    }
}

pub(crate) const WEB: &[&str] = &["http://", "https://"];

pub(crate) fn begins(url: &str, schemes: &[&str]) -> bool {
    schemes.iter().any(|scheme| url.get(..scheme.len()).is_some_and(|it| it.eq_ignore_ascii_case(scheme)))
}

fn close(html: &mut String, name: &str) {
    match name {
        "" => {}
        "pre" => *html += "</code></pre>",
        "table" => *html += "</tbody></table>",
        // Markdown requires a header row, so a table without one has an empty one.
        "thead" => match html.trim_end_matches("<th></th>").strip_suffix("<thead><tr>") {
            Some(before) => html.replace_range(before.len().., "<tbody>"),
            None => *html += "</tr></thead><tbody>",
        },
        _ => html.extend(["</", name, ">"]),
    }
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
