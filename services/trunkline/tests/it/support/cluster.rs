//! Starts `trunkline dev` as a separate process and sends it requests.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::ops::Deref;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use rustix::process::Signal;
use serde_json::Value;
use trunkline_media::wire::wav::file_of;
use trunkline_rig::http::Rest;
pub use trunkline_rig::http::{field, int, list, text};
use trunkline_rig::{Ports, Process, Trunkline, caught_up};

use super::{hold, now, until};

pub const TRUNKLINE: &str = env!("CARGO_BIN_EXE_trunkline");

/// Runs the binary to its end.
pub fn trunkline(args: &[&str]) -> Output {
    Command::new(TRUNKLINE).args(args).env("TRUNKLINE_AUTHOR", "test").output().expect("the binary runs")
}

/// A wrapper command under which only the program sees a file system of `size` at `folder`.
pub fn on_small_disk(folder: &Path, size: &str) -> Vec<String> {
    let disk = format!("SMALL_DISK={}", folder.display());
    let run = format!("mount -t tmpfs -o size={size} tmpfs \"$SMALL_DISK\" && exec \"$0\" \"$@\"");
    let wrap = |flags| ["env", &disk, "unshare", flags, "sh", "-c", &run].map(str::to_owned).to_vec();
    let mounts = |wrap: &Vec<String>| {
        Command::new(&wrap[0]).args(&wrap[1..]).arg("true").output().is_ok_and(|it| it.status.success())
    };
    ["-m", "-rm"].into_iter().map(wrap).find(mounts).expect("a file system can be mounted")
}

/// Exit code, standard output and standard error of an ended process.
pub fn told(output: &Output) -> (Option<i32>, String, String) {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    (output.status.code(), text(&output.stdout), text(&output.stderr))
}

/// A free port, kept from others until this program ends.
pub fn free_port() -> u16 {
    let ports = Ports::take().expect("free ports");
    let port = ports.port(0);
    std::mem::forget(ports);
    port
}

/// A folder with a second of the music that the flows name. What a machine may have installed lasts for minutes, and each start would read it.
fn music(data: &Path) -> PathBuf {
    let folder = data.with_extension("music");
    std::fs::create_dir_all(&folder).expect("a folder for music");
    std::fs::write(folder.join("macroform-cold_day.wav"), file_of(&[1_000; 8_000]))
        .expect("a file with music");
    folder
}

/// A process that is killed when dropped.
struct Killed(Process);

impl Deref for Killed {
    type Target = Process;

    fn deref(&self) -> &Process {
        &self.0
    }
}

impl Drop for Killed {
    fn drop(&mut self) {
        self.kill_now();
        if std::thread::panicking() {
            eprintln!("the cluster's log ends:\n{}", end_of(&self.0));
        }
    }
}

/// A running cluster. Killed when dropped.
pub struct Cluster {
    pub data: PathBuf,
    /// The line it printed when it was ready.
    pub addresses: Value,
    process: Killed,
}

/// A process that has not said that it is ready. Killed when dropped.
pub struct Starting {
    process: Killed,
}

impl Cluster {
    /// Starts one and waits until it is ready.
    #[track_caller]
    pub fn start(data: &Path, args: &[&str]) -> Self {
        Starting::new(data, args).ready()
    }

    #[track_caller]
    pub fn with_operator(data: &Path, args: &[&str]) -> Self {
        let cluster = Self::start(data, args);
        cluster.apply_operator();
        cluster
    }

    /// Applies the tests' operator and waits until the gateway knows its keys.
    #[track_caller]
    pub fn apply_operator(&self) {
        self.apply(Path::new(super::operator::DOCUMENT));
        until("the operator's agents", || {
            let agents = self.agents()?;
            hold(agents.len() == super::operator::AGENTS.len(), agents)
        });
    }

    /// Runs `trunkline apply`, which must succeed.
    #[track_caller]
    pub fn apply(&self, document: &Path) {
        let applied = trunkline(&["apply", "-f", &document.display().to_string(), "--data", &self.data()]);
        assert_eq!(applied.status.code(), Some(0), "{:?}", told(&applied));
    }

    /// Applies a document by way of a file in `dir`.
    #[track_caller]
    pub fn apply_text(&self, dir: &Path, document: &str) {
        let path = dir.join("changed.yaml");
        std::fs::write(&path, document).unwrap();
        self.apply(&path);
    }

    #[track_caller]
    pub fn stop_and_verify(self) {
        let data = self.data.clone();
        self.stop();
        verify(&data);
    }

    #[track_caller]
    pub fn raise_cells_to(&self, count: u32) {
        let added = trunkline(&["topics", "create", "--cells", &count.to_string(), "--data", &self.data()]);
        assert_eq!(added.status.code(), Some(0), "{:?}", told(&added));
        self.owns_cells(count);
    }

