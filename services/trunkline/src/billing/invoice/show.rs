//! Invoices as tables and JSON.

use serde_json::{Value, json};
use trunkline_billing_api::v1::{
    GetRunningInvoiceResponse, Invoice, InvoiceKind, InvoiceLine, InvoiceState, LineUnit,
};
use trunkline_model::vocabulary::{Currency, Money, Timestamp, percent};

use crate::live::span;
use crate::table;

const HEAD: [&str; 6] = ["line", "items", "charged", "price", "amount", "name"];

pub(crate) fn money(currency: &str, micros: i64) -> String {
    Currency::parse(currency).map_or_else(|_| "–".to_owned(), |it| Money { currency: it, micros }.to_string())
}

/// A decimal number of seconds in milliseconds.
fn millis(seconds: &str) -> Option<i64> {
    let (whole, part) = seconds.split_once('.').unwrap_or((seconds, ""));
    format!("{whole}{part:0<3}").parse().ok()
}

/// Seconds as `1:12`, with their fraction: quantity times price must be the amount.
fn clock(seconds: &str) -> String {
    let Some(ms) = millis(seconds).filter(|it| it.abs() >= 60_000) else { return format!("{seconds} s") };
    let sign = if ms < 0 { "-" } else { "" };
    let fraction = seconds.find('.').map_or("", |at| &seconds[at..]);
    format!("{sign}{}{fraction}", span(ms.abs() / 1_000 * 1_000))
}

pub(crate) fn line_row(it: &InvoiceLine, currency: &str) -> Vec<String> {
    let places = Currency::parse(currency).map_or(0, |it| it.decimals() as usize);
    let (whole, part) = it.unit_price.split_once('.').unwrap_or((&it.unit_price, ""));
    let price = format!("{} {currency}", format!("{whole}.{part:0<places$}").trim_end_matches('.'));
    let (quantity, price) = match it.unit() {
        LineUnit::Second => (clock(&it.quantity), format!("{price} per {}", clock(&it.price_per))),
        LineUnit::Day => (format!("{} days", it.quantity), format!("{price} per {} days", it.price_per)),
        LineUnit::Percent => (format!("{}%", it.quantity), price),
        LineUnit::Piece if it.price_per != "1" => {
            (it.quantity.clone(), format!("{price} per {}", it.price_per))
        }
        LineUnit::Piece | LineUnit::LumpSum => (it.quantity.clone(), price),
        LineUnit::Unspecified => (String::new(), String::new()),
    };
    let items = if it.item_count == 0 { String::new() } else { it.item_count.to_string() };
    vec![it.line_id.clone(), items, quantity, price, money(currency, it.amount_micros), it.name.clone()]
}

/// The table, and below it the explanations of its lines.
fn table_of(rows: &[Vec<String>], lines: &[InvoiceLine]) -> String {
    let explained = lines.iter().filter(|it| !it.explanation.is_empty());
    let notes: String = explained.map(|it| format!("{}. {}\n", it.name, it.explanation)).collect();
    let gap = if notes.is_empty() { "" } else { "\n" };
    format!("{}{gap}{notes}", table::render(&HEAD, rows))
}

fn sum_row(name: String, amount: String) -> Vec<String> {
    vec![name, String::new(), String::new(), String::new(), amount, String::new()]
}

pub(super) fn running(invoice: &GetRunningInvoiceResponse) -> String {
    let heading = format!("{}, {}, as it stands now\n\n", invoice.company_name, invoice.month);
    if invoice.lines.is_empty() {
        return heading + "nothing to pay\n";
    }
    let mut rows: Vec<Vec<String>> = invoice.lines.iter().map(|it| line_row(it, &invoice.currency)).collect();
    rows.push(sum_row("total".to_owned(), money(&invoice.currency, invoice.total_micros)));
    heading + &table_of(&rows, &invoice.lines)
}

