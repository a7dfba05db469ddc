//! The state of a live call that the desk shows: its recording and its consultation.

use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::AgentId;
use trunkline_reporting_api::v1::{ConsultationState, RecordingState};

/// Folded from the facts of one contact.
#[derive(Debug, Default)]
pub struct CallState {
    pub recording: RecordingState,
    pub consultation: ConsultationState,
    /// The consulted colleague; `None` for an external number.
    pub consulted: Option<AgentId>,
    /// Agents that hear the caller. An external call without one is a transfer, not a consultation.
    agent_count: u32,
}

impl CallState {
    pub fn fold(&mut self, fact: &ContactFact) {
        match fact {
            ContactFact::RecordingStarted { .. } | ContactFact::RecordingResumed { .. } => {
                self.recording = RecordingState::Recording;
            }
            ContactFact::RecordingPaused { .. } => self.recording = RecordingState::Paused,
            ContactFact::RecordingEnded { .. } => self.recording = RecordingState::Unspecified,
            ContactFact::ContactConnected { .. } => self.agent_count = 1,
            ContactFact::ConsultationRequested { colleague_id, taken_over: false, .. } => {
                (self.consultation, self.consulted) = (ConsultationState::Ringing, colleague_id.clone());
            }
            ContactFact::OutsideCalled { .. } if self.agent_count > 0 => {
                (self.consultation, self.consulted) = (ConsultationState::Ringing, None);
            }
            ContactFact::ConsultationBegan { .. } | ContactFact::OutsideConnected { .. } => {
                self.advance(ConsultationState::Talking);
            }
            ContactFact::ContactJoined { agent_id, .. } => {
                self.agent_count += u32::from(agent_id.is_some());
                self.advance(ConsultationState::Conference);
            }
            ContactFact::ContactDisconnected { .. } => {
                self.agent_count = self.agent_count.saturating_sub(1);
                self.end_consultation();
            }
            ContactFact::ConsultationEnded { .. }
            | ContactFact::OutsideFailed { .. }
            | ContactFact::OutsideDisconnected { .. } => self.end_consultation(),
            _ => {}
        }
    }

    fn advance(&mut self, to: ConsultationState) {
        if self.consultation != ConsultationState::Unspecified {
            self.consultation = to;
        }
    }

    fn end_consultation(&mut self) {
        (self.consultation, self.consulted) = (ConsultationState::Unspecified, None);
    }
}
