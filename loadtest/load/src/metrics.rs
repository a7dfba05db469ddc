//! Scrapes `/metrics` of the cluster's processes during a run.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until, timeout};
use trunkline_https::HttpClient;

const SCRAPE_TIMEOUT: Duration = Duration::from_secs(2);
const RESPONSE_BYTES_MAX: usize = 16 << 20;
const SCRAPE_EVERY_MIN: Duration = Duration::from_secs(1);
/// Scrapes thin out to this many in the time that a run has lasted: two for each interval of the report, and 2,100 in a week.
const SCRAPES_PER_ELAPSED: u32 = 240;
/// After this many scrapes without an answer, an address that no name has any more is given up.
const MISS_COUNT_MAX: usize = 10;

/// What one scrape found. Counters are totals since the start of the process; an older release lacks the optional ones.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct Sample {
    pub cpu_seconds: f64,
    pub cpu_wait_seconds: Option<f64>,
    pub busiest_thread_seconds: Option<f64>,
    pub context_switch_count: Option<f64>,
    pub memory_bytes: f64,
    /// The share of the limit on file descriptors that is used.
    pub descriptor_share: f64,
    pub unready: bool,
    pub append_seconds: f64,
    pub append_count: f64,
    pub append_failure_count: f64,
    pub spooled_count: f64,
    pub command_seconds: f64,
    pub command_count: f64,
    pub raft_term: f64,
    pub owner_restart_count: f64,
    pub sip_refusal_count: f64,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct ScrapedProcess {
    pub services: Vec<String>,
    /// Several after an upgrade during the run.
    pub versions: BTreeSet<String>,
    /// In seconds since the start of the run; `None` for a scrape without an answer.
    pub samples: Vec<(f64, Option<Sample>)>,
}

impl ScrapedProcess {
    fn add(&mut self, at: f64, text: &str) {
        self.samples.push((at, Sample::parse(text)));
        let Some((labels, _)) = series(text, "trunkline_build_info").next() else { return };
        let label = |name: &str| labels.split_once(&format!("{name}=\""))?.1.split('"').next();
        self.services =
            label("services").into_iter().flat_map(|it| it.split(',')).map(str::to_owned).collect();
        self.versions.extend(label("version").map(str::to_owned));
    }

    fn answered(&self) -> bool {
        self.samples.iter().any(|(_, sample)| sample.is_some())
    }
}

/// The labels and the value of each series of a metric, in the text format of Prometheus.
fn series<'a>(text: &'a str, name: &'a str) -> impl Iterator<Item = (&'a str, f64)> {
    text.lines().filter_map(move |line| {
        let (labels, value) = line.strip_prefix(name)?.rsplit_once(' ')?;
        let value = value.parse().ok().filter(|it: &f64| it.is_finite())?;
        (labels.is_empty() || labels.starts_with('{')).then_some((labels, value))
    })
}

impl Sample {
    /// `None` unless the text is of a Trunkline process.
    fn parse(text: &str) -> Option<Self> {
        let sum = |name| series(text, name).map(|(_, value)| value).reduce(|a, b| a + b);
        let total = |name| sum(name).unwrap_or(0.0);
        let mut refusals = series(text, "trunkline_media_sip_messages_refused_total");
        Some(Self {
            cpu_seconds: total("process_cpu_seconds_total"),
            cpu_wait_seconds: sum("process_cpu_wait_seconds_total"),
            busiest_thread_seconds: sum("process_busiest_thread_seconds_total"),
            context_switch_count: sum("process_context_switches_total"),
            memory_bytes: total("process_resident_memory_bytes"),
            descriptor_share: sum("process_max_fds").map_or(0.0, |max| total("process_open_fds") / max),
            unready: sum("trunkline_process_ready")? < 1.0,
            append_seconds: total("trunkline_log_append_duration_seconds_sum"),
            append_count: total("trunkline_log_append_duration_seconds_count"),
            append_failure_count: total("trunkline_log_appends_failed_total"),
            spooled_count: total("trunkline_log_spool_records"),
            command_seconds: total("trunkline_agent_state_command_duration_seconds_sum"),
            command_count: total("trunkline_agent_state_command_duration_seconds_count"),
            raft_term: total("trunkline_agent_state_raft_term"),
            owner_restart_count: total("trunkline_host_owner_restarts_total"),
            sip_refusal_count: refusals.find(|it| it.0.contains("\"unavailable\"")).map_or(0.0, |it| it.1)
                - total("trunkline_media_other_pool_requests_total"),
        })
    }
}

pub(crate) struct Scraper {
    client: HttpClient,
    /// The `host:port` names, each with every address that it has had.
    targets: Mutex<BTreeMap<String, BTreeSet<SocketAddr>>>,
    processes: Mutex<BTreeMap<SocketAddr, ScrapedProcess>>,
}

