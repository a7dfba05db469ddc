//! Hundreds of thousands of contacts of one company arrive at once, with `TRUNKLINE_LONG=1` a million. Measures how many of them the
//! router keeps and how other companies are affected.

#![allow(clippy::unwrap_used, reason = "tests")]

use std::time::{Duration, Instant};

use allocation_counter::measure;
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{CELL_WAITING_COUNT_MAX, CompanyId};
use trunkline_routing_rules::Output;

use super::*;

/// After this many contacts, every bounded structure is full.
const FILLING_COUNT: usize = 100_000;
const ARRIVAL_COUNT: usize = 200_000;
const ARRIVAL_COUNT_LONG: usize = 1_000_000;
/// Facts per record, as a media node's forwarder batches them under load.
const RECORD_FACTS: usize = 500;
/// Records of the flood between two calls of another company.
const BETWEEN: usize = 4;

struct Flood {
    router: Router,
    logs: Logs,
    rng: Rng,
    company: CompanyId,
    came: usize,
    turned_away: usize,
    /// The time and the allocation count of each input of another company.
    others: Vec<(Duration, u64)>,
}

impl Flood {
    fn handle(&mut self, input: Input) -> Vec<Output> {
        self.logs.now = self.logs.now + Millis(1);
        self.router.handle(self.logs.now, input);
        std::iter::from_fn(|| self.router.poll()).collect()
    }

    fn record(&mut self, facts: Vec<ContactFact>) -> Vec<Output> {
        let position = self.logs.position(1);
        let outcome = record(self.logs.now.0, position, facts);
        self.handle(Input::Contacts { position: Position(position), outcome })
    }

    /// Contacts arrive for which no agent is free; a rejected contact is disconnected, as its media node is told.
    fn comes(&mut self) {
        let (queue_id, _) = self.logs.queues[0].clone();
        let call = Call {
            company_id: self.company.clone(),
            queue_id,
            enqueued_at: self.logs.now,
            required_skills: vec![Clause::has(id("skl_nobody-has"))],
            ..self.logs.call.clone()
        };
        let of = |contact_id| Call { contact_id, ..call.clone() };
        let requested = (0..RECORD_FACTS)
            .map(|nth| of(id(&format!("ctc_{:08}-flood", self.came + nth))).requested())
            .collect();
        self.came += RECORD_FACTS;
        let mut gone = Vec::new();
        for output in self.record(requested) {
            let Output::TurnAway(command) = output else { continue };
            self.turned_away += 1;
            let call = of(command.contact_id);
            gone.extend([call.flowed_out(FlowOutReason::QueueFull), call.ended(ContactEndCause::FlowedOut)]);
        }
        self.record(gone);
    }

    /// Another company's contact comes, is given an agent by the same input, and hangs up.
    fn somebody_else_comes(&mut self) {
        let input = self.logs.arrives(&mut self.rng);
        let (mut took, mut outputs) = (Duration::ZERO, Vec::with_capacity(8));
        let counted = measure(|| {
            let began = Instant::now();
            outputs = self.handle(input);
            took = began.elapsed();
        });
        self.others.push((took, counted.count_total));
        let wishes = outputs.into_iter().find_map(|output| match output {
            Output::Reserve(wishes) => Some(wishes),
            _ => None,
        });
        let wish = wishes.expect("an agent is free, and the flood cannot have him").remove(0);
        let gone = Call { contact_id: wish.contact_id, ..self.logs.call.clone() };
        self.record(vec![gone.ended(ContactEndCause::Abandoned)]);
        self.handle(Input::ReservationsAnswered { answers: vec![(wish.offer_id, Ok(1))] });
    }

    fn goes_on_to(&mut self, came: usize) {
        while self.came < came {
            (0..BETWEEN).for_each(|_| self.comes());
            self.somebody_else_comes();
        }
    }

    /// The median time and allocation count of other companies' inputs since the last call of this function.
    fn noticed(&mut self) -> (Duration, u64) {
        let others = std::mem::take(&mut self.others);
        let (mut took, mut counts): (Vec<Duration>, Vec<u64>) = others.into_iter().unzip();
        took.sort_unstable();
        counts.sort_unstable();
        (took[took.len() / 2], counts[counts.len() / 2])
    }
}

#[test]
fn a_flood_of_one_company_takes_a_bounded_memory_and_nobody_else_waits_for_it() {
    let long = std::env::var("TRUNKLINE_LONG").is_ok_and(|it| it == "1");
    let arrival_count = if long { ARRIVAL_COUNT_LONG } else { ARRIVAL_COUNT };
    let mut rng = Rng(1);
    let size = Size { agents: 100, waiting: 0, skills: 5, queues: 10, room: 0 };
    let (router, logs) = Logs::begin(size, &mut rng);
    let company = id("cmp_flood");
    let mut flood = Flood { router, logs, rng, company, came: 0, turned_away: 0, others: Vec::new() };
    (0..500).for_each(|_| flood.somebody_else_comes());
    let (calm, calm_count) = flood.noticed();

    let began = Instant::now();
    let filled = measure(|| flood.goes_on_to(FILLING_COUNT));
    flood.others.reserve(arrival_count / RECORD_FACTS);
    let rest = measure(|| flood.goes_on_to(arrival_count));
    let (during, during_count) = flood.noticed();
    let waiting = flood.router.book().waiting_count();
    println!(
        "{arrival_count} came in {:?}, {waiting} wait; {} MB at most, and {} kB more from the 100,000th to the last; \
         an input of somebody else took {calm:?} before and {during:?} meanwhile",
        began.elapsed(),
        filled.bytes_max >> 20,
        rest.bytes_current >> 10,
    );
    assert_eq!(waiting, CELL_WAITING_COUNT_MAX as usize);
    assert_eq!(flood.turned_away, arrival_count - waiting, "each is told, with its reason in the log");
    assert!(filled.bytes_max < 100 << 20, "{filled:?}");
    assert!(rest.bytes_current < 1 << 20, "{rest:?}");
    assert!(
        during_count <= calm_count + calm_count / 2,
        "{during_count} allocations instead of {calm_count}"
    );
}