    #[track_caller]
    pub fn owns_cells(&self, count: u32) {
        let ops = Rest::new(&self.ops().to_string(), "");
        until("the owner of the added cell", || {
            let (_, metrics) =
                now(async || ops.ask("GET", "/metrics", None).await).map_err(|it| it.to_string())?;
            let owned: Vec<&str> =
                metrics.lines().filter(|it| it.starts_with("trunkline_host_cells_owned")).collect();
            hold(
                owned.contains(
                    &format!("trunkline_host_cells_owned{{resource=\"routing\"}} {count}").as_str(),
                ),
                owned,
            )
        });
    }

    pub fn data(&self) -> String {
        self.data.display().to_string()
    }

    pub fn pid(&self) -> i32 {
        self.process.pid().expect("it runs")
    }

    fn address(&self, name: &str) -> SocketAddr {
        self.addresses[name].as_str().and_then(|text| text.parse().ok()).expect("an address")
    }

    pub fn http(&self) -> SocketAddr {
        self.address("http")
    }

    pub fn sip(&self) -> SocketAddr {
        self.address("sip")
    }

    pub fn ops(&self) -> SocketAddr {
        self.address("ops")
    }

    /// `GET` with the operator's key; anything but 200 is an error.
    pub fn get(&self, path: &str) -> Result<Value, String> {
        match ask(self.http(), "GET", path, super::operator::OPERATOR_KEY, None)? {
            (200, body) => Ok(body),
            (status, body) => Err(format!("{path}: {status} {body}")),
        }
    }

    /// `POST` with the operator's key; anything but 200 is an error.
    pub fn post(&self, path: &str, body: &Value) -> Result<Value, String> {
        match ask(self.http(), "POST", path, super::operator::OPERATOR_KEY, Some(body))? {
            (200, body) => Ok(body),
            (status, body) => Err(format!("{path}: {status} {body}")),
        }
    }

    /// What each agent does now, by id.
    pub fn agents(&self) -> Result<BTreeMap<String, String>, String> {
        let listed = self.get("/v1/agents")?;
        let agents = list(&listed, "agents").iter();
        Ok(agents
            .map(|it| {
                let activity = text(it, "activity").trim_start_matches("AGENT_ACTIVITY_").to_lowercase();
                (text(it, "agent_id").to_owned(), activity)
            })
            .collect())
    }

    /// Every contact's record, of all companies of the tests' operator.
    pub fn contacts(&self) -> Result<Vec<Value>, String> {
        let mut all = Vec::new();
        for company in super::operator::COMPANIES {
            let listed = self.get(&format!("/v1/companies/{company}/contacts?page_size=500"))?;
            all.extend(list(&listed, "contacts").iter().cloned());
        }
        Ok(all)
    }

    /// Waits until reporting and billing have taken in all that is in the logs; gives their state hashes.
    #[track_caller]
    pub fn equals_replay(&self) -> [String; 2] {
        let trunkline = Trunkline { program: TRUNKLINE.into(), data: self.data.clone() };
        let operator = Rest::new(&self.http().to_string(), super::operator::OPERATOR_KEY);
        match now(async || caught_up(&trunkline, &operator, &self.process).await) {
            Ok(hashes) => hashes,
            Err(failure) => panic!("{failure}"),
        }
    }

    /// What `/readyz` says: its status and its body.
    pub fn readiness(&self) -> Result<(u16, Value), String> {
        ask(self.ops(), "GET", "/readyz", "", None)
    }

    pub fn logged(&self) -> String {
        logged(&self.process)
    }

    /// Nothing unexpected was logged so far.
    #[track_caller]
    pub fn quiet(&self) {
        let logged = self.logged();
        let loud: Vec<&str> =
            logged.lines().filter(|line| line.contains(" WARN ") || line.contains(" ERROR ")).collect();
        assert!(loud.is_empty(), "{loud:#?}");
    }

    /// Has a service copy its rows to an archive, and starts again without the file.
    #[track_caller]
    pub fn restart_from_copy(self, service: &str, file: &str) -> Self {
        let (_, version) = file.trim_end_matches(".redb").rsplit_once(".v").unwrap();
        let (data, name) = (self.data.clone(), format!("{service}-0-rows{version}.v1"));
        self.stop();
        let archive = data.with_file_name("archive");
        std::fs::create_dir_all(&archive).unwrap();
        let settings =
            [format!("log.archive=file://{}", archive.display()), format!("{service}.copy_every_count=1")];
        let start = || Self::start(&data, &["--set", &settings[0], "--set", &settings[1]]);
        let says = |cluster: &Self, words: &str| {
            cluster.logged().lines().any(|it| it.contains(words) && it.contains(&name))
        };
        let cluster = start();
        until("the copy", || hold(says(&cluster, "copied a store"), &name));
        cluster.stop();
        std::fs::remove_file(data.join(service).join(file)).unwrap();
        let cluster = start();
        assert!(says(&cluster, "store begins with a copy"), "{}", cluster.logged());
        cluster
    }

