//! Measures how long audio takes through a media node, from callers to their voice bots and back.
//!
//! Callers and bots are in this process, so one clock gives both times: each frame carries the time at which it was sent. A bot speaks
//! in real time, in sentences of a second.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures::{SinkExt as _, StreamExt as _};
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::task::JoinSet;
use tokio_tungstenite::tungstenite::Message;
use trunkline_media::wire::rtp::{HEADER_LEN, Header};
use trunkline_rig::{Bar, BenchVerdict, Failure, PATIENCE};

use crate::{AnyError, Paths};

const FRAME: Duration = Duration::from_millis(20);
const FRAME_LEN: usize = 160;
const SENTENCE_FRAME_COUNT: u32 = 50;
const PAUSE_FRAME_COUNT: u32 = 10;
const ROUND_COUNT: usize = 2;
const NUMBER: &str = "+493023125400";

#[derive(Debug, clap::Args)]
pub struct Options {
    /// Calls that talk to a bot at the same time.
    #[arg(long, default_value_t = 100)]
    calls: usize,
    /// How long each round is measured, in seconds.
    #[arg(long, default_value_t = 15)]
    seconds: u64,
}

/// The frames of one direction.
struct Delays {
    began: Instant,
    /// How many were sent, and the delay of each that arrived, in µs.
    frames: Mutex<(u64, Vec<u64>)>,
}

impl Delays {
    fn new() -> Arc<Self> {
        Arc::new(Self { began: Instant::now(), frames: Mutex::default() })
    }

    /// A frame whose first samples are the time in hexadecimal digits.
    fn stamp(&self) -> Vec<u8> {
        self.frames.lock().0 += 1;
        format!("{:<FRAME_LEN$x}", self.began.elapsed().as_micros()).into_bytes()
    }

    /// Silence is no text, and does not count.
    fn arrived(&self, frame: &[u8]) {
        if let Some(sent_at) =
            str::from_utf8(frame).ok().and_then(|it| u64::from_str_radix(it.trim_end(), 16).ok())
        {
            self.frames.lock().1.push(self.began.elapsed().as_micros() as u64 - sent_at);
        }
    }

    fn report(&self, case: &str, verdict: &mut BenchVerdict) {
        let (sent_count, mut delays) = std::mem::take(&mut *self.frames.lock());
        delays.sort_unstable();
        let at = |percent: usize| {
            delays.get(delays.len() * percent / 100).map_or(f64::NAN, |us| (*us / 100) as f64 / 10.0)
        };
        let delivered = (1_000.0 * delays.len() as f64 / sent_count as f64).round() / 10.0;
        let figures = json!({"frames": delays.len(), "p50_ms": at(50), "p99_ms": at(99), "delivered_percent": delivered});
        verdict.report(
            case,
            figures,
            [Bar::at_most("p99_ms", at(99), 40.0), Bar::above("delivered_percent", delivered, 99.0)],
        );
    }
}

pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let cluster = paths.start_one_process(vec!["media.lookup_networks=127.0.0.1/32".to_owned()]).await?;
    let (process, listener) = (&cluster.processes[0], TcpListener::bind("127.0.0.1:0").await?);
    let file = paths.dir.join("operator.yaml");
    std::fs::write(&file, document(listener.local_addr()?))?;
    cluster
        .trunkline()
        .demand(&["apply", "-f", &file.to_string_lossy(), "--author", "bench", "--yes"])
        .await?;

    let (to_bot, to_caller, mut parties) = (Delays::new(), Delays::new(), JoinSet::new());
    for number in 0..options.calls {
        parties.spawn(caller(process.sip.clone(), number, Arc::clone(&to_bot), Arc::clone(&to_caller)));
        let accepted = tokio::time::timeout(PATIENCE, listener.accept()).await;
        let (stream, _) = accepted.map_err(|_| {
            Failure::new(format!("call {number} reached no bot: {:?}", parties.try_join_next()))
        })??;
        parties.spawn(bot(stream, Arc::clone(&to_caller), Arc::clone(&to_bot)));
    }
    tokio::time::sleep(Duration::from_secs(2)).await;
    for delays in [&to_bot, &to_caller] {
        *delays.frames.lock() = (0, Vec::new());
    }
    for round in 1..=ROUND_COUNT {
        let before = process.cpu_ms().unwrap_or(0);
        tokio::time::sleep(Duration::from_secs(options.seconds)).await;
        to_bot.report(&format!("to_bot round={round}"), verdict);
        to_caller.report(&format!("to_caller round={round}"), verdict);
        let cpu_percent = (process.cpu_ms().unwrap_or(0) - before) / (10 * options.seconds.max(1));
        let ended = parties.try_join_next();
        let figures = json!({"calls": options.calls, "process_cpu_percent": cpu_percent});
        verdict.report(
            &format!("node round={round}"),
            figures,
            [Bar::holds(&format!("no party has ended: {ended:?}"), ended.is_none())],
        );
    }
    Ok(())
}

