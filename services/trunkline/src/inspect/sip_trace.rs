//! `trunkline sip-trace`: lists recent calls, and prints the SIP messages of one from all media nodes.

use std::collections::BTreeMap;
use std::time::Duration;

use clap::Args;
use futures::future::join_all;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};
use trunkline_agent_state_api::v1::ListLeasesRequest;
use trunkline_media_api::v1::sip_trace_service_client::SipTraceServiceClient;
use trunkline_media_api::v1::{FindSipCallsRequest, GetSipTraceRequest, SipCall, TracedSipMessage};
use trunkline_model::vocabulary::{ContactId, Timestamp};
use trunkline_runtime::grpc::channel_to;
use trunkline_runtime::tls::Identity;

use crate::voters::VoterArgs;
use crate::{Failure, table};

/// How long the voters or a media node may take. An election may be under way.
const ASK_TIME_MAX: Duration = Duration::from_secs(30);
const ROW_COUNT_MAX: usize = 50;

#[derive(Args)]
pub(crate) struct SipTraceArgs {
    /// A contact, `ctc_…`, or a Call-ID: prints its messages. A number or a SIP user: lists its calls. Without it: lists the newest calls.
    call: Option<String>,
    #[command(flatten)]
    cluster: VoterArgs,
}

type Client = SipTraceServiceClient<Channel>;

/// The media nodes, by id.
struct MediaNodes(Vec<(String, Client)>);

impl MediaNodes {
    /// The answers, by node. A node that fails is named, and not asked again.
    async fn ask<T>(
        &mut self,
        request: impl AsyncFn(Client) -> Result<Response<T>, Status>,
    ) -> Result<Vec<(String, T)>, Failure> {
        let answers = join_all(self.0.iter().map(|(_, client)| request(client.clone()))).await;
        let mut found = Vec::new();
        for ((node_id, client), answer) in std::mem::take(&mut self.0).into_iter().zip(answers) {
            match answer {
                Ok(answer) => {
                    found.push((node_id.clone(), answer.into_inner()));
                    self.0.push((node_id, client));
                }
                Err(status) if status.code() == Code::Unimplemented => {
                    eprintln!("trunkline: {node_id} is left out: its release keeps no messages");
                }
                Err(status) => eprintln!("trunkline: {node_id} is left out: {}", status.message()),
            }
        }
        if found.is_empty() { Err(Failure::world("no media node has a trace")) } else { Ok(found) }
    }
}

pub(crate) async fn run(args: SipTraceArgs) -> Result<(), Failure> {
    let (group, text) = (args.cluster.read()?, args.call.unwrap_or_default().trim().to_owned());
    let leases = group.client(ASK_TIME_MAX).list_leases(ListLeasesRequest { stale_ok: true }).await;
    let leases = leases.map_err(|status| group.failure("ask which media nodes there are", &status))?.leases;
    // The lease of a lost node has no address while another node takes its calls over.
    let nodes = leases.into_iter().filter(|it| it.resource.starts_with("media/") && !it.address.is_empty());
    let client = |address: &str| Client::new(channel_to(Identity::Media, address, ASK_TIME_MAX));
    let mut nodes = MediaNodes(nodes.map(|it| (it.holder, client(&it.address))).collect());

    let found =
        nodes.ask(async |mut it| it.find_sip_calls(FindSipCallsRequest { text: text.clone() }).await).await?;
    let oldest = found.iter().map(|(_, it)| it.oldest_at_ms).filter(|at| *at > 0).min();
    let calls = merged(found.into_iter().flat_map(|(_, it)| it.calls));
    if calls.is_empty() {
        return Err(Failure::world(match oldest {
            Some(at) => {
                format!("no media node has such a call; their oldest message is from {}", Timestamp(at))
            }
            None => "no media node has a message of a call; they keep those of the last hour".to_owned(),
        }));
    }
    let is_contact = ContactId::parse(&text).is_ok();
    let traced = calls.iter().filter(|it| is_contact || it.call_id == text);
    let call_ids: Vec<String> = traced.map(|it| it.call_id.clone()).collect();
    if call_ids.is_empty() {
        print!("{}", list(&calls[calls.len().saturating_sub(ROW_COUNT_MAX)..]));
        return Ok(());
    }
    let traces = nodes
        .ask(async |mut it| it.get_sip_trace(GetSipTraceRequest { call_ids: call_ids.clone() }).await)
        .await?;
    let mut messages = Vec::new();
    for (node_id, trace) in &traces {
        messages.extend(trace.messages.iter().map(|it| (node_id, it)));
        if trace.truncated {
            eprintln!("trunkline: {node_id} has later messages than these, beyond 2 MiB");
        }
    }
    messages.sort_by_key(|(_, it)| it.passed_at_ms);
    if messages.first().is_none_or(|(_, it)| !it.content.trim_ascii_start().starts_with(b"INVITE ")) {
        eprintln!("trunkline: the first messages are no longer kept; see media.sip_trace_bytes_max");
    }
    print!("{}", messages.into_iter().map(|(node_id, it)| printed(node_id, it)).collect::<String>());
    Ok(())
}

/// One entry for each Call-ID, oldest first. A phone's home node has its messages, and the call's node knows its contact.
fn merged(calls: impl Iterator<Item = SipCall>) -> Vec<SipCall> {
    let mut by_id: BTreeMap<String, SipCall> = BTreeMap::new();
    for call in calls {
        let known = by_id.entry(call.call_id.clone()).or_insert_with(|| call.clone());
        let contact_id = known.contact_id.clone().max(call.contact_id.clone());
        if known.callee.is_empty() && known.sip_status == 0 {
            *known = call;
        }
        known.contact_id = contact_id;
    }
    let mut calls: Vec<_> = by_id.into_values().collect();
    calls.sort_by_key(|it| it.began_at_ms);
    calls
}

/// A peer's text must not steer the terminal.
fn printable(text: &str) -> String {
    let reorders = |it: char| matches!(it, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    text.replace(|it: char| (it.is_control() && it != '\t') || reorders(it), "\u{fffd}")
}

fn list(calls: &[SipCall]) -> String {
    let row = |it: &SipCall| {
        let status = if it.sip_status == 0 { String::new() } else { it.sip_status.to_string() };
        let began = Timestamp(it.began_at_ms).to_string();
        [&began, &it.caller, &it.callee, &status, &it.contact_id, &it.call_id]
            .map(|it| printable(it))
            .to_vec()
    };
    table::render(
        &["began", "from", "to", "status", "contact", "Call-ID"],
        &Vec::from_iter(calls.iter().map(row)),
    )
}

fn printed(node_id: &str, message: &TracedSipMessage) -> String {
    let (at, verb) =
        (Timestamp(message.passed_at_ms), if message.sent { "sent to" } else { "received from" });
    let content = String::from_utf8_lossy(&message.content);
    let lines: Vec<String> = content.trim().lines().map(printable).collect();
    format!("--- {at} {node_id} {verb} {}\n{}\n\n", message.peer, lines.join("\n"))
}
