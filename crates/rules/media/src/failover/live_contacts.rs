//! The contacts that a media node had when it failed, folded from the node's lane of the contacts log, and the facts
//! that end them.

use std::collections::BTreeMap;

use super::contact_legs::ContactLegs;
use crate::input::Voicemail;
use trunkline_directory_rules::Directory;
use trunkline_model::contact::PersonalMap;
use trunkline_model::facts::{
    About, BotOutcome, CallFailure, ContactFact, FlowOutReason, Interpreter, Recorded,
};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{
    AgentId, Cell, Channel, CompanyId, ContactEndCause, ContactId, EventId, FlowId, LegId, Millis, NodeId,
    OfferId, Owner, Party, PhoneNumber, Promise, QueueId, RecordingEnd, Timestamp,
};

/// Contacts that have arrived and not ended.
#[derive(Debug, Clone, Default)]
pub struct LiveContacts(pub(super) BTreeMap<ContactId, LiveContact>);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LiveContact {
    /// The cell of the contact: its partition in the log.
    pub cell: Cell,
    pub company_id: Option<CompanyId>,
    pub last_sequence: u64,
    pub last_event_id: EventId,
    pub last_at: Timestamp,
    pub node_id: NodeId,
    /// The trace that the contact's last fact belongs to.
    pub traceparent: String,
    pub dialled: Option<PhoneNumber>,
    pub(super) flow_id: Option<FlowId>,
    /// The prompt that is playing, and when it began.
    pub(super) prompt: Option<(String, Timestamp)>,
    /// The queue for a caller that talks to a voice bot, and when the bot was called.
    pub(super) bot: Option<(QueueId, Timestamp)>,
    pub(super) visit: Option<Visit>,
    /// The queue and the number of the last visit that is over.
    left: Option<(QueueId, u32)>,
    /// The time that the contact's wait counts from.
    pub(super) enqueued_at: Option<Timestamp>,
    /// The agents that hear the caller.
    pub(super) talks: Vec<Talk>,
    /// The colleague that an agent has called, and since when the two talk. The agent itself while it waits for a queue.
    pub(super) consulting: Option<(AgentId, u32, Option<Timestamp>)>,
    /// The callback call that is under way, and when it began.
    pub(super) calling: Option<(LegId, Timestamp)>,
    pub(super) external: Option<ExternalLeg>,
    /// The number of the recording that goes on, and when it began.
    pub(super) recording: Option<(u32, Timestamp)>,
    pub(super) kept: Option<PendingCallback>,
    /// What the contact is about, if no call began it.
    pub(super) about: Option<About>,
    /// For a digital contact: its last queue, the number of that visit, and the agent that took the contact there.
    digital: Option<(QueueId, u32, Option<AgentId>)>,
    /// What another node needs to go on with the call.
    pub(super) lines: ContactLegs,
}

/// How long a digital contact that is handed to channels waits for the agent that had it.
const PREVIOUS_AGENT_WAIT: Millis = Millis(600_000);

/// The promise to a caller that waits for a callback, and the caller's place in the queue.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PendingCallback {
    /// The flow that the contact came through. `None` when no call began the contact.
    pub flow_id: Option<FlowId>,
    /// The queue where the contact waited last.
    pub queue_id: QueueId,
    pub visit: u32,
    /// The time that the contact's wait counts from.
    pub enqueued_at: Timestamp,
    pub promise: Promise,
    pub promised_at: Timestamp,
    /// How often media has called the caller back.
    pub called_count: u32,
    /// How many of those calls count as attempts.
    pub missed_count: u32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Visit {
    company_id: CompanyId,
    pub queue_id: QueueId,
    number: u32,
    since: Timestamp,
}

/// An external number that rings, or talks to the caller.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ExternalLeg {
    pub leg_id: LegId,
    pub since: Timestamp,
    /// The company, queue and visit that the caller came from. `None` while the number rings.
    pub connected: Option<(CompanyId, QueueId, u32)>,
    interpreter: Option<Interpreter>,
    joined_at: Option<Timestamp>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Talk {
    company_id: CompanyId,
    pub queue_id: QueueId,
    pub offer_id: OfferId,
    pub agent_id: AgentId,
    pub since: Timestamp,
}

