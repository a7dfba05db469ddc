//! Shared parts of the tests of the log on Kafka: a running broker, or brokers that the test starts and may kill.

#![allow(dead_code, reason = "not every test file uses all of it")]
#![allow(clippy::unwrap_used, reason = "tests")]

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

use rdkafka::ClientConfig;
use rdkafka::admin::{AdminClient, AdminOptions};
use rdkafka::client::DefaultClientContext;
use tempfile::TempDir;
use trunkline_model::vocabulary::LogName;
use trunkline_runtime_log::kafka::{TopicShape, create};
use trunkline_runtime_log::settings::log_settings;
use trunkline_runtime_log::{KafkaLog, KafkaOptions};

/// One replica each, for a single broker.
pub const ALONE: TopicShape = TopicShape { replication_factor: 1, min_insync_replicas: 1, retention: None };

pub fn broker() -> String {
    std::env::var("TRUNKLINE_KAFKA").expect("`./dev kafka up` prints TRUNKLINE_KAFKA")
}

/// Options with topic names unique to this test.
pub fn options(brokers: &str, cells: u32) -> KafkaOptions {
    static COUNT: AtomicU64 = AtomicU64::new(0);
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap().as_nanos();
    let nth = COUNT.fetch_add(1, Ordering::Relaxed);
    let topic_prefix = format!("test-{}-{since}-{nth}.", std::process::id());
    KafkaOptions { topic_prefix, ..KafkaOptions::new(brokers, "test", cells) }
}

/// Topics made, and a log on them.
pub async fn open(options: &KafkaOptions, shape: &TopicShape) -> KafkaLog {
    let findings = create(options, shape).await.unwrap();
    assert_eq!(findings, []);
    KafkaLog::open(options.clone()).await.unwrap()
}

pub fn admin(brokers: &str) -> AdminClient<DefaultClientContext> {
    ClientConfig::new().set("bootstrap.servers", brokers).create().unwrap()
}

/// Removes a test's topics, best effort.
pub async fn remove_topics(options: &KafkaOptions) {
    let mut topics: Vec<_> = LogName::ALL.into_iter().map(|log| options.topic(log)).collect();
    topics.push(options.identity_topic());
    let names: Vec<_> = topics.iter().map(String::as_str).collect();
    let soon = AdminOptions::new().request_timeout(Some(Duration::from_secs(5)));
    let _ = admin(&options.brokers).delete_topics(&names, &soon).await;
}

/// The brokers of one test, in a directory that is removed with them.
pub struct Brokers {
    pub addresses: String,
    dir: TempDir,
}

impl Brokers {
    /// Starts one or three brokers.
    pub fn up(count: u32) -> Self {
        let dir = TempDir::new().unwrap();
        let addresses = dev(&["up", "--brokers", &count.to_string()], dir.path());
        Self { addresses, dir }
    }

    /// Starts a broker that requires authentication.
    pub fn secure() -> Self {
        let dir = TempDir::new().unwrap();
        let addresses = dev(&["up", "--secure"], dir.path());
        Self { addresses, dir }
    }

    /// The file with the key and the certificate of a secure broker.
    pub fn certificate(&self) -> PathBuf {
        self.dir.path().join("tls/broker/both.pem")
    }

    /// How clients of a secure broker sign in by this mechanism, `certificate` or one of SASL, and where.
    pub fn client(&self, mechanism: &str, topic_prefix: &str) -> KafkaOptions {
        let file = self.dir.path().join(format!("clients/{mechanism}.toml"));
        let mut brokers = self.addresses.clone();
        if mechanism == "certificate" {
            let settings = std::fs::read_to_string(self.dir.path().join("1/server.properties")).unwrap();
            let told = settings.lines().find(|line| line.starts_with("advertised.listeners=")).unwrap();
            let address = told.split("CERTIFICATES://").nth(1).unwrap().split(',').next().unwrap();
            address.clone_into(&mut brokers);
        }
        let flags =
            ["log.kind=kafka".to_owned(), "log.cluster=test".to_owned(), format!("log.brokers={brokers}")];
        let settings = log_settings(self.dir.path(), Some(file.as_path()), &flags).unwrap();
        KafkaOptions { topic_prefix: topic_prefix.to_owned(), ..settings.kafka() }
    }

    /// Restarts the brokers that are not running.
    pub fn revive(&self) {
        dev(&["up"], self.dir.path());
    }

    fn node(&self, port: i32) -> PathBuf {
        let nth = self.addresses.split(',').position(|address| address.ends_with(&format!(":{port}")));
        self.dir.path().join((nth.unwrap() + 1).to_string())
    }

    /// Sends a signal to the broker that listens at this port; when that is to stop, waits until it has.
    pub fn signal(&self, port: i32, signal: &str) {
        let pid = std::fs::read_to_string(self.node(port).join("pid")).unwrap();
        assert!(Command::new("kill").args([signal, pid.trim()]).status().unwrap().success());
        while signal == "-STOP" && !stopped(pid.trim()) {
            std::thread::yield_now();
        }
    }

    pub fn port(&self) -> i32 {
        self.addresses.rsplit_once(':').unwrap().1.parse().unwrap()
    }

    pub fn down(&self) {
        dev(&["down"], self.dir.path());
    }
}

impl Drop for Brokers {
    fn drop(&mut self) {
        self.down();
    }
}

/// Whether every thread of a process stands still (proc(5)).
fn stopped(pid: &str) -> bool {
    let threads = std::fs::read_dir(format!("/proc/{pid}/task")).unwrap();
    let mut stats = threads.flatten().filter_map(|it| std::fs::read_to_string(it.path().join("stat")).ok());
    stats.all(|stat| stat.rsplit_once(')').unwrap().1.trim_start().starts_with('T'))
}

/// Runs `./dev kafka`; its last line.
fn dev(arguments: &[&str], dir: &Path) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let mut command = Command::new(root.join("dev"));
    command.arg("kafka").args(arguments).arg("--dir").arg(dir);
    let output = command.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap().lines().last().unwrap_or_default().to_owned()
}
