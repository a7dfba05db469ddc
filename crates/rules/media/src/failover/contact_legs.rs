//! The state of a contact's legs, folded from its facts, so that another media node can take them over.

use std::collections::BTreeMap;

use trunkline_model::contact::{PersonalMap, map_number};
use trunkline_model::facts::{ContactFact, Recorded, SipDialog};
use trunkline_model::vocabulary::{LegId, OfferId, Party, PhoneNumber, RecordingEnd, Timestamp};

/// The legs of one contact, folded from its facts.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct ContactLegs {
    pub caller: Option<PhoneNumber>,
    /// The caller's leg, once it was answered.
    pub caller_leg: Option<LegId>,
    /// The dialogs of the legs that were answered, and since when.
    answered: BTreeMap<LegId, (SipDialog, Timestamp)>,
    /// The leg of each agent that has heard the caller.
    agents: BTreeMap<OfferId, LegId>,
    pub number: Option<PhoneNumber>,
    /// The parties of the conversation that hold the other one.
    pub held_by: Vec<Party>,
    /// The number of the last queue visit or request for a colleague.
    pub visit_count: u32,
    pub recording_count: u32,
    pub paused: bool,
    pub priority: i32,
    /// The language in which the caller hears prompts. Empty for the default, which has no folder of its own.
    pub language: String,
    pub leaves_message: bool,
}

impl ContactLegs {
    /// The lines of a contact that has just arrived.
    pub fn of(caller: Option<PhoneNumber>) -> Self {
        Self { caller, ..Self::default() }
    }

    /// The dialog of a leg, for the next node. `None` when the leg was not answered, or by an earlier version.
    pub fn dialog(&self, leg_id: &LegId, now: Timestamp) -> Option<SipDialog> {
        self.answered.get(leg_id).map(|(dialog, at)| dialog.for_next_node(*at, now))
    }

    /// The dialogs of all legs that may still be up, consulted parties included.
    pub fn dialogs(&self, now: Timestamp) -> Vec<SipDialog> {
        self.answered.values().map(|(dialog, at)| dialog.for_next_node(*at, now)).collect()
    }

    pub fn answered_legs(&self) -> impl Iterator<Item = &LegId> {
        self.answered.keys()
    }

    pub fn agent_leg(&self, offer_id: &OfferId) -> Option<&LegId> {
        self.agents.get(offer_id)
    }

    pub fn fold(&mut self, event: &Recorded<ContactFact>) {
        let at = event.meta.occurred_at;
        match &event.fact {
            ContactFact::LegAnswered { leg_id, party, dialog, .. } => {
                if *party == Party::Caller {
                    self.caller_leg = Some(leg_id.clone());
                }
                self.answer(leg_id, dialog.as_deref(), at);
            }
            ContactFact::OutsideConnected { leg_id, dialog, .. } => {
                self.answer(leg_id, dialog.as_deref(), at);
            }
            ContactFact::OutsideCalled { number, .. } => self.number = Some(number.clone()),
            ContactFact::ContactQueueRequested { visit, priority, .. } => {
                (self.visit_count, self.priority) = (*visit, *priority);
            }
            ContactFact::BotStarted { priority, .. } => self.priority = *priority,
            ContactFact::ConsultationRequested { visit, .. } => self.visit_count = *visit,
            ContactFact::FlowStepTaken { language, .. } if !language.is_empty() => {
                self.language.clone_from(language);
            }
            ContactFact::VoicemailBegun { .. } => self.leaves_message = true,
            ContactFact::ContactConnected { offer_id, leg_id, .. } => {
                self.held_by.clear();
                self.agents.insert(offer_id.clone(), leg_id.clone());
            }
            ContactFact::ContactJoined { offer_id: Some(offer_id), leg_id, .. } => {
                self.agents.insert(offer_id.clone(), leg_id.clone());
            }
            ContactFact::ContactDisconnected { offer_id, .. } => {
                if let Some(leg_id) = self.agents.remove(offer_id) {
                    self.answered.remove(&leg_id);
                }
                self.held_by.clear();
            }
            ContactFact::OutsideDisconnected { leg_id, .. } => drop(self.answered.remove(leg_id)),
            ContactFact::LegHeld { by, .. } => self.held_by.push(*by),
            ContactFact::LegRetrieved { by, .. } => self.held_by.retain(|party| party != by),
            ContactFact::RecordingStarted { recording, .. } => {
                (self.recording_count, self.paused) = (*recording, false);
            }
            ContactFact::RecordingPaused { .. } => self.paused = true,
            ContactFact::RecordingResumed { .. }
            | ContactFact::RecordingEnded { reason: RecordingEnd::Stopped, .. } => self.paused = false,
            // Any other fact changes no line.
            _ => {}
        }
    }

    /// Replaces the numbers and dialogs. A leg whose dialog is erased cannot be continued.
    pub fn map_personal(&mut self, map: PersonalMap<'_>) {
        map_number("caller", &mut self.caller, map);
        map_number("external_number", &mut self.number, map);
        self.answered.retain(|_, (dialog, _)| dialog.map_personal(map).map(|it| *dialog = it).is_some());
    }

    fn answer(&mut self, leg_id: &LegId, dialog: Option<&SipDialog>, at: Timestamp) {
        if let Some(dialog) = dialog {
            self.answered.insert(leg_id.clone(), (dialog.clone(), at));
        }
    }
}

trunkline_model::saved_records! {
    ContactLegs {
        caller, caller_leg, answered, agents, number, held_by, visit_count, recording_count, paused, priority, language,
        leaves_message
    }
}
