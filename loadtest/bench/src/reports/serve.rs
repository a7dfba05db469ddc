//! Reporting in a process of its own, on a data directory with a log.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::time::Instant;

use trunkline_model::facts::{DirectoryFact, Outcome, Queue};
use trunkline_model::samples::{self, FactRecorder, id, revision};
use trunkline_model::vocabulary::{Cell, Epoch};
use trunkline_reporting::ReportingConfig;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::health::Health;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, SharedLog};
use trunkline_schemas::DESCRIPTOR;

use super::history::{COMPANIES, QUEUES};
use crate::AnyError;

pub fn open_log(dir: &Path) -> Result<SharedLog, AnyError> {
    let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.join("log"), "bench", 1))?;
    Ok(Arc::new(log))
}

/// Writes the companies and queues of the history into the log.
pub async fn describe(dir: &Path) -> Result<(), AnyError> {
    let log = open_log(dir)?;
    let (mut writer, _) = FactWriter::<DirectoryFact>::open(&log, Cell(0), "directory/0", Epoch(1)).await?;
    let mut facts = vec![revision(1, 0), DirectoryFact::OperatorDefined(samples::operator())];
    for company in 0..COMPANIES {
        facts.push(DirectoryFact::CompanyDefined(samples::company(&format!("c{company}"))));
        let queue = |n| Queue::new(id(&format!("que_{company}-{n}")), id(&format!("cmp_c{company}")));
        facts.extend((0..QUEUES).map(|n| DirectoryFact::QueueDefined(queue(n))));
    }
    let outcome = Outcome { epoch: writer.epoch(), ..FactRecorder::default().outcome(0, facts) };
    writer.append(&outcome)?.await?;
    Ok(())
}

/// Runs reporting until standard input ends. Prints its address when it is ready.
pub async fn run(dir: &Path) -> Result<(), AnyError> {
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let address = listener.local_addr()?;
    let clock = Clock::system();
    let mint = IdGenerator::system(clock.clone());
    let health = Health::new();
    let platform =
        Platform { health: health.clone(), ..Platform::new(open_log(dir)?, clock, mint, dir, DESCRIPTOR) };
    let shutdown = Shutdown::new();
    let service = tokio::spawn(trunkline_reporting::run(
        ReportingConfig::default(),
        listener,
        platform,
        shutdown.clone(),
    ));
    health.became_ready().await;
    println!("{address}");
    std::io::stdout().flush()?;
    tokio::task::spawn_blocking(|| std::io::stdin().read_to_end(&mut Vec::new())).await??;
    shutdown.begin();
    service.await??;
    Ok(())
}

/// Reporting in a process of its own.
pub struct Served {
    child: Child,
    pub address: String,
    /// From the start of the process until it was ready.
    pub ready_ms: u64,
}

impl Served {
    pub async fn start(dir: &Path) -> Result<Self, AnyError> {
        let began = Instant::now();
        let mut child = Command::new(std::env::current_exe()?)
            .args(["--dir".as_ref(), dir.as_os_str(), "serve".as_ref()])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()?;
        let told = child.stdout.take().ok_or("the process has no output")?;
        let address = tokio::task::spawn_blocking(move || {
            let mut line = String::new();
            BufReader::new(told).read_line(&mut line).map(|_| line.trim().to_owned())
        })
        .await??;
        let ready_ms = u64::try_from(began.elapsed().as_millis())?;
        if address.is_empty() {
            return Err("reporting ended before it was ready".into());
        }
        Ok(Self { child, address, ready_ms })
    }

    pub fn memory_mib(&self) -> Result<u64, AnyError> {
        let status = std::fs::read_to_string(format!("/proc/{}/status", self.child.id()))?;
        let kib = status
            .lines()
            .find_map(|line| line.strip_prefix("VmRSS:")?.trim().strip_suffix(" kB")?.parse::<u64>().ok());
        Ok(kib.ok_or("the system does not say how much memory a process has")? / 1_024)
    }

    /// The processor time that the process has used, in milliseconds.
    pub fn processor_ms(&self) -> Result<u64, AnyError> {
        let stat = std::fs::read_to_string(format!("/proc/{}/stat", self.child.id()))?;
        // After the name in parentheses, user and system time are the 12th and 13th fields, in hundredths of a second.
        let fields = stat.rsplit_once(')').map_or("", |(_, rest)| rest).split_whitespace();
        let ticks = fields.skip(11).take(2).map(str::parse::<u64>).sum::<Result<u64, _>>()?;
        Ok(ticks * 10)
    }

    /// Kills it without a graceful shutdown.
    pub fn kill(mut self) -> Result<(), AnyError> {
        self.child.kill()?;
        self.child.wait()?;
        Ok(())
    }

    pub fn stop(mut self) -> Result<(), AnyError> {
        drop(self.child.stdin.take());
        self.child.wait()?;
        Ok(())
    }
}
