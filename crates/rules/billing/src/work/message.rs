//! The messages of digital contacts, as prices per message and per conversation count them.

use crate::work::{Piece, Work, item_id};
use trunkline_model::facts::{ContactFact, Measure, MessageAuthor, Recorded};
use trunkline_model::vocabulary::{ContactId, ItemId};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CountedMessage {
    pub author: MessageAuthor,
    /// Whether it is the first message of an agent in its thread.
    pub first_reply: bool,
}

impl CountedMessage {
    pub(crate) fn counts_for(self, measure: Measure) -> bool {
        match (measure, self.author) {
            (Measure::AgentMessages, MessageAuthor::Agent)
            | (Measure::CustomerMessages, MessageAuthor::Customer)
            | (Measure::BotMessages, MessageAuthor::Bot) => true,
            (Measure::Conversations, MessageAuthor::Agent) => self.first_reply,
            _ => false,
        }
    }
}

pub(super) fn item_of(contact_id: &ContactId, message_number: u64) -> Option<ItemId> {
    item_id('m', &format!("{contact_id}-{message_number}"))
}

/// The message of a fact, as work without duration. Each message is an item, so it falls into its own month and contract version.
pub(super) fn work_of(event: &Recorded<ContactFact>) -> Option<Work> {
    let ContactFact::ContactMessageAdded {
        contact_id,
        company_id,
        queue_id,
        channel,
        message_number,
        author,
        first_reply,
        ..
    } = &event.fact
    else {
        return None;
    };
    let item_id = item_of(contact_id, *message_number)?;
    let piece = Piece::Message(CountedMessage { author: *author, first_reply: *first_reply });
    Some(Work {
        contact_id: Some(contact_id.clone()),
        channel: *channel,
        ..Work::of_piece(item_id, company_id, queue_id, piece, &event.meta)
    })
}
