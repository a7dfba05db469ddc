//! Failover of a contact whose media node is gone. Another node continues a call if the facts contain what it needs.
//!
//! The lease of the lost node decides which node that is: one node at a time has it. The fence of that lease ends what
//! the lost node may still write.

use crate::failover::live_contacts::{LiveContact, LiveContacts};
use trunkline_model::facts::{About, ContactFact, SipDialog};
use trunkline_model::vocabulary::{
    AgentId, Channel, ContactId, FlowId, LegId, NodeId, OfferId, Party, PhoneNumber, QueueId, Timestamp,
};

/// The failover action for a contact whose media node is gone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FailoverAction {
    /// The next node invites the parties again, and the call goes on.
    Continue(Box<LostCall>),
    /// The call ends. These are the dialogs of its parties.
    Ends(Vec<SipDialog>),
    /// There is no call to continue: no caller is on a line, the caller was leaving a voicemail, or the node's version did not
    /// record the dialogs.
    Stays,
}

/// A call that the next node can go on with.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LostCall {
    /// The flow that the contact came through. `None` when no call began the contact.
    pub flow_id: Option<FlowId>,
    /// The queue where the caller waits, or waited last.
    pub queue_id: QueueId,
    /// The number of the last queue visit, or request for a colleague.
    pub visit: u32,
    /// The time that the contact's wait counts from.
    pub enqueued_at: Timestamp,
    pub priority: i32,
    /// The language in which the caller hears prompts. Empty for the default, which has no folder of its own.
    pub language: String,
    pub caller: Option<PhoneNumber>,
    pub leg_id: LegId,
    pub dialog: SipDialog,
    pub recording_count: u32,
    pub recorded: bool,
    /// Whether the last recording is paused, or ended paused.
    pub paused: bool,
    pub other: OtherSide,
}

/// The party that the caller is connected to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OtherSide {
    /// None: the caller waits in the queue.
    Queue,
    Agent {
        /// The offer by which the agent has the caller.
        offer_id: OfferId,
        agent_id: AgentId,
        leg_id: LegId,
        since: Timestamp,
        /// The parties that hold the other one.
        held_by: Vec<Party>,
        dialog: SipDialog,
    },
    External {
        leg_id: LegId,
        number: PhoneNumber,
        since: Timestamp,
        dialog: SipDialog,
    },
}

impl LiveContact {
    /// The failover action for the contact when its node is gone. `now` is the next node's time.
    pub fn failover_action(&self, now: Timestamp) -> FailoverAction {
        let digital = self.about.as_ref().is_some_and(|about| about.channel != Channel::Voice);
        let caller = self.lines.caller_leg.as_ref();
        let dialog = caller.and_then(|leg_id| self.lines.dialog(leg_id, now));
        let (Some(leg_id), Some(dialog), None, false) = (caller, dialog, &self.kept, digital) else {
            return FailoverAction::Stays;
        };
        if self.lines.leaves_message {
            return FailoverAction::Stays;
        }
        match self.other_side(now) {
            Some((queue_id, other)) => FailoverAction::Continue(Box::new(LostCall {
                flow_id: self.flow_id.clone(),
                queue_id,
                visit: self.lines.visit_count,
                enqueued_at: self.enqueued_at.unwrap_or(self.last_at),
                priority: self.lines.priority,
                language: self.lines.language.clone(),
                caller: self.lines.caller.clone(),
                leg_id: leg_id.clone(),
                dialog,
                recording_count: self.lines.recording_count,
                recorded: self.recording.is_some(),
                paused: self.lines.paused,
                other,
            })),
            None => FailoverAction::Ends(self.lines.dialogs(now)),
        }
    }

    /// The legs that the contact's node answers for after a take-over: those whose dialogs are in the log. A callback is called anew.
    pub fn inherited_legs(&self) -> Vec<LegId> {
        self.lines.answered_legs().filter(|_| self.kept.is_none()).cloned().collect()
    }

    /// The dialogs to hang up on for a contact that [stays](FailoverAction::Stays): that of a caller who was leaving a voicemail.
    pub fn stranded_dialogs(&self, now: Timestamp) -> Vec<SipDialog> {
        if self.lines.leaves_message { self.lines.dialogs(now) } else { Vec::new() }
    }

