//! Measures browser phones on one node: the processor time of idle and talking connections, the time from answer to audio, a
//! long stream without a gap, and how much of a lossy Opus stream its FEC leaves to concealment.
//!
//! The browsers are str0m peers in this process. They call each other as colleagues, so each call has two talking connections.
//! Under load the node has one processor.

use std::fmt::Write as _;
use std::time::{Duration, Instant};

use futures::{StreamExt, TryStreamExt, stream};
use serde_json::json;
use trunkline_model::kernel::Rng;
use trunkline_rig::http::{Rest, text};
use trunkline_rig::webrtc::{Browser, BrowserOffer, HeardPacket, IceTransport, Voice};
use trunkline_rig::{Bar, BenchVerdict, Failure, Process, cpu_ms, until};

use crate::Paths;

const KEY: &str = "demo-operator-key";
const KEY_SHA256: &str = "4a7c449d22a99026fac16a47621ff68792ff589f72334ea3950ce186a5615e9a";
const CONNECTING_AT_ONCE: usize = 8;
const MEASURED_FOR: Duration = Duration::from_secs(15);
const CODES: [u8; 2] = [0x35, 0x42];
const OPUS_PACKET_COUNT: usize = 3_000;
/// The long streams run at this interval, 20 times faster than speech.
const FAST: Duration = Duration::from_millis(1);

/// The sender of a long stream waits for its receiver, because at that speed a short pause of any thread overflows a socket.
const IN_FLIGHT_MAX: u64 = 64;

/// The size of a run.
#[derive(Debug, Clone, clap::Args)]
pub struct Options {
    /// How many connections have no call.
    #[arg(long, default_value_t = 1_000)]
    pub idle: usize,
    /// How many calls run, each with two connections.
    #[arg(long, default_value_t = 100)]
    pub calls: usize,
    /// How many packets the long stream has.
    #[arg(long, default_value_t = 70_000)]
    pub packets: usize,
}

pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let cluster = paths.start_one_process(Vec::new()).await?;
    let (process, trunkline) = (&cluster.processes[0], cluster.trunkline());
    let talking_count = 2 * options.calls;
    let file = paths.dir.join("operator.yaml");
    std::fs::write(&file, document(4 + talking_count + options.idle))?;
    trunkline.demand(&["apply", "-f", &file.to_string_lossy(), "--author", "bench", "--yes"]).await?;
    let rest = Rest::new(&process.http, KEY);

    let pair = [connect(&rest, 0, false).await?, connect(&rest, 1, false).await?];
    let voice = Voice { interval: FAST, ..Voice::of_code(CODES[0]) };
    let heard = long_stream(&rest, 0, pair, voice, options.packets).await?;
    let gap_count = heard.windows(2).filter(|it| it[1].sequence != it[0].sequence + 1).count();
    verdict.report(
        "long_stream",
        json!({ "packets": heard.len(), "gaps": gap_count }),
        [Bar::at_most("gaps", gap_count, 0)],
    );

    let pair = [connect(&rest, 2, false).await?, connect(&rest, 3, true).await?];
    let voice = Voice { frames: voiced_frames(), interval: 4 * FAST, lose_every: 0 };
    let (lost, concealed) = concealment(&long_stream(&rest, 2, pair, voice, OPUS_PACKET_COUNT).await?);
    let figures = json!({ "lost_percent": lost, "concealed_percent": concealed });
    verdict.report("opus_fec", figures, [Bar::below("concealed_percent", concealed, 1.5)]);

    pin(process.pid().ok_or_else(|| Failure::new("the node has ended"))?)?;
    let numbers = 4..4 + talking_count + options.idle;
    let browsers: Vec<Browser> = stream::iter(numbers)
        .map(|it| connect(&rest, it, false))
        .buffered(CONNECTING_AT_ONCE)
        .try_collect()
        .await?;
    let mut delays = Vec::new();
    for (nth, pair) in browsers[..talking_count].chunks(2).enumerate() {
        delays.push(call(&rest, 4 + 2 * nth, &pair[0], &pair[1]).await?);
    }
    delays.sort();
    let at = |percent: usize| delays.get(delays.len() * percent / 100).map_or(0, |it| it.as_millis() as u64);
    let figures = json!({ "calls": delays.len(), "p50_ms": at(50), "p95_ms": at(95) });
    verdict.report("answer_to_audio", figures, [Bar::below("p95_ms", at(95), 300)]);

    let cpu = || Some([webrtc_cpu_ms(process)?, process.cpu_ms()?]);
    let unreadable = || Failure::new("could not read the node's processor time");
    browsers.iter().for_each(|it| drop(it.heard()));
    let (before, began) = (cpu().ok_or_else(unreadable)?, Instant::now());
    tokio::time::sleep(MEASURED_FOR).await;
    let (after, elapsed_ms) = (cpu().ok_or_else(unreadable)?, began.elapsed().as_millis() as f64);
    let [thread, whole] = [0, 1].map(|it| (100.0 * (after[it] - before[it]) as f64 / elapsed_ms).round());
    let heard = browsers.iter().flat_map(Browser::heard).filter(|it| CODES.contains(&it.payload[0])).count();
    let delivered = (1_000.0 * heard as f64 / (talking_count as f64 * elapsed_ms / 20.0)).round() / 10.0;
    let connections = process.metric("trunkline_media_webrtc_connections").await.unwrap_or(0.0) as usize;
    let figures = json!({
        "idle": options.idle, "talking": talking_count, "connections": connections,
        "webrtc_thread_cpu_percent": thread, "process_cpu_percent": whole, "delivered_percent": delivered,
        "memory_kib": process.memory_kib(),
    });
    let bars = [
        Bar::at_least("connections", connections, browsers.len()),
        // At 100 % the node needs more than its processor.
        Bar::below("process_cpu_percent", whole, 100.0),
        Bar::above("delivered_percent", delivered, 99.0),
    ];
    verdict.report("load", figures, bars);
    Ok(())
}

