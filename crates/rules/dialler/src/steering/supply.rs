//! A campaign's waiting and due leads, by list and by time zone.

use std::collections::BTreeMap;

use trunkline_model::kernel::rows::{Order, end_of};
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::ListSettings;
use crate::index::{Index, key};
use crate::queue::QueueSlot;
use crate::{Answer, CampaignAt, LeadClass, ListRecord, Place};

/// The most rows of a slot that are counted one by one.
const COUNTED_MAX: usize = 10_000;
/// The attempts of this time give the pace, if there are enough of them.
const PACE_MS: Millis = Millis::from_secs(900);
const PACE_ATTEMPT_COUNT_MIN: usize = 10;

#[derive(Debug, Default)]
pub struct LeadSupply {
    /// By priority, then oldest first.
    pub lists: Vec<ListSupply>,
    /// With their leads.
    pub zones: BTreeMap<ZoneSupply, u64>,
    pub due_count: u64,
    pub callback_count: u64,
    pub lasts_until: Option<Timestamp>,
}

#[derive(Debug)]
pub struct ListSupply {
    pub list: ListRecord,
    pub settings: ListSettings,
    pub paused_at: Option<Timestamp>,
    /// `None` unless the list waits for its filter or order.
    pub sorted_percent: Option<u32>,
    pub open_count: u64,
    pub due_count: u64,
    pub held_count: u64,
    pub recycled_count: u64,
}

impl ListSupply {
    pub fn state(&self) -> &'static str {
        match self {
            Self { paused_at: Some(_), .. } => "paused",
            Self { open_count: 0, .. } => "used_up",
            Self { sorted_percent: Some(_), .. } => "sorting",
            Self { due_count: 0, .. } => "waiting",
            _ => "due",
        }
    }
}

/// Time zones with the same calling hours.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ZoneSupply {
    pub closed: bool,
    /// Empty unless the leads wait for something other than the next opening.
    pub obstacle: String,
    /// When the hours end, or else open.
    pub changes_at: Option<Timestamp>,
    pub time_zones: Vec<String>,
}

impl ZoneSupply {
    fn of(index: Index<'_>, subject: CampaignAt<'_>, place: &Place) -> Self {
        let rules = subject.rules_of(place);
        let check = rules.check_place(index);
        let (obstacle, changes_at) = match check.answer {
            Answer::Yes => (String::new(), check.at),
            Answer::NotBefore(at) => (String::new(), Some(at)),
            Answer::NotNow | Answer::Never(_) => (check.text, None),
        };
        Self { closed: check.answer != Answer::Yes, obstacle, changes_at, time_zones: rules.known_zones() }
    }
}

impl Index<'_> {
    pub fn lead_supply(self, subject: CampaignAt<'_>) -> LeadSupply {
        let (campaign_id, now) = (&subject.campaign.campaign_id, subject.at);
        let (mut supply, groups, mut places) =
            (LeadSupply::default(), self.groups(campaign_id), BTreeMap::new());
        for list in self.lists(campaign_id).into_iter().filter(ListRecord::is_callable) {
            let (settings, tallies) = (self.settings(&list.list_id), self.list_tallies(&list));
            let count = |is: fn(&LeadClass) -> bool| {
                tallies.iter().filter(|it| is(&it.class)).map(|it| it.count).sum()
            };
            let mut own = ListSupply {
                paused_at: settings.paused_since(Timestamp(i64::MAX)),
                sorted_percent: self.sorting(&list.list_id).filter(|it| it.blocking).map(|it| it.percent),
                open_count: count(|it| it.closed.is_none()),
                recycled_count: count(|it| it.recycled && !it.calling),
                due_count: 0,
                held_count: 0,
                list,
                settings,
            };
            for group in groups.iter().filter(|it| it.list_id == own.list.list_id) {
                let lengths = self.queue_lengths(&group.name);
                own.held_count += lengths.of(QueueSlot::Held);
                supply.callback_count += lengths.of(QueueSlot::Callback);
                let waiting_count = lengths.total() - lengths.of(QueueSlot::Held);
                if own.paused_at.is_some() || waiting_count == 0 {
                    continue;
                }
                let zone =
                    places.entry(&group.place).or_insert_with(|| ZoneSupply::of(self, subject, &group.place));
                *supply.zones.entry(zone.clone()).or_default() += waiting_count;
                if !zone.closed && own.sorted_percent.is_none() {
                    let slots = [QueueSlot::Callback, QueueSlot::Retry, QueueSlot::Untried];
                    own.due_count += slots
                        .iter()
                        .map(|it| self.due_count(&group.name, *it, lengths.of(*it), now))
                        .sum::<u64>();
                }
            }
            supply.due_count += own.due_count;
            supply.lists.push(own);
        }
        supply.lists.sort_by_key(|it| it.settings.priority);
        supply.lasts_until = self.time_for(subject, supply.due_count).map(|it| now + it);
        supply
    }

    /// Counts the leads that are not due if they are few, and otherwise those that are.
    fn due_count(self, group: &str, slot: QueueSlot, length: u64, now: Timestamp) -> u64 {
        let all = key::queue(group, slot as u8);
        let later = format!("{all}{:015}~", now.0);
        match self.0.range(&later, &end_of(&all), Order::Ascending, COUNTED_MAX).len() {
            COUNTED_MAX => self.0.range(&all, &later, Order::Ascending, COUNTED_MAX).len() as u64,
            later_count => length.saturating_sub(later_count as u64),
        }
    }

    /// How long so many attempts take at the campaign's recent pace.
    fn time_for(self, CampaignAt { campaign, at, .. }: CampaignAt<'_>, attempt_count: u64) -> Option<Millis> {
        let switch =
            Some(self.switch(&campaign.campaign_id, at)).filter(|it| it.running && attempt_count > 0)?;
        let since = (at - PACE_MS).max(switch.switched_at);
        let [from, to] = [since, at].map(|it| key::attempt_time(&campaign.campaign_id, it.0, ""));
        let recent_count = self.0.range(&from, &end_of(&to), Order::Ascending, usize::MAX).len();
        let all_ms = at.since(since).0.checked_mul(attempt_count.try_into().ok()?)?;
        Some(Millis(
            all_ms / i64::try_from(recent_count).ok().filter(|_| recent_count >= PACE_ATTEMPT_COUNT_MIN)?,
        ))
    }
}
