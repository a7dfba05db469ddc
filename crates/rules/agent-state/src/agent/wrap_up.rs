//! Wrap-up: whether there is any, when it ends, and whether the agent or its deadline ends it.

use super::{Activity, Agent, DecisionContext, Reservation, Slot, WrapUpDraft};
use crate::command::Wish;
use crate::reply::Rejection;
use crate::roster::QueuePolicy;
use trunkline_model::facts::{AgentFact, WrapUpMode};
use trunkline_model::vocabulary::{
    Channel, CompanyId, ContactId, Millis, OfferId, QueueId, ScriptId, Timestamp,
};

/// An agent's wrap-up. It follows the queue's current policy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WrapUp {
    pub offer_id: OfferId,
    pub contact_id: ContactId,
    pub company_id: CompanyId,
    pub queue_id: QueueId,
    pub channel: Channel,
    /// When it ends automatically; `None` if only the agent ends it.
    pub ends_at: Option<Timestamp>,
    pub extended: Millis,
    /// The trace of the reservation before it.
    pub traceparent: String,
    /// The code and the note that the agent has entered so far.
    pub draft: WrapUpDraft,
}

impl Agent {
    pub(crate) fn request_wrap_up(&mut self, offer_id: Option<OfferId>) -> Result<(), Rejection> {
        if self.session.is_none() {
            return Err(Rejection::NotSignedIn);
        }
        let offer_id = self.meant(offer_id, Slot::in_conversation, Rejection::NotTalking)?;
        let talking = self.held_under_mut(&offer_id).ok_or(Rejection::NotTalking)?;
        talking.wrap_up_requested = true;
        Ok(())
    }

    /// Ends wrap-up at the agent's request. Open-ended wrap-up can always be finished, even if the queue's policy has changed.
    pub(crate) fn finish_wrap_up(
        &mut self,
        offer_id: Option<OfferId>,
        code: String,
        moment: &mut DecisionContext<'_>,
    ) -> Result<(), Rejection> {
        let wrap_up = self.wrapping_up(offer_id)?;
        let policy = moment.policy(&wrap_up.queue_id);
        if policy.wrap_up_mode == WrapUpMode::TimedForced && wrap_up.ends_at.is_some() {
            return Err(Rejection::WrapUpForced);
        }
        if policy.wrap_up_code_required && code.trim().is_empty() && wrap_up.draft.code.is_empty() {
            return Err(Rejection::WrapUpCodeRequired);
        }
        let offer_id = wrap_up.offer_id.clone();
        self.end_wrap_up(&offer_id, true, code, moment);
        Ok(())
    }

    pub(crate) fn extend_wrap_up(
        &mut self,
        offer_id: Option<OfferId>,
        span: Millis,
        moment: &mut DecisionContext<'_>,
    ) -> Result<Timestamp, Rejection> {
        let wrap_up = self.wrapping_up(offer_id)?;
        let left = moment.policy(&wrap_up.queue_id).wrap_up_extension_max - wrap_up.extended;
        let ends_at = wrap_up.ends_at.ok_or(Rejection::WrapUpOpenEnded)? + span;
        if span > left {
            return Err(Rejection::WrapUpExtensionTooLong { left: left.max(Millis::ZERO) });
        }
        wrap_up.ends_at = Some(ends_at);
        wrap_up.extended = wrap_up.extended + span;
        let (offer_id, contact_id) = (wrap_up.offer_id.clone(), wrap_up.contact_id.clone());
        let agent_id = self.agent_id.clone();
        moment.tell(AgentFact::WrapUpExtended { agent_id, offer_id, contact_id, ends_at });
        Ok(ends_at)
    }

    pub(crate) fn has_timed_wrap_up(&self) -> bool {
        self.slots.iter().filter_map(Slot::wrap_up).any(|it| it.ends_at.is_some())
    }

    /// Moves the end of each timed wrap-up. This uses none of the time by which the agent may extend it.
    pub(crate) fn spare_wrap_ups(&mut self, by: Millis, moment: &mut DecisionContext<'_>) {
        for slot in &mut self.slots {
            if let Slot::WrapUp(WrapUp { offer_id, contact_id, ends_at: Some(ends_at), .. }) = slot {
                *ends_at = *ends_at + by;
                moment.tell(AgentFact::WrapUpExtended {
                    agent_id: self.agent_id.clone(),
                    offer_id: offer_id.clone(),
                    contact_id: contact_id.clone(),
                    ends_at: *ends_at,
                });
            }
        }
    }

    /// Records the agent's note on a contact in conversation or wrap-up. The note replaces that of the draft.
    pub(crate) fn note_contact(
        &mut self,
        offer_id: Option<OfferId>,
        note: String,
        moment: &mut DecisionContext<'_>,
    ) -> Result<(), Rejection> {
        let index = self.served_index(offer_id)?;
        let slot = &mut self.slots[index];
        slot.draft_mut().note.clear();
        let (offer_id, contact_id) = (slot.offer_id().clone(), slot.contact_id().clone());
        let agent_id = self.agent_id.clone();
        moment.tell(AgentFact::ContactNoted { agent_id, offer_id, contact_id, note });
        Ok(())
    }