fn document(bot: SocketAddr) -> String {
    format!(
        "operator: {{ id: opr_bench, name: Bench, time_zone: Europe/Berlin }}
companies:
  - id: cmp_bench
    name: Bench
    service_level_threshold: 20s
    speech: {{ allow_bots: true }}
    queues: [{{ id: que_bench, name: Bench, offer_timeout: 20s, recording: always }}]
    flows: [{{ id: flw_bench, queue: que_bench, steps: [{{ name: bot, bot: {{ url: 'ws://{bot}/', silence: 1m, limit: 30m }} }}] }}]
    numbers: [{{ number: '{NUMBER}', flow: flw_bench }}]
"
    )
}

/// Calls the bot's number, and then speaks without a pause.
async fn caller(node: String, number: usize, sent: Arc<Delays>, heard: Arc<Delays>) -> Result<(), AnyError> {
    let (sip, rtp) = (UdpSocket::bind("127.0.0.1:0").await?, UdpSocket::bind("127.0.0.1:0").await?);
    let (own, mut buffer) = (sip.local_addr()?, [0; 2_048]);
    let request = |method: &str, to: &str, body: &str| {
        format!(
            "{method} sip:{NUMBER}@{node} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK-{method}-{number}\r\nMax-Forwards: 70\r\n\
             From: <sip:+49171{number:07}@{own}>;tag={number}\r\nTo: {to}\r\nCall-ID: bot-{number}\r\nCSeq: 1 {method}\r\n\
             Contact: <sip:{own}>\r\nContent-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        )
    };
    let port = rtp.local_addr()?.port();
    let offer = format!(
        "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio {port} RTP/AVP 0\r\n"
    );
    sip.send_to(request("INVITE", &format!("<sip:{NUMBER}@{node}>"), &offer).as_bytes(), &node).await?;
    let answer = loop {
        let len = sip.recv(&mut buffer).await?;
        if !buffer.starts_with(b"SIP/2.0 1") {
            break String::from_utf8_lossy(&buffer[..len]).into_owned();
        }
    };
    let line =
        |start: &str| answer.lines().find_map(|it| it.strip_prefix(start)).ok_or_else(|| answer.clone());
    let port: u16 = line("m=audio ")?.split(' ').next().unwrap_or_default().parse()?;
    sip.send_to(request("ACK", line("To: ")?, "").as_bytes(), &node).await?;
    rtp.connect(("127.0.0.1", port)).await?;
    let mut header =
        Header { marker: false, payload_type: 0, sequence: 0, timestamp: 0, ssrc: number as u32 + 1 };
    let mut ticks = tokio::time::interval(FRAME);
    loop {
        tokio::select! {
            biased;
            len = rtp.recv(&mut buffer) => heard.arrived(buffer.get(HEADER_LEN..len?).unwrap_or_default()),
            _ = ticks.tick() => {
                (header.sequence, header.timestamp) = (header.sequence.wrapping_add(1), header.timestamp + FRAME_LEN as u32);
                rtp.send(&[&header.to_bytes()[..], &sent.stamp()].concat()).await?;
            }
        }
    }
}

async fn bot(stream: TcpStream, sent: Arc<Delays>, heard: Arc<Delays>) -> Result<(), AnyError> {
    stream.set_nodelay(true)?;
    let config =
        tokio_tungstenite::tungstenite::protocol::WebSocketConfig::default().read_buffer_size(4 << 10);
    let mut socket = tokio_tungstenite::accept_async_with_config(stream, Some(config)).await?;
    let (mut ticks, mut frame_count) = (tokio::time::interval(FRAME), 0);
    loop {
        tokio::select! {
            biased;
            message = socket.next() => {
                if let Message::Text(text) = message.ok_or("the node closed the stream")?? {
                    let message: Value = serde_json::from_str(&text)?;
                    heard.arrived(&STANDARD.decode(message["media"]["payload"].as_str().unwrap_or_default())?);
                }
            }
            _ = ticks.tick() => {
                frame_count += 1;
                if frame_count % (SENTENCE_FRAME_COUNT + PAUSE_FRAME_COUNT) < SENTENCE_FRAME_COUNT {
                    let media = json!({"event": "media", "media": {"payload": STANDARD.encode(sent.stamp())}});
                    socket.send(Message::text(media.to_string())).await?;
                }
            }
        }
    }
}
