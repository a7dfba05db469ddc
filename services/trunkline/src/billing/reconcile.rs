//! `trunkline reconcile`: the way from a month's report to each line of its invoice.

use clap::Args;
use serde_json::{Value, json};
use trunkline_billing_api::v1::{
    GetReconciliationRequest, GetReconciliationResponse, InvoiceLine, ListReconciliationContactsRequest,
    ReconciliationEntry, ReconciliationRow,
};

use crate::billing::invoice::show::{line_json, line_row, money};
use crate::billing::invoice::{Billing, Server};
use crate::{Failure, table};

const PAGE_SIZE: u32 = 10_000;
/// The value of `--row` for the unexplained rows of all prices.
const UNEXPLAINED: &str = "unexplained";

#[derive(Args)]
pub(crate) struct ReconcileArgs {
    /// The company, `cmp_…`.
    company: String,
    /// The month in the operator's time zone, as 2026-12; this one when absent.
    #[arg(default_value = "")]
    month: String,
    /// List the contacts of a row, as the column `row` names it; `unexplained` for those of all prices.
    #[arg(long)]
    row: Option<String>,
    /// Print JSON: one object, or with --row a line for each contact.
    #[arg(long, conflicts_with = "csv")]
    json: bool,
    /// Print CSV: milliseconds, pieces and micro-units.
    #[arg(long)]
    csv: bool,
    #[command(flatten)]
    server: Server,
}

pub(crate) async fn run(args: ReconcileArgs) -> Result<(), Failure> {
    let mut billing = Billing::find(&args.server)?;
    let (company_id, month) = (args.company.clone(), args.month.clone());
    let unexplained_count = if let Some(row) = &args.row {
        let entries = entries(&mut billing, (company_id, month, row.clone())).await?;
        print!("{}", entries_text(&entries, args.json, args.csv));
        entries.iter().filter(|it| it.row.rsplit('/').next() == Some(UNEXPLAINED)).count() as u64
    } else {
        let request = GetReconciliationRequest { company_id, month, language: String::new() };
        let answer = billing.reconciliation.get_reconciliation(request).await;
        let statement = answer.map_err(|status| billing.refused(&status))?.into_inner();
        match () {
            () if args.json => println!("{}", as_json(&statement)),
            () if args.csv => print!("{}", as_csv(&statement)),
            () => print!("{}", as_text(&statement)),
        }
        statement.unexplained_count
    };
    let hint = if args.row.is_some() { "" } else { ": see --row unexplained" };
    match unexplained_count {
        0 => Ok(()),
        1 => Err(Failure::world(format!("1 difference is unexplained{hint}"))),
        count => Err(Failure::world(format!("{count} differences are unexplained{hint}"))),
    }
}

async fn entries(
    billing: &mut Billing,
    (company_id, month, row): (String, String, String),
) -> Result<Vec<ReconciliationEntry>, Failure> {
    let mut request = ListReconciliationContactsRequest {
        company_id,
        month,
        row,
        page_size: PAGE_SIZE,
        page_token: String::new(),
    };
    let mut all = Vec::new();
    loop {
        let answer = billing.reconciliation.list_reconciliation_contacts(request.clone()).await;
        let page = answer.map_err(|status| billing.refused(&status))?.into_inner();
        all.extend(page.entries);
        if page.next_page_token.is_empty() {
            return Ok(all);
        }
        request.page_token = page.next_page_token;
    }
}

/// `-1:04:06.250`: with milliseconds, so that a column adds up as it is shown.
fn clock(ms: i64) -> String {
    let (sign, ms) = (if ms < 0 { "-" } else { "" }, ms.unsigned_abs());
    format!("{sign}{}:{:02}:{:02}.{:03}", ms / 3_600_000, ms / 60_000 % 60, ms / 1_000 % 60, ms % 1_000)
}

