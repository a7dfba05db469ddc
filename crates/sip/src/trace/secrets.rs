//! Overwrites what a trace must not show. Lengths stay, so Content-Length is still right.

use super::header;

/// `method` is that of the message's CSeq.
pub(super) fn mask(message: &mut [u8], method: &str) {
    let body = body_start(message);
    let start_line_len = message[..body].iter().position(|it| *it == b'\n').unwrap_or(0);
    // A digest allows guessing the password offline. Its name may have spaces before the `=`.
    for label in [
        &b"response="[..],
        b"response =",
        b"response  ",
        b"response\t",
        b"authorization: basic ",
        b"authorization: bearer ",
    ] {
        mask_after(&mut message[start_line_len..body], label, |byte| matches!(byte, b',' | b'\r' | b'\n'));
    }
    let kind = header(message, &["content-type", "c"]).unwrap_or_default().to_ascii_lowercase();
    if matches!(method, "INFO" | "MESSAGE") || kind.contains("dtmf") || kind.contains("kpml") {
        // DTMF digits may be those of a card.
        message[body..].iter_mut().filter(|it| !it.is_ascii_whitespace()).for_each(|it| *it = b'*');
    }
    // SRTP keys (RFC 4568 §9.2, RFC 4566 §5.12).
    mask_after(&mut message[body..], b"inline:", |byte| byte == b'|' || byte.is_ascii_whitespace());
    mask_after(&mut message[body..], b"\nk=", |byte| byte.is_ascii_whitespace());
}

/// Where the blank line before the body is.
fn body_start(message: &[u8]) -> usize {
    message.windows(3).position(|it| it == b"\n\r\n" || it.starts_with(b"\n\n")).unwrap_or(message.len())
}

fn mask_after(mut rest: &mut [u8], label: &[u8], ends: impl Fn(u8) -> bool) {
    while let Some(at) = rest.windows(label.len()).position(|it| it.eq_ignore_ascii_case(label)) {
        rest = &mut rest[at + label.len()..];
        rest.iter_mut().take_while(|it| !ends(**it)).filter(|it| **it != b'"').for_each(|it| *it = b'*');
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn passwords_keys_and_digits_are_masked() {
        for (method, text, masked) in [
            ("INVITE", "Digest Response=\"ab12\", nc=1\r\n\r\n", "Digest Response=\"****\", nc=1\r\n\r\n"),
            (
                "INVITE",
                "\r\n\r\na=crypto:1 X inline:k/+=|2^20;inline:ey\r\n",
                "\r\n\r\na=crypto:1 X inline:****|2^20;inline:**\r\n",
            ),
            ("INFO", "l: 10\r\n\r\nSignal=4\r\n", "l: 10\r\n\r\n********\r\n"),
            (
                "INVITE",
                "x\r\nresponse = \"ab\"\r\nAuthorization: Bearer t\r\n\r\nk=a:b",
                "x\r\nresponse =*\"**\"\r\nAuthorization: Bearer *\r\n\r\nk=***",
            ),
            ("NOTIFY", "x\r\nc: audio/DTMF\r\n\r\n4", "x\r\nc: audio/DTMF\r\n\r\n*"),
            ("INFO", "l: 1\n\n4", "l: 1\n\n*"),
            ("INFO", "l: 0\r\n", "l: 0\r\n"),
        ] {
            let mut bytes = text.as_bytes().to_vec();
            mask(&mut bytes, method);
            assert_eq!(String::from_utf8(bytes).unwrap(), masked);
        }
    }
}
