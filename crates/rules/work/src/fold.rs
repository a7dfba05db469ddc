//! Joins the two halves of each piece of work.

use std::collections::{BTreeMap, BTreeSet};

use crate::agent::AgentState;
use crate::conversation::ContactState;
use crate::engagement::Engagement;
use crate::session::Session;
use crate::slicing::{work_of, work_of_line};
use crate::work::{Between, Mark, Subject, Work};
use trunkline_model::facts::{AgentFact, ContactFact, Meta, Outcome, Recorded};
use trunkline_model::kernel::Saved;
use trunkline_model::vocabulary::{AgentId, Cell, ContactId, LogName, Millis, OfferId, Timestamp};

/// How long one half of a piece of work waits for the other, in the time of the other's log. Then that half is taken as lost.
/// A media node that is cut off may deliver its facts for an hour.
pub const HALF_WAIT_MAX: Millis = Millis::from_secs(2 * 3_600);

/// The most halves of work that one log of a cell may be ahead of the other while both catch up. Their contacts stay in memory.
pub const BACKLOG_MAX: usize = 5_000;

/// The fold of the agents log and the contacts log. Give it both logs of each of its cells, in any interleaving.
///
/// It holds all work of the log that is ahead, so a reader that catches up must keep the two in step: see
/// [`WorkFold::log_behind`] and [`Backlog::awaited`].
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct WorkFold {
    agents: BTreeMap<AgentId, AgentState>,
    contacts: BTreeMap<ContactId, ContactState>,
    clocks: BTreeMap<Cell, Clocks>,
    /// Derived from the contacts: at which time of which log a contact needs another look.
    timers: BTreeSet<Timer>,
    /// Derived from the contacts too.
    backlogs: BTreeMap<Cell, Backlog>,
}

/// When the newest fact of each log of a cell was recorded, imports aside.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Clocks {
    pub agents: Timestamp,
    pub contacts: Timestamp,
}

/// How many halves of work of a cell wait for each log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Backlog {
    pub for_agents: usize,
    pub for_contacts: usize,
}

impl Backlog {
    /// The log that the other one must wait for. Only the longer backlog counts, so the two never wait for each other.
    pub fn awaited(self) -> Option<LogName> {
        if self.for_agents > BACKLOG_MAX.max(self.for_contacts) {
            return Some(LogName::Agents);
        }
        (self.for_contacts > BACKLOG_MAX.max(self.for_agents)).then_some(LogName::Contacts)
    }
}

/// What a fact has finished. None of it changes later.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Finished {
    Between(Between),
    /// The agent has left the line and is released. The slices end there; [`Finished::Work`] repeats them, with the wrap-up.
    Conversation(Work),
    Work(Work),
    /// It follows all of its work.
    Session(Session),
    /// The contacts log ends a conversation that it never began.
    EndWithoutBegin(Subject, Mark),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Side {
    Agents,
    Contacts,
}

/// The contact is `None` only in the bounds of a range.
type Timer = (Cell, Side, Timestamp, Option<ContactId>);

impl WorkFold {
    /// Applies a record of the agents log. A release and the wrap-up that it starts are facts of one record.
    pub fn fold_agents(&mut self, outcome: &Outcome<AgentFact>) -> Vec<Finished> {
        let mut finished = Vec::new();
        for (nth, event) in outcome.facts.iter().enumerate() {
            self.fold_agent(event, &outcome.facts[nth + 1..], &mut finished);
        }
        // Only now, because an imported record has facts of a whole session.
        outcome.facts.last().into_iter().for_each(|it| self.tick(Side::Agents, &it.meta, &mut finished));
        finished
    }

    /// Applies a fact of the contacts log. A duplicate changes nothing while the fold holds its contact.
    pub fn fold_contact(&mut self, event: &Recorded<ContactFact>) -> Vec<Finished> {
        // It is no work, and would bring an ended contact back.
        if event.fact.may_follow_end() {
            return Vec::new();
        }
        let (mut finished, mut unbegun) = (Vec::new(), None);
        self.change_contact(event.fact.contact_id(), &mut finished, |contact| unbegun = contact.apply(event));
        finished.extend(unbegun.map(|subject| Finished::EndWithoutBegin(subject, Mark::of(&event.meta))));
        self.tick(Side::Contacts, &event.meta, &mut finished);
        finished
    }

