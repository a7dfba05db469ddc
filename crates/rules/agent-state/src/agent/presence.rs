//! Presence: whether an agent has chosen to take contacts.

use super::{Agent, DecisionContext, choice};
use crate::command::{CommandSequence, ForcedState};
use crate::reply::Rejection;
use crate::{FEATURE_LEVEL_STEADINESS, REASON_INTERNAL_CALL, REASON_LOST};
use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

/// Whether an agent takes contacts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Presence {
    Ready,
    NotReady {
        reason: String,
        /// When the agent becomes ready again automatically.
        until: Option<Timestamp>,
        /// Set until the operator's time limit for this reason is exceeded.
        limit: Option<PauseLimit>,
    },
}

/// How long a pause may last.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PauseLimit {
    /// The limit in the directory when the pause began.
    pub length: Millis,
    pub passes_at: Timestamp,
}

impl Presence {
    /// Not ready, with no end time.
    pub(super) fn not_ready(reason: String) -> Self {
        Self::NotReady { reason, until: None, limit: None }
    }

    pub fn deadline(&self) -> Option<Timestamp> {
        match self {
            Self::Ready => None,
            Self::NotReady { until, limit, .. } => {
                [*until, limit.map(|it| it.passes_at)].into_iter().flatten().min()
            }
        }
    }
}

/// The presence that an agent gets instead of ready once contact and wrap-up are over.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NextPresence {
    /// It takes no contacts.
    NotReady {
        reason: String,
        /// Duration, counted from when it takes effect; zero for indefinite.
        duration: Millis,
    },
    /// Its session ends without wrap-up: a supervisor signed the agent out, and a signed-out agent enters no wrap-up data.
    SignedOut { reason: String },
}

impl Agent {
    pub(crate) fn go_ready(
        &mut self,
        said: CommandSequence,
        moment: &mut DecisionContext<'_>,
    ) -> Result<(), Rejection> {
        self.choose(said, choice::ready(), moment, Self::choose_ready)
    }

    pub(crate) fn go_not_ready(
        &mut self,
        reason: String,
        duration: Millis,
        said: CommandSequence,
        moment: &mut DecisionContext<'_>,
    ) -> Result<(), Rejection> {
        let allowed = moment.roster.allows(&reason);
        self.choose(said, choice::not_ready(&reason, duration), moment, |agent, moment| {
            if !allowed {
                return Err(Rejection::UnknownReason);
            }
            agent.choose_not_ready(reason, duration, moment);
            Ok(())
        })
    }

