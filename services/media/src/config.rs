//! What an operator can set for a media node.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::path::PathBuf;

use serde::Deserialize;
use trunkline_runtime::config::within;
use trunkline_runtime::network::Network;
use trunkline_tts::TtsConfig;

use crate::plane::PlaneConfig;
use crate::recording::store::RecordingsConfig;
use crate::sip::tls::SipTlsConfig;
use crate::webrtc::config::WebrtcConfig;

/// The settings of a media node.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct MediaConfig {
    /// The site that the node runs at, for the division of traffic. Empty to take every call that arrives.
    pub site: String,
    /// The cells whose calls and phones the node takes. Nodes with the same cells form a pool. Empty for all cells.
    pub cells: Vec<u32>,
    /// The address to listen on for SIP, with UDP and TCP on the same port.
    pub sip_listen: SocketAddr,
    /// The address that peers are told in Via, Contact and session descriptions. Without it, the one of `sip_listen`.
    pub advertised_ip: Option<IpAddr>,
    /// The node's host name for Via and Contact, for carriers that match it with the node's certificate. Empty to send the address.
    pub advertised_host: String,
    /// The address on which audio is received. Without it, the one of `sip_listen`.
    pub rtp_ip: Option<IpAddr>,
    /// The node's IPv6 address, beside the IPv4 address of `sip_listen`. The node listens on it too, for SIP on the same ports and
    /// for audio, and names it to peers that use IPv6.
    pub ipv6: Option<Ipv6Addr>,
    /// SIP over TLS.
    pub sip_tls: SipTlsConfig,
    /// How much memory the SIP messages of the last hour's calls may take, for `trunkline sip-trace`, in bytes. 0 to keep none.
    pub sip_trace_bytes_max: usize,
    /// Ports, prompts and music.
    pub plane: PlaneConfig,
    /// Text-to-speech.
    pub tts: TtsConfig,
    /// Browser phones and call buttons.
    pub webrtc: WebrtcConfig,
    /// The networks that calls may come from, such as `10.1.0.0/16`. An INVITE from another network is refused with
    /// 403.
    pub trunks: Vec<String>,
    /// The name servers that are asked for the servers of a trunk's domain (SRV records), such as `10.1.0.53:53`. Empty for those of
    /// the system.
    pub name_servers: Vec<SocketAddr>,
    /// The directory with the passwords of the trunks' accounts. The password of a trunk is the text of the file with the
    /// trunk's id, such as `trk_carrier`. Empty when no carrier asks for one.
    pub trunk_password_dir: PathBuf,
    /// The networks without public addresses that CRM lookups and voice bots may reach, such as `10.1.0.0/16`. Public addresses are always
    /// allowed.
    pub lookup_networks: Vec<String>,
    /// The directory with the tokens for CRM lookups and voice bots, each in a file named `COMPANY_ID.HOST`, or `HOST` for all
    /// companies. Empty when no host asks for one.
    pub lookup_token_dir: PathBuf,
    /// How long a caller hears ringing before the answer, in ms. 0 to answer at once.
    pub ring_ms: i64,
    /// How long a caller may send no audio before the contact ends, in ms. 0 for no limit.
    pub media_timeout_ms: u64,
    /// Whether agents transfer, consult and pause recordings with DTMF feature codes that begin with `*`.
    pub feature_keys: bool,
    /// Whether manual calls and scheduled callbacks leave unchecked while the dialler does not answer. They may then reach numbers
    /// on do-not-call lists. A cluster that has never run a dialler does not need it.
    pub calls_without_dialler: bool,
    /// How many contacts the node may have at the same time. Another call is refused with 503. When the cluster
    /// serves several companies, the last eighth is kept for companies with few contacts.
    pub contact_count_max: usize,
    /// How many SIP transactions may be open at the same time. Another request is refused with 503.
    pub transaction_count_max: usize,
    /// How many TCP and TLS connections may be open at the same time.
    pub connection_count_max: usize,
    /// The shortest registration of a phone, in s. A shorter one is refused with 423.
    pub register_expires_s_min: u32,
    /// The longest registration of a phone, in s. A longer one is shortened.
    pub register_expires_s_max: u32,
    /// The length of a registration that names none, in s.
    pub register_expires_s_default: u32,
    /// How long calls may go on after a shutdown has begun, in ms.
    pub drain_ms: u64,
    /// How long the node's lease lasts without renewal, in ms. When it runs out, the node takes no new calls until it has
    /// another lease. If the node has died, another one goes on with its calls then: the parties hear nothing for so long.
    /// Agent-state keeps their agents for 10 s more. A restarted node does not wait for it.
    pub lease_ttl_ms: i64,
    /// How long facts wait for the event log before the node spools them on its disk, in ms.
    pub spool_after_ms: u64,
    /// How much the node may spool on its disk while the event log cannot be written, in bytes. From four fifths of
    /// this on, new calls are refused with 503. 0 for no spool: calls then wait for the log, and all calls end when
    /// the log fails.
    pub spool_bytes_max: u64,
    /// Where recordings of conversations are kept.
    pub recordings: RecordingsConfig,
}

