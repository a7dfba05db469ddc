//! An agent writes first: the inboxes to choose from, and the thread for the e-mail.

use tonic::Status;
use trunkline_channels_api::v1 as api;
use trunkline_channels_rules::mail::Recipients;
use trunkline_channels_rules::{CaseScope, NewMessage, ThreadSigns};
use trunkline_model::facts::InboxTransport;
use trunkline_model::vocabulary::{AgentId, InboxId};

use crate::api::{email, id, mail, text};
use crate::attributes::{OPENING, attributes};
use crate::mail::recipients::is_own;
use crate::port::{Port, refused};

/// By id.
pub(super) fn mailboxes(port: &Port, agent_id: &AgentId) -> Vec<api::DeskMailbox> {
    let mut mailboxes: Vec<api::DeskMailbox> = port.context().with_directory(|directory, now| {
        let listed = directory.inboxes(now).filter_map(|inbox| {
            let InboxTransport::Email(mailbox) = &inbox.transport else { return None };
            CaseScope { directory, now }.mailbox(agent_id, &inbox.inbox_id).ok()?;
            Some(api::DeskMailbox {
                inbox_id: inbox.inbox_id.to_string(),
                company_id: inbox.company_id.to_string(),
                company_name: directory.company(&inbox.company_id, now)?.name.clone(),
                address: mailbox.address.clone(),
            })
        });
        listed.collect()
    });
    mailboxes.sort_by(|one, other| one.inbox_id.cmp(&other.inbox_id));
    mailboxes
}

pub(super) async fn start(
    port: &Port,
    agent_id: AgentId,
    request: &api::StartMailThreadRequest,
) -> Result<api::StartMailThreadResponse, Status> {
    let inbox_id: InboxId = id(&request.inbox_id)?;
    let inbox = port
        .context()
        .with_directory(|directory, now| CaseScope { directory, now }.mailbox(&agent_id, &inbox_id).cloned());
    let inbox = inbox.map_err(refused)?;
    port.check_served(&inbox.company_id)?;
    let address = email("address", &request.address)?;
    Recipients { to: vec![address.clone()], ..Recipients::default() }
        .check(|it| is_own(&inbox, it))
        .map_err(refused)?;
    let opening = api::MessageContent {
        subject: mail::subject(&request.subject)?,
        sender_name: text("name", &request.name, 0..=200)?,
        sender_address: address.clone(),
        attributes: attributes([(OPENING, "true".to_owned())]),
        ..api::MessageContent::default()
    };
    let digests = port.content().digests(&inbox.company_id, &inbox_id).await?;
    let dedup_digest = match request.command_id.as_str() {
        "" => String::new(),
        command_id => digests.of("agent", &format!("{agent_id}/{command_id}")),
    };
    let (thread_id, contact_id, waits_until) = match port.read(|index| index.added_before(&dedup_digest))? {
        Some(added) => {
            let thread_id = added.thread_id.clone();
            let (contact_id, waits_until) =
                port.decide(move |it| it.work_on_case(&agent_id, &added.thread_id)).await?;
            (thread_id, contact_id, waits_until)
        }
        None => {
            let _customers = port.customers().read().await;
            let customer_id = port.content().customer(&inbox.company_id, &address).await?;
            let signs = ThreadSigns {
                customer_id,
                reference_digests: Vec::new(),
                case_number: None,
                automatic: false,
            };
            let thread = port.thread_for(&inbox, signs).await?;
            let stored = Box::pin(port.store(&thread, opening, Vec::new(), None)).await?;
            let (thread_id, opening) = (thread.thread_id.clone(), NewMessage { dedup_digest, ..stored });
            let started = port.decide(move |it| it.start_thread(&agent_id, &thread_id, opening)).await;
            port.purge_if_erased(&thread, started).await?
        }
    };
    Ok(api::StartMailThreadResponse {
        thread_id: thread_id.to_string(),
        contact_id: contact_id.to_string(),
        waits_until_ms: waits_until.map_or(0, |at| at.0),
        company_id: inbox.company_id.to_string(),
    })
}
