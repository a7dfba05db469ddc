//! The agents' work. [`WorkFold`] measures it; this module keeps its slices by contact and adds them up by agent.

mod annotations;
mod contact;
mod reported;
mod timesheet;
mod totals;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

pub use self::annotations::{Annotations, SavedAnswers};
pub use self::contact::{ContactWork, OfferWork, WorkIndex};
pub use self::reported::{REPORTED_MARGIN, handled_totals, reported_agent, reported_contact};
use self::timesheet::Booking;
pub use self::timesheet::{Account, ActivitySpan, Quarter, Quarters, SpanActivity, Timesheet};
pub use self::totals::WorkTotals;
use crate::contacts::ContactRecord;
use crate::moves::arrivals;
use trunkline_model::facts::{AgentFact, ContactFact, Outcome, Recorded};
use trunkline_model::kernel::StateHasher;
use trunkline_model::vocabulary::{AgentId, ContactId, Timestamp};
use trunkline_work::{AgentState, Finished, Presence, WorkActivity, WorkFold};

/// Every agent's timesheet, in total and by quarter-hour, and the work for each contact.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Agents {
    /// What is not finished. Only a store's restore may change it directly.
    pub fold: WorkFold,
    /// What is finished, by contact.
    pub work: WorkIndex,
    sheets: BTreeMap<AgentId, Timesheet>,
    /// Time booked since the last [`Agents::take_quarters`].
    quarters: Quarters,
    newest_at: Option<Timestamp>,
}

impl Agents {
    /// Applies a record of the agents log. A fact whose sequence is not higher than its agent's last one changes nothing.
    pub fn fold_agents(&mut self, outcome: &Outcome<AgentFact>) -> Vec<Finished> {
        for agent_id in arrivals(outcome, |it| self.sequence(it)).collect::<Vec<_>>() {
            // A phone may have gone while the agent was in another cell. The sign-in registers the others again.
            self.sheets.entry(agent_id.clone()).or_default().devices.clear();
        }
        for Recorded { meta, fact } in &outcome.facts {
            self.newest_at = self.newest_at.max(Some(meta.occurred_at));
            let new = |it: &&AgentId| self.fold.agents().get(*it).is_none_or(|it| it.is_new(meta));
            if let Some(agent_id) = fact.agent_id().filter(new) {
                self.sheets.entry(agent_id.clone()).or_default().track_devices(fact);
                self.work.annotate(fact, meta.occurred_at);
            }
        }
        let finished = self.fold.fold_agents(outcome);
        self.keep(finished)
    }

    /// Applies a fact of the contacts log. The caller leaves out those that follow the end of their contact.
    pub fn fold_contact(&mut self, event: &Recorded<ContactFact>) -> Vec<Finished> {
        let finished = self.fold.fold_contact(event);
        self.keep(finished)
    }

    fn keep(&mut self, finished: Vec<Finished>) -> Vec<Finished> {
        for it in &finished {
            match it {
                Finished::Between(between) => self.book(&Booking::of_between(between)),
                Finished::Work(work) => {
                    Booking::of_work(work).for_each(|it| self.book(&it));
                    self.work.add(work);
                }
                // Their slices come with the others.
                Finished::Conversation(_) | Finished::Session(_) | Finished::EndWithoutBegin(..) => {}
            }
        }
        finished
    }

    fn book(&mut self, booking: &Booking<'_>) {
        booking.add_to_sheet(self.sheets.entry(booking.agent_id.clone()).or_default());
        booking.add_to_quarters(&mut self.quarters);
    }

    /// The sequence of the agent's last fact; zero before the first.
    pub fn sequence(&self, agent_id: &AgentId) -> u64 {
        self.fold.agents().get(agent_id).map_or(0, AgentState::sequence)
    }

    /// Adds the state to a digest. The log position is excluded, so facts about no agent, such as lease facts, change nothing.
    pub fn hash_into(&self, hasher: &mut StateHasher) {
        // What the fold remembers of a contact depends on which log came first. Its work does not.
        hasher.text("agents").saved(&self.sheets).saved(self.fold.agents());
        hasher.canonical_v1(&self.work.set_hash());
    }
}

/// Timesheets.
impl Agents {
    /// The finished time of each agent.
    pub fn sheets(&self) -> &BTreeMap<AgentId, Timesheet> {
        &self.sheets
    }

    /// The timesheets with the time that is not finished, up to `until`.
    pub fn sheets_until(&self, until: Timestamp) -> BTreeMap<AgentId, Timesheet> {
        let mut sheets = self.sheets.clone();
        self.each_open(
            Timestamp(i64::MIN)..until,
            |_| true,
            |it| {
                it.add_to_sheet(sheets.entry(it.agent_id.clone()).or_default());
            },
        );
        sheets
    }

