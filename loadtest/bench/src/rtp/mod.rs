//! Measures what it costs to pass a packet of audio on: the media plane of Trunkline, and rtpengine in the same run. Both get the same
//! calls from the same phones. Each runs in a process of its own, whose processor time is divided by the packets that arrived.

mod phones;
pub mod plane;
mod rtpengine;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::Child;
use std::time::Duration;

use serde_json::json;
use trunkline_rig::{Bar, BenchVerdict, Failure};

use self::phones::Phones;

/// Each program is measured this often, one after the other.
const ROUNDS: usize = 2;

#[derive(Debug, clap::Args)]
pub struct Options {
    /// Calls that talk at the same time. Each side sends 50 packets a second.
    #[arg(long, default_value_t = 300)]
    calls: usize,
    /// How long each program is measured, in seconds.
    #[arg(long, default_value_t = 10)]
    seconds: u64,
    /// The program `rtpengine`. Without it, Trunkline is measured alone.
    #[arg(long)]
    rtpengine: Option<PathBuf>,
}

/// A program that passes packets on, with all calls connected.
struct Relay {
    child: Child,
    /// Where the caller and the agent of each call send their audio.
    calls: Vec<[SocketAddr; 2]>,
}

impl Drop for Relay {
    fn drop(&mut self) {
        // One that has ended cannot be ended again.
        drop(self.child.kill());
        drop(self.child.wait());
    }
}

/// Trunkline must need less than rtpengine in each round.
pub fn run(options: &Options, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let calls = options.calls;
    for round in 1..=ROUNDS {
        let ours = measure("trunkline", options, verdict, |phones| plane::start(phones, calls))?;
        if let Some(program) = &options.rtpengine {
            let theirs =
                measure("rtpengine", options, verdict, |phones| rtpengine::start(program, phones, calls))?;
            let bar = Bar::below("cpu_us_per_packet", ours, theirs);
            verdict.report(&format!("round={round}"), json!({ "ratio": ours / theirs }), [bar]);
        }
    }
    Ok(())
}

/// Lets all calls talk through one program. Gives its processor time for a packet, in µs.
fn measure(
    name: &str,
    options: &Options,
    verdict: &mut BenchVerdict,
    start: impl FnOnce(&Phones) -> Result<Relay, Failure>,
) -> Result<f64, Failure> {
    let phones = Phones::new()?;
    let relay = start(&phones)?;
    let talk = phones.talk(&relay.calls, relay.child.id(), Duration::from_secs(options.seconds))?;
    let per_packet = (talk.cpu_ms as f64 * 100_000.0 / talk.heard.max(1) as f64).round() / 100.0;
    let figures = json!({
        "calls": options.calls,
        "packets_per_second": talk.heard / options.seconds.max(1),
        "cpu_us_per_packet": per_packet,
        "lost_percent": (talk.lost_share() * 10_000.0).round() / 100.0,
    });
    verdict.report(name, figures, [Bar::at_most("sides that heard nothing", talk.silent, 0)]);
    Ok(per_packet)
}
