//! `trunkline contact ID`: prints all facts of one contact, read from the logs.

use std::borrow::Cow;
use std::collections::BTreeSet;

use clap::Args;
use trunkline_billing_rules::{
    Documents, Item, Ledger, MeasuredItem, Terms, round_per_contact, tariff_items_of_contact,
};
use trunkline_invariants::History;
use trunkline_model::facts::{AgentFact, AnyFact, BillingFact, LogFact, Meta, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{ContactId, Currency, LogName, Millis, Money, Position, Timestamp};
use trunkline_proto::prose::prose;
use trunkline_reporting_rules::{ContactRecord, ContactWork, INTERVAL, Reporting, WorkTotals};
use trunkline_runtime_log::SharedLog;

use super::leg_quality::{self, MeasuredLeg};
use crate::history::read_facts;
use crate::{Failure, history, table};

/// A tariff prices a contact by the other work of its month, which is at most this far from it.
const MONTH_MAX: Millis = Millis(33 * Millis::DAY.0);

#[derive(Args)]
pub(crate) struct ContactArgs {
    /// The contact, `ctc_…`.
    contact_id: String,
    /// Print JSON.
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    source: history::Source,
}

/// One fact of the story.
struct StoryLine {
    log: LogName,
    position: Position,
    meta: Meta,
    name: &'static str,
    text: String,
}

fn is_about<F: LogFact>(recorded: &Recorded<F>, wanted: &ContactId) -> bool {
    recorded.meta.correlation_id.as_ref() == Some(wanted) || recorded.fact.contact() == Some(wanted)
}

/// Whether a fact of its company may affect the price of a contact that lasted from `first_at` to `last_at`.
fn may_affect_price(fact: &BillingFact, first_at: Timestamp, last_at: Timestamp) -> bool {
    let (from, to) = match *fact {
        BillingFact::UsageRated { occurred_at, .. }
        | BillingFact::MessageCounted { occurred_at, .. }
        | BillingFact::AttemptCounted { occurred_at, .. }
        | BillingFact::CostRecorded { occurred_at, .. } => (occurred_at, occurred_at),
        BillingFact::WorkMeasured { began_at, ended_at, .. }
        | BillingFact::DeliveryUpdated { began_at, ended_at, .. }
        | BillingFact::ContactExempted { began_at, ended_at, .. } => (began_at, ended_at),
        _ => return true,
    };
    first_at - MONTH_MAX <= to && from <= last_at + MONTH_MAX
}

/// The facts of a contact, those of its agents, and the items of its company's month. The whole logs may not fit into memory.
async fn read_related(log: &SharedLog, wanted: &ContactId) -> Result<History, Failure> {
    let contacts = read_facts(log, |it| is_about(it, wanted)).await?;
    let mut reporting = Reporting::default();
    let facts = || contacts.iter().flat_map(|(_, record)| &record.outcome.facts);
    facts().for_each(|it| drop(reporting.fold_contact(it)));
    let Some(record) = reporting.contacts.get(wanted) else { return Ok(History::default()) };
    let last_at = facts().map(|it| it.meta.occurred_at).fold(record.arrived_at, Timestamp::max);
    let agent_ids: BTreeSet<_> = record.history.agents.iter().map(|it| &it.agent_id).collect();
    let of_agents = |it: &Recorded<AgentFact>| {
        is_about(it, wanted) || it.fact.agent_id().is_none_or(|agent_id| agent_ids.contains(agent_id))
    };
    let of_month = |it: &Recorded<BillingFact>| {
        let of_company = record.company_id.as_ref() == Some(it.fact.company_id());
        is_about(it, wanted) || (of_company && may_affect_price(&it.fact, record.arrived_at, last_at))
    };
    let history = History {
        directory: read_facts(log, |_| true).await?,
        agents: read_facts(log, of_agents).await?,
        routing: read_facts(log, |it| is_about(it, wanted)).await?,
        billing: read_facts(log, of_month).await?,
        reports: read_facts(log, |it| is_about(it, wanted)).await?,
        contacts,
        ..History::default()
    };
    Ok(history.with_agents_in_order())
}

pub(crate) async fn run(args: ContactArgs) -> Result<(), Failure> {
    let wanted = ContactId::parse(&args.contact_id).map_err(|error| Failure::usage(error.to_string()))?;
    let log = args.source.open().await?;
    let mut logs = Box::pin(read_related(&log, &wanted)).await?;
    // The logs can be read without the keys. A value that cannot be opened is printed as encrypted.
    let keys = args.source.keys().unwrap_or_default();
    for recorded in logs.contacts.iter_mut().flat_map(|(_, record)| &mut record.outcome.facts) {
        if *recorded.fact.contact_id() == wanted {
            drop(keys.open_fact(&mut recorded.fact).await);
        }
    }
    for recorded in logs.agents.iter_mut().flat_map(|(_, record)| &mut record.outcome.facts) {
        if let AgentFact::ContactNoted { contact_id, note, .. } = &mut recorded.fact
            && *contact_id == wanted
            && let Ok(opened) = keys.open(note).await
        {
            *note = opened;
        }
    }
    let mut reporting = Reporting::default();
    let mut ledger = Ledger::default();
    let mut documents = Documents::default();
    let (mut lines, mut legs) = (Vec::new(), Vec::new());
    let mut terms = Terms::default();
    for (_, record) in &logs.directory {
        record.outcome.facts.iter().for_each(|fact| terms.fold(fact));
        record.outcome.facts.iter().for_each(|fact| reporting.definitions.fold(fact));
    }
    for (_, record) in &logs.contacts {
        for fact in &record.outcome.facts {
            reporting.fold_contact(fact);
            legs.extend(MeasuredLeg::of(&fact.fact, &wanted));
            lines.extend(line(&wanted, record.position, fact, AnyFact::Contacts));
        }
    }
    for (_, record) in &logs.agents {
        reporting.fold_agents(&record.outcome);
        for fact in &record.outcome.facts {
            lines.extend(line(&wanted, record.position, fact, AnyFact::Agents));
        }
    }
    for (_, record) in &logs.routing {
        for fact in &record.outcome.facts {
            lines.extend(line(&wanted, record.position, fact, AnyFact::Routing));
        }
    }
    for (_, record) in &logs.billing {
        for fact in &record.outcome.facts {
            ledger.fold(fact);
            documents.fold(fact);
            lines.extend(line(&wanted, record.position, fact, AnyFact::Billing));
        }
    }
    for (_, record) in &logs.reports {
        for fact in &record.outcome.facts {
            lines.extend(line(&wanted, record.position, fact, AnyFact::Reports));
        }
    }
    let Some(record) = reporting.contacts.get(&wanted) else {
        return Err(Failure::world(format!(
            "there is no contact {wanted} in {}",
            args.source.data.display()
        )));
    };
    lines.sort_by_key(|line| line.meta.occurred_at);
    let segments = ledger.items().filter(|item| item.contact_id.as_ref() == Some(&wanted));
    let mut invoiced: Vec<_> = segments.map(Cow::Borrowed).collect();
    round_per_contact(&terms, &mut invoiced);
    let items: Vec<&Item> = invoiced.iter().map(|item| &**item).collect();
    let tariff_items = match &record.company_id {
        Some(company_id) => tariff_items_of_contact(&terms, &ledger, &documents, company_id, &wanted)
            .map_err(|error| Failure::world(format!("could not price {wanted}: {error}")))?,
        None => Vec::new(),
    };
    let cells: Vec<(Timestamp, String)> = record
        .history
        .queues
        .iter()
        .map(|visit| (visit.entered_at.floor_to(INTERVAL), visit.queue_id.to_string()))
        .collect();
    let work = reporting.agents.work_of(record);
    if args.json {
        print_json(record, &work, &lines, &cells, &items, &tariff_items, &legs);
    } else {
        for line in &lines {
            println!("{}  {:<9} {:<24} {}", line.meta.occurred_at, line.log.as_str(), line.name, line.text);
        }
        print_segments(record, &work);
        leg_quality::print(&legs);
        print_text(&cells, &items, &tariff_items);
    }
    Ok(())
}

fn print_segments(record: &ContactRecord, work: &ContactWork) {
    let history = &record.history;
    let result = Some(record.result(work)).filter(|it| !it.is_empty()).unwrap_or("none");
    println!("{}, {}, result: {}", record.channel, history.origin.as_str(), result.escape_debug());
    for segment in &history.agents {
        let WorkTotals { talk_ms, hold_ms, wrap_up_ms, dialling_ms, outage_ms, .. } =
            WorkTotals::of_segment(segment, work);
        let rare = [("dialling", dialling_ms), ("outage", outage_ms)].into_iter().filter(|(_, ms)| ms.0 > 0);
        let rare: String = rare.map(|(name, ms)| format!(", {name} {} ms", ms.0)).collect();
        let (agent_id, role) = (&segment.agent_id, segment.role.as_str());
        println!(
            "{agent_id}, {role}: talk {} ms, hold {} ms, wrap-up {} ms{rare}",
            talk_ms.0, hold_ms.0, wrap_up_ms.0
        );
    }
}

fn line<F: LogFact>(
    wanted: &ContactId,
    position: Position,
    recorded: &Recorded<F>,
    any: fn(F) -> AnyFact,
) -> Option<StoryLine> {
    is_about(recorded, wanted).then(|| StoryLine {
        log: F::LOG,
        position,
        meta: recorded.meta.clone(),
        name: recorded.fact.name(),
        text: prose(&any(recorded.fact.clone())),
    })
}

/// The amount of an item, rounded to a micro-unit.
fn amount(item: &MeasuredItem<'_>, currency: Currency) -> String {
    item.amount.round_half_up(1).map_or_else(String::new, |micros| Money { currency, micros }.to_string())
}

fn print_tariff_items(items: &[(MeasuredItem<'_>, Currency)]) {
    let rows: Vec<Vec<String>> = items
        .iter()
        .map(|(item, currency)| {
            let causes: Vec<&str> = item.work.causes.iter().map(|id| id.as_str()).collect();
            vec![
                item.work.item_id.to_string(),
                item.line_id.clone(),
                item.measured_ms().0.to_string(),
                item.billed_ms.0.to_string(),
                amount(item, *currency),
                causes.join(" "),
            ]
        })
        .collect();
    print!(
        "{}",
        table::render(&["item", "invoice line", "measured ms", "billed ms", "amount", "facts"], &rows)
    );
}

fn print_text(cells: &[(Timestamp, String)], items: &[&Item], tariff_items: &[(MeasuredItem<'_>, Currency)]) {
    for (from, queue) in cells {
        println!("counts in the interval from {from} of {queue}");
    }
    if !tariff_items.is_empty() {
        print_tariff_items(tariff_items);
    } else if items.is_empty() {
        println!("no invoice item");
    }
    if items.is_empty() {
        return;
    }
    let rows: Vec<Vec<String>> = items
        .iter()
        .map(|item| {
            let causes: Vec<&str> = item.causes.iter().map(|id| id.as_str()).collect();
            vec![
                item.item_id.to_string(),
                item.line_id(),
                item.measured_ms.0.to_string(),
                item.billed_ms.0.to_string(),
                format!("{} per {} s", item.price, item.price_per_ms.0 / 1000),
                causes.join(" "),
            ]
        })
        .collect();
    print!(
        "{}",
        table::render(&["item", "invoice line", "measured ms", "billed ms", "price", "facts"], &rows)
    );
}

fn print_json(
    record: &ContactRecord,
    work: &ContactWork,
    lines: &[StoryLine],
    cells: &[(Timestamp, String)],
    items: &[&Item],
    tariff_items: &[(MeasuredItem<'_>, Currency)],
    legs: &[MeasuredLeg],
) {
    let facts: Vec<_> = lines
        .iter()
        .map(|line| {
            serde_json::json!({
                "log": line.log.as_str(), "cell": line.meta.cell.0, "position": line.position.0,
                "event_id": line.meta.event_id.as_str(), "occurred_at_ms": line.meta.occurred_at.0,
                "traceparent": line.meta.traceparent, "name": line.name, "text": line.text,
            })
        })
        .collect();
    let intervals: Vec<_> =
        cells.iter().map(|(from, queue)| serde_json::json!({"from_ms": from.0, "queue_id": queue})).collect();
    let mut rated: Vec<_> = items
        .iter()
        .map(|item| {
            let causes: Vec<&str> = item.causes.iter().map(|id| id.as_str()).collect();
            serde_json::json!({
                "item_id": item.item_id.as_str(), "line_id": item.line_id(), "measured_ms": item.measured_ms.0,
                "billed_ms": item.billed_ms.0, "price": item.price.to_string(),
                "price_per_ms": item.price_per_ms.0, "causes": causes,
            })
        })
        .collect();
    for (item, currency) in tariff_items {
        let causes: Vec<&str> = item.work.causes.iter().map(|id| id.as_str()).collect();
        rated.push(serde_json::json!({
            "item_id": item.work.item_id.as_str(), "line_id": item.line_id.as_str(), "measured_ms": item.measured_ms().0,
            "billed_ms": item.billed_ms.0, "amount": amount(item, *currency), "causes": causes,
        }));
    }
    let history = &record.history;
    let queues = history.queues.iter().map(|it| {
        serde_json::json!({"queue_id": it.queue_id.as_str(), "entry": it.entry.as_str(), "outcome": it.outcome_name()})
    });
    let agents = history.agents.iter().map(|it| {
        let work = WorkTotals::of_segment(it, work);
        serde_json::json!({
            "agent_id": it.agent_id.as_str(), "role": it.role.as_str(), "transferred": it.transferred,
            "talk_ms": work.talk_ms.0, "hold_ms": work.hold_ms.0, "wrap_up_ms": work.wrap_up_ms.0,
            "dialling_ms": work.dialling_ms.0, "outage_ms": work.outage_ms.0,
        })
    });
    let story = serde_json::json!({
        "contact_id": record.contact_id.as_str(), "facts": facts, "intervals": intervals, "items": rated,
        "channel": record.channel.as_str(), "origin": history.origin.as_str(), "wrap_up_code": record.result(work),
        "queue_segments": queues.collect::<Vec<_>>(), "agent_segments": agents.collect::<Vec<_>>(),
        "legs": legs.iter().map(MeasuredLeg::json).collect::<Vec<_>>(),
    });
    println!("{story}");
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::CompletionResult;
    use trunkline_model::samples::id;

    use super::*;

    #[test]
    fn work_within_a_month_of_a_contact_and_all_documents_are_kept() {
        let day = |count: i64| Timestamp(count * Millis::DAY.0);
        let is_kept = |fact: &BillingFact| may_affect_price(fact, day(100), day(102));
        for (from, to, expected) in [
            (60, 66, false),
            (60, 68, true),
            (101, 101, true),
            (134, 200, true),
            (136, 200, false),
            (1, 300, true),
        ] {
            let exempted = BillingFact::ContactExempted {
                item_id: id("itm_1"),
                company_id: id("cmp_a"),
                contact_id: id("ctc_other"),
                result: CompletionResult::Spam,
                began_at: day(from),
                ended_at: day(to),
                causes: Vec::new(),
            };
            assert_eq!(is_kept(&exempted), expected, "days {from} to {to}");
        }
        assert!(is_kept(&BillingFact::DisputeWithdrawn { dispute_id: id("dsp_1"), company_id: id("cmp_a") }));
    }
}