/// `Aurora Travel GmbH, 2026-11, invoice NW-000117 of 2026-12-01, to pay by 2026-12-31`.
pub(super) fn issued(invoice: &Invoice) -> String {
    let credit = invoice.kind() == InvoiceKind::CreditNote;
    let kind = if credit { "credit note" } else { "invoice" };
    let state = match invoice.state() {
        InvoiceState::Cancelled => ", cancelled".to_owned(),
        InvoiceState::PartlyCredited => {
            format!(", {} credited", money(&invoice.currency, invoice.credited_micros))
        }
        _ if invoice.due_on.is_empty()
            || (!invoice.paid_on.is_empty() && invoice.outstanding_micros == 0) =>
        {
            String::new()
        }
        InvoiceState::Issued | InvoiceState::Unspecified => format!(", to pay by {}", invoice.due_on),
    };
    let heading = format!(
        "{}, {}, {kind} {} of {}{state}\n",
        invoice.buyer_name, invoice.month, invoice.number, invoice.issued_on
    );
    let reason = if invoice.reason.is_empty() { String::new() } else { format!("{}\n", invoice.reason) };
    let mut rows: Vec<Vec<String>> = invoice.lines.iter().map(|it| line_row(it, &invoice.currency)).collect();
    rows.push(sum_row("before VAT".to_owned(), money(&invoice.currency, invoice.net_micros)));
    rows.extend(invoice.vat.iter().map(|it| {
        let rate = percent(i64::from(it.rate_milli_percent) / 10);
        let name = if it.category == "O" { "not subject to VAT".to_owned() } else { format!("VAT {rate}") };
        sum_row(name, money(&invoice.currency, it.tax_micros))
    }));
    let mut sums = vec![(if credit { "credited" } else { "total" }.to_owned(), invoice.total_micros)];
    if !invoice.paid_on.is_empty() {
        sums.push((format!("paid on {}", invoice.paid_on), invoice.paid_micros));
        let rest = [("outstanding", invoice.outstanding_micros), ("overpaid", invoice.overpaid_micros)];
        sums.extend(
            rest.into_iter().filter(|(_, micros)| *micros > 0).map(|(name, it)| (name.to_owned(), it)),
        );
    }
    rows.extend(sums.into_iter().map(|(name, micros)| sum_row(name, money(&invoice.currency, micros))));
    let contact = invoice
        .credited_items
        .last()
        .map(|it| format!("Credited: contact {}, ended {}.\n", it.contact_id, Timestamp(it.occurred_at_ms)));
    format!("{heading}{reason}{}\n{}", contact.unwrap_or_default(), table_of(&rows, &invoice.lines))
}

pub(super) fn list(invoices: &[Invoice]) -> String {
    if invoices.is_empty() {
        return "nothing is issued\n".to_owned();
    }
    let row = |it: &Invoice| {
        let state = match (it.kind(), it.state()) {
            (InvoiceKind::CreditNote, _) => "credit note",
            (_, InvoiceState::Cancelled) => "cancelled",
            (_, InvoiceState::PartlyCredited) => "partly credited",
            _ => "issued",
        };
        let total = money(&it.currency, it.total_micros);
        vec![
            it.number.clone(),
            it.month.clone(),
            it.issued_on.clone(),
            total,
            state.to_owned(),
            it.invoice_id.clone(),
        ]
    };
    let rows: Vec<Vec<String>> = invoices.iter().map(row).collect();
    table::render(&["number", "month", "issued", "total", "state", "id"], &rows)
}

pub(crate) fn line_json(it: &InvoiceLine) -> Value {
    json!({
        "line_id": it.line_id, "description": it.description, "item_count": it.item_count,
        "measured_ms": it.measured_ms, "billed_ms": it.billed_ms, "piece_count": it.piece_count,
        "price_micros": it.price_micros, "price_per_ms": it.price_per_ms, "amount_micros": it.amount_micros,
        "name": it.name, "explanation": it.explanation, "quantity": it.quantity, "unit_price": it.unit_price, "price_per": it.price_per,
        "unit": it.unit().as_str_name().trim_start_matches("LINE_UNIT_").to_lowercase(),
    })
}

pub(super) fn running_json(invoice: &GetRunningInvoiceResponse) -> Value {
    json!({
        "company_id": invoice.company_id, "company_name": invoice.company_name, "month": invoice.month,
        "currency": invoice.currency, "lines": invoice.lines.iter().map(line_json).collect::<Vec<_>>(),
        "total_micros": invoice.total_micros, "items_hash": invoice.items_hash,
    })
}

pub(super) fn issued_json(it: &Invoice) -> Value {
    let vat = it.vat.iter().map(|it| {
        json!({
            "category": it.category, "rate_milli_percent": it.rate_milli_percent,
            "taxable_micros": it.taxable_micros, "tax_micros": it.tax_micros,
        })
    });
    let credit = it.kind() == InvoiceKind::CreditNote;
    let state = match it.state() {
        InvoiceState::Cancelled => "cancelled",
        InvoiceState::PartlyCredited => "partly_credited",
        InvoiceState::Issued | InvoiceState::Unspecified => "issued",
    };
    json!({
        "invoice_id": it.invoice_id, "kind": if credit { "credit_note" } else { "invoice" }, "number": it.number,
        "state": state, "seller_id": it.seller_id, "company_id": it.company_id, "month": it.month,
        "issued_on": it.issued_on, "due_on": it.due_on, "currency": it.currency,
        "lines": it.lines.iter().map(line_json).collect::<Vec<_>>(), "vat": vat.collect::<Vec<_>>(),
        "net_micros": it.net_micros, "tax_micros": it.tax_micros, "total_micros": it.total_micros,
        "credited_micros": it.credited_micros, "corrects_invoice_id": it.corrects_invoice_id,
        "reason": it.reason, "items_hash": it.items_hash, "pinned": it.pinned,
        "paid_on": it.paid_on, "paid_micros": it.paid_micros, "outstanding_micros": it.outstanding_micros,
        "overpaid_micros": it.overpaid_micros, "replaces_invoice_id": it.replaces_invoice_id,
        "credited_contact_id": it.credited_items.first().map(|it| &it.contact_id),
    })
}