impl LiveContacts {
    /// Takes all contacts out, in the order of their ids.
    pub fn take(&mut self) -> impl Iterator<Item = (ContactId, LiveContact)> + use<> {
        std::mem::take(&mut self.0).into_iter()
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl LiveContact {
    /// When the contact was lost: at its last fact, or when its node last renewed its lease, whichever is later.
    pub fn lost_at(&self, previous_renewed_at: Option<Timestamp>) -> Timestamp {
        previous_renewed_at.map_or(self.last_at, |renewed_at| renewed_at.max(self.last_at))
    }

    /// Replaces the contact's personal values, which the log has sealed. A callback whose number is erased is void.
    pub fn map_personal(&mut self, map: PersonalMap<'_>) {
        self.lines.map_personal(map);
        if let Some(about) = &mut self.about {
            about.map_personal(map);
        }
        if let Some(kept) = &mut self.kept {
            kept.promise.number.map_personal("callback_number", map);
        }
        self.kept.take_if(|kept| kept.promise.number == PhoneNumber::erased());
    }

    /// What the caller was promised. `None` once the caller has been connected.
    pub fn kept(&self) -> Option<&PendingCallback> {
        self.kept.as_ref()
    }

    /// What the contact is about. `None` for a caller's call.
    pub fn about(&self) -> Option<&About> {
        self.about.as_ref()
    }

    pub fn leaves_voicemail(&self) -> bool {
        self.lines.leaves_message
    }

    /// The fact that hands a digital contact to channels, after those of [`LiveContact::closed`]. Earlier releases held such contacts
    /// in media. The contact keeps its place, and waits for the agent that had it. `None` for a call.
    pub fn handed_to_channels(
        &self,
        contact_id: &ContactId,
        directory: &Directory,
        now: Timestamp,
    ) -> Option<ContactFact> {
        self.about.as_ref().filter(|about| about.channel != Channel::Voice)?;
        let (queue_id, visit, agent_id) = self.digital.clone()?;
        let queue = directory.last_queue(&queue_id, now)?;
        Some(ContactFact::ContactQueueRequested {
            contact_id: contact_id.clone(),
            company_id: queue.company_id.clone(),
            queue_id,
            visit: visit + 1,
            priority: queue.priority,
            enqueued_at: self.enqueued_at?,
            required_skills: queue.required_skills.clone(),
            caller_digest: None,
            node_id: NodeId::of_channels(self.cell),
            owner: agent_id.map(|agent_id| Owner { agent_id, until: now + PREVIOUS_AGENT_WAIT }),
            keeps_place: true,
            caller_absent: false,
        })
    }

    /// The facts that close what was open when the node was lost at `at`. The contact continues after them.
    pub fn closed(&self, contact_id: &ContactId, at: Timestamp) -> Vec<ContactFact> {
        let mut facts = Vec::new();
        if let Some((prompt, since)) = &self.prompt {
            facts.push(ContactFact::PromptFinished {
                contact_id: contact_id.clone(),
                prompt: prompt.clone(),
                played_ms: at.since(*since),
            });
        }
        if let Some((leg_id, since)) = &self.calling {
            facts.push(ContactFact::CallbackFailed {
                contact_id: contact_id.clone(),
                leg_id: leg_id.clone(),
                reason: CallFailure::TakenBack,
                rang_ms: at.since(*since),
            });
        }
        if let Some(visit) = &self.visit {
            facts.push(ContactFact::ContactFlowedOut {
                contact_id: contact_id.clone(),
                company_id: visit.company_id.clone(),
                queue_id: visit.queue_id.clone(),
                visit: visit.number,
                waited_ms: at.since(visit.since),
                reason: FlowOutReason::MediaLost,
            });
        }
        if let Some((agent_id, visit, since)) = &self.consulting {
            facts.push(ContactFact::ConsultationEnded {
                contact_id: contact_id.clone(),
                visit: *visit,
                agent_id: Some(agent_id.clone())
                    .filter(|it| self.talks.iter().all(|talk| talk.agent_id != *it)),
                talked_ms: since.map_or(Millis::ZERO, |since| at.since(since)),
                by: Party::System,
            });
        }
        if let Some((recording, since)) = &self.recording {
            facts.push(ContactFact::RecordingEnded {
                contact_id: contact_id.clone(),
                recording: *recording,
                recorded_ms: at.since(*since),
                reason: RecordingEnd::MediaLost,
            });
        }
        if let Some((_, since)) = &self.bot {
            facts.push(ContactFact::BotEnded {
                contact_id: contact_id.clone(),
                outcome: BotOutcome::Failed,
                talked_ms: at.since(*since),
                failure: "the media node was lost".to_owned(),
            });
        }
        for talk in &self.talks {
            facts.push(ContactFact::ContactDisconnected {
                contact_id: contact_id.clone(),
                company_id: talk.company_id.clone(),
                queue_id: talk.queue_id.clone(),
                offer_id: talk.offer_id.clone(),
                agent_id: talk.agent_id.clone(),
                talked_ms: at.since(talk.since),
                by: Party::System,
            });
        }
        match &self.external {
            Some(ExternalLeg {
                leg_id,
                since,
                connected: Some((company_id, queue_id, visit)),
                interpreter,
                joined_at,
            }) => {
                let joined_at = joined_at.filter(|_| interpreter.is_some());
                facts.push(ContactFact::OutsideDisconnected {
                    contact_id: contact_id.clone(),
                    company_id: company_id.clone(),
                    queue_id: queue_id.clone(),
                    visit: *visit,
                    leg_id: leg_id.clone(),
                    talked_ms: at.since(*since),
                    by: Party::System,
                    interpreter: interpreter.clone().map(Box::new),
                    interpreted_ms: joined_at.map_or(Millis::ZERO, |since| at.since(since)),
                });
            }
            Some(ExternalLeg { leg_id, since, connected: None, .. }) => {
                facts.push(ContactFact::OutsideFailed {
                    contact_id: contact_id.clone(),
                    leg_id: leg_id.clone(),
                    reason: CallFailure::TakenBack,
                    rang_ms: at.since(*since),
                })
            }
            None => {}
        }
        facts
    }

    /// The facts that end the contact as lost at `at`. What was open is closed first. A message that the caller was
    /// leaving is kept.
    pub fn lost(
        &self,
        contact_id: &ContactId,
        at: Timestamp,
        voicemail: Option<Voicemail>,
    ) -> Vec<ContactFact> {
        let mut facts = self.closed(contact_id, at);
        if let (Some(company_id), Some(voicemail)) = (&self.company_id, voicemail) {
            let (queue_id, visit) = self.left.clone().unzip();
            facts.push(ContactFact::VoicemailLeft {
                contact_id: contact_id.clone(),
                company_id: company_id.clone(),
                queue_id,
                visit: visit.unwrap_or_default(),
                node_id: self.node_id.clone(),
                recorded_ms: voicemail.recorded_ms,
                byte_count: voicemail.byte_count,
                sha256: voicemail.sha256,
            });
        }
        facts.push(ContactFact::ContactEnded {
            contact_id: contact_id.clone(),
            company_id: self.company_id.clone(),
            cause: ContactEndCause::MediaLost,
            by: Party::System,
            sip_status: None,
            rtp_received_count: 0,
            rtp_sent_count: 0,
        });
        facts
    }
}

impl Projection for LiveContacts {
    type Event = Recorded<ContactFact>;

    fn fold(&mut self, event: &Recorded<ContactFact>) {
        let Recorded { meta, fact } = event;
        if let ContactFact::ContactArrived { contact_id, node_id, .. }
        | ContactFact::ContactQueueRequested { contact_id, node_id, .. } = fact
            && node_id.channels_cell().is_some()
        {
            // No media node holds a contact of channels, or ends it as lost.
            self.0.remove(contact_id);
            return;
        }
        if let ContactFact::ContactArrived {
            contact_id, company_id, caller, dialled, node_id, flow_id, ..
        } = fact
        {
            self.0.insert(
                contact_id.clone(),
                LiveContact {
                    cell: meta.cell,
                    company_id: company_id.clone(),
                    last_sequence: meta.sequence,
                    last_event_id: meta.event_id.clone(),
                    last_at: meta.occurred_at,
                    node_id: node_id.clone(),
                    traceparent: meta.traceparent.clone(),
                    dialled: dialled.clone(),
                    flow_id: flow_id.clone(),
                    prompt: None,
                    bot: None,
                    visit: None,
                    left: None,
                    enqueued_at: None,
                    talks: Vec::new(),
                    consulting: None,
                    calling: None,
                    external: None,
                    recording: None,
                    kept: None,
                    about: None,
                    digital: None,
                    lines: ContactLegs::of(caller.clone()),
                },
            );
            return;
        }
        if let ContactFact::ContactEnded { contact_id, .. } = fact {
            self.0.remove(contact_id);
            return;
        }
        let Some(live) = self.0.get_mut(fact.contact_id()) else { return };
        live.last_sequence = meta.sequence;
        live.last_event_id = meta.event_id.clone();
        live.last_at = live.last_at.max(meta.occurred_at);
        live.traceparent.clone_from(&meta.traceparent);
        live.lines.fold(event);
        match fact {
            ContactFact::ContactQueueRequested { company_id, queue_id, visit, enqueued_at, .. } => {
                live.visit = Some(Visit {
                    company_id: company_id.clone(),
                    queue_id: queue_id.clone(),
                    number: *visit,
                    since: meta.occurred_at,
                });
                live.enqueued_at = Some(*enqueued_at);
                live.digital = Some((queue_id.clone(), *visit, None));
                if let Some(kept) = &mut live.kept {
                    (kept.queue_id, kept.visit) = (queue_id.clone(), *visit);
                }
            }
            ContactFact::ContactDescribed { about, .. } => live.about = Some(about.clone()),
            ContactFact::CallbackPromised {
                queue_id,
                visit,
                number,
                time_zone,
                terms,
                due_at,
                owner,
                ..
            } => {
                let promised_at = due_at.unwrap_or(meta.occurred_at);
                let called_count = live.kept.as_ref().map_or(0, |kept| kept.called_count);
                live.kept = Some(PendingCallback {
                    flow_id: live.flow_id.clone(),
                    queue_id: queue_id.clone(),
                    visit: *visit,
                    enqueued_at: live.enqueued_at.unwrap_or(promised_at),
                    promise: Promise {
                        number: number.clone(),
                        time_zone: time_zone.clone(),
                        terms: terms.clone(),
                        due_at: *due_at,
                        owner: owner.clone(),
                    },
                    promised_at,
                    called_count,
                    missed_count: 0,
                });
            }
            ContactFact::OutsideCalled { leg_id, interpreter, .. } => {
                let (leg_id, since, interpreter) =
                    (leg_id.clone(), meta.occurred_at, interpreter.as_deref().cloned());
                live.external =
                    Some(ExternalLeg { leg_id, since, connected: None, interpreter, joined_at: None });
            }
            ContactFact::OutsideConnected { company_id, queue_id, visit, leg_id, .. } => {
                live.kept = None;
                let connected = Some((company_id.clone(), queue_id.clone(), *visit));
                let (leg_id, since) = (leg_id.clone(), meta.occurred_at);
                let interpreter = live.external.take().and_then(|it| it.interpreter);
                live.external = Some(ExternalLeg { leg_id, since, connected, interpreter, joined_at: None });
            }
            ContactFact::ContactJoined { offer_id: None, .. } => {
                live.external.iter_mut().for_each(|it| it.joined_at = Some(meta.occurred_at));
            }
            ContactFact::OutsideFailed { .. } | ContactFact::OutsideDisconnected { .. } => {
                live.external = None;
            }
            ContactFact::RecordingStarted { recording, .. } => {
                live.recording = Some((*recording, meta.occurred_at));
            }
            ContactFact::RecordingEnded { .. } => live.recording = None,
            ContactFact::FlowEntered { flow_id, .. } => {
                live.flow_id = Some(flow_id.clone());
                if let Some(kept) = &mut live.kept {
                    kept.flow_id = Some(flow_id.clone());
                }
            }
            ContactFact::CallbackBegun { leg_id, attempt, .. } => {
                live.calling = Some((leg_id.clone(), meta.occurred_at));
                if let Some(kept) = &mut live.kept {
                    kept.called_count = *attempt;
                }
            }
            ContactFact::CallbackFailed { reason, .. } => {
                live.calling = None;
                if let Some(kept) = &mut live.kept {
                    kept.missed_count += u32::from(reason.counts());
                }
            }
            ContactFact::LegAnswered { party: Party::Caller, .. } => live.calling = None,
            ContactFact::ContactConnected { company_id, queue_id, offer_id, agent_id, .. } => {
                live.visit = None;
                live.kept = None;
                if let Some((.., had)) = &mut live.digital {
                    *had = Some(agent_id.clone());
                }
                live.talks.push(Talk {
                    company_id: company_id.clone(),
                    queue_id: queue_id.clone(),
                    offer_id: offer_id.clone(),
                    agent_id: agent_id.clone(),
                    since: meta.occurred_at,
                });
            }
            ContactFact::PromptStarted { prompt, .. } => {
                live.prompt = Some((prompt.clone(), meta.occurred_at));
            }
            ContactFact::PromptFinished { .. } => live.prompt = None,
            ContactFact::BotStarted { queue_id, .. } => live.bot = Some((queue_id.clone(), meta.occurred_at)),
            ContactFact::BotEnded { .. } => live.bot = None,
            ContactFact::ContactFlowedOut { queue_id, visit, .. } => {
                live.visit = None;
                live.left = Some((queue_id.clone(), *visit));
            }
            ContactFact::ContactAbandoned { .. } => live.visit = None,
            ContactFact::ContactDisconnected { offer_id, .. } => {
                live.talks.retain(|talk| talk.offer_id != *offer_id);
            }
            ContactFact::ConsultationRequested { agent_id, colleague_id, visit, .. } => {
                live.consulting = Some((colleague_id.as_ref().unwrap_or(agent_id).clone(), *visit, None));
            }
            ContactFact::ConsultationBegan { agent_id, visit, .. } => {
                live.consulting = Some((agent_id.clone(), *visit, Some(meta.occurred_at)));
            }
            ContactFact::ConsultationEnded { .. } => live.consulting = None,
            ContactFact::ContactJoined {
                company_id,
                queue_id,
                offer_id: Some(offer_id),
                agent_id: Some(agent_id),
                ..
            } => {
                live.consulting = None;
                live.talks.push(Talk {
                    company_id: company_id.clone(),
                    queue_id: queue_id.clone(),
                    offer_id: offer_id.clone(),
                    agent_id: agent_id.clone(),
                    since: meta.occurred_at,
                });
            }
            // Any other fact leaves nothing open that a restart has to close. `property_tests` simulates node loss after the
            // facts of thousands of contacts, and fails when something stays open.
            _ => {}
        }
    }
}

trunkline_model::saved_records! {
    LiveContacts { 0 }
    LiveContact {
        cell, company_id, last_sequence, last_event_id, last_at, node_id, traceparent, dialled, flow_id, prompt, bot, visit,
        left, enqueued_at, talks, consulting, calling, external, recording,
        kept, about, digital, lines
    }
    PendingCallback { flow_id, queue_id, visit, enqueued_at, promise, promised_at, called_count, missed_count }
    Visit { company_id, queue_id, number, since }
    ExternalLeg { leg_id, since, connected, interpreter, joined_at }
    Talk { company_id, queue_id, offer_id, agent_id, since }
}
