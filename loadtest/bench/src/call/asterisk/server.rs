//! An Asterisk on loopback with one queue of `app_queue`. It stores no CDRs.

use std::fmt::Write as _;
use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::Path;
use std::process::Stdio;

use tokio::process::{Child, Command};
use trunkline_rig::{Failure, Ports, until};

use crate::call::cast::{DIALLED, MUSIC};

/// What a queued call needs. Without an authenticator, Asterisk would log a warning for each request.
const MODULES: &str = "pbx_config res_sorcery_astdb res_sorcery_config res_sorcery_memory res_timing_timerfd res_rtp_asterisk \
    res_musiconhold res_pjproject res_pjsip res_pjsip_session res_pjsip_pubsub res_pjsip_sdp_rtp res_pjsip_caller_id \
    res_pjsip_authenticator_digest res_pjsip_endpoint_identifier_ip chan_pjsip codec_ulaw format_wav \
    bridge_simple bridge_native_rtp";

/// Ends when it is dropped.
pub(super) struct Asterisk {
    pub sip: String,
    pub version: String,
    pub child: Child,
    _ports: Ports,
}

impl Asterisk {
    /// `root` is the unpacked package with its launcher `run`, as scripts/bench.sh makes it. The agents answer at `phones`.
    pub async fn start(
        root: &Path,
        dir: &Path,
        phones: SocketAddr,
        agent_count: usize,
    ) -> Result<Self, Failure> {
        let root = root
            .canonicalize()
            .map_err(|error| Failure::new(format!("no Asterisk in {}: {error}", root.display())))?;
        // No setting confines the sockets of its DNS resolver to loopback. The first line of the routing table is a heading.
        if fs::read_to_string("/proc/net/route")?.lines().count() > 1 {
            return Err(Failure::new(
                "Asterisk needs a network namespace with only loopback; ./dev bench asterisk makes one",
            ));
        }
        let ports = Ports::take()?;
        let sip = format!("127.0.0.1:{}", ports.port(0));
        for (name, text) in configuration(&root, dir, &sip, phones, agent_count) {
            fs::write(dir.join(format!("{name}.conf")), text)?;
        }
        let command = |args: &[&str]| {
            let mut command = Command::new(root.join("run"));
            command
                .arg("-C")
                .arg(dir.join("asterisk.conf"))
                .args(args)
                .stdin(Stdio::null())
                .kill_on_drop(true);
            command
        };
        let version = String::from_utf8_lossy(&command(&["-V"]).output().await?.stdout).trim().to_owned();
        let log = dir.join("asterisk.log");
        let output = File::create(&log)?;
        let mut child = command(&["-f"]).stdout(output.try_clone()?).stderr(output).spawn()?;
        let ask = async |line: &str| {
            let answer = command(&["-rx", line]).output().await;
            answer.map(|it| String::from_utf8_lossy(&it.stdout).into_owned()).unwrap_or_default()
        };
        // The queue is loaded last: while it loads, it can miss that an agent's phone becomes available.
        for (first, list) in [
            ("core waitfullybooted", "pjsip show endpoints"),
            ("module load app_queue.so", "queue show bench"),
        ] {
            until("the start of Asterisk", async || {
                if let Ok(Some(status)) = child.try_wait() {
                    return Ok(Err(Failure::new(format!(
                        "Asterisk ended with {status}; see {}",
                        log.display()
                    ))));
                }
                ask(first).await;
                match ask(list).await.matches("Not in use").count() {
                    count if count == agent_count => Ok(Ok(())),
                    count => Err(format!("`{list}` has {count} ready agents; see {}", log.display())),
                }
            })
            .await??;
        }
        Ok(Self { sip, version, child, _ports: ports })
    }
}

/// The configuration files by name. The queue behaves like Trunkline's in this bench: agents in turn, 15 s to answer, no wrap-up.
fn configuration(
    root: &Path,
    dir: &Path,
    sip: &str,
    phones: SocketAddr,
    agent_count: usize,
) -> [(&'static str, String); 9] {
    let (root, dir, arch) = (root.display(), dir.display(), std::env::consts::ARCH);
    let mut directories = format!(
        "[directories]\nastmoddir={root}/usr/lib/{arch}-linux-gnu/asterisk/modules\nastdatadir={root}/usr/share/asterisk\n"
    );
    // Writing to a String cannot fail.
    for kind in ["etc", "varlib", "db", "key", "spool", "run", "log", "cache"] {
        let _ = writeln!(directories, "ast{kind}dir={dir}");
    }
    let modules: String = MODULES.split(' ').map(|it| format!("require={it}.so\n")).collect();
    let mut pjsip = format!(
        "[system]\ntype=system\nthreadpool_max_size=50\n\
         [loopback]\ntype=transport\nprotocol=udp\nbind={sip}\n\
         [party](!)\ntype=endpoint\ntransport=loopback\ncontext=bench\nallow=!all,ulaw\ndirect_media=no\n\
         media_address=127.0.0.1\nbind_rtp_to_media_address=yes\n\
         [carrier](party)\n\
         [carrier]\ntype=identify\nendpoint=carrier\nmatch=127.0.0.1\n"
    );
    let mut queue = "[general]\npersistentmembers=no\n\
        [bench]\nstrategy=rrmemory\nautofill=yes\nringinuse=no\ntimeout=15\nretry=1\nwrapuptime=0\n"
        .to_owned();
    for agent in 1..=agent_count {
        let _ = writeln!(
            pjsip,
            "[{agent}](party)\naors={agent}\n[{agent}]\ntype=aor\ncontact=sip:{agent}@{phones}"
        );
        let _ = writeln!(queue, "member=PJSIP/{agent}");
    }
    [
        ("asterisk", directories),
        ("modules", format!("[modules]\nautoload=no\n{modules}")),
        ("pjsip", pjsip),
        ("queues", queue),
        // Without `i`, Answer would wait for audio, and the callers send none.
        (
            "extensions",
            format!("[bench]\nexten={DIALLED},1,Answer(,i)\nsame=n,Queue(bench)\nsame=n,Hangup()\n"),
        ),
        ("musiconhold", format!("[default]\nmode=playlist\nentry=/usr/share/asterisk/moh/{MUSIC}\n")),
        ("rtp", "[general]\nrtpstart=24000\nrtpend=32000\nstrictrtp=no\nicesupport=no\n".to_owned()),
        ("cdr", "[general]\nenable=no\n".to_owned()),
        ("logger", "[logfiles]\nconsole=warning,error\n".to_owned()),
    ]
}
