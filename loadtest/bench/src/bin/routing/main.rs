//! Measures the cost of one input to the pure core of routing, at three sizes of a cell.
//!
//! A [`Router`] receives new contacts, and agents that answer or become free, as its logs would report them. It
//! requests reservations and offers, which the bench grants and answers at once. The bench measures the time of the
//! router alone, from an input until its last output, without log or network. An input is one record or one answer; the
//! way of a contact from the queue to its end takes eight of them.
//!
//! There are two cases. In *queueing*, every agent talks and many contacts wait, so that each agent who becomes free
//! gets the first contact that the agent can serve. In *idle*, no contact waits and most agents are idle, so that each
//! new contact gets the longest idle agent who can serve it.

mod floor;

use std::collections::VecDeque;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Parser;
use hdrhistogram::Histogram;
use serde_json::{Value, json};
use trunkline_model::kernel::Engine;
use trunkline_model::kernel::Rng;
use trunkline_model::samples::Call;
use trunkline_model::vocabulary::Millis;
use trunkline_rig::{Bar, BenchVerdict};
use trunkline_routing_rules::{Input, Output, Router};

use crate::floor::{Logs, Size};

/// The pure core of routing.
#[derive(Debug, Parser)]
#[command(name = "trunkline-bench-routing")]
struct Args {
    /// Contacts whose way is timed, at each size.
    #[arg(long, default_value_t = 50_000, value_parser = clap::value_parser!(u64).range(100..=10_000_000))]
    contacts: u64,
    /// How often the size is measured; medians are given.
    #[arg(long, default_value_t = 7, value_parser = clap::value_parser!(u64).range(1..=99))]
    rounds: u64,
    /// What decides who can do what, and who calls.
    #[arg(long, default_value_t = 1)]
    seed: u64,
}

/// Inputs a second on one core, at the first size.
const PER_S_MIN: u64 = 200_000;
const SKILLS: usize = 50;
const QUEUES: usize = 200;
const SIZES: [(usize, usize, usize); 3] =
    [(1, 10_000, 2_000), (10, 100_000, 20_000), (100, 1_000_000, 200_000)];

/// The contacts that wait when the measurement begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Case {
    Queueing,
    Idle,
}

struct Round {
    inputs: u64,
    spent: Duration,
    times: Histogram<u64>,
    bytes: u64,
    allocations: u64,
}

/// A router under way, and the world around it.
struct Cell {
    router: Router,
    logs: Logs,
    rng: Rng,
    talks: VecDeque<Call>,
    /// Absent while nothing is measured.
    round: Option<Round>,
}

impl Cell {
    fn new(size: Size, seed: u64) -> Self {
        let mut rng = Rng(seed);
        let (router, logs) = Logs::begin(size, &mut rng);
        Self { router, logs, rng, talks: VecDeque::new(), round: None }
    }

    /// Gives the router an input, and does at once whatever it asks for.
    fn give(&mut self, input: Input) {
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            for output in self.handle(input) {
                match output {
                    Output::Reserve(wishes) => {
                        let mut answers = Vec::new();
                        for wish in wishes {
                            let (talk, reserved) = self.logs.grants(
                                wish.contact_id,
                                wish.queue_id,
                                wish.agent_id,
                                wish.offer_id,
                            );
                            answers.push((talk.offer_id.clone(), Ok(talk.token)));
                            self.talks.push_back(talk);
                            inputs.push_back(reserved);
                        }
                        inputs.push_front(Input::ReservationsAnswered { answers });
                    }
                    Output::Offer(offer) => {
                        inputs.push_back(Input::OfferTaken { offer_id: offer.offer_id.clone() });
                        let talk =
                            self.talks.iter().rev().find(|talk| talk.offer_id == offer.offer_id).cloned();
                        inputs.extend(talk.map(|talk| self.logs.answers(&talk)).into_iter().flatten());
                    }
                    Output::Append(_) | Output::Cancel(_) | Output::Release(_) | Output::TurnAway(_) => {}
                }
            }
        }
    }

    fn handle(&mut self, input: Input) -> Vec<Output> {
        // A call at a time, as at some hundred contacts a second.
        self.logs.now = self.logs.now + Millis(1);
        let (router, now) = (&mut self.router, self.logs.now);
        let Some(round) = &mut self.round else {
            router.handle(now, input);
            return std::iter::from_fn(|| router.poll()).collect();
        };
        let mut outputs = Vec::with_capacity(8);
        let mut took = Duration::ZERO;
        let counted = allocation_counter::measure(|| {
            let began = Instant::now();
            router.handle(now, input);
            while let Some(output) = router.poll() {
                outputs.push(output);
            }
            took = began.elapsed();
        });
        round.inputs += 1;
        round.spent += took;
        round.times.saturating_record(u64::try_from(took.as_nanos()).unwrap_or(u64::MAX).max(1));
        round.bytes += counted.bytes_total;
        round.allocations += counted.count_total;
        outputs
    }

    fn arrives(&mut self) {
        let input = self.logs.arrives(&mut self.rng);
        self.give(input);
    }

    fn ends(&mut self) {
        if let Some(talk) = self.talks.pop_front() {
            self.logs.ends(&talk).into_iter().for_each(|input| self.give(input));
        }
    }

    fn waiting(&self) -> usize {
        self.router.book().waiting_count()
    }

    fn measure(&mut self, contacts: u64) -> Round {
        let times = Histogram::new_with_bounds(1, 10_000_000_000, 3).expect("the bounds are in order");
        self.round = Some(Round { inputs: 0, spent: Duration::ZERO, times, bytes: 0, allocations: 0 });
        for _ in 0..contacts {
            self.ends();
            self.arrives();
        }
        self.round.take().expect("it was put there above")
    }
}

