//! Calls: what the parties do, and what they make of the ringing and the audio on their phones.

use trunkline_media_rules::{
    CallSignal, ConsultedParty, Endpoint, IncomingCall, Input, LegRef, OpenedContact, Output, Plan,
    TRANSFER_WAIT_MAX, Target as TransferTarget, Transfer, placed_terms,
};
use trunkline_model::facts::{About, CallFailure};
use trunkline_model::samples::{id, phone};
use trunkline_model::vocabulary::{
    Channel, ContactEndCause, ContactId, Destination, Key, LegId, Millis, OfferId, Owner, PhoneNumber,
    Promise,
};

use super::{Move, Play};
use crate::business::centre::{Agent, Queue};
use crate::business::cluster::campaign::lead_number;
use crate::business::cluster::media::node_id;
use crate::business::cluster::setup;
use crate::business::diary::{Stage, WaitEnd, WaitKind};
use crate::business::story::{Consultation, ConsultationEnd, Origin, Step, Target};

/// How long an agent waits for a consulted party to answer.
const CONSULT_WAIT_MAX: Millis = Millis(9_000);
/// How long an external number rings, and how long a caller talks to it after a transfer.
const EXTERNAL_SPAN: Millis = Millis(2_500);

impl Play<'_> {
    pub(super) fn begin_call(&mut self, customer: usize) {
        let (origin, queue) = (self.customers[customer].origin, self.customers[customer].queue);
        if let Origin::Campaign(_) = origin {
            return self.cluster.add_lead(customer as u64);
        }
        if self.cluster.node.epoch.is_none() {
            return;
        }
        let contact_id: ContactId = id(&format!("ctc_{}", customer + 1));
        let service = setup::service(&self.cluster.directory, &queue.id());
        self.diary.contacts[customer] = Some(contact_id.clone());
        let first = if let Origin::Outbound(agent, _) = origin {
            self.diary.wait(customer, queue, WaitKind::Outbound);
            let (terms, owner) = placed_terms(agent.id(), self.now());
            let promise = Promise { due_at: Some(self.now()), owner: Some(owner), ..setup::promise(terms) };
            Input::Placed(Box::new(OpenedContact {
                contact_id: contact_id.clone(),
                node_id: node_id(),
                service,
                about: About::default(),
                directory_revision: 1,
                callback: Box::new(promise),
            }))
        } else {
            self.wait(customer, queue, WaitKind::Inbound);
            if let Origin::Callback(_) = origin {
                // Sooner than any agent answers.
                self.plan(customer, Millis(700), Move::AskForCallback);
            }
            self.invite(&contact_id, Plan::Serve(service))
        };
        self.cluster.start_contact(&contact_id, first);
    }

    /// Gives both logs a later record that is no work, as they have in a cluster. It shows their readers that all work is there.
    pub(super) fn close_logs(&mut self) {
        self.cluster.now = self.now() + Millis(1_000);
        self.cluster.start_node();
        let refusal = Plan::Refuse {
            company_id: None,
            flow_id: None,
            cause: ContactEndCause::UnknownNumber,
            status: None,
        };
        let first = self.invite(&id("ctc_wrong-number"), refusal);
        self.cluster.start_contact(&id("ctc_wrong-number"), first);
    }

    fn invite(&mut self, contact_id: &ContactId, plan: Plan) -> Input {
        Input::Invited(Box::new(IncomingCall {
            contact_id: contact_id.clone(),
            node_id: node_id(),
            sip_call_id: contact_id.to_string(),
            leg_id: self.cluster.node.new_leg(),
            caller: Some(phone(&format!("+4930111{:03}", self.customers.len()))),
            dialled: None,
            forwarded_by: None,
            directory_revision: 1,
            plan,
        }))
    }

    pub(super) fn move_in_call(&mut self, customer: usize, next: Move) {
        let input = match next {
            Move::Phone(input) => input,
            Move::GiveUp => {
                self.happened("abandoned call");
                self.diary.end_wait(customer, WaitEnd::Abandoned);
                Input::CallerBye
            }
            Move::AskForCallback => {
                self.diary.wait(customer, self.customers[customer].queue, WaitKind::Callback);
                Input::Key(Key::of_event(1).unwrap())
            }
            Move::NextStep => self.next_step(customer),
            Move::Retrieve => {
                self.converse(customer);
                self.hold(customer, false)
            }
            Move::Conference => {
                self.happened("conference");
                let span = self.customers[customer].consultation.unwrap().0.conference.unwrap();
                self.plan(customer, span, Move::EndConsultation);
                Input::Conference
            }
            Move::EndConsultation => self.end_consultation(customer),
            Move::CancelConsultation => Input::CancelConsultation,
        };
        self.cluster.input(&self.contact_id(customer), input);
    }

    fn next_step(&mut self, customer: usize) -> Input {
        let it = &mut self.customers[customer];
        let (job, queue) = (it.handler.unwrap(), it.queue);
        let colleague_id = self.diary.jobs[job].agent.colleague(Channel::Voice).id();
        match it.steps.pop_front() {
            None if it.handling.agent_ends => {
                self.leave(job);
                Input::AgentBye { offer_id: self.diary.jobs[job].offer_id.clone() }
            }
            None => Input::CallerBye,
            Some(Step::Hold(span)) => {
                self.happened("hold");
                self.plan(customer, span, Move::Retrieve);
                self.hold(customer, true)
            }
            Some(Step::BlindTransfer(target)) => {
                let (to, target, owner, kind) = if target == Target::Experts {
                    let experts = queue.company().experts();
                    (experts, TransferTarget::Queue(experts.id()), None, "blind transfer to a queue")
                } else {
                    let owner =
                        Owner { agent_id: colleague_id.clone(), until: self.now() + TRANSFER_WAIT_MAX };
                    (queue, TransferTarget::Agent(colleague_id), Some(owner), "blind transfer to a colleague")
                };
                self.happened(kind);
                self.wait(customer, to, WaitKind::Again);
                let to = setup::onward(&self.cluster.directory, Destination::Queue(to.id()));
                Input::Transfer(Box::new(Transfer { target, to, owner, note: String::new() }))
            }
            Some(Step::Consult(consultation)) => {
                let to =
                    if consultation.target == Target::Experts { queue.company().experts() } else { queue };
                it.consultation = Some((consultation, to));
                self.enter(job, Stage::Consult);
                self.plan(customer, CONSULT_WAIT_MAX, Move::CancelConsultation);
                Input::Consult(match consultation.target {
                    Target::Colleague => ConsultedParty::Agent(colleague_id),
                    Target::Experts => ConsultedParty::Queue(Box::new(
                        setup::service(&self.cluster.directory, &to.id()).queue,
                    )),
                    Target::External => ConsultedParty::Number {
                        leg_id: self.cluster.node.new_leg(),
                        number: phone("+4940555123"),
                    },
                })
            }
        }
    }

    fn hold(&mut self, customer: usize, held: bool) -> Input {
        self.customers[customer].held = held;
        self.enter(self.customers[customer].handler.unwrap(), if held { Stage::Hold } else { Stage::Talk });
        Input::DeskHold { held }
    }

    fn end_consultation(&mut self, customer: usize) -> Input {
        let (Consultation { target, end, .. }, queue) = self.customers[customer].consultation.unwrap();
        match (end, target) {
            (ConsultationEnd::CallerHangsUp, _) => return Input::CallerBye,
            (ConsultationEnd::TakeBack, _) => {
                self.happened("consultation");
                return Input::CancelConsultation;
            }
            (_, Target::Colleague) => self.happened("warm transfer to a colleague"),
            (_, Target::Experts) => {
                self.happened("warm transfer to a queue");
                self.diary.wait(customer, queue, WaitKind::Again);
            }
            (_, Target::External) => {
                self.happened("warm transfer to a number");
                (self.customers[customer].handler, self.customers[customer].consultation) = (None, None);
                self.plan(customer, EXTERNAL_SPAN, Move::Phone(Input::CallerBye));
            }
        }
        Input::CompleteTransfer
    }

    /// The phones of a call react to what its node does.
    pub(super) fn hear(&mut self, contact_id: &ContactId, output: Output) {
        let customer = match (self.customer_of(contact_id), &output) {
            (Some(customer), _) => customer,
            (None, Output::Dial { to: Endpoint::Number { request: dialled, .. }, .. }) => {
                self.lead_of(contact_id, &dialled.number)
            }
            (None, _) => return,
        };
        match output {
            Output::Answer(LegRef::Caller) => self.cluster.input(contact_id, Input::CallerAcked),
            Output::Play { .. } => {
                self.cluster.input(contact_id, Input::PromptFinished { played_ms: Millis::ZERO })
            }
            Output::Dial { leg: LegRef::Agent(offer_id), to: Endpoint::Agent { agent_id, .. }, .. } => {
                self.ring(customer, Agent::of(&agent_id), offer_id.clone());
                self.cluster.input(contact_id, Input::AgentAlerting { offer_id });
            }
            Output::Dial { leg: LegRef::Caller, leg_id, .. } => self.ring_customer(customer, leg_id),
            Output::Dial { leg: LegRef::External(_), leg_id, .. } => {
                self.plan(
                    customer,
                    EXTERNAL_SPAN,
                    Move::Phone(Input::Called { leg_id, signal: CallSignal::Answered }),
                );
            }
            Output::Ringback(LegRef::Agent(offer_id)) => {
                if let Some(job) = self.job_of(&offer_id).filter(|it| self.is_in(*it, Stage::Ring)) {
                    self.enter(job, Stage::Dial);
                }
            }
            Output::Connect(legs) => self.connect(customer, &legs),
            Output::HangUp { leg: LegRef::Agent(offer_id), .. } | Output::Release { offer_id, .. } => {
                self.leave_offer(&offer_id);
            }
            Output::Resume(leg) => self.resume(customer, leg),
            Output::Closed => self.end_contact(customer),
            // No party acts on music, or on what only the cluster sees.
            _ => {}
        }
    }

    fn lead_of(&mut self, contact_id: &ContactId, number: &PhoneNumber) -> usize {
        let customer = (0..self.customers.len()).find(|it| lead_number(*it as u64) == *number).unwrap();
        // A lead whose call was lost may be called again, and that is another contact.
        let customer =
            if self.diary.contacts[customer].is_some() { self.call_again(customer) } else { customer };
        self.diary.contacts[customer] = Some(contact_id.clone());
        customer
    }

    fn call_again(&mut self, customer: usize) -> usize {
        let it = &self.customers[customer];
        let steps = it.steps.clone();
        let again =
            super::Customer { steps, thread_id: None, handler: None, consultation: None, done: false, ..*it };
        self.customers.push(again);
        self.diary.contacts.push(None);
        self.customers.len() - 1
    }

    fn ring_customer(&mut self, customer: usize, leg_id: LegId) {
        let it = &mut self.customers[customer];
        let (Origin::Callback(phone) | Origin::Outbound(_, phone) | Origin::Campaign(phone)) = it.origin
        else {
            panic!("a customer is called who did not ask for it");
        };
        let answers = std::mem::replace(&mut it.dialled_before, true) || phone.answers;
        if !answers {
            self.happened("busy customer");
        }
        let signal = if answers { CallSignal::Answered } else { CallSignal::Failed(CallFailure::Busy) };
        self.plan(customer, phone.ring, Move::Phone(Input::Called { leg_id, signal }));
    }

    pub(super) fn connect_lead(&mut self, contact_id: &ContactId, offer_id: OfferId) {
        let (customer, stand_by) = (self.customer_of(contact_id).unwrap(), self.job_of(&offer_id).unwrap());
        self.leave(stand_by);
        self.diary.wait(customer, Queue::Leads, WaitKind::Outbound);
        let job = self.begin_job(
            self.diary.jobs[stand_by].agent,
            offer_id,
            Some(customer),
            Queue::Leads,
            Stage::Ring,
        );
        self.diary.jobs[job].answered_at = Some(self.now());
    }

    /// Exactly these parties hear each other from now on.
    fn connect(&mut self, customer: usize, legs: &[LegRef]) {
        let (now, with_caller) = (self.now(), legs.contains(&LegRef::Caller));
        let offers =
            legs.iter().filter_map(|it| if let LegRef::Agent(offer_id) = it { Some(offer_id) } else { None });
        let jobs: Vec<usize> = offers.filter_map(|it| self.job_of(it)).collect();
        for &job in &jobs {
            self.enter(job, if with_caller { Stage::Talk } else { Stage::Consult });
            if with_caller {
                self.diary.jobs[job].joined_at.get_or_insert(now);
            }
        }
        match (legs.len(), with_caller, jobs.as_slice(), self.customers[customer].consultation) {
            (2, false, _, Some((it, _))) => {
                self.plan(
                    customer,
                    it.talk,
                    if it.conference.is_some() { Move::Conference } else { Move::EndConsultation },
                );
            }
            (2, true, &[job], _) => self.take_charge(customer, job),
            _ => {}
        }
    }

    /// An agent is alone with the customer.
    pub(super) fn take_charge(&mut self, customer: usize, job: usize) {
        let (now, it) = (self.cluster.now, &mut self.customers[customer]);
        (it.handler, it.consultation, it.queue) = (Some(job), None, self.diary.jobs[job].queue);
        let kind = match (it.origin, it.queue.channel()) {
            (Origin::Callback(_), _) => "callback",
            (Origin::Outbound(..), _) => "outbound call",
            (Origin::Campaign(_), _) => "campaign call",
            (_, Channel::Voice) => "inbound call",
            (_, Channel::Chat) => "chat",
            _ => "e-mail",
        };
        self.happened(kind);
        self.diary.jobs[job].in_charge_at.get_or_insert(now);
        self.diary.end_wait(customer, WaitEnd::Answered);
        self.converse(customer);
    }

    /// The next run of a node invites a party again, and the party answers at once.
    fn resume(&mut self, customer: usize, leg: LegRef) {
        let now = self.now();
        match (&leg, self.customers[customer].handler) {
            (LegRef::Agent(_), Some(job)) => {
                self.happened("call taken over");
                self.diary.jobs[job].end_cut(now);
                let next = if self.customers[customer].held { Move::Retrieve } else { Move::NextStep };
                self.plan(customer, self.customers[customer].handling.talk, next);
            }
            (LegRef::External(_), _) => self.plan(customer, EXTERNAL_SPAN, Move::Phone(Input::CallerBye)),
            (LegRef::Caller, None) => self.lose_patience(customer),
            _ => {}
        }
        self.cluster.input(&self.contact_id(customer), Input::LegResumed { leg, answered: true });
    }

    pub(super) fn end_contact(&mut self, customer: usize) {
        self.diary.end_wait(customer, WaitEnd::Otherwise);
        self.customers[customer].done = true;
        self.customers[customer].turn += 1;
    }
}
