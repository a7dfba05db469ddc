//! Chats and e-mails.

use trunkline_channels_rules::TransferTarget;
use trunkline_model::vocabulary::{Channel, Millis};

use super::{Move, Play};
use crate::business::centre::Company;
use crate::business::diary::{Stage, WaitEnd, WaitKind};

impl Play<'_> {
    pub(super) fn begin_thread(&mut self, customer: usize) {
        let queue = self.customers[customer].queue;
        let (thread_id, contact_id) = self.cluster.write_to(&queue.inbox_id(), customer + 1);
        (self.customers[customer].thread_id, self.diary.contacts[customer]) =
            (Some(thread_id), Some(contact_id));
        self.wait(customer, queue, WaitKind::Inbound);
    }

    pub(super) fn take_thread(&mut self, job: usize) {
        let (agent, customer) = (self.diary.jobs[job].agent, self.diary.jobs[job].contact.unwrap());
        self.cluster.take_and_reply(&agent.id(), &self.contact_id(customer));
        self.enter(job, Stage::Written);
        self.diary.jobs[job].joined_at = Some(self.now());
        self.take_charge(customer, job);
    }

    pub(super) fn move_in_thread(&mut self, customer: usize, next: &Move) {
        let (contact_id, it) = (self.contact_id(customer), &self.customers[customer]);
        let (queue, thread_id) = (it.queue, it.thread_id.clone().unwrap());
        let agent_acts = !it.steps.is_empty() || it.handling.agent_ends || queue.channel() == Channel::Email;
        match (next, it.handler.map(|job| (job, self.diary.jobs[job].agent))) {
            (Move::GiveUp, _) if queue.channel() == Channel::Email => {}
            (Move::NextStep, Some((job, agent))) if agent_acts => {
                if self.desktop_dead(agent) {
                    return self.plan(customer, Millis(1_000), Move::NextStep);
                }
                if self.customers[customer].steps.pop_front().is_none() {
                    self.cluster.in_channels(|it| it.complete(&agent.id(), &contact_id, 0, None)).unwrap();
                    return self.end_thread(customer);
                }
                self.happened("chat transfer");
                let target = TransferTarget::Agent(agent.colleague(Channel::Chat).id());
                self.cluster
                    .in_channels(|it| it.transfer(&agent.id(), &contact_id, target, "", None))
                    .unwrap();
                self.leave(job);
                self.wait(customer, queue, WaitKind::Again);
            }
            _ => {
                self.cluster.in_channels(|it| it.end_chat(&thread_id));
                self.end_thread(customer);
            }
        }
    }

    /// Erasure ends a live contact as if the customer had left.
    pub(super) fn erase(&mut self, company: Company) {
        for customer in 0..self.customers.len() {
            let it = &self.customers[customer];
            if let Some(thread_id) = it.thread_id.clone().filter(|_| it.queue.company() == company) {
                self.happened("erasure");
                self.cluster.in_channels(|it| it.erase(&company.id(), &thread_id));
                self.end_thread(customer);
            }
        }
    }

    fn end_thread(&mut self, customer: usize) {
        self.diary.end_wait(customer, WaitEnd::Abandoned);
        for job in 0..self.diary.jobs.len() {
            if self.diary.jobs[job].open() && self.diary.jobs[job].contact == Some(customer) {
                self.leave(job);
            }
        }
        self.end_contact(customer);
    }
}