impl Default for MediaConfig {
    fn default() -> Self {
        Self {
            site: String::new(),
            cells: Vec::new(),
            sip_listen: SocketAddr::from(([127, 0, 0, 1], 5060)),
            advertised_ip: None,
            advertised_host: String::new(),
            rtp_ip: None,
            ipv6: None,
            sip_tls: SipTlsConfig::default(),
            sip_trace_bytes_max: 16 << 20,
            plane: PlaneConfig::default(),
            tts: TtsConfig::default(),
            webrtc: WebrtcConfig::default(),
            trunks: vec!["127.0.0.0/8".to_owned(), "::1/128".to_owned()],
            name_servers: Vec::new(),
            trunk_password_dir: PathBuf::new(),
            lookup_networks: Vec::new(),
            lookup_token_dir: PathBuf::new(),
            ring_ms: 0,
            media_timeout_ms: 0,
            feature_keys: false,
            calls_without_dialler: false,
            contact_count_max: 2_000,
            transaction_count_max: 20_000,
            connection_count_max: 2_000,
            register_expires_s_min: 10,
            register_expires_s_max: 3_600,
            register_expires_s_default: 300,
            drain_ms: 3_000,
            lease_ttl_ms: 3_000,
            spool_after_ms: 500,
            spool_bytes_max: 64 << 20,
            recordings: RecordingsConfig::default(),
        }
    }
}

impl MediaConfig {
    pub fn check(&self) -> Result<(), String> {
        self.plane.check().map_err(|reason| format!("plane.{reason}"))?;
        self.webrtc.check().map_err(|reason| format!("webrtc.{reason}"))?;
        self.tts.check().map_err(|reason| format!("tts.{reason}"))?;
        self.networks()?;
        self.lookup_networks()?;
        self.recordings.check().map_err(|reason| format!("recordings.{reason}"))?;
        let (min, max) = (self.register_expires_s_min, self.register_expires_s_max);
        within("register_expires_s_min", min, 1..=86_400)?;
        within("register_expires_s_max", max, 1..=604_800)?;
        let default = self.register_expires_s_default;
        // The operator did not set the default, so the error names the bound that it did set.
        if default == Self::default().register_expires_s_default && !(min..=max).contains(&default) {
            let (key, bound) = if default < min { ("min", "at most") } else { ("max", "at least") };
            let other = "media.register_expires_s_default, which is";
            return Err(format!("register_expires_s_{key}: expected {bound} {other} {default}"));
        }
        within("register_expires_s_default", default, min..=max)?;
        within("contact_count_max", self.contact_count_max, 1..=1_000_000)?;
        within("transaction_count_max", self.transaction_count_max, 1..=10_000_000)?;
        within("connection_count_max", self.connection_count_max, 0..=1_000_000)?;
        within("sip_trace_bytes_max", self.sip_trace_bytes_max, 0..=1 << 30)?;
        within("ring_ms", self.ring_ms, 0..=600_000)?;
        within("media_timeout_ms", self.media_timeout_ms, 0..=86_400_000)?;
        within("drain_ms", self.drain_ms, 0..=86_400_000)?;
        within("lease_ttl_ms", self.lease_ttl_ms, 300..=60_000)?;
        within("spool_after_ms", self.spool_after_ms, 10..=60_000)?;
        within("spool_bytes_max", self.spool_bytes_max, 0..=1 << 40)?;
        if self.sip_listen.ip().is_unspecified() && (self.advertised_ip.is_none() || self.rtp_ip.is_none()) {
            let reason = "names no address that a peer could use: set media.advertised_ip and media.rtp_ip";
            return Err(format!("sip_listen: {reason}"));
        }
        if !self.advertised_host.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-' || b == b'.') {
            return Err(
                "advertised_host: expected a host name without a port, such as sbc1.example.net".to_owned()
            );
        }
        if let Some(ipv6) = self.ipv6 {
            if self.sip_listen.is_ipv6() {
                return Err("ipv6: media.sip_listen is an IPv6 address already".to_owned());
            }
            if ipv6.is_unspecified() || ipv6.is_multicast() {
                return Err(format!("ipv6: {ipv6} names no address that a peer could use"));
            }
        }
        self.sip_tls.check().map_err(|reason| format!("sip_tls.{reason}"))
    }

    pub fn networks(&self) -> Result<Vec<Network>, String> {
        networks("trunks", &self.trunks)
    }

    pub fn lookup_networks(&self) -> Result<Vec<Network>, String> {
        networks("lookup_networks", &self.lookup_networks)
    }
}

