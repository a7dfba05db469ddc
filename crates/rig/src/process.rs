//! One process of a cluster: started, queried, signalled and stopped by its process id.

use std::ffi::OsStr;
use std::fmt;
use std::fs::{File, OpenOptions};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use rustix::process::{Pid, Signal, kill_process};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::http::{Rest, list, text};
use crate::{Failure, PATIENCE, Ports, site, within};

/// The service name of a process that runs all services.
const ALL: &str = "dev";

/// A process's start parameters and addresses. Clones refer to the same process.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Process {
    /// Its name within the cluster, as `routing-2`.
    pub name: String,
    /// The service it runs; `dev` when it runs all of them.
    pub service: String,
    pub data: PathBuf,
    /// The file of settings that it has in common with others; `trunkline.toml` of its data directory when absent.
    pub config: Option<PathBuf>,
    /// Its gRPC address; empty for the gateway and for an all-in-one process.
    pub grpc: String,
    /// Its REST address; empty except for the gateway.
    pub http: String,
    /// Its SIP address; empty except for media.
    pub sip: String,
    /// Metrics and health.
    pub ops: String,
    /// Settings of its own besides these addresses, as `section.key=value`.
    pub settings: Vec<String>,
    /// A command prefix, such as `ip netns exec NAME`. It must exec the program, not fork it.
    #[serde(default)]
    pub wrap: Vec<String>,
    /// The index of its site in [`SITES`](crate::SITES), if the cluster has sites.
    #[serde(default)]
    pub site: Option<usize>,
    /// Where its log, its output and its id are kept; its data directory when absent.
    #[serde(default)]
    pub home: Option<PathBuf>,
    /// The process, when this program started it.
    #[serde(skip)]
    child: Arc<Mutex<Option<Child>>>,
    /// Keeps its ports from others while it is down.
    #[serde(skip)]
    _ports: Option<Arc<Ports>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum State {
    Down,
    /// It runs and does not answer.
    Silent,
    /// It runs, and says why it does not serve: component and reason.
    NotReady {
        reasons: Vec<(String, String)>,
    },
    /// It serves.
    Ready {
        /// Its health remarks: component and remark.
        remarks: Vec<(String, String)>,
    },
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let said = |all: &[(String, String)]| {
            all.iter()
                .map(|(component, words)| format!("{component}: {words}"))
                .collect::<Vec<_>>()
                .join("; ")
        };
        match self {
            Self::Down => f.write_str("down"),
            Self::Silent => f.write_str("runs, does not answer"),
            Self::NotReady { reasons } => write!(f, "not ready: {}", said(reasons)),
            Self::Ready { remarks } if remarks.is_empty() => f.write_str("ready"),
            Self::Ready { remarks } => write!(f, "ready ({})", said(remarks)),
        }
    }
}

impl Process {
    /// A process that runs one service, or all of them when that is `dev`; on free ports of this address. It is not started.
    pub fn new(name: &str, service: &str, data: &Path, host: &str) -> Result<Self, Failure> {
        let ports = Ports::take()?;
        let address = |nth: u16, wanted: bool| match wanted {
            true => format!("{host}:{}", ports.port(nth)),
            false => String::new(),
        };
        Ok(Self {
            name: name.to_owned(),
            service: service.to_owned(),
            data: data.to_owned(),
            config: None,
            ops: address(0, true),
            grpc: address(1, !["gateway", ALL].contains(&service)),
            http: address(2, ["gateway", ALL].contains(&service)),
            sip: address(3, ["media", ALL].contains(&service)),
            settings: Vec::new(),
            wrap: Vec::new(),
            site: None,
            home: None,
            child: Arc::default(),
            _ports: Some(Arc::new(ports)),
        })
    }

    /// All services in one process.
    pub fn all_in_one(data: &Path) -> Result<Self, Failure> {
        Self::new("trunkline", ALL, data, "127.0.0.1")
    }

    pub fn runs(&self, service: &str) -> bool {
        self.service == service || self.service == ALL
    }

    /// Starts the process, appending to its existing log.
    pub fn start(&self, program: &Path) -> Result<(), Failure> {
        self.start_with(&[], program)
    }

