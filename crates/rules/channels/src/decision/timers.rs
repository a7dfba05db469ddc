//! The deadlines of live contacts, and how a new owner resumes the contacts.
//!
//! A contact has one timer. Its deadline is computed from the rows after each change, so a takeover loses none.

use trunkline_model::facts::{CaseWorkReason, FlowOutReason, InboxKind, OfferFailure, ReleaseOutcome};
use trunkline_model::vocabulary::{ContactId, Destination, ExitCause, Millis, Party, ThreadId, Timestamp};

use super::{Decision, Effect, HeldOffer};
use crate::records::{LiveContact, OpenOffer, Phase};

/// A waiting visitor whose chat has been closed for this long has abandoned. Phones suspend pages for shorter times.
const VISITOR_AWAY_MAX: Millis = Millis::from_secs(120);

enum Timeout {
    Offer(OpenOffer),
    WaitLimit,
    /// The visitor has left, or the customer no longer answers.
    CustomerGone(Party),
    AgentSilent,
    BotSilent,
    /// The agent that has asked for a case has not accepted it.
    RequestExpired(ThreadId),
}

impl Decision<'_> {
    /// Goes on with the reservations of an earlier tenure, which last renewed its lease at `lost_at`. Agents keep the contacts that
    /// they serve, and are freed of all others. It comes before [`Decision::resume_contact`].
    pub fn resume_reservations(&mut self, lost_at: Timestamp) {
        for reservation in self.index().reservations() {
            let live = self.index().live(&reservation.contact_id);
            match live.as_ref().map(|contact| &contact.phase) {
                Some(Phase::Active { offer_id, .. }) if *offer_id == reservation.offer_id => {
                    self.outputs.effects.push(Effect::Confirm(reservation.clone(), lost_at));
                    self.state.offers.insert(offer_id.clone(), HeldOffer { reservation, expires_at: None });
                }
                _ => {
                    // The earlier owner may have failed between the agent's completion and its release.
                    let record = self.index().contact(&reservation.contact_id).filter(|_| live.is_none());
                    let completed =
                        record.is_some_and(|it| it.agent_ids.last() == Some(&reservation.agent_id));
                    let outcome =
                        if completed { ReleaseOutcome::Completed } else { ReleaseOutcome::MediaLost };
                    self.state.ended_offers.insert(reservation.offer_id.clone());
                    self.outputs.effects.push(Effect::Release(reservation, outcome));
                }
            }
        }
    }

    /// Goes on with a contact of an earlier tenure, or with one that a media node has handed over. A waiting contact keeps its visit.
    pub fn resume_contact(&mut self, contact_id: &ContactId, lost_at: Timestamp) {
        let Ok(contact) = self.held(contact_id) else { return };
        if contact.thread_id().is_some_and(|thread_id| self.writable(thread_id).is_err()) {
            return self.leave(&contact, Party::System);
        }
        for offer in &contact.offers {
            if !self.state.offers.contains_key(&offer.offer_id) {
                self.fail_offer(&contact, &offer.offer_id, &offer.agent_id, OfferFailure::NodeLost);
            }
        }
        if let Phase::Active { offer_id, .. } = &contact.phase
            && !self.state.offers.contains_key(offer_id)
        {
            self.reservation_lost(contact_id, offer_id, ReleaseOutcome::MediaLost, lost_at);
        }
        if let Some(thread_id) = contact.thread_id().filter(|_| contact.is_return()) {
            self.withdraw_outdated_return(thread_id);
        }
        self.schedule(contact_id);
    }

    /// A web chat's visitor has opened a first stream, or closed the last one.
    pub fn visitor_online(&mut self, thread_id: &ThreadId, online: bool) {
        let changed = if online {
            self.state.online.insert(thread_id.clone())
        } else {
            self.state.online.remove(thread_id)
        };
        if let Some(contact) = self.index().live_of(thread_id).filter(|_| changed) {
            self.state.left_at.insert(contact.contact_id.clone(), self.now);
            self.outputs.changed_desks.extend(contact.agent_ids().cloned());
            self.schedule(&contact.contact_id);
        }
    }

    /// Acts on one deadline that has passed. Returns whether there was one.
    pub fn fire_timer(&mut self) -> bool {
        let Some((_, contact_id)) = self.state.timers.pop_due(self.now) else { return false };
        let Ok(contact) = self.held(&contact_id) else { return true };
        // The configuration may have changed since the timer was set.
        match self.deadline(&contact).filter(|(at, _)| *at <= self.now) {
            None => self.schedule(&contact_id),
            Some((_, Timeout::Offer(offer))) => self.expire_offer(&contact, &offer),
            Some((_, Timeout::WaitLimit)) => self.waited_too_long(&contact),
            Some((_, Timeout::CustomerGone(by))) => self.leave(&contact, by),
            Some((_, Timeout::AgentSilent)) => {
                self.requeue(&contact, self.now, Some(ReleaseOutcome::Failed), None)
            }
            Some((_, Timeout::RequestExpired(thread_id))) => self.withdraw_case_work(&thread_id),
            Some((_, Timeout::BotSilent)) => {
                if let Some(queue_id) = self.queue_id_of(&contact) {
                    self.enqueue_first(&contact_id, &queue_id, self.now);
                }
            }
        }
        true
    }

    fn waited_too_long(&mut self, contact: &LiveContact) {
        let Some(visit) = &contact.visit else { return };
        let queue = self.directory.last_queue(&visit.queue_id, self.now);
        let exit = queue.and_then(|queue| queue.plan.exit(ExitCause::WaitedTooLong)).cloned();
        let to = exit.unwrap_or_else(Destination::end);
        self.turn_away(&contact.contact_id, visit.number, FlowOutReason::WaitedTooLong, &to);
    }

    /// Sets a live contact's timer, or forgets a contact that has ended.
    pub(super) fn schedule(&mut self, contact_id: &ContactId) {
        self.state.timers.cancel(contact_id);
        if let Ok(contact) = self.held(contact_id) {
            self.state.contacts.insert(contact_id.clone());
            if let Some((at, _)) = self.deadline(&contact) {
                self.state.timers.set(contact_id.clone(), at);
            }
            return;
        }
        self.state.contacts.remove(contact_id);
        self.state.left_at.remove(contact_id);
        if let Some(name) = self.state.references.remove(contact_id) {
            self.state.by_reference.remove(&name);
        }
    }

    fn deadline(&self, contact: &LiveContact) -> Option<(Timestamp, Timeout)> {
        let expires_at = |offer: &OpenOffer| self.state.offers.get(&offer.offer_id)?.expires_at;
        let offers =
            contact.offers.iter().filter_map(|it| Some((expires_at(it)?, Timeout::Offer(it.clone()))));
        let limit = self.wait_limit(contact).map(|at| (at, Timeout::WaitLimit));
        let others =
            limit.into_iter().chain(self.idle_deadline(contact)).filter(|_| !self.is_being_accepted(contact));
        offers.chain(others).min_by_key(|(at, _)| *at)
    }

    fn wait_limit(&self, contact: &LiveContact) -> Option<Timestamp> {
        let (Phase::Waiting { since }, Some(visit)) = (&contact.phase, &contact.visit) else { return None };
        if contact.case_work.is_some() {
            return None;
        }
        // The time in the mailbox does not count, or a backlog would leave the queue as soon as it is read.
        after(
            contact.arrived_at.max(*since),
            self.directory.last_queue(&visit.queue_id, self.now)?.wait_ms_max,
        )
    }

    fn idle_deadline(&self, contact: &LiveContact) -> Option<(Timestamp, Timeout)> {
        let (thread_id, inbox_id) = contact.thread.as_ref()?;
        let (thread, inbox) =
            (self.index().thread(thread_id)?, self.directory.last_inbox(inbox_id, self.now)?);
        let (started_at, unanswered_since) = (self.state.started_at, contact.unanswered_since(&thread));
        let quiet_since = thread.last_at.max(started_at);
        match (&contact.phase, unanswered_since) {
            (Phase::Waiting { .. }, _) if contact.case_work.is_some() => {
                Some((self.request_deadline(contact)?, Timeout::RequestExpired(thread_id.clone())))
            }
            (Phase::Active { since, replied: false, .. }, None) if contact.case_work.is_some() => {
                let timeout = match contact.case_work {
                    Some(CaseWorkReason::Requested) => Timeout::CustomerGone(Party::System),
                    _ => Timeout::AgentSilent,
                };
                Some((after(quiet_since.max(*since), inbox.agent_idle_ms)?, timeout))
            }
            (Phase::Waiting { .. }, _) => {
                let away = inbox.kind() == InboxKind::WebChat
                    && !self.state.online.contains(thread_id)
                    && thread.answering_inbox(inbox).is_none();
                let left_at = self
                    .state
                    .left_at
                    .get(&contact.contact_id)
                    .map_or(quiet_since, |at| quiet_since.max(*at));
                away.then(|| (left_at + VISITOR_AWAY_MAX, Timeout::CustomerGone(Party::Caller)))
            }
            (Phase::Active { since, .. }, Some(unanswered)) => Some((
                after(unanswered.max(*since).max(started_at), inbox.agent_idle_ms)?,
                Timeout::AgentSilent,
            )),
            (Phase::Active { .. }, None) => {
                Some((after(quiet_since, inbox.customer_idle_ms)?, Timeout::CustomerGone(Party::System)))
            }
            (Phase::Unqueued, _) if !contact.is_with_bot() => None,
            (Phase::Unqueued, Some(unanswered)) => {
                let silence_ms = inbox.bot.as_ref().map_or(Millis::ZERO, |bot| bot.silence_ms);
                Some((unanswered.max(started_at) + silence_ms, Timeout::BotSilent))
            }
            // Without an idle time, the bot's contact lasts as long as the thread can be continued.
            (Phase::Unqueued, None) => {
                let at =
                    after(quiet_since, inbox.customer_idle_ms).unwrap_or(quiet_since + inbox.continue_ms);
                Some((at, Timeout::CustomerGone(Party::System)))
            }
        }
    }
}

/// The end of a time limit; zero is no limit.
fn after(since: Timestamp, limit: Millis) -> Option<Timestamp> {
    (limit > Millis::ZERO).then(|| since + limit)
}
