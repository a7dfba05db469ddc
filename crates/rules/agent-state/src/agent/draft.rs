//! The wrap-up code and the note that an agent has entered for a contact and not yet submitted.
//!
//! A draft belongs to the slot and makes no fact while it changes. When the slot ends, in whatever way, its note becomes a
//! `ContactNoted` and its code the code of `WrapUpEnded`.

use std::fmt;

use super::{Agent, DecisionContext, Reservation, Slot};
use crate::reply::Rejection;
use trunkline_model::vocabulary::OfferId;

/// An agent's unsubmitted input for one contact.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct WrapUpDraft {
    /// The chosen wrap-up code; empty for none.
    pub code: String,
    /// The note as typed so far. Personal data: `Debug` prints only its length.
    pub note: String,
}

impl fmt::Debug for WrapUpDraft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "WrapUpDraft({:?}, {} bytes)", self.code, self.note.len())
    }
}

impl Slot {
    pub fn draft(&self) -> &WrapUpDraft {
        match self {
            Self::Held(held) => &held.draft,
            Self::WrapUp(wrap_up) => &wrap_up.draft,
        }
    }

    pub(super) fn draft_mut(&mut self) -> &mut WrapUpDraft {
        match self {
            Self::Held(held) => &mut held.draft,
            Self::WrapUp(wrap_up) => &mut wrap_up.draft,
        }
    }
}

impl Agent {
    /// The slot that the agent serves or wraps up under `offer_id`; without an id, its only such slot.
    ///
    /// # Errors
    /// There is no such slot, or there are several and no offer is named.
    pub fn served_slot(&self, offer_id: Option<OfferId>) -> Result<&Slot, Rejection> {
        self.served_index(offer_id).map(|index| &self.slots[index])
    }

    pub(super) fn served_index(&self, offer_id: Option<OfferId>) -> Result<usize, Rejection> {
        if self.session.is_none() {
            return Err(Rejection::NotSignedIn);
        }
        let served = |slot: &Slot| slot.in_conversation() || slot.wrap_up().is_some();
        let offer_id = self.meant(offer_id, served, Rejection::NotTalking)?;
        self.slots.iter().position(|it| *it.offer_id() == offer_id).ok_or(Rejection::NotTalking)
    }

    /// Replaces the draft. Watchers of the agent see no change.
    pub(crate) fn save_draft(
        &mut self,
        offer_id: Option<OfferId>,
        draft: WrapUpDraft,
        moment: &mut DecisionContext<'_>,
    ) -> Result<(), Rejection> {
        moment.unseen = true;
        let index = self.served_index(offer_id)?;
        *self.slots[index].draft_mut() = draft;
        Ok(())
    }

    /// Submits the draft of a reservation that was just released and has no wrap-up.
    ///
    /// Readers of the log take the code from `WrapUpEnded`, so a code gets a wrap-up of zero length.
    pub(super) fn submit_draft(&self, held: Reservation, moment: &mut DecisionContext<'_>) {
        if held.draft.code.is_empty() {
            self.submit_note(&held.wish.offer_id, &held.wish.contact_id, &held.draft.note, moment);
        } else {
            let wrap_up = self.start_wrap_up(held, Some(moment.at), moment);
            self.close_wrap_up(wrap_up, false, String::new(), moment);
        }
    }
}
