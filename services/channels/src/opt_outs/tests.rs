use std::sync::Arc;

use trunkline_channels_api::v1::MessageContent;
use trunkline_channels_rules::{Rejection, ThreadSigns};
use trunkline_model::facts::{DeliveryStatus, DirectoryFact, InboxTransport, Queue, SmsInbox};
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::{Channel, QueuePlan};
use trunkline_runtime_host::cell_host::testing::{TestCluster, until};
use trunkline_runtime_keys::Erasure;
use trunkline_runtime_places::Place;

use super::*;
use crate::intake::IncomingMessage;
use crate::{ChannelsConfig, Context, erasure};

const ANN: &str = "+491713920001";
const BOB: &str = "+491713920002";

/// It has no secret, so what it is to send stays in its outbox.
fn inbox() -> Inbox {
    Inbox::new(id("inb_sms"), id("cmp_aurora"), id("que_chat"), InboxTransport::Sms(SmsInbox::default()))
}

struct Centre {
    cluster: TestCluster,
    place: Arc<dyn Place>,
    port: Port,
}

impl Centre {
    async fn new() -> Self {
        let plan = QueuePlan { channel: Channel::Chat, ..QueuePlan::default() };
        let mut cluster = TestCluster::new([
            DirectoryFact::CompanyDefined(samples::company("aurora")),
            DirectoryFact::QueueDefined(Queue { plan, ..samples::queue("chat") }),
            DirectoryFact::InboxDefined(inbox()),
        ]);
        cluster.mount_journal(true);
        let place = ChannelsConfig::default().place(&cluster.platform.data_dir, true).unwrap().unwrap();
        Box::pin(Self::start(cluster, place)).await
    }

    async fn start(mut cluster: TestCluster, place: Arc<dyn Place>) -> Self {
        let service =
            |platform: &_| Context::new(ChannelsConfig::default(), Some(place.clone()), platform).unwrap();
        let port = Box::pin(cluster.start(service)).await.ports().remove(0);
        Self { cluster, place, port }
    }

    fn unique(&self) -> String {
        self.cluster.step().0.to_string()
    }

    /// Returns when the journal has a STOP.
    async fn receive(&self, from: &str, opt_out: Option<bool>) {
        let (dedup_id, address) = (self.unique(), from.to_owned());
        let message = IncomingMessage { dedup_id, address, opt_out, ..IncomingMessage::default() };
        until(async || Box::pin(self.port.receive(&inbox(), message.clone())).await.ok()).await;
    }

    /// Whether a notice is queued.
    async fn notify(&self, to: &str) -> bool {
        let content = MessageContent { sender_address: to.to_owned(), ..MessageContent::default() };
        match Box::pin(self.port.send_notice(
            &inbox(),
            &format!("att_{}", self.unique()).parse().unwrap(),
            content,
        ))
        .await
        {
            Err(PortError::Rejected(Rejection::OptedOut)) => false,
            queued => queued.map(|()| true).unwrap(),
        }
    }

    async fn customer(&self, address: &str) -> Option<CustomerId> {
        self.port.content().find_customer(&inbox().company_id, address).await.unwrap()
    }

    async fn thread(&self, address: &str) -> ThreadRecord {
        let customer_id = self.customer(address).await.unwrap();
        self.port.read(|index| index.latest_thread(&inbox().inbox_id, &customer_id)).unwrap().unwrap()
    }

    /// As an earlier release recorded it: for the customer alone.
    async fn earlier_stop(&self, from: &str) -> CustomerId {
        let customer_id = self.port.content().customer(&inbox().company_id, from).await.unwrap();
        let signs = ThreadSigns {
            customer_id: customer_id.clone(),
            reference_digests: Vec::new(),
            case_number: None,
            automatic: false,
        };
        let (thread_id, owner) = (id(&format!("thr_{}", self.unique())), self.port.without_journal_wait());
        let stop = owner.run(move |it| {
            let thread_id = it.open_thread(&inbox(), &signs, thread_id);
            let thread = it.index().thread(&thread_id).unwrap();
            it.update_opt_out(&thread, Some(true), &[]);
        });
        stop.await.unwrap();
        until(async || self.port.journaled().await.ok()).await;
        customer_id
    }

