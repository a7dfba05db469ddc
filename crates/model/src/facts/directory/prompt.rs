//! Uploaded prompts and music on hold.

use std::fmt;
use std::sync::Arc;

use crate::vocabulary::Millis;

/// An uploaded prompt or music class. It takes precedence over a file of the same name on a media node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Prompt {
    /// The name by which flows and queues refer to it. `de/welcome` is `welcome` in German.
    pub name: String,
    /// What the portal calls it; may be empty.
    pub title: String,
    /// Whether it is music on hold.
    pub music: bool,
    /// The SHA-256 of each part of its audio, in hex and in playing order.
    pub audio: Vec<String>,
}

/// A part of an upload: linear PCM, 16 bits little-endian, mono, 8,000 samples a second.
#[derive(Clone, PartialEq, Eq)]
pub struct AudioSamples(pub Arc<[u8]>);

impl AudioSamples {
    /// The longest part, in bytes: 30 s, which fits a record of the log and a request of the gateway.
    pub const BYTES_MAX: usize = 480_000;

    pub fn length(&self) -> Millis {
        Millis(i64::try_from(self.0.len() / 16).unwrap_or(i64::MAX))
    }
}

impl fmt::Debug for AudioSamples {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "AudioSamples({} bytes)", self.0.len())
    }
}
