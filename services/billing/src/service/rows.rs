//! Items as rows of a table, RFC 4180.

use trunkline_billing_api::v1::RatedItem;
use trunkline_model::csv::{Row, is_formula};
use trunkline_model::vocabulary::Exact;

pub(super) const HEAD: &str =
    "item_id,line_id,contact_id,agent_id,ended_at,measured_ms,billed_ms,amount,currency,facts,line_name\r\n";

/// One item's row. Only the line's name is user-defined text.
pub(super) fn row(it: &RatedItem, currency: &str, line_name: &str) -> String {
    let ended = jiff::Timestamp::from_millisecond(it.occurred_at_ms);
    let mut row = Row::default();
    row.plain(&it.item_id).text(&as_text(&it.line_id)).plain(&it.contact_id).plain(&it.agent_id);
    row.optional(ended.ok()).plain(it.measured_ms).plain(it.billed_ms).optional(amount(&it.exact_amount));
    row.plain(currency).plain(it.cause_event_ids.join(" ")).text(&as_text(line_name)).end()
}

/// Prefixes an apostrophe if a spreadsheet would evaluate the text as a formula.
fn as_text(text: &str) -> String {
    if is_formula(text) { format!("'{text}") } else { text.to_owned() }
}

/// `numerator/denominator` micro-units in billionths of a whole unit, rounded half-up, because a third of a cent has no finite
/// decimal form.
pub(super) fn billionths(exact: &str) -> Option<i128> {
    let (numerator, denominator) = exact.split_once('/')?;
    let micros = Exact::new(numerator.parse().ok()?, denominator.parse().ok()?)?;
    micros.checked_mul(1_000)?.round_half_up(1).map(i128::from)
}

/// The same in whole units, with nine places.
fn amount(exact: &str) -> Option<String> {
    let billionths = billionths(exact)?;
    let (sign, magnitude) = (if billionths < 0 { "-" } else { "" }, billionths.unsigned_abs());
    Some(format!("{sign}{}.{:09}", magnitude / 1_000_000_000, magnitude % 1_000_000_000))
}

#[cfg(test)]
mod tests {
    use expect_test::expect;

    use super::*;

    #[test]
    fn an_item_is_a_row_with_its_facts() {
        let item = RatedItem {
            item_id: "itm_t-c2".into(),
            line_id: "ctr_aurora/1/sales, first".into(),
            contact_id: "ctc_c2".into(),
            agent_id: "agt_anna".into(),
            measured_ms: 31_000,
            billed_ms: 36_000,
            occurred_at_ms: 1_767_258_131_000,
            cause_event_ids: vec!["evt_1".into(), "evt_2".into()],
            exact_amount: "1000000/3".into(),
            breakdown: None,
        };
        expect![[r#"
            itm_t-c2,"ctr_aurora/1/sales, first",ctc_c2,agt_anna,2026-01-01T09:02:11Z,31000,36000,0.333333333,EUR,evt_1 evt_2,"'=Sales, first"
        "#]]
        .assert_eq(&row(&item, "EUR", "=Sales, first").replace('\r', ""));
        assert_eq!(amount("-2/1").as_deref(), Some("-0.000002000"));
        assert_eq!(amount("1/0"), None);
    }
}
