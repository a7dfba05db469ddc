//! Gives the program its own network and mounts. It starts itself again in new namespaces, where each voter has a
//! network namespace and an address on one bridge. Nothing is visible outside, and the kernel removes it all when the
//! program ends.

use std::os::unix::process::CommandExt;
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering};

use trunkline_rig::{Failure, Place};

/// Set in the process that runs inside the namespaces.
const WITHIN: &str = "TRUNKLINE_WITHIN_NAMESPACES";
/// Tells the voters that their clients, on the other side of the bridge, have no key: no directory runs here.
const KEYLESS: &str = "TRUNKLINE_PROCESS__KEYLESS_NETWORKS";

/// Restarts the program in its own namespaces, unless it already runs there.
///
/// # Errors
/// When this machine does not permit it.
pub fn enter() -> Result<(), Failure> {
    if std::env::var_os(WITHIN).is_some() {
        return run(&["ip", "link", "set", "lo", "up"]);
    }
    let own = rustix::process::getuid().is_root();
    let flags = if own { "-mn" } else { "-rmn" };
    let mut again = Command::new("unshare");
    again
        .arg(flags)
        .arg(std::env::current_exe()?)
        .args(std::env::args_os().skip(1))
        .env(WITHIN, "1")
        .env(KEYLESS, "10.99.0.0/24");
    let error = again.exec();
    Err(Failure::new(format!(
        "could not run unshare (util-linux) for networks and disks of our own: {error}"
    )))
}

/// Creates a bridge and one namespace per voter; returns where each voter runs.
pub fn open(count: usize) -> Result<Vec<Place>, Failure> {
    static OPENED: AtomicUsize = AtomicUsize::new(0);
    match OPENED.swap(count, Ordering::Relaxed) {
        // Namespace names are files; keep ours apart from those of other programs.
        0 => {
            run(&["mount", "-t", "tmpfs", "tmpfs", "/run"])?;
            std::fs::create_dir_all("/run/netns")?;
        }
        // The previous round's namespaces; their links are deleted with them.
        before => {
            (0..before).try_for_each(|place| run(&["ip", "netns", "del", &name(place)]))?;
            run(&["ip", "link", "del", "bridge"])?;
        }
    }
    run(&["ip", "link", "add", "bridge", "type", "bridge"])?;
    run(&["ip", "addr", "add", "10.99.0.254/24", "dev", "bridge"])?;
    run(&["ip", "link", "set", "bridge", "up"])?;
    let mut places = Vec::new();
    for place in 0..count {
        let (name, port, host) = (name(place), format!("port-{place}"), host(place));
        run(&["ip", "netns", "add", &name])?;
        run(&["ip", "link", "add", &port, "type", "veth", "peer", "name", "eth0", "netns", &name])?;
        run(&["ip", "link", "set", &port, "master", "bridge", "up"])?;
        run(&["ip", "-n", &name, "addr", "add", &format!("{host}/24"), "dev", "eth0"])?;
        run(&["ip", "-n", &name, "link", "set", "eth0", "up"])?;
        run(&["ip", "-n", &name, "link", "set", "lo", "up"])?;
        let wrap = ["ip", "netns", "exec", &name].map(ToOwned::to_owned).to_vec();
        places.push(Place { host, wrap, ..Place::default() });
    }
    Ok(places)
}

fn name(place: usize) -> String {
    format!("voter-{}", place + 1)
}

fn host(place: usize) -> String {
    format!("10.99.0.{}", place + 1)
}

/// One blocked direction between two voters, identified by position.
#[derive(Debug, Clone, Copy)]
pub struct Cut {
    pub from: usize,
    pub to: usize,
}

impl Cut {
    /// From now on.
    pub fn begin(self) -> Result<(), Failure> {
        self.route("add")
    }

    /// No longer.
    ///
    /// # Errors
    /// When there was no such route.
    pub fn end(self) -> Result<(), Failure> {
        self.route("del")
    }

    fn route(self, action: &str) -> Result<(), Failure> {
        let to = format!("{}/32", host(self.to));
        run(&["ip", "-n", &name(self.from), "route", action, "blackhole", &to])
    }
}

/// Drops all packets from and to these ports.
pub fn drop_packets(ports: &[u16]) -> Result<(), Failure> {
    let ports: Vec<_> = ports.iter().map(ToString::to_string).collect();
    let ports = ports.join(", ");
    let rules = [
        "add table inet vanished".to_owned(),
        "add chain inet vanished arriving { type filter hook input priority 0 ; }".to_owned(),
        format!("add rule inet vanished arriving tcp dport {{ {ports} }} drop"),
        format!("add rule inet vanished arriving tcp sport {{ {ports} }} drop"),
    ];
    run(&["nft", &rules.join(" ; ")])
}

/// No longer.
///
/// # Errors
/// When there was no filter.
pub fn pass_packets() -> Result<(), Failure> {
    run(&["nft", "delete table inet vanished"])
}

pub fn run(words: &[&str]) -> Result<(), Failure> {
    let failed = |said: String| Failure::new(format!("`{}` failed: {said}", words.join(" ")));
    let (program, arguments) = words.split_first().ok_or_else(|| Failure::new("no command"))?;
    let output = Command::new(program).args(arguments).output().map_err(|error| failed(error.to_string()))?;
    if output.status.success() {
        return Ok(());
    }
    Err(failed(String::from_utf8_lossy(&output.stderr).trim().to_owned()))
}
