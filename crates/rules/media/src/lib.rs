//! Media's decisions, without sockets or clocks.
//!
//! [`Contact`] is the state machine of one contact; `LIFECYCLE.md` draws it. Events come in as [`Input`]s, and what media has to do
//! comes out as [`Output`]s, in order. Outputs name legs by role ([`LegRef`]) and say `Dial`, `HangUp` or `Connect`.
//!
//! | stage or feature | file in `contact/` |
//! |---|---|
//! | arrival, greeting, queue | `mod.rs`, `announcements.rs` |
//! | IVR and DTMF type-ahead | `ivr.rs` |
//! | offers to agents | `offers.rs` |
//! | conversation, hold, interruption, loss of the agent's device | `conversation.rs`, `agent_line.rs` |
//! | who may do what, and what an agent sees | `control.rs`, `agent_call.rs` |
//! | consultation, conference, blind and warm transfer | `consultation.rs`, `transfer.rs` |
//! | interpreters | `consultation/interpreter.rs` |
//! | recording; monitoring, whisper, barge | `recording.rs`; `monitoring.rs` |
//! | queue exits | `exits.rs`, `external.rs`, `callback.rs`, `voicemail.rs` |
//! | scheduled callbacks; agents' outbound calls | `scheduled.rs`; `scheduled/outbound.rs` |
//! | a campaign's call to a lead | `attempt.rs`, `attempt/machine.rs`; permits and agents' open lines are in `campaign/` |
//! | continuing the call of a failed node | `failover.rs` |
//!
//! Decisions before a contact exists are [`admit`], [`Sites`], [`number_plan`] and [`DialParty`]. [`InternalCall`] is a call between
//! colleagues. [`DialPolicy`] decides about every call to a carrier.
//!
//! Four folds tell a media node what it has to know: [`LiveContacts`] which contacts were lost when a node failed,
//! [`Neighbours`] which node failed, [`Phones`] where agents are called, and [`RoutingOwners`] which routing owner media
//! obeys.

mod admission;
mod bot_event;
pub mod browser;
mod campaign;
mod contact;
mod destinations;
mod dialling;
mod failover;
mod feature_codes;
mod flow_query;
mod home_devices;
mod input;
mod internal_call;
pub mod number_plan;
mod offer_leg;
mod output;
mod owners;
mod password_throttle;
mod phones;
mod refusal;
mod refused_calls;
mod ring_group;
mod sites;
mod speech;
#[cfg(test)]
mod tests;

pub use admission::{Admission, CallLoad, CallerIdentity, admit};
pub use bot_event::{BOT_CONNECT_WITHIN, BOT_QUEUED_MAX, BotEvent};
pub use campaign::{
    CampaignCalls, GreetingAnalyser, GreetingEvent, LineSound, PermitRefusal, PermitTerms, PoolAction,
    PoolState, RING_MAX, StandBy, TrunkRefusal, TrunkShare, spoken_value,
};
pub use contact::{
    AGENT_WAIT_MAX, AgentCall, CallControl, CallPhase, CallRole, ConsultationPhase, ConsultationView,
    Contact, ControlContext, GATE_RETRY_MS, GatedCall, InterpreterRequest, PAUSE_MAX, QUIET, REFUSED,
    RecordingRefusal, SILENCE_MS_MAX, TONE_MS, TRANSFER_WAIT_MAX, VOICEMAIL_MS_MIN,
};
pub use destinations::{DestinationResolver, shown, shown_as};
pub use dialling::{
    Availability, CallFor, CallKind, DailyCounts, DialContext, DialDenial, DialParty, DialPermit, DialPolicy,
    DialRefusal, DialRequest, LimitSubject, LineCounts, TrunkLines, dialled_target, placed_terms,
    queue_to_call_for, queues_to_call_for, serves,
};
pub use failover::absence::{Absence, LeaseEnd};
pub use failover::cut_off::PhonePath;
pub use failover::live_contacts::{LiveContact, LiveContacts, PendingCallback};
pub use failover::lost_call::{FailoverAction, LostCall, OtherSide, with_dialogs};
pub use failover::media_pool::{MediaPool, OtherPool};
pub use failover::neighbours::{Neighbours, Takeovers};
pub use failover::void_facts::{facts_to_record_again, repair_facts, replaced_fact};
pub use feature_codes::{FeatureKeyMatch, FeatureKeys, KeyCommand};
pub use flow_query::{Answer, Customer, FlowQuery};
pub use home_devices::{FLOW_LOST, HomeDevice, HomeDevices};
pub use input::{
    CallSignal, ConsultedParty, ExternalNumber, IncomingCall, Input, InterpreterCall, LeadCall, LeadSignal,
    NextDestination, Offer, OpenedContact, Plan, QueueTerms, RecordingAction, ResumedCallback, Service,
    TakenOver, Target, Transfer, Voicemail,
};
pub use internal_call::{InternalCall, InternalInput, InternalOutput, InternalParty};
pub use output::{Endpoint, HangUpCause, LegRef, Output, with_rtp_counts};
pub use owners::RoutingOwners;
pub use password_throttle::{PasswordAttempt, PasswordThrottle};
pub use phones::{Phones, Reservation};
pub use refusal::CallRefusal;
pub use refused_calls::{RefusedCall, RefusedCalls};
pub use sites::Sites;
pub use speech::{LANGUAGES, place, texts, wait};
