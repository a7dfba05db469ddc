//! The media plane: the audio between callers, agents, prompts and music, as RTP.
//!
//! Packets are handled by threads of their own, called shards. A shard has one epoll and one RTP socket for each of
//! its legs, and uses no async runtime. The rest of the service holds a [`MediaPlane`]. Its calls return at once,
//! because they only queue a command for the leg's shard. What happens later comes back as a [`PlaneEvent`].
//!
//! # Rules
//! - **Each leg has its own stream** (`outbound.rs`). What a leg sends has that leg's SSRC, sequence and timestamps,
//!   whether it is a prompt, music or the other leg's audio. A receiver gets one unbroken stream and learns nothing about
//!   the other leg. A leg with nothing to send sends a packet of silence each second.
//! - **Latching** (symmetric RTP, RFC 4961) decides from which address a leg takes audio, see [`latch::Latch`].
//! - **One thing is heard at a time.** A prompt or music on a leg silences the bridge towards that leg.
//!   [`MediaPlane::bridge`] ends both. A leg that hears music is on hold, so no other leg hears it.
//! - **Three legs or more** hear each other in a mixer (`mixer.rs`). Two are relayed, which costs less.
//! - **All audio is G.711** inside the plane. A leg transcodes G.722 as it receives and sends.
//! - **Every prompt ends once.** Each accepted [`MediaPlane::play`] has exactly one [`PlaneEvent::PlayEnded`], also
//!   when another prompt, music, stop, bridge or free cuts it.
//! - **Encryption** is each leg's own: a leg with SRTP can hear one with plain RTP. A leg with keys takes and sends
//!   nothing else.
//! - **DTMF digits** (`dtmf/`) come back as [`PlaneEvent::Dtmf`], once for each press. In a bridge or a mixer they
//!   go to the other legs instead.
//! - **RTCP** ends at each leg (`rtcp_session.rs`). The leg reports about every 5 s, also on hold, and measures its
//!   quality from the peer's reports.
//! - **Limits**: a shard has at most [`PlaneConfig::command_count_max`] waiting commands. Another one is refused as
//!   [`PlaneError::Busy`]. Events that do not fit the channel wait in the shard, at most one for each prompt. DTMF
//!   digits and the events of greetings are lost when too many wait.

mod config;
mod dtmf;
mod greeting;
mod jitter_buffer;
pub mod latch;
mod leg;
pub mod library;
mod mixer;
mod outbound;
mod player;
mod ports;
mod remote;
mod rtcp_session;
mod shard;
mod srtp_context;
mod stats;
mod stream;
mod transport;
mod uploads;
mod voice;

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::{mpsc, oneshot};
use trunkline_media_rules::{GreetingEvent, KeyCommand};
use trunkline_model::vocabulary::Key;

pub use self::config::PlaneConfig;
pub use self::dtmf::ToneDetector;
pub use self::library::{BEEP, DEFAULT_MUSIC, Library, LibraryError, RINGING, SILENCE};
pub use self::mixer::Audience;
pub use self::outbound::new_session_id;
use self::ports::Ports;
pub use self::remote::RemoteMedia;
use self::shard::{Command, Shard};
pub use self::stats::LegStats;
pub use self::stream::AudioStream;
pub use self::uploads::Uploads;
pub use self::voice::VoiceActivity;
use crate::wire::Codec;
use crate::wire::rtp::Header;

