//! Creates the topics, and describes what is wrong with existing ones.

use std::collections::BTreeMap;
use std::fmt;
use std::time::{Duration, Instant};

use rdkafka::admin::{
    AdminClient, AdminOptions, NewPartitions, NewTopic, ResourceSpecifier, TopicReplication,
};
use rdkafka::error::{KafkaError, RDKafkaErrorCode as Code};
use rdkafka::metadata::Metadata;
use rdkafka::{Offset, TopicPartitionList};
use trunkline_model::vocabulary::{Cell, LogName};

use super::client::{ErrorRecorder, MetadataClient, client_error, partition_of};
use super::late_topic::LATE;
use super::{KafkaOpenError, KafkaOptions, identity};

/// How topics are made, and what an operator expects of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TopicShape {
    /// Replicas of each partition.
    pub replication_factor: u32,
    /// How many of them must have a record before it is acknowledged.
    pub min_insync_replicas: u32,
    /// How long records are retained; `None` is for ever. Deleted records cannot be rebuilt.
    pub retention: Option<Duration>,
}

impl Default for TopicShape {
    /// Three replicas, two of which must be in sync, kept for ever.
    fn default() -> Self {
        Self { replication_factor: 3, min_insync_replicas: 2, retention: None }
    }
}

/// Something about a topic that is not as it should be.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Finding {
    /// `true` when the log must not be opened; otherwise it works, with weaker guarantees.
    pub grave: bool,
    pub topic: String,
    /// The problem and, if known, its remedy.
    pub words: String,
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.topic, self.words)
    }
}

/// Findings as one sentence, gravest first.
pub fn sentence(findings: &[Finding]) -> String {
    let mut sorted: Vec<_> = findings.iter().collect();
    sorted.sort_by_key(|finding| !finding.grave);
    sorted.into_iter().map(Finding::to_string).collect::<Vec<_>>().join("; ")
}

#[derive(Debug, Clone, Default)]
struct TopicDescription {
    partitions: usize,
    /// The replica count of the partition that has the fewest.
    replicas: usize,
    /// Empty when the brokers refuse to describe it: a process may run without the right to DescribeConfigs.
    config: BTreeMap<String, String>,
}

/// Makes the topics that are missing, claims them for the cluster of the options, adds the partitions that are missing, and
/// checks all topics. The settings of existing topics stay as they are.
///
/// # Errors
/// When the brokers cannot be reached or refuse, or the topics belong to another cluster.
pub async fn create(options: &KafkaOptions, shape: &TopicShape) -> Result<Vec<Finding>, KafkaOpenError> {
    options.check()?;
    let asker = MetadataClient::new(options)?;
    let there = asker.metadata(options).await?;
    let options = &KafkaOptions { cells: cell_count(options, &there), ..options.clone() };
    let wanted = topics(options);
    let missing: Vec<_> =
        wanted.iter().filter(|(name, _)| there.topics().iter().all(|topic| topic.name() != name)).collect();
    if !missing.is_empty() {
        make(options, shape, &missing).await?;
        settle(options, &asker, &missing.into_iter().cloned().collect::<Vec<_>>()).await?;
    }
    // Before partitions are added, which cannot be undone: the topics may be another cluster's.
    identity::claim(options, &asker).await?;
    add_partitions(options, &there, &wanted).await?;
    settle(options, &asker, &wanted).await?;
    examine(options, &asker, Some(shape)).await
}

/// Says what is wrong with the topics; nothing when they are as they should be.
///
/// # Errors
/// When the brokers cannot be reached or refuse, or the topics belong to another cluster or to none.
pub async fn check(options: &KafkaOptions, shape: &TopicShape) -> Result<Vec<Finding>, KafkaOpenError> {
    options.check()?;
    let asker = MetadataClient::new(options)?;
    let findings = examine(options, &asker, Some(shape)).await?;
    let identity_topic = options.identity_topic();
    if !findings.iter().any(|finding| finding.grave && finding.topic == identity_topic) {
        identity::verify(options, &asker).await?;
    }
    Ok(findings)
}

/// The number of cells: the partitions that every log's topic has, and at least those of the options.
pub fn cell_count(options: &KafkaOptions, there: &Metadata) -> u32 {
    let names = LogName::ALL.map(|log| options.topic(log));
    let ours = there.topics().iter().filter(|topic| names.iter().any(|name| name == topic.name()));
    let fewest = ours.map(|topic| topic.partitions().len()).min().unwrap_or(0);
    u32::try_from(fewest).unwrap_or(0).max(options.cells)
}