    /// Records the agent's answers to a script of a contact in conversation or wrap-up.
    pub(crate) fn answer_script(
        &mut self,
        contact_id: ContactId,
        script_id: ScriptId,
        answers: String,
        page: String,
        moment: &mut DecisionContext<'_>,
    ) -> Result<(), Rejection> {
        let served = |it: &&Slot| it.in_conversation() || it.wrap_up().is_some();
        let slot = self.slots.iter().filter(served).find(|it| *it.contact_id() == contact_id);
        let (offer_id, company_id) = match slot.ok_or(Rejection::NotTalking)? {
            Slot::Held(held) => (held.wish.offer_id.clone(), held.wish.company_id.clone()),
            Slot::WrapUp(wrap_up) => (wrap_up.offer_id.clone(), wrap_up.company_id.clone()),
        };
        let (agent_id, completed) = (self.agent_id.clone(), page.is_empty());
        moment.tell(AgentFact::ScriptAnswered {
            agent_id,
            offer_id,
            contact_id,
            company_id,
            script_id,
            answers,
            page,
            completed,
        });
        Ok(())
    }

    fn wrapping_up(&mut self, offer_id: Option<OfferId>) -> Result<&mut WrapUp, Rejection> {
        if self.session.is_none() {
            return Err(Rejection::NotSignedIn);
        }
        let wraps_up = |slot: &Slot| slot.activity() == Activity::WrapUp;
        let offer_id = self.meant(offer_id, wraps_up, Rejection::NotInWrapUp)?;
        let wrap_up = self.slots.iter_mut().find_map(|slot| match slot {
            Slot::WrapUp(wrap_up) if wrap_up.offer_id == offer_id => Some(wrap_up),
            _ => None,
        });
        wrap_up.ok_or(Rejection::NotInWrapUp)
    }

    /// Ends every open-ended wrap-up: a supervisor's command takes effect at once, not when the agent returns.
    pub(super) fn end_open_wrap_ups(&mut self, moment: &mut DecisionContext<'_>) {
        let open: Vec<OfferId> =
            self.wrap_ups().filter(|it| it.ends_at.is_none()).map(|it| it.offer_id.clone()).collect();
        for offer_id in open {
            self.end_wrap_up(&offer_id, false, String::new(), moment);
        }
    }

    /// Ends the wrap-up, if there is one, and applies the deferred presence.
    pub(super) fn end_wrap_up(
        &mut self,
        offer_id: &OfferId,
        finished_by_agent: bool,
        code: String,
        moment: &mut DecisionContext<'_>,
    ) {
        let ended = |slot: &Slot| slot.wrap_up().is_some_and(|it| it.offer_id == *offer_id);
        let place = self.slots.iter().position(ended);
        if let Some(Slot::WrapUp(wrap_up)) = place.map(|place| self.slots.remove(place)) {
            self.close_wrap_up(wrap_up, finished_by_agent, code, moment);
        }
        self.become_next(moment);
    }

    /// Writes the facts that end a wrap-up. Without a `code`, that of the draft counts.
    pub(super) fn close_wrap_up(
        &self,
        wrap_up: WrapUp,
        finished_by_agent: bool,
        code: String,
        moment: &mut DecisionContext<'_>,
    ) {
        let WrapUp { offer_id, contact_id, draft, .. } = wrap_up;
        self.submit_note(&offer_id, &contact_id, &draft.note, moment);
        let (agent_id, wrap_up_code) =
            (self.agent_id.clone(), if code.is_empty() { draft.code } else { code });
        moment.tell(AgentFact::WrapUpEnded {
            agent_id,
            offer_id,
            contact_id,
            finished_by_agent,
            wrap_up_code,
        });
    }

    /// Writes the note of a draft, unless it is blank.
    pub(super) fn submit_note(
        &self,
        offer_id: &OfferId,
        contact_id: &ContactId,
        note: &str,
        moment: &mut DecisionContext<'_>,
    ) {
        if !note.trim().is_empty() {
            moment.tell(AgentFact::ContactNoted {
                agent_id: self.agent_id.clone(),
                offer_id: offer_id.clone(),
                contact_id: contact_id.clone(),
                note: note.trim().to_owned(),
            });
        }
    }

    pub(super) fn start_wrap_up(
        &self,
        held: Reservation,
        ends_at: Option<Timestamp>,
        moment: &mut DecisionContext<'_>,
    ) -> WrapUp {
        let Wish { offer_id, contact_id, company_id, queue_id, channel, .. } = held.wish;
        moment.tell(AgentFact::WrapUpStarted {
            agent_id: self.agent_id.clone(),
            offer_id: offer_id.clone(),
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            queue_id: queue_id.clone(),
            ends_at,
            channel,
        });
        let (extended, traceparent, draft) = (Millis::ZERO, held.traceparent, held.draft);
        WrapUp { offer_id, contact_id, company_id, queue_id, channel, ends_at, extended, traceparent, draft }
    }
}

impl QueuePolicy {
    /// The wrap-up after a conversation that ended at `at`: `None` for no wrap-up, `Some(None)` if open-ended, else its
    /// deadline.
    pub(super) fn wrap_up_after(&self, at: Timestamp, requested: bool) -> Option<Option<Timestamp>> {
        let timed = (self.wrap_up > Millis::ZERO).then_some(Some(at + self.wrap_up));
        match self.wrap_up_mode {
            WrapUpMode::None => None,
            WrapUpMode::Timed | WrapUpMode::TimedForced => timed,
            WrapUpMode::Mandatory => Some(None),
            WrapUpMode::OnRequest => timed.filter(|_| requested),
        }
    }
}
