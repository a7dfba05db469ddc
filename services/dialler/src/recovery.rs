//! What outlives a restore: the dialler's entries of the journal, and the restart of a campaign that a recovery has paused.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use tonic::{Code, Status};
use trunkline_channels_api::v1::ReleaseNoticesRequest;
use trunkline_channels_api::v1::notice_service_client::NoticeServiceClient;
use trunkline_dialler_rules::{AttemptRecord, SuppressionCause, SuppressionChange};
use trunkline_model::facts::campaigns::{Campaign, SuppressionScope, SuppressionSource};
use trunkline_model::vocabulary::{Cell, InboxId, Millis, Timestamp};

use crate::port::Port;

/// About so many numbers make a full entry.
const ENTRY_NUMBER_COUNT: usize = 20_000;
/// How many suppressions one command restores. Ticks run between commands.
const RESTORED_COUNT_MAX: usize = 20;
const LOOK_EVERY: Duration = Duration::from_millis(500);
const RELEASED_COUNT_MAX: usize = 500;
const RELEASE_TIME_MAX: Duration = Duration::from_secs(4);
/// How long before its notice an attempt may have been permitted, with the difference of two clocks.
const NOTICE_DELAY_MAX: Millis = Millis::from_secs(600);

/// An entry of the journal. This is a stored format: add fields only with a default.
#[derive(Serialize, Deserialize)]
struct JournalEntry {
    suppressions: Vec<JournaledSuppression>,
}

#[derive(Serialize, Deserialize)]
struct JournaledSuppression {
    /// Empty for the operator's list.
    company_id: String,
    recorded_at_ms: i64,
    cause: JournaledCause,
    number_digests: Vec<String>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum JournaledCause {
    DoNotCall {
        source: String,
        #[serde(default, skip_serializing_if = "String::is_empty")]
        scope: String,
    },
    ConsentWithdrawn {
        given_at_ms: i64,
    },
    Registered {
        registry: String,
        dated_at_ms: i64,
    },
}

impl From<SuppressionChange> for JournaledSuppression {
    fn from(SuppressionChange { company_id, recorded_at, cause, number_digests }: SuppressionChange) -> Self {
        let cause = match cause {
            SuppressionCause::DoNotCall { source, scope } => JournaledCause::DoNotCall {
                source: source.as_str().to_owned(),
                scope: scope.as_str().to_owned(),
            },
            SuppressionCause::ConsentWithdrawn { given_at } => {
                JournaledCause::ConsentWithdrawn { given_at_ms: given_at.0 }
            }
            SuppressionCause::Registered { registry, dated_at } => {
                JournaledCause::Registered { registry, dated_at_ms: dated_at.0 }
            }
        };
        Self {
            company_id: company_id.map(|it| it.to_string()).unwrap_or_default(),
            recorded_at_ms: recorded_at.0,
            cause,
            number_digests,
        }
    }
}

impl TryFrom<JournaledSuppression> for SuppressionChange {
    type Error = Status;

