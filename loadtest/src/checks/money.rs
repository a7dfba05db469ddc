//! Computes the three invoices again: exactly from the facts, and roughly from sipp's clock.

use serde_json::Value;
use trunkline_rig::http::{int, list, text};

use crate::checks::{Check, Findings};
use crate::plan::{AGENTS, CYGNUS_TEAM};
use crate::recount::charged_ms;
use crate::tariffs::{self, Charges, Piece};

/// An agent's work begins when agent-state accepts the answer, and ends when media releases the agent. It may differ from the
/// phone's times by this much, in ms.
const WORK_OFF_MS_MAX: i64 = 250;

/// Charged, total.
fn expected(charges: Charges) -> String {
    format!("{} ms charged, {} micros", charges.charged_ms, charges.total_micros)
}

/// The measured time of the lines that charge time.
fn measured(invoice: &Value) -> i64 {
    let timed = list(invoice, "lines").iter().filter(|line| int(line, "price_per_ms") > 0);
    timed.map(|line| int(line, "measured_ms")).sum()
}

fn charged(invoice: &Value) -> i64 {
    list(invoice, "lines").iter().map(|line| int(line, "billed_ms")).sum()
}

fn got(invoice: &Value) -> String {
    format!("{} ms charged, {} micros", charged(invoice), int(invoice, "total_micros"))
}

pub(super) fn checks(findings: &Findings<'_>) -> Vec<Check> {
    let engagements = || findings.history.engagements.values();
    let work = |company: &str, wrap_up: bool| -> Vec<Piece> {
        let own = engagements().filter(|it| it.company_id == company);
        own.map(|it| (it.accepted_at, it.talk_ms + if wrap_up { it.wrap_up_ms } else { 0 })).collect()
    };
    let heard = findings.history.contacts.values().filter(|it| it.company_id == "cmp_borealis");
    let heard: Vec<Piece> =
        heard.filter(|it| it.heard_ms > 0).map(|it| (it.arrived_at, it.heard_ms)).collect();
    let sessions = findings.history.sessions.iter();
    let sessions = sessions.filter(|it| CYGNUS_TEAM.contains(&it.agent_id.as_str()));
    let signed_in: Vec<Piece> = sessions.filter_map(|it| Some((it.from, it.to? - it.from))).collect();
    let served = engagements().filter(|it| it.company_id == "cmp_cygnus").count() as i64;

    // Credits for service come with the figures of the whole month.
    let talks = work("cmp_aurora", false);
    let aurora = tariffs::aurora(&talks, None).map(expected);
    let claims = work("cmp_borealis", true);
    let borealis = expected(tariffs::borealis(&claims, &heard, 0));
    let cygnus = expected(tariffs::cygnus(&signed_in, served));
    let mut checks = Vec::new();
    for (name, company, expected) in [
        (
            "Aurora's invoice: talk in 6/6 s, by the hour",
            "cmp_aurora",
            aurora.unwrap_or_else(|failure| failure.to_string()),
        ),
        ("Borealis' invoice: work, announcements and the minimum", "cmp_borealis", borealis),
        ("Cygnus' invoice: its team's time, calls and seats", "cmp_cygnus", cygnus),
    ] {
        let invoice = findings.invoices.get(company).unwrap_or(&Value::Null);
        checks.push(Check::same(name, expected, got(invoice)));
        let unit = list(invoice, "lines").iter().all(|line| text(line, "line_id").starts_with("ctr_"));
        checks.push(Check::holds(&format!("{name}: lines name their contract"), true, unit, unit));
    }
    checks.push(by_sipps_clock(findings));
    checks.push(sessions_by_our_clock(findings));
    checks
}

/// Aurora's charged time against ACK to BYE on the phones, each call in whole steps of six seconds.
fn by_sipps_clock(findings: &Findings<'_>) -> Check {
    let told: Vec<i64> = findings
        .told()
        .filter(|(index, _)| findings.plan.calls[*index].dialled.company == "cmp_aurora")
        .filter_map(|(_, it)| it.talk.map(|(from, to)| (to - from) / 1_000))
        .collect();
    // A stall affects only the calls that begin or end during it, but which those are is unknown.
    let off = WORK_OFF_MS_MAX + findings.evidence.withheld_ms;
    let steps = |off: i64| -> i64 { told.iter().map(|ms| charged_ms((ms + off).max(0), 6_000, 6_000)).sum() };
    let (least, most) = (steps(-off), steps(off));
    let charged = charged(findings.invoices.get("cmp_aurora").unwrap_or(&Value::Null));
    let name = "Aurora's charged time is sipp's call time within 250 ms a call";
    let expected = format!("{least} to {most} ms in {} calls", told.len());
    Check::holds(name, expected, format!("{charged} ms"), (least..=most).contains(&charged))
}

/// Cygnus' measured time against when we signed its team in and out.
fn sessions_by_our_clock(findings: &Findings<'_>) -> Check {
    let team = AGENTS.iter().zip(&findings.evidence.shifts);
    let lengths = team.filter(|(agent, _)| CYGNUS_TEAM.contains(&agent.id)).map(|(_, it)| it.length_ms());
    let (least, most) = lengths.fold((0, 0), |(least, most), it| (least + it.start(), most + it.end()));
    let invoice = findings.invoices.get("cmp_cygnus").unwrap_or(&Value::Null);
    let billed = measured(invoice);
    let name = "Cygnus' measured time is our clock's";
    let ok = (least..=most).contains(&billed);
    Check::holds(name, format!("{least} to {most} ms"), format!("{billed} ms"), ok)
}
