//! Measures the time of a call from the queue to the agent's phone, and its cost in CPU time. The cluster runs on this
//! machine over Apache Kafka: one broker, three voters, two media nodes, two owners of routing.
//!
//! The callers are sipp, one process for each media node, so that each node has half of the calls. Calls arrive at a
//! fixed rate, whatever happens to earlier ones, and carry no audio. The agents are [`phones`]. The measured time runs
//! from the time in `ContactQueueRequested` to the arrival of the INVITE at the phone. In between are facts of three
//! logs, with the times at which the broker took them, which the broker stamps itself. All processes use the machine's
//! clock.

pub mod asterisk;
mod cast;
pub mod cells;
pub mod configuration;
mod hops;
mod phones;
pub mod pools;
mod records;
mod report;
mod usage;

use std::collections::BTreeMap;
use std::fs::OpenOptions;
use std::io::Write;
use std::net::UdpSocket;
use std::path::{Path, PathBuf};
use std::time::Duration;

use trunkline_rig::sipp::{Sipp, Start};
use trunkline_rig::{BenchVerdict, Broker, Brokers, Cluster, Failure, Shape, clear};

use self::phones::{PhoneThread, PhoneTiming};
use self::records::Records;
use self::report::{Around, ResultLine};
use self::usage::{Appends, Cpu, Stolen};
use crate::Paths;

const CALLER: &str = include_str!("caller.xml");

/// One rate.
#[derive(Debug, Clone, Copy)]
struct Case {
    calls_per_s: usize,
    /// Of one round.
    call_count: usize,
    /// The number of rounds: the machine may be shared, and its speed may vary by the minute. A round in which the hypervisor
    /// stole [`STOLEN_PERCENT_MAX`] of the CPU time is repeated, up to twice the number of rounds in total.
    round_count: usize,
    bar: Option<LatencyTarget>,
}

/// The latency target of a case, from the fact that queues a contact to the INVITE.
#[derive(Debug, Clone, Copy)]
struct LatencyTarget {
    p50_us: u64,
    p99_us: u64,
}

impl Case {
    const fn new(
        calls_per_s: usize,
        call_count: usize,
        round_count: usize,
        bar: Option<LatencyTarget>,
    ) -> Self {
        Self { calls_per_s, call_count, round_count, bar }
    }
}

/// What is measured, and with how many agents.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// The path of a call: few agents, at a rate at which no caller waits and at that of a busy day.
    Call,
    /// Assignment in a large cell: 2,000 agents, a busy day's rate, and four times that.
    Assign,
}

impl Kind {
    /// At 50 calls/s about 35 agents are busy at a time, so no caller waits for one.
    const fn agent_count(self) -> usize {
        match self {
            Self::Call => 200,
            Self::Assign => 2_000,
        }
    }

    const fn cases(self) -> [Case; 2] {
        match self {
            Self::Call => [Case::new(5, 150, 1, None), Case::new(50, 1_000, 3, None)],
            Self::Assign => {
                let bar = LatencyTarget { p50_us: 10_000, p99_us: 50_000 };
                [Case::new(50, 2_000, 5, Some(bar)), Case::new(200, 4_000, 1, None)]
            }
        }
    }
}

/// Steal time comes as stalls of many ms each. Above this share, the stalls dominate a round's figures.
const STOLEN_PERCENT_MAX: f64 = 2.0;
/// Unmeasured calls before the first round of each case: connections are opened, prompts are read, and the broker JIT-compiles
/// its hot paths.
const WARM_UP: Case = Case::new(50, 1_500, 1, None);
/// How long a caller stays; longer than any call that goes well.
const STAY_MS: u64 = 20_000;
/// How much longer the last callers may take to end their calls.
const GONE_WITHIN: Duration = Duration::from_secs(30);
/// The length of the idle period in which idle cost is measured.
const IDLE: Duration = Duration::from_secs(3);
/// The pause between two batches of calls, until the work that they caused has ended.
const PAUSE: Duration = Duration::from_secs(1);