/// Confines the node to the first processor that this process may use, and the browsers to the last one.
fn pin(node: i32) -> Result<(), Failure> {
    let status = std::fs::read_to_string("/proc/self/status")?;
    let allowed =
        status.lines().find_map(|it| it.strip_prefix("Cpus_allowed_list:")).unwrap_or_default().trim();
    let processors = || allowed.split([',', '-']);
    for (pid, processor) in
        [(node, processors().next()), (std::process::id().cast_signed(), processors().next_back())]
    {
        let arguments =
            ["--all-tasks", "--cpu-list", "--pid", processor.unwrap_or_default(), &pid.to_string()];
        let done = std::process::Command::new("taskset").args(arguments).output()?;
        if !done.status.success() {
            return Err(Failure::new(format!(
                "taskset failed: {}",
                String::from_utf8_lossy(&done.stderr).trim()
            )));
        }
    }
    Ok(())
}

fn document(agent_count: usize) -> String {
    let mut text = format!(
        "operator: {{ id: opr_bench, name: Bench, time_zone: Europe/Berlin }}\n\
         api_keys: [{{ name: bench, key_sha256: {KEY_SHA256} }}]\n\
         skills: [{{ id: skl_voice, name: Voice }}]\nagents:\n"
    );
    for it in 0..agent_count {
        // Writing to a String cannot fail.
        let _ = writeln!(
            text,
            "  - {{ id: agt_{it}, name: Agent {it}, skills: [skl_voice], sip_user: \"1{it:04}\", keep_secret: true }}"
        );
    }
    text
}

/// Connects the browser phone of an agent, and waits for its registration.
async fn connect(rest: &Rest, agent: usize, opus: bool) -> Result<Browser, Failure> {
    let offer = BrowserOffer::create()?;
    let path = format!("/v1/agents/agt_{agent}:connectPhone");
    let body = json!({ "instanceId": "bench", "offer": offer.sdp, "opus": opus });
    // The document was applied a moment ago.
    let answer = until("the node knows the agent", async || rest.post(&path, &body).await).await?;
    let browser = offer.connect(text(&answer, "answer"), IceTransport::Udp).await?;
    browser.until("its registration", |it| it["registered"] == true).await?;
    Ok(browser)
}

/// Lets an agent call the next one, whose browser is then ringing.
async fn ring(rest: &Rest, agent: usize, caller: &Browser, called: &Browser) -> Result<(), Failure> {
    let body = json!({ "toAgentId": format!("agt_{}", agent + 1) });
    rest.post(&format!("/v1/agents/agt_{agent}:call"), &body).await.map_err(Failure::new)?;
    caller.until("its own call", |it| !it["call"].is_null()).await?;
    caller.command("answer", json!({}));
    called.until_call("ringing").await.map(drop)
}

