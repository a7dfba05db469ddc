//! Stores a lead with everything that finds or counts it: its place in the queue, its tally and its callback.

use trunkline_model::facts::campaigns::AttemptCause;
use trunkline_model::kernel::rows::{Order, RowsMut, between, end_of, read, write};
use trunkline_model::vocabulary::{LeadId, Millis, Timestamp};

use crate::fold::group_name;
use crate::index::{Index, key};
use crate::lead::{LeadClass, LeadEvent, LeadRecord, LeadState, LeadTally};
use crate::records::LeadGroup;
use crate::steering::ListSettings;

/// How long after its time a callback is kept for its agent. The person expects the call, so any agent gets it then.
pub const OWN_CALLBACK_KEPT_MS: Millis = Millis::from_secs(900);

/// The parts of a group's queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum QueueSlot {
    Callback,
    Retry,
    /// New and recycled leads. Their positions stand for times long past, so a postponed one follows them all.
    Untried,
    /// The list's filter holds them back.
    Held,
    /// Their cells have to be opened for the list's filter or order.
    Unchecked,
}

/// How many leads wait in each slot of a group's queue.
pub(crate) struct QueueLengths(Vec<u64>);

impl QueueLengths {
    pub fn of(&self, slot: QueueSlot) -> u64 {
        self.0[slot as usize]
    }

    pub fn total(&self) -> u64 {
        self.0.iter().sum()
    }
}

impl Index<'_> {
    pub(crate) fn queue_lengths(self, group: &str) -> QueueLengths {
        let empty = || vec![0; QueueSlot::Unchecked as usize + 1];
        QueueLengths(read(self.0, &key::queue_lengths(group)).unwrap_or_else(empty))
    }

    /// The leads of a slot whose turn has come, with the time since when, in their order.
    pub(crate) fn due(
        self,
        group: &str,
        slot: QueueSlot,
        now: Timestamp,
        count_max: usize,
    ) -> Vec<(Timestamp, LeadId)> {
        let from = key::queue(group, slot as u8);
        between(self.0, &from, &format!("{from}{:015}~", now.0), Order::Ascending, count_max)
    }

    /// The open leads with a callback, by its time. `of` is the id of their campaign, or of the agent whose own callbacks they are.
    pub fn callbacks(
        self,
        of: &str,
        after: Option<&(Timestamp, String)>,
        count_max: usize,
    ) -> Vec<LeadRecord> {
        let all = key::callbacks(of);
        let from = after.map_or_else(|| all.clone(), |(at, lead_id)| key::callback(of, at.0, lead_id) + " ");
        let ids: Vec<LeadId> = between(self.0, &from, &end_of(&all), Order::Ascending, count_max);
        ids.iter().filter_map(|it| self.lead(it)).collect()
    }
}

pub(crate) fn add_event(rows: &mut dyn RowsMut, lead_id: &LeadId, at: Timestamp, event: LeadEvent) {
    change_lead(rows, lead_id, |lead| lead.events.push((at, event)));
}

pub(crate) fn change_lead(
    rows: &mut dyn RowsMut,
    lead_id: &LeadId,
    change: impl FnOnce(&mut LeadRecord),
) -> Option<LeadRecord> {
    let mut lead = Index(&*rows).lead(lead_id)?;
    let before = lead.state();
    callback_keys(&lead, &before).iter().for_each(|key| rows.remove(key));
    change(&mut lead);
    store_leads(rows, Some(before.into()), std::slice::from_mut(&mut lead));
    Some(lead)
}

/// Stores leads of one list and one place, which all had the class `before`.
pub(crate) fn store_leads(rows: &mut dyn RowsMut, before: Option<LeadClass>, leads: &mut [LeadRecord]) {
    let key = key::tally(&leads[0].campaign_id, &leads[0].list_id);
    let mut tallies: Vec<LeadTally> = read(&*rows, &key).unwrap_or_default();
    for lead in &*leads {
        let state = lead.state();
        callback_keys(lead, &state).iter().for_each(|key| write(rows, key, &lead.lead_id));
        tallies.iter_mut().filter(|it| Some(&it.class) == before.as_ref()).for_each(|it| it.count -= 1);
        let class = state.into();
        match tallies.iter_mut().find(|it| it.class == class) {
            Some(tally) => tally.count += 1,
            None => tallies.push(LeadTally { list_id: lead.list_id.clone(), class, count: 1 }),
        }
    }
    tallies.retain(|it| it.count > 0);
    write(rows, &key, &tallies);
    enqueue(rows, leads, Timestamp(0));
}

