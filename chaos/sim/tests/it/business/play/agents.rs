//! What agents do on every channel: sign in, pause, answer, leave and wrap up.

use trunkline_agent_state_rules::{Action, CommandSequence};
use trunkline_media_rules::Input;
use trunkline_model::vocabulary::{Channel, Millis, OfferId, Timestamp};

use super::{Cue, Play};
use crate::business::centre::{Agent, OFFER_TIMEOUT, Queue, SALE, SESSION_LEASE};
use crate::business::diary::{Job, OPEN, Stage};
use crate::business::story::{Episode, FirstOffer};

impl Play<'_> {
    /// Only a desktop that is going to die sends heartbeats, which keeps a story short.
    pub(super) fn sign_in(&mut self) {
        self.sessions.clear();
        self.cues.retain(|_, it| !matches!(it, Cue::Heartbeat(_)));
        self.diary.sessions.push(self.now()..OPEN);
        for agent in Agent::ALL {
            let dies = self
                .story
                .episodes
                .iter()
                .any(|it| matches!(it.1, Episode::DeadDesktop(of, _) if of == agent));
            self.sessions
                .push(self.cluster.sign_in(&agent.id(), if dies { SESSION_LEASE } else { Millis::ZERO }));
            if dies {
                self.heartbeat(agent);
            }
        }
    }

    pub(super) fn pause(&mut self, agent: Agent, span: Millis) {
        if !self.paused(agent) && !self.desktop_dead(agent) {
            self.diary.pauses.push((agent, self.now()..OPEN));
            self.tell_presence(agent);
            self.cue(span, Cue::PauseEnds(agent));
        }
    }

    pub(super) fn end_pause(&mut self, agent: Agent) {
        if self.desktop_dead(agent) {
            return self.cue(Millis(1_000), Cue::PauseEnds(agent));
        }
        let now = self.now();
        self.diary.pauses.iter_mut().filter(|it| it.0 == agent).for_each(|(_, it)| it.end = it.end.min(now));
        self.tell_presence(agent);
    }

    fn paused(&self, agent: Agent) -> bool {
        self.diary.pauses.iter().any(|(of, span)| *of == agent && span.end == OPEN)
    }

    pub(super) fn tell_presence(&mut self, agent: Agent) {
        let (agent_id, said) = (agent.id(), CommandSequence::default());
        let action = match self.paused(agent) {
            true => Action::GoNotReady { agent_id, reason: "break".to_owned(), duration: Millis::ZERO, said },
            false => Action::GoReady { agent_id, said },
        };
        self.cluster.apply(action).unwrap();
    }

    pub(super) fn begin_job(
        &mut self,
        agent: Agent,
        offer_id: OfferId,
        contact: Option<usize>,
        queue: Queue,
        stage: Stage,
    ) -> usize {
        self.diary.jobs.push(Job {
            agent,
            offer_id,
            contact,
            queue,
            stages: vec![(self.cluster.now, stage)],
            ended_at: OPEN,
            answered_at: None,
            joined_at: None,
            in_charge_at: None,
            cut_off: Vec::new(),
            sale: None,
        });
        self.diary.jobs.len() - 1
    }

    pub(super) fn job_of(&self, offer_id: &OfferId) -> Option<usize> {
        self.diary.jobs.iter().position(|it| it.open() && it.offer_id == *offer_id)
    }

    pub(super) fn is_in(&self, job: usize, stage: Stage) -> bool {
        self.diary.jobs[job].open() && self.diary.jobs[job].stage().1 == stage
    }

    pub(super) fn enter(&mut self, job: usize, stage: Stage) {
        self.diary.jobs[job].stages.push((self.cluster.now, stage));
    }

    /// An offer rings on the agent's phone or desktop.
    pub(super) fn ring(&mut self, customer: usize, agent: Agent, offer_id: OfferId) {
        let it = &self.customers[customer];
        let (queue, ring) = (it.consultation.map_or(it.queue, |(_, queue)| queue), it.handling.ring);
        let job = self.begin_job(agent, offer_id, Some(customer), queue, Stage::Ring);
        self.cue(ring, Cue::Act(job, Stage::Ring));
        self.cue(OFFER_TIMEOUT, Cue::Timeout(job, Stage::Ring));
    }

    pub(super) fn answer(&mut self, job: usize) {
        let it = &self.diary.jobs[job];
        let (agent, offer_id, customer) = (it.agent, it.offer_id.clone(), it.contact.unwrap());
        let by_phone = it.queue.channel() == Channel::Voice;
        if it.is_cut_off() || (!by_phone && self.desktop_dead(agent)) {
            return;
        }
        let contact_id = self.contact_id(customer);
        match std::mem::replace(&mut self.customers[customer].first_offer, FirstOffer::Answered) {
            FirstOffer::Missed => self.happened("missed offer"),
            FirstOffer::Declined => {
                self.happened("declined offer");
                self.leave(job);
                match by_phone {
                    true => self.cluster.input(&contact_id, Input::AgentRefused { offer_id, status: 603 }),
                    false => self.cluster.in_channels(|it| it.decline(&agent.id(), &contact_id)).unwrap(),
                }
            }
            FirstOffer::Answered => {
                self.diary.jobs[job].answered_at = Some(self.now());
                match by_phone {
                    true => self.cluster.input(&contact_id, Input::AgentAnswered { offer_id }),
                    false => self.take_thread(job),
                }
            }
        }
    }

    pub(super) fn leave_offer(&mut self, offer_id: &OfferId) {
        if let Some(job) = self.job_of(offer_id).filter(|it| !self.diary.jobs[*it].is_cut_off()) {
            self.leave(job);
        }
    }

    /// The agent is no longer with the contact. Wrap-up follows a conversation with the customer.
    pub(super) fn leave(&mut self, job: usize) {
        let it = &self.diary.jobs[job];
        if it.stage().1 == Stage::WrapUp {
            return;
        }
        if it.joined_at.is_some() && it.queue.wrap_up() > Millis::ZERO {
            return self.wrap_up(job);
        }
        self.diary.jobs[job].ended_at = self.now();
    }

    pub(super) fn wrap_up(&mut self, job: usize) {
        self.enter(job, Stage::WrapUp);
        let Job { contact, queue, .. } = self.diary.jobs[job];
        self.cue(queue.wrap_up(), Cue::Timeout(job, Stage::WrapUp));
        self.cue(self.customers[contact.unwrap()].handling.wrap_up, Cue::Act(job, Stage::WrapUp));
    }

    pub(super) fn finish_wrap_up(&mut self, job: usize) {
        let Job { agent, contact, ref offer_id, .. } = self.diary.jobs[job];
        if self.desktop_dead(agent) || self.deadline(job) <= self.now() {
            return;
        }
        let sale = self.customers[contact.unwrap()].handling.sale;
        let code = if sale { SALE } else { "question" }.to_owned();
        self.cluster
            .apply(Action::FinishWrapUp { agent_id: agent.id(), offer_id: Some(offer_id.clone()), code })
            .unwrap();
        (self.diary.jobs[job].ended_at, self.diary.jobs[job].sale) = (self.now(), Some(sale));
    }

    /// The cue may be late: no person acts while the process is down.
    pub(super) fn time_out(&mut self, job: usize) {
        if !self.diary.jobs[job].is_cut_off() {
            self.diary.jobs[job].ended_at = self.deadline(job);
        }
    }

    /// When the queue's timer ends the job.
    pub(super) fn deadline(&self, job: usize) -> Timestamp {
        match self.diary.jobs[job].stage() {
            (since, Stage::Ring) => since + OFFER_TIMEOUT,
            (since, Stage::WrapUp) => since + self.diary.jobs[job].queue.wrap_up(),
            _ => OPEN,
        }
    }
}
