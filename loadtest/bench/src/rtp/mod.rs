//! Measures what it costs to pass a packet of audio on: the media plane of Trunkline, and rtpengine in the same run. Both get the same
//! calls from the same phones. Each runs in a process of its own, whose processor time is divided by the packets that arrived.

mod phones;
mod plane;
mod rtpengine;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Child, ExitCode};
use std::time::Duration;

use clap::{Parser, Subcommand};
use serde_json::json;
use trunkline_rig::{Failure, machine};

use phones::Phones;

/// Each program is measured this often, one after the other.
const ROUNDS: usize = 2;

/// The bench of packets.
#[derive(Debug, Parser)]
#[command(name = "trunkline-bench-rtp")]
struct Args {
    #[command(subcommand)]
    role: Option<Role>,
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

#[derive(Debug, Subcommand)]
enum Role {
    /// The process that is measured: connects calls, and prints the ports of each.
    Plane(plane::Calls),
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

fn main() -> ExitCode {
    let args = Args::parse();
    let done = match &args.role {
        Some(Role::Plane(calls)) => plane::serve(calls).map(|()| true),
        None => compare(&args),
    };
    match done {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("trunkline-bench-rtp: {error}");
            ExitCode::FAILURE
        }
    }
}

/// Prints a figure of each program in each round. Gives whether Trunkline needed less than rtpengine every time.
fn compare(args: &Args) -> Result<bool, Failure> {
    let mut less = true;
    for _ in 0..ROUNDS {
        let ours = measure("trunkline", args, |phones| plane::start(phones, args.calls))?;
        if let Some(program) = &args.rtpengine {
            let theirs = measure("rtpengine", args, |phones| rtpengine::start(program, phones, args.calls))?;
            less &= ours < theirs;
        }
    }
    Ok(less)
}

/// Lets all calls talk through one program. Gives its processor time for a packet, in µs.
fn measure(
    name: &str,
    args: &Args,
    start: impl FnOnce(&Phones) -> Result<Relay, Failure>,
) -> Result<f64, Failure> {
    let phones = Phones::new()?;
    let relay = start(&phones)?;
    let talk = phones.talk(&relay.calls, relay.child.id(), Duration::from_secs(args.seconds))?;
    let build = if cfg!(debug_assertions) { "debug" } else { "release" };
    let per_packet = talk.cpu_ms as f64 * 1_000.0 / talk.heard.max(1) as f64;
    let figures = json!({
        "calls": args.calls,
        "packets_per_second": talk.heard / args.seconds.max(1),
        "cpu_us_per_packet": (per_packet * 100.0).round() / 100.0,
        "lost_percent": (talk.lost_share() * 10_000.0).round() / 100.0,
    });
    println!(
        "{}",
        json!({"bench": "rtp", "case": name, "figures": figures, "build": build, "machine": machine(".".as_ref())})
    );
    if talk.silent > 0 {
        return Err(Failure::new(format!(
            "{name}: {} of {} sides heard nothing",
            talk.silent,
            2 * args.calls
        )));
    }
    Ok(per_packet)
}
