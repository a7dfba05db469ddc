//! What outlives a restore: the opt-outs in the journal, and the hold on notices that may have been sent in the lost time.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use tonic::Status;
use trunkline_channels_rules::{Index, OptOut};
use trunkline_model::facts::InboxKind;
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime_host::cell_host::request::id;
use trunkline_runtime_host::cell_host::{Command, RequestError};
use trunkline_runtime_log::archive::JournalKind;

use crate::context::Context;
use crate::port::Port;

const ENTRY_LEN_MAX: usize = 200;
/// The most notices that one record holds back or releases.
pub(crate) const NOTICE_COUNT_MAX: usize = 500;

/// An entry of the journal. This is a stored format: add fields only with a default.
#[derive(Serialize, Deserialize)]
struct JournalEntry {
    opt_outs: Vec<JournaledOptOut>,
}

#[derive(Serialize, Deserialize)]
struct JournaledOptOut {
    company_id: String,
    inbox_id: String,
    customer_id: String,
    /// A customer's id is random, and may be lost with the message store. `None` if the address is not stored, or the id
    /// is that of an address.
    address_digest: Option<String>,
    recorded_at_ms: i64,
}

/// Runs until the tenure ends.
pub(crate) async fn keep_journal(port: Port) {
    port.keep_journal(|| write_entry(port.clone())).await;
}

async fn write_entry(port: Port) -> Result<bool, Status> {
    let (mut keys, mut opt_outs) = (Vec::new(), Vec::new());
    for (key, it) in port.read(|index| index.unjournaled(ENTRY_LEN_MAX))? {
        let address_digest = port.content().address_digest_of(&it.company_id, &it.customer_id).await?;
        keys.push(key);
        opt_outs.push(JournaledOptOut {
            company_id: it.company_id.to_string(),
            inbox_id: it.inbox_id.to_string(),
            customer_id: it.customer_id.to_string(),
            address_digest,
            recorded_at_ms: it.recorded_at.0,
        });
    }
    let count = keys.len();
    if count > 0 {
        port.write_journal(&JournalEntry { opt_outs }).await?;
        port.run(move |it| it.mark_journaled(&keys)).await?;
    }
    Ok(count == ENTRY_LEN_MAX)
}

/// No SMS leaves before the journal is applied, so one that has left since the recovery proves that it was.
pub(crate) async fn apply_journal(port: Port) {
    let done = port.lossy_recovery().is_some_and(|recovery| {
        let (inboxes, since) = (port.inboxes(), Timestamp(recovery.at_ms));
        let mut sms = inboxes.iter().filter(|it| it.kind() == InboxKind::Sms);
        port.read(|index| sms.any(|it| index.has_sent_since(&it.inbox_id, since))).unwrap_or(false)
    });
    apply_entries(&port, done).await;
}

pub(crate) async fn apply_entries(port: &Port, done: bool) {
    port.apply_journal(done, |entry, own| apply_entry(port.clone(), entry, own)).await;
}

async fn apply_entry(port: Port, entry: JournalEntry, own: bool) -> Result<(), Status> {
    for it in entry.opt_outs {
        let opt_out = OptOut {
            company_id: id(&it.company_id)?,
            inbox_id: id(&it.inbox_id)?,
            customer_id: id(&it.customer_id)?,
            recorded_at: Timestamp(it.recorded_at_ms),
        };
        if port.moves(|it| it.restores(&opt_out.company_id, own))? {
            Box::pin(port.complete_opt_out(opt_out, it.address_digest.as_deref())).await?;
        }
    }
    Ok(())
}

/// The digests of the addresses in the journal, by customer. Damaged entries are left out.
pub(crate) async fn address_digests(port: &Port) -> Result<BTreeMap<String, String>, Status> {
    let (journal, mut digests) = (&port.platform().journal, BTreeMap::new());
    let names = journal.names(JournalKind::Suppression).await;
    let mut names = names.map_err(|error| Status::unavailable(error.to_string()))?;
    names.retain(|it| it.starts_with("channels-"));
    for name in names {
        match journal.read::<JournalEntry>(JournalKind::Suppression, &name).await {
            Ok(entry) => digests.extend(
                entry.opt_outs.into_iter().filter_map(|it| Some((it.customer_id, it.address_digest?))),
            ),
            Err(error) if error.damaged => {}
            Err(error) => return Err(Status::unavailable(error.to_string())),
        }
    }
    Ok(digests)
}

/// The commands that hold back the notices from before a loss.
pub(crate) fn hold_notices(port: &Port, lost_at: Timestamp) -> Result<Vec<Command<Context>>, RequestError> {
    let notices = port.rows(|rows| Index(rows).notices_queued_before(lost_at))?;
    let commands = notices.chunks(NOTICE_COUNT_MAX).map(|part| {
        let part = part.to_vec();
        Command::<Context>::new(move |it| {
            part.iter().for_each(|(thread_id, number)| it.hold_notice(thread_id, *number))
        })
    });
    Ok(commands.collect())
}