fn callback_keys(lead: &LeadRecord, state: &LeadState) -> Vec<String> {
    let Some(due_at) = state.callback.filter(|_| state.closed.is_none() && !state.calling) else {
        return Vec::new();
    };
    let owners = state.callback_owner.iter().map(|it| it.as_str()).chain([lead.campaign_id.as_str()]);
    owners.map(|of| key::callback(of, due_at.0, lead.lead_id.as_str())).collect()
}

/// Writes leads of one list and one place, and queues each for its turn or for `not_before`. The queue only says when to look at a
/// lead again: a postponement is in no log, and a new owner repeats it.
pub(crate) fn enqueue(rows: &mut dyn RowsMut, leads: &mut [LeadRecord], not_before: Timestamp) {
    leads.iter_mut().for_each(|lead| dequeue(rows, &std::mem::take(&mut lead.queue_key)));
    let (name, settings) =
        (group_name(&leads[0].list_id, &leads[0].place), Index(&*rows).settings(&leads[0].list_id));
    let QueueLengths(mut lengths) = Index(&*rows).queue_lengths(&name);
    for lead in &mut *leads {
        let state = lead.state();
        if state.closed.is_none() && !state.calling {
            let (slot, due_at) = slot_of(&settings, lead, &state);
            let due_at = due_at.max(not_before);
            lead.queue_key = key::queued(&name, slot as u8, due_at.0, &lead.lead_id);
            write(rows, &lead.queue_key, &(due_at, lead.lead_id.clone()));
            lengths[slot as usize] += 1;
            if slot == QueueSlot::Unchecked {
                write(rows, &key::unchecked(&lead.list_id), &lead.list_id);
            }
        }
        write(rows, &key::lead(&lead.lead_id), &*lead);
    }
    let Some(lead) = leads.iter().find(|it| !it.queue_key.is_empty()) else { return };
    write(rows, &key::queue_lengths(&name), &lengths);
    let group_key = key::group(&lead.campaign_id, &name);
    if rows.get(&group_key).is_none() {
        write(
            rows,
            &group_key,
            &LeadGroup { name, list_id: lead.list_id.clone(), place: lead.place.clone() },
        );
    }
}

fn slot_of(settings: &ListSettings, lead: &LeadRecord, state: &LeadState) -> (QueueSlot, Timestamp) {
    let (cause, due_at) = state.turn();
    if cause == AttemptCause::Callback {
        let kept_until =
            state.callback.filter(|_| state.callback_owner.is_some()).map(|it| it + OWN_CALLBACK_KEPT_MS);
        return (QueueSlot::Callback, due_at.max(kept_until.unwrap_or_default()));
    }
    match settings.rank_of(lead) {
        None => (QueueSlot::Unchecked, Timestamp(0)),
        Some(rank) if rank.held => (QueueSlot::Held, Timestamp(0)),
        Some(rank) if due_at == Timestamp(0) => (QueueSlot::Untried, Timestamp(rank.position.into())),
        Some(_) => (QueueSlot::Retry, due_at),
    }
}

/// The key is empty for a lead that does not wait.
fn dequeue(rows: &mut dyn RowsMut, queue_key: &str) {
    let mut parts = queue_key.split('/').skip(1);
    let (Some(group), Some(Ok(slot))) = (parts.next(), parts.next().map(str::parse::<usize>)) else { return };
    let QueueLengths(mut lengths) = Index(&*rows).queue_lengths(group);
    rows.remove(queue_key);
    lengths[slot] = lengths[slot].saturating_sub(1);
    write(rows, &key::queue_lengths(group), &lengths);
}