    /// The other side of a call that can go on, and the queue that the caller came from. A caller that talks to a bot goes to
    /// the flow's queue. One in any other step of a flow, or in a consultation, cannot go on.
    fn other_side(&self, now: Timestamp) -> Option<(QueueId, OtherSide)> {
        if self.consulting.is_some() || self.calling.is_some() {
            return None;
        }
        match (&self.visit, self.talks.as_slice(), &self.external) {
            (Some(visit), [], None) => Some((visit.queue_id.clone(), OtherSide::Queue)),
            (None, [], None) => self.bot.clone().map(|(queue_id, _)| (queue_id, OtherSide::Queue)),
            (None, [talk], None) => {
                let leg_id = self.lines.agent_leg(&talk.offer_id)?.clone();
                let agent = OtherSide::Agent {
                    offer_id: talk.offer_id.clone(),
                    agent_id: talk.agent_id.clone(),
                    since: talk.since,
                    held_by: self.lines.held_by.clone(),
                    dialog: self.lines.dialog(&leg_id, now)?,
                    leg_id,
                };
                Some((talk.queue_id.clone(), agent))
            }
            (None, [], Some(external)) => {
                let (_, queue_id, _) = external.connected.as_ref()?;
                let leg_id = external.leg_id.clone();
                let (number, dialog) = (self.lines.number.clone()?, self.lines.dialog(&leg_id, now)?);
                let number = OtherSide::External { leg_id, number, since: external.since, dialog };
                Some((queue_id.clone(), number))
            }
            _ => None,
        }
    }

    /// The facts with which another node takes a callback over. There is at least one, because a contact is in the lane of its
    /// last fact: a callback that has nothing open states its description again.
    pub fn moved(&self, contact_id: &ContactId, at: Timestamp) -> Vec<ContactFact> {
        let mut facts = self.closed(contact_id, at);
        if facts.is_empty() {
            let about = self.about.clone().unwrap_or_else(|| About {
                channel: Channel::Voice,
                reference: String::new(),
                subject: String::new(),
                link: String::new(),
                author: String::new(),
            });
            facts.push(ContactFact::ContactDescribed { contact_id: contact_id.clone(), about });
        }
        facts
    }

    /// The facts that close what was open at `at`, except the conversation, which continues.
    pub fn interrupted(&self, contact_id: &ContactId, at: Timestamp) -> Vec<ContactFact> {
        let mut besides = self.clone();
        besides.talks.clear();
        besides.external = None;
        besides.closed(contact_id, at)
    }
}

impl LiveContacts {
    pub fn has(&self, contact_id: &ContactId) -> bool {
        self.0.contains_key(contact_id)
    }

    pub fn get(&self, contact_id: &ContactId) -> Option<&LiveContact> {
        self.0.get(contact_id)
    }

    pub fn ids(&self) -> impl Iterator<Item = &ContactId> {
        self.0.keys()
    }

    /// Gives a contact to the node that has taken it over.
    pub fn give(&mut self, contact_id: &ContactId, to: &mut Self, node_id: Option<NodeId>) {
        if let Some(mut contact) = self.0.remove(contact_id) {
            contact.node_id = node_id.unwrap_or(contact.node_id);
            to.0.insert(contact_id.clone(), contact);
        }
    }
}

/// Adds to the facts of answered legs the dialogs that another node needs to continue them. Only the media service knows these.
pub fn with_dialogs(
    mut facts: Vec<ContactFact>,
    dialog_of: impl Fn(Party, &LegId) -> Option<SipDialog>,
) -> Vec<ContactFact> {
    for fact in &mut facts {
        match fact {
            ContactFact::LegAnswered { leg_id, party, dialog, .. } => {
                *dialog = dialog_of(*party, leg_id).map(Box::new);
            }
            ContactFact::OutsideConnected { leg_id, dialog, .. } => {
                *dialog = dialog_of(Party::Outside, leg_id).map(Box::new);
            }
            _ => {}
        }
    }
    facts
}
