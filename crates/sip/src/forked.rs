//! A carrier may ring several phones for one call. When two of them answer, the second is hung up on (RFC 3261 §13.2.2.4).

use std::sync::Arc;

use tracing::debug;

use super::dialog::Dialog;
use super::message::{Message, Method};
use super::peer::Peer;
use super::stack::{Stack, StackInner, answered_key};

impl StackInner {
    /// Whether another phone has answered this call before.
    pub fn forked(&self, answer: &Message) -> bool {
        let same = answered_key(answer);
        let acks = self.acks.lock();
        acks.range(same.clone()..).next().is_some_and(|(key, _)| key.starts_with(&same))
    }

    /// Acknowledges a 2xx that no call waits for, and hangs up.
    pub fn hang_up_answer(self: &Arc<Self>, answer: Message, source: &Peer) {
        // The answer repeats what a dialog needs of our INVITE.
        let Some(mut dialog) = Dialog::from_response(&answer, &answer, source.clone()) else { return };
        debug!(call_id = dialog.call_id, "hanging up on an answer that no call waits for");
        let (stack, source) = (Stack(Arc::clone(self)), source.clone());
        tokio::spawn(async move {
            stack.acknowledge(dialog.ack_invite(), source.clone()).await;
            stack.request(dialog.request(Method::Bye), source).await;
        });
    }
}
