//! One agent's time, from the agents log: which offers the agent has, and how they share the time.

use std::collections::BTreeMap;

use crate::engagement::{Claim, Engagement, Period, Stage};
use crate::session::{OpenSession, Session};
use crate::slice::{Share, WorkActivity, WorkSlice};
use crate::work::{Between, Mark, Subject, Work};
use trunkline_model::facts::{
    AgentFact, Meta, OutageCause, REASON_LOST, REASON_SIGNED_IN, Recorded, ReleaseOutcome,
};
use trunkline_model::vocabulary::{AgentId, Channel, OfferId, SessionId, Timestamp};

/// What the fold holds of one agent.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct AgentState {
    /// The sequence of the last fact; a fact with no higher one is a duplicate.
    sequence: u64,
    /// Whether an import wrote that fact. Agent-state does not know such facts, and numbers its own from 1.
    imported: bool,
    /// All time before this is in periods and slices.
    counted_until: Timestamp,
    /// `None` outside a session.
    presence: Option<Presence>,
    cluster_down: bool,
    desktop_lost: bool,
    pub(crate) engagements: BTreeMap<OfferId, Engagement>,
    /// Oldest first. Only the last one may go on.
    sessions: Vec<OpenSession>,
}

/// Whether an agent takes contacts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Presence {
    Ready,
    NotReady(String),
}

/// What an agent's fact ended.
#[derive(Debug, Default)]
pub(crate) struct Ended {
    pub between: Option<Between>,
    pub engagements: Vec<Engagement>,
}

impl AgentState {
    pub fn sequence(&self) -> u64 {
        self.sequence
    }

    /// Whether a fact of the agent is no duplicate.
    pub fn is_new(&self, meta: &Meta) -> bool {
        self.sequence < meta.sequence || (self.imported && !meta.imported())
    }

    /// What the agent chose; `None` when signed out.
    pub fn presence(&self) -> Option<&Presence> {
        self.presence.as_ref()
    }

    /// The session that goes on, up to the agent's last fact.
    pub fn session(&self) -> Option<&Session> {
        self.sessions.last().map(|it| &it.session).filter(|it| it.ended.is_none())
    }

    /// The agent's offers with their activities as the agents log knows them, strongest claim on the agent first.
    pub fn offers(&self) -> Vec<(&Subject, WorkActivity)> {
        let mut all: Vec<&Engagement> = self.engagements.values().collect();
        all.sort_by_key(|it| (it.claim(), it.stage == Stage::WrapUp, it.reserved_at));
        all.into_iter().map(|it| (&it.subject, it.stage.activity(it.subject.channel))).collect()
    }

