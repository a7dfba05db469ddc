//! A company with a mailbox and a web chat, for the tests of the API.

use std::sync::Arc;

use trunkline_channels_api::v1 as api;
use trunkline_channels_rules::{Added, Rejection};
use trunkline_model::facts::{DirectoryFact, EmailInbox, Inbox, InboxTransport, Queue, WebChatInbox};
use trunkline_model::samples;
use trunkline_model::vocabulary::{Channel, CompanyId, QueuePlan};
use trunkline_runtime_host::cell_host::testing::TestCluster;
use trunkline_runtime_places::Place;

use super::ChannelsApi;
use crate::intake::IncomingMessage;
use crate::port::Port;
use crate::{ChannelsConfig, Context};

pub(super) const ANN: &str = "ann@example.com";
pub(super) const BOB: &str = "bob@example.com";

pub(super) fn aurora() -> CompanyId {
    samples::id("cmp_aurora")
}

fn inbox(name: &str, transport: InboxTransport) -> Inbox {
    Inbox::new(samples::id(&format!("inb_{name}")), aurora(), samples::id(&format!("que_{name}")), transport)
}

/// It has no server, so its task only reports that.
pub(super) fn mailbox() -> Inbox {
    let mailbox = EmailInbox { address: "help@aurora.example".to_owned(), ..EmailInbox::default() };
    inbox("mail", InboxTransport::Email(Box::new(mailbox)))
}

pub(super) fn chat() -> Inbox {
    inbox("chat", InboxTransport::WebChat(WebChatInbox::default()))
}

pub(super) struct Centre {
    pub cluster: TestCluster,
    pub place: Arc<dyn Place>,
    pub api: ChannelsApi,
    pub port: Port,
}

impl Centre {
    pub async fn new() -> Self {
        let queue = |name, channel| {
            DirectoryFact::QueueDefined(Queue {
                plan: QueuePlan { channel, ..QueuePlan::default() },
                ..samples::queue(name)
            })
        };
        let cluster = TestCluster::new([
            DirectoryFact::CompanyDefined(samples::company("aurora")),
            queue("mail", Channel::Email),
            queue("chat", Channel::Chat),
            DirectoryFact::InboxDefined(mailbox()),
            DirectoryFact::InboxDefined(chat()),
        ]);
        let place = ChannelsConfig::default().place(&cluster.platform.data_dir, true).unwrap().unwrap();
        Box::pin(Self::start(cluster, place)).await
    }

    pub async fn start(mut cluster: TestCluster, place: Arc<dyn Place>) -> Self {
        let service =
            |platform: &_| Context::new(ChannelsConfig::default(), Some(place.clone()), platform).unwrap();
        let api = ChannelsApi(Box::pin(cluster.start(service)).await);
        let port = api.of_company(&aurora(), Rejection::UnknownThread).unwrap();
        Self { cluster, place, api, port }
    }

    /// The text is also the mail's id.
    pub async fn mail(&self, from: &str, cc: &str, text: &str, answered: &str) -> Added {
        let attributes = [("to", "help+1@aurora.example"), ("cc", cc)]
            .map(|(key, value)| api::Attribute { key: key.to_owned(), value: value.to_owned() });
        let message = IncomingMessage {
            dedup_id: text.to_owned(),
            address: from.to_owned(),
            content: api::MessageContent {
                text: text.to_owned(),
                attributes: attributes.to_vec(),
                ..Default::default()
            },
            original: Some(format!("From: {from}\r\nCc:\r\n {cc}\r\nSubject: Claim\r\n\r\n{text}").into()),
            references: vec![answered.to_owned()],
            own_reference: Some(text.to_owned()),
            ..IncomingMessage::default()
        };
        Box::pin(self.port.receive(&mailbox(), message)).await.unwrap()
    }
}
