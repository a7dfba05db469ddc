//! The owner of channels around its real rules, as in `services/channels/src/service.rs` and `reservations.rs`.

use std::collections::BTreeMap;

use trunkline_agent_state_rules::Action;
use trunkline_channels_rules::{
    Decision, Effect, Incoming, NewMessage, Offer, Outputs, OwnerState, Reservation, ThreadSigns, fold_agents,
};
use trunkline_model::facts::{AgentFact, MessageKind, Outcome, Recorded, ReleaseOutcome};
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{
    AgentId, Cell, ContactId, Epoch, InboxId, Millis, NodeId, OfferId, ThreadId, Timestamp,
};
use trunkline_routing_rules::{self as routing, OfferRefusal};

use super::{Cluster, Event, Signal, append};

const LANE: &str = "channels/0";
const HOLDER: &str = "nod_channels";

pub struct ChannelsOwner {
    pub rows: BTreeMap<String, Vec<u8>>,
    state: OwnerState,
    /// The epoch of its lease; `None` while it does not run.
    epoch: Option<Epoch>,
    message_count: u32,
}

pub enum ChannelsEvent {
    Confirm(Reservation, Timestamp),
    ReservationLost(ContactId, OfferId, ReleaseOutcome, Timestamp),
}

impl ChannelsOwner {
    pub fn new(now: Timestamp) -> Self {
        Self { rows: BTreeMap::new(), state: OwnerState::new(Cell(0), now), epoch: None, message_count: 0 }
    }

    pub fn next_timeout(&self) -> Option<Timestamp> {
        self.state.next_timeout()
    }

    pub fn new_message(&mut self) -> NewMessage {
        self.message_count += 1;
        NewMessage {
            message_id: id(&format!("msg_{:04}", self.message_count)),
            byte_count: 5,
            file_count: 0,
            dedup_digest: String::new(),
            reference_digests: Vec::new(),
            canned_reply: String::new(),
            customer_ids: Vec::new(),
            attempt_id: None,
        }
    }
}

impl Cluster {
    pub fn start_channels(&mut self) {
        let (epoch, renewed_at) = self.acquire(LANE, HOLDER);
        (self.channels.epoch, self.channels.state) = (Some(epoch), OwnerState::new(Cell(0), self.now));
        let lost_at = renewed_at.unwrap_or(self.now);
        let contacts = self.in_channels(|it| it.index().held_contacts());
        for contact in &contacts {
            self.in_channels(|it| it.interrupt_conversation(&contact.contact_id, lost_at));
        }
        self.in_channels(|it| it.resume_reservations(lost_at));
        for contact in &contacts {
            self.in_channels(|it| it.resume_contact(&contact.contact_id, lost_at));
        }
    }

    pub(super) fn stop_channels(&mut self, ttl: Millis) {
        self.renew_channels(ttl);
        self.channels.epoch = None;
    }

    pub(super) fn renew_channels(&mut self, ttl: Millis) {
        if let Some(epoch) = self.channels.epoch {
            self.renew(LANE, HOLDER, epoch, ttl);
        }
    }