    /// Applies a fact. `wraps_up` says whether the fact's record also starts the wrap-up of an offer.
    pub(crate) fn apply(
        &mut self,
        agent_id: &AgentId,
        event: &Recorded<AgentFact>,
        wraps_up: impl Fn(&OfferId) -> bool,
    ) -> Ended {
        let Recorded { meta, fact } = event;
        if !self.is_new(meta) {
            return Ended::default();
        }
        (self.sequence, self.imported) = (meta.sequence, meta.imported());
        let at = match fact {
            AgentFact::OutageBegan { since, .. } => meta.occurred_at.min(*since),
            _ => meta.occurred_at,
        };
        let mut ended = Ended { between: self.count_until(agent_id, at), engagements: Vec::new() };
        match fact {
            AgentFact::AgentSignedIn { session_id, .. } => self.sign_in(agent_id, session_id, meta),
            AgentFact::AgentSignedOut { session_id, .. } => {
                ended.engagements = self.sign_out(agent_id, session_id, meta);
            }
            AgentFact::AgentBecameReady { .. } => self.choose(Presence::Ready),
            AgentFact::AgentBecameNotReady { reason, .. } => self.choose(Presence::NotReady(reason.clone())),
            AgentFact::OutageBegan { cause, since, .. } => {
                *self.outage(*cause) = true;
                let affected = |it: &&mut Engagement| *cause == OutageCause::Cluster || !it.on_phone();
                self.engagements.values_mut().filter(affected).for_each(|it| it.backdate_outage(*since));
            }
            AgentFact::OutageEnded { cause, .. } => *self.outage(*cause) = false,
            AgentFact::AgentReserved { offer_id, contact_id, company_id, queue_id, channel, .. } => {
                let (agent_id, offer_id, contact_id) =
                    (agent_id.clone(), offer_id.clone(), Some(contact_id.clone()));
                let (company_id, queue_id, channel) = (company_id.clone(), queue_id.clone(), *channel);
                self.engage(
                    Subject { agent_id, offer_id, contact_id, company_id, queue_id, channel },
                    Stage::Offered,
                    meta,
                );
            }
            AgentFact::AgentStoodBy { offer_id, company_id, queue_id, .. } => {
                let (agent_id, offer_id, contact_id) = (agent_id.clone(), offer_id.clone(), None);
                let (company_id, queue_id, channel) = (company_id.clone(), queue_id.clone(), Channel::Voice);
                self.engage(
                    Subject { agent_id, offer_id, contact_id, company_id, queue_id, channel },
                    Stage::StandBy,
                    meta,
                );
            }
            AgentFact::ReservationAccepted { offer_id, .. } => self.change(offer_id, |it| {
                it.stage = Stage::Accepted;
                it.accepted.get_or_insert_with(|| Mark::of(meta));
            }),
            AgentFact::ReservationHeld { offer_id, consulting, .. } => self.change(offer_id, |it| {
                it.stage = if *consulting { Stage::Consulting } else { Stage::Held };
                it.held = true;
            }),
            AgentFact::ReservationRetrieved { offer_id, .. } => {
                self.change(offer_id, |it| it.stage = Stage::Accepted)
            }
            AgentFact::ReservationInterrupted { offer_id, since, .. } => self.change(offer_id, |it| {
                it.unconfirmed = true;
                it.backdate_outage(*since);
            }),
            AgentFact::ReservationUnconfirmed { offer_id, .. } => {
                self.change(offer_id, |it| it.unconfirmed = true)
            }
            AgentFact::ReservationTakenOver { offer_id, .. } => {
                self.change(offer_id, |it| it.unconfirmed = false)
            }
            AgentFact::ReservationReleased { offer_id, outcome, .. } => {
                self.change(offer_id, |it| it.release(*outcome, meta));
                if !wraps_up(offer_id) {
                    ended.engagements.extend(self.end(offer_id, meta));
                }
            }
            AgentFact::WrapUpStarted { offer_id, .. } => self.change(offer_id, |it| it.stage = Stage::WrapUp),
            AgentFact::WrapUpEnded { offer_id, wrap_up_code, .. } => {
                self.change(offer_id, |it| it.wrap_up_code.clone_from(wrap_up_code));
                ended.engagements.extend(self.end(offer_id, meta));
            }
            AgentFact::StandByEnded { offer_id, .. } => ended.engagements.extend(self.end(offer_id, meta)),
            // These change neither an activity nor a share.
            AgentFact::AgentForced { .. }
            | AgentFact::AgentPresenceUnsteady { .. }
            | AgentFact::PauseLimitExceeded { .. }
            | AgentFact::SessionLost { .. }
            | AgentFact::DeviceRegistered { .. }
            | AgentFact::DeviceUnregistered { .. }
            | AgentFact::ReservationExtended { .. }
            | AgentFact::StandByRecalled { .. }
            | AgentFact::WrapUpExtended { .. }
            | AgentFact::ContactNoted { .. }
            | AgentFact::ScriptAnswered { .. }
            | AgentFact::InternalCallEnded { .. }
            | AgentFact::LeaseGranted { .. }
            | AgentFact::LeaseLapsed { .. }
            | AgentFact::LeaseReleased { .. } => {}
        }
        ended
    }

    /// Gives the time up to `at` to the agent's offers and session. Returns it if the agent has no offer.
    pub(crate) fn count_until(&mut self, agent_id: &AgentId, at: Timestamp) -> Option<Between> {
        // An import may add a day that is earlier than the agent's other days.
        if self.presence.is_none() && self.engagements.is_empty() {
            self.counted_until = at;
        }
        let (from, to) = (self.counted_until, at);
        if to <= from {
            return None;
        }
        self.counted_until = to;
        let strongest = self.engagements.values().map(Engagement::claim).min();
        let at_once = self.engagements.values().filter(|it| Some(it.claim()) == strongest).count();
        let (at_once, mut place) = (u32::try_from(at_once).unwrap_or(u32::MAX), 0);
        for it in self.engagements.values_mut() {
            let mut share = Share::NONE;
            if Some(it.claim()) == strongest {
                share = Share { at_once, place };
                place += 1;
            }
            let outage = self.cluster_down || it.unconfirmed || (self.desktop_lost && !it.on_phone());
            it.extend(Period { from, to, stage: it.stage, share, outage });
        }
        let (activity, reason) = self.between()?;
        let between =
            Between { agent_id: agent_id.clone(), slice: WorkSlice::new(activity, from, to), reason };
        // An imported call may begin before the session, and then takes none of its time.
        let strongest =
            self.engagements.values().filter(|it| it.session_id.is_some()).map(Engagement::claim).min();
        let in_session = match strongest {
            None => activity,
            Some(Claim::Call | Claim::Desk) => WorkActivity::Talk,
            // The work brings its own outages when it is finished.
            Some(Claim::Offer | Claim::StandBy) => WorkActivity::Idle,
        };
        WorkSlice::new(in_session, from, to).append_to(&mut self.sessions.last_mut()?.session.slices);
        strongest.is_none().then_some(between)
    }

