//! `trunkline get`: prints the configuration as a document, or its history.

use std::path::PathBuf;

use clap::Args;
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::configuration_service_client::ConfigurationServiceClient;
use trunkline_runtime::grpc;
use trunkline_runtime::tls::Identity;

use crate::Failure;
use crate::config::apply::{as_json, refused, rendered};
use crate::endpoints::{DATA_DIR, Target};
use crate::key::KeyArgs;

#[derive(Args)]
pub(crate) struct GetArgs {
    /// The configuration as it was after this revision; the one in force when absent.
    #[arg(long, value_name = "REVISION")]
    revision: Option<u64>,
    /// Print the revisions instead, newest first, with their authors and first changes. With --revision, all changes of that one.
    #[arg(long)]
    history: bool,
    /// Print the history as JSON, a line for each revision.
    #[arg(long, requires = "history")]
    json: bool,
    /// The data directory of the running cluster.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    data: PathBuf,
    /// The gRPC address of directory or of the gateway, instead of the one in the data directory.
    #[arg(long, value_name = "HOST:PORT")]
    server: Option<String>,
    #[command(flatten)]
    key: KeyArgs,
}

pub(crate) async fn run(args: GetArgs) -> Result<(), Failure> {
    let directory =
        Target::of(Identity::Directory, args.server.as_ref(), (&args.data, None), grpc::REQUEST_TIME_MAX)?;
    let client = ConfigurationServiceClient::with_interceptor(directory.channel(), args.key.read()?);
    let mut client = client.max_decoding_message_size(grpc::DIRECTORY_ANSWER_BYTES_MAX);
    let failed = |status: tonic::Status| refused(&directory.address, &status);
    let mut text = String::new();
    match (args.history, args.revision) {
        (false, revision) => {
            let request = pb::GetDocumentRequest { revision: revision.unwrap_or(0) };
            text = client.get_document(request).await.map_err(failed)?.into_inner().document;
        }
        (true, Some(revision)) => {
            let found = client.get_revision(pb::GetRevisionRequest { revision }).await.map_err(failed)?;
            text.extend(found.into_inner().revision.iter().map(|it| described(it, args.json)));
        }
        (true, None) => {
            let mut before_revision = 0;
            loop {
                let request =
                    pb::ListRevisionsRequest { before_revision, page_size: 200, ..Default::default() };
                let page = client.list_revisions(request).await.map_err(failed)?.into_inner();
                text.extend(page.revisions.iter().map(|it| described(it, args.json)));
                before_revision = page.next_before_revision;
                if before_revision == 0 {
                    break;
                }
            }
        }
    }
    print!("{text}");
    Ok(())
}

fn described(it: &pb::Revision, json: bool) -> String {
    let instant =
        |ms| jiff::Timestamp::from_millisecond(ms).map_or_else(|_| "?".to_owned(), |at| format!("{at:.0}"));
    let (applied_at, effective_at) = (instant(it.applied_at_ms), instant(it.effective_at_ms));
    let source = if it.documented { "document" } else { "portal" };
    if json {
        let changes: Vec<_> = it.changes.iter().map(as_json).collect();
        let line = serde_json::json!({
            "revision": it.revision, "author": it.author, "source": source, "comment": it.comment, "applied_at": applied_at,
            "effective_at": effective_at, "withdrawn": it.withdrawn, "change_count": it.difference_count, "changes": changes,
        });
        return format!("{line}\n");
    }
    let mut text = format!("revision {} by {} ({source}), {applied_at}", it.revision, it.author);
    if it.effective_at_ms > it.applied_at_ms {
        text.push_str(&format!(", from {effective_at} on{}", if it.withdrawn { ", withdrawn" } else { "" }));
    }
    if !it.comment.is_empty() {
        text.push_str(&format!(": {}", it.comment));
    }
    text.push_str(&format!("\n{}", rendered(&it.changes)));
    let more = (it.difference_count as usize).saturating_sub(it.changes.len());
    if more > 0 {
        text.push_str(&format!("and {more} more: see --history --revision {}\n", it.revision));
    }
    text + "\n"
}
