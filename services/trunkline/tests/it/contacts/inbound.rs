//! An inbound call by sipp, from its INVITE to the report and the invoice line. Each step waits for the one before, not for a time.

use tempfile::TempDir;
use trunkline_rig::unix_ms;

use crate::support::cluster::{Cluster, field, int, list, text};
use crate::support::operator::{ALPHA, Answer, at_work, connected_caller};
use crate::support::{hold, today, until};

/// Alpha's contract charges 0.12 EUR a minute, in increments of 6 s.
const INCREMENT_MS: i64 = 6_000;
const INCREMENT_MICROS: i64 = 12_000;

#[test]
fn a_call_has_the_same_talk_time_in_its_record_the_report_and_the_invoice_line() {
    let (dir, today) = (TempDir::new().unwrap(), today("Europe/Berlin"));
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    let phone = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);

    let dialled_at = unix_ms();
    let mut caller = connected_caller(&cluster, dir.path(), "+4917139200001", ALPHA);
    let connected_by = unix_ms();
    let hung_up_from = until("half a second of talk", || {
        let now = unix_ms();
        hold(now > connected_by + 500, now).map(|()| now)
    });
    caller.hang_up();
    until("the BYE at the agent's phone", || {
        let messages = phone.sipp.messages();
        hold(messages.contains("\nBYE "), messages)
    });

    let record = until("the call's record", || {
        let records = cluster.contacts()?;
        let [record] = &records[..] else { return Err(format!("{records:?}")) };
        hold(int(record, "ended_at_ms") > 0, record).map(|()| record.clone())
    });
    let outcome = ["company_id", "agent_id", "cause", "ended_by"].map(|it| text(&record, it));
    assert_eq!(outcome, ["cmp_alpha", "agt_1", "completed", "caller"], "{record}");
    // A pause only widens these bounds.
    let (talk_ms, bounds) = (int(&record, "talked_ms"), hung_up_from - connected_by..=unix_ms() - dialled_at);
    assert!(bounds.contains(&talk_ms), "{talk_ms} ms, and by this test's clock {bounds:?}");

    until("the call in today's report", || {
        let report = cluster.get(&format!("/v1/companies/cmp_alpha/report?period={today}"))?;
        let figures =
            ["entered_count", "answered_count", "talk_ms"].map(|it| int(field(&report, "total"), it));
        hold(figures == [1, 1, talk_ms], (talk_ms, &report))
    });
    let increment_count = (talk_ms + INCREMENT_MS - 1) / INCREMENT_MS;
    // A line is rounded to the nearest cent.
    let amount_micros = (increment_count * INCREMENT_MICROS + 5_000) / 10_000 * 10_000;
    let expected = [1, talk_ms, increment_count * INCREMENT_MS, amount_micros];
    until("the call on the running invoice", || {
        let invoice = cluster.get("/v1/companies/cmp_alpha/invoices/running")?;
        let [line] = list(&invoice, "lines") else { return Err(invoice.to_string()) };
        let figures = ["item_count", "measured_ms", "billed_ms", "amount_micros"].map(|it| int(line, it));
        hold(figures == expected, (expected, line))
    });
    cluster.equals_replay();
    cluster.stop_and_verify();
}
