//! `trunkline apply`: what would change, then the change. Also what is planned for later.

mod in_use;
mod moves;
mod restore;

use std::io::{BufRead, IsTerminal, Write};
use std::path::PathBuf;

use clap::Args;
use tonic::service::interceptor::InterceptedService;
use tonic::{Code, Response, Status};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::directory_service_client::DirectoryServiceClient;
use trunkline_directory_document::{DocumentSource, PlacedProblem};
use trunkline_runtime::command::author;
use trunkline_runtime::grpc;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::OwnerChannel;

use crate::config::check::{SoundArgs, load, place, unheard};
use crate::endpoints::{Addresses, DATA_DIR, Target};
use crate::key::{Key, KeyArgs};
use crate::{Failure, table};

/// A larger document takes seconds.
const PROGRESS_FROM_BYTES: usize = 3 << 20;
/// How often a document is sent: five minutes in all.
const DEADLINE_COUNT_MAX: usize = 10;

#[derive(Args)]
pub(crate) struct ApplyArgs {
    /// The document, YAML.
    #[arg(short, long, required_unless_present_any = ["planned", "withdraw", "restore"])]
    file: Option<PathBuf>,
    /// The author to record; the login name when absent, or `unknown`.
    #[arg(long, env = "TRUNKLINE_AUTHOR")]
    author: Option<String>,
    /// When it takes effect, RFC 3339; now when absent. Until then other documents can be applied.
    #[arg(long)]
    effective_at: Option<String>,
    /// Show the plan and stop.
    #[arg(long)]
    dry_run: bool,
    /// Show which revisions are planned for later, and stop.
    #[arg(long, conflicts_with_all = ["file", "withdraw", "dry_run"])]
    planned: bool,
    /// Withdraw a planned revision, with all others of its date. With a document, that takes its place.
    #[arg(long, value_name = "REVISION")]
    withdraw: Option<u64>,
    /// Go back to the configuration of this revision. People, API keys and passwords stay as they are.
    #[arg(long, value_name = "REVISION", conflicts_with_all = ["file", "planned", "withdraw"])]
    restore: Option<u64>,
    /// Let the definitions in the document override what the portal changed last, and move a company to another cell although it
    /// has open callbacks.
    #[arg(long, requires = "file")]
    force: bool,
    /// Why the revision is made, for the history.
    #[arg(long, default_value = "", hide_default_value = true)]
    comment: String,
    /// Refuse a document that removes anything.
    #[arg(long)]
    no_removals: bool,
    /// Do not ask on a terminal before a company, a contract or all API keys are removed.
    #[arg(short, long)]
    yes: bool,
    /// Print JSON instead of tables.
    #[arg(long)]
    json: bool,
    /// The data directory of the running cluster.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    data: PathBuf,
    /// The gRPC address of directory or of the gateway, instead of the one in the data directory.
    #[arg(long, value_name = "HOST:PORT")]
    server: Option<String>,
    #[command(flatten)]
    key: KeyArgs,
    #[command(flatten)]
    sounds: SoundArgs,
}

struct Cluster {
    address: String,
    channel: OwnerChannel,
    client: DirectoryServiceClient<InterceptedService<OwnerChannel, Key>>,
    key: Key,
    author: String,
    sounds: SoundArgs,
}

pub(crate) async fn run(mut args: ApplyArgs) -> Result<(), Failure> {
    let document = args.file.as_ref().map(|file| load(file)).transpose()?;
    let effective_at_ms = match &args.effective_at {
        None => 0,
        Some(text) => text
            .parse::<jiff::Timestamp>()
            .map_err(|_| {
                Failure::usage(format!(
                    "`{text}` is not an RFC 3339 instant: expected as 2027-01-01T00:00:00Z"
                ))
            })?
            .as_millisecond(),
    };
    let mut cluster = Cluster::of(&mut args)?;
    match document {
        Some(document) => cluster.apply(&args, document, effective_at_ms).await,
        None if args.planned => cluster.list(args.json).await,
        None if args.restore.is_some() => restore::run(&cluster, &args, effective_at_ms).await,
        None => cluster.withdraw(&args).await,
    }
}

