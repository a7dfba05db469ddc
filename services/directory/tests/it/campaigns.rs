//! Campaigns and rule sets in a document.

use trunkline_directory_document::Document;
use trunkline_directory_rules::{PRESETS, notices, preset};

use crate::common::told;

const GOOD: &str = include_str!("every_key.yaml");

#[test]
fn a_fault_in_a_campaign_or_a_rule_set_is_told_with_its_cause() {
    for (good, bad, cause) in [
        ("preset: uk", "preset: gb", "`gb` is not one of us-sales"),
        ("extends: rul_us-sales", "extends: rul_uk", "no rule set rul_uk stands before this one"),
        ("regions: [US-KY]", "regions: [UK]", "`UK` is no code of ISO 3166"),
        ("until: 2030-12-31", "until: 2020-12-31", "the last day is before the first"),
        ("preset: ru-debt", "preset: ru-debt, holidays: [9 May]", "`9 May` is not a holiday"),
        ("    - { id: rul_uk, preset: uk }\n", "", "no rule set in `operator.rule_sets` covers notice"),
        ("id: cpg_due", "id: cpg_loans", "campaign cpg_loans is defined twice"),
        ("queue: que_rest, purpose", "queue: que_none, purpose", "cmp_delphi has no queue que_none"),
        ("abandon_prompt: sorry, ", "", "a predictive campaign needs `abandon_prompt`"),
        ("abandoned_max: 1.5 %", "abandoned_max: 15 %", "at most 10 %"),
        ("successes: [sold]", "successes: [sale]", "has no wrap-up code `sale`"),
        ("\"+1 786\"", "\"786\"", "each a plus and digits"),
        ("pool: [", "pool: [{ number: \"+13055550100\", prefixes: [\"+1\"] }, ", "in the pool twice"),
        ("busy: 5m", "busy: 0s", "expected a wait, or `never`"),
        ("flow: flw_survey, caller_id", "caller_id", "needs either `flow` or `inbox`"),
        ("inbox: inb_mail, subject", "inbox: inb_site, subject", "has no SMS or e-mail inbox inb_site"),
    ] {
        assert!(GOOD.contains(good), "{good}");
        let problems = told(&GOOD.replacen(good, bad, 1));
        assert!(problems.contains(cause), "{bad}: {problems}");
    }
}

#[test]
fn every_preset_is_valid_and_needs_a_review_which_an_extension_does_not_inherit() {
    for name in PRESETS {
        assert_eq!(told(&GOOD.replacen("preset: fr-sales", &format!("preset: {name}"), 1)), "", "{name}");
        assert_eq!(preset(name).unwrap().review, "");
    }
    let wanted = Document::read(GOOD).unwrap().wanted;
    let unchecked =
        |id: &str| notices(&wanted).iter().any(|it| it.reason.starts_with(&format!("{id} needs a lawyer")));
    assert_eq!(["rul_us-sales", "rul_us-ky", "rul_uk"].map(unchecked), [false, true, true]);
    let rule_sets = &wanted.operator.wanted.rule_sets;
    let [us, kentucky, ..] = rule_sets.as_slice() else { panic!("two rule sets are defined") };
    assert_eq!((&kentucky.registry, kentucky.hours[0].from_minute), (&us.registry, 600));
}

#[test]
fn a_pooled_caller_id_that_cannot_be_called_back_gets_a_notice() {
    let mut wanted = Document::read(GOOD).unwrap().wanted;
    let count = |it: &_| notices(it).iter().filter(|it| it.path.ends_with("caller_id_pool")).count();
    assert_eq!(count(&wanted), 1);
    wanted.numbers[0].wanted.number = trunkline_model::samples::phone("+13055550100");
    wanted.numbers[0].wanted.company_id = "cmp_delphi".parse().unwrap();
    assert_eq!(count(&wanted), 0);
}
