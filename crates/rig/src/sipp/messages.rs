//! Parses sipp's logs.

use std::collections::BTreeMap;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message {
    /// Unix time, in µs.
    pub at_us: i64,
    /// Sent by this sipp, or received.
    pub sent: bool,
    pub call_id: String,
    pub method: String,
    /// The status, for a response.
    pub status: Option<u16>,
}

/// Reads sipp's timeline (`-trace_shortmsg`): date, time, Unix time, S or R, Call-ID, CSeq, first line; by tabs.
pub fn timeline(text: &str) -> Vec<Message> {
    text.lines().filter_map(message).collect()
}

fn message(line: &str) -> Option<Message> {
    let mut fields = line.split('\t').skip(2);
    let (seconds, micros) = fields.next()?.split_once('.')?;
    let at_us = seconds.parse::<i64>().ok()? * 1_000_000 + micros.parse::<i64>().ok()?;
    let sent = fields.next()? == "S";
    let call_id = fields.next()?.to_owned();
    let method = fields.next()?.split_whitespace().last()?.to_owned();
    let first = fields.next()?;
    let status = first.strip_prefix("SIP/2.0 ").and_then(|rest| rest.get(..3)?.parse().ok());
    Some(Message { at_us, sent, call_id, method, status })
}

/// The callers in sipp's message log (`-trace_msg`): the user part of From of every INVITE, by Call-ID.
pub fn callers(text: &str) -> BTreeMap<String, String> {
    let mut callers = BTreeMap::new();
    let (mut in_invite, mut from, mut call_id) = (false, None, None);
    for line in text.lines() {
        if line.starts_with("----") {
            (in_invite, from, call_id) = (false, None, None);
        } else if line.starts_with("INVITE ") {
            in_invite = true;
        } else if let Some((name, value)) = line.split_once(':').filter(|_| in_invite) {
            match name.to_ascii_lowercase().as_str() {
                "from" | "f" => {
                    from = value.split_once("sip:").and_then(|(_, rest)| rest.split(['@', '>']).next())
                }
                "call-id" | "i" => call_id = Some(value.trim()),
                _ => {}
            }
            if let (Some(user), Some(id)) = (from, call_id) {
                callers.insert(id.to_owned(), user.to_owned());
                in_invite = false;
            }
        }
    }
    callers
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timeline_is_read_and_broken_lines_are_not() {
        let text = "2026-11-22\t06:46:31.005354\t1795329991.005354\tS\t1-1@a\tCSeq:1 INVITE\tINVITE sip:4930@a SIP/2.0\n\
                    2026-11-22\t06:46:31.713885\t1795329991.713885\tR\t1-1@a\tCSeq:1 INVITE\tSIP/2.0 200 OK\n\
                    2026-11-22\t06:46:31.7\tcut\n";
        let message = |at_us, sent, status| Message {
            at_us,
            sent,
            call_id: "1-1@a".to_owned(),
            method: "INVITE".to_owned(),
            status,
        };
        let expected =
            [message(1_795_329_991_005_354, true, None), message(1_795_329_991_713_885, false, Some(200))];
        assert_eq!(timeline(text), expected);
    }

    #[test]
    fn callers_are_found_in_invites_alone() {
        let text = "----------------------------------------------- 2026-11-22\nUDP message received [9] bytes :\n\n\
                    INVITE sip:1001@a SIP/2.0\nFrom: \"x\" <sip:+4917@b>;tag=1\nCall-ID: 1-1@a\n\n\
                    ----------------------------------------------- 2026-11-22\nUDP message sent (9 bytes):\n\n\
                    BYE sip:x SIP/2.0\nFrom: <sip:1001@b>;tag=1\nCall-ID: 1-2@a\n\n\
                    ----------------------------------------------- 2026-11-22\nUDP message received [9] bytes :\n\n\
                    INVITE sip:1001@a SIP/2.0\ni: 1-3@a\nf: sip:anonymous@b;tag=1\n";
        let expected = [("1-1@a", "+4917"), ("1-3@a", "anonymous")];
        let expected = expected.map(|(id, user)| (id.to_owned(), user.to_owned()));
        assert_eq!(callers(text), expected.into());
    }
}