    /// Applies the agent's own presence choice, unless it is a retry or out of order.
    fn choose(
        &mut self,
        said: CommandSequence,
        digest: u64,
        moment: &mut DecisionContext<'_>,
        choice: impl FnOnce(&mut Self, &mut DecisionContext<'_>) -> Result<(), Rejection>,
    ) -> Result<(), Rejection> {
        if self.heard(&said, digest)? {
            return Ok(());
        }
        if matches!(self.next, Some(NextPresence::SignedOut { .. })) {
            return Err(Rejection::SignOutForced);
        }
        let before = (self.presence.clone(), self.next.clone());
        choice(self, moment)?;
        if let Some(session) = self.session.as_mut().filter(|_| said.sequence > 0) {
            (session.client_sequence, session.choice_digest) = (said.sequence, digest);
        }
        if (&self.presence, &self.next) != (&before.0, &before.1) {
            self.changed(moment);
        }
        Ok(())
    }

    /// Whether the command is a retry of the client's last one. Older commands are superseded: a desktop's retry must not undo
    /// what the agent has chosen since. The last sequence number with a different choice is not a retry but a numbering error in
    /// the client, and is rejected.
    pub(super) fn heard(&self, said: &CommandSequence, digest: u64) -> Result<bool, Rejection> {
        let session = self.session.as_ref().ok_or(Rejection::NotSignedIn)?;
        if said.session_id.as_ref().is_some_and(|it| *it != session.session_id) {
            return Err(Rejection::WrongSession { session_id: session.session_id.clone() });
        }
        let seen = session.client_sequence;
        match said.sequence {
            0 => Ok(false),
            newer if newer > seen => Ok(false),
            last if last == seen && digest == session.choice_digest => Ok(true),
            _ => Err(Rejection::OutOfOrder { seen }),
        }
    }

    /// Records that the agent changed its presence, with immediate or deferred effect.
    pub(super) fn changed(&mut self, moment: &mut DecisionContext<'_>) {
        if moment.feature_level < FEATURE_LEVEL_STEADINESS {
            return;
        }
        if let Some((change_count, since)) = self.steadiness.note(moment.at) {
            let agent_id = self.agent_id.clone();
            moment.tell(AgentFact::AgentPresenceUnsteady { agent_id, change_count, since });
        }
    }

    /// Applies a supervisor's command. A live contact is never cut off: a change that would end it takes effect after it.
    pub(crate) fn force(
        &mut self,
        force: ForcedState,
        author: String,
        reason: String,
        moment: &mut DecisionContext<'_>,
    ) -> Result<(), Rejection> {
        if self.session.is_none() {
            return Err(Rejection::NotSignedIn);
        }
        match &force {
            ForcedState::Ready => self.present()?,
            ForcedState::NotReady { reason, .. } if !moment.roster.allows(reason) => {
                return Err(Rejection::UnknownReason);
            }
            ForcedState::NotReady { .. } | ForcedState::SignedOut => {}
        }
        let (not_ready_reason, duration_ms) = match &force {
            ForcedState::NotReady { reason, duration } => (reason.clone(), *duration),
            ForcedState::Ready | ForcedState::SignedOut => (String::new(), Millis::ZERO),
        };
        moment.tell(AgentFact::AgentForced {
            agent_id: self.agent_id.clone(),
            presence: force.presence(),
            author,
            reason: reason.clone(),
            not_ready_reason,
            duration_ms,
        });
        match force {
            ForcedState::Ready => {
                self.choose_ready(moment)?;
                self.end_open_wrap_ups(moment);
            }
            ForcedState::NotReady { reason, duration } => {
                self.choose_not_ready(reason, duration, moment);
                self.end_open_wrap_ups(moment);
            }
            ForcedState::SignedOut if self.stands_by() => {
                self.next = Some(NextPresence::SignedOut { reason })
            }
            ForcedState::SignedOut if self.talking() => {
                self.next = Some(NextPresence::SignedOut { reason });
                self.drop_all_but_talk(moment);
            }
            ForcedState::SignedOut => drop(self.sign_out(reason, false, moment)?),
        }
        Ok(())
    }

    /// Makes a ready agent not ready while it talks to a colleague, or extends that. A break that the agent chose stays. The
    /// deadline frees the agent when the call's media node dies.
    pub(crate) fn begin_internal_call(&mut self, busy_for: Millis, moment: &mut DecisionContext<'_>) {
        let ready = self.presence == Presence::Ready && self.next.is_none();
        if self.session.is_some() && (ready || self.in_internal_call()) {
            self.choose_not_ready(REASON_INTERNAL_CALL.to_owned(), busy_for, moment);
        }
    }

    /// Makes the agent ready again, unless it has chosen another state during the call.
    pub(crate) fn end_internal_call(
        &mut self,
        colleague_id: AgentId,
        outgoing: bool,
        talked_ms: Millis,
        moment: &mut DecisionContext<'_>,
    ) {
        let agent_id = self.agent_id.clone();
        moment.tell(AgentFact::InternalCallEnded { agent_id, colleague_id, outgoing, talked_ms });
        if self.session.is_some() && self.in_internal_call() && !self.lost() {
            self.next = None;
            self.become_ready(moment);
        }
    }

    fn in_internal_call(&self) -> bool {
        match (&self.next, &self.presence) {
            (Some(NextPresence::NotReady { reason, .. }), _) | (None, Presence::NotReady { reason, .. }) => {
                reason == REASON_INTERNAL_CALL
            }
            _ => false,
        }
    }

    fn choose_ready(&mut self, moment: &mut DecisionContext<'_>) -> Result<(), Rejection> {
        self.present()?;
        self.next = None;
        self.missed_count = 0;
        self.become_ready(moment);
        Ok(())
    }

    /// An agent whose desktop is gone cannot become ready, even when a supervisor forces it: its contacts would go unanswered.
    fn present(&self) -> Result<(), Rejection> {
        if self.lost() { Err(Rejection::SessionLost) } else { Ok(()) }
    }

    fn choose_not_ready(&mut self, reason: String, duration: Millis, moment: &mut DecisionContext<'_>) {
        if self.busy() {
            self.next = Some(NextPresence::NotReady { reason, duration });
        } else {
            self.become_not_ready(reason, duration, moment);
        }
    }

    /// Called when a contact or wrap-up ends: applies the deferred presence once the agent is idle.
    pub(super) fn become_next(&mut self, moment: &mut DecisionContext<'_>) {
        if self.busy() {
            return;
        }
        match self.next.take() {
            Some(NextPresence::NotReady { reason, duration }) => {
                self.become_not_ready(reason, duration, moment)
            }
            Some(NextPresence::SignedOut { reason }) => {
                // Cannot fail: a deferred presence implies a session.
                let _ = self.sign_out(reason, false, moment);
            }
            None => {}
        }
    }

    pub(super) fn become_ready(&mut self, moment: &mut DecisionContext<'_>) {
        if self.presence != Presence::Ready {
            self.presence = Presence::Ready;
            moment.tell(AgentFact::AgentBecameReady { agent_id: self.agent_id.clone() });
        }
    }

    pub(super) fn become_not_ready(
        &mut self,
        reason: String,
        duration: Millis,
        moment: &mut DecisionContext<'_>,
    ) {
        let until = (duration > Millis::ZERO).then_some(moment.at + duration);
        let limit = match &self.presence {
            // Repeating the same reason does not restart the time limit.
            Presence::NotReady { reason: before, limit, .. } if *before == reason => *limit,
            _ => moment
                .roster
                .limit(&reason)
                .map(|length| PauseLimit { length, passes_at: moment.at + length }),
        };
        let wanted = Presence::NotReady { reason: reason.clone(), until, limit };
        if self.presence != wanted {
            self.presence = wanted;
            let agent_id = self.agent_id.clone();
            moment.tell(AgentFact::AgentBecameNotReady { agent_id, reason, until });
        }
    }

    /// Handles the end of a timed pause, or the expiry of its time limit.
    pub(super) fn expire_presence(&mut self, moment: &mut DecisionContext<'_>) {
        let Presence::NotReady { reason, until, limit } = &mut self.presence else { return };
        if *until == Some(moment.at) {
            return match self.lost() {
                true => self.become_not_ready(REASON_LOST.to_owned(), Millis::ZERO, moment),
                false => self.become_ready(moment),
            };
        }
        if let Some(PauseLimit { length, .. }) = limit.take() {
            let (agent_id, reason) = (self.agent_id.clone(), reason.clone());
            moment.tell(AgentFact::PauseLimitExceeded { agent_id, reason, limit_ms: length });
        }
    }
}