    fn try_from(it: JournaledSuppression) -> Result<Self, Status> {
        let cause = match it.cause {
            JournaledCause::DoNotCall { source, scope } => SuppressionCause::DoNotCall {
                // A source of a later release bars the number all the same.
                source: SuppressionSource::parse(&source).unwrap_or(SuppressionSource::Client),
                scope: SuppressionScope::parse(&scope)
                    .map_err(|it| Status::invalid_argument(it.to_string()))?,
            },
            JournaledCause::ConsentWithdrawn { given_at_ms } => {
                SuppressionCause::ConsentWithdrawn { given_at: Timestamp(given_at_ms) }
            }
            JournaledCause::Registered { registry, dated_at_ms } => {
                SuppressionCause::Registered { registry, dated_at: Timestamp(dated_at_ms) }
            }
        };
        let of_operator =
            matches!(cause, SuppressionCause::DoNotCall { scope: SuppressionScope::Operator, .. });
        let company_id = (!of_operator).then(|| crate::api::id(&it.company_id)).transpose()?;
        let recorded_at = Timestamp(it.recorded_at_ms);
        Ok(Self { company_id, recorded_at, cause, number_digests: it.number_digests })
    }
}

/// Runs until the tenure ends.
pub(crate) async fn keep_journal(port: Port) {
    port.keep_journal(|| write_entry(port.clone())).await;
}

async fn write_entry(port: Port) -> Result<bool, Status> {
    let (keys, changes): (Vec<_>, Vec<_>) =
        port.read(|index| index.unjournaled(ENTRY_NUMBER_COUNT))?.into_iter().unzip();
    let number_count: usize = changes.iter().map(|it| it.number_digests.len()).sum();
    if !keys.is_empty() {
        let entry = JournalEntry { suppressions: changes.into_iter().map(Into::into).collect() };
        port.write_journal(&entry).await?;
        port.run(move |it| it.mark_journaled(&keys)).await?;
    }
    Ok(number_count >= ENTRY_NUMBER_COUNT)
}

/// No campaign starts before the journal is applied, so a start since the recovery proves that it was.
pub(crate) async fn apply_journal(port: Port) {
    let Some(recovered_at) = port.lossy_recovery().map(|it| Timestamp(it.at_ms)) else { return };
    let done = port.read(|index| index.any_started_since(recovered_at)).unwrap_or(false);
    // The operator's list is in the journal of cell 0.
    let restored = || port.read(|index| index.is_operator_list_restored(recovered_at)).unwrap_or(false);
    while port.cell() != Cell(0) && !done && !restored() {
        tokio::time::sleep(LOOK_EVERY).await;
    }
    apply_entries(&port, done).await;
    while port.cell() == Cell(0) && !restored() {
        // A cell may be added later.
        if port.context().platform.log.cell_count() > 1 {
            port.run(move |it| it.confirm_operator_list(recovered_at)).await.ok();
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

pub(crate) async fn apply_entries(port: &Port, done: bool) {
    port.apply_journal(done, |entry, own| apply_entry(port.clone(), entry, own)).await;
}

async fn apply_entry(port: Port, entry: JournalEntry, own: bool) -> Result<(), Status> {
    let mut changes: Vec<SuppressionChange> =
        entry.suppressions.into_iter().map(TryInto::try_into).collect::<Result<_, _>>()?;
    port.moves(|moves| {
        changes.retain(|it| it.company_id.as_ref().map_or(own, |it| moves.restores(it, own)))
    })?;
    let owner = port.without_journal_wait();
    for part in changes.chunks(RESTORED_COUNT_MAX) {
        let part = part.to_vec();
        owner.run(move |it| part.into_iter().for_each(|change| it.restore_suppression(change))).await?;
    }
    Ok(())
}

/// What must be done before a campaign starts. The start confirms that it may reach people again, so its held notices leave too.
pub(crate) async fn prepare_start(port: &Port, campaign: &Campaign) -> Result<(), Status> {
    port.journal_applied().await?;
    let Some(inbox_id) = &campaign.inbox_id else { return Ok(()) };
    if !port.read(|index| index.awaits_restart(&campaign.campaign_id))? {
        return Ok(());
    }
    let Some(oldest_at) = release_notices(port, inbox_id, &[]).await? else { return Ok(()) };
    let (from, to, mut last) = (oldest_at - NOTICE_DELAY_MAX, Timestamp(i64::MAX), None);
    loop {
        let mut attempts = port.read(|index| {
            index.attempts(&campaign.campaign_id, from, to, last.as_ref(), RELEASED_COUNT_MAX)
        })?;
        if attempts.is_empty() || release_notices(port, inbox_id, &attempts).await?.is_none() {
            return Ok(());
        }
        last = attempts.pop();
    }
}

/// Returns the time of the oldest notice that the inbox still holds back.
async fn release_notices(
    port: &Port,
    inbox_id: &InboxId,
    attempts: &[AttemptRecord],
) -> Result<Option<Timestamp>, Status> {
    let attempt_ids = attempts.iter().map(|it| it.attempt_id.to_string()).collect();
    let request = ReleaseNoticesRequest { inbox_id: inbox_id.to_string(), attempt_ids };
    let ask = |channel, _| async { NoticeServiceClient::new(channel).release_notices(request.clone()).await };
    match Box::pin(port.context().channels.ask(Some(port.cell()), RELEASE_TIME_MAX, ask)).await {
        Ok(answer) => Ok((answer.oldest_held_at_ms > 0).then_some(Timestamp(answer.oldest_held_at_ms))),
        // Neither a removed inbox nor an earlier release holds anything back.
        Err(status) if matches!(status.code(), Code::NotFound | Code::Unimplemented) => Ok(None),
        // It names channels as the service that is away.
        Err(status) if status.code() == Code::Unavailable => Err(status),
        Err(status) => Err(Status::unavailable(format!(
            "could not release the notices that a recovery has held back: {}",
            status.message()
        ))),
    }
}
