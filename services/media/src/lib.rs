//! The media service: it takes callers' calls, plays prompts and music, rings agents' phones, and lets callers and
//! agents hear each other.
//!
//! [`run`] is the whole service. One media node owns the lane `media/<node>` of the contacts log under a lease. Each
//! contact has a task of its own. What the contact does is decided in `trunkline_media_rules`, which has no sockets
//! and no clock.
//!
//! A call passes through these files:
//!
//! 1. `sip/` reads the caller's INVITE from the network, and `dispatch.rs` finds out that it is a new call.
//! 2. `arrival.rs` looks the dialled number up in the directory (`lookup.rs`), and opens ports for the caller's
//!    audio.
//! 3. `contact_task.rs` owns the contact from here to its end. It asks the state machine what to do, and records the
//!    facts (`stream.rs`, `generation.rs`) before it does what depends on them.
//! 4. `contact_task/effects.rs` answers the caller; `plane/` plays prompts and music.
//!    A flow's steps may ask a program of the company who calls (`customers.rs`).
//! 5. Routing offers the contact to an agent: `rpc.rs` brings the offer to the contact, and `ringing.rs` rings the
//!    agent's phone.
//! 6. The agent answers: `reservation.rs` asks agent-state to accept the reservation, and `plane/` then connects the
//!    caller and the agent.
//! 7. One side hangs up: `contact_task/signalling.rs` reads the BYE, and the contact's last facts are recorded.
//!
//! An agent transfers its caller or consults others from a desktop (`calls.rs`) or from its phone (`phone_calls.rs`);
//! `contact_task/consulting.rs` does it. An agent without a caller calls customers (`placing.rs`) and colleagues
//! (`colleagues.rs`) in the same two ways.
//!
//! Other entrances: `registrar.rs` registers agents' phones, `desk.rs` opens digital contacts and callbacks, and `voicemail/`
//! keeps callers' messages, `recordings/` those conversations that a queue has recorded. `service.rs` starts and stops all of
//! this. When the node takes its lease, `recovery.rs` ends the calls that were lost and goes on with the other contacts.
//!
//! The modules form layers: a module uses only those below it. `node.rs` is in the middle: it has what all contacts
//! share, and `letter.rs` has what a contact can be told.

mod api;
mod call;
pub mod config;
pub mod error;
mod failover;
mod intake;
mod leg;
mod node;
pub mod plane;
mod recording;
mod registrar;
mod service;
pub mod sip;
mod webrtc;
pub mod wire;

pub use crate::node::sites::describe_node;
pub use config::MediaConfig;
pub use error::MediaError;
pub use node::followed_state::{KnownAgents, KnownContacts};
pub use recording::store::RecordingsConfig;
pub use service::{Media, run};
pub use sip::tls::SipTlsConfig;
pub use webrtc::config::{BrowserCodec, WebrtcConfig};
