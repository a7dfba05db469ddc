//! Makes the HTML of a stored message safe to show. It runs each time the message is read, so that better rules reach old mail.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use percent_encoding::percent_decode_str;

use super::html;
use super::mime::{Content, MailFile, Piece};
use crate::files;

/// Larger HTML is shown as text.
const HTML_BYTES_MAX: usize = 1 << 20;
/// The most that inline images add to the HTML. The others remain attachments.
const IMAGE_BYTES_MAX: usize = 2 << 20;

const ATTRIBUTES: [&str; 13] = [
    "style",
    "dir",
    "align",
    "valign",
    "bgcolor",
    "color",
    "face",
    "size",
    "width",
    "height",
    "border",
    "cellpadding",
    "cellspacing",
];
/// Nothing here can place an element over another or fetch anything.
const STYLE_PROPERTIES: &str = "background background-color border border-bottom border-collapse border-color border-left \
    border-radius border-right border-spacing border-style border-top border-width color direction display font font-family \
    font-size font-style font-weight height letter-spacing line-height list-style-type margin margin-bottom margin-left \
    margin-right margin-top max-width min-width padding padding-bottom padding-left padding-right padding-top text-align \
    text-decoration text-indent text-transform vertical-align white-space width word-break";

/// HTML without scripts, forms and remote content.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SafeHtml {
    /// A fragment for the body of a sandboxed frame.
    pub html: String,
    /// How many images were left out.
    pub blocked_image_count: u32,
}

/// The HTML of a raw message. `None` if it has none, or if it is too large or too deeply nested: the caller shows the text then.
pub fn render_html(raw: &[u8], fallback_charset: &str) -> Option<SafeHtml> {
    let (message, content) = Content::read(raw, fallback_charset);
    let content = content.ok()?;
    let mut safe = sanitise(&html_source(&content)?, &content.files);
    let text = html::to_text(&safe.html, HTML_BYTES_MAX);
    let (new_text, quotation) = super::split_quotation(&super::parse::subject(&message), &text);
    if !quotation.is_empty() {
        safe.html = html::fold_after(&safe.html, new_text.len()).unwrap_or(safe.html);
    }
    Some(safe)
}

/// The HTML of a message as it came; `None` if it has none, or if it is too large or too deeply nested.
pub(super) fn html_source(content: &Content) -> Option<String> {
    let pieces = content.views.rich.iter().map(|piece| match piece {
        Piece::Plain(text) => html::from_text(text),
        Piece::Html(html) => html.clone(),
    });
    let source: String = pieces.collect();
    (content.views.has_html() && source.len() <= HTML_BYTES_MAX && html::is_simple(&source)).then_some(source)
}

fn sanitise(source: &str, attached: &[MailFile]) -> SafeHtml {
    let images =
        attached.iter().filter(|it| !it.content_id.is_empty() && it.content.len() <= IMAGE_BYTES_MAX);
    let images: BTreeMap<String, String> = images
        .filter_map(|it| {
            let media_type = Some(files::media_type(&it.content)).filter(|it| files::is_raster_image(it))?;
            Some((
                it.content_id.clone(),
                format!("data:{media_type};base64,{}", STANDARD.encode(&it.content)),
            ))
        })
        .collect();
    let blocked = Arc::new(AtomicU32::new(0));
    let (blocked_count, image_bytes) = (Arc::clone(&blocked), AtomicUsize::new(0));
    let mut builder = ammonia::Builder::default();
    builder
        .add_tags(["font", "tfoot"])
        .rm_tags(["area", "map"])
        .add_clean_content_tags(["title", "xml"])
        .add_generic_attributes(ATTRIBUTES)
        .filter_style_properties(STYLE_PROPERTIES.split_whitespace().collect())
        .url_schemes(["http", "https", "mailto", "tel", "cid", "data"].into())
        .url_relative(ammonia::UrlRelative::Deny)
        .set_tag_attribute_value("a", "target", "_blank")
        .attribute_filter(move |element, attribute, value| {
            let lower = value.trim().to_ascii_lowercase();
            match (element, attribute) {
                ("img", "src")
                    if ["png", "jpeg", "gif", "webp"]
                        .iter()
                        .any(|it| lower.starts_with(&format!("data:image/{it};"))) =>
                {
                    Some(Cow::Borrowed(value))
                }
                ("img", "src") => {
                    let content_id = value.trim().get(4..).filter(|_| lower.starts_with("cid:"));
                    let image =
                        content_id.and_then(|it| images.get(&*percent_decode_str(it).decode_utf8_lossy()));
                    let image = image.filter(|it| {
                        image_bytes.fetch_add(it.len(), Ordering::Relaxed) + it.len() <= IMAGE_BYTES_MAX
                    });
                    blocked_count.fetch_add(u32::from(image.is_none()), Ordering::Relaxed);
                    image.map(|it| Cow::Owned(it.clone()))
                }
                (_, "href" | "cite")
                    if !["http:", "https:", "mailto:", "tel:"].iter().any(|it| lower.starts_with(it)) =>
                {
                    None
                }
                // A backslash can spell `url` in CSS.
                (_, "style")
                    if ["url", "image", "src", "expression", "\\"].iter().any(|it| lower.contains(it)) =>
                {
                    None
                }
                _ => Some(Cow::Borrowed(value)),
            }
        });
    let html = builder.clean(source).to_string();
    SafeHtml { html, blocked_image_count: blocked.load(Ordering::Relaxed) }
}
