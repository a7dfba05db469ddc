//! What a manager decides about a list: its priority, pause, filter and order, and the recycling of its leads (ADR 0078).

mod recycling;
mod selection;
mod supply;

use trunkline_model::facts::campaigns::{CampaignFact, LeadSelection, RowFate};
use trunkline_model::kernel::rows::{Order, RowsMut, below, read, write};
use trunkline_model::vocabulary::{LeadId, ListId, Timestamp};

pub use self::recycling::{LeadResult, Recycling, RecyclingCounts};
pub(crate) use self::selection::check_selection;
pub use self::selection::{CellReader, CheckedLead, Quantity, filter_columns, rank_leads};
pub use self::supply::{LeadSupply, ListSupply, ZoneSupply};
use crate::index::{Index, key};
use crate::queue::{QueueSlot, change_lead};
use crate::{LeadRecord, ListRecord};

/// It leaves room before and after the lists that were never configured.
const PRIORITY_DEFAULT: u32 = 5;
/// So many leads with new values are queued anew in one fact. For more, their lists are sorted again.
const JOINED_COUNT_MAX: usize = 1_000;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ListSettings {
    /// The lowest is dialled first.
    pub priority: u32,
    pub selection: LeadSelection,
    /// Counts the changes after which the ranks of all leads are void.
    pub revision: u64,
    /// When `selection` last changed.
    pub(crate) selected_at: Timestamp,
    /// Each pause (`true`) and resumption, oldest first.
    pauses: Vec<(Timestamp, bool)>,
}

/// What a list's filter and order make of a lead. It is in no log: each owner derives it from the sealed cells.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct LeadRank {
    pub revision: u64,
    pub held: bool,
    /// Leads with the same position go by their lines.
    pub position: u32,
}

/// A list to whose leads the owner has to apply the filter and the order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListSorting {
    pub list_id: ListId,
    pub revision: u64,
    /// Whether the list waits for it. Otherwise only leads that came late are out of order.
    pub blocking: bool,
    /// How often such leads have come.
    pub(crate) late_count: u64,
    pub(crate) percent: u32,
}

trunkline_model::saved_records! {
    ListSettings { priority, selection, revision, selected_at, pauses }
    LeadRank { revision, held, position }
    ListSorting { list_id, revision, blocking, late_count, percent }
}

impl ListSettings {
    pub fn paused_since(&self, at: Timestamp) -> Option<Timestamp> {
        self.pauses.iter().rfind(|it| it.0 <= at).filter(|it| it.1).map(|it| it.0)
    }

    /// `None` until the lead's cells are opened, if they matter.
    pub(crate) fn rank_of(&self, lead: &LeadRecord) -> Option<LeadRank> {
        let mut rank = LeadRank { revision: self.revision, held: false, position: 0 };
        if self.selection.reads_cells() {
            rank = lead.rank.filter(|it| it.revision == self.revision)?;
        }
        if self.selection.order_column.is_empty() {
            let from_end = u32::try_from(lead.line_number).map_or(0, |it| u32::MAX - it);
            rank.position = if self.selection.descending { from_end } else { 0 };
        }
        Some(rank)
    }
}

