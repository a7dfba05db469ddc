use trunkline_model::samples;
use trunkline_runtime_host::cell_host::testing::until;

use super::*;
use crate::api::test_support::{ANN, BOB, Centre, aurora, chat};
use crate::intake::IncomingMessage;
use crate::lost_threads;

impl Centre {
    fn request(address: &str) -> api::EraseCustomerRequest {
        api::EraseCustomerRequest {
            company_id: aurora().to_string(),
            address: address.to_owned(),
            ..Default::default()
        }
    }

    async fn export(&self, address: &str) -> String {
        let request = api::ExportCustomerRequest {
            company_id: aurora().to_string(),
            address: address.to_owned(),
            ..Default::default()
        };
        self.api.export_customer(Request::new(request)).await.unwrap().into_inner().json
    }

    pub async fn record(&self, address: &str) -> Erasure {
        let erasure = Box::pin(unrecorded(&self.port, &aurora(), &Self::request(address))).await.unwrap();
        Erasure { erasure_id: "ers_1".to_owned(), ..erasure }
    }

    /// All that the objects of all threads still say.
    async fn stored(&self) -> String {
        let mut all = String::new();
        for path in self.place.walk("threads").await.unwrap().into_keys() {
            let parts: Vec<&str> = path.split('/').collect();
            let (company_id, thread_id) = (aurora(), samples::id(parts[2]));
            let plain = self.port.content().get(&company_id, &thread_id, parts[3]).await.unwrap();
            all.push_str(&String::from_utf8_lossy(&plain.unwrap_or_default()));
        }
        all
    }
}

fn found<const N: usize>(text: &str, words: [&str; N]) -> [bool; N] {
    words.map(|it| text.contains(it))
}

#[tokio::test]
async fn the_pages_of_an_export_have_each_message_once_and_in_order() {
    let centre = Box::pin(Centre::new()).await;
    for (text, answered) in [("a1", ""), ("a2", "a1"), ("a3", "a1"), ("b1", ""), ("c1", ""), ("c2", "c1")] {
        centre.mail(ANN, "", text, answered).await;
    }
    let page = async |page_byte_count, page_token| {
        let (company_id, address) = (aurora().to_string(), ANN.to_owned());
        let request = api::ExportCustomerRequest {
            company_id,
            address,
            page_byte_count,
            page_token,
            ..Default::default()
        };
        centre.api.export_customer(Request::new(request)).await.map(Response::into_inner)
    };
    let messages = |json: &str| {
        let threads: Vec<Value> = serde_json::from_str(json).unwrap();
        let of = |thread: &Value| {
            Vec::from_iter(
                thread["messages"]
                    .as_array()
                    .unwrap()
                    .iter()
                    .map(|it| (thread["threadId"].clone(), it.clone())),
            )
        };
        Vec::from_iter(threads.iter().flat_map(of))
    };
    let whole = messages(&centre.export(ANN).await);
    assert_eq!(whole.len(), 6);
    let two_messages = whole[0].1.to_string().len() as u32 * 3 / 2;
    for (page_byte_count, page_count) in [(1, 6), (two_messages, 3), (u32::MAX, 1)] {
        let mut pages = vec![page(page_byte_count, String::new()).await.unwrap()];
        while let Some(token) = pages.last().map(|it| it.next_page_token.clone()).filter(|it| !it.is_empty())
        {
            pages.push(page(page_byte_count, token).await.unwrap());
        }
        assert_eq!(
            (pages.len(), Vec::from_iter(pages.iter().flat_map(|it| messages(&it.json)))),
            (page_count, whole.clone())
        );
    }
    assert_eq!(page(1, "next".to_owned()).await.unwrap_err().code(), tonic::Code::InvalidArgument);
}

#[tokio::test]
async fn a_request_takes_the_persons_messages_and_address_and_leaves_another_customers_thread() {
    let centre = Box::pin(Centre::new()).await;
    let ann = centre.mail(ANN, "Bob@example.com, cy@example.com", "diagnosis", "").await;
    assert_eq!(centre.mail(BOB, "", "one-line", "diagnosis").await.thread_id, ann.thread_id);
    centre.mail(BOB, "", "own-request", "").await;
    let words = ["diagnosis", "one-line", "own-request"];
    assert_eq!(found(&centre.export(BOB).await, words), [false, true, true]);
    assert_eq!(found(&centre.export(ANN).await, words), [true, false, false]);

    centre.port.platform().keys.erase(&aurora(), centre.record(BOB).await, &[]).await.unwrap();
    let request = api::EraseCustomerRequest { erasure_id: "ers_1".to_owned(), ..Centre::request("") };
    centre.api.erase_customer(Request::new(request)).await.unwrap();
    let stored = centre.stored().await.to_lowercase();
    assert_eq!(found(&stored, words), [true, false, false]);
    assert_eq!(
        found(&stored, [BOB, "cy@example.com", "help+1@", "subject: claim"]),
        [false, true, true, true]
    );
    assert_eq!(centre.export(BOB).await, "[]");
    assert_eq!(centre.place.walk("addresses").await.unwrap().len(), 2, "Ann's and Cy's");
}