/// Adds partitions to the topics that have fewer than they need.
async fn add_partitions(
    options: &KafkaOptions,
    there: &Metadata,
    wanted: &[(String, u32)],
) -> Result<(), KafkaOpenError> {
    let too_few = |name: &str, count: u32| {
        there.topics().iter().any(|topic| topic.name() == name && topic.partitions().len() < count as usize)
    };
    let short = wanted.iter().filter(|(name, count)| too_few(name, *count));
    let new: Vec<_> = short.map(|(name, count)| NewPartitions::new(name, *count as usize)).collect();
    if new.is_empty() {
        return Ok(());
    }
    let client = admin(options)?;
    let added = client.create_partitions(&new, &admin_options(options)).await.map_err(client_error)?;
    // `InvalidPartitions`: another process has added them concurrently.
    match added.into_iter().filter_map(Result::err).find(|(_, code)| *code != Code::InvalidPartitions) {
        None => Ok(()),
        Some((topic, code)) => Err(KafkaOpenError::Client {
            reason: format!("could not add partitions to topic {topic}: {code}"),
        }),
    }
}

/// The name of every topic, with its partitions.
fn topics(options: &KafkaOptions) -> Vec<(String, u32)> {
    let logs = LogName::ALL.into_iter().map(|log| (options.topic(log), options.cells));
    logs.chain([(options.identity_topic(), 1)]).collect()
}

async fn make(
    options: &KafkaOptions,
    shape: &TopicShape,
    missing: &[&(String, u32)],
) -> Result<(), KafkaOpenError> {
    let client = admin(options)?;
    let batch = options.batch_bytes_max().to_string();
    let min_insync = shape.min_insync_replicas.to_string();
    let retention = shape.retention.map_or_else(|| "-1".to_owned(), |kept| kept.as_millis().to_string());
    let identity_topic = options.identity_topic();
    let new = || {
        missing.iter().map(|(name, partitions)| {
            let replicas =
                TopicReplication::Fixed(i32::try_from(shape.replication_factor).unwrap_or(i32::MAX));
            let kept = if *name == identity_topic { "-1" } else { &retention };
            NewTopic::new(name, i32::try_from(*partitions).unwrap_or(i32::MAX), replicas)
                .set("cleanup.policy", "delete")
                .set("min.insync.replicas", &min_insync)
                .set("max.message.bytes", &batch)
                .set("retention.ms", kept)
                .set("retention.bytes", "-1")
        })
    };
    let strict: Vec<_> = new().map(|topic| topic.set("unclean.leader.election.enable", "false")).collect();
    let mut made = client.create_topics(&strict, &admin_options(options)).await.map_err(client_error)?;
    // Managed brokers forbid that setting. `check` reports it if their own value is unsafe.
    if made.iter().any(|it| matches!(it, Err((_, Code::PolicyViolation | Code::InvalidConfig)))) {
        let plain: Vec<_> = new().collect();
        made = client.create_topics(&plain, &admin_options(options)).await.map_err(client_error)?;
    }
    for outcome in made {
        match outcome {
            // Another process is creating them concurrently.
            Ok(_) | Err((_, Code::TopicAlreadyExists)) => {}
            Err((topic, code)) => {
                let reason = format!("could not create topic {topic}: {code}");
                return Err(KafkaOpenError::Client { reason });
            }
        }
    }
    Ok(())
}

/// Creates a late log's topic with the settings of an older topic.
pub async fn add_late(
    options: &KafkaOptions,
    asker: &MetadataClient,
    log: LogName,
) -> Result<(), KafkaOpenError> {
    let found = describe(options, &asker.metadata(options).await?).await?;
    let Some(sibling) = found.get(&options.topic(LogName::Billing)) else {
        let reason = "the other topics are gone".to_owned();
        return Err(KafkaOpenError::Client { reason });
    };
    let late = (options.topic(log), options.cells.max(sibling.partitions as u32));
    if sibling.config.is_empty() {
        let reason =
            "the settings of the other topics are unknown without the right to DescribeConfigs".to_owned();
        return Err(KafkaOpenError::Client { reason });
    }
    make(options, &sibling.shape(), &[&late]).await?;
    settle(options, asker, &[late]).await
}

