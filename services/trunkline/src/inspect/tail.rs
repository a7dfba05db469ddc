//! `trunkline tail`: prints a log in plain text, one line for each fact.

use clap::Args;
use std::io::Write;
use std::time::Duration;
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::facts::{
    AgentFact, AnyFact, AuditFact, BillingFact, ContactFact, Delivered, DirectoryFact, Meta, ReportFact,
    RoutingFact, ThreadFact,
};
use trunkline_model::vocabulary::{Cell, LogName, Millis, Position, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_proto::prose::prose;
use trunkline_runtime::clock::Clock;
use trunkline_runtime_keys::KeyStore;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};

use crate::{Failure, history};

/// How long after a fact its key may still arrive in the key store.
const KEY_DELAY_MAX: Millis = Millis::from_secs(10);
const KEY_PAUSE: Duration = Duration::from_millis(100);

#[derive(Args)]
pub(crate) struct TailArgs {
    /// The log: directory, contacts, routing, agents, billing, reports, audit, threads, campaigns, quality, workforce, or all.
    #[arg(default_value = "all")]
    log: String,
    /// Print only facts of this cell.
    #[arg(long)]
    cell: Option<u32>,
    /// Print only facts of this contact.
    #[arg(long)]
    contact: Option<String>,
    /// Print only facts of this stream: the id of an agent, a contact or a company.
    #[arg(long)]
    stream: Option<String>,
    /// Print only facts with this name, such as `OfferMade`.
    #[arg(long)]
    name: Option<String>,
    /// Continue with new facts until interrupted.
    #[arg(short, long)]
    follow: bool,
    /// Print one line of JSON for each fact.
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    source: history::Source,
}

/// One fact, ready to print.
struct FactLine {
    log: LogName,
    position: Position,
    name: &'static str,
    meta: Meta,
    fact: AnyFact,
}

pub(crate) async fn run(args: TailArgs) -> Result<(), Failure> {
    let log = args.source.open().await?;
    // The logs can be read without the keys. A value that cannot be opened is printed as encrypted.
    let keys = args.source.keys().unwrap_or_default();
    let wanted: Vec<LogName> =
        if args.log == "all" { LogName::ALL.to_vec() } else { vec![history::log_named(&args.log)?] };
    let (sender, mut lines) = tokio::sync::mpsc::channel::<Result<FactLine, LogError>>(1024);
    for name in &wanted {
        for cell in (0..log.cell_count()).map(Cell).filter(|cell| args.cell.is_none_or(|only| only == cell.0))
        {
            let (log, sender, follow) = (log.clone(), sender.clone(), args.follow);
            let any = *name;
            tokio::spawn(async move {
                let result = match any {
                    LogName::Directory => {
                        feed::<DirectoryFact>(&log, cell, follow, &sender, AnyFact::Directory).await
                    }
                    LogName::Contacts => {
                        feed::<ContactFact>(&log, cell, follow, &sender, AnyFact::Contacts).await
                    }
                    LogName::Routing => {
                        feed::<RoutingFact>(&log, cell, follow, &sender, AnyFact::Routing).await
                    }
                    LogName::Agents => feed::<AgentFact>(&log, cell, follow, &sender, AnyFact::Agents).await,
                    LogName::Billing => {
                        feed::<BillingFact>(&log, cell, follow, &sender, AnyFact::Billing).await
                    }
                    LogName::Reports => {
                        feed::<ReportFact>(&log, cell, follow, &sender, AnyFact::Reports).await
                    }
                    LogName::Audit => feed::<AuditFact>(&log, cell, follow, &sender, AnyFact::Audit).await,
                    LogName::Threads => {
                        feed::<ThreadFact>(&log, cell, follow, &sender, AnyFact::Threads).await
                    }
                    LogName::Campaigns => {
                        feed::<CampaignFact>(&log, cell, follow, &sender, AnyFact::Campaigns).await
                    }
                    LogName::Quality => {
                        feed::<QualityFact>(&log, cell, follow, &sender, AnyFact::Quality).await
                    }
                    LogName::Workforce => {
                        feed::<WorkforceFact>(&log, cell, follow, &sender, AnyFact::Workforce).await
                    }
                };
                if let Err(error) = result {
                    let _ = sender.send(Err(error)).await;
                }
            });
        }
    }
    drop(sender);
    let mut whole = Vec::new();
    while let Some(line) = lines.recv().await {
        let mut line = line.map_err(|error| Failure::world(error.to_string()))?;
        if !args.wants(&line) {
            continue;
        }
        if args.follow {
            for value in personal_values(&line.fact) {
                Box::pin(wait_for_key(&keys, &value, line.meta.recorded_at + KEY_DELAY_MAX)).await;
            }
        }
        drop(keys.open_any(&mut line.fact).await);
        if args.follow {
            args.print(&line)?;
        } else {
            whole.push(line);
        }
    }
    // Between logs only time gives an order; within one log its own order is kept.
    whole.sort_by_key(|line| line.meta.occurred_at);
    for line in &whole {
        args.print(line)?;
    }
    Ok(())
}

