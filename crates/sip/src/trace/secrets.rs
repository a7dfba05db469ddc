//! Overwrites what a trace must not show. Lengths stay, so Content-Length is still right.

/// `method` is that of the message's CSeq.
pub(super) fn mask(message: &mut [u8], method: &str) {
    // A digest allows guessing the password offline.
    mask_after(message, b"response=", |byte| matches!(byte, b',' | b'\r' | b'\n'));
    // An SRTP key (RFC 4568 §9.2).
    mask_after(message, b"inline:", |byte| byte == b'|' || byte.is_ascii_whitespace());
    // DTMF digits may be those of a card.
    if matches!(method, "INFO" | "MESSAGE") {
        let blank_line = message.windows(3).position(|it| it == b"\n\r\n" || it.starts_with(b"\n\n"));
        let body = &mut message[blank_line.unwrap_or(0)..];
        body.iter_mut()
            .filter(|it| blank_line.is_some() && !it.is_ascii_whitespace())
            .for_each(|it| *it = b'*');
    }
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
            ("INFO", "l: 1\n\n4", "l: 1\n\n*"),
            ("INFO", "l: 0\r\n", "l: 0\r\n"),
        ] {
            let mut bytes = text.as_bytes().to_vec();
            mask(&mut bytes, method);
            assert_eq!(String::from_utf8(bytes).unwrap(), masked);
        }
    }
}
