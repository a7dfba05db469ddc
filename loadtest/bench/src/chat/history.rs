//! Lists of cases and searches among a company's many messages, through the gateway, and the memory of the process.
//!
//! Each thread has ten messages of 50 words, a customer of its own and a case. All come through the channel API on one day, which is
//! the worst case for the index: it has one file a day. A new message precedes each timed request, as on a busy day.

use std::ops::Range;
use std::time::{Duration, Instant};

use futures::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};
use trunkline_rig::http::{Rest, field, list, text};
use trunkline_rig::{Bar, BenchVerdict, Cluster, Failure, unix_ms, within};

use super::{KEY, MEMORY_PERCENT_MAX, Options, REQUESTS_AT_ONCE, configure};
use crate::Paths;
use crate::vocabulary::Vocabulary;

const THREAD_LEN: u64 = 10;
const WORD_COUNT: usize = 50;
const ROUND_COUNT: usize = 21;
const TIME_MS_MAX: u128 = 300;
const PATIENCE: Duration = Duration::from_secs(1_800);
const COMPANY: &str = "/v1/companies/cmp_bench";
const AGENT: &str = "/v1/agents/agt_0";

struct History {
    rest: Rest,
    words: Vocabulary,
}

pub(super) async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let (thread_count, began) = (options.messages.div_ceil(THREAD_LEN), Instant::now());
    let cluster = if options.again {
        let mut cluster = Cluster::open(&paths.dir.join("data"))?;
        cluster.program = paths.program()?.canonicalize()?;
        let cluster = cluster.hold();
        cluster.up_within(PATIENCE).await?;
        cluster
    } else {
        let cluster = paths.start_one_process(Vec::new()).await?;
        configure(&cluster, paths, 1).await?;
        cluster
    };
    let process = &cluster.processes[0];
    let memory = || process.memory_kib().ok_or_else(|| Failure::new("could not read the node's memory"));
    let history = History { rest: Rest::new(&process.http, KEY), words: Vocabulary::new() };
    history.until_indexed().await?;
    if options.again {
        let figures =
            json!({ "complete_search_after_ms": began.elapsed().as_millis(), "memory_kib": memory()? });
        verdict.report("start", figures, []);
    } else {
        let tenth = thread_count / 10;
        history.add(0..tenth).await?;
        let before = memory()?;
        history.add(tenth..thread_count).await?;
        let after = memory()?;
        let figures = json!({
            "messages": [tenth * THREAD_LEN, thread_count * THREAD_LEN], "memory_kib": [before, after], "took_s": began.elapsed().as_secs(),
        });
        verdict.report(
            "history",
            figures,
            [Bar::at_most("memory_kib", after, before * MEMORY_PERCENT_MAX / 100)],
        );
    }
    history.measure(thread_count, verdict).await?;
    cluster.down().await
}

impl History {
    async fn post(&self, path: &str, body: &Value) -> Result<Value, Failure> {
        self.rest.post(path, body).await.map_err(Failure::new)
    }

    async fn write(&self, customer: &str, external_id: &str, words: &str) -> Result<Value, Failure> {
        let body =
            json!({ "externalId": external_id, "address": format!("{customer}@example.com"), "text": words });
        self.post(&format!("{COMPANY}/inboxes/inb_app/messages"), &body).await
    }

    async fn add(&self, threads: Range<u64>) -> Result<(), Failure> {
        let added = stream::iter(threads).map(|it| self.add_thread(it));
        added.buffer_unordered(2 * REQUESTS_AT_ONCE).try_collect::<()>().await?;
        self.until_indexed().await
    }