fn networks(key: &str, texts: &[String]) -> Result<Vec<Network>, String> {
    texts.iter().map(|text| Network::parse(text).map_err(|error| format!("{key}: {error}"))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_defaults_are_right_and_nonsense_is_named() {
        assert_eq!(MediaConfig::default().check(), Ok(()));
        let open = MediaConfig { sip_listen: "0.0.0.0:5060".parse().unwrap(), ..MediaConfig::default() };
        let strange = MediaConfig { trunks: vec!["host/8".to_owned()], ..MediaConfig::default() };
        let plane = PlaneConfig { shard_count: 0, ..PlaneConfig::default() };
        for (wrong, begins) in [
            (open, "sip_listen: names no address"),
            (strange, "trunks: `host/8` is not a network"),
            (MediaConfig { plane, ..MediaConfig::default() }, "plane.shard_count: expected 1 to 64"),
            (
                MediaConfig { register_expires_s_default: 5, ..MediaConfig::default() },
                "register_expires_s_default: expected 10 to 3600",
            ),
            (
                MediaConfig { register_expires_s_min: 500, ..MediaConfig::default() },
                "register_expires_s_min: expected at most media.register_expires_s_default, which is 300",
            ),
            (
                MediaConfig { register_expires_s_max: 200, ..MediaConfig::default() },
                "register_expires_s_max: expected at least media.register_expires_s_default, which is 300",
            ),
            (MediaConfig { ring_ms: -1, ..MediaConfig::default() }, "ring_ms: expected 0 to"),
            (MediaConfig { lease_ttl_ms: 1, ..MediaConfig::default() }, "lease_ttl_ms: expected 300 to"),
            (
                MediaConfig { spool_after_ms: 9, ..MediaConfig::default() },
                "spool_after_ms: expected 10 to 60000",
            ),
            (
                MediaConfig { spool_bytes_max: u64::MAX, ..MediaConfig::default() },
                "spool_bytes_max: expected 0 to 1099511627776",
            ),
            (
                MediaConfig { ipv6: Some(Ipv6Addr::UNSPECIFIED), ..MediaConfig::default() },
                "ipv6: :: names no",
            ),
            (
                MediaConfig {
                    ipv6: Some(Ipv6Addr::LOCALHOST),
                    sip_listen: "[::1]:5060".parse().unwrap(),
                    ..MediaConfig::default()
                },
                "ipv6: media.sip_listen is an IPv6 address already",
            ),
            (
                MediaConfig {
                    sip_tls: SipTlsConfig {
                        listen: Some("127.0.0.1:5061".parse().unwrap()),
                        ..SipTlsConfig::default()
                    },
                    ..MediaConfig::default()
                },
                "sip_tls.certificate: expected a file",
            ),
        ] {
            let sentence = wrong.check().unwrap_err();
            assert!(sentence.starts_with(begins), "{sentence}");
        }
    }
}