    fn fold_agent(
        &mut self,
        event: &Recorded<AgentFact>,
        later: &[Recorded<AgentFact>],
        finished: &mut Vec<Finished>,
    ) {
        let Some(agent_id) = event.fact.agent_id() else { return };
        let wraps_up = |released: &OfferId| {
            let same_time = later.iter().take_while(|it| it.meta.occurred_at == event.meta.occurred_at);
            same_time.into_iter().any(
                |it| matches!(&it.fact, AgentFact::WrapUpStarted { offer_id, .. } if offer_id == released),
            )
        };
        let ended = self.agents.entry(agent_id.clone()).or_default().apply(agent_id, event, wraps_up);
        finished.extend(ended.between.map(Finished::Between));
        for engagement in ended.engagements {
            match engagement.subject.contact_id.clone().filter(|_| engagement.accepted.is_some()) {
                Some(contact_id) => self.change_contact(&contact_id, finished, |contact| {
                    contact.engagements.insert(engagement.subject.offer_id.clone(), engagement);
                }),
                None => self.finish(work_of(&engagement, None, event.meta.occurred_at), finished),
            }
        }
        if let AgentFact::WrapUpStarted { contact_id, .. } = &event.fact {
            self.change_contact(contact_id, finished, |_| {});
        }
        let sessions = self.agents.get_mut(agent_id).into_iter().flat_map(AgentState::take_finished_sessions);
        finished.extend(sessions.map(Finished::Session));
    }

    /// Advances a log's clock, and looks at the contacts that have waited for that.
    fn tick(&mut self, side: Side, meta: &Meta, finished: &mut Vec<Finished>) {
        // An import says nothing about how far the log's writers are, and may run on a machine with another time.
        if meta.imported() {
            return;
        }
        let clocks = self.clocks.entry(meta.cell).or_default();
        let clock = if side == Side::Agents { &mut clocks.agents } else { &mut clocks.contacts };
        let before = *clock;
        if meta.recorded_at <= before {
            return;
        }
        *clock = meta.recorded_at;
        let after = |at: Timestamp| (meta.cell, side, at + Millis(1), None);
        let due = self.timers.range(after(before)..after(meta.recorded_at));
        for contact_id in due.filter_map(|it| it.3.clone()).collect::<Vec<_>>() {
            self.change_contact(&contact_id, finished, |_| {});
        }
    }

    /// Changes a contact, and finishes the work whose halves are complete then.
    fn change_contact(
        &mut self,
        contact_id: &ContactId,
        finished: &mut Vec<Finished>,
        change: impl FnOnce(&mut ContactState),
    ) {
        let mut contact = self.contacts.remove(contact_id).unwrap_or_default();
        timers(contact_id, &contact).for_each(|it| _ = self.timers.remove(&it));
        self.count_backlog(&contact, |count| *count -= 1);
        change(&mut contact);
        self.finish_lines(&mut contact, finished);
        let unconnected = |it: &&Engagement| !contact.lines.contains_key(&it.subject.offer_id);
        let complete =
            contact.engagements.values().filter(unconnected).filter(|it| self.has_no_line(&contact, it));
        for offer_id in complete.map(|it| it.subject.offer_id.clone()).collect::<Vec<_>>() {
            let Some(engagement) = contact.engagements.remove(&offer_id) else { continue };
            let work = work_of(&engagement, None, engagement.reserved_at);
            finished.extend(work.conversation.is_some().then(|| conversation_of(&work, &work.traceparent)));
            self.finish(work, finished);
        }
        if contact.live() || !contact.lines.is_empty() || !contact.engagements.is_empty() {
            self.restore_contact(contact_id.clone(), contact);
        }
    }

    fn count_backlog(&mut self, contact: &ContactState, change: fn(&mut usize)) {
        for line in contact.lines.values().filter(|it| it.closed_at.is_some()) {
            change(&mut self.backlogs.entry(line.cell).or_default().for_agents);
        }
        for engagement in contact.engagements.values() {
            change(&mut self.backlogs.entry(engagement.cell).or_default().for_contacts);
        }
        self.backlogs.retain(|_, it| *it != Backlog::default());
    }

