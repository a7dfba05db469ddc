//! Names and types of customers' files, which are never taken on trust.

/// The longest file name, in bytes.
const NAME_LEN_MAX: usize = 200;

/// The media type of a file, by its content. Text is `text/plain` even if it is HTML or SVG, so that no browser runs it.
pub fn media_type(content: &[u8]) -> &'static str {
    let head = &content[..content.len().min(4_096)];
    // The head may end inside a character.
    let utf8 = std::str::from_utf8(head).err().is_none_or(|it| it.error_len().is_none());
    let text = utf8 && head.iter().all(|it| *it >= b' ' || it.is_ascii_whitespace());
    match infer::get(content).map(|it| it.mime_type()) {
        Some("application/pdf") => "application/pdf",
        _ if text => "text/plain",
        Some(found) if !found.starts_with("text/") => found,
        _ => "application/octet-stream",
    }
}

/// Whether a browser may show a file of this type inline.
pub fn is_raster_image(media_type: &str) -> bool {
    matches!(media_type, "image/png" | "image/jpeg" | "image/gif" | "image/webp")
}

/// A file name without folders, control characters and direction marks, of at most 200 bytes. It keeps its extension.
pub fn safe_name(name: &str) -> String {
    let base = name.rsplit(['/', '\\']).next().unwrap_or_default();
    // A direction mark can make `gpj.exe` read as `exe.jpg`.
    let hidden =
        |it: char| it.is_control() || matches!(it, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let visible: String = base.chars().filter(|it| !hidden(*it)).collect();
    let visible = visible.trim().trim_start_matches('.');
    if visible.is_empty() {
        return "file".to_owned();
    }
    if visible.len() <= NAME_LEN_MAX {
        return visible.to_owned();
    }
    let extension =
        visible.rfind('.').map(|at| &visible[at..]).filter(|it| it.len() <= 10).unwrap_or_default();
    format!("{}{extension}", prefix(visible, NAME_LEN_MAX - extension.len()))
}

/// A safe name for a file that may have come without one.
pub fn name_or_default(name: &str, content: &[u8]) -> String {
    match infer::get(content) {
        Some(found) if name.trim().is_empty() => format!("file.{}", found.extension()),
        _ => safe_name(name),
    }
}

/// The longest start of a text that has at most `len_max` bytes.
pub(crate) fn prefix(text: &str, len_max: usize) -> &str {
    let end = (0..=len_max.min(text.len())).rev().find(|at| text.is_char_boundary(*at));
    &text[..end.unwrap_or(0)]
}

/// A `multipart/form-data` body with text fields and one file, and its content type (RFC 7578).
pub(crate) fn form_data(
    fields: &[(&str, &str)],
    file_field: &str,
    (name, media_type): (&str, &str),
    content: &[u8],
) -> (String, Vec<u8>) {
    use sha2::Digest as _;
    // A file cannot contain its own digest.
    let boundary = hex::encode(&sha2::Sha256::digest(content)[..20]);
    let part = |field: &str| format!("--{boundary}\r\nContent-Disposition: form-data; name=\"{field}\"");
    let mut head: String =
        fields.iter().map(|(field, value)| format!("{}\r\n\r\n{value}\r\n", part(field))).collect();
    let name = safe_name(name).replace('"', "'");
    head.push_str(&format!(
        "{}; filename=\"{name}\"\r\nContent-Type: {media_type}\r\n\r\n",
        part(file_field)
    ));
    let body = [head.as_bytes(), content, format!("\r\n--{boundary}--\r\n").as_bytes()].concat();
    (format!("multipart/form-data; boundary={boundary}"), body)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_content_decides_the_type_and_markup_stays_text() {
        let cases: [(&[u8], &str); 6] = [
            (b"\x89PNG\r\n\x1a\n\0\0", "image/png"),
            (b"%PDF-1.4\n", "application/pdf"),
            (b"<html><script>alert(1)</script>", "text/plain"),
            (b"<?xml version=\"1.0\"?><svg onload=\"x()\"/>", "text/plain"),
            (b"BMW is a car", "text/plain"),
            (b"\x01\x02\x03\xff", "application/octet-stream"),
        ];
        for (content, expected) in cases {
            assert_eq!(media_type(content), expected);
        }
    }

    #[test]
    fn a_name_loses_folders_and_hidden_characters_and_keeps_its_extension() {
        assert_eq!(safe_name("..\\..\\a/b\r\n\u{202e}gpj.exe"), "bgpj.exe");
        assert_eq!(safe_name(".."), "file");
        let long = safe_name(&format!("{}.pdf", "я".repeat(300)));
        assert!(long.len() <= NAME_LEN_MAX && long.ends_with("я.pdf"));
    }
}