/// Also writes a table of each case to standard error.
pub async fn run(kind: Kind, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    clear(&paths.dir)?;
    std::fs::create_dir_all(paths.dir.join("data"))?;
    let dir = paths.dir.canonicalize()?;
    let _broker = stamping(&dir.join("data/kafka")).await?;
    let cluster = Cluster::make(&dir.join("data"), &paths.program()?, Shape::default()).await?.hold();
    cluster.up().await?;
    say("cluster is up");
    let agent_count = kind.agent_count();
    // The shortest greeting makes the fact that queues a contact a decision of its own. Without one that fact would have the time of
    // the arrival, and the measurement would include the arrival's append.
    let document = cast::document(agent_count, Some("beep"));
    let mut stage = Stage::new(dir, vec![cast::DIALLED.to_owned()], PhoneTiming::RINGING)?;
    stage.staff(&cluster, &cluster.grpc("agent-state"), &document, agent_count).await?;
    say(&format!("{agent_count} agents are ready"));

    let before = Cpu::now(&cluster);
    tokio::time::sleep(IDLE).await;
    let idle = Cpu::now(&cluster).since(&before, IDLE.as_secs_f64());
    let mut around = Vec::new();
    for case in kind.cases() {
        stage.place(WARM_UP, &format!("warm-up-{}", prefix(case, 0))).await?;
        let mut quiet_count = 0;
        for round in 0..2 * case.round_count {
            let played = stage.play(&cluster, case, round).await?;
            quiet_count += usize::from(played.quiet());
            around.push((case, round, played));
            if quiet_count == case.round_count {
                break;
            }
        }
    }
    let rung = stage.phones.close()?;
    let records = Records::read(&cluster.dir).await?;
    let mut rounds = around.into_iter().peekable();
    for case in kind.cases() {
        let mut played = Vec::new();
        while let Some((_, round, around)) = rounds.next_if(|(of, ..)| of.calls_per_s == case.calls_per_s) {
            let calls = hops::join(&records, &rung, &prefix(case, round));
            played.push(ResultLine::new(kind, case, &calls, around, &idle));
        }
        let line = ResultLine::median(played).ok_or_else(|| Failure::new("a case has no round"))?;
        eprint!("{}", line.table());
        verdict.report(&line.case, &line, line.bars());
    }
    if let Err(failure) = cluster.down().await {
        say(&failure.to_string());
    }
    Ok(())
}

/// The ready agents, and the means to place calls.
struct Stage {
    dir: PathBuf,
    servers: Vec<String>,
    /// The numbers that callers dial in turn.
    dialled: Vec<String>,
    phones: PhoneThread,
    /// Holds the port that all audio is sent to; it is never read, so the kernel drops what comes.
    audio: UdpSocket,
}

impl Stage {
    /// Opens the phones. There is no server yet.
    fn new(dir: PathBuf, dialled: Vec<String>, timing: PhoneTiming) -> Result<Self, Failure> {
        let audio = UdpSocket::bind(("127.0.0.1", 0))?;
        let phones = PhoneThread::open(audio.local_addr()?.port(), timing)?;
        Ok(Self { dir, servers: Vec::new(), dialled, phones, audio })
    }

    /// Applies the document, makes its agents ready, and directs the calls to the cluster.
    async fn staff(
        &mut self,
        cluster: &Cluster,
        voters: &[String],
        document: &str,
        agent_count: usize,
    ) -> Result<(), Failure> {
        let path = self.dir.join("operator.yaml").display().to_string();
        std::fs::write(&path, document)?;
        cluster.trunkline().demand(&["apply", "-f", &path, "--author", "bench"]).await?;
        self.servers = cluster.sip();
        cast::sign_in(voters, self.phones.local, 1..=agent_count).await
    }

