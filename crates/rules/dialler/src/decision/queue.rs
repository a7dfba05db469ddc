//! Whose turn it is: agreed callbacks, then the lists by priority. Of one priority, due retries come first, and then the lists take
//! turns with their untried leads.

use std::collections::BTreeMap;

use trunkline_model::kernel::rows::read;
use trunkline_model::vocabulary::{LeadId, ListId, Millis, Timestamp};

use super::{Constraint, Decision};
use crate::index::{Index, key};
use crate::queue::{QueueSlot, enqueue};
use crate::{Answer, CampaignAt, LeadRecord, Rule, Verdict, verdict};

/// How many leads are passed over in one search. The next tick goes on.
const SKIPPED_COUNT_MAX: usize = 50;
/// When a lead is looked at again that waits for another call's end or for a free agent.
const RECHECK_MS: Millis = Millis::from_secs(5);
/// The longest postponement, so that a change of the rules reaches every lead.
const POSTPONED_MS_MAX: Millis = Millis::from_secs(3_600);

/// The groups of a campaign's leads that may be called now.
pub(super) struct OpenGroups {
    /// By priority.
    lists: Vec<OpenList>,
    /// Why other leads wait, and the first finding.
    pub obstacle: Option<(Constraint, String)>,
    pub opens_at: Option<Timestamp>,
    /// Groups without a waiting lead.
    empty: Vec<String>,
}

struct OpenList {
    list_id: ListId,
    priority: u32,
    opened_at: Timestamp,
    /// Whether a manager has chosen its order. Otherwise the leads whose hours end soonest come first.
    ordered: bool,
    /// Whether only its callbacks are called, until its filter and order are applied.
    sorting: bool,
    /// With the end of their hours.
    groups: Vec<(String, Timestamp)>,
}

impl OpenGroups {
    fn of(index: Index<'_>, subject: CampaignAt<'_>) -> Self {
        let mut open = Self { lists: Vec::new(), obstacle: None, opens_at: None, empty: Vec::new() };
        let (mut places, mut by_list, mut held_by) =
            (BTreeMap::new(), BTreeMap::<ListId, Vec<_>>::new(), None);
        for group in index.groups(&subject.campaign.campaign_id) {
            let lengths = index.queue_lengths(&group.name);
            match lengths.total() {
                0 => open.empty.push(group.name),
                count if count == lengths.of(QueueSlot::Held) => held_by = Some("a filter holds leads back"),
                _ => by_list.entry(group.list_id).or_default().push((group.name, group.place)),
            }
        }
        for (list_id, groups) in by_list {
            let Some(list) = index.list(&list_id).filter(|it| it.is_callable()) else { continue };
            let (settings, sorting) =
                (index.settings(&list_id), index.sorting(&list_id).is_some_and(|it| it.blocking));
            if settings.paused_since(subject.at).is_some() {
                held_by = Some("a list is paused");
                continue;
            }
            held_by = sorting.then_some("a list is being sorted").or(held_by);
            let with_end = |(name, place)| {
                Some((name, (*places.entry(place).or_insert_with_key(|it| open.check(index, subject, it)))?))
            };
            let groups = groups.into_iter().filter_map(with_end).collect();
            let ordered = settings.selection.descending || !settings.selection.order_column.is_empty();
            open.lists.push(OpenList {
                list_id,
                priority: settings.priority,
                opened_at: list.opened_at,
                ordered,
                sorting,
                groups,
            });
        }
        open.lists.sort_by_key(|it| (it.priority, it.opened_at));
        open.obstacle = open.obstacle.or(held_by.map(|it| (Constraint::Leads, it.to_owned())));
        open
    }

    /// When the hours of a place end, if it may be called now. Otherwise notes why not.
    fn check(
        &mut self,
        index: Index<'_>,
        subject: CampaignAt<'_>,
        place: &crate::Place,
    ) -> Option<Timestamp> {
        let check = subject.rules_of(place).check_place(index);
        if let Answer::NotBefore(at) = check.answer {
            self.opens_at = Some(self.opens_at.map_or(at, |it| it.min(at)));
        }
        match check.rule {
            _ if check.answer == Answer::Yes => return Some(check.at.unwrap_or(Timestamp(i64::MAX))),
            Rule::Hours => _ = self.obstacle.get_or_insert((Constraint::Hours, check.text)),
            _ => self.obstacle = Some((Constraint::Rules, check.text)),
        }
        None
    }

