//! Finds calls and their messages among the entries of a trace.

use std::collections::BTreeMap;
use std::sync::Arc;

use trunkline_media_api::v1::{GetSipTraceResponse, SipCall, TracedSipMessage};

use super::{Entry, Event};
use crate::fields::{NameAddr, Uri};
use crate::message::{Message, Method};
use crate::peer::Peer;
use crate::privacy::{SUFFIX_LEN, is_number, without_separators};

const CALL_COUNT_MAX: usize = 50;
/// Half of what a gRPC response may have.
const TRACE_LEN_MAX: usize = 2 << 20;

fn parse(entry: &Entry) -> Option<Message> {
    let Event::Message { content, .. } = &entry.event else { return None };
    Message::parse(content).map_or_else(|malformed| malformed.request, Some)
}

fn user(uri: &str) -> String {
    Uri::parse(uri).map(|it| it.user).unwrap_or_default()
}

/// Whether a call's first message names a number or a SIP user.
fn names(first: &Message, text: &str) -> bool {
    let digits = without_separators(&text.replace(['+', ' '], ""));
    let suffix = is_number(&digits).then(|| &digits[digits.len().saturating_sub(SUFFIX_LEN)..]);
    let fields = ["from", "to", "p-asserted-identity", "remote-party-id", "p-called-party-id"];
    let values = fields.into_iter().flat_map(|name| first.list(name));
    let uris = values.filter_map(|it| Some(NameAddr::parse(&it)?.uri));
    let mut users = uris.chain(first.uri().map(str::to_owned)).map(|it| user(&it));
    users.any(|user| user == text || suffix.is_some_and(|it| without_separators(&user).contains(it)))
}

/// `entries` are those of one Call-ID.
fn summary(entries: &[&Entry]) -> SipCall {
    let messages: Vec<Message> = entries.iter().filter_map(|it| parse(it)).collect();
    let of_invites = messages.iter().filter(|it| it.cseq().is_some_and(|cseq| cseq.method == Method::Invite));
    let finals: Vec<u16> = of_invites.filter_map(Message::status).filter(|it| *it >= 200).collect();
    let contact_id = entries.iter().rev().find_map(|it| match &it.event {
        Event::Leg(contact_id) => Some(contact_id.to_string()),
        Event::Message { .. } => None,
    });
    SipCall {
        call_id: entries[0].call_id.to_string(),
        contact_id: contact_id.unwrap_or_default(),
        began_at_ms: entries[0].at.0,
        caller: messages.first().and_then(Message::from).map(|it| user(&it.uri)).unwrap_or_default(),
        callee: messages.iter().find_map(Message::uri).map(user).unwrap_or_default(),
        sip_status: finals.iter().find(|it| **it < 300).or(finals.last()).map_or(0, |it| u32::from(*it)),
    }
}

/// The newest calls that have `text` as their contact, Call-ID, number or user, oldest first.
pub(super) fn find(entries: &[Arc<Entry>], text: &str) -> Vec<SipCall> {
    let (mut indexes, mut calls) = (BTreeMap::<&str, usize>::new(), Vec::<Vec<&Entry>>::new());
    for entry in entries {
        let index = *indexes.entry(&entry.call_id).or_insert(calls.len());
        calls.resize_with(indexes.len(), Vec::new);
        calls[index].push(entry);
    }
    let matches = |call: &&Vec<&Entry>| {
        text.is_empty()
            || *call[0].call_id == *text
            || call.iter().any(|it| matches!(&it.event, Event::Leg(id) if id.as_str() == text))
            || call.iter().find_map(|it| parse(it)).is_some_and(|first| names(&first, text))
    };
    let mut found: Vec<_> =
        calls.iter().rev().filter(matches).take(CALL_COUNT_MAX).map(|it| summary(it)).collect();
    found.reverse();
    found
}

pub(super) fn messages(entries: &[Arc<Entry>], call_ids: &[String]) -> GetSipTraceResponse {
    let (mut trace, mut len) = (GetSipTraceResponse::default(), 0);
    let mut peers: BTreeMap<&str, &Peer> = BTreeMap::new();
    for entry in entries.iter().filter(|entry| call_ids.iter().any(|it| **it == *entry.call_id)) {
        let Event::Message { sent, peer, content } = &entry.event else { continue };
        len += entry.len();
        if len > TRACE_LEN_MAX {
            trace.truncated = true;
            break;
        }
        peers.extend(peer.as_ref().map(|it| (&*entry.call_id, it)));
        let peer = peers.get(&*entry.call_id).map(|it| format!("{} {}", it.transport.name(), it.address));
        trace.messages.push(TracedSipMessage {
            passed_at_ms: entry.at.0,
            sent: *sent,
            peer: peer.unwrap_or_default(),
            content: content.to_vec().into(),
        });
    }
    trace
}
