//! The two sides of a call: a caller, and an agent's phone.

use std::path::Path;
use std::time::Duration;

use super::{Sipp, Start};
use crate::{Failure, until};

const CALLER: &str = include_str!("../../sipp/caller.xml");
const REFUSED: &str = include_str!("../../sipp/refused.xml");
const PHONE: &str = include_str!("../../sipp/phone.xml");
const REGISTER: &str = include_str!("../../sipp/register.xml");

#[derive(Debug, Clone)]
pub struct Caller<'a> {
    /// Its number, E.164.
    pub number: &'a str,
    pub dialled: &'a str,
    /// How long it stays after the answer, unless the other side hangs up before.
    pub stay: Duration,
    /// What its Call-ID begins with.
    pub call_id_prefix: &'a str,
    /// The port of its [`Ear`](crate::Ear); without one it neither speaks nor listens.
    pub audio_port: Option<u16>,
    /// Whether it expects busy or not found instead of an answer.
    pub refused: bool,
}

impl Caller<'_> {
    /// Places the call.
    pub fn call(&self, dir: &Path, server: &str) -> Result<Sipp, Failure> {
        let (stay, audio) = (self.stay.as_millis().to_string(), self.audio_port.unwrap_or(0).to_string());
        // With its process id, a caller ignores a late BYE for an earlier caller that had its port.
        let call_id = format!("{}%u-%p@%s", self.call_id_prefix);
        let args = ["-m", "1", "-s", self.dialled, "-recv_timeout", &stay, "-cid_str", &call_id];
        let keys = ["-key", "caller", self.number, "-key", "audio_port", &audio];
        let args = args.iter().chain(&keys).map(ToString::to_string).collect();
        let scenario = match (self.refused, self.audio_port) {
            (true, _) => REFUSED.to_owned(),
            (false, Some(_)) => CALLER.to_owned(),
            // sipp receives the audio and drops it.
            (false, None) => CALLER.replace("[audio_port]", "[media_port]"),
        };
        Sipp::start(Start { scenario: &scenario, dir, args, server, site: None })
    }
}

/// An agent's phone, which echoes the audio that it receives.
#[derive(Debug, Clone)]
pub struct Phone<'a> {
    pub user: &'a str,
    pub password: &'a str,
    /// The name and payload type of its codec.
    pub codec: (&'a str, u8),
    /// Its behaviour, one line per call, as `phone.xml` reads it; repeats from the first line after the last.
    pub plan: &'a str,
    /// The index of its site in [`SITES`](crate::SITES), if any.
    pub site: Option<usize>,
}

impl Phone<'_> {
    /// Starts it and registers it for an hour.
    ///
    /// # Errors
    /// When it cannot be started, or the registrar does not take it.
    pub async fn start(&self, dir: &Path, server: &str) -> Result<Sipp, Failure> {
        let phone = self.listen(dir).await?;
        self.register(dir, server, phone.port).await?;
        Ok(phone)
    }

    /// Starts it without registering it.
    pub async fn listen(&self, dir: &Path) -> Result<Sipp, Failure> {
        self.listen_with(dir, None).await
    }

    /// Starts it without registering it. With a port, its audio goes there and is not echoed.
    pub async fn listen_with(&self, dir: &Path, audio_port: Option<u16>) -> Result<Sipp, Failure> {
        let scenario = audio_port
            .map_or_else(|| PHONE.to_owned(), |port| PHONE.replace("[media_port]", &port.to_string()));
        std::fs::create_dir_all(dir)?;
        std::fs::write(dir.join("plan.csv"), format!("SEQUENTIAL\n{}", self.plan))?;
        let (codec, payload_type) = (self.codec.0, self.codec.1.to_string());
        let args = ["-inf", "plan.csv", "-rtp_echo"];
        let keys = ["-key", "payload_type", &payload_type, "-key", "codec", codec];
        let args = args.iter().chain(&keys).map(ToString::to_string).collect();
        let mut phone = Sipp::start(Start { scenario: &scenario, dir, args, server: "", site: self.site })?;
        until("a phone that listens", async || {
            let taken = std::net::UdpSocket::bind(("127.0.0.1", phone.port)).is_err();
            let ended = phone.exit_code().is_some();
            if taken || ended { Ok(()) } else { Err(format!("sipp says: {}", phone.last_words())) }
        })
        .await?;
        match phone.exit_code() {
            None => Ok(phone),
            Some(code) => {
                Err(Failure::new(format!("phone {} ended with {code}: {}", self.user, phone.last_words())))
            }
        }
    }

    /// Registers it for an hour, replacing any earlier registration. Retries until the registrar accepts: a newly defined agent
    /// may not have reached it yet.
    ///
    /// # Errors
    /// When the registrar does not take it.
    pub async fn register(&self, dir: &Path, server: &str, phone_port: u16) -> Result<(), Failure> {
        let (user, port) = (self.user, phone_port.to_string());
        let args = ["-m", "1", "-s", user, "-au", user, "-ap", self.password, "-key", "phone_port", &port];
        let mut attempt = 0;
        until(&format!("the registration of phone {user}"), async || {
            attempt += 1;
            let dir = dir.join(format!("register-{attempt}"));
            let args = args.map(ToOwned::to_owned).to_vec();
            let mut register =
                Sipp::start(Start { scenario: REGISTER, dir: &dir, args, server, site: self.site })?;
            match register.ended(Duration::from_secs(60)).await {
                0 => Ok(()),
                code => Err(Failure::new(format!("sipp ended with {code}; see {}", dir.display()))),
            }
        })
        .await
    }
}
