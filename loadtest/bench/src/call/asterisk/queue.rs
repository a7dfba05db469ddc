//! One queue of `app_queue`. It behaves like Trunkline's in this bench: agents in turn, 15 s to answer, no wrap-up.

use std::fmt::Write as _;
use std::net::SocketAddr;
use std::path::Path;

use trunkline_rig::Failure;

use super::server::Asterisk;
use crate::call::cast::{DIALLED, MUSIC};

/// Starts an Asterisk with the queue, and waits until its agents are ready. They answer at `phones`.
pub(super) async fn start(
    root: &Path,
    dir: &Path,
    phones: SocketAddr,
    agent_count: usize,
) -> Result<Asterisk, Failure> {
    let mut pjsip = String::new();
    let mut queue = "[general]\npersistentmembers=no\n\
        [bench]\nstrategy=rrmemory\nautofill=yes\nringinuse=no\ntimeout=15\nretry=1\nwrapuptime=0\n"
        .to_owned();
    // Writing to a String cannot fail.
    for agent in 1..=agent_count {
        let _ = writeln!(
            pjsip,
            "[{agent}](party)\naors={agent}\n[{agent}]\ntype=aor\ncontact=sip:{agent}@{phones}"
        );
        let _ = writeln!(queue, "member=PJSIP/{agent}");
    }
    let added = [
        ("pjsip", pjsip),
        ("queues", queue),
        // Without `i`, Answer would wait for audio, and the callers send none.
        ("extensions", format!("exten={DIALLED},1,Answer(,i)\nsame=n,Queue(bench)\nsame=n,Hangup()\n")),
        ("musiconhold", format!("[default]\nmode=playlist\nentry=/usr/share/asterisk/moh/{MUSIC}\n")),
    ];
    let mut server = Asterisk::start(root, dir, &added).await?;
    server.wait_for(&["pjsip show endpoints"], "Not in use", agent_count).await?;
    // The queue is loaded last: while it loads, it can miss that an agent's phone becomes available.
    server.wait_for(&["module load app_queue.so", "queue show bench"], "Not in use", agent_count).await?;
    Ok(server)
}