fn as_text(it: &GetReconciliationResponse) -> String {
    let invoice = if it.invoice_id.is_empty() { "the running invoice" } else { &it.invoice_id };
    let mut rows: Vec<[String; 4]> = Vec::new();
    let heading = |text: String| [Default::default(), [text, String::new(), String::new(), String::new()]];
    let row = |row: &ReconciliationRow, timed: bool, step: bool| {
        let quantity = if timed { clock(row.duration_ms) } else { row.piece_count.to_string() };
        let plus = if step && !quantity.starts_with('-') { "+" } else { "" };
        [
            format!("  {}", row.label),
            format!("{plus}{quantity}"),
            row.entry_count.to_string(),
            row.row.clone(),
        ]
    };
    let line = |line: &InvoiceLine| {
        let cells = line_row(line, &it.currency);
        [
            format!("  {}: {} × {}", line.name, cells[2], cells[3]),
            cells[4].clone(),
            cells[1].clone(),
            String::new(),
        ]
    };
    rows.extend(heading("report".to_owned()).into_iter().skip(1));
    rows.extend(it.report.iter().map(|it| row(it, it.kind != "handled", false)));
    for section in &it.sections {
        rows.extend(heading(match section.contract_id.as_str() {
            "" => "no contract".to_owned(),
            contract_id => format!("{}, version {} of {contract_id}", section.price, section.version),
        }));
        rows.extend(
            section
                .rows
                .iter()
                .map(|it| row(it, section.timed, !["counted", "billed"].contains(&it.kind.as_str()))),
        );
        rows.extend(section.lines.iter().map(line));
    }
    if !it.other_lines.is_empty() {
        rows.extend(heading("other lines".to_owned()));
        rows.extend(it.other_lines.iter().map(line));
    }
    rows.push(Default::default());
    rows.push([
        "total before VAT".to_owned(),
        money(&it.currency, it.net_micros),
        String::new(),
        String::new(),
    ]);
    let width = rows.iter().map(|it| it[1].chars().count()).max().unwrap_or_default();
    let rows = rows
        .into_iter()
        .map(|[label, quantity, count, id]| vec![label, format!("{quantity:>width$}"), count, id]);
    let table = table::render(&["", "", "items", "row"], &rows.collect::<Vec<_>>());
    let verdict = if it.unexplained_count == 0 { "\nnothing is unexplained\n" } else { "" };
    format!("{}, {}: from the report to {invoice}\n\n{table}{verdict}", it.company_id, it.month)
}

fn as_json(it: &GetReconciliationResponse) -> Value {
    let row = |it: &ReconciliationRow| {
        json!({
            "row": it.row, "kind": it.kind, "detail": it.detail, "label": it.label, "duration_ms": it.duration_ms,
            "piece_count": it.piece_count, "entry_count": it.entry_count,
        })
    };
    let rows = |rows: &[ReconciliationRow]| rows.iter().map(row).collect::<Vec<_>>();
    let lines = |lines: &[InvoiceLine]| lines.iter().map(line_json).collect::<Vec<_>>();
    let sections = it.sections.iter().map(|it| {
        json!({
            "contract_id": it.contract_id, "version": it.version, "price": it.price, "source": it.source, "timed": it.timed,
            "from_ms": it.from_ms, "to_ms": it.to_ms, "rows": rows(&it.rows), "lines": lines(&it.lines),
        })
    });
    json!({
        "company_id": it.company_id, "month": it.month, "currency": it.currency, "invoice_id": it.invoice_id,
        "report": rows(&it.report), "sections": sections.collect::<Vec<_>>(), "other_lines": lines(&it.other_lines),
        "net_micros": it.net_micros, "unexplained_count": it.unexplained_count,
    })
}

/// A line of CSV. A text that a spreadsheet would take for a formula gets an apostrophe.
pub(crate) fn csv_line(texts: &[&str], numbers: &[String]) -> String {
    let text = |it: &&str| {
        let defused = if it.starts_with(['=', '+', '-', '@']) { format!("'{it}") } else { (*it).to_owned() };
        if it.contains([',', '"', '\n', '\r']) {
            format!("\"{}\"", defused.replace('"', "\"\""))
        } else {
            defused
        }
    };
    texts.iter().map(text).chain(numbers.iter().cloned()).collect::<Vec<_>>().join(",") + "\n"
}

fn as_csv(it: &GetReconciliationResponse) -> String {
    let row = |it: &ReconciliationRow| {
        let numbers = [
            it.duration_ms.to_string(),
            it.piece_count.to_string(),
            it.entry_count.to_string(),
            String::new(),
        ];
        csv_line(&[&it.row, &it.kind, &it.label, ""], &numbers)
    };
    let line = |line: &InvoiceLine| {
        let numbers = [
            line.billed_ms.to_string(),
            line.piece_count.to_string(),
            line.item_count.to_string(),
            line.amount_micros.to_string(),
        ];
        csv_line(&[&line.line_id, "line", &line.name, &it.currency], &numbers)
    };
    let mut text = "row,kind,label,currency,duration_ms,piece_count,entry_count,amount_micros\n".to_owned();
    text.extend(it.report.iter().map(row));
    for section in &it.sections {
        text.extend(section.rows.iter().map(row).chain(section.lines.iter().map(line)));
    }
    text.extend(it.other_lines.iter().map(line));
    text
}

