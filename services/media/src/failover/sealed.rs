//! Opens the sealed values of contacts that this node recovers or takes over.

use std::sync::Arc;
use std::time::Duration;

use futures::stream::{BoxStream, StreamExt as _};
use tracing::warn;
use trunkline_media_rules::LiveContact;
use trunkline_model::vocabulary::ContactId;
use trunkline_runtime_keys::KeyStoreError;

use crate::call::fact_stream::FactStream;
use crate::call::{self, CallStart};
use crate::failover::resumed::resume;
use crate::node::Node;
use crate::node::writer::LeasedWriter;

/// The pause before the key store is asked again for the number of a callback.
const RETRY_AFTER: Duration = Duration::from_secs(2);

/// The contacts with their numbers and dialogs in the clear. A node holds the keys of recent days, so live calls come at once, and
/// older callbacks when the key store has answered.
///
/// If it does not, the contact lacks those values, so a call cannot go on. A callback keeps them sealed, see [`waits_for_keys`].
pub(crate) fn open_each(
    node: &Node,
    contacts: Vec<(ContactId, LiveContact)>,
) -> BoxStream<'_, (ContactId, LiveContact)> {
    let keys = &node.platform.keys;
    let opened = keys.open_each(contacts, |(_, contact), map| contact.map_personal(map));
    let salvage =
        move |((contact_id, mut contact), result): ((ContactId, LiveContact), Result<(), KeyStoreError>)| {
            if let Err(error) = result {
                warn!(%contact_id, %error, "could not decrypt a recovered contact");
                let callback = contact.kept().is_some();
                contact.map_personal(&mut |kind, text| match keys.open_cached(text) {
                    Some(opened) => opened,
                    None if callback && kind != "sip_dialog" => text.to_owned(),
                    None => String::new(),
                });
            }
            (contact_id, contact)
        };
    opened.map(salvage).boxed()
}

/// Whether the contact is a callback whose number could not be opened.
pub(crate) fn waits_for_keys(contact: &LiveContact) -> bool {
    contact.kept().is_some_and(|it| it.promise.number.is_sealed())
}

/// A callback that resumes when the key store is back. The facts that close its earlier state are written.
pub(crate) struct DeferredCallback {
    pub contact: LiveContact,
    pub stream: FactStream,
}

/// Resumes the callbacks as soon as their numbers can be opened. Gives up when the lease changes, because the next recovery
/// finds them again.
pub(crate) async fn resume_deferred(
    node: Arc<Node>,
    writer: Arc<LeasedWriter>,
    callbacks: Vec<DeferredCallback>,
) {
    let epoch = *writer.epoch().borrow();
    for DeferredCallback { mut contact, mut stream } in callbacks {
        loop {
            let mut opened = contact.clone();
            let result = node.platform.keys.open_all(&mut opened, LiveContact::map_personal).await;
            if writer.ended.is_cancelled() || *writer.epoch().borrow() != epoch {
                return;
            }
            if result.is_ok() {
                contact = opened;
                break;
            }
            tokio::time::sleep(RETRY_AFTER).await;
        }
        let (contact_id, now) = (stream.contact_id.clone(), node.now());
        if let Some(start) = resume(&node, &contact_id, &contact, now) {
            call::start(&node, &writer, CallStart { stream, ..start });
        } else if let Some(ended) = contact.lost(&contact_id, now, None).pop() {
            let ended = stream.next(&node, now, contact.traceparent.clone(), ended);
            // On an error, `record` has logged it, and the next recovery ends the contact.
            drop(writer.record(contact.cell, vec![ended]).await);
        }
    }
}