    /// Starts it with additional settings, for this run only.
    pub fn start_with(&self, more: &[&str], program: &Path) -> Result<(), Failure> {
        std::fs::create_dir_all(self.home())?;
        let log = OpenOptions::new().create(true).append(true).open(self.log())?;
        let enter = self.site.map(site::enter).unwrap_or_default();
        let mut words = enter.iter().chain(&self.wrap).map(OsStr::new).chain([program.as_os_str()]);
        let mut command = Command::new(words.next().unwrap_or_default());
        command.args(words);
        match self.service.as_str() {
            ALL => command.arg(ALL),
            service => command.args(["serve", service]),
        };
        command.arg("--data").arg(&self.data);
        // The same settings as in the Helm chart and the systemd units.
        command.envs([
            ("MIMALLOC_PURGE_DELAY", "0"),
            ("MIMALLOC_PAGE_RECLAIM_ON_FREE", "-1"),
            ("MIMALLOC_GENERIC_COLLECT", "1000"),
        ]);
        if let Some(config) = &self.config {
            command.arg("--config").arg(config);
        }
        let listen = format!("listen.{}", self.service.replace('-', "_"));
        let addresses = [
            ("process.ops_listen", &self.ops),
            (listen.as_str(), &self.grpc),
            ("gateway.http_listen", &self.http),
            ("media.sip_listen", &self.sip),
        ];
        for (key, address) in addresses.into_iter().filter(|(_, address)| !address.is_empty()) {
            command.arg("--set").arg(format!("{key}={address}"));
        }
        for setting in self.settings.iter().map(String::as_str).chain(more.iter().copied()) {
            command.arg("--set").arg(setting);
        }
        command.stdin(Stdio::null()).stdout(File::create(self.home().join("out"))?).stderr(log);
        // Ctrl-C at the terminal signals the whole process group, but this process must be stopped in order.
        command.process_group(0);
        let child = command
            .spawn()
            .map_err(|error| Failure::new(format!("could not run {}: {error}", program.display())))?;
        std::fs::write(self.home().join("pid"), child.id().to_string())?;
        *self.child() = Some(child);
        Ok(())
    }

    fn home(&self) -> &Path {
        self.home.as_ref().unwrap_or(&self.data)
    }

