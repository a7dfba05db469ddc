//! The media service: it takes callers' calls, plays prompts and music, rings agents' phones, and lets callers and
//! agents hear each other.
//!
//! [`run`] is the whole service. One media node owns the lane `media/<node>` of the contacts log under a lease. Each
//! contact has a task of its own. What the contact does is decided in `trunkline_media_rules`, which has no sockets
//! and no clock.
//!
//! `wire` and `plane` are in `crates/audio`, and `sip` is `crates/sip`. Each folder imports only folders above it in this table; a test in `crates/tidy` holds that.
//!
//! | folder | contents |
//! |---|---|
//! | `wire/` | formats: RTP, SRTP, SDP, codecs, WAV |
//! | `plane/` | the audio threads: relay, mixer, player, DTMF |
//! | `sip/` | the SIP stack: messages, transactions, dialogs, transports |
//! | `recording/` | recordings and voicemail, on disk and in a bucket |
//! | `integration/` | companies' systems that flows call: CRM lookups and voice bots |
//! | `node/` | what all calls share: the followed logs, the leased writer, the registries and the calls' inbox |
//! | `registrar/` | agents' devices and their flows |
//! | `webrtc/` | browsers, as SIP phones that their home node plays |
//! | `leg/` | one party's connection: `Leg` and `LegEvent` |
//! | `call/` | the task of one call. It imports no SIP |
//! | `failover/` | continuing or ending the calls of a failed node |
//! | `intake/` | admitting new calls |
//! | `api/` | gRPC: offers from routing, call control, callbacks |
//!
//! An inbound call goes this way:
//!
//! 1. `intake/dispatch.rs` gets the INVITE from the stack. `intake/arrival.rs` admits it and makes the caller's `Leg`.
//! 2. The task in `call/` feeds the state machine, records its facts and performs its outputs: answer, prompts, music.
//! 3. Routing's offer comes through `api/offers.rs`. The state machine says `Dial`, and `leg/dial.rs` rings the agent's devices.
//! 4. The agent answers, agent-state accepts the reservation (`call/reservation.rs`), and `call/audio.rs` connects the two.
//! 5. A BYE becomes a `LegEvent` (`leg/requests.rs`) and an input (`call/events.rs`). The last facts are recorded, and the other
//!    leg is hung up on.
//!
//! `service.rs` starts and stops all of this.

mod api;
mod call;
pub mod config;
pub mod error;
mod failover;
mod intake;
mod integration;
mod leg;
mod node;
mod recording;
mod registrar;
mod service;
mod webrtc;

pub use crate::node::sites::describe_node;
pub use config::MediaConfig;
pub use error::MediaError;
pub use node::followed_state::{KnownAgents, KnownContacts};
pub use recording::offline::{RecordingKeys, silence};
pub use recording::store::RecordingsConfig;
pub use service::{Media, run};
pub use sip::tls::SipTlsConfig;
pub use trunkline_media_audio::{plane, wire};
pub use trunkline_media_sip as sip;
pub use trunkline_tts::{TtsConfig, TtsEngine};
pub use webrtc::config::{BrowserCodec, WebrtcConfig};