#[cfg(test)]
mod tests {
    use expect_test::expect;
    use trunkline_billing_api::v1::{RatedItem, VatSum};

    use super::*;

    fn lines() -> Vec<InvoiceLine> {
        let talk = InvoiceLine {
            line_id: "ctr_aurora/1/talk_time".into(),
            item_count: 2,
            measured_ms: 62_000,
            billed_ms: 72_000,
            price_micros: 480_000,
            price_per_ms: 60_000,
            amount_micros: 580_000,
            name: "Talk time".into(),
            quantity: "72".into(),
            unit: LineUnit::Second.into(),
            unit_price: "0.48".into(),
            price_per: "60".into(),
            ..Default::default()
        };
        let rest = InvoiceLine {
            line_id: "ctr_aurora/1/monthly_minimum".into(),
            amount_micros: 24_420_000,
            name: "Top-up".into(),
            explanation: "Minimum 25.00 EUR less 0.58 EUR charged.".into(),
            quantity: "1".into(),
            unit: LineUnit::LumpSum.into(),
            unit_price: "24.42".into(),
            price_per: "1".into(),
            ..Default::default()
        };
        vec![talk, rest]
    }

    #[test]
    fn a_running_month_is_a_table_with_its_total() {
        let invoice = GetRunningInvoiceResponse {
            company_name: "Aurora Travel".into(),
            month: "2026-12".into(),
            currency: "EUR".into(),
            lines: lines(),
            total_micros: 25_000_000,
            ..Default::default()
        };
        expect![[r#"
            Aurora Travel, 2026-12, as it stands now

            line                          items  charged  price              amount     name
            ctr_aurora/1/talk_time            2  1:12     0.48 EUR per 1:00  0.58 EUR   Talk time
            ctr_aurora/1/monthly_minimum               1  24.42 EUR          24.42 EUR  Top-up
            total                                                            25.00 EUR

            Top-up. Minimum 25.00 EUR less 0.58 EUR charged.
        "#]]
        .assert_eq(&running(&invoice));
        let by_night =
            InvoiceLine { quantity: "-72.05".into(), unit_price: "0.6".into(), ..lines().remove(0) };
        assert_eq!(line_row(&by_night, "EUR")[2..4], ["-1:12.05", "0.60 EUR per 1:00"]);
        let empty = GetRunningInvoiceResponse { lines: vec![], ..invoice };
        assert!(running(&empty).ends_with("nothing to pay\n"));
    }

    #[test]
    fn an_issued_invoice_has_its_number_and_its_vat() {
        let vat = VatSum {
            category: "S".into(),
            rate_milli_percent: 19_000,
            taxable_micros: 25_000_000,
            tax_micros: 4_750_000,
            ..Default::default()
        };
        let mut invoice = Invoice {
            invoice_id: "inv_1".into(),
            kind: InvoiceKind::Invoice.into(),
            state: InvoiceState::Issued.into(),
            number: "NW-000117".into(),
            buyer_name: "Aurora Travel GmbH".into(),
            month: "2026-11".into(),
            issued_on: "2026-12-01".into(),
            due_on: "2026-12-31".into(),
            currency: "EUR".into(),
            lines: lines(),
            vat: vec![vat],
            net_micros: 25_000_000,
            tax_micros: 4_750_000,
            total_micros: 29_750_000,
            ..Default::default()
        };
        expect![[r#"
            Aurora Travel GmbH, 2026-11, invoice NW-000117 of 2026-12-01, to pay by 2026-12-31

            line                          items  charged  price              amount     name
            ctr_aurora/1/talk_time            2  1:12     0.48 EUR per 1:00  0.58 EUR   Talk time
            ctr_aurora/1/monthly_minimum               1  24.42 EUR          24.42 EUR  Top-up
            before VAT                                                       25.00 EUR
            VAT 19%                                                          4.75 EUR
            total                                                            29.75 EUR

            Top-up. Minimum 25.00 EUR less 0.58 EUR charged.
        "#]]
        .assert_eq(&issued(&invoice));
        let words = |it: &Invoice| issued(it).split_whitespace().collect::<Vec<_>>().join(" ");
        let paid_on = "2026-12-05".to_owned();
        let paid =
            words(&Invoice { paid_on, paid_micros: 30_000_000, overpaid_micros: 250_000, ..invoice.clone() });
        assert!(
            paid.contains("paid on 2026-12-05 30.00 EUR overpaid 0.25 EUR") && !paid.contains("to pay"),
            "{paid}"
        );
        let credited_items = vec![RatedItem { contact_id: "ctc_1".into(), ..Default::default() }];
        let note =
            words(&Invoice { kind: InvoiceKind::CreditNote.into(), credited_items, ..invoice.clone() });
        assert!(note.contains("Credited: contact ctc_1, ") && note.contains("credited 29.75 EUR"), "{note}");
        invoice.state = InvoiceState::Cancelled.into();
        expect![[r#"
            number     month    issued      total      state      id
            NW-000117  2026-11  2026-12-01  29.75 EUR  cancelled  inv_1
        "#]]
        .assert_eq(&list(&[invoice]));
    }
}
