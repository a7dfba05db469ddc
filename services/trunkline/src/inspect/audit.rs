//! `trunkline audit`: shows who did what, and checks that the audit log is as it was written.

use clap::{Args, Subcommand};
use serde_json::json;
use trunkline_model::facts::{ActionAudited, AuditChain, AuditEntry, AuditFact, LogFact};
use trunkline_model::vocabulary::Cell;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};

use crate::{Failure, history, table};

/// The audit log is in this partition alone.
const CELL: Cell = Cell(0);

#[derive(Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct AuditArgs {
    #[command(subcommand)]
    command: Option<AuditCommand>,
    /// Show the last COUNT entries.
    #[arg(short = 'n', long, default_value_t = 50)]
    count: usize,
    /// Show only this action, as `contact_viewed`.
    #[arg(long)]
    action: Option<String>,
    /// Show only what this person, key or author did.
    #[arg(long)]
    actor: Option<String>,
    /// Show only actions about this company, `cmp_…`.
    #[arg(long)]
    company: Option<String>,
    /// Show only actions about this contact, file, person, key or revision.
    #[arg(long)]
    subject: Option<String>,
    /// Print JSON, one line an entry.
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    source: history::Source,
}

#[derive(Subcommand)]
enum AuditCommand {
    /// Check that no entry was changed, removed or inserted.
    Verify(VerifyArgs),
}

#[derive(Args)]
struct VerifyArgs {
    /// An entry's number and digest that were noted before, as `812:9f86…`. Without one, a completely rewritten log passes.
    #[arg(long, value_name = "NUMBER:DIGEST", value_parser = noted)]
    noted: Vec<(u64, String)>,
    #[command(flatten)]
    source: history::Source,
}

fn noted(text: &str) -> Result<(u64, String), String> {
    let parts =
        text.split_once(':').and_then(|(number, digest)| Some((number.parse().ok()?, digest.to_owned())));
    parts.ok_or_else(|| "expected a number and a digest, as 812:9f86…".to_owned())
}

pub(crate) async fn run(args: AuditArgs) -> Result<(), Failure> {
    if let Some(AuditCommand::Verify(args)) = args.command {
        return verify(args).await;
    }
    let is = |wanted: &Option<String>, found: &str| wanted.as_ref().is_none_or(|wanted| wanted == found);
    let wanted = |it: &AuditEntry| {
        is(&args.action, &it.action)
            && is(&args.actor, &it.actor)
            && is(&args.company, &it.company_id)
            && is(&args.subject, &it.subject)
    };
    let log = args.source.open().await?;
    let mut last = std::collections::VecDeque::new();
    each(&log, |it| {
        if wanted(&it.entry) {
            last.push_back(it);
        }
        if last.len() > args.count {
            last.pop_front();
        }
    })
    .await?;
    if args.json {
        last.iter().for_each(|it| println!("{}", as_json(it)));
        return Ok(());
    }
    let row = |it: &ActionAudited| {
        let AuditEntry { at, action, actor_kind, actor, role, address, company_id, subject, detail, .. } =
            &it.entry;
        let actor = format!("{} {actor}", if role.is_empty() { actor_kind } else { role });
        // A reason is a client's text, and must not steer the terminal.
        let detail = detail.replace(char::is_control, " ");
        let about = format!("{company_id} {subject}").trim().to_owned();
        vec![
            it.number.to_string(),
            at.to_string(),
            actor,
            action.replace('_', " "),
            about,
            address.clone(),
            detail,
        ]
    };
    let rows: Vec<_> = last.iter().map(row).collect();
    print!("{}", table::render(&["number", "time", "by", "action", "about", "from", "detail"], &rows));
    Ok(())
}

fn as_json(it: &ActionAudited) -> serde_json::Value {
    let AuditEntry {
        source, at, action, actor_kind, actor, role, address, company_id, subject, detail, ..
    } = &it.entry;
    json!({
        "number": it.number, "digest": it.digest, "at_ms": at.0, "action": action, "actor_kind": actor_kind,
        "actor": actor, "role": role, "address": address, "company_id": company_id, "subject": subject,
        "source": source, "detail": detail,
    })
}

async fn verify(args: VerifyArgs) -> Result<(), Failure> {
    let log = args.source.open().await?;
    let mut chain = AuditChain::default();
    let mut found = Vec::new();
    each(&log, |it| {
        chain.take(&it);
        found.extend(
            args.noted
                .iter()
                .filter(|(number, _)| *number == it.number)
                .cloned()
                .map(|noted| (noted, it.digest.clone())),
        );
    })
    .await?;
    if let Some(number) = chain.broken {
        return Err(Failure::world(format!(
            "entry {number} is not as it was written, or one before it is missing"
        )));
    }
    for (number, digest) in &args.noted {
        match found.iter().find(|((it, _), _)| it == number) {
            Some((_, now)) if now == digest => {}
            Some(_) => {
                return Err(Failure::world(format!(
                    "entry {number} has another digest than was noted: it or one before it was changed"
                )));
            }
            None => {
                return Err(Failure::world(format!(
                    "entry {number} is missing: the log ends with {}",
                    chain.number
                )));
            }
        }
    }
    match chain.number {
        0 => println!("the audit log is empty"),
        number => println!(
            "{number} entries are as they were written; to prove it later, note {number}:{}",
            chain.digest
        ),
    }
    Ok(())
}

/// Reads the audit log up to where it ends now.
async fn each(log: &SharedLog, mut take: impl FnMut(ActionAudited)) -> Result<(), Failure> {
    let failed = |error: LogError| Failure::world(error.to_string());
    let Some(end) = log.end(AuditFact::LOG, CELL).await.map_err(failed)? else { return Ok(()) };
    let mut reader = FactReader::<AuditFact>::open(log, CELL, ReadFrom::Start).await.map_err(failed)?;
    while let Some(delivered) = reader.next_to(end).await.map_err(failed)? {
        for recorded in delivered.outcome.facts {
            let AuditFact::ActionAudited(it) = recorded.fact;
            take(it);
        }
    }
    Ok(())
}
