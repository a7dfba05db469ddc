//! Translates the cause of a correction, which issued lines store as English text.

use super::words::fill;

/// `{}` is the corrected invoice, as `NW-000117 of 2026-12-01`.
#[rustfmt::skip]
const CAUSES: [(&str, &str); 12] = [
    ("an earlier invoice already has this correction", "это исправление уже есть в одном из прежних счетов"),
    ("what a credit note gave back is not given back twice", "возвращённое по кредит-ноте не возвращается повторно"),
    ("the credited invoice was cancelled, and the credit stands", "счёт аннулирован, а возврат по нему остаётся в силе"),
    ("the service figures or the charges at risk changed after {}", "показатели или база скидки изменились после счёта {}"),
    ("the contract changed after {}", "договор изменился после счёта {}"),
    ("costs were recorded after {}", "расходы учтены после счёта {}"),
    ("work or costs were recorded after {}", "работа или расходы учтены после счёта {}"),
    ("{} is recomputed, with all work known by now, under a corrected rule", "счёт {} пересчитан по исправленному правилу с учётом всей известной работы"),
    ("a contact counts once and at least its first increment; allowances and bands count once a month",
        "обращение считается один раз и не меньше первого интервала, включённый объём и ступени — раз в месяц"),
    ("fees are prorated by contract version", "плата делится между версиями договора"),
    ("the minimum is prorated by contract version and follows the corrected charges",
        "минимум делится между версиями договора и зависит от исправленных начислений"),
    ("credits follow from the latest figures, unrounded, and from the whole month's charges",
        "скидки считаются по последним показателям без округления и по начислениям за весь месяц"),
];

pub(super) fn in_russian(cause: &str) -> String {
    let clauses = cause.split(": ").map(|it| clause(it).unwrap_or_else(|| it.to_owned()));
    clauses.collect::<Vec<_>>().join(": ")
}

fn clause(text: &str) -> Option<String> {
    CAUSES.into_iter().find_map(|(english, russian)| {
        let Some((before, after)) = english.split_once("{}") else {
            return (text == english).then(|| russian.to_owned());
        };
        let (number, day) = text.strip_prefix(before)?.strip_suffix(after)?.split_once(" of ")?;
        Some(fill(russian, &[&format!("№ {number} от {}", super::date(day).ok()?.strftime("%d.%m.%Y"))]))
    })
}

#[test]
fn each_cause_is_one_that_the_rules_write() {
    let rules = include_str!("../../../../crates/rules/billing/src/issue/corrections.rs");
    for (english, _) in CAUSES {
        assert!(rules.contains(&english.replace("{}", "{issued}")), "{english}");
    }
    let cause = in_russian("costs were recorded after СЧ-000007 of 2026-12-01");
    assert_eq!(cause, "расходы учтены после счёта № СЧ-000007 от 01.12.2026");
}