    /// Stops the process for ten seconds, as a virtual machine is paused. `meanwhile` begins in the pause, and may last beyond it.
    pub fn pause<T: Send>(&self, meanwhile: impl FnOnce() -> T + Send) -> T {
        self.process.signal(Signal::STOP).unwrap();
        std::thread::scope(|scope| {
            let done = scope.spawn(meanwhile);
            std::thread::sleep(Duration::from_secs(10));
            self.process.signal(Signal::CONT).unwrap();
            done.join().unwrap()
        })
    }

    /// kill -9.
    pub fn kill(self) {
        drop(self);
    }

    /// SIGTERM; it must drain and end well.
    #[track_caller]
    pub fn stop(self) {
        if let Err(failure) = now(async || self.process.stop().await) {
            panic!("{failure}");
        }
    }
}

impl Starting {
    /// Starts `trunkline dev` with flags and their values, on free ports where they name none.
    #[track_caller]
    pub fn new(data: &Path, args: &[&str]) -> Self {
        Self::wrapped(&[], data, args)
    }

    /// As [`Starting::new`], with a wrapper command that must exec the program.
    #[track_caller]
    pub fn wrapped(wrap: &[&str], data: &Path, args: &[&str]) -> Self {
        static NEXT: AtomicU32 = AtomicU32::new(0);
        super::wait_for_midnight();
        let mut process = Process::all_in_one(data).expect("free ports");
        process.settings.push(format!("media.plane.music_dir={}", music(data).display()));
        for pair in args.chunks(2) {
            let [flag, value] = pair else { panic!("{args:?} are not flags with a value each") };
            let value = (*value).to_owned();
            match *flag {
                "--set" => process.settings.push(value),
                "--http" => process.http = value,
                "--sip" => process.sip = value,
                "--ops" => process.ops = value,
                flag => panic!("the tests' clusters take no {flag}"),
            }
        }
        process.wrap = wrap.iter().map(ToString::to_string).collect();
        // Each run has its own log.
        let life = NEXT.fetch_add(1, Ordering::Relaxed);
        process.home = Some(PathBuf::from(format!("{}.{life}", data.display())));
        process.start(Path::new(TRUNKLINE)).expect("the binary runs");
        Self { process: Killed(process) }
    }

    #[track_caller]
    pub fn ready(self) -> Cluster {
        if let Err(failure) = now(async || self.process.ready().await) {
            panic!("{failure}");
        }
        let addresses = self.process.announced().expect("it says its addresses before it is ready");
        Cluster { data: self.process.data.clone(), addresses, process: self.process }
    }

    /// Its exit code, when it has ended.
    pub fn ended(&mut self) -> Option<Option<i32>> {
        self.process.exit_code().map(Some)
    }

    pub fn logged(&self) -> String {
        logged(&self.process)
    }

    pub fn kill(self) {
        drop(self);
    }
}

fn logged(process: &Process) -> String {
    std::fs::read_to_string(process.log()).unwrap_or_default()
}

fn end_of(process: &Process) -> String {
    let log = logged(process);
    let lines: Vec<&str> = log.lines().collect();
    lines[lines.len().saturating_sub(40)..].join("\n")
}

/// State hashes of a replay of the logs: reporting, billing.
pub fn replay(data: &Path) -> Result<[String; 2], String> {
    let output = trunkline(&["replay", "--json", "--data", &data.display().to_string()]);
    let (code, stdout, stderr) = told(&output);
    hold(code == Some(0), (code, &stderr))?;
    let value: Value = serde_json::from_str(&stdout).map_err(|error| format!("{error}: {stdout}"))?;
    let hash = |name: &str| {
        let fold = list(&value, "folds").iter().find(|fold| text(fold, "fold") == name);
        fold.map(|fold| text(fold, "state_hash").to_owned()).ok_or(format!("no fold {name} in {value}"))
    };
    Ok([hash("reporting")?, hash("billing")?])
}

/// Every fact of some logs, as `trunkline tail --json` prints them.
pub fn facts(data: &Path, log: &str) -> Result<Vec<Value>, String> {
    let output = trunkline(&["tail", log, "--json", "--data", &data.display().to_string()]);
    let (code, stdout, stderr) = told(&output);
    hold(code == Some(0), (code, &stderr))?;
    stdout
        .lines()
        .map(|line| serde_json::from_str(line).map_err(|error| format!("{error}: {line}")))
        .collect()
}

/// Checks that every invariant holds over the logs.
#[track_caller]
pub fn verify(data: &Path) {
    let output = trunkline(&["verify", "--json", "--data", &data.display().to_string()]);
    assert_eq!(output.status.code(), Some(0), "{:?}", told(&output));
}

/// One HTTP request; status and JSON, or null where the body is none.
pub fn ask(
    address: SocketAddr,
    method: &str,
    path: &str,
    key: &str,
    body: Option<&Value>,
) -> Result<(u16, Value), String> {
    let rest = Rest::new(&address.to_string(), key);
    let (status, text) =
        now(async || rest.ask(method, path, body).await).map_err(|error| error.to_string())?;
    Ok((status, serde_json::from_str(&text).unwrap_or(Value::Null)))
}
