//! The command line of Trunkline.

#[macro_use(print, println)]
extern crate trunkline_runtime;

mod accept_loss;
mod allocator;
mod billing;
mod campaigns;
mod config;
mod databases;
mod endpoints;
mod history;
mod input;
mod inspect;
mod key;
mod live;
mod load;
mod log_stream;
mod logs;
mod privacy;
mod raft;
mod recovery;
mod reference;
mod reports;
mod server;
mod settings;
mod user;
mod voters;

use std::process::ExitCode;
use std::time::Duration;

use clap::{CommandFactory, FromArgMatches as _, Parser, Subcommand};
use trunkline_runtime::command::{EXIT_USAGE, Failure};
use trunkline_runtime::table;

use crate::server::runtimes::Runtimes;

/// How long the program waits for its clients of Kafka to end: they encrypt with a library that ends with the program. A broker that is
/// silent may keep one for longer.
const CLIENTS_END_WITHIN: Duration = Duration::from_secs(2);

/// The version in metrics and load reports. It names a debug build, whose speed says little about a release.
const BUILD_VERSION: &str = if cfg!(debug_assertions) {
    concat!(env!("CARGO_PKG_VERSION"), " (debug build)")
} else {
    env!("CARGO_PKG_VERSION")
};

#[derive(Parser)]
#[command(name = "trunkline", version, about = "Run and inspect a contact-centre cluster")]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Run the whole cluster in one process, by default with an embedded log and one Raft voter.
    Dev(server::dev::ProcessArgs),
    /// Run one or several services in one process, beside the other processes of the cluster.
    Serve(server::dev::ServeArgs),
    /// Show what a configuration document would change, and apply it.
    Apply(config::apply::ApplyArgs),
    /// Print the configuration in force as a document, or its history.
    Get(config::get::GetArgs),
    /// Validate a configuration document, without a cluster.
    Check(config::check::CheckArgs),
    /// Try the IVR flows of a configuration document without a phone.
    #[command(subcommand)]
    Flow(config::flow::FlowCommand),
    /// Generate the queue announcements for position and expected wait, with a local text-to-speech engine.
    Prompts(config::prompts::PromptsArgs),
    /// Hash a password for `people` in a configuration document. It is read from the terminal, or from the first line of
    /// standard input.
    Password,
    /// Print every key of the document and every setting, with its default and meaning.
    Reference,
    /// Print a log as prose, one line a fact.
    Tail(inspect::tail::TailArgs),
    /// Rebuild the state of the configuration, the reports and the ledger from the logs, and print counts and state
    /// hashes.
    Replay(inspect::replay::ReplayArgs),
    /// Replay the calls of a queue log through the ACD in virtual time, as they were served and with another strategy.
    ReplayDay(reports::replay_day::ReplayDayArgs),
    /// Rate CDRs under a contract, and compare two contracts.
    Rate(billing::rate::RateArgs),
    /// Create or check the logs of a data directory, or the topics on Kafka.
    Topics(inspect::topics::TopicsArgs),
    /// Take snapshots of the states of the services, from which this version of the program starts fast.
    Snapshot(server::snapshots::SnapshotArgs),
    /// Copy the logs, the key store, the messages and the recordings while the cluster runs; list and verify the copies.
    Backup(trunkline_backup::BackupArgs),
    /// Check the log, the voters, the stores and the backup; say what is wrong, and which commands mend it.
    Doctor(trunkline_backup::DoctorArgs),
    /// Bring a cluster back from what is left of its voters, log, archive and backup, and say what was lost; or restore one store.
    Recover(trunkline_backup::RecoverArgs),
    /// Go on without the key store, the messages, the recordings, the archive or the journal, when no copy of it is left.
    AcceptLoss(accept_loss::AcceptLossArgs),
    /// Copy the logs into an embedded log that can be read anywhere.
    Export(inspect::export::ExportArgs),
    /// Import another ACD's call history into the logs of a data directory, for a company of their own.
    Import(reports::import::ImportArgs),
    /// Check the invariants of the cluster over its logs, and the databases of the services.
    Verify(inspect::verify::VerifyArgs),
    /// Rebuild the stores of reporting or billing from the logs, while the old ones answer.
    Rebuild(databases::rebuild::RebuildArgs),
    /// Show the audit log (access, playback, changes), or verify that it is unaltered.
    Audit(inspect::audit::AuditArgs),
    /// Show, export or erase the personal data of one customer, or erase that of all customers of a company.
    Erase(privacy::erase::EraseArgs),
    /// Encrypt the key store with another master key, or give the company keys new versions.
    RotateKey(privacy::rotate_key::RotateKeyArgs),
    /// Show the present activity of each agent, updated until Ctrl-C.
    Agents(reports::agents::AgentsArgs),
    /// Show the waiting contacts of each ACD queue, updated until Ctrl-C, or explain why one contact waits.
    Queues(reports::queues::QueuesArgs),
    /// Show and change the voters of agent-state and their leader, and list the leases.
    Raft(raft::RaftArgs),
    /// Show each site's share of the calls, and move new calls and agents' phones between sites.
    Sites(config::sites::SitesArgs),
    /// Print a company's service level, ASA, AHT and abandon rate over a period, with its SLA terms.
    Report(reports::report::ReportArgs),
    /// Print the invoice of a company for a month, as a table, PDF, XML, CSV or XLSX; issue, cancel, credit and list invoices.
    Invoice(billing::invoice::InvoiceArgs),
    /// Lead from a month's report to each line of its invoice, and list the contacts of a row.
    Reconcile(billing::reconcile::ReconcileArgs),
    /// Show where the time of a month went, list suspended work, and release it.
    Work(billing::work::WorkArgs),
    /// List and record costs that a company's contract passes on, such as a carrier's bill.
    Costs(billing::costs::CostsArgs),
    /// Print a company's revenue, agent cost and margin, by day or hour.
    Margin(billing::margin::MarginArgs),
    /// Print everything recorded about one contact: facts, report intervals, invoice items.
    Contact(inspect::contact::ContactArgs),
    /// Print the SIP messages of a recent call, or list the recent calls.
    SipTrace(inspect::sip_trace::SipTraceArgs),
    /// Import a campaign's call list, fetch its results, or say why a person was or was not called.
    #[command(subcommand, visible_alias = "lead")]
    Leads(campaigns::leads::LeadsCommand),
    /// Load a running cluster with the calls of a scenario, check thresholds, and find its capacity.
    Load(load::LoadArgs),
    /// Compute how many lines or agents a load needs, by Erlang B, C or A.
    Erlang(reports::erlang::ErlangArgs),
    /// Forecast calls and handle time from a call log, with the track record of the forecast.
    Forecast(reports::forecast::ForecastArgs),
    /// Print shell completions.
    Completions {
        /// The shell.
        shell: clap_complete::Shell,
    },
}

