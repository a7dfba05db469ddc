//! Callers and agents' phones for calls that change their media node.
//!
//! sipp sends every request of a call to one address. These parties follow a re-INVITE to its new address, with their audio too.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::net::UdpSocket;
use tokio::task::JoinHandle;
use trunkline_loadtest::sip_message::Message;
use trunkline_rig::{AudioProbe, Failure, ReceivedAudio, tone_share};

/// The minimum share of a party's tone in a packet for the packet to count as that party's.
const TONE_SHARE_MIN: f64 = 0.8;
/// The retransmission interval (RFC 3261 T1).
const AGAIN: Duration = Duration::from_millis(500);
const SENT_COUNT_MAX: usize = 20;
const CALLED_COUNT_MAX: usize = 20;

/// A party with one call at a time, which plays its own tone.
pub struct Party {
    /// The address at which it receives calls.
    pub local: SocketAddr,
    pub tone_hz: u32,
    ear: Arc<AudioProbe>,
    line: Arc<SipLeg>,
    task: JoinHandle<()>,
}

struct SipLeg {
    socket: UdpSocket,
    local: SocketAddr,
    dialog: Mutex<Dialog>,
    branch: AtomicU32,
}

/// The party's side of its last call.
#[derive(Debug, Clone, Default)]
struct Dialog {
    call_id: String,
    /// The From value of the party's requests, and the To value.
    local: String,
    remote: String,
    /// The URI in the other side's Contact.
    target: String,
    cseq: u32,
    answered: bool,
    refused: bool,
    /// How many re-INVITEs the party has received from another node.
    again_count: u32,
    over: bool,
}

impl Drop for Party {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Party {
    /// Begins to listen. It answers every call at once.
    pub async fn open(tone_hz: u32) -> Result<Self, Failure> {
        let socket = UdpSocket::bind(("127.0.0.1", 0)).await?;
        let local = socket.local_addr()?;
        let ear = Arc::new(AudioProbe::open(tone_hz).await?);
        let line = Arc::new(SipLeg { socket, local, dialog: Mutex::default(), branch: AtomicU32::new(0) });
        let task = tokio::spawn(listen(Arc::clone(&line), Arc::clone(&ear)));
        Ok(Self { local, tone_hz, ear, line, task })
    }

    /// Calls a number, and returns when it was answered.
    ///
    /// # Errors
    /// When no answer comes.
    pub async fn call(
        &self,
        server: &str,
        number: &str,
        dialled: &str,
        call_id: &str,
    ) -> Result<(), Failure> {
        // A caller that is refused tries again, as people do.
        for _ in 0..CALLED_COUNT_MAX {
            if self.call_once(server, number, dialled, call_id).await? {
                return Ok(());
            }
            tokio::time::sleep(AGAIN).await;
        }
        Err(Failure::new(format!("{server} refused a call {CALLED_COUNT_MAX} times")))
    }

    /// Returns whether the call was answered, and not refused.
    pub async fn call_once(
        &self,
        server: &str,
        number: &str,
        dialled: &str,
        call_id: &str,
    ) -> Result<bool, Failure> {
        let (local, cseq) = (self.line.local, self.line.dialog().cseq + 1);
        let dialog = Dialog {
            call_id: call_id.to_owned(),
            local: format!("<sip:{number}@{local}>;tag={}", local.port()),
            remote: format!("<sip:{dialled}@{server}>"),
            target: format!("sip:{dialled}@{server}"),
            cseq,
            ..Dialog::default()
        };
        let (extra, body) = self.line.described(self.ear.port);
        let invite = self.line.request(&dialog, "INVITE", cseq, &extra, &body);
        *self.line.dialog() = dialog;
        self.line.insist(&invite, server, |dialog| dialog.answered || dialog.refused).await?;
        Ok(self.line.dialog().answered)
    }

    /// Hangs up.
    ///
    /// # Errors
    /// When the other side does not answer.
    pub async fn hang_up(&self) -> Result<(), Failure> {
        let (bye, target) = {
            let mut dialog = self.line.dialog();
            dialog.cseq += 1;
            (self.line.request(&dialog, "BYE", dialog.cseq, "", ""), dialog.target.clone())
        };
        self.line.insist(&bye, address_of(&target), |dialog| dialog.over).await
    }

    pub fn is_over(&self) -> bool {
        self.line.dialog().over
    }

    /// How many re-INVITEs it has received from another node.
    pub fn again_count(&self) -> u32 {
        self.line.dialog().again_count
    }

    /// When it heard a tone, as Unix times in ms.
    pub fn heard_at(&self, tone_hz: u32) -> Vec<i64> {
        let ReceivedAudio { packets, .. } = self.ear.heard();
        let that = packets.into_iter().filter(|(_, _, audio)| tone_share(audio, tone_hz) > TONE_SHARE_MIN);
        that.map(|(at, ..)| at).collect()
    }
}

impl SipLeg {
    fn dialog(&self) -> parking_lot::MutexGuard<'_, Dialog> {
        self.dialog.lock()
    }

