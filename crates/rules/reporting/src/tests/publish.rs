use proptest::prelude::*;

use super::company;
use super::periods::at;
use crate::publish::{LATE_MS, Measurement, OPEN_MS_MAX, Published, Span};
use trunkline_model::facts::{Figure, FiguresPublished, LogFact, ReportFact};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{FactRecorder, id};
use trunkline_model::vocabulary::{EventId, Millis, Timestamp};

const HOUR: i64 = 3_600_000;

/// 24 December in Berlin.
fn day() -> Span {
    Span {
        company_id: company(),
        period: "2026-12-24".to_owned(),
        time_zone: "Europe/Berlin".to_owned(),
        from: at("2026-12-23T23:00:00Z"),
        to: at("2026-12-24T23:00:00Z"),
    }
}

fn figure(queue: Option<&str>, name: &str, numerator: u64) -> Figure {
    let queue_id = queue.map(id);
    Figure { queue_id, name: name.to_owned(), definition_version: 1, numerator, denominator: 1 }
}

fn answered(count: u64) -> Measurement {
    let figures = vec![figure(Some("que_a"), "answered", count), figure(None, "answered", count)];
    Measurement { figures, open_since: None }
}

/// Records what was decided at that time, as the log would.
fn record(published: &mut Published, pen: &mut FactRecorder, at: Timestamp, fact: FiguresPublished) {
    published.fold(&pen.write(at.0, ReportFact::FiguresPublished(fact)));
}

fn revision(published: &Published, period: &str) -> Option<u32> {
    published.outline(&company(), period).map(|it| it.revision)
}

#[test]
fn a_day_is_published_when_its_late_facts_had_their_time_and_no_contact_goes_on() {
    let span = day();
    let opened = span.to - Millis(HOUR);
    let open = |open_since| Measurement { open_since, ..answered(3) };
    for (heard_to, open_since, expected) in [
        (span.to, None, false),
        (span.to + LATE_MS - Millis(1), None, false),
        (span.to + LATE_MS, None, true),
        (span.to + LATE_MS, Some(opened), false),
        (opened + OPEN_MS_MAX - Millis(1), Some(opened), false),
        (opened + OPEN_MS_MAX, Some(opened), true),
    ] {
        let decided = span.decide(None, open(open_since), heard_to, None);
        assert_eq!(decided.is_some(), expected, "{heard_to} {open_since:?}");
    }
    let first = span.decide(None, answered(3), span.to + LATE_MS, Some(&id("evt_early"))).unwrap();
    assert_eq!((first.revision, first.corrections.len(), first.cause), (1, 0, None));
}

#[test]
fn a_restatement_appears_exactly_when_a_published_figure_changes() {
    let (mut published, mut pen, span) = (Published::default(), FactRecorder::default(), day());
    let heard_to = span.to + LATE_MS;
    let first = span.decide(None, answered(3), heard_to, None).unwrap();
    record(&mut published, &mut pen, heard_to, first.clone());
    assert_eq!(revision(&published, "2026-12-24"), Some(1));

    let cause: EventId = id("evt_c-late-7");
    assert_eq!(span.decide(Some(&first), answered(3), heard_to, Some(&cause)), None);
    let mut other_version = answered(3);
    other_version.figures.iter_mut().for_each(|it| it.definition_version = 2);
    assert_eq!(span.decide(Some(&first), other_version, heard_to, Some(&cause)), None);

    // The contact is live again, but that does not delay a correction that is already known.
    let late = Measurement { open_since: Some(span.from), ..answered(4) };
    let second = span.decide(Some(&first), late, heard_to, Some(&cause)).unwrap();
    assert_eq!((second.revision, &second.cause), (2, &Some(cause)));
    let told: Vec<_> = second
        .corrections
        .iter()
        .map(|it| (it.queue_id.is_some(), it.name.as_str(), it.old_numerator, it.new_numerator))
        .collect();
    assert_eq!(told, [(false, "answered", 3, 4), (true, "answered", 3, 4)]);

    record(&mut published, &mut pen, heard_to + Millis(HOUR), second);
    assert_eq!(revision(&published, "2026-12-24"), Some(2));
    // An older revision that arrives late changes nothing.
    record(&mut published, &mut pen, heard_to, first);
    assert_eq!((revision(&published, "2026-12-24"), revision(&published, "2026-12")), (Some(2), None));
}

