//! Channels on the host.

use tonic::Request;
use trunkline_channels_api::v1::thread_service_server::ThreadService as _;
use trunkline_channels_api::v1::{GetThreadRequest, PostMessageRequest, PostMessageResponse, ThreadState};
use trunkline_model::facts::{ApiInbox, DirectoryFact, Inbox, InboxTransport, Queue};
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::{Channel, QueuePlan};
use trunkline_runtime_host::cell_host::testing::TestCluster;

use super::ChannelsApi;
use crate::{ChannelsConfig, Context};

#[tokio::test]
async fn a_posted_message_waits_for_an_agent_and_counts_once_also_on_an_empty_disk() {
    let (plan, transport) = (
        QueuePlan { channel: Channel::Chat, ..QueuePlan::default() },
        InboxTransport::Api(ApiInbox::default()),
    );
    let mut cluster = TestCluster::new([
        DirectoryFact::CompanyDefined(samples::company("aurora")),
        DirectoryFact::QueueDefined(Queue { plan, ..samples::queue("chat") }),
        DirectoryFact::InboxDefined(Inbox::new(id("inb_api"), id("cmp_aurora"), id("que_chat"), transport)),
    ]);
    let place = ChannelsConfig::default().place(&cluster.platform.data_dir, true).unwrap();
    let service = |platform: &_| Context::new(ChannelsConfig::default(), place.clone(), platform).unwrap();
    let [company_id, inbox_id, external_id, address, text] =
        ["cmp_aurora", "inb_api", "1", "user-42", "Hello"].map(String::from);
    let message =
        PostMessageRequest { company_id, inbox_id, external_id, address, text, ..Default::default() };
    let api = ChannelsApi(cluster.start(service).await);
    let posted = api.post_message(Request::new(message.clone())).await.unwrap().into_inner();
    assert_eq!((posted.number, posted.duplicate), (1, false));

    let api = ChannelsApi(cluster.start(service).await);
    let again = api.post_message(Request::new(message.clone())).await.unwrap().into_inner();
    assert_eq!(again, PostMessageResponse { duplicate: true, ..posted });
    let request =
        GetThreadRequest { company_id: message.company_id, thread_id: again.thread_id, after_number: 0 };
    let read = api.get_thread(Request::new(request)).await.unwrap().into_inner();
    let texts: Vec<_> = read.messages.into_iter().map(|it| it.content.unwrap().text).collect();
    assert_eq!((texts, read.thread.unwrap().state()), (vec![message.text], ThreadState::Waiting));
}
