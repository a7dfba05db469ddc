//! Renders Markdown, and reads the files of articles.

mod html;
mod render;

use pulldown_cmark::{Event, HeadingLevel, Tag};
use trunkline_tables::text::{self, Text};
use trunkline_tables::workbook::may_be_workbook;

use crate::render::{WEB, begins};
pub use crate::render::{plain_text, render_html};

pub const FILE_BYTES_MAX: usize = 512 * 1024;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ArticleFile {
    pub title: String,
    /// Markdown.
    pub body: String,
    /// The language that the file states, in lower case. It is not validated.
    pub language: Option<String>,
    /// Separated by commas.
    pub keywords: String,
    /// The images that were left out: all but those with an http or https address.
    pub image_count: u32,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ArticleFileError {
    #[error("this kind of file cannot be imported: save it as .md, .txt or .html")]
    UnknownKind,
    #[error("the file is larger than {} KiB: split it, or remove its embedded images", FILE_BYTES_MAX / 1024)]
    TooLarge,
    #[error("the file is an archive or other binary data: save it as Markdown or as a web page")]
    NotText,
    #[error("`{0}` is not a known encoding: name one such as windows-1252, or none")]
    UnknownEncoding(String),
    #[error("line {0} is not UTF-8: save the file as UTF-8, or name its encoding, such as windows-1252")]
    NotUtf8(usize),
    #[error("the file is nested too deeply or has too many elements: simplify its formatting, or split it")]
    TooComplex,
    #[error("the file has no text besides its title: add the text of the article")]
    Empty,
}

/// Reads a Markdown, text or HTML file. A folder mixes encodings, so the code page `encoding`, or else the `<meta charset>` of an
/// HTML file, applies only to a file that is not Unicode.
pub fn read_file(path: &str, content: &[u8], encoding: &str) -> Result<ArticleFile, ArticleFileError> {
    let name = path.rsplit(['/', '\\']).next().unwrap_or(path);
    let (name, extension) = name.rsplit_once('.').ok_or(ArticleFileError::UnknownKind)?;
    let mut file = match extension.to_ascii_lowercase().as_str() {
        "md" | "markdown" | "txt" => with_front_matter(&decode(content, encoding, None)?),
        "html" | "htm" => html::read(&decode(content, encoding, html::charset(content))?)?,
        _ => return Err(ArticleFileError::UnknownKind),
    };
    take_heading_and_images(&mut file)?;
    let title = if file.title.trim().is_empty() { name } else { &file.title };
    file.title = Vec::from_iter(title.split_whitespace()).join(" ");
    file.language =
        file.language.map(|it| it.trim().to_lowercase().replace('_', "-")).filter(|it| !it.is_empty());
    if file.body.trim().is_empty() { Err(ArticleFileError::Empty) } else { Ok(file) }
}

fn decode(content: &[u8], label: &str, declared: Option<String>) -> Result<String, ArticleFileError> {
    if content.len() > FILE_BYTES_MAX {
        return Err(ArticleFileError::TooLarge);
    }
    // `Text` would unpack gzip and workbooks, to any size.
    if content.starts_with(b"\x1f\x8b") || may_be_workbook(content) {
        return Err(ArticleFileError::NotText);
    }
    let named = text::encoding(label);
    if named.is_none() && !label.is_empty() {
        return Err(ArticleFileError::UnknownEncoding(label.to_owned()));
    }
    // An editor that saves a page as UTF-8 leaves its declaration unchanged, so that comes last.
    let declared = declared.and_then(|it| text::encoding(&it)).filter(|it| !it.name().starts_with("UTF"));
    match Text::of("", content, None).or_else(|_| Text::of("", content, named.or(declared))) {
        Ok(it) if !it.text.contains('\0') => Ok(it.text),
        Err(fault) if !content.contains(&0) => {
            Err(fault.line.map_or(ArticleFileError::NotText, ArticleFileError::NotUtf8))
        }
        _ => Err(ArticleFileError::NotText),
    }
}

/// Reads `key: value` lines and lists. A YAML parser would refuse the common `title: Refunds: how to`.
fn with_front_matter(text: &str) -> ArticleFile {
    let keyed = |head: &str| head.lines().any(|it| it.split_once(':').is_some_and(|it| !it.0.contains(' ')));
    let parts = text
        .strip_prefix("---")
        .and_then(|it| it.trim_start_matches(' ').strip_prefix('\n'))
        .and_then(|it| it.split_once("\n---"))
        .filter(|it| keyed(it.0));
    let (head, body) = parts.unwrap_or(("", text));
    let unquote = |value: &str| {
        let inside = |quote| value.trim().strip_prefix(quote)?.strip_suffix(quote);
        let quoted =
            inside('"').map(|it| it.replace("\\\"", "\"")).or(inside('\'').map(|it| it.replace("''", "'")));
        quoted.unwrap_or_else(|| value.trim().to_owned())
    };
    let mut file = ArticleFile { body: body.to_owned(), ..ArticleFile::default() };
    let (mut key, mut keywords) = (String::new(), Vec::new());
    for line in head.lines().filter(|it| !it.trim().is_empty() && !it.starts_with('#')) {
        let mut value = line.trim().trim_start_matches("- ");
        if !line.starts_with([' ', '\t', '-']) {
            let (name, rest) = line.split_once(':').unwrap_or_default();
            (key, value) = (name.trim().to_lowercase(), rest.trim());
        }
        match key.as_str() {
            _ if ["", ">", ">-", "|", "|-"].contains(&value) => {}
            "title" => file.title.extend([" ", &unquote(value)]),
            "language" | "lang" => file.language = value.split(" #").next().map(unquote),
            "keywords" | "tags" => {
                keywords.extend(unquote(value).trim_matches(['[', ']']).split(',').map(unquote))
            }
            _ => {}
        }
    }
    keywords.retain(|it| !it.is_empty());
    ArticleFile { keywords: keywords.join(", "), ..file }
}

/// Moves the first level-1 heading to the title, unless there is another title, and removes embedded images.
fn take_heading_and_images(file: &mut ArticleFile) -> Result<(), ArticleFileError> {
    let parser = render::parser(&file.body).ok_or(ArticleFileError::TooComplex)?;
    let embedded = parser.reference_definitions().iter().filter(|it| begins(&it.1.dest, &["data:"]));
    let (mut cuts, mut heading_seen) = (Vec::from_iter(embedded.map(|it| it.1.span.clone())), false);
    for (event, range) in parser.into_offset_iter() {
        match event {
            Event::Start(Tag::Heading { level: HeadingLevel::H1, .. }) if !heading_seen => {
                let heading = plain_text(&file.body[range.clone()]);
                heading_seen = !heading.is_empty();
                if file.title.is_empty() || file.title.trim() == heading {
                    file.title = heading;
                    cuts.push(range);
                }
            }
            Event::Start(Tag::Image { dest_url, .. }) if !begins(&dest_url, WEB) => {
                file.image_count += 1;
                cuts.extend(begins(&dest_url, &["data:"]).then_some(range));
            }
            _ => {}
        }
    }
    cuts.sort_by_key(|it| it.start);
    let (mut body, mut from) = (String::new(), 0);
    for cut in cuts {
        body += &file.body[from..cut.start.max(from)];
        from = cut.end.max(from);
    }
    file.body = (body + &file.body[from..]).trim_start_matches('\n').trim_end().to_owned();
    Ok(())
}
