use trunkline_model::facts::{ContactFact, FlowOutReason};
use trunkline_model::vocabulary::Millis;

use super::super::{NOON, Sample, id};

pub fn repairs() -> Vec<Sample<ContactFact>> {
    let repaired = ContactFact::ContactRepaired {
        contact_id: id("ctc_one"),
        company_id: Some(id("cmp_aurora")),
        arrived_at: NOON,
    };
    let visit = |reason| ContactFact::QueueVisitRepaired {
        contact_id: id("ctc_one"),
        company_id: id("cmp_aurora"),
        queue_id: id("que_aurora"),
        visit: 1,
        entered_at: NOON,
        left_at: NOON + Millis(35_000),
        reason,
    };
    vec![
        ("", repaired, "repaired: it arrived at 12:00:00.000"),
        ("", visit(None), "repaired: it entered que_aurora at 12:00:00.000"),
        (
            "overflowed",
            visit(Some(FlowOutReason::Overflowed)),
            "repaired: it entered que_aurora at 12:00:00.000",
        ),
    ]
}