    /// Finished time since [`Agents::take_quarters`] was called last.
    pub fn quarters(&self) -> &Quarters {
        &self.quarters
    }

    pub fn take_quarters(&mut self) -> Quarters {
        std::mem::take(&mut self.quarters)
    }

    /// The chosen agents' time in `period` that is not finished. The period must not reach into the future.
    pub fn open_quarters(&self, period: Range<Timestamp>, chosen: impl Fn(&AgentId) -> bool) -> Quarters {
        let mut quarters = Quarters::new();
        self.each_open(period, chosen, |it| it.add_to_quarters(&mut quarters));
        quarters
    }

    fn each_open(
        &self,
        period: Range<Timestamp>,
        chosen: impl Fn(&AgentId) -> bool,
        mut each: impl FnMut(Booking<'_>),
    ) {
        let (work, between) = self.fold.open(period.end, chosen);
        let all = work.iter().flat_map(Booking::of_work).chain(between.iter().map(Booking::of_between));
        all.filter_map(|it| it.within(&period)).for_each(&mut each);
    }

    pub fn newest_at(&self) -> Option<Timestamp> {
        self.newest_at
    }

    pub fn restore_sheet(&mut self, agent_id: AgentId, sheet: Timesheet) {
        self.sheets.insert(agent_id, sheet);
    }

    pub fn restore_newest_at(&mut self, at: Option<Timestamp>) {
        self.newest_at = self.newest_at.max(at);
    }
}

/// The work for a contact.
impl Agents {
    /// A contact's work as reports count it: what is finished, and what is known of the conversations that have ended. It does
    /// not depend on the present time.
    pub fn work_of(&self, record: &ContactRecord) -> Cow<'_, ContactWork> {
        let finished = self.work.of_contact(&record.contact_id);
        let open = record.history.agents.iter().filter(|it| finished.of_segment(it).is_none());
        match open.filter_map(|it| it.ended_at).max() {
            Some(ended_at) => Cow::Owned(self.work_until(&record.contact_id, ended_at)),
            None => Cow::Borrowed(finished),
        }
    }

    /// A contact's work, with that of the agents who are on the line or in wrap-up at `now`.
    pub fn work_until(&self, contact_id: &ContactId, now: Timestamp) -> ContactWork {
        let mut work = self.work.of_contact(contact_id).clone();
        self.fold.open_of_contact(contact_id, now).iter().for_each(|it| work.add(it));
        work
    }

    /// The contacts that an agent is offered, serves or wraps up.
    pub fn contacts_of(&self, agent_id: &AgentId) -> impl Iterator<Item = &ContactId> + use<'_> {
        let offers = self.fold.agents().get(agent_id).map(AgentState::offers).unwrap_or_default();
        offers.into_iter().filter_map(|(subject, _)| subject.contact_id.as_ref())
    }

    /// A test of whether all work for a contact is finished, or there was none. Making it takes a look at every agent.
    pub fn finished(&self) -> impl Fn(&ContactId) -> bool + '_ {
        let offers = self.fold.agents().values().flat_map(AgentState::offers);
        let engaged: BTreeSet<&ContactId> =
            offers.filter_map(|(subject, _)| subject.contact_id.as_ref()).collect();
        move |contact_id| !engaged.contains(contact_id) && !self.fold.contacts().contains_key(contact_id)
    }
}

/// What agents do now.
impl Agents {
    /// The activity with the strongest claim on the agent; `None` when signed out.
    pub fn current(&self, agent_id: &AgentId) -> Option<Account> {
        let agent = self.fold.agents().get(agent_id)?;
        Some(match (agent.offers().first(), agent.presence()?) {
            (Some((subject, activity)), _) => Account::of_offer(subject, *activity),
            (None, Presence::NotReady(reason)) => Account::between_contacts(WorkActivity::Paused, reason),
            (None, Presence::Ready) => Account::between_contacts(WorkActivity::Idle, ""),
        })
    }

    pub fn signed_in(&self, agent_id: &AgentId) -> bool {
        self.fold.agents().get(agent_id).is_some_and(|it| it.presence().is_some())
    }

    pub fn has_device(&self, agent_id: &AgentId) -> bool {
        self.sheets.get(agent_id).is_some_and(|it| !it.devices.is_empty())
    }

    /// Whether the agent could take a call: ready, without an offer, and with a device.
    pub fn available(&self, agent_id: &AgentId) -> bool {
        self.current(agent_id).is_some_and(|it| it.activity == WorkActivity::Idle)
            && self.has_device(agent_id)
    }
}
