//! Whose turn it is: agreed callbacks, then due retries, then new leads, those whose hours end soonest first.

use std::collections::BTreeMap;

use trunkline_model::facts::campaigns::AttemptCause;
use trunkline_model::vocabulary::{LeadId, Millis, Timestamp};

use super::{Constraint, Decision};
use crate::fold::enqueue;
use crate::index::{Index, key};
use crate::{Answer, CampaignAt, LeadRecord, Verdict, verdict};

/// How many leads are passed over in one search. The next tick goes on.
const SKIPPED_COUNT_MAX: usize = 50;
/// When a lead is looked at again that waits for another call's end or for a free agent.
const RECHECK_MS: Millis = Millis::from_secs(5);
/// The longest postponement, so that a change of the rules reaches every lead.
const POSTPONED_MS_MAX: Millis = Millis::from_secs(3_600);

/// The groups of a campaign's leads that may be called now.
pub(super) struct OpenGroups {
    /// With the end of their hours.
    groups: Vec<(String, Timestamp)>,
    /// Why other leads wait, and the first finding.
    pub obstacle: Option<(Constraint, String)>,
    pub opens_at: Option<Timestamp>,
    /// Groups without a waiting lead.
    empty: Vec<String>,
}

impl OpenGroups {
    fn of(index: Index<'_>, subject: CampaignAt<'_>) -> Self {
        let mut open = Self { groups: Vec::new(), obstacle: None, opens_at: None, empty: Vec::new() };
        let mut places = BTreeMap::new();
        for group in index.groups(&subject.campaign.campaign_id) {
            if index.waiting(&group.name, 1).is_empty() {
                open.empty.push(group.name);
            } else if index.list(&group.list_id).is_some_and(|it| it.is_callable()) {
                let closes_at = places.entry(group.place).or_insert_with_key(|place| {
                    let rules = subject.rules_of(place);
                    let (hours, mut checks) = (rules.check_hours(), rules.check_campaign(index).into_iter());
                    if let Some(check) = checks.find(|it| it.answer != Answer::Yes) {
                        open.obstacle = Some((Constraint::Rules, check.text));
                        return None;
                    }
                    if hours.answer == Answer::Yes {
                        return Some(hours.at.unwrap_or(Timestamp(i64::MAX)));
                    }
                    if let Answer::NotBefore(at) = hours.answer {
                        open.opens_at = Some(open.opens_at.map_or(at, |it| it.min(at)));
                    }
                    open.obstacle.get_or_insert((Constraint::Hours, hours.text));
                    None
                });
                open.groups.extend(closes_at.map(|at| (group.name, at)));
            }
        }
        open
    }

    /// When the hours of the last open group end.
    pub fn closes_at(&self) -> Option<Timestamp> {
        self.groups.iter().map(|it| it.1).max().filter(|it| it.0 < i64::MAX)
    }

    /// The first leads whose turn has come, in their order.
    pub fn due(&self, index: Index<'_>, now: Timestamp, count_max: usize) -> Vec<LeadId> {
        let mut due = Vec::new();
        for cause in AttemptCause::ALL.iter().copied() {
            let (wanted, mut of_cause) = (count_max - due.len(), Vec::new());
            for (group, closes_at) in self.groups.iter().filter(|_| wanted > 0) {
                let urgency = if cause == AttemptCause::NewLead { *closes_at } else { Timestamp(0) };
                of_cause.extend(index.due(group, cause, now, wanted).into_iter().map(|it| (urgency, it)));
                of_cause.sort();
                of_cause.truncate(wanted);
            }
            due.extend(of_cause.into_iter().map(|(_, (_, lead_id))| lead_id));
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
        if self.clock_behind {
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

    pub(super) fn postpone(&mut self, mut lead: LeadRecord, until: Timestamp) {
        enqueue(self.rows, &mut lead, until);
    }
}
