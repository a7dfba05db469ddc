//! Callers and phones, played by the third-party program sipp.

mod cast;
mod messages;

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process};

pub use self::cast::{Caller, Phone};
pub use self::messages::{Message, callers, timeline};
use crate::{Failure, Ports};

/// A running sipp with its own directory of logs. It is ended when this is dropped.
#[derive(Debug)]
pub struct Sipp {
    pub dir: PathBuf,
    /// Where it listens for SIP.
    pub port: u16,
    child: Child,
    _ports: Ports,
}

#[derive(Debug)]
pub struct Start<'a> {
    pub scenario: &'a str,
    pub dir: &'a Path,
    pub args: Vec<String>,
    /// Where it calls; empty when it only listens.
    pub server: &'a str,
    /// The index of its site in [`SITES`](crate::SITES), if any.
    pub site: Option<usize>,
}

impl Sipp {
    /// Starts one.
    ///
    /// # Errors
    /// When its directory cannot be made or sipp is not installed.
    pub fn start(start: Start<'_>) -> Result<Self, Failure> {
        let Start { scenario, dir, args, server, site } = start;
        std::fs::create_dir_all(dir)?;
        std::fs::write(dir.join("scenario.xml"), scenario)?;
        // Ports for SIP, for sipp's control socket, and from the fourth on for the two media streams that it always opens.
        let ports = Ports::take()?;
        let [port, control, media] = [0, 1, 3].map(|nth| ports.port(nth).to_string());
        let output = std::fs::File::create(dir.join("output.txt"))?;
        let mut words =
            site.map(crate::site::enter).unwrap_or_default().into_iter().chain(["sipp".to_owned()]);
        let mut command = Command::new(words.next().unwrap_or_default());
        command.args(words);
        command.args(["-sf", "scenario.xml", "-i", "127.0.0.1", "-mi", "127.0.0.1", "-nostdin", "-aa"]);
        command.args(["-p", &port, "-ci", "127.0.0.1", "-cp", &control, "-mp", &media, "-timer_resol", "1"]);
        command.args(["-trace_err", "-error_file", "errors.txt"]);
        command.args(["-trace_msg", "-message_file", "messages.txt"]);
        command.args(["-trace_shortmsg", "-shortmessage_file", "timeline.txt"]);
        command.args(args).args(Some(server).filter(|server| !server.is_empty()));
        command.current_dir(dir).env("TERM", "dumb").stdin(Stdio::null());
        command.stdout(output.try_clone()?).stderr(output);
        let child = command
            .spawn()
            .map_err(|error| Failure::new(format!("could not start sipp (package sip-tester): {error}")))?;
        Ok(Self { dir: dir.to_owned(), port: ports.port(0), child, _ports: ports })
    }

    pub fn pid(&self) -> Option<i32> {
        i32::try_from(self.child.id()).ok()
    }

    /// Lets its timers be up to 10 ms late, if the kernel allows (`CAP_SYS_NICE`). sipp wakes every millisecond, and forty of them
    /// cause half of a chaos round's context switches. Messages still wake it at once.
    pub fn coarsen_timers(&self) {
        drop(std::fs::write(format!("/proc/{}/timerslack_ns", self.child.id()), "10000000"));
    }

    /// Its exit code once it has ended, -1 after a signal; `None` while it runs.
    pub fn exit_code(&mut self) -> Option<i32> {
        let status = self.child.try_wait().ok()??;
        Some(status.code().unwrap_or(-1))
    }

    /// Waits for it to exit and returns its exit code; on timeout, kills it and returns -2.
    pub async fn ended(&mut self, within: Duration) -> i32 {
        let code = tokio::time::timeout(within, async {
            loop {
                match self.exit_code() {
                    Some(code) => return code,
                    None => tokio::time::sleep(Duration::from_millis(20)).await,
                }
            }
        });
        match code.await {
            Ok(code) => code,
            Err(_) => {
                let _ = self.child.kill();
                -2
            }
        }
    }

    /// Lets a phone finish its calls and end; gives its exit code.
    pub async fn finish(&mut self) -> Result<i32, Failure> {
        if self.exit_code().is_none() {
            self.signal(Signal::USR1)?;
        }
        Ok(self.ended(crate::PATIENCE).await)
    }

    /// Makes a [`Caller`] hang up, once it has been answered.
    ///
    /// # Errors
    /// When it is not answered in time.
    pub async fn hang_up(&self) -> Result<(), Failure> {
        let request = crate::until("the caller's ACK", async || {
            let messages = self.messages();
            let (_, ack) = messages.split_once("\nACK ").ok_or("it has sent none")?;
            let call_id = ack.lines().find(|line| line.starts_with("Call-ID:")).ok_or("it is not whole")?;
            Ok::<_, &str>(format!(
                "HANGUP sip:caller SIP/2.0\r\nTo: <sip:caller>\r\n{call_id}\r\nCSeq: 1 HANGUP\r\n\r\n"
            ))
        })
        .await?;
        std::net::UdpSocket::bind("127.0.0.1:0")?.send_to(request.as_bytes(), ("127.0.0.1", self.port))?;
        Ok(())
    }

    /// Every message that it sent or got so far, whole.
    pub fn messages(&self) -> String {
        self.read("messages.txt")
    }

    /// When it sent or got each message so far.
    pub fn timeline(&self) -> Vec<Message> {
        timeline(&self.read("timeline.txt"))
    }

    pub fn last_words(&self) -> String {
        let output = self.read("output.txt");
        let last = output.lines().rfind(|line| !line.trim().is_empty()).unwrap_or_default();
        format!("{}{last}", self.read("errors.txt"))
    }

    fn read(&self, file: &str) -> String {
        let bytes = std::fs::read(self.dir.join(file)).unwrap_or_default();
        String::from_utf8_lossy(&bytes).into_owned()
    }

    fn signal(&self, signal: Signal) -> Result<(), Failure> {
        kill_process(Pid::from_child(&self.child), signal)
            .map_err(|error| Failure::new(format!("could not signal sipp: {error}")))
    }
}

impl Drop for Sipp {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