/// Deletes the records of a partition before `next`. Needs the right to Delete on the topic.
pub async fn delete_records(
    options: &KafkaOptions,
    log: LogName,
    cell: Cell,
    next: u64,
) -> Result<(), KafkaError> {
    let topic = options.topic(log);
    let mut before = TopicPartitionList::new();
    let offset = Offset::Offset(i64::try_from(next).unwrap_or(i64::MAX));
    before.add_partition_offset(&topic, partition_of(cell), offset)?;
    let client = admin(options).map_err(|error| KafkaError::ClientCreation(error.to_string()))?;
    let answered = client.delete_records(&before, &admin_options(options)).await?;
    answered.elements().iter().try_for_each(|partition| partition.error())
}

/// Waits until the brokers show all topics with a leader for each partition.
async fn settle(
    options: &KafkaOptions,
    asker: &MetadataClient,
    wanted: &[(String, u32)],
) -> Result<(), KafkaOpenError> {
    let until = Instant::now() + options.answer_deadline;
    loop {
        let there = asker.metadata(options).await?;
        let led = |name: &str, count: u32| {
            let topic = there.topics().iter().find(|topic| topic.name() == name);
            let topic = topic.filter(|topic| topic.partitions().len() >= count as usize);
            topic.is_some_and(|topic| topic.partitions().iter().all(|partition| partition.leader() >= 0))
        };
        let Some((waits, _)) = wanted.iter().find(|(name, count)| !led(name, *count)) else { return Ok(()) };
        if Instant::now() > until {
            let reason = format!("topic {waits} was created and has no leader yet");
            return Err(KafkaOpenError::Client { reason });
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// The problems of the topics. With `shape`, the operator's expectations beyond the necessary are checked too.
pub async fn examine(
    options: &KafkaOptions,
    asker: &MetadataClient,
    shape: Option<&TopicShape>,
) -> Result<Vec<Finding>, KafkaOpenError> {
    let found = describe(options, &asker.metadata(options).await?).await?;
    let mut findings = Vec::new();
    for (name, partitions) in topics(options) {
        let Some(found) = found.get(&name) else {
            let late = LATE.iter().any(|log| name == options.topic(*log));
            let advice =
                if late { ", so its log takes nothing; `trunkline topics create` makes it" } else { "" };
            findings.push(Finding { grave: !late, topic: name, words: format!("is missing{advice}") });
            continue;
        };
        let mut say = |grave, words: String| findings.push(Finding { grave, topic: name.clone(), words });
        necessities(options, partitions as usize, found, &mut say);
        if let Some(shape) = shape {
            expectations(shape, found, &mut say);
            if found.config.is_empty() {
                say(
                    false,
                    "does not show its settings: checking them needs the right to DescribeConfigs".to_owned(),
                );
            }
        }
    }
    findings.sort_by_key(|finding| !finding.grave);
    Ok(findings)
}

/// The topics from which the brokers would delete the only copy of records: that which names the cluster, and without an archive
/// all of them.
pub async fn expiring(
    options: &KafkaOptions,
    asker: &MetadataClient,
    archived: bool,
) -> Result<Vec<Finding>, KafkaOpenError> {
    let found = describe(options, &asker.metadata(options).await?).await?;
    Ok(found.into_iter().filter_map(|(topic, found)| expiry(options, topic, &found, archived)).collect())
}

fn expiry(
    options: &KafkaOptions,
    topic: String,
    found: &TopicDescription,
    archived: bool,
) -> Option<Finding> {
    let names_cluster = topic == options.identity_topic();
    let finite = |name: &'static str| Some((name, found.number(name).filter(|kept| *kept >= 0)?));
    let (name, kept) =
        finite("retention.ms").or(finite("retention.bytes")).filter(|_| names_cluster || !archived)?;
    let remedy = if names_cluster { "set it to -1" } else { "set it to -1, or name a `log.archive`" };
    Some(Finding {
        grave: true,
        topic,
        words: format!("has {name} {kept}, so the brokers would delete records for good; {remedy}"),
    })
}

/// Checks the settings that the log's guarantees depend on.
fn necessities(
    options: &KafkaOptions,
    partitions: usize,
    found: &TopicDescription,
    say: &mut impl FnMut(bool, String),
) {
    if found.partitions < partitions {
        say(
            true,
            format!(
                "has {} partitions, fewer than the {partitions} it needs; `trunkline topics create` adds them",
                found.partitions
            ),
        );
    }
    if let Some(policy) = found.config.get("cleanup.policy").filter(|policy| *policy != "delete") {
        say(true, format!("has cleanup.policy {policy}: compaction removes records; set delete"));
    }
    let batch = options.batch_bytes_max();
    if let Some(bytes) = found.number("max.message.bytes").filter(|bytes| (*bytes as usize) < batch) {
        say(
            true,
            format!("has max.message.bytes {bytes}, less than the {batch} that a full batch has; raise it"),
        );
    }
    if let Some(min) = found.number("min.insync.replicas").filter(|min| *min > found.replicas as i64) {
        let replicas = found.replicas;
        say(true, format!("has min.insync.replicas {min} and {replicas} replicas: nothing can be written"));
    }
}

/// The findings where a topic differs from what the operator asked for.
fn expectations(shape: &TopicShape, found: &TopicDescription, say: &mut impl FnMut(bool, String)) {
    let (replicas, wanted) = (found.replicas, shape.replication_factor);
    if (replicas as u64) < u64::from(wanted) {
        say(false, format!("has {replicas} replicas, fewer than the {wanted} expected"));
    }
    let wanted = i64::from(shape.min_insync_replicas);
    if let Some(min) = found.number("min.insync.replicas").filter(|min| *min < wanted) {
        say(false, format!("has min.insync.replicas {min}, less than the {wanted} expected"));
    }
    if found.config.get("unclean.leader.election.enable").is_some_and(|enabled| enabled == "true") {
        say(false, "has unclean.leader.election.enable: a leader may lose what was acknowledged".to_owned());
    }
    let wanted = shape.retention.map_or(i64::MAX, |kept| i64::try_from(kept.as_millis()).unwrap_or(i64::MAX));
    if let Some(kept) = found.number("retention.ms").filter(|kept| (0..wanted).contains(kept)) {
        say(
            false,
            format!("has retention.ms {kept}: records are deleted earlier than expected, archived or not"),
        );
    }
    if let Some(kept) = found.number("retention.bytes").filter(|kept| *kept >= 0) {
        say(false, format!("has retention.bytes {kept}: records are deleted by size"));
    }
}

impl TopicDescription {
    fn number(&self, name: &str) -> Option<i64> {
        self.config.get(name)?.parse().ok()
    }

    /// The settings with which to create a topic like this one.
    fn shape(&self) -> TopicShape {
        let replicas = u32::try_from(self.replicas).unwrap_or(u32::MAX).max(1);
        let min_insync = self.number("min.insync.replicas").and_then(|min| u32::try_from(min).ok());
        let retention = self.number("retention.ms").and_then(|kept| u64::try_from(kept).ok());
        TopicShape {
            replication_factor: replicas,
            min_insync_replicas: min_insync.unwrap_or(replicas / 2 + 1),
            retention: retention.map(Duration::from_millis),
        }
    }
}

/// Every Trunkline topic that exists.
async fn describe(
    options: &KafkaOptions,
    metadata: &Metadata,
) -> Result<BTreeMap<String, TopicDescription>, KafkaOpenError> {
    let names = topics(options);
    let mut found: BTreeMap<String, TopicDescription> = BTreeMap::new();
    for topic in metadata.topics() {
        if !names.iter().any(|(name, _)| name == topic.name()) {
            continue;
        }
        let replicas = topic.partitions().iter().map(|partition| partition.replicas().len()).min();
        let (partitions, replicas) = (topic.partitions().len(), replicas.unwrap_or(0));
        found.insert(
            topic.name().to_owned(),
            TopicDescription { partitions, replicas, config: BTreeMap::new() },
        );
    }
    if found.is_empty() {
        return Ok(found);
    }
    let described: Vec<_> = found.keys().cloned().collect();
    let resources: Vec<_> = described.iter().map(|name| ResourceSpecifier::Topic(name)).collect();
    let answers = match admin(options) {
        Ok(client) => client.describe_configs(&resources, &admin_options(options)).await,
        // It could not connect.
        Err(KafkaOpenError::BadOptions { .. }) if options.token().is_some() => return Ok(found),
        Err(error) => return Err(error),
    };
    // The brokers answer in request order.
    for (name, answer) in described.iter().zip(answers.map_err(client_error)?) {
        let resource = match answer {
            Ok(resource) => resource,
            Err(Code::TopicAuthorizationFailed | Code::ClusterAuthorizationFailed) => continue,
            Err(code) => {
                let reason = format!("could not describe topic {name}: {code}");
                return Err(KafkaOpenError::Client { reason });
            }
        };
        if let Some(found) = found.get_mut(name) {
            let entries = resource.entries.into_iter();
            found.config = entries.filter_map(|entry| Some((entry.name, entry.value?))).collect();
        }
    }
    Ok(found)
}

/// A client that creates topics, describes them and deletes records.
fn admin(options: &KafkaOptions) -> Result<AdminClient<ErrorRecorder>, KafkaOpenError> {
    if options.token().is_some() {
        // The library requests the token on a queue that this client does not poll.
        let reason =
            "topics cannot be created or changed with a token; sign in otherwise, or use Kafka's own tools";
        return Err(KafkaOpenError::BadOptions { reason: reason.to_owned() });
    }
    options.client().create_with_context(options.voice()).map_err(client_error)
}

fn admin_options(options: &KafkaOptions) -> AdminOptions {
    AdminOptions::new()
        .request_timeout(Some(options.answer_deadline))
        .operation_timeout(Some(options.answer_deadline))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(partitions: usize, replicas: usize, config: &[(&str, &str)]) -> TopicDescription {
        let config = config.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        TopicDescription { partitions, replicas, config }
    }

    #[track_caller]
    fn says(found: &TopicDescription, expected: &[(bool, &str)]) {
        let options = KafkaOptions::new("127.0.0.1:9092", "cluster", 4);
        let mut said = Vec::new();
        let mut say = |grave, words: String| said.push((grave, words));
        necessities(&options, 4, found, &mut say);
        expectations(&TopicShape::default(), found, &mut say);
        assert_eq!(said.len(), expected.len(), "{said:?}");
        for ((grave, words), (expected_grave, part)) in said.iter().zip(expected) {
            assert!(grave == expected_grave && words.contains(part), "{grave} {words}");
        }
    }

    #[test]
    fn a_topic_as_it_should_be_is_passed_over_in_silence() {
        let config = [
            ("cleanup.policy", "delete"),
            ("min.insync.replicas", "2"),
            ("max.message.bytes", "1114112"),
            ("retention.ms", "-1"),
            ("retention.bytes", "-1"),
            ("unclean.leader.election.enable", "false"),
        ];
        says(&found(4, 3, &config), &[]);
    }

    #[test]
    fn a_finite_retention_is_refused_where_it_deletes_the_only_copy() {
        let options = KafkaOptions::new("127.0.0.1:9092", "cluster", 1);
        let (contacts, cluster) = (options.topic(LogName::Contacts), options.identity_topic());
        for (topic, setting, archived, refused) in [
            (&contacts, ("retention.ms", "-1"), false, false),
            (&contacts, ("retention.ms", "604800000"), false, true),
            (&contacts, ("retention.bytes", "1000"), false, true),
            (&contacts, ("retention.ms", "604800000"), true, false),
            (&cluster, ("retention.ms", "604800000"), true, true),
        ] {
            let finding = expiry(&options, topic.clone(), &found(1, 3, &[setting]), archived);
            assert_eq!(finding.is_some(), refused, "{topic} {setting:?} {archived}");
        }
    }

    #[test]
    fn every_fault_of_a_topic_is_named() {
        says(&found(1, 3, &[]), &[(true, "has 1 partitions, fewer than the 4")]);
        says(&found(8, 3, &[]), &[]);
        says(&found(4, 3, &[("cleanup.policy", "compact,delete")]), &[(true, "compaction removes records")]);
        says(&found(4, 3, &[("max.message.bytes", "1048588")]), &[(true, "max.message.bytes 1048588")]);
        says(&found(4, 3, &[("min.insync.replicas", "4")]), &[(true, "nothing can be written")]);
        says(&found(4, 1, &[]), &[(false, "has 1 replicas, fewer than the 3")]);
        says(&found(4, 3, &[("min.insync.replicas", "1")]), &[(false, "less than the 2 expected")]);
        says(&found(4, 3, &[("unclean.leader.election.enable", "true")]), &[(false, "unclean")]);
        says(&found(4, 3, &[("retention.ms", "604800000")]), &[(false, "earlier than expected")]);
        says(&found(4, 3, &[("retention.bytes", "1")]), &[(false, "by size")]);
    }
}
