//! `./dev bench transcripts`: the time and memory of a search over one company's transcripts, with the service's index on disk.
//!
//! A transcript is a function of its number: 600 words, drawn from 20,000 by Zipf's law, and a booking number of its own. Each
//! candidate is checked against its transcript, which is generated again where the service reads it from a media node.

use std::io;
use std::time::Instant;

use serde_json::json;
use trunkline_model::vocabulary::CompanyId;
use trunkline_rig::{Bar, BenchVerdict};
use trunkline_runtime_host::search_index::SearchIndex;
use trunkline_search::{Codes, Query, entry};

use crate::vocabulary::Vocabulary;

const DAY_COUNT: u64 = 30;
const DAY_MS: u64 = 86_400_000;
/// Each of the two speakers has 30 lines of 10 words: a call of four minutes.
const LINE_COUNT: usize = 30;
const LINE_LEN: usize = 10;
/// As in the service.
const PAGE_LEN: usize = 20;
const CANDIDATE_COUNT_MAX: usize = 200;
const KEY: Option<u64> = Some(0x5eed);
const ROUND_COUNT: usize = 9;
const TIME_MS_MAX: f64 = 200.0;
const MEMORY_MIB_MAX: u64 = 64;

#[derive(Debug, clap::Args)]
pub struct Options {
    /// How many transcripts the company has, over 30 days.
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u64).range(1..=10_000_000))]
    count: u64,
}

struct Corpus {
    words: Vocabulary,
    count: u64,
    company_id: CompanyId,
    index: SearchIndex,
    byte_count: usize,
    _dir: tempfile::TempDir,
}

impl Corpus {
    fn build(count: u64) -> io::Result<Self> {
        let (words, dir) = (Vocabulary::new(), tempfile::tempdir()?);
        let (company_id, index) =
            ("cmp_bench".parse().map_err(io::Error::other)?, SearchIndex::new(dir.path().to_owned()));
        let mut corpus = Self { words, count, company_id, index, byte_count: 0, _dir: dir };
        for day in 0..DAY_COUNT {
            let numbers = (day * count).div_ceil(DAY_COUNT)..((day + 1) * count).div_ceil(DAY_COUNT);
            for first in numbers.clone().step_by(1_000) {
                let mut entries = Vec::new();
                for number in first..numbers.end.min(first + 1_000) {
                    let (at_ms, id) = ((number * DAY_COUNT * DAY_MS / count) as i64, format!("{number:030}"));
                    entries.extend(corpus.with_transcript(number, |speakers| {
                        entry(at_ms, &id, 1, KEY, Codes::ByPrefix, speakers)
                    }));
                }
                corpus.index.add(&corpus.company_id, (day * DAY_MS) as i64, &entries, || true)?;
                corpus.byte_count += entries.len();
            }
        }
        Ok(corpus)
    }

    fn with_transcript<T>(&self, number: u64, read: impl FnOnce(&[Vec<&str>]) -> T) -> T {
        let words: Vec<&str> = self.words.text(number).take(2 * LINE_COUNT * LINE_LEN).collect();
        let mut lines: Vec<String> = words.chunks(LINE_LEN).map(|it| it.join(" ")).collect();
        lines[1] += &format!(" {}", booking(number));
        read(&lines.chunks(LINE_COUNT).map(|it| it.iter().map(String::as_str).collect()).collect::<Vec<_>>())
    }

    fn matches(&self, query: &Query, number: u64) -> bool {
        self.with_transcript(number, |speakers| query.find(speakers).is_some())
    }

    /// The first page, and how many transcripts were read for it.
    fn search(&self, query: &Query) -> io::Result<(Vec<u64>, usize)> {
        let candidates = self.index.candidates(
            &self.company_id,
            &query.probe(KEY),
            0..i64::MAX,
            None,
            CANDIDATE_COUNT_MAX,
        )?;
        let mut read_count = 0;
        let numbers = candidates.iter().filter_map(|it| it.id.parse().ok()).inspect(|_| read_count += 1);
        let hits = numbers.filter(|it| self.matches(query, *it)).take(PAGE_LEN).collect();
        Ok((hits, read_count))
    }

    fn queries(&self) -> [(&'static str, Query); 5] {
        let word = |rank: usize| &self.words.0[rank];
        let texts = [
            ("a booking number of the oldest call", booking(0).to_string()),
            ("a word that no call has", "0absent".to_owned()),
            ("a word of most calls", word(5).clone()),
            ("two rare words", format!("{} {}", word(3_000), word(4_000))),
            ("a phrase of three words", format!("\"{} {} {}\"", word(3), word(20), word(40))),
        ];
        texts.map(|(name, text)| {
            (name, Query::parse(&text, Codes::ByPrefix).expect("it has a word, and is short"))
        })
    }

    fn measure(&self, verdict: &mut BenchVerdict) -> io::Result<()> {
        for (name, query) in self.queries() {
            let (mut times_ms, mut found) = (Vec::new(), (Vec::new(), 0));
            for _ in 0..ROUND_COUNT {
                let began = Instant::now();
                found = self.search(&query)?;
                times_ms.push(began.elapsed().as_micros() as f64 / 1_000.0);
            }
            times_ms.sort_by(f64::total_cmp);
            let (median_ms, max_ms) = (times_ms[ROUND_COUNT / 2], times_ms[ROUND_COUNT - 1]);
            let figures =
                json!({"hits": found.0.len(), "read": found.1, "median_ms": median_ms, "max_ms": max_ms});
            verdict.report(name, figures, [Bar::at_most("max_ms", max_ms, TIME_MS_MAX)]);
        }
        let status = std::fs::read_to_string("/proc/self/status")?;
        let peak_kib = status
            .lines()
            .find_map(|it| it.strip_prefix("VmHWM:")?.trim_end_matches("kB").trim().parse::<u64>().ok());
        let memory_mib =
            peak_kib.ok_or_else(|| io::Error::other("the system does not tell the peak memory"))? >> 10;
        let figures =
            json!({"count": self.count, "index_mib": self.byte_count >> 20, "memory_mib": memory_mib});
        verdict.report("memory", figures, [Bar::at_most("memory_mib", memory_mib, MEMORY_MIB_MAX)]);
        Ok(())
    }
}

fn booking(number: u64) -> u64 {
    10_000_000 + number * 7_919 % 90_000_000
}

pub fn run(options: &Options, verdict: &mut BenchVerdict) -> io::Result<()> {
    Corpus::build(options.count)?.measure(verdict)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_index_gives_the_page_that_reading_every_transcript_gives() {
        let corpus = Corpus::build(600).unwrap();
        for (name, query) in corpus.queries() {
            let read: Vec<u64> =
                (0..600).rev().filter(|it| corpus.matches(&query, *it)).take(PAGE_LEN).collect();
            assert_eq!(corpus.search(&query).unwrap().0, read, "{name}");
        }
    }

    #[test]
    #[ignore = "needs --long"]
    fn one_of_100_000_transcripts_is_found_by_reading_few_others() {
        let corpus = Corpus::build(100_000).unwrap();
        let (hits, read_count) = corpus.search(&corpus.queries()[0].1).unwrap();
        assert!(hits == [0] && read_count <= 20, "{hits:?} after reading {read_count}");
    }
}
