//! The media plane in a process of its own.

use std::io::{BufRead, BufReader, Read};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::process::{Command, Stdio};

use clap::Args;
use trunkline_media::plane::{MediaPlane, PlaneConfig, RemoteMedia};
use trunkline_media::wire::Codec;
use trunkline_rig::Failure;

use super::Relay;
use super::phones::Phones;

const HOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// The calls to connect.
#[derive(Debug, Args)]
pub struct Calls {
    /// How many there are.
    count: usize,
    /// The port of all callers.
    callers: u16,
    /// The port of all agents.
    agents: u16,
}

/// Starts this program again, as the process that is measured.
pub(super) fn start(phones: &Phones, count: usize) -> Result<Relay, Failure> {
    let [callers, agents] = phones.ports()?;
    let words = [count.to_string(), callers.to_string(), agents.to_string()];
    let mut child = Command::new(std::env::current_exe()?)
        .arg("plane")
        .args(words)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()?;
    let output = child.stdout.take();
    let mut relay = Relay { child, calls: Vec::new() };
    for line in output.into_iter().flat_map(|output| BufReader::new(output).lines()).take(count) {
        let line = line?;
        let sides = line.split_once(' ').and_then(|(caller, agent)| Some([at(caller)?, at(agent)?]));
        relay.calls.push(sides.ok_or_else(|| Failure::new(format!("the media plane said: {line}")))?);
    }
    if relay.calls.len() == count {
        Ok(relay)
    } else {
        Err(Failure::new(format!("the media plane connected {} of {count} calls", relay.calls.len())))
    }
}

fn at(port: &str) -> Option<SocketAddr> {
    Some(SocketAddr::new(HOST, port.parse().ok()?))
}

/// Connects calls and prints the two ports of each. Goes on until the standard input ends.
pub fn serve(calls: &Calls) -> Result<(), Failure> {
    // Nothing is played.
    let config = PlaneConfig { music: Vec::new(), ..PlaneConfig::default() };
    let (plane, _events) = MediaPlane::start(&config).map_err(Failure::new)?;
    let remote = |port| RemoteMedia::new(SocketAddr::new(HOST, port), Codec::Pcmu);
    for _ in 0..calls.count {
        let caller = plane.allocate(HOST).map_err(Failure::new)?;
        let agent = plane.allocate_beside(caller.handle, HOST).map_err(Failure::new)?;
        plane.set_remote(caller.handle, remote(calls.callers)).map_err(Failure::new)?;
        plane.set_remote(agent.handle, remote(calls.agents)).map_err(Failure::new)?;
        plane.bridge(caller.handle, agent.handle).map_err(Failure::new)?;
        println!("{} {}", caller.local.port(), agent.local.port());
    }
    std::io::stdin().lock().read_to_end(&mut Vec::new())?;
    Ok(())
}