#[test]
fn a_figure_that_is_new_or_gone_is_corrected_from_or_to_nothing() {
    let span = day();
    let with = |names: &[&str]| Measurement {
        figures: names.iter().map(|name| figure(None, name, 5)).collect(),
        open_since: None,
    };
    let heard_to = span.to + LATE_MS;
    let first = span.decide(None, with(&["abandoned", "answered"]), heard_to, None).unwrap();
    let second = span.decide(Some(&first), with(&["answered", "entered"]), heard_to, None).unwrap();
    let told = second.corrections.iter();
    let told: Vec<_> = told
        .map(|it| {
            let old = (it.old_numerator, it.old_denominator);
            (it.name.as_str(), old, (it.new_numerator, it.new_denominator))
        })
        .collect();
    assert_eq!(told, [("abandoned", (5, 1), (0, 0)), ("entered", (0, 0), (5, 1))]);
}

#[test]
fn the_days_and_months_that_are_over_are_awaited_once_whatever_the_clocks_do() {
    let (mut published, mut pen) = (Published::default(), FactRecorder::default());
    let awaited = |published: &Published, first_at, heard_to| {
        let first_at = Some(at(first_at));
        let spans = published.awaited(&company(), "Europe/Berlin", first_at, at(heard_to)).unwrap();
        spans.into_iter().map(|it| (it.period, it.to.since(it.from).0 / HOUR)).collect::<Vec<_>>()
    };
    let hours = |list: &[(&str, i64)]| list.iter().map(|it| (it.0.to_owned(), it.1)).collect::<Vec<_>>();
    // The clocks go forward on 29 March 2026.
    let began = "2026-03-28T09:00:00Z";
    assert_eq!(awaited(&published, began, "2026-03-28T23:14:59Z"), hours(&[]));
    assert_eq!(awaited(&published, began, "2026-03-28T23:15:00Z"), hours(&[("2026-03-28", 24)]));
    let (first_days, april) = ([("2026-03-28", 24), ("2026-03-29", 23)], "2026-03-31T22:15:00Z");
    assert_eq!(awaited(&published, began, "2026-03-30T12:00:00Z"), hours(&first_days));
    let all = [&first_days[..], &[("2026-03-30", 24), ("2026-03-31", 24), ("2026-03", 743)]].concat();
    assert_eq!(awaited(&published, began, april), hours(&all));

    let first_at = Some(at(began));
    let now = at("2026-03-30T12:00:00Z");
    for span in published.awaited(&company(), "Europe/Berlin", first_at, now).unwrap() {
        let fact = span.decide(None, answered(1), at(april), None).unwrap();
        record(&mut published, &mut pen, at(april), fact);
    }
    assert_eq!(awaited(&published, began, april), hours(&all[2..]));
    let holding: Vec<_> = published.holding(&company(), at("2026-03-29T21:59:59Z")).collect();
    assert_eq!(holding.iter().map(|it| it.period.as_str()).collect::<Vec<_>>(), ["2026-03-29"]);
    assert!(published.awaited(&company(), "Mars/Olympus", first_at, at(april)).is_err());
    assert!(published.awaited(&id("cmp_quiet"), "UTC", None, at(april)).unwrap().is_empty());
}

#[test]
fn a_company_with_years_of_calls_gets_every_month_and_the_days_of_the_last_two() {
    let (first_at, heard_to) = (Some(at("2023-02-28T10:00:00Z")), at("2026-12-20T12:00:00Z"));
    let awaited = Published::default().awaited(&company(), "UTC", first_at, heard_to).unwrap();
    assert_eq!(awaited.first().unwrap().period, "2026-10-19");
    assert_eq!(awaited.last().unwrap().period, "2026-11");
    assert_eq!((awaited[62].period.as_str(), awaited.len()), ("2023-02", 62 + 11 + 12 + 12 + 11));
}

