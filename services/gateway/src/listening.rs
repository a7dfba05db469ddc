//! Forwards the messages of a stream for as long as its client is authorised.

use std::time::Duration;

use http::HeaderMap;
use http::header::AUTHORIZATION;
use prost_reflect::DynamicMessage;
use tonic::{Status, Streaming};
use trunkline_runtime::keys::Caller;
use trunkline_runtime::session_token::PassKind;

use crate::Gateway;
use crate::visitor::Visitor;

/// How often a silent stream looks whether its client may still listen.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// The next item of a client's stream.
pub(crate) enum Heard {
    Message(DynamicMessage),
    /// The service ended the stream, or the gateway ends, or the client may hear something else than before: it asks again.
    End,
    /// The person signed out, or the key is void.
    SignedOut,
    Failed(Status),
}

/// Whether a client is still authorised for its stream.
enum Still {
    Yes,
    SignedOut,
    /// Role or companies of the person are others now.
    Changed,
}

/// The next message of a client's stream.
pub(crate) async fn next(
    gateway: &Gateway,
    visitor: &Visitor,
    messages: &mut Streaming<DynamicMessage>,
) -> Heard {
    loop {
        let next = tokio::select! {
            biased;
            () = gateway.shutdown.begun() => return Heard::End,
            next = messages.message() => Some(next),
            () = tokio::time::sleep(LOOK_EVERY) => None,
        };
        match (still(gateway, visitor), next) {
            (Still::SignedOut, _) => return Heard::SignedOut,
            (Still::Changed, _) => return Heard::End,
            (Still::Yes, None) => {}
            (Still::Yes, Some(Ok(Some(mut message)))) => {
                gateway.cover(&visitor.caller, &mut message);
                return Heard::Message(message);
            }
            (Still::Yes, Some(Ok(None))) => return Heard::End,
            (Still::Yes, Some(Err(status))) => return Heard::Failed(status),
        }
    }
}

fn still(gateway: &Gateway, visitor: &Visitor) -> Still {
    let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let caller = match &visitor.pass {
        Some((_, text)) => {
            keys.person(PassKind::SignedIn, text, now).map(|(_, it)| Caller::Person(it.clone().into()))
        }
        None => {
            let headers = visitor.credential.iter().map(|key| (AUTHORIZATION, key.clone()));
            keys.caller(&headers.collect::<HeaderMap>(), now)
        }
    };
    match (caller, &visitor.caller) {
        (None, _) => Still::SignedOut,
        (Some(Caller::Person(now)), Caller::Person(before))
            if (now.role, &now.companies, &now.agent_id)
                == (before.role, &before.companies, &before.agent_id) =>
        {
            Still::Yes
        }
        (Some(now), before) if now == *before => Still::Yes,
        _ => Still::Changed,
    }
}