    async fn erase(&self, erasure: Erasure) {
        let erasure = Erasure {
            erasure_id: format!("ers_{}", self.unique()),
            company_id: inbox().company_id.to_string(),
            erased_at_ms: self.cluster.step().0,
            ..erasure
        };
        self.port.platform().keys.erase(&inbox().company_id, erasure.clone(), &[]).await.unwrap();
        Box::pin(erasure::finish(&self.port, &erasure)).await.unwrap();
        self.cluster.step();
    }
}

fn of_customer(customer_id: &CustomerId) -> Erasure {
    Erasure { customers: [customer_id.to_string()].into(), ..Erasure::default() }
}

#[tokio::test]
async fn a_stop_outlives_erasures_a_rotation_and_a_restore_until_its_sender_starts_again() {
    let centre = Box::pin(Centre::new()).await;
    let backup = centre.cluster.backup();
    for number in [ANN, BOB] {
        centre.receive(number, Some(true)).await;
    }
    centre.erase(of_customer(&centre.customer(ANN).await.unwrap())).await;
    assert!(!centre.notify(ANN).await);
    assert_eq!(centre.customer(ANN).await, None, "a refused notice stores no address");
    centre
        .erase(Erasure { everyone: true, ids_until_ms: centre.cluster.step().0, ..Erasure::default() })
        .await;
    centre.port.platform().keys.add_key_versions().await.unwrap();

    let mut centre = Box::pin(Centre::start(centre.cluster, centre.place)).await;
    assert_eq!([centre.notify(ANN).await, centre.notify(BOB).await], [false, false]);

    centre.cluster.recover(backup, true).await;
    let centre = Box::pin(Centre::start(centre.cluster, centre.place)).await;
    until(async || centre.port.is_journal_applied().then_some(())).await;
    assert_eq!([centre.notify(ANN).await, centre.notify(BOB).await], [false, false]);
    centre.receive(ANN, None).await;
    let ThreadRecord { inbox_id, customer_id, .. } = centre.thread(ANN).await;
    assert!(centre.port.read(|index| index.opted_out(&inbox_id, &customer_id)).unwrap(), "no reply either");
    centre.receive(ANN, Some(false)).await;
    assert_eq!([centre.notify(ANN).await, centre.notify(BOB).await], [true, false]);
}

#[tokio::test]
async fn a_stop_of_an_earlier_release_outlives_retention_and_the_journal_restores_an_erased_one() {
    let centre = Box::pin(Centre::new()).await;
    let company_id = inbox().company_id;
    let [ann, bob] = [centre.earlier_stop(ANN).await, centre.earlier_stop(BOB).await];
    // The earlier release erased Bob.
    Box::pin(centre.port.content().forget_customer(&company_id, &bob)).await.unwrap();
    let (of_company, thread_id) = (company_id.clone(), centre.thread(ANN).await.thread_id);
    let before = centre.cluster.step();
    assert!(centre.port.act(move |it| it.expire(&of_company, &thread_id, before)).await.unwrap());
    Box::pin(erasure::forget(&centre.port, &company_id, &ann)).await.unwrap();
    assert_eq!((centre.customer(ANN).await, centre.notify(ANN).await), (None, false));

    let centre = Box::pin(Centre::start(centre.cluster, centre.place)).await;
    until(async || centre.port.read(|index| index.threads_to_check(1)).unwrap().is_empty().then_some(()))
        .await;
    assert_eq!([centre.notify(ANN).await, centre.notify(BOB).await], [false, false]);
    centre.receive(BOB, Some(false)).await;
    assert!(centre.notify(BOB).await);
}

#[tokio::test]
async fn a_stop_in_national_form_fails_the_queued_notice_and_blocks_the_international_number() {
    let centre = Box::pin(Centre::new()).await;
    assert!(centre.notify(ANN).await);
    let thread_id = centre.thread(ANN).await.thread_id;
    centre.receive("01713920001", Some(true)).await;
    let notice = || centre.port.read(|index| index.message(&thread_id, 1)).unwrap();
    let failed = until(async || notice().filter(|it| it.status == Some(DeliveryStatus::Failed))).await;
    assert_eq!(failed.reason, "opted_out");
    assert_eq!([centre.notify(ANN).await, centre.notify(BOB).await], [false, true]);
    centre.receive("01713920001", Some(false)).await;
    assert!(centre.notify(ANN).await);
}