    /// One case in 50 is open, and one in 7 has a tag.
    async fn add_thread(&self, nth: u64) -> Result<(), Failure> {
        let mut posted = Value::Null;
        for number in nth * THREAD_LEN..(nth + 1) * THREAD_LEN {
            let words: Vec<&str> = self.words.text(number).take(WORD_COUNT).collect();
            let (customer, words) =
                (format!("customer{nth}"), format!("{} order A{number}", words.join(" ")));
            posted = self.write(&customer, &number.to_string(), &words).await?;
        }
        let status = if nth.is_multiple_of(50) { "CASE_STATUS_OPEN" } else { "CASE_STATUS_SOLVED" };
        let case = json!({ "status": status, "title": "Order", "addTags": Vec::from_iter(nth.is_multiple_of(7).then_some("refund")) });
        self.post(&format!("{AGENT}/threads/{}/case", text(&posted, "thread_id")), &case).await?;
        self.post(&format!("{COMPANY}/contacts/{}:close", text(&posted, "contact_id")), &json!({})).await?;
        if nth.is_multiple_of(5_000) {
            eprintln!("{} messages are stored", nth * THREAD_LEN);
        }
        Ok(())
    }

    async fn search(&self, query: &str) -> Result<Value, Failure> {
        let found = self
            .post(&format!("{AGENT}/threads:search"), &json!({ "companyId": "cmp_bench", "query": query }))
            .await?;
        if field(&found, "incomplete") == true {
            Err(Failure::new("the index is incomplete"))
        } else {
            Ok(found)
        }
    }

    async fn until_indexed(&self) -> Result<(), Failure> {
        within(PATIENCE, "a complete index", async || self.search("nothing").await).await.map(drop)
    }

    /// How many rows or hits the answer has. A request that begins with a slash is a list.
    async fn ask(&self, request: &str) -> Result<usize, Failure> {
        if request.starts_with('/') {
            let page = self.rest.get(&format!("{AGENT}{request}")).await.map_err(Failure::new)?;
            return Ok(list(&page, "rows").len() + list(&page, "counts").len());
        }
        let found = self.search(request).await?;
        Ok(["customers", "cases", "messages"].iter().map(|it| list(field(&found, it), "hits").len()).sum())
    }

    async fn measure(&self, thread_count: u64, verdict: &mut BenchVerdict) -> Result<(), Failure> {
        let words = &self.words.0;
        for case in [
            "open",
            "solved",
            "tagged",
            "counts",
            "address",
            "order_number",
            "frequent_word",
            "rare_word",
            "phrase",
        ] {
            let (mut times_ms, mut found_count_min) = (Vec::new(), usize::MAX);
            for round in 0..ROUND_COUNT {
                // Each round asks for another thread or word, so that no cache has its messages.
                let nth = thread_count * round as u64 / ROUND_COUNT as u64;
                let request = match case {
                    "open" => "/cases".to_owned(),
                    "solved" => "/cases?list=CASE_LIST_SOLVED".to_owned(),
                    "tagged" => "/cases?list=CASE_LIST_SOLVED&tag=refund".to_owned(),
                    "counts" => "/caseCounts".to_owned(),
                    "address" => format!("customer{nth}@example.com"),
                    "order_number" => format!("A{}", nth * THREAD_LEN),
                    "frequent_word" => words[round].clone(),
                    "rare_word" => words[2_000 + round].clone(),
                    _ => format!(
                        "\"{}\"",
                        self.words.text(nth * THREAD_LEN).take(3).collect::<Vec<_>>().join(" ")
                    ),
                };
                self.write("today", &format!("{} {case} {round}", unix_ms()), "Any news?").await?;
                let began = Instant::now();
                found_count_min = found_count_min.min(self.ask(&request).await?);
                times_ms.push(began.elapsed().as_millis());
            }
            times_ms.sort_unstable();
            let (p50_ms, max_ms) = (times_ms[ROUND_COUNT / 2], times_ms[ROUND_COUNT - 1]);
            let bars = [
                Bar::at_most("max_ms", max_ms, TIME_MS_MAX),
                Bar::above("found_count_min", found_count_min, 0),
            ];
            verdict.report(
                case,
                json!({ "p50_ms": p50_ms, "max_ms": max_ms, "found_count_min": found_count_min }),
                bars,
            );
        }
        Ok(())
    }
}
