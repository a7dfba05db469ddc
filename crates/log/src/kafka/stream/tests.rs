use rdkafka::mocking::MockCluster;
use rdkafka::producer::{DefaultProducerContext, FutureProducer, FutureRecord};
use tokio::time::timeout;
use trunkline_model::vocabulary::Epoch;

use super::super::partition::Partition;
use super::super::producer::SpareProducer;
use super::super::shared_consumer::UNREAD_BYTES_MAX;
use super::*;
use crate::Record;

const PATIENCE: Duration = Duration::from_secs(180);
const LOG: LogName = LogName::Routing;

/// A log of two cells on librdkafka's mock broker.
struct MockLog {
    context: ReaderContext,
    partitions: [Arc<Partition>; 2],
    closed: watch::Sender<bool>,
    _kafka: MockCluster<'static, DefaultProducerContext>,
}

impl MockLog {
    fn new() -> Self {
        let (kafka, closed) = (MockCluster::new(1).unwrap(), watch::Sender::new(false));
        let options = Arc::new(KafkaOptions::new(kafka.bootstrap_servers(), "cls_a", 2));
        kafka.create_topic(&options.topic(LOG), 2, 1).unwrap();
        let spare = Arc::new(SpareProducer::new(options.clone()).unwrap());
        let partitions =
            [0, 1].map(|cell| Arc::new(Partition::new(LOG, Cell(cell), options.clone(), spare.clone())));
        let asker = MetadataClient::new(&options).unwrap();
        let shared = SharedConsumers::new(&options, &asker, &closed);
        let context = ReaderContext { options, asker, shared, closed: closed.subscribe() };
        Self { context, partitions, closed, _kafka: kafka }
    }

    fn reader(&self, cell: u32) -> KafkaStream {
        KafkaStream::open(self.context.clone(), (LOG, Cell(cell)), 0).unwrap()
    }

    async fn append(&self, cell: Cell, size: usize) -> Stored {
        let (lane, payload) = (format!("routing/{cell}"), vec![7; size].into());
        let record = Record { lane, epoch: Epoch(1), sequence: 0, headers: Vec::new(), payload };
        let position = self.partitions[cell.0 as usize].append(record.clone()).unwrap().await.unwrap();
        Stored { position, record }
    }

    /// Appends and reads, until every reader has got a record from a shared consumer.
    async fn read_until_shared(&self, readers: &mut [KafkaStream]) {
        let mut shared = false;
        while !shared {
            shared = readers.iter().all(is_shared);
            for reader in &mut *readers {
                // A reader subscribes while it waits at the end. This also cancels it in every state.
                tokio::select! {
                    read = reader.next() => panic!("read beyond the end: {read:?}"),
                    () = tokio::time::sleep(Duration::from_millis(20)) => {}
                }
            }
            let appended = [self.append(Cell(0), 1).await, self.append(Cell(1), 1).await];
            for reader in &mut *readers {
                assert_eq!(reader.next().await.unwrap(), appended[reader.partition.1.0 as usize]);
            }
        }
    }

    async fn share(&self, readers: &mut [KafkaStream]) {
        timeout(PATIENCE, self.read_until_shared(readers)).await.unwrap();
    }
}

fn is_shared(reader: &KafkaStream) -> bool {
    matches!(reader.source, RecordSource::Shared(..))
}

#[tokio::test(flavor = "multi_thread")]
async fn readers_get_each_record_once_while_they_join_and_leave_shared_consumers() {
    let log = MockLog::new();
    let mut readers = [0, 0, 1].map(|cell| log.reader(cell));
    readers[2].pace(Pace::Unhurried);
    log.share(&mut readers).await;
    [Pace::Background, Pace::Unhurried].into_iter().for_each(|pace| readers[2].pace(pace));
    assert!(matches!(readers[2].source, RecordSource::Shared(_, None)), "a short rest makes no client");
    // The first reader stays, while its consumer is replaced by one that has both cells.
    readers[1].pace(Pace::Background);
    readers[2].pace(Pace::Prompt);
    assert_eq!(readers.each_ref().map(is_shared), [true, false, false]);
    log.share(&mut readers).await;
    log.closed.send_replace(true);
    assert_eq!(readers[0].next().await, Err(LogError::Closed { log: LOG, cell: Cell(0) }));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reader_that_falls_behind_holds_up_no_other_and_misses_nothing() {
    let (log, size) = (MockLog::new(), 900_000);
    let mut readers = [0, 0].map(|cell| log.reader(cell));
    log.share(&mut readers).await;
    let mut unread = Vec::new();
    for _ in 0..UNREAD_BYTES_MAX / size + 2 {
        let stored = log.append(Cell(0), size).await;
        assert!(readers[0].next().await.unwrap() == stored);
        unread.push(stored);
    }
    for stored in unread {
        assert!(readers[1].next().await.unwrap() == stored);
    }
    assert_eq!(readers.each_ref().map(is_shared), [true, false]);
    log.share(&mut readers).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_foreign_record_stops_only_the_readers_of_its_partition() {
    let log = MockLog::new();
    let mut readers = [0, 1].map(|cell| log.reader(cell));
    log.share(&mut readers).await;
    let (options, at) = (&log.context.options, Position(readers[1].next));
    let (producer, topic) = (options.producer().create::<FutureProducer>().unwrap(), options.topic(LOG));
    producer.send(FutureRecord::<(), _>::to(&topic).partition(1).payload("text"), PATIENCE).await.unwrap();
    for _ in 0..2 {
        let read = readers[1].next().await;
        assert!(matches!(read, Err(LogError::Undecodable { position, .. }) if position == at), "{read:?}");
    }
    log.share(&mut readers[..1]).await;
}
