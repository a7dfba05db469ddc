//! Configures a list, takes the results of its filter and order, and recycles its leads.

use trunkline_model::facts::campaigns::{CampaignFact, LeadSelection};
use trunkline_model::kernel::rows::{read, write};
use trunkline_model::vocabulary::{LeadId, Timestamp};

use super::Decision;
use crate::index::key;
use crate::queue::enqueue;
use crate::steering::{LeadRank, check_selection};
use crate::{
    CheckedLead, LeadRecord, ListRecord, ListSorting, Recycling, RecyclingCounts, Rejection, RowRecord,
};

const PRIORITY_MAX: u32 = 9;

/// What is `None` stays as it is.
#[derive(Debug, Clone, Default)]
pub struct ListChange {
    pub priority: Option<u32>,
    pub paused: Option<bool>,
    pub selection: Option<LeadSelection>,
}

impl Decision<'_> {
    /// # Errors
    /// When the list is withdrawn, or a setting is unusable. A list has no columns before its import ends.
    pub fn configure_list(&mut self, list: &ListRecord, change: ListChange) -> Result<(), Rejection> {
        let list = self.open_list(&list.campaign_id, &list.list_id)?.ok_or(Rejection::UnknownList)?;
        if change.priority.is_some_and(|it| !(1..=PRIORITY_MAX).contains(&it)) {
            return Err(Rejection::BadListSettings(format!("priority: expected 1 to {PRIORITY_MAX}")));
        }
        change
            .selection
            .iter()
            .try_for_each(|it| check_selection(it, &list))
            .map_err(Rejection::BadListSettings)?;
        let (present, ListRecord { list_id, campaign_id, company_id, .. }) =
            (self.index().settings(&list.list_id), list);
        self.record(CampaignFact::ListConfigured {
            list_id,
            campaign_id,
            company_id,
            priority: change.priority.unwrap_or(present.priority),
            paused: change.paused.unwrap_or(present.paused_since(self.now).is_some()),
            selection: change.selection.unwrap_or(present.selection),
        });
        Ok(())
    }

    /// Queues some leads of a list that is being sorted, and notes the progress. Returns whether that sorting is still wanted.
    pub fn queue_sorted(&mut self, sorting: &ListSorting, leads: &[CheckedLead], percent: u32) -> bool {
        let Some(present) =
            self.index().sorting(&sorting.list_id).filter(|it| it.revision == sorting.revision)
        else {
            return false;
        };
        write(self.rows, &key::sorting(&sorting.list_id), &ListSorting { percent, ..present });
        leads.iter().for_each(|it| self.queue_checked(sorting, it));
        true
    }

    /// Lets a list be dialled, once all its open leads are queued.
    pub fn finish_sorting(&mut self, sorting: &ListSorting) {
        let key = key::sorting(&sorting.list_id);
        match self.index().sorting(&sorting.list_id).filter(|it| it.revision == sorting.revision) {
            Some(present) if present.late_count == sorting.late_count => self.rows.remove(&key),
            Some(present) => write(self.rows, &key, &ListSorting { blocking: false, ..present }),
            None => {}
        }
    }

    /// Queues some of [`Index::unchecked_leads`](crate::Index::unchecked_leads). In the order of a column they come last, until the
    /// list is sorted again.
    pub fn queue_late(&mut self, list: &ListRecord, revision: u64, leads: &[CheckedLead]) {
        let (list_id, settings) = (list.list_id.clone(), self.index().settings(&list.list_id));
        if settings.revision != revision {
            return;
        }
        let mut sorting = self.index().sorting(&list_id).unwrap_or(ListSorting {
            list_id,
            revision,
            blocking: false,
            late_count: 0,
            percent: 0,
        });
        leads.iter().for_each(|it| self.queue_checked(&sorting, it));
        if !settings.selection.order_column.is_empty() && leads.iter().any(|it| !it.held) {
            sorting.late_count += 1;
            write(self.rows, &key::sorting(&list.list_id), &sorting);
        }
        if self.index().unchecked_leads(list, 1).is_empty() {
            self.rows.remove(&key::unchecked(&list.list_id));
        }
    }

    fn queue_checked(&mut self, sorting: &ListSorting, checked: &CheckedLead) {
        let row: Option<RowRecord> = read(&*self.rows, &key::row(&sorting.list_id, checked.line_number));
        let rank =
            Some(LeadRank { revision: sorting.revision, held: checked.held, position: checked.position });
        // A row that was merged since has queued its lead anew.
        let changes = |it: &LeadRecord| it.merged_count == checked.merged_count && it.rank != rank;
        let Some(lead) = row.and_then(|it| self.index().lead(&it.lead_id)).filter(changes) else { return };
        // An agent may be reading the lead.
        let postponed = read::<(Timestamp, LeadId)>(&*self.rows, &lead.queue_key)
            .map(|it| it.0)
            .filter(|it| *it > self.now);
        enqueue(self.rows, &mut [LeadRecord { rank, ..lead }], postponed.unwrap_or_default());
    }

    /// Recycles those of some leads of a list that `recycling` chooses, and counts them all.
    ///
    /// # Errors
    /// When the list is withdrawn, its campaign is unknown, or the choice is unusable.
    pub fn recycle(
        &mut self,
        list: &ListRecord,
        leads: &[LeadRecord],
        recycling: &Recycling,
        counts: &mut RecyclingCounts,
    ) -> Result<(), Rejection> {
        let ListRecord { list_id, campaign_id, company_id, .. } =
            self.open_list(&list.campaign_id, &list.list_id)?.ok_or(Rejection::UnknownList)?;
        let subject = self.campaign(&company_id, &campaign_id)?;
        recycling.check(subject)?;
        let chosen = leads.iter().filter(|it| counts.add(self.index(), subject, recycling, it));
        let (lead_ids, attempt_count): (Vec<LeadId>, _) =
            (chosen.map(|it| it.lead_id.clone()).collect(), recycling.attempt_count);
        if !lead_ids.is_empty() {
            self.record(CampaignFact::LeadsRecycled {
                list_id,
                campaign_id,
                company_id,
                lead_ids,
                attempt_count,
            });
        }
        Ok(())
    }

    /// Closes a lead as it was closed before, if it was recycled from `since` on and has not been dialled. Returns whether it was waiting.
    pub fn undo_recycling(&mut self, lead: &LeadRecord, since: Timestamp) -> bool {
        let state = lead.state();
        let undone = state.recycled.filter(|(at, _)| *at >= since && !state.calling);
        undone.inspect(|(_, reason)| self.close(lead, *reason)).is_some() && state.closed.is_none()
    }
}