    fn child(&self) -> MutexGuard<'_, Option<Child>> {
        self.child.lock()
    }

    pub fn pid(&self) -> Option<i32> {
        if let Some(child) = self.child().as_mut() {
            let runs = matches!(child.try_wait(), Ok(None));
            return runs.then(|| i32::try_from(child.id()).ok())?;
        }
        let pid: i32 = std::fs::read_to_string(self.home().join("pid")).ok()?.trim().parse().ok()?;
        runs_with(pid, &self.data.display().to_string()).then_some(pid)
    }

    /// How it ended, if this program started it: its exit code, -1 after a signal; `None` while it runs.
    pub fn exit_code(&self) -> Option<i32> {
        let status = self.child().as_mut()?.try_wait().ok()??;
        Some(status.code().unwrap_or(-1))
    }

    pub fn log(&self) -> PathBuf {
        self.home().join("trunkline.log")
    }

    pub fn addresses(&self) -> String {
        let all = [("http", &self.http), ("sip", &self.sip), ("grpc", &self.grpc), ("ops", &self.ops)];
        let all = all.into_iter().filter(|(_, address)| !address.is_empty());
        all.map(|(what, address)| format!("{what} {address}")).collect::<Vec<_>>().join(" ")
    }

    /// The line of JSON with its addresses that it prints when it serves; `None` before.
    pub fn announced(&self) -> Option<Value> {
        let said = std::fs::read_to_string(self.home().join("out")).ok()?;
        serde_json::from_str(said.lines().next()?).ok()
    }

    pub async fn state(&self) -> State {
        if self.pid().is_none() {
            return State::Down;
        }
        let Some(body) = self.told("/readyz").await else { return State::Silent };
        let Ok(body) = serde_json::from_str::<Value>(&body) else { return State::Silent };
        let said = |what: &str, word: &str| -> Vec<(String, String)> {
            let all = list(&body, what).iter();
            all.map(|it| (text(it, "component").to_owned(), text(it, word).to_owned())).collect()
        };
        match body["ready"].as_bool() {
            Some(true) => State::Ready { remarks: said("remarks", "remark") },
            _ => State::NotReady { reasons: said("reasons", "reason") },
        }
    }

    /// One number of its metrics, without labels.
    pub async fn metric(&self, name: &str) -> Option<f64> {
        let metrics = self.metrics().await;
        let line = metrics.lines().find(|line| line.split(' ').next() == Some(name))?;
        line.split(' ').nth(1)?.parse().ok()
    }

    /// How many cells it owns under leases of a kind, such as `billing`; 0 when it does not answer.
    pub async fn owned_cell_count(&self, kind: &str) -> usize {
        let count = self.metric(&format!("trunkline_host_cells_owned{{resource=\"{kind}\"}}")).await;
        count.unwrap_or(0.0) as usize
    }

    /// How many such cells it owns or stands by for.
    pub async fn followed_cell_count(&self, kind: &str) -> usize {
        let count = self.metric(&format!("trunkline_host_cells_followed{{resource=\"{kind}\"}}")).await;
        count.unwrap_or(0.0) as usize
    }

    /// All its metrics; nothing when it does not answer.
    pub async fn metrics(&self) -> String {
        self.told("/metrics").await.unwrap_or_default()
    }

    /// Fetches a path of its metrics and health endpoint. A suspended process accepts the request and never answers.
    async fn told(&self, path: &str) -> Option<String> {
        let rest = Rest::new(&self.ops, "");
        let answer = tokio::time::timeout(Duration::from_secs(2), rest.ask("GET", path, None)).await;
        answer.ok()?.ok().map(|(_, text)| text)
    }

    /// Waits until it is ready.
    ///
    /// # Errors
    /// When it ends, or is not ready in time; the message says why, and where its log is.
    pub async fn ready(&self) -> Result<(), Failure> {
        self.ready_within(PATIENCE).await
    }

    pub(crate) async fn ready_within(&self, limit: Duration) -> Result<(), Failure> {
        let what = format!("readiness of {}", self.name);
        let state = within(limit, &what, async || match self.state().await {
            // During start-up, all components registered so far may briefly be ready.
            State::Ready { .. } if self.announced().is_some() => Ok(true),
            State::Down => Ok(false),
            state => Err(format!("it is {state}; see {}", self.log().display())),
        });
        match state.await? {
            true => Ok(()),
            false => Err(self.ended()),
        }
    }

    /// The error for a process that does not run.
    pub(crate) fn ended(&self) -> Failure {
        let (name, log, words) = (&self.name, self.log(), self.last_words());
        let code = self.exit_code().map(|code| format!(" with exit code {code}")).unwrap_or_default();
        Failure::new(format!("{name} has ended{code}; the last line of {} is: {words}", log.display()))
    }

    pub fn last_words(&self) -> String {
        let log = std::fs::read(self.log()).unwrap_or_default();
        String::from_utf8_lossy(&log).lines().last().unwrap_or_default().to_owned()
    }

    /// Sends it a signal.
    ///
    /// # Errors
    /// When it does not run.
    pub fn signal(&self, signal: Signal) -> Result<(), Failure> {
        let pid = self.pid().and_then(Pid::from_raw).ok_or_else(|| self.ended())?;
        kill_process(pid, signal)
            .map_err(|error| Failure::new(format!("could not signal {}: {error}", self.name)))
    }

    /// kill -9, and waits until it is gone.
    ///
    /// # Errors
    /// When it does not run.
    pub async fn kill(&self) -> Result<(), Failure> {
        self.signal(Signal::KILL)?;
        self.gone().await;
        Ok(())
    }

    /// kill -9 if it runs; returns when it is gone.
    pub fn kill_now(&self) {
        if self.signal(Signal::KILL).is_ok() {
            while self.pid().is_some() {
                std::thread::sleep(Duration::from_millis(5));
            }
        }
    }

    pub async fn gone(&self) {
        while self.pid().is_some() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }

    /// Sends SIGTERM, and waits until the process has drained and exited. A process that had already exited must have exited
    /// successfully.
    ///
    /// # Errors
    /// When its exit code is known and not 0, or it does not exit in time and is killed.
    pub async fn stop(&self) -> Result<(), Failure> {
        if self.pid().is_some() {
            self.signal(Signal::TERM)?;
            if tokio::time::timeout(PATIENCE, self.gone()).await.is_err() {
                self.kill().await?;
                let seconds = PATIENCE.as_secs();
                return Err(Failure::new(format!("{} did not end within {seconds} s of SIGTERM", self.name)));
            }
        }
        match self.exit_code() {
            None | Some(0) => Ok(()),
            Some(_) => Err(self.ended()),
        }
    }

    /// CPU time it has used, user and system, in ms.
    pub fn cpu_ms(&self) -> Option<u64> {
        cpu_ms(self.pid()?)
    }

    /// Its peak resident memory, in KiB.
    pub fn memory_kib_max(&self) -> Option<u64> {
        memory_kib_max(self.pid()?)
    }

    /// Its current resident memory, in KiB.
    pub fn memory_kib(&self) -> Option<u64> {
        memory_kib("VmRSS:", self.pid()?)
    }
}

/// Whether the process runs and has `word` on its command line; process ids are reused.
pub(crate) fn runs_with(pid: i32, word: &str) -> bool {
    let Ok(words) = std::fs::read(format!("/proc/{pid}/cmdline")) else { return false };
    if words.split(|byte| *byte == 0).any(|it| it == word.as_bytes()) {
        return true;
    }
    stat(pid).is_some_and(|stat| is_starting_or_dying(&words, &stat))
}