/// Starts a call, and returns the time from the answer until both sides have heard each other.
async fn call(rest: &Rest, agent: usize, caller: &Browser, called: &Browser) -> Result<Duration, Failure> {
    ring(rest, agent, caller, called).await?;
    caller.speak(Voice::of_code(CODES[0]));
    let answered_at = Instant::now();
    called.command("answer", json!({}));
    called.speak(Voice::of_code(CODES[1]));
    let mut heard_at = answered_at;
    for (browser, code) in [(called, CODES[0]), (caller, CODES[1])] {
        let first =
            async || browser.heard().iter().find(|it| it.payload[0] == code).map(|it| it.at).ok_or("silence");
        heard_at = heard_at.max(until("the other side is heard", first).await?);
    }
    Ok(heard_at - answered_at)
}

/// The first `count` packets that the called browser of a call receives.
async fn long_stream(
    rest: &Rest,
    agent: usize,
    [caller, called]: [Browser; 2],
    voice: Voice,
    count: usize,
) -> Result<Vec<HeardPacket>, Failure> {
    ring(rest, agent, &caller, &called).await?;
    called.command("answer", json!({}));
    let ends_at = Instant::now() + voice.interval * 4 * count as u32 + Duration::from_secs(20);
    caller.limit(IN_FLIGHT_MAX);
    caller.speak(voice);
    let mut heard = Vec::new();
    while heard.len() < count {
        if Instant::now() > ends_at {
            return Err(Failure::new(format!("only {} of {count} packets arrived", heard.len())));
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
        heard.extend(called.heard());
        caller.limit(heard.len() as u64 + IN_FLIGHT_MAX);
    }
    heard.truncate(count);
    caller.command("hangUp", json!({}));
    called.until("the end of the call", |it| it["call"].is_null()).await?;
    Ok(heard)
}

/// Two seconds of a vowel whose pitch and loudness move as in speech, in µ-law.
fn voiced_frames() -> Vec<Vec<u8>> {
    let mut phase = 0.0;
    let codes: Vec<u8> = (0..16_000)
        .map(|n| {
            let turn = f64::from(n) / 8_000.0 * std::f64::consts::TAU;
            phase += (150.0 + 40.0 * (1.5 * turn).sin()) / 8_000.0 * std::f64::consts::TAU;
            let harmonics: f64 = (1..12).map(|it| (phase * f64::from(it)).sin() / f64::from(it)).sum();
            let sample = harmonics * (0.16 + 0.14 * (4.0 * turn).sin());
            let magnitude = ((1.0 + 255.0 * sample.abs()).ln() / 256_f64.ln() * 127.0) as u8;
            !(if sample < 0.0 { magnitude | 0x80 } else { magnitude })
        })
        .collect();
    codes.chunks(160).map(<[u8]>::to_vec).collect()
}

/// Drops 5 % of the packets at random. Returns the percentages of frames that are lost, and of those that a decoder has to
/// conceal, because the next packet is lost too or carries no FEC.
fn concealment(packets: &[HeardPacket]) -> (f64, f64) {
    // In a SILK packet of one mono frame, the second bit behind the TOC byte announces FEC (RFC 6716 §4.2.3).
    let has_fec = |it: &HeardPacket| matches!(it.payload[..], [toc, flags, ..] if toc >> 3 < 12 && toc & 7 == 0 && flags & 0x40 != 0);
    let mut random = Rng(1);
    let lost: Vec<bool> = packets.iter().map(|_| random.percent(5)).collect();
    let concealed =
        (1..packets.len()).filter(|&next| lost[next - 1] && (lost[next] || !has_fec(&packets[next])));
    let percent = |count: usize| (10_000.0 * count as f64 / packets.len() as f64).round() / 100.0;
    (percent(lost.iter().filter(|it| **it).count()), percent(concealed.count()))
}

/// The processor time of the node's thread for browsers.
fn webrtc_cpu_ms(process: &Process) -> Option<u64> {
    let pid = process.pid()?;
    let mut threads = std::fs::read_dir(format!("/proc/{pid}/task")).ok()?.flatten();
    let named = |it: &std::fs::DirEntry| {
        std::fs::read_to_string(it.path().join("comm")).is_ok_and(|it| it == "webrtc\n")
    };
    cpu_ms(format!("{pid}/task/{}", threads.find(named)?.file_name().to_string_lossy()))
}
