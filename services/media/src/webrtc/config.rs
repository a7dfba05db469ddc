//! The settings for browsers: section `media.webrtc`.

use std::net::SocketAddr;

use serde::Deserialize;
use trunkline_runtime::config::{Secret, within};

use super::turn;

/// The settings for browser phones and call buttons.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct WebrtcConfig {
    /// The address on which browsers connect, with UDP and TCP on the same port. Without it, port 7600 of the address for audio,
    /// or a free port when that one is taken.
    pub listen: Option<SocketAddr>,
    /// The address that browsers are told. Without it, the node's advertised address with the port of `listen`.
    pub advertised: Option<SocketAddr>,
    /// `g711`, `opus`, or `auto`: G.711 until a call has lost more than 2 % of its packets, then Opus with FEC.
    pub codec: BrowserCodec,
    /// How many browsers may be connected at the same time. Visitors get at most a quarter of them.
    pub connection_count_max: usize,
    /// TURN servers for browsers that cannot reach the node, as `turns:turn.example.com:443?transport=tcp`; at most 4.
    pub turn_urls: Vec<String>,
    /// The secret that the node shares with them: coturn's `static-auth-secret`. At least 16 characters.
    pub turn_secret: Secret,
}

/// The codec between the node and browsers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum BrowserCodec {
    /// PCMU, which is relayed as it is.
    G711,
    /// Opus with in-band FEC, which the node transcodes.
    Opus,
    /// Opus for a browser that has met packet loss, else PCMU.
    Auto,
}

impl Default for WebrtcConfig {
    fn default() -> Self {
        Self {
            listen: None,
            advertised: None,
            codec: BrowserCodec::Auto,
            connection_count_max: 2_000,
            turn_urls: Vec::new(),
            turn_secret: Secret::default(),
        }
    }
}

impl WebrtcConfig {
    pub fn check(&self) -> Result<(), String> {
        if let Some(address) = self.advertised.filter(|it| it.ip().is_unspecified() || it.port() == 0) {
            return Err(format!("advertised: {address} is no address that a browser could use"));
        }
        turn::check(self)?;
        within("connection_count_max", self.connection_count_max, 0..=100_000)
    }
}
