//! The invariants find the same violations in damaged logs, however small the parts are in which they are checked.

use std::collections::BTreeSet;

use trunkline_invariants::{Findings, History, INVARIANTS, Scratch, check_all, verify};
use trunkline_model::facts::{BillingFact, Delivered};
use trunkline_model::kernel::Rng;
use trunkline_model::vocabulary::{Cell, Millis};

use super::{generate, oracle, outputs, play, random};
use crate::seeds::number;

const STORY_COUNT: u64 = 8;

fn billed_story(seed: u64) -> History {
    let story = generate::story(seed);
    let (mut history, diary) = play::play(&story);
    outputs::compute(&story, &mut history, (&diary.contacts, &oracle::expect(&story, &diary).1), None);
    history
}

fn in_parts(history: &History, part_len_max: u64) -> Findings {
    let scratch = Scratch { held_len_max: 20_000, part_len_max, ..Scratch::default() };
    verify(history.logs(), INVARIANTS, &[], &scratch).unwrap()
}

#[test]
fn small_parts_find_what_one_part_finds() {
    let stories = (1..=number("TRUNKLINE_PARTS_SEEDS").unwrap_or(STORY_COUNT)).map(billed_story);
    let mut broken = BTreeSet::new();
    for (mut history, seed) in stories.chain([random::with_campaign(0)]).zip(1..) {
        damage(&mut history, &mut Rng(seed));
        let whole = check_all(&history);
        assert_eq!(in_parts(&history, 20).violations, whole, "seed {seed}");
        broken.extend(whole.iter().map(|it| it.invariant));
    }
    assert!(broken.len() >= 12, "the damage broke only {broken:?}");
}

#[test]
fn an_invoice_that_differs_from_its_items_is_found_or_named_as_not_checked() {
    let mut history = billed_story(1);
    let lines = history.billing.iter_mut().flat_map(|(_, it)| &mut it.outcome.facts).filter_map(|it| {
        match &mut it.fact {
            BillingFact::InvoiceIssued { document, .. } => Some(&mut document.as_mut()?.lines),
            _ => None,
        }
    });
    // Too little to change an amount.
    lines
        .flatten()
        .filter(|it| it.billed_ms > Millis::ZERO)
        .for_each(|it| it.billed_ms = it.billed_ms + Millis(1));
    let unexplained = |findings: &Findings| -> BTreeSet<String> {
        let found = findings
            .violations
            .iter()
            .filter(|it| it.message.ends_with("charges 1 ms more than the report explains"));
        found.map(|it| it.subject.split(' ').take(2).collect::<Vec<_>>().join(" for ")).collect()
    };
    let (whole, divided) = (in_parts(&history, Scratch::default().part_len_max), in_parts(&history, 0));
    assert_eq!(whole.remarks, [""; 0]);
    let missed = &unexplained(&whole) - &unexplained(&divided);
    assert!(!missed.is_empty(), "{whole:?}");
    for invoice in missed {
        assert!(divided.remarks.iter().any(|it| it.contains(&invoice)), "{invoice}: {:?}", divided.remarks);
    }
}

fn damage(history: &mut History, random: &mut Rng) {
    lose_and_repeat(&mut history.contacts, random);
    lose_and_repeat(&mut history.routing, random);
    lose_and_repeat(&mut history.agents, random);
    lose_and_repeat(&mut history.billing, random);
    lose_and_repeat(&mut history.threads, random);
    lose_and_repeat(&mut history.campaigns, random);
}

fn lose_and_repeat<F: Clone>(log: &mut Vec<(Cell, Delivered<F>)>, random: &mut Rng) {
    for record in std::mem::take(log) {
        let count = match random.below(50) {
            0 => 0,
            1 => 2,
            _ => 1,
        };
        log.extend(std::iter::repeat_n(record, count));
    }
}
