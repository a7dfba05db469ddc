//! A simulation of the whole business. A seed makes a story (`generate`). Its people act on the real rules (`play`, `cluster`), and
//! reporting and billing read the logs (`outputs`). Every output must equal what the script says (`oracle`).
//!
//! `TRUNKLINE_STORY_SEEDS=2000` runs that many seeds, and `TRUNKLINE_STORY_SEED=17` one, whose story it prints.

mod centre;
mod cluster;
mod coverage;
mod diary;
mod figures;
mod generate;
mod oracle;
mod outbound;
mod outputs;
mod parts;
mod planted;
mod play;
mod random;
mod rare;
mod shrink;
mod spans;
mod story;

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Instant;

use trunkline_invariants::check_all;

use self::diary::Diary;
use self::planted::Fault;
use self::story::Story;
use crate::seeds::number;

/// How many seeds `./dev test` and `./dev test --long` run.
const SEED_COUNT: u64 = 60;
const SEED_COUNT_LONG: u64 = 5_000;
/// How many failing stories a run shrinks and prints.
const SHRUNK_COUNT_MAX: usize = 5;

#[test]
fn every_output_equals_the_script() {
    let long = number("TRUNKLINE_LONG") == Some(1);
    let count = number("TRUNKLINE_STORY_SEEDS").unwrap_or(if long { SEED_COUNT_LONG } else { SEED_COUNT });
    let only = number("TRUNKLINE_STORY_SEED");
    let seeds = only.map_or(1..=count, |it| it..=it);
    println!("seeds {} to {}", seeds.start(), seeds.end());
    let (started, mut happened, mut failed) = (Instant::now(), BTreeSet::new(), Vec::new());
    for story in seeds.map(generate::story) {
        if only.is_some() {
            println!("{story}");
        }
        match run(&story, None) {
            Ok(diary) => happened.extend(coverage::kinds(&story, &diary)),
            Err(difference) => {
                println!("seed {}: {difference}", story.seed);
                failed.push(story);
            }
        }
    }
    println!("{} failed, in {:.1} s", failed.len(), started.elapsed().as_secs_f64());
    let reports: Vec<String> = failed.into_iter().take(SHRUNK_COUNT_MAX).map(report).collect();
    assert!(reports.is_empty(), "\n{}", reports.join("\n"));
    let missing: Vec<_> = coverage::KINDS.iter().filter(|it| !happened.contains(*it)).collect();
    assert!(only.is_some() || count < SEED_COUNT || missing.is_empty(), "no story had {missing:?}");
}

#[test]
fn the_same_seed_writes_the_same_logs() {
    let logs = |seed| format!("{:?}", play::play(&generate::story(seed)).0);
    assert!(logs(1) == logs(1) && logs(1) != logs(2));
}

/// Plays a story. The error is the first output that differs from the oracle, else a broken invariant or a panic.
fn run(story: &Story, fault: Option<Fault>) -> Result<Diary, String> {
    let outcome = catch_unwind(AssertUnwindSafe(|| {
        let (mut history, diary) = play::play(story);
        let (expected, disputed) = oracle::expect(story, &diary);
        let computed = outputs::compute(story, &mut history, (&diary.contacts, &disputed), fault);
        let broken = || check_all(&history).first().map(|it| format!("invariant {it}"));
        expected.first_difference(&computed).or_else(broken).map_or(Ok(diary), Err)
    }));
    outcome.unwrap_or_else(|panic| {
        let text =
            panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref::<&str>().copied());
        Err(format!("panic: {}", text.unwrap_or_default()))
    })
}

fn first_difference(story: &Story, fault: Option<Fault>) -> Option<String> {
    run(story, fault).err()
}

/// The smallest form of a failing story, as prose. It fails in the same output, which the first word of a difference names.
fn report(story: Story) -> String {
    let output = |it: &Story| first_difference(it, None).map(|it| it.split(' ').take(1).collect::<String>());
    let (seed, failing) = (story.seed, output(&story));
    let story = shrink::shrink(story, |it| output(it) == failing);
    format!(
        "seed {seed}, shrunk:\n{story}First difference: {}\nagain: TRUNKLINE_STORY_SEED={seed} cargo test -p trunkline-sim --test it every_output\n",
        first_difference(&story, None).unwrap_or_default()
    )
}
