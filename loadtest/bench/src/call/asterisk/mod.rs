//! Compares the processor time of a queued call in `trunkline dev` with that in Asterisk's `app_queue`.
//!
//! At each rate the two take turns, each in a new process. Both get the same callers from sipp and the same phones, which answer at
//! once and hang up after a second. Neither side sends audio. Trunkline also stores each call, reports it and prices it.

mod queue;
mod server;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::Serialize;
use serde_json::json;
use trunkline_rig::sipp::{Message, Sipp};
use trunkline_rig::{Bar, BenchVerdict, Failure, Ports, clear, cpu_ms, unix_ms};

use super::hops::{Spread, spread};
use super::phones::PhoneTiming;
use super::{Case, PAUSE, Stage, cast, say};
use crate::Paths;

/// Trunkline's processor time for a call, relative to Asterisk's.
const RATIO_MAX: f64 = 0.5;
/// From this many calls a second on, a call may cost Trunkline at most [`PEAK_CPU_MS_MAX`].
const PEAK_RATE: usize = 500;
const PEAK_CPU_MS_MAX: f64 = 4.0;
const TIMING: PhoneTiming = PhoneTiming { rings_us: 0, talks_us: 1_000_000 };
const IDLE_FOR: Duration = Duration::from_secs(5);
const WARM_UP: Case = Case::new(20, 100, 1, None);

#[derive(Debug, clap::Args)]
pub struct Options {
    /// The directory of the unpacked Asterisk.
    #[arg(long, required_unless_present = "alone")]
    root: Option<PathBuf>,
    /// Measures only Trunkline, for rates that overload Asterisk.
    #[arg(long)]
    alone: bool,
    /// New calls a second.
    #[arg(long, value_delimiter = ',', default_value = "20,50,100", value_parser = clap::value_parser!(u16).range(1..=1_000))]
    rates: Vec<u16>,
    /// How long calls arrive at each rate.
    #[arg(long, default_value_t = 12, value_parser = clap::value_parser!(u16).range(1..=600))]
    seconds: u16,
    /// The agents of the queue.
    #[arg(long, default_value_t = 300, value_parser = clap::value_parser!(u16).range(1..=2_000))]
    agents: u16,
}

/// The figures of one product at one rate.
#[derive(Debug, Serialize)]
struct CallCost {
    calls: usize,
    /// Calls in which the caller did not speak with an agent until the agent hung up.
    failed: usize,
    /// Divided by the calls that did not fail.
    cpu_ms_per_call: f64,
    /// From the caller's INVITE to its 200.
    answer: Spread,
    /// From the caller's INVITE until the agent's BYE reaches the caller, less the talk time.
    overhead: Spread,
}

/// The context switches of Trunkline's process.
#[derive(Debug, Serialize)]
struct WakeUps {
    /// With those that it would also have without calls.
    per_call: f64,
    idle_per_s: f64,
    idle_cpu_ms_per_s: f64,
}

pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    clear(&paths.dir)?;
    let agent_count = usize::from(options.agents);
    for rate in options.rates.iter().copied().map(usize::from) {
        let case = Case::new(rate, rate * usize::from(options.seconds), 1, None);
        let dir = |product: &str| paths.dir.join(format!("{product}-{rate}"));
        let peer = match options.root.as_ref().filter(|_| !options.alone) {
            Some(root) => Some(asterisk(root, &dir("asterisk"), case, agent_count).await?),
            None => None,
        };
        let own_paths = Paths { dir: dir("trunkline"), program: paths.program.clone() };
        let (wake_ups, ours) = trunkline(&own_paths, case, agent_count).await?;
        let mut figures = json!({ "agents": agent_count, "trunkline": ours, "wake_ups": wake_ups });
        let mut bars = vec![Bar::at_most("trunkline.failed", ours.failed, 0)];
        bars.extend(
            (rate >= PEAK_RATE)
                .then(|| Bar::at_most("trunkline.cpu_ms_per_call", ours.cpu_ms_per_call, PEAK_CPU_MS_MAX)),
        );
        if let Some((version, theirs)) = peer {
            let ratio = ours.cpu_ms_per_call / theirs.cpu_ms_per_call;
            let ratio = (ratio * 1_000.0).ceil() / 1_000.0;
            // An Asterisk that fails calls spends more on each of the others, which would flatter the ratio.
            bars.push(Bar::at_most("asterisk.failed", theirs.failed, theirs.calls / 100));
            bars.push(Bar::at_most("ratio", ratio, RATIO_MAX));
            (figures["asterisk"], figures["asterisk_version"], figures["ratio"]) =
                (json!(theirs), json!(version), json!(ratio));
        }
        verdict.report(&format!("calls_per_s={rate}"), figures, bars);
    }
    Ok(())
}

/// Also returns its version.
async fn asterisk(
    root: &Path,
    dir: &Path,
    case: Case,
    agent_count: usize,
) -> Result<(String, CallCost), Failure> {
    std::fs::create_dir_all(dir)?;
    let mut stage = Stage::new(dir.canonicalize()?, vec![cast::DIALLED.to_owned()], TIMING)?;
    let mut server = queue::start(root, &stage.dir, stage.phones.local, agent_count).await?;
    stage.servers.push(server.sip.clone());
    say(&format!("{} calls at {}/s to Asterisk", case.call_count, case.calls_per_s));
    let cost = measure(stage, case, || cpu_ms(server.child.id()?)).await?;
    server.child.kill().await?;
    Ok((server.output(&["-V"]).await.trim().to_owned(), cost))
}

