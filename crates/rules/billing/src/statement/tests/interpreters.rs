//! Interpreters' time on the invoice, and the way to it from the contacts.

use expect_test::expect;

use super::{FEBRUARY, MARCH, MIDDLE, PLAIN, Story, at, tariff};
use crate::tests::{Logs, call};
use trunkline_model::facts::{
    Activity, Boundary, ContactFact, Contract, Interpreter, Measure, Price, PricedPer, Steps,
};
use trunkline_model::samples::{euros, id};
use trunkline_model::vocabulary::{ContactEndCause, Millis, Party};
use trunkline_work::{ReportedCallerTime, WorkActivity, WorkSlice};

/// A line answers, joins after 10 s, and stays for `talk`. In seconds.
#[derive(Clone, Copy)]
struct Use {
    language: &'static str,
    passed_on: bool,
    talk: i64,
    /// The caller is cut off for this long before the end.
    outage: i64,
}

const SPANISH: Use = Use { language: "es", passed_on: false, talk: 20, outage: 0 };

impl Story {
    /// A call that begins at `from`. Its first interpreter joins 15 s later.
    fn interpreted(&mut self, from: i64, uses: &[Use]) -> &mut Self {
        self.call(from, &[PLAIN]);
        let (call, mut logs, mut ended) = (call(self.contacts.len() as u32), Logs::default(), from + 5);
        logs.contacts(at(from).0, [call.arrived()]);
        for it in uses {
            let (contact_id, joined) = (call.contact_id.clone(), ended + 10);
            ended = joined + it.talk;
            let (language, passed_on, since) = (it.language.to_owned(), it.passed_on, at(ended - it.outage));
            let interpreter =
                Interpreter { line_id: id("itp_lingua"), language: language.clone(), passed_on };
            let facts = [
                ContactFact::ConversationInterrupted {
                    contact_id: contact_id.clone(),
                    offer_id: None,
                    since,
                },
                ContactFact::ConversationResumed { contact_id: contact_id.clone(), offer_id: None },
                ContactFact::OutsideDisconnected {
                    contact_id,
                    company_id: call.company_id.clone(),
                    queue_id: id("que_one"),
                    visit: 1,
                    leg_id: id("leg_lingua"),
                    talked_ms: Millis::from_secs(it.talk + 10),
                    by: Party::Agent,
                    interpreter: Some(Box::new(interpreter)),
                    interpreted_ms: Millis::from_secs(it.talk),
                },
            ];
            logs.contacts(at(ended).0, facts);
            let slices = [(WorkActivity::Talk, at(joined), since), (WorkActivity::Outage, since, at(ended))];
            let slices = slices.into_iter().filter(|(_, from, to)| from < to);
            self.contacts.last_mut().unwrap().caller_times.push(ReportedCallerTime {
                activity: Activity::Interpreter,
                queue_id: id("que_one"),
                language,
                passed_on,
                slices: slices.map(|(activity, from, to)| WorkSlice::new(activity, from, to)).collect(),
            });
        }
        logs.contacts(at(ended).0, [call.ended(ContactEndCause::Completed)]);
        self.bill(logs);
        self
    }
}

fn price(name: &str, languages: &[&str]) -> Price {
    Price {
        languages: languages.iter().map(ToString::to_string).collect(),
        steps: Steps { first_ms: Millis(60_000), next_ms: Millis(60_000), ..Steps::EXACT },
        ..Price::new(name, Measure::InterpreterTime, euros("1.20"))
    }
}

#[test]
fn each_second_of_an_interpreter_is_charged_by_one_price_or_passed_on() {
    let outside = Price { activities: vec![Activity::Outside], ..super::minutes() };
    let mut story = Story::new([tariff([price("spanish", &["es"]), price("others", &[]), outside])]);
    story
        .interpreted(MIDDLE, &[Use { outage: 3, ..SPANISH }, Use { language: "uk", talk: 7, ..SPANISH }])
        .interpreted(MIDDLE + 100, &[Use { passed_on: true, talk: 40, ..SPANISH }])
        .interpreted(MIDDLE + 200, &[Use { talk: 0, ..SPANISH }])
        .check(expect![[r#"
            1/spanish: counted 64, other_languages -7, passed_on -40, rounding 43, billed 60
            1/others: counted 64, other_languages -17, passed_on -40, rounding 53, billed 60
            1/minutes: counted 240, not_counted/talk -150, not_counted/hold -60, not_counted/wrap_up -30, billed 0
        "#]]);
}

#[test]
fn increments_apply_to_a_contact_or_to_each_call() {
    for (priced_per, billed_ms) in [(PricedPer::Contact, 60_000), (PricedPer::Segment, 120_000)] {
        let mut story = Story::new([Contract { priced_per, ..tariff([price("all", &[])]) }]);
        let made = story.interpreted(MIDDLE, &[SPANISH, SPANISH]).statement("");
        assert_eq!((made.sections[0].lines[0].billed_ms.0, made.unexplained_count()), (billed_ms, 0));
    }
}

#[test]
fn interpreters_reconcile_across_the_ends_of_a_month_and_of_a_version() {
    for (boundary, priced_per) in [Boundary::Split, Boundary::Start]
        .into_iter()
        .flat_map(|it| [(it, PricedPer::Contact), (it, PricedPer::Segment)])
    {
        let first = Contract { priced_per, ..tariff([Price { boundary, ..price("all", &[]) }]) };
        for before in (0..=80).step_by(5) {
            let mut story = Story::new([first.clone()]);
            let second = Contract { version: 2, effective_at: at(MIDDLE), ..first.clone() };
            (story.terms, story.pen) = crate::tests::defined([(0, first.clone()), (at(MIDDLE).0, second)]);
            for edge in [FEBRUARY, MIDDLE, MARCH] {
                story.interpreted(edge - before, &[SPANISH, Use { outage: 5, ..SPANISH }]);
            }
            let made = story.statement("");
            assert_eq!(
                (made.sections.len(), &made.entries[..]),
                (2, &[][..]),
                "{boundary:?} {priced_per:?} {before}"
            );
        }
    }
}

#[test]
fn an_interpreter_that_only_one_side_has_is_unexplained() {
    let mut story = Story::new([tariff([price("all", &[])])]);
    story.interpreted(MIDDLE, &[SPANISH]);
    let facts = story.facts.clone();
    story.interpreted(MIDDLE + 100, &[Use { talk: 30, ..SPANISH }]).facts = facts;
    story.contacts[0].caller_times.clear();
    story.check(expect![[r#"
        1/all: counted 30, rounding 40, unexplained -10, billed 60
        unexplained: ctc_c1 que_one 20000
        unexplained: ctc_c2 que_one -30000
    "#]]);
}
