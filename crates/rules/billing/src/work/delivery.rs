//! Replies and notices that are free because they did not arrive.
//!
//! A message is in the ledger before its fate is known. So each change is an entry of its own, which a month applies when it is
//! added up, as it does an exemption.

use crate::work::{Piece, Work, campaign, message};
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::{BillingFact, ContactFact, Measure, Recorded};
use trunkline_model::vocabulary::ItemId;

/// Separates the item of the message from the revision, in the item of its update.
const REVISION_MARK: &str = "-d";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DeliveryUpdate {
    /// The update with the highest one holds.
    pub revision: u64,
    pub sent: bool,
    /// Whether the message or a later reply of an agent counts as sent.
    pub answered: bool,
}

impl DeliveryUpdate {
    /// Whether a price of this measure charges nothing for the message.
    pub(crate) fn frees(self, measure: Measure) -> bool {
        if measure == Measure::Conversations { !self.answered } else { !self.sent }
    }

    fn item_id(self, counted: &ItemId) -> Option<ItemId> {
        format!("{counted}{REVISION_MARK}{}", self.revision).parse().ok()
    }
}

/// The item of the message that the update with this item is about.
pub(crate) fn counted_item(item_id: &ItemId) -> Option<&str> {
    Some(item_id.as_str().rsplit_once(REVISION_MARK)?.0)
}

/// The update of a reply, as work without duration.
pub(super) fn of_reply(Recorded { meta, fact }: &Recorded<ContactFact>) -> Option<Work> {
    let ContactFact::ContactReplyUpdated {
        contact_id,
        company_id,
        queue_id,
        message_number,
        written_at,
        status,
        answered_at,
        ..
    } = fact
    else {
        return None;
    };
    let update = DeliveryUpdate {
        revision: meta.sequence,
        sent: status.counts_as_sent(),
        answered: answered_at.is_some(),
    };
    let item_id = update.item_id(&message::item_of(contact_id, *message_number)?)?;
    Some(Work {
        contact_id: Some(contact_id.clone()),
        began_at: meta.occurred_at.min(*written_at),
        ..Work::of_piece(item_id, company_id, queue_id, Piece::Delivery(update), meta)
    })
}

/// The late failure of a notice, as work without duration.
pub(super) fn of_notice(Recorded { meta, fact }: &Recorded<CampaignFact>) -> Option<Work> {
    let CampaignFact::NoticeFailed { attempt_id, company_id, queue_id, settled_at, .. } = fact else {
        return None;
    };
    let update = DeliveryUpdate { revision: 1, sent: false, answered: false };
    let item_id = update.item_id(&campaign::item_of(attempt_id)?)?;
    Some(Work {
        began_at: meta.occurred_at.min(*settled_at),
        ..Work::of_piece(item_id, company_id, queue_id, Piece::Delivery(update), meta)
    })
}

/// The entry of an update; `None` for other work. The contract of the message decides whether it matters, not the present one.
pub(crate) fn entry(work: &Work) -> Option<BillingFact> {
    let Piece::Delivery(DeliveryUpdate { revision, sent, answered }) = work.piece? else { return None };
    Some(BillingFact::DeliveryUpdated {
        item_id: work.item_id.clone(),
        company_id: work.company_id.clone()?,
        contact_id: work.contact_id.clone(),
        revision,
        sent,
        answered,
        began_at: work.began_at,
        ended_at: work.ended_at,
        causes: work.causes.clone(),
    })
}
