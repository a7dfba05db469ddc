//! Every row of a list is taken, merged or refused, once, and the import's summary says so.
//!
//! Otherwise a client's lead is lost without notice, or called as two.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_model::facts::campaigns::{CampaignFact, RowFate};
use trunkline_model::vocabulary::{LeadId, ListId};
use trunkline_spill::{Partitioner, Scratch};

use crate::checks::{Invariant, Violation};
use crate::history::{LocatedFact, RecordLocation};
use crate::verifier::{Check, Context, Summary};

pub const INVARIANT: Invariant = Invariant {
    name: "rows_add_up",
    promise: "the rows of a list are its taken, merged and refused ones",
    start: Lists::start,
};

struct Lists<'a> {
    scratch: &'a Scratch,
    counts: BTreeMap<(ListId, RowFate), u64>,
    row_count: u64,
    /// By list and line.
    rows: Partitioner<Row>,
}

struct Row {
    /// Its place among the rows of all lists.
    number: u64,
    place: RecordLocation,
    list_id: ListId,
    line_number: u64,
    /// Its lead, and whether it takes it or is merged into it; `None` if it was refused.
    lead: Option<(LeadId, bool)>,
}

trunkline_model::saved_records! {
    Row { number, place, list_id, line_number, lead }
}

impl Row {
    fn violation(&self, wrong: &str) -> Violation {
        Violation::at(INVARIANT.name, self.place, &self.list_id, format!("line {} {wrong}", self.line_number))
    }
}

impl Lists<'_> {
    fn start(Context { scratch, .. }: &Context) -> Box<dyn Check + '_> {
        Box::new(Lists {
            scratch,
            counts: BTreeMap::new(),
            row_count: 0,
            rows: Partitioner::new(scratch, "lists"),
        })
    }
}

impl Check for Lists<'_> {
    /// A summary that differs from the rows.
    fn campaign_fact(&mut self, seen: LocatedFact<'_, CampaignFact>, found: &mut Vec<Violation>) {
        match seen.fact {
            CampaignFact::LeadsAdded { list_id, rows, .. } => {
                for row in rows {
                    *self.counts.entry((list_id.clone(), row.fate)).or_default() += 1;
                    self.row_count += 1;
                    let lead = (row.fate != RowFate::Refused)
                        .then(|| (row.lead_id.clone(), row.fate == RowFate::Taken));
                    let (number, line_number) = (self.row_count, row.line_number);
                    let row = Row { number, place: seen.place, list_id: list_id.clone(), line_number, lead };
                    self.rows.push(&format!("{list_id} {line_number}"), &row);
                }
            }
            CampaignFact::ListImported { list_id, taken_count, merged_count, refused_count, .. } => {
                let stated = [*taken_count, *merged_count, *refused_count];
                let counted = [RowFate::Taken, RowFate::Merged, RowFate::Refused]
                    .map(|fate| self.counts.get(&(list_id.clone(), fate)).copied().unwrap_or(0));
                if stated != counted {
                    let message =
                        format!("states {stated:?} taken, merged and refused rows, and has {counted:?}");
                    found.push(Violation::at(INVARIANT.name, seen.place, list_id, message));
                }
            }
            _ => {}
        }
    }

    /// A line stored twice, a lead taken twice, a row merged into no lead.
    fn finish(self: Box<Self>, _: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        let mut by_lead = Partitioner::<Row>::new(self.scratch, "leads of lists");
        self.rows.for_each_part(|rows| {
            let mut lines = BTreeSet::new();
            for row in &rows {
                if !lines.insert((&row.list_id, row.line_number)) {
                    found.push(row.violation("is stored twice"));
                } else if let Some((lead_id, _)) = &row.lead {
                    by_lead.push(lead_id.as_str(), row);
                }
            }
        })?;
        by_lead.for_each_part(|mut rows| {
            rows.sort_by_key(|it| it.number);
            let mut leads = BTreeSet::new();
            for row in &rows {
                match &row.lead {
                    Some((lead_id, true)) if !leads.insert(lead_id) => {
                        found.push(row.violation("takes a lead that exists"))
                    }
                    Some((lead_id, false)) if !leads.contains(lead_id) => {
                        found.push(row.violation("is merged into no lead"))
                    }
                    _ => {}
                }
            }
        })
    }
}
