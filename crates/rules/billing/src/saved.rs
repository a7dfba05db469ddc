//! The serialised form of open and suspended work, so that billing resumes where it stopped.

use crate::tariff::month::Month;
use crate::unpriced::UnpricedPart;
use crate::work::{Contradiction, Mark, Work};
use trunkline_model::kernel::{Saved, restore_text, save_text};
use trunkline_model::{saved_choices, saved_records};

impl Saved for Month {
    fn save(&self, out: &mut Vec<u8>) {
        save_text(&self.to_string(), out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        Self::parse(restore_text(input)?)
    }
}

saved_records! {
    Mark { at, event_id }
    Work {
        item_id, unit, company_id, agent_id, contact_id, session_id, measured, spans, activities, queue_id, wrap_up_code,
        began_at, ended_at, causes, traceparent, channel
    }
    UnpricedPart { company_id, month, suspended, measured_ms }
}

saved_choices! {
    Contradiction { DisconnectedWithoutConnect, SignedOutWithoutSignIn, NeverSignedOut, EndsBeforeItBegins }
}
