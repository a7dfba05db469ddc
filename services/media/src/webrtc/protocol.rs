//! The JSON messages on the data channel. `web/src/phone/link.ts` is the other side.
//!
//! The channel is unordered, so that one lost packet does not hold up the heartbeat. Each message of the node therefore has the
//! whole state and a sequence number.

use serde::{Deserialize, Serialize};

/// The state of a phone. It is sent on each change, and every 500 ms as the heartbeat.
#[derive(Debug, Serialize)]
pub(super) struct PhoneState<'a> {
    pub sequence: u64,
    /// Whether agent-state knows the phone.
    pub registered: bool,
    pub call: Option<CallState<'a>>,
    pub muted: bool,
    /// Whether the browser should connect again with Opus.
    pub opus: bool,
    /// Why the connection ends, in the last message.
    pub closed: Option<&'static str>,
}

#[derive(Debug, Serialize)]
pub(super) struct CallState<'a> {
    pub id: u64,
    /// `ringing`, `dialing`, `talking` or `held`.
    pub state: &'static str,
    pub name: &'a str,
    pub number: &'a str,
}

/// A message of the page. `call` keeps a late command from acting on the next call.
#[derive(Debug, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub(super) enum PageCommand {
    /// The answer to each state. A frozen tab sends none, although its browser still acknowledges packets.
    Pong,
    Answer {
        call: u64,
    },
    HangUp {
        call: u64,
    },
    Hold {
        call: u64,
        on: bool,
    },
    Mute {
        call: u64,
        on: bool,
    },
    Dtmf {
        call: u64,
        digit: String,
    },
    /// Starts the microphone test.
    Echo,
}