impl Scraper {
    pub(crate) fn new(client: HttpClient, names: &[String]) -> Self {
        let targets = Mutex::new(names.iter().map(|name| (name.clone(), BTreeSet::new())).collect());
        Self { client, targets, processes: Mutex::default() }
    }

    /// Scrapes every process once. Names are resolved each time, so that the run follows pods that come and go.
    /// `started_at` is `None` before the run.
    pub(crate) async fn scrape(&self, started_at: Option<Instant>) {
        let names: Vec<String> = self.targets.lock().keys().cloned().collect();
        let addresses = join_all(names.into_iter().map(|name| self.resolve(name))).await;
        let mut addresses: BTreeSet<SocketAddr> = addresses.into_iter().flatten().collect();
        // A deleted pod leaves its name at once, and its loss would go unseen.
        let recent =
            |it: &ScrapedProcess| it.samples.iter().rev().take(MISS_COUNT_MAX).any(|it| it.1.is_some());
        addresses.extend(self.processes.lock().iter().filter(|it| recent(it.1)).map(|it| it.0));
        join_all(addresses.into_iter().map(async |address| {
            let text = self.fetch(address).await.unwrap_or_default();
            let at = started_at.map_or(0.0, |it| it.elapsed().as_secs_f64());
            self.processes.lock().entry(address).or_default().add(at, &text);
        }))
        .await;
    }

    /// Scrapes until it is dropped.
    pub(crate) async fn follow(&self, started_at: Instant) {
        let mut due_at = started_at;
        loop {
            due_at += SCRAPE_EVERY_MIN.max(started_at.elapsed() / SCRAPES_PER_ELAPSED);
            due_at = due_at.max(Instant::now() + SCRAPE_EVERY_MIN / 2);
            sleep_until(due_at).await;
            self.scrape(Some(started_at)).await;
        }
    }

    async fn resolve(&self, name: String) -> Vec<SocketAddr> {
        let found = timeout(SCRAPE_TIMEOUT, tokio::net::lookup_host(name.clone())).await;
        let addresses: Vec<SocketAddr> = found.into_iter().flatten().flatten().collect();
        self.targets.lock().entry(name).or_default().extend(&addresses);
        addresses
    }

    async fn fetch(&self, address: SocketAddr) -> Option<String> {
        let request = http::Request::get(format!("http://{address}/metrics")).body(Bytes::new()).ok()?;
        let response = self.client.send(request, SCRAPE_TIMEOUT, RESPONSE_BYTES_MAX).await.ok()?;
        String::from_utf8(response.into_body().into()).ok()
    }

    /// Names the targets that have given no metrics so far.
    pub(crate) fn warning(&self) -> Option<String> {
        let (targets, processes) = (self.targets.lock(), self.processes.lock());
        let answered = |address: &SocketAddr| processes.get(address).is_some_and(ScrapedProcess::answered);
        let mut silent = Vec::new();
        for (name, addresses) in targets.iter() {
            // A name such as `localhost` also has an address of a family on which the process does not listen.
            match addresses.iter().find(|it| answered(it)) {
                None => silent.push(name.clone()),
                Some(first) => silent.extend(
                    addresses
                        .iter()
                        .filter(|it| it.is_ipv4() == first.is_ipv4() && !answered(it))
                        .map(ToString::to_string),
                ),
            }
        }
        (!silent.is_empty()).then(|| {
            format!(
                "No metrics came from {}. The process is down, or this is not its process.ops_listen.",
                silent.join(", ")
            )
        })
    }

    /// The processes that have answered at least once.
    pub(crate) fn into_processes(self) -> BTreeMap<SocketAddr, ScrapedProcess> {
        self.processes.into_inner().into_iter().filter(|(_, process)| process.answered()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn series_are_summed_by_their_whole_name_and_another_server_gives_no_sample() {
        let mut process = ScrapedProcess::default();
        process.add(0.0, "process_cpu_seconds_total 1\n<html>");
        assert!(!process.answered());
        process.add(
            1.0,
            r#"# HELP trunkline_process_ready 1 while /readyz answers 200, else 0
trunkline_process_ready 0
trunkline_build_info{services="media,routing",version="1.2.3 (debug build)"} 1
trunkline_log_append_duration_seconds_count{log="agents"} 4
trunkline_log_append_duration_seconds_count{log="a b"} 3
trunkline_log_spool_records_other 9
trunkline_media_sip_messages_refused_total{reason="malformed"} 5
trunkline_media_sip_messages_refused_total{reason="unavailable"} 5
trunkline_media_other_pool_requests_total{cell="3",method="INVITE"} 3
process_cpu_seconds_total NaN
"#,
        );
        let expected =
            Sample { unready: true, append_count: 7.0, sip_refusal_count: 2.0, ..Sample::default() };
        assert_eq!(process.samples, [(0.0, None), (1.0, Some(expected))]);
        assert_eq!(process.services, ["media", "routing"]);
        assert!(process.versions.contains("1.2.3 (debug build)"));
    }
}