impl Command {
    /// Whether it makes files in a data directory or a store, which the services must be able to use.
    fn writes_cluster_files(&self) -> bool {
        matches!(
            self,
            Self::Dev(_)
                | Self::Serve(_)
                | Self::Topics(_)
                | Self::Snapshot(_)
                | Self::Backup(_)
                | Self::Doctor(_)
                | Self::Recover(_)
                | Self::AcceptLoss(_)
                | Self::Import(_)
                | Self::RotateKey(_)
        )
    }
}

fn main() -> ExitCode {
    let parsed = Cli::command().try_get_matches().and_then(|it| Ok((Cli::from_arg_matches(&it)?, it)));
    let (cli, matches) = match parsed {
        Ok(parsed) => parsed,
        Err(told) => {
            // Help that was asked for comes this way too; it goes to stdout and is no failure. A closed pipe is none either.
            match in_words(&told) {
                Some(text) => eprint!("{text}"),
                None => drop(told.print()),
            }
            return if told.use_stderr() { ExitCode::from(EXIT_USAGE) } else { ExitCode::SUCCESS };
        }
    };
    if matches!(cli.command, Command::Backup(_) | Command::Recover(_) | Command::Verify(_)) {
        allocator::purge_at_once();
    }
    if let Some(data) = user::data_dir(&matches).filter(|_| cli.command.writes_cluster_files()) {
        user::act_as_owner_of(data);
    }
    let runtimes = match Runtimes::start(matches!(cli.command, Command::Dev(_) | Command::Serve(_))) {
        Ok(runtimes) => runtimes,
        Err(error) => return report(&Failure::world(format!("could not start the runtime: {error}"))),
    };
    let result = runtimes.main.block_on(async {
        match cli.command {
            Command::Dev(args) => server::dev::run(args, runtimes.call_path()).await,
            Command::Serve(args) => server::dev::serve(args, runtimes.call_path()).await,
            Command::Apply(args) => config::apply::run(args).await,
            Command::Get(args) => config::get::run(args).await,
            Command::Check(args) => config::check::run(&args),
            Command::Flow(config::flow::FlowCommand::Try(args)) => config::flow::run(&args),
            Command::Prompts(args) => config::prompts::run(&args),
            Command::Password => config::password::run(),
            Command::Reference => {
                print!("{}", reference::text());
                Ok(())
            }
            Command::Tail(args) => inspect::tail::run(args).await,
            Command::Replay(args) => inspect::replay::run(args).await,
            Command::ReplayDay(args) => reports::replay_day::run(&args),
            Command::Rate(args) => billing::rate::run(&args),
            Command::Topics(args) => inspect::topics::run(args).await,
            Command::Snapshot(args) => server::snapshots::run(args).await,
            Command::Backup(args) => {
                Box::pin(trunkline_backup::backup(args, recovery::check_invariants)).await
            }
            Command::Doctor(args) => Box::pin(trunkline_backup::doctor(args, recovery::ask_cluster)).await,
            Command::Recover(args) => Box::pin(trunkline_backup::recover(args, recovery::ask_voters)).await,
            Command::AcceptLoss(args) => Box::pin(accept_loss::run(args)).await,
            Command::Export(args) => inspect::export::run(args).await,
            Command::Verify(args) => Box::pin(inspect::verify::run(args)).await,
            Command::Rebuild(args) => databases::rebuild::run(args).await,
            Command::Audit(args) => inspect::audit::run(args).await,
            Command::Erase(args) => privacy::erase::run(args).await,
            Command::RotateKey(args) => Box::pin(privacy::rotate_key::run(args)).await,
            Command::Agents(args) => reports::agents::run(args).await,
            Command::Queues(args) => reports::queues::run(args).await,
            Command::Raft(args) => raft::run(args).await,
            Command::Sites(args) => config::sites::run(args).await,
            Command::Import(args) => reports::import::run(args).await,
            Command::Report(args) => reports::report::run(args).await,
            Command::Invoice(args) => billing::invoice::run(args).await,
            Command::Work(args) => billing::work::run(args).await,
            Command::Costs(args) => billing::costs::run(args).await,
            Command::Reconcile(args) => billing::reconcile::run(args).await,
            Command::Margin(args) => billing::margin::run(args).await,
            Command::Contact(args) => inspect::contact::run(args).await,
            Command::SipTrace(args) => inspect::sip_trace::run(args).await,
            Command::Leads(command) => campaigns::leads::run(command).await,
            Command::Load(args) => load::run(args).await,
            Command::Erlang(args) => reports::erlang::run(&args),
            Command::Forecast(args) => reports::forecast::run(&args),
            Command::Completions { shell } => {
                let mut script = Vec::new();
                clap_complete::generate(shell, &mut Cli::command(), "trunkline", &mut script);
                print!("{}", String::from_utf8_lossy(&script));
                Ok(())
            }
        }
    });
    runtimes.stop();
    trunkline_runtime_log::kafka::ended(CLIENTS_END_WITHIN);
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => report(&failure),
    }
}

/// What is wrong with a number on the command line, in other words than those of the library that reads it.
fn in_words(told: &clap::Error) -> Option<String> {
    use std::num::IntErrorKind as Kind;
    let cause = std::error::Error::source(told)?;
    let why = match cause.downcast_ref::<std::num::ParseIntError>()?.kind() {
        Kind::PosOverflow | Kind::NegOverflow => "the number is too large",
        _ => "expected a whole number",
    };
    Some(told.render().to_string().replace(&cause.to_string(), why))
}

fn report(failure: &Failure) -> ExitCode {
    eprintln!("trunkline: {}", failure.message);
    ExitCode::from(failure.code)
}