    /// Finishes the conversations that have ended, as far as the agents log has too.
    fn finish_lines(&mut self, contact: &mut ContactState, finished: &mut Vec<Finished>) {
        let ContactState { lines, engagements, .. } = contact;
        lines.retain(|offer_id, line| {
            let Some(closed_at) = line.closed_at else { return true };
            let open = self.agents.get(&line.subject.agent_id).and_then(|it| it.engagements.get(offer_id));
            let (work, over) = match (engagements.remove(offer_id), open) {
                (Some(engagement), _) => (work_of(&engagement, Some(line), closed_at), true),
                (None, Some(open)) if open.released.is_some() && !line.yielded => {
                    (work_of(open, Some(line), closed_at), false)
                }
                (None, None) if closed_at + HALF_WAIT_MAX <= self.clocks(line.cell).agents => {
                    (work_of_line(line, closed_at), true)
                }
                (None, _) => return true,
            };
            if !std::mem::replace(&mut line.yielded, true) {
                finished.push(conversation_of(&work, &line.traceparent));
            }
            if over {
                self.finish(work, finished);
            }
            !over
        });
    }

    /// Whether the contacts log will have no conversation for an engagement that has ended.
    fn has_no_line(&self, contact: &ContactState, engagement: &Engagement) -> bool {
        let Some(released) = &engagement.released else { return false };
        let clock = self.clocks(engagement.cell).contacts;
        if engagement.never_connected() || released.recorded_at + HALF_WAIT_MAX <= clock {
            return true;
        }
        // A contact is in its log before an agent is reserved for it. So if the log is past that, an unknown contact has ended.
        let gone = contact.ended || (!contact.live() && engagement.reserved_at < clock);
        !engagement.was_connected() && (gone || released.mark.at < contact.heard_at)
    }

    fn finish(&mut self, work: Work, finished: &mut Vec<Finished>) {
        let mut agent = self.agents.get_mut(&work.subject.agent_id);
        agent.iter_mut().for_each(|it| it.finished(&work));
        finished.push(Finished::Work(work));
        finished
            .extend(agent.into_iter().flat_map(AgentState::take_finished_sessions).map(Finished::Session));
    }
}

/// The work up to the end of its conversation. The wrap-up is left out, because the fold may or may not have seen it yet.
fn conversation_of(work: &Work, traceparent: &str) -> Finished {
    let ended = work.conversation.as_ref().and_then(|it| it.ended.clone());
    let until = ended.as_ref().map_or(Timestamp(i64::MAX), |it| it.at);
    let slices = work.slices.iter().filter_map(|it| it.within(it.from, until)).collect();
    let (wrap_up_code, traceparent) = (String::new(), traceparent.to_owned());
    Finished::Conversation(Work { slices, ended, wrap_up_code, traceparent, ..work.clone() })
}

fn timers<'a>(contact_id: &'a ContactId, contact: &'a ContactState) -> impl Iterator<Item = Timer> + 'a {
    let lines =
        contact.lines.values().filter_map(|it| Some((it.cell, Side::Agents, it.closed_at? + HALF_WAIT_MAX)));
    let engagements = contact.engagements.values().flat_map(|it| {
        let given_up_at = it.released.as_ref().map(|it| it.recorded_at + HALF_WAIT_MAX);
        given_up_at.into_iter().chain([it.reserved_at + Millis(1)]).map(|at| (it.cell, Side::Contacts, at))
    });
    lines.chain(engagements).map(|(cell, side, at)| (cell, side, at, Some(contact_id.clone())))
}

/// What is not finished, as of `now`. Later facts may still change it.
impl WorkFold {
    /// The work of all agents, and their time since their last fact. `chosen` selects the agents.
    pub fn open(&self, now: Timestamp, chosen: impl Fn(&AgentId) -> bool) -> (Vec<Work>, Vec<Between>) {
        let (mut work, mut between) = (Vec::new(), Vec::new());
        for (agent_id, agent) in self.agents.iter().filter(|(agent_id, _)| chosen(agent_id)) {
            let mut agent = agent.clone();
            between.extend(agent.count_until(agent_id, now));
            work.extend(agent.engagements.values().map(|it| self.open_work(it, now)));
        }
        for contact in self.contacts.values() {
            work.extend(self.waiting_work(contact, now).filter(|it| chosen(&it.subject.agent_id)));
        }
        (work, between)
    }