/// The id of a leg. Never used again while the process runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LegHandle {
    shard: u16,
    number: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LegMedia {
    pub handle: LegHandle,
    pub local: SocketAddr,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PlaneEvent {
    PlayEnded {
        leg: LegHandle,
        /// The prompt's name, as given to [`MediaPlane::play`].
        prompt: String,
        /// How much of the prompt was sent, in ms. Counts whole packets of 20 ms, and is never longer than the
        /// prompt.
        played_ms: u64,
        /// Whether the prompt reached its end.
        end: PlayEnd,
    },
    Dtmf {
        leg: LegHandle,
        key: Key,
    },
    /// An agent dialled a feature code, see [`MediaPlane::read_feature_codes`].
    FeatureCode {
        leg: LegHandle,
        command: KeyCommand,
    },
    /// See [`MediaPlane::analyse_greeting`].
    Greeting {
        leg: LegHandle,
        event: GreetingEvent,
    },
    /// The address of the other side is latched. Audio from it is heard from now on.
    Latched {
        leg: LegHandle,
        /// The address that audio comes from and is sent to.
        source: SocketAddr,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReceivedAudio {
    pub at: Instant,
    pub header: Header,
    pub codec: Codec,
    /// One byte for each sample.
    pub payload: Box<[u8]>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlayEnd {
    Finished,
    /// Another prompt or music replaced it, or the leg was stopped or freed.
    Cut,
}

#[derive(Debug, thiserror::Error)]
pub enum PlaneError {
    #[error("{0}")]
    Config(String),
    #[error(transparent)]
    Library(#[from] LibraryError),
    /// The thread has too many waiting commands. Nothing was done.
    #[error("the media thread is busy: {0} commands are waiting")]
    Busy(usize),
    /// The thread has ended. Nothing was done.
    #[error("the media thread has ended")]
    Ended,
    #[error("the leg does not exist")]
    UnknownLeg,
    /// Only legs of the same thread can be bridged, see [`MediaPlane::allocate_beside`].
    #[error("the two legs are on different media threads")]
    DifferentShards,
    #[error("no free pair of media ports on {ip} from {min} to {max}")]
    NoPort {
        /// The address on which ports were wanted.
        ip: IpAddr,
        /// The first port of the range. 0 when the system chooses.
        min: u16,
        /// The last port of the range.
        max: u16,
    },
    #[error("could not {attempt}")]
    System {
        attempt: &'static str,
        #[source]
        source: std::io::Error,
    },
}

/// The media plane. When the last clone is dropped, its threads end and all ports close.
/// A command fails with [`PlaneError::Busy`] when too many wait for the thread of its leg.
#[derive(Clone)]
pub struct MediaPlane(Arc<Inner>);

struct Inner {
    shards: Vec<Shard>,
    ports: Ports,
    library: Arc<Library>,
    next_leg: AtomicU64,
}

impl MediaPlane {
    /// Checks the settings and the files, and starts the threads.
    ///
    /// # Errors
    /// When a number is out of bounds, a required prompt or music class does not exist, or a thread cannot be
    /// started.
    pub fn start(config: &PlaneConfig) -> Result<(Self, mpsc::Receiver<PlaneEvent>), PlaneError> {
        config.check().map_err(PlaneError::Config)?;
        let library = Library::open(&config.prompt_dir, &config.music_dir);
        for name in &config.prompts {
            library.read_prompt(name)?;
        }
        for class in &config.music {
            library.read_music(class)?;
        }
        let library = Arc::new(library);
        if let Ok(runtime) = tokio::runtime::Handle::try_current() {
            // Callers need this music soon after the start. An error shows up when a caller needs it.
            let library = Arc::clone(&library);
            runtime.spawn(async move { drop(library.music(DEFAULT_MUSIC).await) });
        }
        let (events, receiver) = mpsc::channel(config.event_count_max);
        let latch_window = Duration::from_millis(config.latch_window_ms);
        let shards = (0..config.shard_count)
            .map(|index| Shard::start(index, config.command_count_max, latch_window, events.clone()))
            .collect::<Result<Vec<_>, _>>()?;
        let inner = Inner {
            shards,
            ports: Ports::new(config.port_min, config.port_max),
            library,
            next_leg: AtomicU64::new(1),
        };
        Ok((Self(Arc::new(inner)), receiver))
    }

    pub fn uploads(&self) -> &Uploads {
        &self.0.library.uploads
    }

    /// Reads a music class, so that no caller waits for it in silence. An error shows up when a caller needs the music.
    pub async fn prepare(&self, class: &str) {
        drop(self.0.library.music(class).await);
    }

    /// Opens the ports of a new leg on `ip`. The leg receives and sends nothing until [`MediaPlane::set_remote`].
    ///
    /// # Errors
    /// When no pair of ports is free, or the thread is busy.
    pub fn allocate(&self, ip: IpAddr) -> Result<LegMedia, PlaneError> {
        let number = self.0.next_leg.fetch_add(1, Ordering::Relaxed);
        let shard = (number as usize) % self.0.shards.len();
        self.allocate_on(shard, number, ip)
    }

    /// Opens a leg on the same thread as another one, so that the two can be bridged.
    ///
    /// # Errors
    /// When no pair of ports is free, or the thread is busy.
    pub fn allocate_beside(&self, other: LegHandle, ip: IpAddr) -> Result<LegMedia, PlaneError> {
        let number = self.0.next_leg.fetch_add(1, Ordering::Relaxed);
        self.allocate_on(usize::from(other.shard), number, ip)
    }

    /// Opens a leg on the first thread, so that it can be bridged to a leg that is opened this way later.
    ///
    /// # Errors
    /// When no pair of ports is free, or the thread is busy.
    pub fn allocate_first(&self, ip: IpAddr) -> Result<LegMedia, PlaneError> {
        self.allocate_on(0, self.0.next_leg.fetch_add(1, Ordering::Relaxed), ip)
    }

    fn allocate_on(&self, shard: usize, number: u64, ip: IpAddr) -> Result<LegMedia, PlaneError> {
        let sockets = self.0.ports.bind(ip)?;
        let local = sockets.local;
        let handle = LegHandle { shard: shard as u16, number };
        self.send(handle, Command::Add { leg: handle, sockets })?;
        Ok(LegMedia { handle, local })
    }

    /// Sets the other side's address and codec. If the address is new, latching begins again.
    ///
    /// # Errors
    /// When the thread is busy.
    pub fn set_remote(&self, leg: LegHandle, remote: RemoteMedia) -> Result<(), PlaneError> {
        self.send(leg, Command::SetRemote { leg, remote })
    }

    /// Plays a prompt to the leg, once, instead of what the leg hears now. One [`PlaneEvent::PlayEnded`] reports its
    /// end. Waits for the file when the prompt is used for the first time.
    ///
    /// # Errors
    /// When the prompt does not exist, or the thread is busy.
    pub async fn play(&self, leg: LegHandle, prompt: &str) -> Result<(), PlaneError> {
        let clip = self.0.library.prompt(prompt).await?;
        self.send(leg, Command::Play { leg, prompt: prompt.to_owned(), clip })
    }

    /// As [`MediaPlane::play`], several prompts as one, each in this language if there is one.
    ///
    /// # Errors
    /// When a prompt does not exist, or the thread is busy.
    pub async fn say(
        &self,
        leg: LegHandle,
        prompt: &str,
        language: &str,
        names: &[String],
    ) -> Result<(), PlaneError> {
        let clip = self.0.library.sentence(language, names).await?;
        self.send(leg, Command::Play { leg, prompt: prompt.to_owned(), clip })
    }

    /// As [`MediaPlane::play`], for audio that is still being made. The leg hears silence until `clip` gives it, and the prompt ends if
    /// the sender is dropped. `clip` is closed when the prompt is cut.
    ///
    /// # Errors
    /// When the thread is busy.
    pub fn play_pending(
        &self,
        leg: LegHandle,
        prompt: &str,
        clip: oneshot::Receiver<Arc<library::Clip>>,
    ) -> Result<(), PlaneError> {
        self.send(leg, Command::PlayPending { leg, prompt: prompt.to_owned(), clip })
    }

    /// Whether there is an upload or a file of this name that can be played.
    pub async fn has_recording(&self, prompt: &str) -> bool {
        self.0.library.prompt(prompt).await.is_ok()
    }

    /// Plays a music class to the leg, over and over, instead of what the leg hears now. Waits for the files when the
    /// class is used for the first time.
    ///
    /// # Errors
    /// When the class does not exist, or the thread is busy.
    pub async fn music(&self, leg: LegHandle, class: &str) -> Result<(), PlaneError> {
        let clips = self.0.library.music(class).await?;
        self.send(leg, Command::Music { leg, clips })
    }

    /// Connects the leg to a stream, instead of what the leg hears now. The next prompt, music or bridge ends that.
    ///
    /// # Errors
    /// When the thread is busy.
    pub fn stream(&self, leg: LegHandle, stream: AudioStream) -> Result<(), PlaneError> {
        self.send(leg, Command::Stream { leg, stream })
    }

    /// Sends every packet of audio from the other side to `tap`, until the leg is freed or the channel closes.
    /// Packets that do not fit the channel are lost, because audio never waits.
    pub fn tap(&self, leg: LegHandle, tap: mpsc::Sender<ReceivedAudio>) -> Result<(), PlaneError> {
        self.send(leg, Command::Tap { leg, tap: Some(tap) })
    }

    /// Ends what [`MediaPlane::tap`] began.
    pub fn untap(&self, leg: LegHandle) -> Result<(), PlaneError> {
        self.send(leg, Command::Tap { leg, tap: None })
    }

    /// Reads an agent's feature codes from the leg's DTMF digits, and withholds these digits from other legs.
    pub fn read_feature_codes(&self, leg: LegHandle) -> Result<(), PlaneError> {
        self.send(leg, Command::FeatureKeys { leg })
    }

    /// Reports from now on whether the peer sounds like an answering machine, when it stops speaking, and its beeps.
    pub fn analyse_greeting(&self, leg: LegHandle) -> Result<(), PlaneError> {
        self.send(leg, Command::AnalyseGreeting { leg })
    }

    /// While a leg is muted, neither other legs nor a recording get its audio. Its DTMF digits still pass.
    pub fn mute(&self, leg: LegHandle, muted: bool) -> Result<(), PlaneError> {
        self.send(leg, Command::Mute { leg, muted })
    }

    /// Sends DTMF digits to the leg's peer, as telephone-events or else as tones. Each takes 160 ms, during which the peer gets
    /// no other audio. At most 64 digits wait.
    pub fn send_dtmf(&self, leg: LegHandle, keys: &[Key]) -> Result<(), PlaneError> {
        self.send(leg, Command::SendDtmf { leg, keys: keys.to_vec() })
    }

    pub fn stop(&self, leg: LegHandle) -> Result<(), PlaneError> {
        self.send(leg, Command::Stop { leg })
    }

    /// Lets two legs hear each other. Ends the prompts, music and earlier bridges of both.
    ///
    /// # Errors
    /// When the legs are on different threads, or the thread is busy.
    pub fn bridge(&self, a: LegHandle, b: LegHandle) -> Result<(), PlaneError> {
        if a.shard != b.shard {
            return Err(PlaneError::DifferentShards);
        }
        self.send(a, Command::Bridge { a, b })
    }

    /// Lets all these legs hear each other. Ends their prompts, music and earlier bridges. Two legs are bridged.
    ///
    /// # Errors
    /// When the legs are on different threads, or the thread is busy.
    pub fn connect(&self, legs: &[LegHandle]) -> Result<(), PlaneError> {
        match legs {
            [] | [_] => Ok(()),
            [a, b] => self.bridge(*a, *b),
            legs => self.mix(&legs.iter().map(|leg| (*leg, Audience::All)).collect::<Vec<_>>()),
        }
    }

    /// Puts legs into a mixer, where each is heard by its audience. Ends their prompts, music and earlier bridges.
    ///
    /// # Errors
    /// When the legs are on different threads, or the thread is busy.
    pub fn mix(&self, legs: &[(LegHandle, Audience)]) -> Result<(), PlaneError> {
        let Some((first, _)) = legs.first() else { return Ok(()) };
        if legs.iter().any(|(leg, _)| leg.shard != first.shard) {
            return Err(PlaneError::DifferentShards);
        }
        self.send(*first, Command::Mix { legs: legs.to_vec() })
    }

    pub fn unbridge(&self, leg: LegHandle) -> Result<(), PlaneError> {
        self.send(leg, Command::Unbridge { leg })
    }

    /// Ends everything on the leg, and returns its final counts. Its ports are closed when this returns.
    ///
    /// Waits up to 1 s for a full command queue, so that no leg stays open.
    ///
    /// # Errors
    /// When the leg does not exist, the thread has ended, or its queue stays full.
    pub async fn free(&self, leg: LegHandle) -> Result<LegStats, PlaneError> {
        self.ask(leg, |reply| Command::Free { leg, reply }).await
    }

    /// # Errors
    /// When the leg does not exist, the thread has ended, or its queue stays full.
    pub async fn stats(&self, leg: LegHandle) -> Result<LegStats, PlaneError> {
        self.ask(leg, |reply| Command::Stats { leg, reply }).await
    }

    fn send(&self, leg: LegHandle, command: Command) -> Result<(), PlaneError> {
        self.0.shards.get(usize::from(leg.shard)).ok_or(PlaneError::UnknownLeg)?.send(command)
    }

    async fn ask(
        &self,
        leg: LegHandle,
        command: impl Fn(oneshot::Sender<Option<LegStats>>) -> Command,
    ) -> Result<LegStats, PlaneError> {
        let mut attempt = 0;
        loop {
            let (reply, answer) = oneshot::channel();
            match self.send(leg, command(reply)) {
                Ok(()) => return answer.await.map_err(|_| PlaneError::Ended)?.ok_or(PlaneError::UnknownLeg),
                Err(PlaneError::Busy(_)) if attempt < 1_000 => {
                    attempt += 1;
                    tokio::time::sleep(Duration::from_millis(1)).await;
                }
                Err(error) => return Err(error),
            }
        }
    }
}

#[cfg(test)]
mod tests;