    /// Runs a command, writes its facts and carries out its effects.
    pub fn in_channels<T>(&mut self, command: impl FnOnce(&mut Decision<'_>) -> T) -> T {
        let mut decision = Decision {
            state: &mut self.channels.state,
            rows: &mut self.channels.rows,
            directory: &self.directory,
            now: self.now,
            seal: &|_, _| {},
            traceparent: "",
            outputs: Outputs::default(),
        };
        let result = command(&mut decision);
        let (Outputs { threads, contacts, effects, .. }, epoch) =
            (decision.outputs, self.channels.epoch.unwrap());
        if !threads.is_empty() {
            append(&mut self.history.threads, LANE, Outcome { epoch, consumed: Vec::new(), facts: threads });
        }
        if !contacts.is_empty() {
            self.append_contacts(LANE, Outcome { epoch, consumed: Vec::new(), facts: contacts });
        }
        for effect in effects {
            match effect {
                Effect::Release(Reservation { agent_id, offer_id, token, .. }, outcome) => {
                    let node_id = NodeId::of_channels(Cell(0));
                    let release = Action::ReleaseReservation {
                        agent_id,
                        offer_id,
                        token,
                        outcome,
                        node_id,
                        epoch,
                        wrap_up_skipped: false,
                    };
                    self.send(Event::Request(release));
                }
                Effect::Confirm(it, lost_at) => {
                    self.send(Event::Channels(ChannelsEvent::Confirm(it, lost_at)))
                }
            }
        }
        result
    }

    pub(super) fn handle_channels(&mut self, event: ChannelsEvent) {
        match event {
            ChannelsEvent::Confirm(reservation, lost_at) => {
                let Reservation { agent_id, offer_id, contact_id, token } = reservation.clone();
                let confirm = Action::TakeOverReservation {
                    agent_id,
                    offer_id: offer_id.clone(),
                    token,
                    from_node_id: NodeId::of_channels(Cell(0)),
                    node_id: NodeId::of_channels(Cell(0)),
                    media_epoch: self.channels.epoch.unwrap(),
                };
                if self.apply(confirm).is_ok() {
                    self.in_channels(|it| it.resume_conversation(&reservation));
                } else {
                    self.in_channels(|it| {
                        it.reservation_lost(&contact_id, &offer_id, ReleaseOutcome::MediaLost, lost_at)
                    });
                }
            }
            ChannelsEvent::ReservationLost(contact_id, offer_id, outcome, at) => {
                self.in_channels(|it| it.reservation_lost(&contact_id, &offer_id, outcome, at));
            }
        }
    }

    /// Channels reads a fact of the agents log.
    pub(super) fn tell_channels(&mut self, Recorded { meta, fact }: &Recorded<AgentFact>) {
        use ReleaseOutcome::{MediaLost, Rescinded, SessionLost, SignedOut};
        fold_agents(&mut self.channels.rows, fact);
        if let AgentFact::ReservationReleased { contact_id, offer_id, outcome, .. } = fact
            && matches!(outcome, MediaLost | Rescinded | SessionLost | SignedOut)
            && self.channels.epoch.is_some()
        {
            let lost = ChannelsEvent::ReservationLost(
                contact_id.clone(),
                offer_id.clone(),
                *outcome,
                meta.occurred_at,
            );
            self.send(Event::Channels(lost));
        }
    }

    pub(super) fn offer_on_desktop(&mut self, command: routing::OfferCommand) {
        let routing::OfferCommand { offer_id, contact_id, agent_id, token, visit, expires_at, .. } =
            command.clone();
        let reservation = Reservation { offer_id, agent_id, contact_id, token };
        let offer = Offer { reservation: reservation.clone(), visit, expires_at };
        if self.in_channels(|it| it.offer(offer)).is_err() {
            let refused = routing::Input::OfferRefused { offer: command, refusal: OfferRefusal::ContactGone };
            return self.send(Event::Routing(refused));
        }
        self.send(Event::Routing(routing::Input::OfferTaken { offer_id: command.offer_id }));
        self.signal(|| Signal::Offered(reservation.contact_id, reservation.agent_id, reservation.offer_id));
    }

    /// A new customer writes to an inbox.
    pub fn write_to(&mut self, inbox_id: &InboxId, customer: usize) -> (ThreadId, ContactId) {
        let inbox = self.directory.inbox(inbox_id, self.now).unwrap().clone();
        let customer_id = id(&format!("cus_{customer}"));
        let signs =
            ThreadSigns { customer_id, reference_digests: Vec::new(), case_number: None, automatic: false };
        let incoming = Incoming {
            outcome: Default::default(),
            case: None,
            third_party: false,
            message: self.channels.new_message(),
            kind: MessageKind::Customer,
            sent_at: None,
            receipt: None,
            opt_out: None,
            address_ids: Vec::new(),
            position: None,
        };
        self.in_channels(|it| {
            let thread_id = it.open_thread(&inbox, &signs, id(&format!("thr_{customer}")));
            it.receive(&inbox, &thread_id, incoming).unwrap();
            let contact_id = it.index().work(&thread_id).contact_id.unwrap();
            (thread_id, contact_id)
        })
    }

    /// An agent takes an offered contact, and replies to the customer's only message.
    pub fn take_and_reply(&mut self, agent_id: &AgentId, contact_id: &ContactId) {
        let reservation = self.in_channels(|it| it.take(agent_id, contact_id)).unwrap().unwrap();
        let accept = Action::AcceptReservation {
            agent_id: agent_id.clone(),
            offer_id: reservation.offer_id.clone(),
            token: reservation.token,
            node_id: NodeId::of_channels(Cell(0)),
            media_epoch: self.channels.epoch.unwrap(),
        };
        let (granted, message) = (self.apply(accept).is_ok(), self.channels.new_message());
        self.in_channels(|it| it.acceptance_decided(&reservation, granted)).unwrap();
        self.in_channels(|it| it.reply(agent_id, contact_id, 1, false, (MessageKind::Agent, message)))
            .unwrap();
    }
}