    /// The calls of one round of a case, and what they cost.
    async fn play(&self, cluster: &Cluster, case: Case, round: usize) -> Result<Around, Failure> {
        tokio::time::sleep(PAUSE).await;
        say(&format!("{} calls at {}/s, round {}", case.call_count, case.calls_per_s, round + 1));
        let (cpu, stolen, appends) = (Cpu::now(cluster), Stolen::now(), Appends::now(cluster).await);
        self.place(case, &prefix(case, round)).await?;
        let cpu_ms_per_call: BTreeMap<_, _> = Cpu::now(cluster).since(&cpu, case.call_count as f64);
        let stolen_percent = Stolen::now().since(&stolen);
        tokio::time::sleep(PAUSE).await;
        let appends = Appends::now(cluster).await.since(&appends, case.call_count);
        Ok(Around { cpu_ms_per_call, appends, stolen_percent })
    }

    /// Places calls, in turns on each media node, and waits until all callers are gone.
    async fn place(&self, case: Case, prefix: &str) -> Result<Vec<Sipp>, Failure> {
        let Case { calls_per_s, call_count, .. } = case;
        let nodes = self.servers.len().max(self.dialled.len());
        let between = Duration::from_secs_f64(1.0 / calls_per_s as f64);
        let audio_port = self.audio.local_addr()?.port();
        let mut callers = Vec::new();
        let lines = self.servers.iter().cycle().zip(self.dialled.iter().cycle());
        for (nth, (server, dialled)) in lines.take(nodes).enumerate().collect::<Vec<_>>() {
            if nth > 0 {
                // Otherwise both would always call at the same instant.
                tokio::time::sleep(between).await;
            }
            let mut args = Vec::new();
            let mut arg = |name: &str, value: String| args.extend([name.to_owned(), value]);
            arg("-s", dialled.clone());
            arg("-r", calls_per_s.to_string());
            arg("-rp", (nodes * 1_000).to_string());
            arg("-m", call_count.div_ceil(nodes).to_string());
            // An open loop: earlier calls never delay new ones.
            arg("-l", call_count.to_string());
            arg("-recv_timeout", STAY_MS.to_string());
            arg("-cid_str", format!("{prefix}{nth}-%u@%s"));
            args.extend(["-key".to_owned(), "audio_port".to_owned(), audio_port.to_string()]);
            let dir = self.dir.join("callers").join(format!("{prefix}{nth}"));
            callers.push(Sipp::start(Start { scenario: CALLER, dir: &dir, args, server, site: None })?);
        }
        let lasts = between * u32::try_from(call_count).unwrap_or(u32::MAX);
        let within = lasts + Duration::from_millis(STAY_MS) + GONE_WITHIN;
        for caller in &mut callers {
            let code = caller.ended(within).await;
            if code != 0 {
                say(&format!("sipp ended with {code}; see {}", caller.dir.display()));
            }
        }
        Ok(callers)
    }
}

/// What the Call-IDs of a round begin with.
fn prefix(case: Case, round: usize) -> String {
    format!("rate-{}-{round}-", case.calls_per_s)
}

/// Stops the broker when the benchmark ends; it would stay running if the cluster failed to start.
struct BrokerGuard(Broker);

impl Drop for BrokerGuard {
    fn drop(&mut self) {
        self.0.kill();
    }
}

/// Makes the broker's directory below `dir`, and sets it to stamp what it appends; it is started with the cluster.
async fn stamping(dir: &Path) -> Result<BrokerGuard, Failure> {
    let broker = Broker { name: "kafka-1".to_owned(), dir: dir.join("1"), address: String::new() };
    let held = BrokerGuard(broker);
    Brokers::up(dir, 1).await?.down().await?;
    let mut settings = OpenOptions::new().append(true).open(held.0.dir.join("server.properties"))?;
    writeln!(settings, "# The bench reads the times of the appends.\n{}", records::STAMPS)?;
    Ok(held)
}

/// One line about the bench itself, on standard error, so that standard output holds figures alone.
fn say(line: &str) {
    eprintln!("bench: {line}");
}