impl Cluster {
    fn of(args: &mut ApplyArgs) -> Result<Self, Failure> {
        let author = author(args.author.as_ref());
        let mut sounds = std::mem::take(&mut args.sounds);
        if args.server.is_none()
            && sounds.prompt_dir.is_none()
            && let Ok(addresses) = Addresses::read(&args.data)
        {
            (sounds.prompt_dir, sounds.music_dir) = (addresses.prompt_dir, addresses.music_dir);
        }
        // A document of thousands of agents takes longer than other requests.
        let directory = Target::of(
            Identity::Directory,
            args.server.as_ref(),
            (&args.data, None),
            grpc::REQUEST_TIME_MAX,
        )?;
        let (channel, key) = (directory.channel(), args.key.read()?);
        let client = DirectoryServiceClient::with_interceptor(channel.clone(), key.clone())
            .max_decoding_message_size(grpc::DIRECTORY_ANSWER_BYTES_MAX);
        Ok(Self { address: directory.address, channel, client, key, author, sounds })
    }

    async fn apply(
        &mut self,
        args: &ApplyArgs,
        mut source: DocumentSource,
        effective_at_ms: i64,
    ) -> Result<(), Failure> {
        let file_name = args.file.as_ref().map(|file| file.display().to_string()).unwrap_or_default();
        let withdraws_revision = args.withdraw.unwrap_or(0);
        let included =
            source.included.iter().cloned().map(|it| pb::IncludedFile { path: it.path, document: it.text });
        let (document, included_files) = (source.text.clone(), included.collect::<Vec<_>>());
        let byte_count = document.len() + included_files.iter().map(|it| it.document.len()).sum::<usize>();
        let long = byte_count >= PROGRESS_FROM_BYTES;
        if long {
            eprintln!("planning {} MiB in {} file(s)", byte_count >> 20, 1 + included_files.len());
        }
        // Files of agents take longest to read, and name no sound.
        for file in source
            .included
            .iter_mut()
            .filter(|it| !it.text.contains("companies") && !it.text.contains("prompts"))
        {
            "{}".clone_into(&mut file.text);
        }
        let library = self.sounds.library();
        let unheard =
            tokio::task::spawn_blocking(move || source.read().map(|it| unheard(&it, library.as_ref())));
        let request = pb::PlanDirectoryRequest {
            included_files: included_files.clone(),
            forced: args.force,
            file_name: file_name.clone(),
            document: document.clone(),
            effective_at_ms,
            withdraws_revision,
        };
        let plan = self.wait_for(async || self.client.clone().plan_directory(request.clone()).await).await?;
        refuse_problems(&plan.problems)?;
        plan.notices.iter().for_each(|it| eprintln!("notice: {}", placed(it)));
        if let Ok(Ok(unheard)) = unheard.await {
            unheard.iter().for_each(|it| eprintln!("notice: {}", place(&file_name, it)));
        }
        // A named server may belong to another cluster than the data directory.
        if args.server.is_none() {
            let notices = moves::pool_notices(&plan.changes, &args.data).await;
            notices.unwrap_or_else(|it| vec![it.message]).iter().for_each(|it| eprintln!("notice: {it}"));
        }
        // Current use says nothing about a later day.
        if effective_at_ms == 0 && args.withdraw.is_none() {
            let in_use = in_use::notices(&plan.changes, args.server.as_ref(), &args.data, &self.key).await;
            in_use.iter().for_each(|it| eprintln!("notice: {it}"));
            if !args.force {
                moves::refuse_open_callbacks(&plan.changes, args.server.as_ref(), &args.data, &self.key)
                    .await?;
            }
        }
        if plan.changes.is_empty() && args.withdraw.is_none() {
            say(args.json, "nothing", plan.base_revision, &plan.changes);
            return Ok(());
        }
        if args.no_removals {
            refuse_removals(&plan.changes)?;
        }
        if args.dry_run {
            say(args.json, "plan", plan.base_revision, &plan.changes);
            return Ok(());
        }
        let terminal = std::io::stdin().is_terminal() && std::io::stderr().is_terminal();
        let shown = !args.yes
            && terminal
            && ask(&plan.changes, &mut std::io::stdin().lock(), &mut std::io::stderr())?;
        if long {
            eprintln!("applying {} change(s)", plan.changes.len());
        }
        let request = pb::ApplyDirectoryRequest {
            included_files,
            forced: args.force,
            comment: args.comment.clone(),
            file_name,
            document,
            author: self.author.clone(),
            effective_at_ms,
            base_revision: plan.base_revision,
            withdraws_revision,
        };
        let applied =
            self.wait_for(async || self.client.clone().apply_directory(request.clone()).await).await?;
        refuse_problems(&applied.problems)?;
        match shown && !args.json {
            _ if applied.revision == plan.base_revision => {
                say(args.json, "waiting", applied.revision, &applied.changes)
            }
            true => say(false, "applied", applied.revision, &[]),
            false => say(args.json, "applied", applied.revision, &applied.changes),
        }
        Ok(())
    }

