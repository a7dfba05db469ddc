//! Forwards the messages of a stream for as long as its client is authorised.

use std::time::Duration;

use http::HeaderMap;
use http::header::AUTHORIZATION;
use prost_reflect::DynamicMessage;
use tonic::Status;
use trunkline_runtime_host::credentials::Caller;
use trunkline_runtime_host::session_token::PassKind;

use crate::Gateway;
use crate::auth::principal::Principal;
use crate::upstream::Messages;

/// How often an idle stream checks that its client is still authorised.
const LOOK_EVERY: Duration = Duration::from_secs(1);

pub(crate) enum StreamItem {
    Message(DynamicMessage),
    /// The service ended the stream, the gateway is stopping, or the client's access has changed: the client reconnects.
    End,
    SignedOut,
    Failed(Status),
}

enum AccessCheck {
    Yes,
    SignedOut,
    /// The role, the companies or the scope of the person have changed.
    Changed,
}

pub(crate) async fn next(gateway: &Gateway, visitor: &Principal, messages: &mut Messages) -> StreamItem {
    loop {
        let next = tokio::select! {
            biased;
            () = gateway.shutdown.begun() => return StreamItem::End,
            next = messages.message() => Some(next),
            () = tokio::time::sleep(LOOK_EVERY) => None,
        };
        match (still(gateway, visitor), next) {
            (AccessCheck::SignedOut, _) => return StreamItem::SignedOut,
            (AccessCheck::Changed, _) => return StreamItem::End,
            (AccessCheck::Yes, None) => {}
            (AccessCheck::Yes, Some(Ok(Some(mut message)))) => {
                gateway.cover(&visitor.caller, &mut message);
                return StreamItem::Message(message);
            }
            (AccessCheck::Yes, Some(Ok(None))) => return StreamItem::End,
            (AccessCheck::Yes, Some(Err(status))) => return StreamItem::Failed(status),
        }
    }
}

fn still(gateway: &Gateway, visitor: &Principal) -> AccessCheck {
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
        (None, _) => AccessCheck::SignedOut,
        (Some(Caller::Person(person)), _)
            if gateway.scopes.of(keys.directory(), &person, now) != visitor.scope =>
        {
            AccessCheck::Changed
        }
        (Some(Caller::Person(now)), Caller::Person(before))
            if (now.role, &now.companies, &now.agent_id)
                == (before.role, &before.companies, &before.agent_id) =>
        {
            AccessCheck::Yes
        }
        (Some(now), before) if now == *before => AccessCheck::Yes,
        _ => AccessCheck::Changed,
    }
}
