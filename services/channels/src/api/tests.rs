//! Channels on the host.

use futures::StreamExt as _;
use tonic::Request;
use trunkline_channels_api::v1::thread_service_server::ThreadService as _;
use trunkline_channels_api::v1::{
    FileUpload, GetThreadFileRequest, GetThreadRequest, MessageContent, PostMessageRequest,
    PostMessageResponse, ThreadState,
};
use trunkline_model::facts::{ApiInbox, DirectoryFact, Inbox, InboxTransport, Queue};
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::{Channel, QueuePlan};
use trunkline_runtime_host::cell_host::testing::{TestCluster, until};

use super::ChannelsApi;
use crate::intake::IncomingMessage;
use crate::{ChannelsConfig, Context};

#[tokio::test]
async fn a_posted_message_is_masked_waits_for_an_agent_and_counts_once_also_on_an_empty_disk() {
    let (plan, transport) = (
        QueuePlan { channel: Channel::Chat, ..QueuePlan::default() },
        InboxTransport::Api(ApiInbox { files: true, ..ApiInbox::default() }),
    );
    let mut cluster = TestCluster::new([
        DirectoryFact::CompanyDefined(samples::company("aurora")),
        DirectoryFact::QueueDefined(Queue { plan, ..samples::queue("chat") }),
        DirectoryFact::InboxDefined(Inbox::new(id("inb_api"), id("cmp_aurora"), id("que_chat"), transport)),
    ]);
    let place = ChannelsConfig::default().place(&cluster.platform.data_dir, true).unwrap();
    let service = |platform: &_| Context::new(ChannelsConfig::default(), place.clone(), platform).unwrap();
    let [company_id, inbox_id, external_id, address, text] =
        ["cmp_aurora", "inb_api", "1", "user-42", "Card 4111 1111 1111 1111"].map(String::from);
    let file = |content: &'static str| FileUpload { file_name: "order".to_owned(), content: content.into() };
    let files = vec![file("Zoë;4111111111111111\n"), file("%PDF-1.4 4111111111111111")];
    let message =
        PostMessageRequest { company_id, inbox_id, external_id, address, text, files, ..Default::default() };
    let api = ChannelsApi(cluster.start(service).await);
    let posted = api.post_message(Request::new(message.clone())).await.unwrap().into_inner();
    assert_eq!((posted.number, posted.duplicate), (1, false));

    let api = ChannelsApi(cluster.start(service).await);
    let again = api.post_message(Request::new(message.clone())).await.unwrap().into_inner();
    assert_eq!(again, PostMessageResponse { duplicate: true, ..posted });
    for (file_index, stored) in [(0, "Zoë;************1111\n"), (1, "%PDF-1.4 4111111111111111")] {
        let (company_id, thread_id) = (message.company_id.clone(), again.thread_id.clone());
        let request = GetThreadFileRequest { company_id, thread_id, number: 1, file_index };
        let parts = api.get_thread_file(Request::new(request)).await.unwrap().into_inner();
        assert_eq!(parts.map(|it| it.unwrap().content.to_vec()).concat().await, stored.as_bytes());
    }
    let request =
        GetThreadRequest { company_id: message.company_id, thread_id: again.thread_id, after_number: 0 };
    let read = api.get_thread(Request::new(request)).await.unwrap().into_inner();
    let texts: Vec<_> = read.messages.into_iter().map(|it| it.content.unwrap().text).collect();
    assert_eq!(
        (texts, read.thread.unwrap().state()),
        (vec!["Card **** **** **** 1111".to_owned()], ThreadState::Waiting)
    );
}

#[tokio::test]
async fn a_stop_is_acknowledged_by_the_journal_and_outlives_the_loss_of_log_and_messages() {
    let plan = QueuePlan { channel: Channel::Chat, ..QueuePlan::default() };
    let inbox =
        Inbox::new(id("inb_api"), id("cmp_aurora"), id("que_chat"), InboxTransport::Api(ApiInbox::default()));
    let mut cluster = TestCluster::new([
        DirectoryFact::CompanyDefined(samples::company("aurora")),
        DirectoryFact::QueueDefined(Queue { plan, ..samples::queue("chat") }),
        DirectoryFact::InboxDefined(inbox.clone()),
    ]);
    let [lost, empty] = ["lost", "empty"].map(|name| {
        let place = ChannelsConfig::default().place(&cluster.platform.data_dir.join(name), true).unwrap();
        move |platform: &trunkline_runtime_host::platform::Platform| {
            Context::new(ChannelsConfig::default(), place, platform).unwrap()
        }
    });
    let (backup, sender) = (cluster.backup(), "+4930555001");
    cluster.mount_journal(false);
    let port = cluster.start(lost).await.ports().remove(0);
    let stop = IncomingMessage { dedup_id: "1".to_owned(), opt_out: Some(true), ..Default::default() };
    let receive = || Box::pin(port.receive_from(&inbox, sender, stop.clone()));
    for _ in 0..2 {
        assert!(receive().await.unwrap_err().to_string().contains("the journal does not answer"));
    }
    cluster.mount_journal(true);
    assert!(until(async || receive().await.ok()).await.duplicate);

    cluster.recover(backup, true).await;
    let port = cluster.start(empty).await.ports().remove(0);
    until(async || port.is_journal_applied().then_some(())).await;
    let notice = MessageContent { sender_address: sender.to_owned(), ..Default::default() };
    let refused = Box::pin(port.send_notice(&inbox, &"att_1".parse().unwrap(), notice)).await.unwrap_err();
    assert!(refused.to_string().contains("opted out"), "{refused}");
}