    /// The headers and the SDP body with the party's audio address.
    fn described(&self, audio_port: u16) -> (String, String) {
        let extra = format!("Contact: <sip:{}>\r\nContent-Type: application/sdp\r\n", self.local);
        let body = format!(
            "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio {audio_port} RTP/AVP 0\r\n\
             a=rtpmap:0 PCMU/8000\r\na=sendrecv\r\n"
        );
        (extra, body)
    }

    fn request(&self, dialog: &Dialog, method: &str, cseq: u32, extra: &str, body: &str) -> String {
        let branch = self.branch.fetch_add(1, Ordering::Relaxed);
        let Dialog { call_id, local, remote, target, .. } = dialog;
        format!(
            "{method} {target} SIP/2.0\r\nVia: SIP/2.0/UDP {};branch=z9hG4bK{}-{branch};rport\r\nMax-Forwards: 70\r\n\
             From: {local}\r\nTo: {remote}\r\nCall-ID: {call_id}\r\nCSeq: {cseq} {method}\r\n{extra}Content-Length: {}\r\n\r\n{body}",
            self.local,
            self.local.port(),
            body.len()
        )
    }

    /// Sends a request until `done` is true.
    async fn insist(&self, request: &str, to: &str, done: impl Fn(&Dialog) -> bool) -> Result<(), Failure> {
        for _ in 0..SENT_COUNT_MAX {
            self.socket.send_to(request.as_bytes(), to).await?;
            let answered = async {
                while !done(&self.dialog()) {
                    tokio::time::sleep(Duration::from_millis(5)).await;
                }
            };
            if tokio::time::timeout(AGAIN, answered).await.is_ok() {
                return Ok(());
            }
        }
        let first = request.lines().next().unwrap_or_default();
        Err(Failure::new(format!("{to} does not answer: {first}")))
    }
}

/// `host:port` of a SIP URI.
fn address_of(uri: &str) -> &str {
    let rest = uri.strip_prefix("sip:").unwrap_or(uri);
    let rest = rest.split_once('@').map_or(rest, |(_, host)| host);
    rest.split(';').next().unwrap_or(rest)
}

/// The audio address in a session description.
fn audio_of(datagram: &[u8]) -> Option<SocketAddr> {
    let text = std::str::from_utf8(datagram).ok()?;
    let after = |name: &str| text.lines().find_map(|line| line.strip_prefix(name));
    let (ip, audio) = (after("c=IN IP4 ")?, after("m=audio ")?);
    format!("{}:{}", ip.trim(), audio.split(' ').next()?).parse().ok()
}

async fn listen(line: Arc<SipLeg>, ear: Arc<AudioProbe>) {
    let mut buffer = [0; 4_096];
    loop {
        let Ok((length, source)) = line.socket.recv_from(&mut buffer).await else { continue };
        let datagram = &buffer[..length];
        let Some(answer) = take(&line, &ear, datagram) else { continue };
        let (text, to) = match answer {
            Answer::Response(text) => (text, source.to_string()),
            Answer::Request(text, to) => (text, to),
        };
        // The other side retransmits if this is lost.
        let _ = line.socket.send_to(text.as_bytes(), to).await;
    }
}

enum Answer {
    Response(String),
    Request(String, String),
}

fn take(line: &SipLeg, ear: &AudioProbe, datagram: &[u8]) -> Option<Answer> {
    let message = Message::parse(datagram)?;
    let call_id = message.header("call-id")?;
    let mut dialog = line.dialog();
    let ours = dialog.call_id == call_id && !dialog.over;
    match message.method() {
        Some("INVITE") => {
            let tag = line.local.port().to_string();
            if ours && message.header("to")?.contains(";tag=") {
                dialog.again_count += 1;
            } else if !ours {
                *dialog = Dialog {
                    call_id: call_id.to_owned(),
                    local: format!("{};tag={tag}", message.header("to")?),
                    remote: message.header("from")?.to_owned(),
                    cseq: 1,
                    answered: true,
                    ..Dialog::default()
                };
            }
            message.target()?.clone_into(&mut dialog.target);
            ear.speak_to(audio_of(datagram)?);
            let (extra, body) = line.described(ear.port);
            Some(Answer::Response(message.response("200 OK", &tag, &extra, &body)))
        }
        Some("ACK") => None,
        Some(method) => {
            dialog.over |= ours && method == "BYE";
            Some(Answer::Response(message.response("200 OK", "gone", "", "")))
        }
        None if ours && message.answered() == Some("BYE") => {
            dialog.over = true;
            None
        }
        None if ours && message.answered() == Some("INVITE") => {
            let status = std::str::from_utf8(datagram).ok()?.get(8..11)?.parse::<u16>().ok()?;
            let cseq = dialog.cseq.to_string();
            if status != 200 || message.header("cseq")?.split(' ').next() != Some(cseq.as_str()) {
                dialog.refused |= status >= 300 && message.header("cseq")?.starts_with(&cseq);
                return None;
            }
            message.header("to")?.clone_into(&mut dialog.remote);
            message.target()?.clone_into(&mut dialog.target);
            dialog.answered = true;
            ear.speak_to(audio_of(datagram)?);
            let ack = line.request(&dialog, "ACK", dialog.cseq, "", "");
            Some(Answer::Request(ack, address_of(&dialog.target).to_owned()))
        }
        None => None,
    }
}
