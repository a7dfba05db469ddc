//! Stores a lead with everything that finds or counts it: its place in the queue, its tally and its callback.

use trunkline_model::facts::campaigns::AttemptCause;
use trunkline_model::kernel::rows::{Order, RowsMut, between, end_of, read, write};
use trunkline_model::vocabulary::{LeadId, Millis, Timestamp};

use crate::fold::group_name;
use crate::index::{Index, key};
use crate::lead::{LeadClass, LeadEvent, LeadRecord, LeadState, LeadTally};
use crate::records::LeadGroup;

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
    store_lead(rows, Some(before.into()), &mut lead);
    Some(lead)
}

pub(crate) fn store_lead(rows: &mut dyn RowsMut, before: Option<LeadClass>, lead: &mut LeadRecord) {
    let (key, state) = (key::tally(&lead.campaign_id, &lead.list_id), lead.state());
    callback_keys(lead, &state).iter().for_each(|key| write(rows, key, &lead.lead_id));
    let (mut tallies, class) = (read::<Vec<LeadTally>>(&*rows, &key).unwrap_or_default(), state.into());
    tallies.iter_mut().filter(|it| Some(&it.class) == before.as_ref()).for_each(|it| it.count -= 1);
    match tallies.iter_mut().find(|it| it.class == class) {
        Some(tally) => tally.count += 1,
        None => tallies.push(LeadTally { list_id: lead.list_id.clone(), class, count: 1 }),
    }
    tallies.retain(|it| it.count > 0);
    write(rows, &key, &tallies);
    enqueue(rows, lead, Timestamp(0));
}

fn callback_keys(lead: &LeadRecord, state: &LeadState) -> Vec<String> {
    let Some(due_at) = state.callback.filter(|_| state.closed.is_none() && !state.calling) else {
        return Vec::new();
    };
    let owners = state.callback_owner.iter().map(|it| it.as_str()).chain([lead.campaign_id.as_str()]);
    owners.map(|of| key::callback(of, due_at.0, lead.lead_id.as_str())).collect()
}

/// Writes a lead, and queues it for its turn or for `not_before`. The queue only says when to look at a lead again: a
/// postponement is in no log, and a new owner repeats it.
pub(crate) fn enqueue(rows: &mut dyn RowsMut, lead: &mut LeadRecord, not_before: Timestamp) {
    let (state, old_key) = (lead.state(), std::mem::take(&mut lead.queue_key));
    if !old_key.is_empty() {
        rows.remove(&old_key);
        change_length(rows, &old_key, -1);
    }
    if state.closed.is_none() && !state.calling {
        let (name, (slot, due_at)) =
            (group_name(&lead.list_id, &lead.place), slot_of(Index(&*rows), lead, &state));
        let (group_key, due_at) = (key::group(&lead.campaign_id, &name), due_at.max(not_before));
        lead.queue_key = key::queued(&name, slot as u8, due_at.0, &lead.lead_id);
        write(rows, &lead.queue_key, &(due_at, lead.lead_id.clone()));
        change_length(rows, &lead.queue_key, 1);
        if slot == QueueSlot::Unchecked {
            write(rows, &key::unchecked(&lead.list_id), &lead.list_id);
        }
        if rows.get(&group_key).is_none() {
            write(
                rows,
                &group_key,
                &LeadGroup { name, list_id: lead.list_id.clone(), place: lead.place.clone() },
            );
        }
    }
    write(rows, &key::lead(&lead.lead_id), &*lead);
}

fn slot_of(index: Index<'_>, lead: &LeadRecord, state: &LeadState) -> (QueueSlot, Timestamp) {
    let (cause, due_at) = state.turn();
    if cause == AttemptCause::Callback {
        let kept_until =
            state.callback.filter(|_| state.callback_owner.is_some()).map(|it| it + OWN_CALLBACK_KEPT_MS);
        return (QueueSlot::Callback, due_at.max(kept_until.unwrap_or_default()));
    }
    match index.settings(&lead.list_id).rank_of(lead) {
        None => (QueueSlot::Unchecked, Timestamp(0)),
        Some(rank) if rank.held => (QueueSlot::Held, Timestamp(0)),
        Some(rank) if due_at == Timestamp(0) => (QueueSlot::Untried, Timestamp(rank.position.into())),
        Some(_) => (QueueSlot::Retry, due_at),
    }
}

fn change_length(rows: &mut dyn RowsMut, queue_key: &str, change: i64) {
    let mut parts = queue_key.split('/').skip(1);
    let (Some(group), Some(Ok(slot))) = (parts.next(), parts.next().map(str::parse::<usize>)) else { return };
    let QueueLengths(mut lengths) = Index(&*rows).queue_lengths(group);
    lengths[slot] = lengths[slot].saturating_add_signed(change);
    write(rows, &key::queue_lengths(group), &lengths);
}
