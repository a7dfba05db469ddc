//! The life of one contact, from its arrival to its end, as a state machine without sockets or clocks.
//!
//! [`Contact`] decides. `LIFECYCLE.md` beside this file draws its states. What happens to the contact comes in as an
//! [`Input`]; what media has to do comes out as [`Output`]s, in order. A call passes through these files:
//!
//! 1. `contact/mod.rs`: the caller's INVITE arrives. The contact is refused or answered, and the caller hears the
//!    greeting.
//! 2. `contact/ivr.rs`: the caller takes the steps of the flow, such as menus.
//! 3. `contact/mod.rs`, `contact/announcing.rs`: the caller waits in a queue, and hears music and announcements.
//! 4. `contact/offering.rs`, with `round.rs` and `offer_leg.rs`: routing offers the contact to agents, their phones
//!    ring, and one agent answers.
//! 5. `contact/talking.rs`: caller and agent talk, one of them may hold the other, and the contact ends.
//!
//! An agent may consult another party and start a conference (`contact/consulting.rs`), or transfer the caller
//! (`contact/transferring.rs`). The conversation may be recorded (`contact/recording.rs`), and supervisors may monitor, whisper,
//! barge or take the caller over (`contact/monitoring.rs`).
//!
//! Other ways out of a queue are in `contact/leaving.rs`: to another queue or flow, to an external number (`contact/external.rs`),
//! to a callback (`contact/callback.rs`) or to voicemail (`contact/voicemail.rs`). Contacts that no call began are in
//! `contact/opened.rs`. `dialling.rs` says whom an agent may call and for which queue, `contact/placing.rs` how such a call
//! differs from a callback, and `feature_keys.rs` what an agent's keys mean.
//!
//! When a media node fails, another one goes on with its calls (`lost_call.rs`, `contact/failover.rs`).
//!
//! Four folds tell a media node what it has to know: [`LiveContacts`] which contacts were lost when a node failed,
//! [`Neighbours`] which node failed, [`Phones`] where agents are called, and [`RoutingOwners`] which routing owner media
//! obeys.

pub mod browser;
mod contact;
mod destinations;
mod dialling;
mod feature_keys;
mod home_devices;
mod input;
mod legs;
mod lost;
mod lost_call;
mod neighbours;
mod offer_leg;
mod output;
mod owners;
mod phones;
mod question;
mod round;
mod speech;
#[cfg(test)]
mod tests;

pub use contact::{
    Contact, HANDED_ON_FOR, QUIET, REFUSED, RecordingRefusal, SILENCE_MS_MAX, SupervisorRefusal, TONE_MS,
    VOICEMAIL_MS_MIN,
};
pub use destinations::{DestinationResolver, shown, shown_as};
pub use dialling::{CallFor, DialRefusal, placed_terms, queue_to_call_for, queues_to_call_for, serves};
pub use feature_keys::{FeatureKeyMatch, FeatureKeys, KeyCommand};
pub use home_devices::{FLOW_LOST, HomeDevice, HomeDevices};
pub use input::{
    CallSignal, ConsultedParty, ExternalNumber, IncomingCall, Input, NextDestination, Offer, OpenedContact,
    Plan, QueueTerms, RecordingWish, ReopenedContact, ResumedCallback, Service, TakenOver, Target, Transfer,
    Voicemail,
};
pub use lost::{DigitalContactState, HAD_BEFORE, LiveContact, LiveContacts, PendingCallback};
pub use lost_call::{FailoverAction, LostCall, OtherSide, with_dialogs};
pub use neighbours::Neighbours;
pub use output::{LegRef, Output, with_rtp_counts};
pub use owners::RoutingOwners;
pub use phones::{Phones, Reservation};
pub use question::{Answer, Customer, Question};
pub use speech::{LANGUAGES, place, texts, wait};