async fn trunkline(paths: &Paths, case: Case, agent_count: usize) -> Result<(WakeUps, CallCost), Failure> {
    let ports = Ports::take()?;
    let agent_state = format!("127.0.0.1:{}", ports.port(0));
    let cluster = paths.start_one_process(vec![format!("listen.agent_state={agent_state}")]).await?;
    let mut stage = Stage::new(paths.dir.canonicalize()?, vec![cast::DIALLED.to_owned()], TIMING)?;
    stage.staff(&cluster, &[agent_state], &cast::document(agent_count, None), agent_count).await?;
    say(&format!("{} calls at {}/s to Trunkline", case.call_count, case.calls_per_s));
    let process = &cluster.processes[0];
    let used = async || {
        let used = process.metric("process_context_switches_total").await.zip(process.cpu_ms());
        used.ok_or_else(|| Failure::new("the process reports no context switches"))
    };
    let began = used().await?;
    let cost = measure(stage, case, || process.cpu_ms()).await?;
    let called = used().await?;
    tokio::time::sleep(IDLE_FOR).await;
    let (ended, idle_s) = (used().await?, IDLE_FOR.as_secs_f64());
    cluster.down().await?;
    let wake_ups = WakeUps {
        per_call: ((called.0 - began.0) / (WARM_UP.call_count + case.call_count) as f64).round(),
        idle_per_s: ((ended.0 - called.0) / idle_s).round(),
        idle_cpu_ms_per_s: ended.1.saturating_sub(called.1) as f64 / idle_s,
    };
    Ok((wake_ups, cost))
}

async fn measure(stage: Stage, case: Case, cpu_ms: impl Fn() -> Option<u64>) -> Result<CallCost, Failure> {
    let cpu_ms =
        || cpu_ms().ok_or_else(|| Failure::new(format!("the server in {} has ended", stage.dir.display())));
    stage.place(WARM_UP, "warm-up-").await?;
    tokio::time::sleep(PAUSE).await;
    let (began_us, before_ms) = (unix_ms() * 1_000, cpu_ms()?);
    let callers = stage.place(case, "measured-").await?;
    // Work that follows a call belongs to its cost.
    tokio::time::sleep(PAUSE).await;
    let used_ms = cpu_ms()?.saturating_sub(before_ms);
    let served_count = stage.phones.close()?.iter().filter(|it| it.acked_at > began_us).count();
    let messages: Vec<Message> = callers.iter().flat_map(Sipp::timeline).collect();
    Ok(CallCost::new(case.call_count, &messages, served_count, used_ms))
}

impl CallCost {
    /// `messages` are those of the callers. The phones took `served_count` calls.
    fn new(calls: usize, messages: &[Message], served_count: usize, cpu_ms: u64) -> Self {
        let mut times = BTreeMap::<&str, [Option<i64>; 3]>::new();
        for message in messages {
            let step = match (message.sent, message.method.as_str(), message.status) {
                (true, "INVITE", None) => 0,
                (false, "INVITE", Some(200)) => 1,
                (false, "BYE", None) => 2,
                _ => continue,
            };
            // A retransmission does not count.
            times.entry(&message.call_id).or_default()[step].get_or_insert(message.at_us);
        }
        let whole: Vec<[i64; 3]> = times
            .into_values()
            .filter_map(|[invited, answered, ended]| Some([invited?, answered?, ended?]))
            .collect();
        let completed = whole.len().min(served_count);
        Self {
            calls,
            failed: calls.saturating_sub(completed),
            cpu_ms_per_call: (cpu_ms as f64 * 100.0 / completed as f64).round() / 100.0,
            answer: spread(whole.iter().map(|[invited, answered, _]| answered - invited)),
            overhead: spread(whole.iter().map(|[invited, _, ended]| ended - invited - TIMING.talks_us)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_call_fails_unless_it_is_answered_served_and_ended_by_the_agent() {
        let messages = [
            ("good", 0, true, "INVITE", None),
            ("good", 500, true, "INVITE", None),
            ("good", 700, false, "INVITE", Some(200)),
            ("good", 1_000_900, false, "BYE", None),
            ("refused", 0, true, "INVITE", None),
            ("refused", 1, false, "INVITE", Some(503)),
            ("gave up", 0, true, "INVITE", None),
            ("gave up", 1, false, "INVITE", Some(200)),
            ("gave up", 2, true, "BYE", None),
            ("gave up", 3, false, "BYE", Some(200)),
        ]
        .map(|(call_id, at_us, sent, method, status)| Message {
            at_us,
            sent,
            call_id: call_id.to_owned(),
            method: method.to_owned(),
            status,
        });
        let cost = CallCost::new(3, &messages, 3, 30);
        assert_eq!(
            (cost.failed, cost.cpu_ms_per_call, cost.answer.mean_us, cost.overhead.mean_us),
            (2, 30.0, 700, 900)
        );
        assert_eq!(CallCost::new(3, &messages, 0, 30).failed, 3, "the server hung up without an agent");
    }
}
