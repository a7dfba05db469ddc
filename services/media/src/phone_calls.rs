//! Calls that agents' phones make, and whom they mean.
//!
//! An INVITE comes from an agent's phone when From names the agent and the phone is registered at the INVITE's address.
//! The phone has to give its password, so that no stranger calls at the operator's cost.

use std::sync::{Arc, PoisonError};

use tracing::info;
use trunkline_domain::facts::Agent;
use trunkline_domain::media::Target;
use trunkline_domain::vocabulary::{ContactId, Timestamp};

use crate::letter::Letter;
use crate::node::Node;
use crate::numbers;
use crate::registrar;
use crate::sip::dialog::Dialog;
use crate::sip::fields::{NameAddr, Uri, unescape};
use crate::sip::message::Message;
use crate::sip::stack::{Peer, ServerTransaction};

/// The agent whose phone sent a call. `None` for a caller's call through a trunk.
pub(crate) fn caller(node: &Node, invite: &Message, source: &Peer, now: Timestamp) -> Option<Agent> {
    let user = Uri::parse(&invite.from()?.uri)?.user;
    let agent = {
        let directory = node.directory.read().unwrap_or_else(PoisonError::into_inner);
        directory.agent_by_sip_user(&user, now).cloned()?
    };
    let contact = NameAddr::parse(invite.list("contact").first()?).and_then(|it| Uri::parse(&it.uri));
    let phones = node.phones.read().unwrap_or_else(PoisonError::into_inner);
    let same = |uri: &str| {
        let Some(phone) = Uri::parse(uri) else { return false };
        if let Some(received) = phone.param("received") {
            return received == source.address.to_string();
        }
        let port = phone.port.unwrap_or(5060);
        let sent = phone.host.parse() == Ok(source.address.ip()) && port == source.address.port();
        let told =
            contact.as_ref().is_some_and(|it| it.host == phone.host && it.port.unwrap_or(5060) == port);
        sent || told
    };
    phones.registered(&agent.agent_id, now).iter().any(|(_, phone)| same(&phone.contact_uri)).then_some(agent)
}

/// Takes a call from an agent's phone: it belongs to the contact that the agent has.
pub(crate) fn take(node: &Arc<Node>, transaction: ServerTransaction, agent: &Agent) {
    let ServerTransaction { request, arrived_at, responder, .. } = &transaction;
    if let Err(answer) = registrar::authenticate(node, request, &agent.sip_user, *arrived_at) {
        return responder.respond(answer);
    }
    let refuse = |status| responder.respond(Message::response(request, status, "trunkline"));
    let contact_id: Option<ContactId> = {
        let phones = node.phones.read().unwrap_or_else(PoisonError::into_inner);
        phones.contact_of(&agent.agent_id).cloned()
    };
    let Some(contact) = contact_id.and_then(|contact_id| node.contact(&contact_id)) else {
        info!(agent_id = %agent.agent_id, "refused a call of an agent's phone: the agent has no caller on this node");
        return refuse(403);
    };
    let target = request.uri().and_then(|uri| target_of(node, uri, *arrived_at));
    let Some(target) = target else { return refuse(404) };
    responder.respond(Message::response(request, 100, ""));
    // A full inbox drops the transaction, and the call is answered 500.
    drop(contact.try_send(Letter::PhoneCalls { transaction, agent_id: agent.agent_id.clone(), target }));
}

/// Whom a URI means that an agent's phone calls: a colleague by the name of the phone, a queue by one of its numbers, or
/// a number outside.
pub(crate) fn target_of(node: &Node, uri: &str, at: Timestamp) -> Option<Target> {
    let user = Uri::parse(uri)?.user;
    let directory = node.directory.read().unwrap_or_else(PoisonError::into_inner);
    if let Some(agent) = directory.agent_by_sip_user(&user, at) {
        return Some(Target::Agent(agent.agent_id.clone()));
    }
    let number = numbers::typed(&directory, &user, at)?;
    let flow = directory.number(&number, at).and_then(|it| directory.flow(&it.flow_id, at));
    Some(flow.map_or_else(|| Target::Number(number), |flow| Target::Queue(flow.queue_id.clone())))
}

/// The dialog that a `Replaces` names (RFC 3891 §3).
pub(crate) struct Replaced {
    call_id: String,
    tags: [String; 2],
}

impl Replaced {
    pub fn names(&self, dialog: &Dialog) -> bool {
        let tags = [&dialog.local_tag, &dialog.remote_tag];
        dialog.call_id == self.call_id && tags.iter().all(|tag| self.tags.contains(*tag))
    }
}

/// The `Replaces` header in the URI of a Refer-To.
pub(crate) fn replaced(uri: &str) -> Option<Replaced> {
    let (_, headers) = uri.split_once('?')?;
    let value = headers.split('&').find_map(|header| {
        let (name, value) = header.split_once('=')?;
        name.eq_ignore_ascii_case("replaces").then_some(value)
    })?;
    let value = unescape(value);
    let call_id = value.split(';').next()?.to_owned();
    let tag = |name: &str| {
        value.split(';').find_map(|part| part.trim().strip_prefix(name)?.strip_prefix('=').map(str::to_owned))
    };
    Some(Replaced { call_id, tags: [tag("to-tag")?, tag("from-tag")?] })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_replaced_call_is_read_out_of_a_refer_to() {
        let it = replaced("sip:1002@h?Replaces=a%40b%3Bto-tag%3Dt1%3Bfrom-tag%3Df1&x=y").unwrap();
        assert_eq!((it.call_id.as_str(), it.tags), ("a@b", ["t1".to_owned(), "f1".to_owned()]));
        for uri in ["sip:1002@h", "sip:1002@h?x=y", "sip:1002@h?Replaces=a"] {
            assert!(replaced(uri).is_none(), "{uri}");
        }
    }
}