    /// Directory goes on with a document after a request's deadline, and gives the answer to the same request again.
    async fn wait_for<T>(&self, send: impl AsyncFn() -> Result<Response<T>, Status>) -> Result<T, Failure> {
        let began = std::time::Instant::now();
        for attempt in 0..DEADLINE_COUNT_MAX {
            match Box::pin(send()).await {
                Err(status) if matches!(status.code(), Code::Cancelled | Code::DeadlineExceeded) => {
                    eprintln!("no answer from directory after {} s", began.elapsed().as_secs());
                }
                // The owner may have lost its lease after the append. The same document again changes nothing then.
                Err(status) if attempt > 0 && grpc::reason_of(&status) == Some("NOT_OWNER") => {}
                answer => return answer.map(Response::into_inner).map_err(|it| refused(&self.address, &it)),
            }
        }
        Err(Failure::world(
            "directory did not answer in time; run this command again to see whether the document was applied",
        ))
    }

    async fn list(&mut self, json: bool) -> Result<(), Failure> {
        let listed = self.client.list_planned_revisions(pb::ListPlannedRevisionsRequest::default()).await;
        let revisions = listed.map_err(|status| refused(&self.address, &status))?.into_inner().revisions;
        let from = |it: &pb::PlannedRevision| {
            jiff::Timestamp::from_millisecond(it.effective_at_ms)
                .map_or_else(|_| "?".to_owned(), |at| at.to_string())
        };
        if json {
            let list: Vec<_> = revisions
                .iter()
                .map(|it| {
                    let changes: Vec<_> = it.changes.iter().map(as_json).collect();
                    serde_json::json!({"revision": it.revision, "effective_at": from(it), "author": it.author, "changes": changes})
                })
                .collect();
            println!("{}", serde_json::json!({ "planned": list }));
            return Ok(());
        }
        if revisions.is_empty() {
            println!("nothing is planned for later");
        }
        for it in &revisions {
            println!("revision {} by {}, from {} on:", it.revision, it.author, from(it));
            print!("{}", rendered(&it.changes));
        }
        Ok(())
    }

    async fn withdraw(&mut self, args: &ApplyArgs) -> Result<(), Failure> {
        let (revision, author) = (args.withdraw.unwrap_or(0), self.author.clone());
        let request = pb::WithdrawRevisionRequest { revision, author, dry_run: args.dry_run };
        let withdrawn = self.client.withdraw_revision(request).await;
        let withdrawn = withdrawn.map_err(|status| refused(&self.address, &status))?.into_inner();
        refuse_problems(&withdrawn.problems)?;
        say(
            args.json,
            if args.dry_run { "plan" } else { "withdrawn" },
            withdrawn.revision,
            &withdrawn.changes,
        );
        Ok(())
    }
}

/// Shows a person what would change, and asks, before something goes that is hard to bring back. Returns whether it did.
fn ask(changes: &[pb::Change], input: &mut impl BufRead, output: &mut impl Write) -> Result<bool, Failure> {
    let grave: Vec<String> = changes.iter().filter(|it| it.grave).map(named).collect();
    if grave.is_empty() {
        return Ok(false);
    }
    write!(output, "{}this removes {}\ngo on? [y/N] ", rendered(changes), grave.join(", "))?;
    output.flush()?;
    let mut answer = String::new();
    input.read_line(&mut answer)?;
    match answer.trim().to_ascii_lowercase().as_str() {
        "y" | "yes" => Ok(true),
        _ => Err(Failure::world("nothing was applied")),
    }
}

fn refuse_removals(changes: &[pb::Change]) -> Result<(), Failure> {
    let removed: Vec<String> =
        changes.iter().filter(|it| it.kind() == pb::ChangeKind::Retired).map(named).collect();
    if removed.is_empty() {
        return Ok(());
    }
    Err(Failure::usage(format!(
        "the document removes {}, and --no-removals forbids it; nothing was applied",
        removed.join(", ")
    )))
}

fn named(it: &pb::Change) -> String {
    format!("{} {}", it.subject_kind.replace('_', " "), it.subject_key)
}

pub(super) fn refused(address: &str, status: &Status) -> Failure {
    if status.code() == Code::Unauthenticated {
        let why = status.message().split(';').next().unwrap_or_default();
        return Failure::world(format!(
            "{address} asks for an operator's API key: {why}; name a file with one (--key-file), or set TRUNKLINE_KEY"
        ));
    }
    match trunkline_runtime::grpc::reason_of(status) {
        Some(_) => Failure::world(format!("directory refused: {}", status.message())),
        // Without one of our reason codes, no Trunkline service answered.
        None => Failure::world(format!(
            "could not ask directory at {address}: {}; is the cluster running?",
            status.message()
        )),
    }
}

