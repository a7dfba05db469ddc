//! `trunkline flow try`: takes a caller through a flow of a document, without a phone and without a cluster. The state machine is the
//! one of the media service; the person at the terminal presses the keys.

use std::io::{BufRead, IsTerminal, Write};
use std::path::PathBuf;

use clap::{Args, Subcommand};
use trunkline_directory::trial::{TrialCall, try_flow};
use trunkline_directory_rules::{ApplyRevision, Directory, problems};
use trunkline_media_rules::shown_as;
use trunkline_model::kernel::{Decider, replay};
use trunkline_model::vocabulary::{FlowId, PhoneNumber, Timestamp};

use crate::Failure;
use crate::config::check::{load, refuse};

#[derive(Subcommand)]
pub(crate) enum FlowCommand {
    /// Simulate a call through an IVR flow: prints the prompts, and reads DTMF digits, a line for each prompt. An empty line sends
    /// none.
    Try(TryArgs),
}

#[derive(Args)]
pub(crate) struct TryArgs {
    /// The document, YAML.
    file: PathBuf,
    /// The number that the caller dials. Without it and `--flow`, the first of the document.
    #[arg(long, value_name = "NUMBER", conflicts_with = "flow")]
    number: Option<String>,
    /// The IVR flow to try, `flw_…`.
    #[arg(long, value_name = "FLOW")]
    flow: Option<String>,
    /// The caller's number.
    #[arg(long, value_name = "NUMBER", default_value = "+493000000000")]
    caller: String,
    /// When the caller calls, by the operator's clock, as `2026-12-24T13:00`. Now when absent.
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
}

pub(crate) fn run(args: &TryArgs) -> Result<(), Failure> {
    let name = args.file.display().to_string();
    let mut document = load(&args.file)?.read().map_err(|found| refuse(&name, &found))?;
    let now = at(args.at.as_deref(), &document.wanted.operator.wanted.time_zone)?;
    let found = document.place(&problems(&document.wanted, now));
    if !found.is_empty() {
        return Err(refuse(&name, &found));
    }
    // The audio of uploads is in a cluster, and a trial plays none.
    document.wanted.prompts.retain(|it| it.wanted.audio.is_empty());
    let command = ApplyRevision {
        wanted: Some(document.wanted),
        withdraws: None,
        author: String::new(),
        effective_at: Some(now),
        base_revision: 0,
        source_sha256: String::new(),
        cell_count: u32::MAX,
    };
    let facts = Directory::default().decide(now, command);
    let directory: Directory = replay(&facts.map_err(|error| Failure::usage(error.to_string()))?);
    let number =
        |text: &str| PhoneNumber::parse(text).map_err(|error| Failure::usage(format!("{text}: {error}")));
    let caller = number(&args.caller)?;
    let (flow, dialled) = match (&args.flow, &args.number) {
        (Some(flow), _) => {
            let flow_id: FlowId = flow.parse().map_err(|error| Failure::usage(format!("{error}")))?;
            (directory.flow(&flow_id, now), None)
        }
        (None, dialled) => {
            let dialled = dialled.as_deref().map(number).transpose()?;
            let found = match &dialled {
                Some(dialled) => directory.number(dialled, now),
                None => directory.numbers(now).next(),
            };
            let found = found.ok_or_else(|| Failure::usage("the document has no such number"))?;
            (directory.flow(&found.flow_id, now), Some(found.number.clone()))
        }
    };
    let flow = flow.ok_or_else(|| Failure::usage("the document has no such flow"))?;
    let (company, queue) = (directory.company(&flow.company_id, now), directory.queue(&flow.queue_id, now));
    if let (Some(company), Some(queue)) = (company, queue) {
        println!("{} of {}", flow.flow_id, shown_as(company, queue));
    }
    // A trial is a function of its replies: after each one it is played again, and only its new steps are shown.
    let (call, mut replies, mut shown) = (TrialCall { caller, dialled, at: now }, Vec::new(), 0);
    loop {
        let mut steps = try_flow(&directory, flow, &call, &replies).map_err(Failure::usage)?;
        let question = steps.pop_if(|it| it.asks());
        steps.iter().skip(shown).for_each(|it| println!("{}", it.text));
        let Some(question) = question else { return Ok(()) };
        replies.push(asked(&question.text)?);
        // The question and its reply are on the screen.
        shown = steps.len() + 2;
    }
}

/// The time of a call, on the clock of the operator.
fn at(text: Option<&str>, time_zone: &str) -> Result<Timestamp, Failure> {
    let Some(text) = text else { return Ok(Timestamp(jiff::Timestamp::now().as_millisecond())) };
    let time: jiff::civil::DateTime = text
        .parse()
        .map_err(|_| Failure::usage(format!("`{text}` is no time: expected as 2026-12-24T13:00")))?;
    let zoned = time.in_tz(time_zone).map_err(|error| Failure::usage(error.to_string()))?;
    Ok(Timestamp(zoned.timestamp().as_millisecond()))
}

/// Asks for a line. One that comes from a file is shown, as the terminal shows what is typed.
fn asked(question: &str) -> Result<String, Failure> {
    print!("{question}: ");
    std::io::stdout().flush()?;
    let mut line = String::new();
    let count = std::io::stdin().lock().read_line(&mut line)?;
    if count == 0 || !std::io::stdin().is_terminal() {
        println!("{}", line.trim());
    }
    Ok(line.trim().to_owned())
}