/// A cell where it is to be measured.
fn ready(case: Case, size: Size, seed: u64) -> Cell {
    let began = Instant::now();
    let mut cell = Cell::new(size, seed);
    match case {
        Case::Queueing => {
            while cell.waiting() < size.waiting {
                cell.arrives();
            }
        }
        // A fifth of the agents talks.
        Case::Idle => {
            for _ in 0..size.agents / 5 {
                cell.arrives();
            }
        }
    }
    eprintln!(
        "bench: {case:?} {size:?}: {} talk, {} wait; ready after {:?}",
        cell.talks.len(),
        cell.waiting(),
        began.elapsed()
    );
    cell
}

/// What the round in the middle came to.
fn median(mut rounds: Vec<Round>, (talking, waiting): (usize, usize)) -> Value {
    rounds.sort_by_key(|round| round.spent);
    let median = &rounds[rounds.len() / 2];
    let per_input = |sum: u64| sum / median.inputs.max(1);
    let us = |quantile| median.times.value_at_quantile(quantile) as f64 / 1_000.0;
    json!({
        "per_s": (median.inputs as f64 / median.spent.as_secs_f64()) as u64,
        "mean_ns": per_input(u64::try_from(median.spent.as_nanos()).unwrap_or(u64::MAX)),
        "p50_us": us(0.5), "p99_us": us(0.99), "max_us": median.times.max() as f64 / 1_000.0,
        "bytes_per_input": per_input(median.bytes), "allocations_per_input": per_input(median.allocations),
        "inputs": median.inputs, "talking": talking, "waiting": waiting,
    })
}

fn main() -> ExitCode {
    let args = Args::parse();
    let mut verdict = BenchVerdict::new("routing", std::path::Path::new("."));
    for case in [Case::Queueing, Case::Idle] {
        let name = format!("{case:?}").to_lowercase();
        let mut points: Vec<(usize, f64)> = Vec::new();
        let size = |agents, waiting| Size { agents, waiting, skills: SKILLS, queues: QUEUES, room: u32::MAX };
        let mut cells = SIZES.map(|(_, agents, waiting)| ready(case, size(agents, waiting), args.seed));
        let people = cells.each_ref().map(|cell| (cell.talks.len(), cell.waiting()));
        // By turns: a machine that others use too is fast in one minute and slow in the next.
        let mut rounds = SIZES.map(|_| Vec::new());
        for _ in 0..args.rounds {
            for (cell, rounds) in cells.iter_mut().zip(&mut rounds) {
                rounds.push(cell.measure(args.contacts));
            }
        }
        for (((times, agents, waiting), rounds), people) in SIZES.into_iter().zip(rounds).zip(people) {
            let ours = median(rounds, people);
            points.push((agents + waiting, ours["mean_ns"].as_f64().unwrap_or(f64::MAX)));
            let per_s = ours["per_s"].as_u64().unwrap_or(0);
            let figures = json!({
                "ours": ours, "size": {"agents": agents, "waiting": waiting, "skills": SKILLS, "queues": QUEUES},
                "measured": "the router alone, one core: from an input until its last output is taken", "rounds": args.rounds,
            });
            let bar = (times == 1).then(|| Bar::at_least("per_s", per_s, PER_S_MIN));
            verdict.report(&format!("{name}/size={times}"), figures, bar);
        }
        let (first, first_ns) = points[0];
        for (n, ns) in &points[1..] {
            let (cost, log_n) = (ns / first_ns, (*n as f64).ln() / (first as f64).ln());
            let figures = json!({"cost": cost, "log_n": log_n});
            verdict.report(
                &format!("{name}/growth={}", n / first),
                figures,
                [Bar::at_most("cost", cost, log_n)],
            );
        }
    }
    verdict.conclude()
}
