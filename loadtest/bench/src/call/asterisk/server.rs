//! An Asterisk on loopback. It stores no CDRs. The tests of interpreter lines in `services/trunkline` include this file.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Stdio;

use tokio::process::{Child, Command};
use trunkline_rig::{Failure, Ports, until};

/// What a SIP call needs. Without an authenticator, Asterisk would log a warning for each request.
const MODULES: &str = "pbx_config res_sorcery_astdb res_sorcery_config res_sorcery_memory res_timing_timerfd res_rtp_asterisk \
    res_musiconhold res_pjproject res_pjsip res_pjsip_session res_pjsip_pubsub res_pjsip_sdp_rtp res_pjsip_caller_id \
    res_pjsip_authenticator_digest res_pjsip_endpoint_identifier_ip chan_pjsip codec_ulaw format_wav \
    bridge_simple bridge_native_rtp";

/// Ends when it is dropped.
pub(super) struct Asterisk {
    pub sip: String,
    pub child: Child,
    root: PathBuf,
    dir: PathBuf,
    _ports: Ports,
}

impl Asterisk {
    /// `root` is the unpacked package with its launcher `run`, as scripts/needs.sh makes it. Each text of `added` is appended to the
    /// configuration file of its name. Calls begin in the context `calls`, and `party` is the template of endpoints.
    pub async fn start(root: &Path, dir: &Path, added: &[(&str, String)]) -> Result<Self, Failure> {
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
        let mut files = BTreeMap::from(configuration(&root, dir, &sip));
        for (name, text) in added {
            files.entry(*name).or_default().push_str(text);
        }
        for (name, text) in files {
            fs::write(dir.join(format!("{name}.conf")), text)?;
        }
        let output = File::create(dir.join("asterisk.log"))?;
        let child = command(&root, dir, &["-f"]).stdout(output.try_clone()?).stderr(output).spawn()?;
        let mut server = Self { sip, child, root, dir: dir.to_owned(), _ports: ports };
        server.wait_for(&["core waitfullybooted"], "fully booted", 1).await?;
        Ok(server)
    }

    /// What the program prints when it is run with these arguments; empty if it cannot run.
    pub async fn output(&self, args: &[&str]) -> String {
        let output = command(&self.root, &self.dir, args).output().await;
        output.map(|it| String::from_utf8_lossy(&it.stdout).into_owned()).unwrap_or_default()
    }

    /// Repeats CLI commands until the answer to the last one has `words` `count` times.
    pub async fn wait_for(&mut self, lines: &[&str], words: &str, count: usize) -> Result<(), Failure> {
        let log = self.dir.join("asterisk.log").display().to_string();
        until("the start of Asterisk", async || {
            if let Ok(Some(status)) = self.child.try_wait() {
                return Ok(Err(Failure::new(format!("Asterisk ended with {status}; see {log}"))));
            }
            let mut answer = String::new();
            for line in lines {
                answer = self.output(&["-rx", line]).await;
            }
            match answer.matches(words).count() {
                found if found == count => Ok(Ok(())),
                found => Err(format!("{lines:?} shows `{words}` {found} times, not {count}; see {log}")),
            }
        })
        .await?
    }
}

fn command(root: &Path, dir: &Path, args: &[&str]) -> Command {
    let mut command = Command::new(root.join("run"));
    command.arg("-C").arg(dir.join("asterisk.conf")).args(args).stdin(Stdio::null()).kill_on_drop(true);
    command
}

/// The configuration files by name.
fn configuration<'a>(root: &Path, dir: &Path, sip: &str) -> [(&'a str, String); 7] {
    let (root, dir, arch) = (root.display(), dir.display(), std::env::consts::ARCH);
    let mut directories = format!(
        "[directories]\nastmoddir={root}/usr/lib/{arch}-linux-gnu/asterisk/modules\nastdatadir={root}/usr/share/asterisk\n"
    );
    // Writing to a String cannot fail.
    for kind in ["etc", "varlib", "db", "key", "spool", "run", "log", "cache"] {
        let _ = writeln!(directories, "ast{kind}dir={dir}");
    }
    let modules: String = MODULES.split(' ').map(|it| format!("require={it}.so\n")).collect();
    let pjsip = format!(
        "[system]\ntype=system\nthreadpool_max_size=50\n\
         [loopback]\ntype=transport\nprotocol=udp\nbind={sip}\n\
         [party](!)\ntype=endpoint\ntransport=loopback\ncontext=calls\nallow=!all,ulaw\ndirect_media=no\n\
         media_address=127.0.0.1\nbind_rtp_to_media_address=yes\n\
         [carrier](party)\n\
         [carrier]\ntype=identify\nendpoint=carrier\nmatch=127.0.0.1\n"
    );
    [
        ("asterisk", directories),
        ("modules", format!("[modules]\nautoload=no\n{modules}")),
        ("pjsip", pjsip),
        ("extensions", "[calls]\n".to_owned()),
        ("rtp", "[general]\nrtpstart=24000\nrtpend=32000\nstrictrtp=no\nicesupport=no\n".to_owned()),
        ("cdr", "[general]\nenable=no\n".to_owned()),
        ("logger", "[logfiles]\nconsole=warning,error\n".to_owned()),
    ]
}
