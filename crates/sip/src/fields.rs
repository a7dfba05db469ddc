//! Parts of header values: lists, parameters, addresses, URIs and Via.

/// Whether a text is a token (RFC 3261 §25.1).
pub fn is_token(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|b| b.is_ascii_alphanumeric() || b"-.!%*_+`'~".contains(&b))
}

/// Splits at `separator`, except inside quotes and angle brackets.
fn split_outside(text: &str, separator: u8) -> impl Iterator<Item = &str> {
    let mut rest = Some(text);
    std::iter::from_fn(move || {
        let (text, mut quoted, mut depth, mut escaped) = (rest?, false, 0u32, false);
        let end = text.bytes().position(|byte| {
            match byte {
                _ if escaped => escaped = false,
                b'\\' if quoted => escaped = true,
                b'"' => quoted = !quoted,
                b'<' if !quoted => depth += 1,
                b'>' if !quoted => depth = depth.saturating_sub(1),
                _ => return byte == separator && !quoted && depth == 0,
            }
            false
        });
        rest = end.map(|end| &text[end + 1..]);
        Some(&text[..end.unwrap_or(text.len())])
    })
}

/// The elements of a comma-separated value.
pub fn split_list(value: &str) -> Vec<String> {
    split_outside(value, b',').map(|part| part.trim().to_owned()).filter(|part| !part.is_empty()).collect()
}

/// A parameter of the header, without quotes; empty when it has no value. Parameters inside angle brackets belong to
/// the URI.
pub fn param(value: &str, name: &str) -> Option<String> {
    split_outside(value, b';').skip(1).find_map(|part| {
        let (key, val) = part.split_once('=').unwrap_or((part, ""));
        key.trim().eq_ignore_ascii_case(name).then(|| val.trim().trim_matches('"').to_owned())
    })
}

/// A header value without the white space that RFC 3261 §25.1 allows around `;`, `=`, `/` and `:`. Quoted strings and URIs in
/// angle brackets stay as they are.
pub fn without_optional_space(value: &str) -> String {
    let separator = |c: char| matches!(c, ';' | '=' | '/' | ':');
    let (mut out, mut quoted, mut escaped, mut in_uri) =
        (String::with_capacity(value.len()), false, false, false);
    let mut space = false;
    for c in value.chars() {
        if !quoted && !in_uri && matches!(c, ' ' | '\t') {
            space = true;
            continue;
        }
        if std::mem::take(&mut space) && !separator(c) && !out.ends_with(separator) {
            out.push(' ');
        }
        match c {
            _ if escaped => escaped = false,
            '\\' if quoted => escaped = true,
            '"' if !in_uri => quoted = !quoted,
            '<' | '>' if !quoted => in_uri = c == '<',
            _ => {}
        }
        out.push(c);
    }
    out
}

/// An address with its header parameters (`name-addr` or `addr-spec`).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NameAddr {
    /// The display name, without quotes.
    pub display: String,
    /// The URI as written.
    pub uri: String,
    /// The header parameters, with the leading `;`.
    pub params: String,
}

impl NameAddr {
    /// Reads `"Anna" <sip:anna@x>;tag=1` or `sip:anna@x;tag=1`.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        let open = split_outside_open(text);
        if let Some(open) = open {
            let close = open + text[open..].find('>')?;
            let display = text[..open].trim().trim_matches('"').to_owned();
            let params = text[close + 1..].trim().to_owned();
            return Some(Self { display, uri: text[open + 1..close].to_owned(), params });
        }
        // Without angle brackets, every parameter belongs to the header (RFC 3261 §20.10).
        let (uri, params) = text.find(';').map_or((text, ""), |at| text.split_at(at));
        (!uri.is_empty()).then(|| Self {
            display: String::new(),
            uri: uri.trim().to_owned(),
            params: params.to_owned(),
        })
    }

    pub fn param(&self, name: &str) -> Option<String> {
        param(&self.params, name)
    }
}

fn split_outside_open(text: &str) -> Option<usize> {
    let (mut quoted, mut escaped) = (false, false);
    text.char_indices().find_map(|(at, c)| {
        match c {
            _ if escaped => escaped = false,
            '\\' if quoted => escaped = true,
            '"' => quoted = !quoted,
            '<' if !quoted => return Some(at),
            _ => {}
        }
        None
    })
}

/// A SIP or TEL URI, with the parts that media uses.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Uri {
    /// `sip`, `sips` or `tel`, in lower case.
    pub scheme: String,
    /// The user part, unescaped and without a password. For a TEL URI, the number.
    pub user: String,
    /// The host. An IPv6 address has no brackets. Empty for TEL.
    pub host: String,
    pub port: Option<u16>,
    /// The URI's parameters as written, such as `transport=tcp`.
    pub params: String,
}

