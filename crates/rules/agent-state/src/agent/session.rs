//! Sessions: sign-in, desktop heartbeats and sign-out.

use super::{Agent, DecisionContext, NextPresence, Presence, Slot, choice};
use crate::command::CommandSequence;
use crate::reply::Rejection;
use crate::{
    FEATURE_LEVEL_GIVE_BACK, FEATURE_LEVEL_HEARTBEATS, FEATURE_LEVEL_OUTAGES, LOST_SESSION_LEN_MAX,
    REASON_LOST, REASON_SIGNED_IN,
};
use trunkline_model::facts::{AgentFact, OutageCause, ReleaseOutcome};
use trunkline_model::vocabulary::{Channel, Millis, SessionId, SiteId, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Session {
    pub session_id: SessionId,
    pub site_id: Option<SiteId>,
    /// The client's highest command sequence number; zero if the client does not number its commands.
    pub client_sequence: u64,
    /// Digest of the choice sent with that number; zero if there was none.
    pub choice_digest: u64,
    /// The heartbeat lease; `None` if the desktop need not send heartbeats.
    pub lease: Option<SessionLease>,
}

/// How long a session lasts without a heartbeat.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SessionLease {
    /// Time to live, counted from each heartbeat.
    pub ttl: Millis,
    /// When the session becomes lost or, if already lost, when it ends. No deadline while the lease is delegated.
    pub expires_at: Timestamp,
    pub state: SessionState,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SessionState {
    /// The last sign of life is in the log.
    Renewed,
    /// Later heartbeats are in the leader's memory.
    Delegated,
    /// The leader has missed a heartbeat, or has lost its memory. The next heartbeat is logged.
    Expiring {
        /// The last heartbeat, or the earliest time at which it can have been.
        heard_at: Timestamp,
    },
    /// Nothing was heard of the desktop for too long.
    Lost,
}

impl SessionLease {
    fn from(at: Timestamp, ttl: Millis) -> Self {
        Self { ttl, expires_at: at + ttl, state: SessionState::Renewed }
    }

    /// Gives a delegated lease a deadline again.
    pub(crate) fn reclaim(&mut self, heard_at: Timestamp, expires_at: Timestamp) {
        (self.state, self.expires_at) = (SessionState::Expiring { heard_at }, expires_at);
    }

    /// The last sign of life that the log has of a session that is not lost.
    pub(crate) fn heard_at(&self) -> Timestamp {
        match self.state {
            SessionState::Expiring { heard_at } => heard_at,
            _ => self.expires_at - self.ttl,
        }
    }

    /// How long the leader waits for a heartbeat before it logs the expiry. Desktops send one within a third of the lease.
    pub(crate) fn overdue_after(&self) -> Millis {
        Millis(self.ttl.0 / 2)
    }
}

impl Session {
    /// When the session is lost or ends unless a heartbeat is logged.
    pub fn deadline(&self) -> Option<Timestamp> {
        self.lease.filter(|lease| lease.state != SessionState::Delegated).map(|lease| lease.expires_at)
    }

    /// Whether nothing was heard of its desktop for too long.
    pub fn lost(&self) -> bool {
        self.lease.is_some_and(|lease| lease.state == SessionState::Lost)
    }
}

impl Agent {
    /// Ends a lost, idle session so that a new one can begin: the agent's desktop may have been replaced.
    pub(crate) fn make_way(&mut self, for_session: &SessionId, moment: &mut DecisionContext<'_>) {
        let other = self.session.as_ref().is_some_and(|live| live.session_id != *for_session);
        if other && self.lost() && !self.busy() {
            // Cannot fail: a lost session exists.
            let _ = self.sign_out(REASON_LOST.to_owned(), false, moment);
        }
    }

    /// Begins a session. For the current session, counts as a heartbeat.
    ///
    /// Returns the live session and the client's highest command sequence number.
    pub(crate) fn sign_in(
        &mut self,
        session_id: SessionId,
        site_id: Option<SiteId>,
        ttl: Millis,
        moment: &mut DecisionContext<'_>,
    ) -> Result<(SessionId, u64), Rejection> {
        let lease = (ttl > Millis::ZERO).then(|| SessionLease::from(moment.at, ttl));
        self.end_desktop_outage(&session_id, moment);
        match &mut self.session {
            Some(live) if live.session_id == session_id => {
                live.lease = lease.or(live.lease.map(|it| SessionLease::from(moment.at, it.ttl)));
                return Ok((session_id, live.client_sequence));
            }
            Some(live) => return Err(Rejection::AlreadySignedIn { session_id: live.session_id.clone() }),
            None => {}
        }
        self.session = Some(Session {
            session_id: session_id.clone(),
            site_id: site_id.clone(),
            client_sequence: 0,
            choice_digest: 0,
            lease,
        });
        self.presence = Presence::not_ready(REASON_SIGNED_IN.to_owned());
        self.missed_count = 0;
        let agent_id = self.agent_id.clone();
        moment.tell(AgentFact::AgentSignedIn { agent_id, session_id: session_id.clone(), site_id });
        Ok((session_id, 0))
    }

    /// Handles a heartbeat of the desktop. After a loss, a heartbeat alone does not make the agent ready: the agent must say so.
    pub(crate) fn keep_session(
        &mut self,
        session_id: &SessionId,
        moment: &mut DecisionContext<'_>,
    ) -> Result<Option<Timestamp>, Rejection> {
        moment.unseen = !self.lost();
        self.end_desktop_outage(session_id, moment);
        let session = self.session.as_mut().ok_or(Rejection::NotSignedIn)?;
        if session.session_id != *session_id {
            return Err(Rejection::WrongSession { session_id: session.session_id.clone() });
        }
        let delegates = moment.feature_level >= FEATURE_LEVEL_HEARTBEATS;
        let state = if delegates { SessionState::Delegated } else { SessionState::Renewed };
        session.lease =
            session.lease.map(|it| SessionLease { state, ..SessionLease::from(moment.at, it.ttl) });
        Ok(session.lease.map(|it| it.expires_at))
    }

    pub(crate) fn delegated_lease(&self) -> Option<SessionLease> {
        self.session.as_ref()?.lease.filter(|lease| lease.state == SessionState::Delegated)
    }

    pub(crate) fn lease_mut(&mut self) -> Option<&mut SessionLease> {
        self.session.as_mut()?.lease.as_mut()
    }

    /// Records the return of a lost session's desktop.
    fn end_desktop_outage(&self, session_id: &SessionId, moment: &mut DecisionContext<'_>) {
        let returns = self.session.as_ref().is_some_and(|it| it.session_id == *session_id && it.lost());
        if returns && moment.feature_level >= FEATURE_LEVEL_OUTAGES {
            moment.tell(AgentFact::OutageEnded {
                agent_id: self.agent_id.clone(),
                cause: OutageCause::Desktop,
            });
        }
    }

    /// Handles a heartbeat timeout: the session is first lost, and later ended. It does not end while the agent is reserved for a
    /// call, because the phone may still be there to end that call. Digital contacts depend on the desktop alone, so those that
    /// wait for an answer are given back.
    pub(super) fn expire_session(&mut self, moment: &mut DecisionContext<'_>) {
        let Some(lease) = self.lease_mut() else { return };
        let before = *lease;
        (lease.state, lease.expires_at) = (SessionState::Lost, moment.at + LOST_SESSION_LEN_MAX);
        if before.state != SessionState::Lost {
            if moment.feature_level >= FEATURE_LEVEL_OUTAGES {
                let (agent_id, since) = (self.agent_id.clone(), before.heard_at());
                moment.tell(AgentFact::OutageBegan { agent_id, cause: OutageCause::Desktop, since });
            }
            return self.lose_session(moment);
        }
        if moment.feature_level >= FEATURE_LEVEL_GIVE_BACK {
            let written = |slot: &Slot| slot.held().is_some() && slot.channel() != Channel::Voice;
            self.drop_slots(written, ReleaseOutcome::SessionLost, false, moment);
        }
        if self.held().next().is_none() {
            // Cannot fail: the session's lease was just read.
            let _ = self.sign_out(REASON_LOST.to_owned(), false, moment);
        }
    }

    /// The current contact continues, and the agent takes none after it. Open-ended wrap-up ends, because the agent is not there
    /// to end it. A pause continues and no longer expires: a timer must not make an absent agent ready.
    fn lose_session(&mut self, moment: &mut DecisionContext<'_>) {
        let Some(session) = &self.session else { return };
        let (agent_id, session_id) = (self.agent_id.clone(), session.session_id.clone());
        moment.tell(AgentFact::SessionLost { agent_id, session_id });
        let lost = NextPresence::NotReady { reason: REASON_LOST.to_owned(), duration: Millis::ZERO };
        if self.busy() {
            if let NextPresence::NotReady { duration, .. } = self.next.get_or_insert(lost) {
                *duration = Millis::ZERO;
            }
            self.end_open_wrap_ups(moment);
            return;
        }
        let reason = match &self.presence {
            Presence::Ready => REASON_LOST.to_owned(),
            Presence::NotReady { reason, .. } => reason.clone(),
        };
        self.become_not_ready(reason, Millis::ZERO, moment);
    }

    /// The agent signs out: at once, or when its stand-by has ended.
    pub(crate) fn leave(
        &mut self,
        reason: String,
        said: CommandSequence,
        moment: &mut DecisionContext<'_>,
    ) -> Result<SessionId, Rejection> {
        if self.heard(&said, choice::signed_out(&reason))? {
            // A sign-out with this sequence number would have ended the session, so another command used the number.
            return Err(Rejection::OutOfOrder { seen: said.sequence });
        }
        // A ringing call may depend on the stand-by, and would be abandoned without it.
        if let Some(session) = self.session.as_ref().filter(|_| self.stands_by()) {
            let session_id = session.session_id.clone();
            self.next = Some(NextPresence::SignedOut { reason });
            return Ok(session_id);
        }
        let session_id = self.sign_out(reason, true, moment)?;
        self.changed(moment);
        Ok(session_id)
    }

    pub(crate) fn sign_out(
        &mut self,
        reason: String,
        by_agent: bool,
        moment: &mut DecisionContext<'_>,
    ) -> Result<SessionId, Rejection> {
        let session = self.session.take().ok_or(Rejection::NotSignedIn)?;
        self.drop_slots(|_| true, ReleaseOutcome::SignedOut, by_agent, moment);
        self.next = None;
        self.presence = Presence::not_ready(String::new());
        let (agent_id, session_id) = (self.agent_id.clone(), session.session_id.clone());
        moment.tell(AgentFact::AgentSignedOut { agent_id, session_id, reason });
        Ok(session.session_id)
    }

    /// Ends the ringing offers and wrap-ups of an agent whom a supervisor signed out during a conversation.
    pub(super) fn drop_all_but_talk(&mut self, moment: &mut DecisionContext<'_>) {
        self.drop_slots(|slot| !slot.in_conversation(), ReleaseOutcome::SignedOut, false, moment);
    }

    fn drop_slots(
        &mut self,
        which: impl Fn(&Slot) -> bool,
        outcome: ReleaseOutcome,
        by_agent: bool,
        moment: &mut DecisionContext<'_>,
    ) {
        let (over, on): (Vec<Slot>, Vec<Slot>) = std::mem::take(&mut self.slots).into_iter().partition(which);
        self.slots = on;
        for slot in over {
            match slot {
                Slot::Held(held) => {
                    moment.tell(self.released(&held, moment.at, outcome));
                    self.submit_draft(held, moment);
                }
                Slot::WrapUp(wrap_up) => self.close_wrap_up(wrap_up, by_agent, String::new(), moment),
            }
        }
    }
}
