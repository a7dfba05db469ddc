use rdkafka::mocking::MockCluster;
use trunkline_model::vocabulary::Epoch;

use super::super::partition::Partition;
use super::super::producer::SpareProducer;
use super::*;
use crate::Record;

const PATIENCE: Duration = Duration::from_secs(60);

/// A client that is given no broker is in the state of one that has lost them all.
#[tokio::test(flavor = "multi_thread")]
async fn clients_that_have_lost_their_brokers_are_replaced() {
    let (log, cell, kafka) = (LogName::Routing, Cell(0), MockCluster::new(1).unwrap());
    let [options, nowhere] =
        [kafka.bootstrap_servers(), String::new()].map(|it| Arc::new(KafkaOptions::new(it, "cls_a", 1)));
    kafka.create_topic(&options.topic(log), 1, 1).unwrap();
    let partition = |options: &Arc<KafkaOptions>| {
        Arc::new(Partition::new(
            log,
            cell,
            options.clone(),
            Arc::new(SpareProducer::new(options.clone()).unwrap()),
        ))
    };
    let (lane, payload) = ("routing/0".to_owned(), "fact".into());
    let record = Record { lane, epoch: Epoch(1), sequence: 0, headers: Default::default(), payload };
    let (whole, lost) = (partition(&options), partition(&nowhere));
    whole.append(record.clone()).unwrap().await.unwrap();

    let read = async {
        let (asker, next) = (MetadataClient::new(&options).unwrap(), [((log, cell), 0)].into());
        let mut consumer = PartitionConsumer::new(options.clone(), nowhere.consumer(), next, &asker).unwrap();
        assert!(!consumer.fetches_all());
        consumer.config = options.consumer();
        assert_eq!(consumer.next().await.unwrap().1.record, record);
        while !consumer.fetches_all() {
            tokio::select! {
                read = consumer.next() => panic!("read beyond the end: {read:?}"),
                () = tokio::time::sleep(Duration::from_millis(100)) => {}
            }
        }
    };
    let append = async {
        let mut ticket = std::pin::pin!(lost.append(record.clone()).unwrap());
        let error = loop {
            match tokio::time::timeout(Duration::from_millis(100), &mut ticket).await {
                Ok(answer) => break answer.unwrap_err().to_string(),
                Err(_) => lost.expire(),
            }
        };
        assert!(error.contains("every broker has left"), "{error}");
    };
    let all = async { tokio::join!(read, append) };
    tokio::time::timeout(PATIENCE, all).await.unwrap();

    // A producer that has its broker stays, after as many statistics.
    let ticket = whole.append(record.clone()).unwrap();
    whole.expire();
    assert_eq!(ticket.await, Ok(Position(1)));
}