impl Uri {
    /// Reads a URI. `None` when the scheme is unknown or the host is not valid.
    pub fn parse(text: &str) -> Option<Self> {
        let (scheme, rest) = text.split_once(':')?;
        let scheme = scheme.to_ascii_lowercase();
        if scheme == "tel" {
            let (user, params) = rest.split_once(';').unwrap_or((rest, ""));
            return Some(Self {
                scheme,
                user: unescape(user),
                host: String::new(),
                port: None,
                params: params.into(),
            });
        }
        if scheme != "sip" && scheme != "sips" {
            return None;
        }
        // A user part may contain `?` and `;` (RFC 4475 §3.1.1.2), and only the user part is followed by `@`.
        let (user, host) = rest.split_once('@').unwrap_or(("", rest));
        let host = host.split_once('?').map_or(host, |(before, _)| before);
        let (host, params) = host.split_once(';').unwrap_or((host, ""));
        let (host, port) = match host.strip_prefix('[') {
            Some(v6) => {
                let (host, port) = v6.split_once(']')?;
                (host, port.strip_prefix(':'))
            }
            None => host.split_once(':').map_or((host, None), |(host, port)| (host, Some(port))),
        };
        let port = port.map(str::parse).transpose().ok()?;
        let user = user.split_once(':').map_or(user, |(user, _)| user);
        if host.is_empty() {
            return None;
        }
        Some(Self { scheme, user: unescape(user), host: host.to_owned(), port, params: params.to_owned() })
    }

    pub fn param(&self, name: &str) -> Option<String> {
        param(&format!(";{}", self.params), name)
    }
}

/// Decodes `%` escapes (RFC 3261 §19.1.2).
pub fn unescape(text: &str) -> String {
    let bytes = text.as_bytes();
    let mut out = Vec::with_capacity(bytes.len());
    let mut at = 0;
    while at < bytes.len() {
        let hex = (bytes[at] == b'%').then(|| text.get(at + 1..at + 3)).flatten();
        match hex.and_then(|hex| u8::from_str_radix(hex, 16).ok()) {
            Some(byte) => {
                out.push(byte);
                at += 3;
            }
            None => {
                out.push(bytes[at]);
                at += 1;
            }
        }
    }
    String::from_utf8_lossy(&out).into_owned()
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Via {
    /// `UDP` or `TCP`, in upper case.
    pub transport: String,
    pub host: String,
    pub port: Option<u16>,
    /// The whole value.
    pub text: String,
}

impl Via {
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = split_outside(text, b';');
        let head = parts.next()?;
        if parts.any(|part| part.trim().is_empty()) {
            return None;
        }
        let mut slashes = head.splitn(3, '/');
        let (name, version) = (slashes.next()?.trim(), slashes.next()?.trim());
        if !name.eq_ignore_ascii_case("SIP") || version != "2.0" {
            return None;
        }
        let mut words = slashes.next()?.trim().splitn(2, [' ', '\t']);
        let transport = words.next()?.trim().to_ascii_uppercase();
        let by: String = words.next()?.chars().filter(|c| !c.is_whitespace()).collect();
        let uri = Uri::parse(&format!("sip:{by}"))?;
        Some(Self { transport, host: uri.host, port: uri.port, text: text.to_owned() })
    }

    pub fn param(&self, name: &str) -> Option<String> {
        param(&self.text, name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parameters_belong_to_the_header_or_to_the_uri() {
        let value = r#""a;tag=no <x>, \"" <sip:a@b;tag=uri>;x;tag=yes"#;
        assert_eq!(param(value, "tag").as_deref(), Some("yes"));
        assert_eq!(param(value, "x").as_deref(), Some(""));
        assert_eq!(param(value, "y"), None);
        let addr = NameAddr::parse(value).unwrap();
        assert_eq!(addr.uri, "sip:a@b;tag=uri");
        assert_eq!(split_list("<sip:a,b@c>, \"x,y\" <sip:d>,,e").len(), 3);
    }

    #[test]
    fn optional_white_space_is_removed_outside_quotes_and_uris() {
        for (value, expected) in [
            (r#""a ; b = \" /"  <sip:a@b;x=1> ;  tag = 7"#, r#""a ; b = \" /" <sip:a@b;x=1>;tag=7"#),
            (
                "SIP / 2.0 /\tUDP  host : 5060 ; branch = z , SIP/2.0/TCP b",
                "SIP/2.0/UDP host:5060;branch=z , SIP/2.0/TCP b",
            ),
            ("Anna  Berg <sip:a@b>", "Anna Berg <sip:a@b>"),
        ] {
            assert_eq!(without_optional_space(value), expected);
        }
    }

    #[test]
    fn uris_and_vias_are_taken_apart() {
        let uri = Uri::parse("sip:%2b4930:secret@[::1]:5070;transport=TCP?h=1").unwrap();
        assert_eq!((uri.user.as_str(), uri.host.as_str(), uri.port), ("+4930", "::1", Some(5070)));
        assert_eq!(uri.param("transport").as_deref(), Some("TCP"));
        assert_eq!(Uri::parse("tel:+4930;phone-context=x").unwrap().user, "+4930");
        for bad in ["", "sip", "http://x", "sip:", "sip:a@", "sip:a@b:70000", "sip:a@[::1"] {
            assert_eq!(Uri::parse(bad), None, "{bad}");
        }
        let via = Via::parse("SIP / 2.0 / udp  host : 5061 ;branch=z9hG4bK1;rport").unwrap();
        assert_eq!((via.transport.as_str(), via.host.as_str(), via.port), ("UDP", "host", Some(5061)));
        assert_eq!(via.param("rport").as_deref(), Some(""));
    }
}