    /// The work for one contact. It lacks offers that are not connected yet.
    pub fn open_of_contact(&self, contact_id: &ContactId, now: Timestamp) -> Vec<Work> {
        let Some(contact) = self.contacts.get(contact_id) else { return Vec::new() };
        let mut work: Vec<Work> = self.waiting_work(contact, now).collect();
        for Subject { agent_id, offer_id, .. } in contact.lines.values().map(|it| &it.subject) {
            if let Some(agent) = self.agents.get(agent_id).filter(|it| it.engagements.contains_key(offer_id))
            {
                let mut agent = agent.clone();
                agent.count_until(agent_id, now);
                work.extend(agent.engagements.get(offer_id).map(|it| self.open_work(it, now)));
            }
        }
        work
    }

    /// The sessions that go on, or wait for their last work.
    pub fn open_sessions(&self, now: Timestamp) -> Vec<Session> {
        let mut sessions = Vec::new();
        for (agent_id, agent) in self.agents.iter().filter(|(_, it)| it.open_sessions().next().is_some()) {
            let mut agent = agent.clone();
            agent.count_until(agent_id, now);
            for mut session in agent.open_sessions().cloned() {
                agent.engagements.values().for_each(|it| session.take_outages(&self.open_work(it, now)));
                sessions.push(session);
            }
        }
        sessions
    }

    fn open_work(&self, engagement: &Engagement, now: Timestamp) -> Work {
        let contact = engagement.subject.contact_id.as_ref().and_then(|it| self.contacts.get(it));
        work_of(engagement, contact.and_then(|it| it.lines.get(&engagement.subject.offer_id)), now)
    }

    /// A contact's work that no agent has any more, or yet.
    fn waiting_work<'a>(
        &'a self,
        contact: &'a ContactState,
        now: Timestamp,
    ) -> impl Iterator<Item = Work> + 'a {
        let engaged = move |it: &Subject| {
            contact.engagements.contains_key(&it.offer_id)
                || self
                    .agents
                    .get(&it.agent_id)
                    .is_some_and(|agent| agent.engagements.contains_key(&it.offer_id))
        };
        let alone = contact.lines.values().filter(move |it| !engaged(&it.subject));
        let ended = contact.engagements.values().map(move |it| self.open_work(it, now));
        ended.chain(alone.map(move |it| work_of_line(it, now)))
    }
}

/// The parts of the state, for a store that keeps one row for each.
///
/// A fact changes its own agent and contact, and the agents and contacts of what it finishes. A sign-out also changes the contacts
/// of the agent's [offers](AgentState::offers).
impl WorkFold {
    pub fn agents(&self) -> &BTreeMap<AgentId, AgentState> {
        &self.agents
    }

    pub fn contacts(&self) -> &BTreeMap<ContactId, ContactState> {
        &self.contacts
    }

    pub fn clocks(&self, cell: Cell) -> Clocks {
        self.clocks.get(&cell).copied().unwrap_or_default()
    }

    pub fn backlog(&self, cell: Cell) -> Backlog {
        self.backlogs.get(&cell).copied().unwrap_or_default()
    }

    /// The log of a cell to read next. An import moves no clock, so only the backlog keeps its two logs in step.
    pub fn log_behind(&self, cell: Cell) -> LogName {
        let Clocks { agents, contacts } = self.clocks(cell);
        self.backlog(cell).awaited().unwrap_or(if contacts <= agents {
            LogName::Contacts
        } else {
            LogName::Agents
        })
    }

    pub fn restore_agent(&mut self, agent_id: AgentId, agent: AgentState) {
        self.agents.insert(agent_id, agent);
    }

    pub fn restore_contact(&mut self, contact_id: ContactId, contact: ContactState) {
        self.timers.extend(timers(&contact_id, &contact));
        self.count_backlog(&contact, |count| *count += 1);
        self.contacts.insert(contact_id, contact);
    }

    pub fn restore_clocks(&mut self, cell: Cell, clocks: Clocks) {
        self.clocks.insert(cell, clocks);
    }
}

impl Saved for WorkFold {
    fn save(&self, out: &mut Vec<u8>) {
        self.agents.save(out);
        self.contacts.save(out);
        self.clocks.save(out);
    }

    fn restore(input: &mut &[u8]) -> Option<Self> {
        let (agents, contacts, clocks): (_, BTreeMap<ContactId, ContactState>, _) = Saved::restore(input)?;
        let mut fold = Self { agents, clocks, ..Self::default() };
        contacts.into_iter().for_each(|(contact_id, contact)| fold.restore_contact(contact_id, contact));
        Some(fold)
    }
}

trunkline_model::saved_records! {
    Clocks { agents, contacts }
}