fn entries_text(entries: &[ReconciliationEntry], json: bool, csv: bool) -> String {
    let subject = |it: &ReconciliationEntry| {
        let ids = [&it.contact_id, &it.agent_id, &it.item_id, &it.line_id];
        ids.into_iter().find(|it| !it.is_empty()).map_or("month", String::as_str).to_owned()
    };
    let began = |it: &ReconciliationEntry| {
        let at = jiff::Timestamp::from_millisecond(it.began_at_ms).ok().filter(|_| it.began_at_ms != 0);
        at.map(|at| at.to_string()).unwrap_or_default()
    };
    let amount = |it: &ReconciliationEntry| (!it.currency.is_empty()).then_some(it.amount_micros);
    if json {
        let line = |it: &ReconciliationEntry| {
            let value = json!({
                "row": it.row, "contact_id": it.contact_id, "agent_id": it.agent_id, "item_id": it.item_id, "line_id": it.line_id,
                "queue_id": it.queue_id, "began_at_ms": it.began_at_ms, "duration_ms": it.duration_ms, "piece_count": it.piece_count,
                "currency": it.currency, "amount_micros": amount(it),
            });
            format!("{value}\n")
        };
        return entries.iter().map(line).collect();
    }
    if csv {
        let line = |it: &ReconciliationEntry| {
            csv_line(
                &[&it.row, &subject(it), &it.queue_id, &began(it), &it.currency],
                &[
                    it.duration_ms.to_string(),
                    it.piece_count.to_string(),
                    amount(it).map(|it| it.to_string()).unwrap_or_default(),
                ],
            )
        };
        return "row,subject,queue_id,began_at,currency,duration_ms,piece_count,amount_micros\n".to_owned()
            + &entries.iter().map(line).collect::<String>();
    }
    let row = |it: &ReconciliationEntry| {
        let quantity = if it.piece_count == 0 { clock(it.duration_ms) } else { it.piece_count.to_string() };
        vec![subject(it), began(it), it.queue_id.clone(), quantity, it.row.clone()]
    };
    table::render(
        &["subject", "began", "queue", "quantity", "row"],
        &entries.iter().map(row).collect::<Vec<_>>(),
    )
}

#[cfg(test)]
mod tests {
    use expect_test::expect;
    use trunkline_billing_api::v1::{LineUnit, ReconciliationSection};

    use super::*;

    #[test]
    fn the_file_of_a_row_has_an_amount_for_each_contact() {
        let entry =
            ReconciliationEntry { row: "report/talk".to_owned(), duration_ms: 9, ..Default::default() };
        let (contact_id, currency) = ("ctc_1".to_owned(), "EUR".to_owned());
        let contact = ReconciliationEntry { contact_id, currency, amount_micros: 240_000, ..entry.clone() };
        expect![[r#"
            row,subject,queue_id,began_at,currency,duration_ms,piece_count,amount_micros
            report/talk,ctc_1,,,EUR,9,0,240000
            report/talk,month,,,,9,0,
        "#]]
        .assert_eq(&entries_text(&[contact, entry], false, true));
    }

    #[test]
    fn a_statement_is_a_table_and_a_file() {
        let row = |group: &str, kind: &str, duration_ms| ReconciliationRow {
            row: format!("{group}/{kind}"),
            kind: kind.to_owned(),
            label: kind.to_owned(),
            duration_ms,
            entry_count: 2,
            ..ReconciliationRow::default()
        };
        let line = InvoiceLine {
            line_id: "ctr_a/1/calls".into(),
            name: "=Calls, nights".into(),
            item_count: 2,
            billed_ms: 60_000,
            quantity: "60".into(),
            unit: LineUnit::Second.into(),
            unit_price: "0.5".into(),
            price_per: "60".into(),
            amount_micros: 500_000,
            ..InvoiceLine::default()
        };
        let steps = [("counted", 61_250), ("other_queues", -7_000), ("rounding", 5_750), ("billed", 60_000)];
        let statement = GetReconciliationResponse {
            company_id: "cmp_a".into(),
            month: "2026-11".into(),
            currency: "EUR".into(),
            report: vec![row("report", "talk", 61_250)],
            sections: vec![ReconciliationSection {
                contract_id: "ctr_a".into(),
                version: 1,
                price: "calls".into(),
                timed: true,
                rows: steps.map(|(kind, ms)| row("ctr_a/1/calls", kind, ms)).to_vec(),
                lines: vec![line],
                ..ReconciliationSection::default()
            }],
            net_micros: 500_000,
            ..GetReconciliationResponse::default()
        };
        let text = as_text(&statement);
        let lines = text.lines().map(|it| it.split_whitespace().collect::<Vec<_>>().join(" ") + "\n");
        expect![[r#"
            cmp_a, 2026-11: from the report to the running invoice

            items row
            report
            talk 0:01:01.250 2 report/talk

            calls, version 1 of ctr_a
            counted 0:01:01.250 2 ctr_a/1/calls/counted
            other_queues -0:00:07.000 2 ctr_a/1/calls/other_queues
            rounding +0:00:05.750 2 ctr_a/1/calls/rounding
            billed 0:01:00.000 2 ctr_a/1/calls/billed
            =Calls, nights: 1:00 × 0.50 EUR per 1:00 0.50 EUR 2

            total before VAT 0.50 EUR

            nothing is unexplained
        "#]]
        .assert_eq(&lines.collect::<String>());
        let csv = as_csv(&statement);
        assert_eq!(
            csv.lines().nth(3),
            Some("ctr_a/1/calls/other_queues,other_queues,other_queues,,-7000,0,2,")
        );
        assert_eq!(csv.lines().last(), Some("ctr_a/1/calls,line,\"'=Calls, nights\",EUR,60000,0,2,500000"));
        assert_eq!(as_json(&statement)["sections"][0]["rows"][2]["duration_ms"], 5_750);
    }
}