impl Index<'_> {
    pub fn settings(self, list_id: &ListId) -> ListSettings {
        read(self.0, &key::settings(list_id))
            .unwrap_or_else(|| ListSettings { priority: PRIORITY_DEFAULT, ..ListSettings::default() })
    }

    pub(crate) fn sorting(self, list_id: &ListId) -> Option<ListSorting> {
        read(self.0, &key::sorting(list_id))
    }

    pub fn sortings(self) -> Vec<ListSorting> {
        below(self.0, key::SORTING, Order::Ascending, usize::MAX)
    }

    /// The lists that may have [`Index::unchecked_leads`].
    pub fn unchecked_lists(self) -> Vec<ListId> {
        below(self.0, key::UNCHECKED, Order::Ascending, usize::MAX)
    }

    /// The waiting leads that were added, changed or reopened after their list was sorted.
    pub fn unchecked_leads(self, list: &ListRecord, count_max: usize) -> Vec<LeadRecord> {
        let groups = self.groups(&list.campaign_id).into_iter().filter(|it| it.list_id == list.list_id);
        let queued = groups.flat_map(|it| {
            below::<(Timestamp, LeadId)>(
                self.0,
                &key::queue(&it.name, QueueSlot::Unchecked as u8),
                Order::Ascending,
                count_max,
            )
        });
        queued.take(count_max).filter_map(|it| self.lead(&it.1)).collect()
    }

    /// How many leads of a list are not closed.
    pub fn open_count(self, list: &ListRecord) -> u64 {
        self.list_tallies(list).iter().filter(|it| it.class.closed.is_none()).map(|it| it.count).sum()
    }

    fn list_tallies(self, list: &ListRecord) -> Vec<crate::LeadTally> {
        read(self.0, &key::tally(&list.campaign_id, &list.list_id)).unwrap_or_default()
    }

    /// The leads that the next rows of a list have made.
    pub fn list_part(self, list_id: &ListId, after_line_number: u64, row_count_max: usize) -> ListPart {
        let rows = self.rows(list_id, after_line_number.saturating_add(1), row_count_max);
        ListPart {
            leads: rows
                .iter()
                .filter(|it| it.fate == RowFate::Taken)
                .filter_map(|it| self.lead(&it.lead_id))
                .collect(),
            row_count: rows.len(),
            last_line_number: rows.last().filter(|_| rows.len() == row_count_max).map(|it| it.line_number),
        }
    }
}

pub struct ListPart {
    pub leads: Vec<LeadRecord>,
    pub row_count: usize,
    /// `None` at the end of the list.
    pub last_line_number: Option<u64>,
}

pub(crate) fn fold_settings(rows: &mut dyn RowsMut, at: Timestamp, fact: &CampaignFact) {
    let CampaignFact::ListConfigured { list_id, priority, paused, selection, .. } = fact else { return };
    let mut settings = ListSettings { priority: *priority, ..Index(&*rows).settings(list_id) };
    if settings.paused_since(at).is_some() != *paused {
        settings.pauses.push((at, *paused));
    }
    if settings.selection == *selection {
        write(rows, &key::settings(list_id), &settings);
    } else {
        void_ranks(
            rows,
            list_id.clone(),
            ListSettings { selection: selection.clone(), selected_at: at, ..settings },
        );
    }
}

/// The merged rows of a list begin or cease to give their leads' values, in any list of its campaign.
pub(crate) fn sort_again(rows: &mut dyn RowsMut, changed: &ListRecord) {
    let joined: Vec<LeadId> =
        below(&*rows, &key::joined_leads(&changed.list_id), Order::Ascending, JOINED_COUNT_MAX + 1);
    if joined.len() <= JOINED_COUNT_MAX {
        for lead_id in joined {
            let index = Index(&*rows);
            if index.lead(&lead_id).is_some_and(|it| index.settings(&it.list_id).selection.reads_cells()) {
                change_lead(rows, &lead_id, LeadRecord::note_new_values);
            }
        }
        return;
    }
    for list in Index(&*rows).lists(&changed.campaign_id) {
        let settings = Index(&*rows).settings(&list.list_id);
        if settings.selection.reads_cells() {
            void_ranks(rows, list.list_id, settings);
        }
    }
}

fn void_ranks(rows: &mut dyn RowsMut, list_id: ListId, settings: ListSettings) {
    let revision = settings.revision + 1;
    write(rows, &key::settings(&list_id), &ListSettings { revision, ..settings });
    write(
        rows,
        &key::sorting(&list_id),
        &ListSorting { list_id, revision, blocking: true, late_count: 0, percent: 0 },
    );
}