#[tokio::test]
async fn an_anonymous_visitor_is_erased_by_contact() {
    let centre = Box::pin(Centre::new()).await;
    let mut contact_ids = Vec::new();
    for text in ["first-visitor", "second-visitor"] {
        let content = api::MessageContent { text: text.to_owned(), ..Default::default() };
        let message = IncomingMessage { dedup_id: text.to_owned(), content, ..IncomingMessage::default() };
        let added =
            Box::pin(centre.port.receive_from(&chat(), &address::of_visitor(text), message)).await.unwrap();
        contact_ids.push(centre.port.read(|index| index.work(&added.thread_id).contact_id).unwrap().unwrap());
    }
    let words = ["first-visitor", "second-visitor"];
    assert_eq!(found(&centre.export(contact_ids[0].as_str()).await, words), [true, false]);
    centre.api.erase_customer(Request::new(Centre::request(contact_ids[0].as_str()))).await.unwrap();
    assert_eq!(found(&centre.stored().await, words), [false, true]);
    assert_eq!(centre.place.walk("customers").await.unwrap().len(), 1);
}

#[tokio::test]
async fn after_a_restore_the_record_erases_again_and_threads_that_no_log_names_are_destroyed() {
    let centre = Box::pin(Centre::new()).await;
    centre.mail(ANN, BOB, "diagnosis", "").await;
    let open = centre.mail(BOB, "", "still-open", "").await;
    let backup = centre.cluster.backup();
    centre.mail(BOB, "", "after-backup", "").await;
    centre.mail("cy@example.com", "", "lost-thread", "").await;
    // The erasure reached only the journal.
    let record = centre.record(BOB).await;
    let Centre { mut cluster, place, .. } = centre;
    cluster.recover(backup, true).await;
    cluster.platform.keys.apply(&record).await.unwrap();

    let centre = Box::pin(Centre::start(cluster, place)).await;
    until(async || centre.port.read(|index| index.live_of(&open.thread_id).is_none()).unwrap().then_some(()))
        .await;
    Box::pin(erasure::finish(&centre.port, &record)).await.unwrap();
    assert!(centre.mail(BOB, "", "after-backup", "").await.duplicate, "the mailbox is read again");
    let words = ["diagnosis", "still-open", "after-backup", "lost-thread", BOB];
    let (keys, now) = (&centre.port.platform().keys, centre.port.platform().clock.now());
    for (at, kept) in [(now, true), (now + lost_threads::GRACE_PERIOD, false)] {
        let agreed = trunkline_runtime::clock::Clock::manual(at).0.agreed().unwrap();
        Box::pin(lost_threads::destroy_due(&centre.port, agreed, &mut BTreeSet::new())).await.unwrap();
        assert_eq!(found(&centre.stored().await, words), [true, false, false, kept, false]);
        for kind in ["threads", "customers"] {
            assert_eq!(keys.key_ids(&aurora(), kind).await.unwrap().len(), 1 + usize::from(kept), "{kind}");
        }
    }

    centre.mail(BOB, "", "comes-back", "").await;
    Box::pin(erasure::finish(&centre.port, &record)).await.unwrap();
    assert!(centre.export(BOB).await.contains("comes-back"));
}

#[tokio::test]
async fn an_erasure_takes_a_lost_thread_before_the_grace_period_is_over() {
    let centre = Box::pin(Centre::new()).await;
    centre.mail(ANN, "", "diagnosis", "").await;
    let backup = centre.cluster.backup();
    centre.mail(BOB, "", "lost-thread", "").await;
    let Centre { mut cluster, place, .. } = centre;
    cluster.recover(backup, true).await;

    let centre = Box::pin(Centre::start(cluster, place)).await;
    let words = ["diagnosis", "lost-thread"];
    assert_eq!(found(&centre.stored().await, words), [true, true]);
    centre.api.erase_customer(Request::new(Centre::request(BOB))).await.unwrap();
    assert_eq!(found(&centre.stored().await, words), [true, false]);
}