#[test]
fn an_import_before_published_periods_and_a_day_that_was_held_up_are_awaited() {
    let (mut published, mut pen) = (Published::default(), FactRecorder::default());
    let (began, now) = (Some(at("2026-10-30T10:00:00Z")), at("2026-11-02T10:00:00Z"));
    for span in published.awaited(&company(), "UTC", began, now).unwrap() {
        if span.period != "2026-10-31" {
            record(&mut published, &mut pen, now, span.decide(None, answered(1), now, None).unwrap());
        }
    }
    let awaited = |first_at| {
        let spans = published.awaited(&company(), "UTC", first_at, now).unwrap();
        spans.into_iter().map(|it| it.period).collect::<Vec<_>>()
    };
    assert_eq!(awaited(began), ["2026-10-31"]);
    let mut months = awaited(Some(at("2026-07-05T10:00:00Z")));
    months.retain(|it| it.len() == "2026-07".len());
    assert_eq!(months, ["2026-07", "2026-08", "2026-09"]);
}

#[test]
fn a_period_of_earlier_rules_is_measured_again_and_its_correction_names_the_change() {
    let (mut published, mut pen, span) = (Published::default(), FactRecorder::default(), day());
    let heard_to = span.to + LATE_MS;
    let first = span.decide(None, answered(3), heard_to, None).unwrap();
    assert_eq!(first.rule_change, "");
    let first = FiguresPublished { rules_version: 0, ..first };
    record(&mut published, &mut pen, heard_to, first.clone());
    assert_eq!(published.under_earlier_rules().collect::<Vec<_>>(), [day()]);
    assert_eq!(span.decide(Some(&first), answered(3), heard_to, None), None, "right figures stay");

    let second = span.decide(Some(&first), answered(2), heard_to, None).unwrap();
    assert!(second.rule_change.contains("A transfer is no second call."), "{second:?}");
    record(&mut published, &mut pen, heard_to, second.clone());
    assert_eq!(published.under_earlier_rules().count(), 0);
    let third = span.decide(Some(&second), answered(4), heard_to, Some(&id("evt_late"))).unwrap();
    assert_eq!(third.rule_change, "");
}

proptest! {
    /// However figures are ordered and repeated, and however often and in whatever order the log is folded.
    #[test]
    fn permuted_and_repeated_input_gives_identical_publications(
        values in proptest::collection::vec((0_u8..4, 0_u8..3, 0_u64..3), 1..12),
        order in any::<prop::sample::Index>(),
        late in 0_u64..3,
    ) {
        let span = day();
        let heard_to = span.to + LATE_MS;
        let mut figures: Vec<Figure> = Vec::new();
        for (queue, name, numerator) in values {
            let queue = format!("que_{queue}");
            let it = figure(Some(&queue), &format!("figure_{name}"), numerator);
            if figures.iter().all(|known| (&known.queue_id, &known.name) != (&it.queue_id, &it.name)) {
                figures.push(it);
            }
        }
        let mut permuted = figures.clone();
        permuted.rotate_left(order.index(figures.len()));
        permuted.extend(figures.iter().rev().cloned());
        let mut corrected = figures.clone();
        corrected[0].numerator = late;
        let changed = corrected != figures;

        let publish = |figures: &[Figure], corrected: &[Figure]| {
            let (mut published, mut pen) = (Published::default(), FactRecorder::default());
            let measured = |figures: &[Figure]| Measurement { figures: figures.to_vec(), open_since: None };
            let (mut facts, mut before) = (Vec::new(), None);
            for figures in [figures, figures, corrected, corrected] {
                let cause = id("evt_late");
                if let Some(fact) = span.decide(before.as_ref(), measured(figures), heard_to, Some(&cause)) {
                    before = Some(fact.clone());
                    let event = pen.write(heard_to.0, ReportFact::FiguresPublished(fact));
                    published.fold(&event);
                    facts.push(event);
                }
            }
            (published, facts)
        };
        let (published, facts) = publish(&figures, &corrected);
        let mut twice = corrected.clone();
        twice.extend(corrected.iter().rev().cloned());
        prop_assert_eq!(&publish(&permuted, &twice).1, &facts);
        prop_assert_eq!(facts.len(), 1 + usize::from(changed));
        prop_assert!(facts.iter().all(|it| it.fact.name() == "FiguresPublished"));

        let mut again = Published::default();
        facts.iter().rev().chain(&facts).for_each(|it| again.fold(it));
        prop_assert_eq!(again, published);
    }
}