/// Between fork and exec the command line is empty. A dying process loses it from the end, and its main thread ends before its last
/// thread releases files and ports.
fn is_starting_or_dying(words: &[u8], stat: &[String]) -> bool {
    let number = |field: usize| stat.get(field).and_then(|it| it.parse::<u64>().ok()).unwrap_or(0);
    let dies = number(6) & PF_EXITING != 0 && words.last() != Some(&0);
    let ended = matches!(stat.first().map(String::as_str), None | Some("Z" | "X"));
    number(6) & PF_KTHREAD == 0 && (words.is_empty() || dies) && (!ended || number(17) > 1)
}

/// The flag of an exiting thread (`include/linux/sched.h`).
const PF_EXITING: u64 = 4;
/// The flag of a kernel thread, whose command line is always empty.
const PF_KTHREAD: u64 = 0x0020_0000;

/// A size in KiB by its name in proc(5); `None` when the process does not run.
fn memory_kib(name: &str, pid: impl fmt::Display) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix(name))?;
    line.split_whitespace().next()?.parse().ok()
}

/// The peak resident memory of a process, in KiB; `None` when it does not run.
pub fn memory_kib_max(pid: impl fmt::Display) -> Option<u64> {
    memory_kib("VmHWM:", pid)
}

/// CPU time of the children that this process has waited for, and of theirs, in ms.
pub fn children_cpu_ms() -> Option<u64> {
    let ticks: Option<u64> = stat("self")?.get(13..15)?.iter().map(|it| it.parse::<u64>().ok()).sum();
    Some(ticks? * 10)
}

/// CPU time that a process has used, user and system, in ms; `None` when it does not run.
pub fn cpu_ms(pid: impl fmt::Display) -> Option<u64> {
    let fields = stat(pid)?;
    let ticks: u64 = fields.get(11)?.parse::<u64>().ok()? + fields.get(12)?.parse::<u64>().ok()?;
    Some(ticks * 10)
}

/// The fields of `/proc/PID/stat` from the third on, the first after the name in parentheses: state is at 0, flags at 6, utime
/// at 11, stime at 12, those of children at 13 and 14, all in ticks of 10 ms, num_threads at 17 (proc(5)). `None` if there is no such process.
fn stat(pid: impl fmt::Display) -> Option<Vec<String>> {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    Some(stat.rsplit_once(')')?.1.split_whitespace().map(ToOwned::to_owned).collect())
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader};
    use std::net::TcpListener;

    use super::*;

    const CHILD: &str = "TRUNKLINE_TEST_HELD_PORT";
    const CASE: &str = "process::tests::the_child_holds_a_port";

    /// Not a test by itself: the child process that is killed. Freeing its memory takes a while.
    #[test]
    fn the_child_holds_a_port() {
        if std::env::var_os(CHILD).is_none() {
            return;
        }
        let memory = std::hint::black_box(vec![1_u8; 200 << 20]);
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        println!("\nport {}", listener.local_addr().unwrap().port());
        // With so many threads the first is not the last to end.
        std::thread::scope(|scope| {
            for _ in 0..16 {
                scope.spawn(|| std::thread::sleep(Duration::from_secs(memory.len() as u64)));
            }
        });
    }

    #[test]
    fn a_kernel_thread_with_an_old_process_id_is_no_starting_process() {
        for (flags, starts) in [(0x0040_0040, true), (0x0020_8040, false)] {
            let stat = format!("S 0 0 0 0 -1 {flags} 0 0 0 0 0 1 0 0 20 0 1");
            let stat: Vec<String> = stat.split(' ').map(str::to_owned).collect();
            assert_eq!(is_starting_or_dying(b"", &stat), starts, "{flags:x}");
        }
    }

    #[test]
    fn a_killed_process_runs_until_it_has_let_go_of_its_port() {
        for _ in 0..5 {
            let mut child = Command::new(std::env::current_exe().unwrap())
                .args(["--exact", CASE, "--nocapture"])
                .env(CHILD, "1")
                .stdout(Stdio::piped())
                .spawn()
                .unwrap();
            let pid = i32::try_from(child.id()).unwrap();
            let mut said = BufReader::new(child.stdout.take().unwrap()).lines().map(Result::unwrap);
            let port = said.find_map(|line| line.strip_prefix("port ")?.parse::<u16>().ok()).unwrap();
            assert!(runs_with(pid, CASE));
            child.kill().unwrap();
            while runs_with(pid, CASE) {
                std::thread::yield_now();
            }
            let free = TcpListener::bind(("127.0.0.1", port)).map(drop);
            child.wait().unwrap();
            free.unwrap();
        }
    }
}