fn placed(it: &pb::Problem) -> String {
    let pb::Problem { line_number, column_number, reason, .. } = it.clone();
    place(&it.file_name, &PlacedProblem::new(line_number, column_number, reason))
}

fn refuse_problems(problems: &[pb::Problem]) -> Result<(), Failure> {
    if problems.is_empty() {
        return Ok(());
    }
    let lines: Vec<String> = problems.iter().map(placed).collect();
    Err(Failure::usage(format!(
        "the document has {} problem(s); nothing was applied\n{}",
        lines.len(),
        lines.join("\n")
    )))
}

fn word(change: &pb::Change) -> &'static str {
    match change.kind() {
        pb::ChangeKind::Added => "add",
        pb::ChangeKind::Changed => "change",
        pb::ChangeKind::Retired => "retire",
        pb::ChangeKind::Unspecified => "?",
    }
}

pub(super) fn as_json(it: &pb::Change) -> serde_json::Value {
    let mut json = serde_json::json!({"change": word(it), "kind": it.subject_kind, "key": it.subject_key, "detail": it.detail});
    if !it.approver_company_id.is_empty() {
        json["waits_for"] = it.approver_company_id.as_str().into();
    }
    json
}

pub(super) fn rendered(changes: &[pb::Change]) -> String {
    let row = |it: &pb::Change| {
        let detail = match it.approver_company_id.as_str() {
            "" => it.detail.clone(),
            company_id => format!("[waits for {company_id}] {}", it.detail),
        };
        vec![word(it).into(), it.subject_kind.clone(), it.subject_key.clone(), detail]
    };
    let rows: Vec<Vec<String>> = changes.iter().map(row).collect();
    if rows.is_empty() { String::new() } else { table::render(&["change", "kind", "key", "detail"], &rows) }
}

fn say(json: bool, what: &str, revision: u64, changes: &[pb::Change]) {
    if json {
        let list: Vec<_> = changes.iter().map(as_json).collect();
        println!("{}", serde_json::json!({"result": what, "revision": revision, "changes": list}));
        return;
    }
    print!("{}", rendered(changes));
    match what {
        "nothing" => println!("revision {revision} already says all of this; nothing to change"),
        "plan" => {
            println!("{} change(s) on top of revision {revision}; not applied (--dry-run)", changes.len())
        }
        "waiting" => {
            println!("these changes were proposed before and are not approved; nothing else to change")
        }
        "withdrawn" => {
            println!("withdrawn by revision {revision}; the table says what differs from the plan")
        }
        _ => match changes.iter().filter(|it| !it.approver_company_id.is_empty()).count() {
            0 => println!("applied as revision {revision}"),
            count => println!(
                "applied as revision {revision}, except for {count} change(s) that wait for approval"
            ),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn removed(kind: &str, key: &str, grave: bool) -> pb::Change {
        pb::Change {
            kind: pb::ChangeKind::Retired.into(),
            subject_kind: kind.to_owned(),
            subject_key: key.to_owned(),
            subject_name: String::new(),
            detail: String::new(),
            grave,
            approver_company_id: String::new(),
        }
    }

    #[test]
    fn a_person_is_asked_before_a_company_goes_and_not_before_an_agent_does() {
        let asked = |changes: &[pb::Change], answer: &str| {
            let mut question = Vec::new();
            let answered = ask(changes, &mut answer.as_bytes(), &mut question);
            (answered.is_ok(), String::from_utf8(question).unwrap())
        };
        let (agent, company) = (removed("agent", "agt_a", false), removed("company", "cmp_a", true));
        assert_eq!(asked(std::slice::from_ref(&agent), ""), (true, String::new()));
        let both = [company, agent];
        let question = "change  kind     key    detail\nretire  company  cmp_a\nretire  agent    agt_a\n\
                        this removes company cmp_a\ngo on? [y/N] ";
        for (answer, goes_on) in [("y\n", true), ("YES\n", true), ("n\n", false), ("\n", false), ("", false)]
        {
            assert_eq!(asked(&both, answer), (goes_on, question.to_owned()), "{answer:?}");
        }
    }

    #[test]
    fn no_removals_refuses_any_and_names_it() {
        let refused = refuse_removals(&[removed("agent", "agt_a", false)]).unwrap_err();
        assert_eq!(refused.code, 64);
        assert!(refused.message.contains("agent agt_a"), "{}", refused.message);
        assert!(refuse_removals(&[]).is_ok());
    }
}