    /// The activity without an offer, and the reason of a pause. A pause that the agent chose needs no desktop.
    fn between(&self) -> Option<(WorkActivity, String)> {
        Some(match self.presence.as_ref()? {
            _ if self.cluster_down => (WorkActivity::Outage, String::new()),
            Presence::NotReady(reason) if !(self.desktop_lost && reason == REASON_LOST) => {
                (WorkActivity::Paused, reason.clone())
            }
            _ if self.desktop_lost => (WorkActivity::Outage, String::new()),
            _ => (WorkActivity::Idle, String::new()),
        })
    }

    /// Notes that a piece of the agent's work is finished.
    pub(crate) fn finished(&mut self, work: &Work) {
        let of_work = |it: &&mut OpenSession| Some(&it.session.session_id) == work.session_id.as_ref();
        if let Some(open) = self.sessions.iter_mut().find(of_work) {
            open.session.take_outages(work);
            open.open_work_count = open.open_work_count.saturating_sub(1);
        }
    }

    /// Takes out the sessions that have ended and whose work is finished.
    pub(crate) fn take_finished_sessions(&mut self) -> impl Iterator<Item = Session> {
        let finished = |it: &mut OpenSession| it.session.ended.is_some() && it.open_work_count == 0;
        self.sessions.extract_if(.., finished).map(|it| it.session)
    }

    pub(crate) fn open_sessions(&self) -> impl Iterator<Item = &Session> {
        self.sessions.iter().map(|it| &it.session)
    }

    fn sign_in(&mut self, agent_id: &AgentId, session_id: &SessionId, meta: &Meta) {
        self.end_session(false, meta);
        if self.engagements.is_empty() {
            self.counted_until = meta.occurred_at;
        }
        self.presence = Some(Presence::NotReady(REASON_SIGNED_IN.to_owned()));
        self.begin_session(agent_id, session_id, Some(Mark::of(meta)));
    }

    /// Ends the session, and with it all that the agent still has.
    fn sign_out(&mut self, agent_id: &AgentId, session_id: &SessionId, meta: &Meta) -> Vec<Engagement> {
        if self.session().is_none_or(|it| it.session_id != *session_id) {
            self.end_session(false, meta);
            self.begin_session(agent_id, session_id, None);
        }
        self.end_session(true, meta);
        let offers: Vec<OfferId> = self.engagements.keys().cloned().collect();
        offers.iter().filter_map(|offer_id| self.end(offer_id, meta)).collect()
    }

    fn begin_session(&mut self, agent_id: &AgentId, session_id: &SessionId, began: Option<Mark>) {
        let session = Session {
            agent_id: agent_id.clone(),
            session_id: session_id.clone(),
            began,
            ended: None,
            signed_out: false,
            slices: Vec::new(),
            traceparent: String::new(),
        };
        self.sessions.push(OpenSession { session, open_work_count: 0 });
    }

    fn end_session(&mut self, signed_out: bool, meta: &Meta) {
        (self.presence, self.cluster_down, self.desktop_lost) = (None, false, false);
        if let Some(session) =
            self.sessions.last_mut().map(|it| &mut it.session).filter(|it| it.ended.is_none())
        {
            (session.ended, session.signed_out) = (Some(Mark::of(meta)), signed_out);
            session.traceparent.clone_from(&meta.traceparent);
        }
    }

    fn choose(&mut self, presence: Presence) {
        if self.presence.is_some() {
            self.presence = Some(presence);
        }
    }

    fn outage(&mut self, cause: OutageCause) -> &mut bool {
        match cause {
            OutageCause::Cluster => &mut self.cluster_down,
            OutageCause::Desktop => &mut self.desktop_lost,
        }
    }

    fn engage(&mut self, subject: Subject, stage: Stage, meta: &Meta) {
        if self.engagements.contains_key(&subject.offer_id) {
            return;
        }
        let session = self.sessions.last_mut().filter(|it| it.session.ended.is_none());
        let session_id = session.map(|it| {
            it.open_work_count += 1;
            it.session.session_id.clone()
        });
        self.engagements.insert(subject.offer_id.clone(), Engagement::new(subject, session_id, stage, meta));
    }

    fn change(&mut self, offer_id: &OfferId, change: impl FnOnce(&mut Engagement)) {
        if let Some(engagement) = self.engagements.get_mut(offer_id) {
            change(engagement);
        }
    }

    fn end(&mut self, offer_id: &OfferId, meta: &Meta) -> Option<Engagement> {
        let mut engagement = self.engagements.remove(offer_id)?;
        engagement.release(ReleaseOutcome::SignedOut, meta);
        engagement.ended = Some(Mark::of(meta));
        engagement.traceparent.clone_from(&meta.traceparent);
        Some(engagement)
    }
}

trunkline_model::saved_records! {
    AgentState { sequence, imported, counted_until, presence, cluster_down, desktop_lost, engagements, sessions }
}

trunkline_model::saved_choices! {
    Presence { Ready, NotReady(reason) }
}
