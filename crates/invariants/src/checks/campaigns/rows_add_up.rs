//! Every row of a list is taken, merged or refused, once, and the import's summary says so.
//!
//! Otherwise a client's lead is lost without notice, or called as two.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::campaigns::{CampaignFact, RowFate};
use trunkline_model::vocabulary::{LeadId, ListId};

use crate::checks::{Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant = Invariant {
    name: "rows_add_up",
    promise: "the rows of a list are its taken, merged and refused ones",
    check,
};

/// A line stored twice, a lead taken twice, a row merged into no lead, a summary that differs from the rows.
pub fn check(history: &History) -> Vec<Violation> {
    let mut lines: BTreeSet<(&ListId, u64)> = BTreeSet::new();
    let mut counts: BTreeMap<(&ListId, RowFate), u64> = BTreeMap::new();
    let mut leads: BTreeSet<&LeadId> = BTreeSet::new();
    let mut found = Vec::new();
    for seen in history.campaign_facts() {
        match seen.fact {
            CampaignFact::LeadsAdded { list_id, rows, .. } => {
                for row in rows {
                    *counts.entry((list_id, row.fate)).or_default() += 1;
                    let wrong = match row.fate {
                        _ if !lines.insert((list_id, row.line_number)) => "is stored twice",
                        RowFate::Taken if !leads.insert(&row.lead_id) => "takes a lead that exists",
                        RowFate::Merged if !leads.contains(&row.lead_id) => "is merged into no lead",
                        _ => continue,
                    };
                    found.push(Violation::at(
                        INVARIANT.name,
                        seen.place,
                        list_id,
                        format!("line {} {wrong}", row.line_number),
                    ));
                }
            }
            CampaignFact::ListImported { list_id, taken_count, merged_count, refused_count, .. } => {
                let stated = [*taken_count, *merged_count, *refused_count];
                let counted = [RowFate::Taken, RowFate::Merged, RowFate::Refused]
                    .map(|fate| counts.get(&(list_id, fate)).copied().unwrap_or(0));
                if stated != counted {
                    let message =
                        format!("states {stated:?} taken, merged and refused rows, and has {counted:?}");
                    found.push(Violation::at(INVARIANT.name, seen.place, list_id, message));
                }
            }
            _ => {}
        }
    }
    found
}
