//! The serial form of the work in hand and of suspended work, so that billing begins where it stopped.

use super::month::Month;
use super::unpriced::UnpricedPart;
use super::work::{Contradiction, Mark, Work};
use crate::facts::{Activity, InvoiceLine, InvoiceLineKind, LineDetails, ServiceCredit, UsageUnit, WorkSpan};
use crate::kernel::{Saved, restore_text, save_text};
use crate::vocabulary::{ItemId, Millis, SessionId};
use crate::{saved_choices, saved_records};

impl Saved for ItemId {
    fn save(&self, out: &mut Vec<u8>) {
        save_text(self.as_str(), out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        Self::parse(restore_text(input)?).ok()
    }
}

impl Saved for SessionId {
    fn save(&self, out: &mut Vec<u8>) {
        save_text(self.as_str(), out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        Self::parse(restore_text(input)?).ok()
    }
}

impl Saved for Month {
    fn save(&self, out: &mut Vec<u8>) {
        save_text(&self.to_string(), out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        Self::parse(restore_text(input)?)
    }
}

/// Both sides, of which one is there.
impl Saved for Result<Millis, Contradiction> {
    fn save(&self, out: &mut Vec<u8>) {
        self.ok().save(out);
        self.err().save(out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        match (Option::restore(input)?, Option::restore(input)?) {
            (Some(measured), None) => Some(Ok(measured)),
            (None, Some(contradiction)) => Some(Err(contradiction)),
            _ => None,
        }
    }
}

saved_records! {
    Mark { at, event_id }
    WorkSpan { activity, from, to, at_once, place }
    Work {
        item_id, unit, company_id, agent_id, contact_id, session_id, measured, spans, activities, queue_id, wrap_up_code,
        began_at, ended_at, causes, traceparent, channel
    }
    UnpricedPart { company_id, month, suspended, measured_ms }
    InvoiceLine {
        line_id, kind, description, item_count, measured_ms, billed_ms, piece_count, price_micros, price_per_ms,
        price_per_count, factor_basis_points, amount_micros, corrected_month, vat_category, vat_rate_milli_percent, details
    }
    LineDetails {
        subject, surcharges, added_basis_points, band_above_ms, band_up_to_ms, band_above_count, band_up_to_count,
        volume_priced, activities, day_count, period_day_count, base_micros, minimum_micros, service_credit
    }
    ServiceCredit {
        measured_basis_points, target_basis_points, point_basis_points, whole_points, limit_basis_points,
        total_limit_basis_points, applied_billionths
    }
}

saved_choices! {
    Contradiction { DisconnectedWithoutConnect, SignedOutWithoutSignIn, NeverSignedOut, EndsBeforeItBegins }
    UsageUnit { TalkTime, WorkTime, SignedInTime }
    Activity { Ring, Talk, Hold, Consultation, WrapUp, Outside, Automated, Lost, Idle, Paused }
    InvoiceLineKind { Time, Pieces, Passed, Flat, Fee, Minimum, Credit, Bonus }
}