    /// When the hours of the last open group end.
    pub fn closes_at(&self) -> Option<Timestamp> {
        self.lists.iter().flat_map(|it| &it.groups).map(|it| it.1).max().filter(|it| it.0 < i64::MAX)
    }

    /// The first leads whose turn has come, in their order.
    pub fn due(&self, index: Index<'_>, now: Timestamp, count_max: usize) -> Vec<LeadId> {
        let first_of = |lists: &[OpenList], slot: QueueSlot, wanted: usize| {
            let mut first = Vec::new();
            for list in lists.iter().filter(|it| wanted > 0 && (slot == QueueSlot::Callback || !it.sorting)) {
                for (group, closes_at) in &list.groups {
                    let urgency =
                        if slot == QueueSlot::Untried && !list.ordered { *closes_at } else { Timestamp(0) };
                    first.extend(index.due(group, slot, now, wanted).into_iter().map(|it| (urgency, it)));
                    first.sort();
                    first.truncate(wanted);
                }
            }
            first.into_iter().map(|(_, (_, lead_id))| lead_id)
        };
        let mut due: Vec<LeadId> = first_of(&self.lists, QueueSlot::Callback, count_max).collect();
        for equal in self.lists.chunk_by(|a, b| a.priority == b.priority) {
            due.extend(first_of(equal, QueueSlot::Retry, count_max - due.len()));
            let (wanted, mut turns) = (count_max - due.len(), Vec::new());
            for list in equal.iter().filter(|_| wanted > 0) {
                let last_turn: u64 = read(index.0, &key::last_turn(&list.list_id)).unwrap_or(0);
                let own = first_of(std::slice::from_ref(list), QueueSlot::Untried, wanted);
                turns.extend(own.enumerate().map(|(round, lead_id)| ((round, last_turn), lead_id)));
                turns.sort_by_key(|it| it.0);
                turns.truncate(wanted);
            }
            due.extend(turns.into_iter().map(|it| it.1));
        }
        due
    }
}

impl Index<'_> {
    /// The first leads of a campaign whose turn has come and whose hours are open, in the order of their calls.
    pub fn due_leads(self, subject: CampaignAt<'_>, count_max: usize) -> Vec<LeadId> {
        OpenGroups::of(self, subject).due(self, subject.at, count_max)
    }
}

impl Decision<'_> {
    pub(super) fn open_groups(&mut self, subject: CampaignAt<'_>) -> OpenGroups {
        let open = OpenGroups::of(self.index(), subject);
        open.empty.iter().for_each(|name| self.rows.remove(&key::group(&subject.campaign.campaign_id, name)));
        open
    }

    /// The next lead that may be called. Those before it are closed or postponed. Unless the call is `covered` by a waiting
    /// agent, leads that need one are passed over.
    pub(super) fn next_lead(
        &mut self,
        subject: CampaignAt<'_>,
        open: &OpenGroups,
        covered: bool,
    ) -> Option<(LeadRecord, Verdict)> {
        if self.clock_behind || self.awaits_missed_calls() {
            return None;
        }
        for _ in 0..SKIPPED_COUNT_MAX {
            let lead = self.index().lead(&open.due(self.index(), self.now, 1).pop()?)?;
            let verdict = verdict(self.index(), subject, &lead);
            match verdict.answer {
                Answer::Yes if covered || !verdict.evidence.agent_required => return Some((lead, verdict)),
                Answer::Yes | Answer::NotNow => self.postpone(lead, self.now + RECHECK_MS),
                Answer::NotBefore(at) => self.postpone(lead, at.min(self.now + POSTPONED_MS_MAX)),
                Answer::Never(reason) => self.close(&lead, reason),
            }
        }
        None
    }

    pub(super) fn postpone(&mut self, lead: LeadRecord, until: Timestamp) {
        enqueue(self.rows, &mut [lead], until);
    }
}