fn personal_values(fact: &AnyFact) -> Vec<String> {
    let mut values = Vec::new();
    match fact {
        AnyFact::Contacts(fact) => fact.clone().map_personal(&mut |_, text| {
            values.push(text.to_owned());
            text.to_owned()
        }),
        AnyFact::Agents(
            AgentFact::ContactNoted { note, .. } | AgentFact::ScriptAnswered { answers: note, .. },
        ) => values.push(note.clone()),
        _ => {}
    }
    values
}

/// No call waits for the key store, so a new company's first facts are in the log before their key tree is stored. Until then their
/// values would be printed as erased.
async fn wait_for_key(keys: &KeyStore, value: &str, until: Timestamp) {
    while Clock::system().now() < until && keys.open(value).await.is_ok() && keys.open_cached(value).is_none()
    {
        tokio::time::sleep(KEY_PAUSE).await;
    }
}

async fn feed<F: WireFact>(
    log: &SharedLog,
    cell: Cell,
    follow: bool,
    lines: &tokio::sync::mpsc::Sender<Result<FactLine, LogError>>,
    any: fn(F) -> AnyFact,
) -> Result<(), LogError> {
    let mut reader = FactReader::<F>::open(log, cell, ReadFrom::Start).await?;
    if follow {
        loop {
            let delivered = reader.next().await?;
            for line in split(delivered, any) {
                if lines.send(Ok(line)).await.is_err() {
                    return Ok(());
                }
            }
        }
    }
    let mut whole = Vec::new();
    reader.fold_to_end(|delivered| whole.extend(split(delivered, any))).await?;
    for line in whole {
        if lines.send(Ok(line)).await.is_err() {
            return Ok(());
        }
    }
    Ok(())
}

fn split<F: WireFact>(delivered: Delivered<F>, any: fn(F) -> AnyFact) -> Vec<FactLine> {
    let position = delivered.position;
    let facts = delivered.outcome.facts.into_iter();
    facts
        .map(|recorded| FactLine {
            log: F::LOG,
            position,
            name: recorded.fact.name(),
            meta: recorded.meta,
            fact: any(recorded.fact),
        })
        .collect()
}

impl TailArgs {
    fn wants(&self, line: &FactLine) -> bool {
        let contact = line.meta.correlation_id.as_ref().map(|id| id.as_str());
        self.contact.as_deref().is_none_or(|only| contact == Some(only) || line.meta.stream == only)
            && self.stream.as_deref().is_none_or(|only| line.meta.stream == only)
            && self.name.as_deref().is_none_or(|only| line.name == only)
    }

    fn print(&self, line: &FactLine) -> Result<(), Failure> {
        let mut out = std::io::stdout().lock();
        let result = if self.json {
            let value = serde_json::json!({
                "log": line.log.as_str(), "cell": line.meta.cell.0, "position": line.position.0,
                "event_id": line.meta.event_id.as_str(), "stream": line.meta.stream, "sequence": line.meta.sequence,
                "occurred_at_ms": line.meta.occurred_at.0, "recorded_at_ms": line.meta.recorded_at.0,
                "correlation_id": line.meta.correlation_id.as_ref().map(|id| id.as_str()),
                "causation_id": line.meta.causation_id.as_ref().map(|id| id.as_str()),
                "traceparent": line.meta.traceparent, "name": line.name, "text": prose(&line.fact),
            });
            writeln!(out, "{value}")
        } else {
            writeln!(
                out,
                "{}  {:<9} {:<30} {}",
                line.meta.occurred_at,
                line.log.as_str(),
                line.meta.stream,
                prose(&line.fact)
            )
        };
        match result {
            Err(error) if error.kind() == std::io::ErrorKind::BrokenPipe => std::process::exit(0),
            other => Ok(other?),
        }
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::vocabulary::{CompanyId, ContactId};

    use super::*;

    #[tokio::test]
    async fn a_value_whose_key_is_stored_after_its_fact_is_not_taken_for_erased() {
        let dir = tempfile::tempdir().unwrap();
        let [writer, reader] = [(); 2].map(|()| KeyStore::local(dir.path()).unwrap());
        let (company_id, contact_id) =
            (CompanyId::parse("cmp_a").unwrap(), ContactId::parse("ctc_1").unwrap());
        let sealed = writer.seal(Some(&company_id), &contact_id, Clock::system().now(), "note");
        Box::pin(wait_for_key(&reader, &sealed, Timestamp(0))).await;
        assert_eq!(reader.open(&sealed).await.unwrap(), "");

        Box::pin(writer.flush()).await.unwrap();
        Box::pin(wait_for_key(&reader, &sealed, Timestamp(i64::MAX))).await;
        assert_eq!(reader.open(&sealed).await.unwrap(), "note");
    }
}
