//! The serialised form of work that waits for a price.

use crate::work::{Contradiction, Work};
use trunkline_model::kernel::Saved;
use trunkline_model::saved_choices;

/// Only work with a unit waits for a price, and a message, an attempt or an interpreter's time has none. So `piece` and `language`
/// are no part of this form.
impl Saved for Work {
    fn save(&self, out: &mut Vec<u8>) {
        let Self {
            item_id,
            unit,
            company_id,
            agent_id,
            contact_id,
            session_id,
            measured,
            spans,
            activities,
            queue_id,
            wrap_up_code,
            began_at,
            ended_at,
            causes,
            traceparent,
            channel,
            connected_at,
            presumed,
            piece: _,
            language: _,
        } = self;
        item_id.save(out);
        unit.save(out);
        company_id.save(out);
        agent_id.save(out);
        contact_id.save(out);
        session_id.save(out);
        measured.save(out);
        spans.save(out);
        activities.save(out);
        queue_id.save(out);
        wrap_up_code.save(out);
        began_at.save(out);
        ended_at.save(out);
        causes.save(out);
        traceparent.save(out);
        channel.save(out);
        connected_at.save(out);
        presumed.save(out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        Some(Self {
            item_id: Saved::restore(input)?,
            unit: Saved::restore(input)?,
            company_id: Saved::restore(input)?,
            agent_id: Saved::restore(input)?,
            contact_id: Saved::restore(input)?,
            session_id: Saved::restore(input)?,
            measured: Saved::restore(input)?,
            spans: Saved::restore(input)?,
            activities: Saved::restore(input)?,
            queue_id: Saved::restore(input)?,
            wrap_up_code: Saved::restore(input)?,
            began_at: Saved::restore(input)?,
            ended_at: Saved::restore(input)?,
            causes: Saved::restore(input)?,
            traceparent: Saved::restore(input)?,
            channel: Saved::restore(input)?,
            connected_at: Saved::restore(input)?,
            presumed: Saved::restore(input)?,
            language: String::new(),
            piece: None,
        })
    }
}

saved_choices! {
    Contradiction { DisconnectedWithoutConnect, SignedOutWithoutSignIn, NeverSignedOut, EndsBeforeItBegins }
}
