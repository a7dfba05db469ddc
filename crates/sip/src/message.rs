//! A SIP message: start line, headers in order, and body (RFC 3261 §7).
//!
//! The reader accepts what the RFC asks it to accept: folded lines, short header names, any letter case, extra white
//! space, and bytes that are not UTF-8. Text that is not a valid message becomes [`Malformed`], with the parts that
//! could be read, so that it can be answered. An unknown method or header is a value, not an error.

use std::fmt::Write as _;

use super::fields::{self, NameAddr};

/// The longest message that media reads, in bytes.
pub const MESSAGE_LEN_MAX: usize = 65_000;

/// The reason phrase of the 503 that the stack makes for a request that it could not send.
pub(super) const NOT_SENT: &str = "Request Not Sent";

const HEADER_COUNT_MAX: usize = 256;

/// The sizes that a message's buffers begin with, so that most never grow.
const USUAL_HEADER_COUNT: usize = 12;
const USUAL_HEAD_LEN: usize = 768;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Method {
    Invite,
    Ack,
    Bye,
    Cancel,
    Options,
    Register,
    Info,
    Update,
    Prack,
    Subscribe,
    Notify,
    Refer,
    Message,
    Publish,
    Other(String),
}

impl Method {
    const NAMED: [(&'static str, Method); 14] = [
        ("INVITE", Method::Invite),
        ("ACK", Method::Ack),
        ("BYE", Method::Bye),
        ("CANCEL", Method::Cancel),
        ("OPTIONS", Method::Options),
        ("REGISTER", Method::Register),
        ("INFO", Method::Info),
        ("UPDATE", Method::Update),
        ("PRACK", Method::Prack),
        ("SUBSCRIBE", Method::Subscribe),
        ("NOTIFY", Method::Notify),
        ("REFER", Method::Refer),
        ("MESSAGE", Method::Message),
        ("PUBLISH", Method::Publish),
    ];

    /// The method with this name. Names are case-sensitive (RFC 3261 §7.1).
    pub fn parse(text: &str) -> Self {
        let named = Self::NAMED.iter().find(|(name, _)| *name == text);
        named.map_or_else(|| Method::Other(text.to_owned()), |(_, method)| method.clone())
    }

    pub fn as_str(&self) -> &str {
        match self {
            Method::Other(name) => name,
            known => Self::NAMED.iter().find(|(_, method)| method == known).map_or("", |(name, _)| name),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CSeq {
    /// At most 2^31-1 (RFC 3261 §8.1.1.5).
    pub number: u32,
    pub method: Method,
}

impl CSeq {
    /// Reads `1 INVITE`.
    pub fn parse(text: &str) -> Option<Self> {
        let mut words = text.split_ascii_whitespace();
        let number = words.next()?.parse().ok().filter(|number| *number <= i32::MAX as u32)?;
        let method = words.next().filter(|method| fields::is_token(method))?;
        words.next().is_none().then(|| Self { number, method: Method::parse(method) })
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Start {
    Request {
        method: Method,
        /// The Request-URI, as written.
        uri: String,
    },
    Response {
        /// 100 to 699.
        status: u16,
        /// The reason phrase, as written.
        reason: String,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message {
    pub start: Start,
    /// The headers in order. Short names are written out, and folded lines are joined.
    pub headers: Vec<(String, String)>,
    /// The body, cut at Content-Length.
    pub body: Vec<u8>,
}

#[derive(Debug)]
pub struct Malformed {
    pub reason: &'static str,
    pub status: u16,
    /// The parts of a request that could be read. `None` when it was no request.
    pub request: Option<Message>,
}

impl Message {
    pub fn request(method: Method, uri: impl Into<String>) -> Self {
        Self { start: Start::Request { method, uri: uri.into() }, headers: Vec::new(), body: Vec::new() }
    }

    /// A response to `request` (RFC 3261 §8.2.6), with its Via, From, To, Call-ID and CSeq. `to_tag` is added when To
    /// has no tag.
    pub fn response(request: &Message, status: u16, to_tag: &str) -> Self {
        let start = Start::Response { status, reason: reason_phrase(status).to_owned() };
        let mut response = Self { start, headers: Vec::new(), body: Vec::new() };
        for (name, value) in &request.headers {
            let copied =
                ["via", "from", "to", "call-id", "cseq"].iter().any(|c| name.eq_ignore_ascii_case(c))
                    || (name.eq_ignore_ascii_case("record-route") && (101..300).contains(&status));
            if copied {
                let mut value = value.clone();
                if name.eq_ignore_ascii_case("to") && status > 100 && fields::param(&value, "tag").is_none() {
                    let _ = write!(value, ";tag={to_tag}");
                }
                response.headers.push((name.clone(), value));
            }
        }
        response
    }

    /// Reads one message from a whole datagram or frame.
    pub fn parse(raw: &[u8]) -> Result<Self, Malformed> {
        let raw = &raw[raw.iter().take_while(|byte| matches!(byte, b'\r' | b'\n')).count()..];
        let (head, rest) = split_head(raw);
        let mut lines =
            head.split(|byte| *byte == b'\n').map(|line| line.strip_suffix(b"\r").unwrap_or(line));
        let first = String::from_utf8_lossy(lines.next().unwrap_or_default()).into_owned();
        let (start, wrong) = parse_start(&first)?;
        let mut message = Self { start, headers: Vec::with_capacity(USUAL_HEADER_COUNT), body: Vec::new() };
        let mut problem = wrong;
        for line in lines.take_while(|line| !line.is_empty()) {
            if let (Some(b' ' | b'\t'), Some((_, value))) = (line.first(), message.headers.last_mut()) {
                value.push(' ');
                value.push_str(String::from_utf8_lossy(line).trim());
                continue;
            }
            let line = String::from_utf8_lossy(line);
            match line.split_once(':') {
                Some((name, value)) if fields::is_token(name.trim()) => {
                    if message.headers.len() == HEADER_COUNT_MAX {
                        problem = problem.or(Some((400, "Too Many Headers")));
                        break;
                    }
                    message.headers.push((expand(name.trim()).to_owned(), clean(value)));
                }
                _ => problem = problem.or(Some((400, "Bad Header Line"))),
            }
        }
        match (problem.or_else(|| message.cut_body(rest)), &message.start) {
            (None, _) => Ok(message),
            (Some((status, reason)), Start::Request { .. }) => {
                Err(Malformed { reason, status, request: Some(message) })
            }
            (Some((status, reason)), Start::Response { .. }) => {
                Err(Malformed { reason, status, request: None })
            }
        }
    }

    /// Cuts the body at Content-Length. Without that header, the body is all of `rest` (RFC 3261 §18.3).
    fn cut_body(&mut self, rest: &[u8]) -> Option<(u16, &'static str)> {
        let lengths: Vec<&str> = self.values("content-length").collect();
        let length = match lengths[..] {
            [] => rest.len(),
            [one] => match one.parse::<usize>() {
                Ok(length) => length,
                Err(_) => return Some((400, "Bad Content-Length")),
            },
            _ => return Some((400, "More Than One Content-Length")),
        };
        match rest.get(..length) {
            Some(body) => {
                self.body = body.to_vec();
                None
            }
            None => Some((400, "Body Shorter Than Content-Length")),
        }
    }

    /// Reduces a multipart body to its session description (RFC 5621 §3.1). Media has no use for the other parts.
    pub fn unpack(&mut self) {
        let kind = self.value("content-type").unwrap_or_default().to_owned();
        if !kind.to_ascii_lowercase().starts_with("multipart/") {
            return;
        }
        let Some(boundary) = fields::param(&kind, "boundary").filter(|it| !it.is_empty()) else { return };
        let text = String::from_utf8_lossy(&self.body).into_owned();
        let between = format!("--{boundary}");
        let parts = text.split(&between).map(|part| part.trim_start_matches("\r\n"));
        let found = parts.filter_map(|part| part.split_once("\r\n\r\n")).find_map(|(head, body)| {
            let described = head.to_ascii_lowercase().contains("application/sdp");
            described.then(|| format!("{}\r\n", body.trim_end_matches("\r\n")))
        });
        let Some(found) = found else { return };
        self.body = found.into_bytes();
        for (name, value) in &mut self.headers {
            if name.eq_ignore_ascii_case("content-type") {
                "application/sdp".clone_into(value);
            }
        }
    }

    pub fn method(&self) -> Option<&Method> {
        match &self.start {
            Start::Request { method, .. } => Some(method),
            Start::Response { .. } => None,
        }
    }

    pub fn status(&self) -> Option<u16> {
        match self.start {
            Start::Response { status, .. } => Some(status),
            Start::Request { .. } => None,
        }
    }

    /// Whether the stack made this response itself, because the request could not be sent or got no response.
    pub fn is_local_failure(&self) -> bool {
        // Inside a dialog the missing To tag cannot tell, so a request that was not sent has a reason phrase of its own.
        matches!(&self.start, Start::Response { status: 408 | 503, reason } if reason == NOT_SENT || self.to_tag().is_none())
    }

    pub fn uri(&self) -> Option<&str> {
        match &self.start {
            Start::Request { uri, .. } => Some(uri),
            Start::Response { .. } => None,
        }
    }

    pub fn values<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        self.headers
            .iter()
            .filter(move |(n, _)| n.eq_ignore_ascii_case(name))
            .map(|(_, value)| value.as_str())
    }

    pub fn value(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(n, _)| n.eq_ignore_ascii_case(name)).map(|(_, value)| value.as_str())
    }

    /// All elements of a list header such as `Route`, `Contact`, `Via` or `Require`.
    pub fn list(&self, name: &str) -> Vec<String> {
        self.values(name).flat_map(fields::split_list).collect()
    }

    pub fn push(&mut self, name: &str, value: impl Into<String>) {
        self.headers.push((name.to_owned(), value.into()));
    }

    /// Changes the value of a header that is there.
    pub fn set(&mut self, name: &str, value: impl Into<String>) {
        if let Some((_, old)) = self.headers.iter_mut().find(|(it, _)| it.eq_ignore_ascii_case(name)) {
            *old = value.into();
        }
    }

    #[must_use]
    pub fn with(mut self, name: &str, value: impl Into<String>) -> Self {
        self.push(name, value);
        self
    }

    #[must_use]
    pub fn with_body(mut self, content_type: &str, body: impl Into<Vec<u8>>) -> Self {
        self.push("Content-Type", content_type);
        self.body = body.into();
        self
    }

    /// The Call-ID. Empty when there is none.
    pub fn call_id(&self) -> &str {
        self.value("call-id").unwrap_or_default()
    }

    pub fn cseq(&self) -> Option<CSeq> {
        CSeq::parse(self.value("cseq")?)
    }

    pub fn from(&self) -> Option<NameAddr> {
        NameAddr::parse(self.value("from")?)
    }

    pub fn to(&self) -> Option<NameAddr> {
        NameAddr::parse(self.value("to")?)
    }

    pub fn from_tag(&self) -> Option<String> {
        fields::param(self.value("from")?, "tag")
    }

    pub fn to_tag(&self) -> Option<String> {
        fields::param(self.value("to")?, "tag")
    }

    /// The bytes to send, with Content-Length.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut head = String::with_capacity(USUAL_HEAD_LEN + self.body.len());
        let _ = match &self.start {
            Start::Request { method, uri } => write!(head, "{} {uri} SIP/2.0\r\n", method.as_str()),
            Start::Response { status, reason } => write!(head, "SIP/2.0 {status} {reason}\r\n"),
        };
        for (name, value) in &self.headers {
            if !name.eq_ignore_ascii_case("content-length") {
                head.extend([name.as_str(), ": ", value.as_str(), "\r\n"]);
            }
        }
        let _ = write!(head, "Content-Length: {}\r\n\r\n", self.body.len());
        let mut bytes = head.into_bytes();
        bytes.extend_from_slice(&self.body);
        bytes
    }
}

fn split_head(raw: &[u8]) -> (&[u8], &[u8]) {
    match find(raw, b"\r\n\r\n") {
        Some(at) => (&raw[..at], &raw[at + 4..]),
        None => match find(raw, b"\n\n") {
            Some(at) => (&raw[..at], &raw[at + 2..]),
            None => (raw, &[]),
        },
    }
}

pub(super) fn find(hay: &[u8], needle: &[u8]) -> Option<usize> {
    hay.windows(needle.len()).position(|window| window == needle)
}

type Problem = Option<(u16, &'static str)>;

fn parse_start(line: &str) -> Result<(Start, Problem), Malformed> {
    let nothing = |reason| Malformed { reason, status: 400, request: None };
    if let Some(rest) = line.strip_prefix("SIP/2.0 ") {
        let (status, reason) = rest.split_once(' ').unwrap_or((rest, ""));
        return match status.parse() {
            Ok(status) if (100..700).contains(&status) => {
                Ok((Start::Response { status, reason: clean(reason) }, None))
            }
            _ => Err(nothing("Bad Status Line")),
        };
    }
    if line.to_ascii_uppercase().starts_with("SIP/") {
        return Err(nothing("Bad Status Line"));
    }
    let mut words = line.split_ascii_whitespace();
    let (Some(method), Some(version)) = (words.next(), line.split_ascii_whitespace().next_back()) else {
        return Err(nothing("Bad Request Line"));
    };
    if !fields::is_token(method) || !version.to_ascii_uppercase().starts_with("SIP/") {
        return Err(nothing("Bad Request Line"));
    }
    let uri: Vec<&str> = line[method.len()..line.len() - version.len()].split_ascii_whitespace().collect();
    let strict = uri.len() == 1 && line == format!("{method} {} {version}", uri[0]);
    let problem = if !version.eq_ignore_ascii_case("SIP/2.0") {
        Some((505, "Version Not Supported"))
    } else if !strict || uri[0].starts_with('<') {
        Some((400, "Bad Request Line"))
    } else {
        None
    };
    Ok((Start::Request { method: Method::parse(method), uri: uri.join(" ") }, problem))
}

/// Removes outer white space and replaces control characters, so that the value cannot end its line.
fn clean(value: &str) -> String {
    let value = value.trim();
    if value.bytes().all(|byte| matches!(byte, b' '..=b'~')) {
        return value.to_owned();
    }
    value.chars().map(|c| if c.is_control() && c != '\t' { ' ' } else { c }).collect()
}

fn expand(name: &str) -> &str {
    let known = [
        ("i", "Call-ID"),
        ("m", "Contact"),
        ("e", "Content-Encoding"),
        ("l", "Content-Length"),
        ("c", "Content-Type"),
        ("f", "From"),
        ("s", "Subject"),
        ("k", "Supported"),
        ("t", "To"),
        ("v", "Via"),
        ("x", "Session-Expires"),
        ("r", "Refer-To"),
    ];
    known.iter().find(|(compact, _)| name.eq_ignore_ascii_case(compact)).map_or(name, |(_, long)| long)
}

/// The reason phrase of a status (RFC 3261 §21).
pub fn reason_phrase(status: u16) -> &'static str {
    match status {
        100 => "Trying",
        180 => "Ringing",
        183 => "Session Progress",
        200 => "OK",
        302 => "Moved Temporarily",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Method Not Allowed",
        408 => "Request Timeout",
        415 => "Unsupported Media Type",
        416 => "Unsupported URI Scheme",
        420 => "Bad Extension",
        423 => "Interval Too Brief",
        480 => "Temporarily Unavailable",
        481 => "Call/Transaction Does Not Exist",
        482 => "Loop Detected",
        483 => "Too Many Hops",
        485 => "Ambiguous",
        486 => "Busy Here",
        487 => "Request Terminated",
        488 => "Not Acceptable Here",
        491 => "Request Pending",
        500 => "Server Internal Error",
        501 => "Not Implemented",
        503 => "Service Unavailable",
        505 => "Version Not Supported",
        513 => "Message Too Large",
        _ => match status / 100 {
            1 => "Progress",
            2 => "OK",
            3 => "Redirected",
            4 => "Request Failure",
            5 => "Server Failure",
            _ => "Global Failure",
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folded_compact_and_oddly_cased_headers_are_read_and_a_foreign_byte_hides_nothing() {
        let raw = b"\r\nINVITE sip:1@x SIP/2.0\r\nv:  SIP/2.0/UDP  a ;\r\n branch = z9hG4bK1\r\nSubject: caf\xe9\r\n\
            FROM: <sip:a@b>; tag = 7\r\nCALL-id: c\r\ncseq: 1 INVITE\r\nt: <sip:1@x>\r\nX-Odd: \r\nl: 3\r\n\r\nabcdef";
        let message = Message::parse(raw).unwrap();
        assert_eq!(message.value("Via"), Some("SIP/2.0/UDP  a ; branch = z9hG4bK1"));
        assert_eq!(message.from_tag().as_deref(), Some("7"));
        assert_eq!(message.call_id(), "c");
        assert_eq!(message.body, b"abc");
        let again = Message::parse(&message.to_bytes()).unwrap();
        assert_eq!(again.to_bytes(), message.to_bytes());
    }

    #[test]
    fn what_is_wrong_is_said_with_what_was_understood() {
        let cases: [(&str, u16); 6] = [
            ("OPTIONS sip:x SIP/7.0\r\nCall-ID: a\r\n\r\n", 505),
            ("OPTIONS sip:x  SIP/2.0\r\nCall-ID: a\r\n\r\n", 400),
            ("OPTIONS <sip:x> SIP/2.0\r\nCall-ID: a\r\n\r\n", 400),
            ("OPTIONS sip:x SIP/2.0\r\nCall-ID: a\r\nContent-Length: 9\r\n\r\nabc", 400),
            ("OPTIONS sip:x SIP/2.0\r\nCall-ID: a\r\nContent-Length: -1\r\n\r\n", 400),
            ("OPTIONS sip:x SIP/2.0\r\nCall-ID: a\r\nno colon here\r\n\r\n", 400),
        ];
        for (raw, status) in cases {
            let error = Message::parse(raw.as_bytes()).unwrap_err();
            assert_eq!(error.status, status, "{raw}");
            assert_eq!(error.request.unwrap().call_id(), "a", "{raw}");
        }
        for raw in ["", "\0\0\0\0", "GET / HTTP/1.1\r\nHost: x\r\n\r\n", "SIP/2.0 99 Low\r\n\r\n"] {
            assert!(Message::parse(raw.as_bytes()).unwrap_err().request.is_none(), "{raw}");
        }
    }

    #[test]
    fn of_a_body_with_several_parts_the_session_description_is_left() {
        let body = "--b\r\nContent-Type: application/isup\r\n\r\n\u{1}\r\n--b\r\nContent-Type: application/sdp\r\n\r\nv=0\r\n--b--\r\n";
        let raw = format!(
            "INVITE sip:1@x SIP/2.0\r\nContent-Type: multipart/mixed;boundary=\"b\"\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        );
        let mut message = Message::parse(raw.as_bytes()).unwrap();
        message.unpack();
        assert_eq!(
            (message.body.as_slice(), message.value("content-type")),
            (&b"v=0\r\n"[..], Some("application/sdp"))
        );
    }

    #[test]
    fn a_cseq_has_a_number_within_its_bound() {
        assert_eq!(CSeq::parse("4294967296 INVITE"), None);
        assert_eq!(CSeq::parse("0009  INVITE").map(|cseq| cseq.number), Some(9));
    }
}
