//! Walks the DER of an X.509 certificate, for the few fields that rustls does not expose.

pub const SEQUENCE: u8 = 0x30;

/// The fields of a certificate's TBSCertificate (RFC 5280 §4.1).
pub fn tbs_fields(certificate: &[u8]) -> impl Iterator<Item = (u8, &[u8])> {
    contents(certificate).flat_map(contents).take(1).flat_map(elements)
}

/// The content of each DER element in a row.
pub fn contents(der: &[u8]) -> impl Iterator<Item = &[u8]> {
    elements(der).map(|(_, content)| content)
}

/// The tag and the content of each DER element in a row.
pub fn elements(mut der: &[u8]) -> impl Iterator<Item = (u8, &[u8])> {
    std::iter::from_fn(move || {
        let (len, rest) = match der {
            [_, 0x82, high, low, rest @ ..] => (usize::from(u16::from_be_bytes([*high, *low])), rest),
            [_, 0x81, len, rest @ ..] | [_, len @ 0..=0x7f, rest @ ..] => (usize::from(*len), rest),
            _ => return None,
        };
        let (tag, (content, rest)) = (der[0], rest.split_at_checked(len)?);
        der = rest;
        Some((tag, content))
    })
}
