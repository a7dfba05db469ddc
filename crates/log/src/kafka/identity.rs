//! The cluster that owns the topics: the first record of the topic `<prefix>cluster` names it. If two clusters claim
//! the same topics at once, the order of the log decides: both read the record at offset 0. The last record says whether a recovery is
//! under way; earlier releases read only the first.

use std::time::Duration;

use rdkafka::consumer::{Consumer, StreamConsumer};
use rdkafka::error::KafkaError;
use rdkafka::message::Message;
use rdkafka::producer::{FutureProducer, FutureRecord};
use rdkafka::{Offset, TopicPartitionList};
use trunkline_model::vocabulary::Cell;

use super::client::{ErrorRecorder, MetadataClient, client_error, passes, words};
use super::{KafkaOpenError, KafkaOptions};

const RECOVERY_BEGUN: &str = "recovery begun";
const RECOVERY_ENDED: &str = "recovery ended";

/// The cluster that the topics belong to.
pub async fn read(options: &KafkaOptions, asker: &MetadataClient) -> Result<String, KafkaOpenError> {
    let empty = || unclaimed(options, "it is empty; make the topics with this program".to_owned());
    find(options, asker).await?.ok_or_else(empty)
}

/// Fails unless the topics belong to the cluster of the options.
pub async fn verify(options: &KafkaOptions, asker: &MetadataClient) -> Result<(), KafkaOpenError> {
    let found = read(options, asker).await?;
    if found == options.cluster {
        return Ok(());
    }
    Err(KafkaOpenError::OtherCluster {
        prefix: options.topic_prefix.clone(),
        found,
        expected: options.cluster.clone(),
    })
}

/// Records which cluster owns these topics, unless that is already recorded, and verifies it.
pub async fn claim(options: &KafkaOptions, asker: &MetadataClient) -> Result<(), KafkaOpenError> {
    if find(options, asker).await?.is_none() {
        append(options, &options.cluster).await?;
    }
    verify(options, asker).await
}

pub async fn is_recovering(options: &KafkaOptions, asker: &MetadataClient) -> Result<bool, KafkaOpenError> {
    match asker.offsets(&options.identity_topic(), Cell(0)).await.map_err(|it| refusal(options, it))? {
        (_, end @ 2..) => Ok(record_at(options, end - 1).await? == RECOVERY_BEGUN),
        _ => Ok(false),
    }
}

pub async fn set_recovering(options: &KafkaOptions, recovering: bool) -> Result<(), KafkaOpenError> {
    append(options, if recovering { RECOVERY_BEGUN } else { RECOVERY_ENDED }).await
}

async fn append(options: &KafkaOptions, text: &str) -> Result<(), KafkaOpenError> {
    let mut config = options.producer();
    config.set("message.timeout.ms", options.answer_deadline.as_millis().to_string());
    config.set("enable.gapless.guarantee", "false");
    let producer: FutureProducer<ErrorRecorder> =
        config.create_with_context(options.voice()).map_err(client_error)?;
    let topic = options.identity_topic();
    let record = FutureRecord::<(), str>::to(&topic).partition(0).payload(text);
    let sent = producer.send(record, Duration::ZERO).await;
    sent.map(drop).map_err(|(error, _)| KafkaOpenError::Client { reason: words(&error) })
}

/// The cluster named by the first record; `None` when there is no record yet.
async fn find(options: &KafkaOptions, asker: &MetadataClient) -> Result<Option<String>, KafkaOpenError> {
    match asker.offsets(&options.identity_topic(), Cell(0)).await.map_err(|it| refusal(options, it))? {
        (_, 0) => Ok(None),
        (0, _) => record_at(options, 0).await.map(Some),
        (low, _) => Err(unclaimed(options, format!("its records before {low} were deleted"))),
    }
}

async fn record_at(options: &KafkaOptions, offset: u64) -> Result<String, KafkaOpenError> {
    let (topic, refused) = (options.identity_topic(), |error| refusal(options, error));
    let consumer: StreamConsumer<ErrorRecorder> =
        options.consumer().create_with_context(options.voice()).map_err(client_error)?;
    let mut wanted = TopicPartitionList::new();
    wanted.add_partition_offset(&topic, 0, Offset::Offset(offset.cast_signed())).map_err(refused)?;
    consumer.assign(&wanted).map_err(refused)?;
    let mut trouble = None;
    let read = async {
        let message = loop {
            match consumer.recv().await {
                Ok(message) => break message,
                Err(error) if passes(&error) => trouble = Some(error),
                Err(error) => return Err(refused(error)),
            }
        };
        let text = message.payload().and_then(|payload| std::str::from_utf8(payload).ok());
        text.map(str::to_owned).ok_or_else(|| unclaimed(options, format!("its record {offset} is no text")))
    };
    let found = tokio::time::timeout(options.answer_deadline, read).await;
    let late = || {
        let reason = format!("record {offset} of {topic} could not be read in time");
        trouble
            .map_or_else(|| KafkaOpenError::Unreachable { brokers: options.brokers.clone(), reason }, refused)
    };
    found.unwrap_or_else(|_| Err(late()))
}

/// A transient broker error says nothing about the topics' owner, so it may be retried.
fn refusal(options: &KafkaOptions, error: KafkaError) -> KafkaOpenError {
    match passes(&error) {
        true => KafkaOpenError::Unreachable { brokers: options.brokers.clone(), reason: words(&error) },
        false => unclaimed(options, words(&error)),
    }
}

fn unclaimed(options: &KafkaOptions, reason: String) -> KafkaOpenError {
    KafkaOpenError::Unclaimed { topic: options.identity_topic(), reason }
}
