//! The figures of a bench, their bars, and its verdict.

use std::fmt::Display;
use std::path::Path;
use std::process::ExitCode;

use serde::Serialize;
use serde_json::json;

use crate::machine;

/// A figure compared with its limit. NaN misses every limit.
#[derive(Debug, Serialize)]
pub struct Bar {
    bar: String,
    met: bool,
}

impl Bar {
    pub fn at_most<T: PartialOrd + Display>(figure: &str, value: T, limit: T) -> Self {
        Self { met: value <= limit, bar: format!("{figure} is {value}, must be at most {limit}") }
    }

    pub fn below<T: PartialOrd + Display>(figure: &str, value: T, limit: T) -> Self {
        Self { met: value < limit, bar: format!("{figure} is {value}, must be below {limit}") }
    }

    pub fn at_least<T: PartialOrd + Display>(figure: &str, value: T, limit: T) -> Self {
        Self { met: value >= limit, bar: format!("{figure} is {value}, must be at least {limit}") }
    }

    pub fn above<T: PartialOrd + Display>(figure: &str, value: T, limit: T) -> Self {
        Self { met: value > limit, bar: format!("{figure} is {value}, must be above {limit}") }
    }

    /// A condition without a limit, such as the equality of two reports.
    pub fn holds(condition: &str, met: bool) -> Self {
        Self { met, bar: condition.to_owned() }
    }

    pub fn met(&self) -> bool {
        self.met
    }
}

/// Prints the figures of a bench, and collects the bars that they miss.
#[derive(Debug)]
pub struct BenchVerdict {
    bench: String,
    machine: String,
    bar_count: usize,
    missed: Vec<String>,
}

impl BenchVerdict {
    /// `dir` is on the disk that the bench uses.
    pub fn new(bench: &str, dir: &Path) -> Self {
        Self { bench: bench.to_owned(), machine: machine(dir), bar_count: 0, missed: Vec::new() }
    }

    /// Prints the figures of one case with their bars, as a line of JSON.
    pub fn report(&mut self, case: &str, figures: impl Serialize, bars: impl IntoIterator<Item = Bar>) {
        let bars: Vec<Bar> = bars.into_iter().collect();
        self.bar_count += bars.len();
        self.missed.extend(bars.iter().filter(|it| !it.met).map(|it| format!("{case}: {}", it.bar)));
        let build = if cfg!(debug_assertions) { "debug" } else { "release" };
        let line = json!({
            "bench": self.bench, "case": case, "figures": figures, "bars": bars, "pass": bars.iter().all(Bar::met),
            "build": build, "machine": self.machine,
        });
        println!("{line}");
    }

    /// Prints the last line. A bench that has judged no bar fails too.
    pub fn conclude(&self) -> ExitCode {
        let passed = self.bar_count > 0 && self.missed.is_empty();
        let verdict = if passed { "passed" } else { "failed" };
        println!(
            "{}",
            json!({"bench": self.bench, "verdict": verdict, "bar_count": self.bar_count, "missed": self.missed})
        );
        if passed { ExitCode::SUCCESS } else { ExitCode::FAILURE }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bar_compares_as_its_name_says_and_nan_misses() {
        let met = |bar: fn(&str, f64, f64) -> Bar| [1.0, 2.0, 3.0, f64::NAN].map(|it| bar("x", it, 2.0).met);
        assert_eq!(met(Bar::at_most), [true, true, false, false]);
        assert_eq!(met(Bar::below), [true, false, false, false]);
        assert_eq!(met(Bar::at_least), [false, true, true, false]);
        assert_eq!(met(Bar::above), [false, false, true, false]);
    }

    #[test]
    fn a_bench_passes_only_when_it_has_bars_and_meets_all_of_them() {
        let mut verdict = BenchVerdict::new("log", Path::new("."));
        verdict.report("without a bar", (), []);
        assert_eq!(verdict.conclude(), ExitCode::FAILURE);
        verdict.report("fast", (), [Bar::at_most("p99_ms", 5, 10)]);
        assert_eq!(verdict.conclude(), ExitCode::SUCCESS);
        verdict.report("slow", (), [Bar::at_most("p99_ms", 11, 10), Bar::holds("nothing is lost", true)]);
        verdict.report("fast again", (), [Bar::at_most("p99_ms", 5, 10)]);
        assert_eq!(verdict.conclude(), ExitCode::FAILURE);
        assert_eq!(verdict.missed, ["slow: p99_ms is 11, must be at most 10"]);
    }
}
