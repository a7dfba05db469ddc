//! Rings all phones of an agent at once. The agent answers one of them, and the others stop.

use std::collections::BTreeSet;
use std::sync::Arc;

use tokio::sync::mpsc;
use trunkline_model::vocabulary::Millis;

use crate::leg::ringing::{Callee, call_phone, hang_up_late};
use crate::leg::session::{ANSWERED_ELSEWHERE, Cancel};
use crate::node::Node;
use crate::node::inbox::{CallMessage, CalledPhone, PhoneSignal};
use crate::sip::message::Message;
use crate::sip::outbound::Binding;

/// How long after a refusal another phone may begin to ring. One that does not is not waited for.
const OTHERS_RING_IN: Millis = Millis(2_000);

/// Calls phones of one agent until one answers or all have ended, and tells the contact about them as about one phone.
/// `calls` are the INVITEs and the URIs of the phones.
pub(crate) async fn call_phones(
    node: Arc<Node>,
    mut calls: Vec<(Message, String)>,
    called: CalledPhone,
    cancel: Cancel,
    contact: mpsc::Sender<CallMessage>,
) {
    // A phone with several flows rings on one of them (RFC 5626 §7).
    let mut instances = BTreeSet::new();
    calls.retain(|(_, uri)| {
        Binding::parse(uri).is_none_or(|it| it.instance.is_empty() || instances.insert(it.instance))
    });
    if calls.len() == 1
        && let Some((invite, uri)) = calls.pop()
    {
        return call_phone(node, invite, Callee::phone(uri), called, cancel, contact).await;
    }
    let (outbox, mut heard) = mpsc::channel(16);
    let mut phones = Vec::with_capacity(calls.len());
    for (nth, (invite, uri)) in calls.into_iter().enumerate() {
        let own = Cancel::default();
        let (theirs, mut signals) = mpsc::channel(16);
        let callee = Callee::phone(uri);
        tokio::spawn(call_phone(Arc::clone(&node), invite, callee, called.clone(), own.clone(), theirs));
        let outbox = outbox.clone();
        tokio::spawn(async move {
            while let Some(letter) = signals.recv().await {
                if let CallMessage::Phone { signal, at, .. } = letter {
                    let _ = outbox.send((nth, signal, at)).await;
                }
            }
        });
        phones.push(own);
    }
    drop(outbox);
    let (mut live, mut answered, mut cancelled) = (phones.len(), false, false);
    let (mut ringing, mut refusal, mut settles_at, mut refused) = (BTreeSet::new(), None, None, false);
    while live > 0 {
        let next = tokio::select! {
            biased;
            () = cancel.cancelled(), if !cancelled => {
                cancelled = true;
                phones.iter().for_each(|phone| phone.cancel(cancel.reason()));
                continue;
            }
            next = heard.recv() => next,
            () = node.platform.clock.sleep_until(settles_at) => {
                settles_at = None;
                let final_refusal = refusal.filter(|status| *status >= 600 || ringing.is_empty());
                if let Some(status) = final_refusal.filter(|_| !answered && !cancelled && !refused) {
                    refused = true;
                    phones.iter().for_each(|phone| phone.cancel(None));
                    let (signal, at) = (PhoneSignal::Refused(status), node.now());
                    let _ = contact.send(CallMessage::Phone { called: called.clone(), signal, at }).await;
                }
                continue;
            }
        };
        let Some((nth, signal, at)) = next else { break };
        match signal {
            PhoneSignal::Alerting => {
                if ringing.is_empty() {
                    let _ = contact.send(CallMessage::Phone { called: called.clone(), signal, at }).await;
                }
                ringing.insert(nth);
            }
            PhoneSignal::Answerable(_) => {
                let _ = contact.send(CallMessage::Phone { called: called.clone(), signal, at }).await;
            }
            PhoneSignal::Trying | PhoneSignal::Early(_) | PhoneSignal::Ringing | PhoneSignal::Cause(_) => {}
            // Two phones were answered at the same moment.
            PhoneSignal::Answered { dialog, .. } if answered || refused => {
                live -= 1;
                hang_up_late(&node, *dialog).await;
            }
            PhoneSignal::Answered { .. } => {
                (live, answered) = (live - 1, true);
                let others = phones.iter().enumerate().filter(|(other, _)| *other != nth);
                others.for_each(|(_, phone)| phone.cancel(Some(ANSWERED_ELSEWHERE)));
                let told = contact.send(CallMessage::Phone { called: called.clone(), signal, at }).await;
                if let Err(unsent) = told
                    && let CallMessage::Phone { signal: PhoneSignal::Answered { dialog, .. }, .. } = unsent.0
                {
                    hang_up_late(&node, *dialog).await;
                }
            }
            PhoneSignal::Refused(status) => {
                live -= 1;
                ringing.remove(&nth);
                refusal = refusal.max(Some(status));
                // RFC 3261 §21.6: 6xx is a refusal of the person, and not of one phone.
                settles_at = Some(if status >= 600 { at } else { at + OTHERS_RING_IN });
            }
            PhoneSignal::Unreachable | PhoneSignal::Gone => {
                live -= 1;
                ringing.remove(&nth);
            }
        }
    }
    if !answered && !refused {
        let signal = match refusal {
            _ if cancelled => PhoneSignal::Gone,
            Some(status) => PhoneSignal::Refused(status),
            None => PhoneSignal::Unreachable,
        };
        let _ = contact.send(CallMessage::Phone { called, signal, at: node.now() }).await;
    }
}
