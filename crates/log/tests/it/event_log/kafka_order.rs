//! A real broker refuses a producer's first request and would take its second, as at the end of an election.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use trunkline_runtime_log::{KafkaLog, KafkaOptions, SharedLog};

use crate::event_log::contract::{CELL, LOG, everything, payloads, record};
use crate::kafka_support::{ALONE, broker, open, options, remove_topics};

/// The API key that a request begins with.
const PRODUCE: [u8; 2] = [0, 0];
/// Time for a second request to follow the first.
const HELD_FOR: Duration = Duration::from_millis(500);

fn replace(message: &mut [u8], old: &[u8], new: &[u8]) {
    if let Some(at) = message.windows(old.len()).position(|it| it == old) {
        message[at..at + new.len()].copy_from_slice(new);
    }
}

/// Passes messages on until either side closes. `edit` says how long to hold each.
async fn relay(
    mut from: OwnedReadHalf,
    mut to: OwnedWriteHalf,
    edit: impl Fn(&mut [u8]) -> Duration,
) -> std::io::Result<()> {
    loop {
        let size = from.read_u32().await?;
        let mut message = vec![0; size as usize];
        from.read_exact(&mut message).await?;
        tokio::time::sleep(edit(&mut message)).await;
        to.write_all(&[&size.to_be_bytes(), &message[..]].concat()).await?;
    }
}

/// Stands before the broker, and gives the first produce request a topic that does not exist.
async fn proxy(listener: TcpListener, broker: SocketAddr, topic: String, seen: oneshot::Sender<()>) {
    let advertised =
        |it: SocketAddr| [broker.ip().to_string().as_bytes(), &u32::from(it.port()).to_be_bytes()].concat();
    let (theirs, ours) = (advertised(broker), advertised(listener.local_addr().unwrap()));
    let seen = Arc::new(Mutex::new(Some(seen)));
    loop {
        let (requests, to_client) = listener.accept().await.unwrap().0.into_split();
        let (answers, to_broker) = TcpStream::connect(broker).await.unwrap().into_split();
        let (theirs, ours, topic, seen) = (theirs.clone(), ours.clone(), topic.clone(), seen.clone());
        tokio::spawn(relay(answers, to_client, move |answer| {
            replace(answer, &theirs, &ours);
            Duration::ZERO
        }));
        tokio::spawn(relay(requests, to_broker, move |request| {
            let Some(seen) = seen.lock().take_if(|_| request.starts_with(&PRODUCE)) else {
                return Duration::ZERO;
            };
            replace(request, topic.as_bytes(), b"x");
            seen.send(()).unwrap();
            HELD_FOR
        }));
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs TRUNKLINE_KAFKA"]
async fn a_refused_first_record_is_not_overtaken() {
    let direct = options(&broker(), 1);
    drop(open(&direct, &ALONE).await);
    let (listener, (seen, refused)) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), oneshot::channel());
    let options = KafkaOptions { brokers: listener.local_addr().unwrap().to_string(), ..direct.clone() };
    tokio::spawn(proxy(listener, direct.brokers.parse().unwrap(), direct.topic(LOG), seen));
    let log: SharedLog = Arc::new(KafkaLog::open(options).await.unwrap());

    let first = log.append(LOG, CELL, record(0, "first")).unwrap();
    refused.await.unwrap();
    let second = log.append(LOG, CELL, record(1, "second")).unwrap();
    assert_eq!([first.await.unwrap().0, second.await.unwrap().0], [0, 1]);
    assert_eq!(payloads(&everything(&log).await), ["first", "second"]);
    remove_topics(&direct).await;
}
