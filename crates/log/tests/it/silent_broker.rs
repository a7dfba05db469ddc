use std::time::Duration;

use tokio::net::TcpListener;
use trunkline_runtime_log::kafka::create;
use trunkline_runtime_log::{KafkaLog, KafkaOpenError, KafkaOptions};

#[tokio::test(flavor = "multi_thread")]
async fn a_silent_broker_fails_the_start_and_the_creation_of_topics() {
    let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let options = crate::kafka_support::options(&silent.local_addr().unwrap().to_string(), 1);
    let options = KafkaOptions { answer_deadline: Duration::from_millis(300), ..options };
    let both = async {
        let opened = KafkaLog::open(options.clone()).await.map(drop);
        [opened, create(&options, &crate::kafka_support::ALONE).await.map(drop)]
    };
    for failed in tokio::time::timeout(Duration::from_secs(30), both).await.unwrap() {
        assert!(matches!(failed, Err(KafkaOpenError::Unreachable { .. })), "{failed:?}");
    }
}
