use std::fs;
use std::path::PathBuf;

use trunkline_channels_rules::ThreadSigns;
use trunkline_model::kernel::Rng;
use trunkline_model::vocabulary::{ThreadId, Timestamp};
use trunkline_runtime::id_generator::time_prefix;
use trunkline_runtime_host::cell_host::testing::{NOW, until};
use trunkline_runtime_host::search_index::DAY_MS;

use super::*;
use crate::api::test_support::{ANN, BOB, Centre, aurora, chat};
use crate::erasure;
use crate::intake::IncomingMessage;

impl Centre {
    async fn search(&self, request: api::SearchThreadsRequest) -> api::SearchThreadsResponse {
        let request = api::SearchThreadsRequest { company_id: aurora().to_string(), ..request };
        let ask = async || self.api.search_threads(Request::new(request.clone())).await.unwrap().into_inner();
        until(async || Some(ask().await).filter(|it| !it.incomplete)).await
    }

    /// The excerpts of all pages.
    async fn excerpts(&self, query: &str) -> Vec<String> {
        let (query, kind, mut all) = (query.to_owned(), api::SearchKind::Messages.into(), Vec::new());
        let mut request = api::SearchThreadsRequest { query, kind, page_size: 3, ..Default::default() };
        loop {
            let page = self.search(request.clone()).await.messages.unwrap();
            all.extend(page.hits.into_iter().map(|it| it.excerpt));
            if page.next_page_token.is_empty() {
                return all;
            }
            request.page_token = page.next_page_token;
        }
    }

    fn index_file(&self) -> PathBuf {
        self.port.platform().data_dir.join(format!("channels/search/cmp_aurora/{}", NOW.0 / DAY_MS))
    }

    /// Whether the file itself still tells of a phrase. A long one has no false candidate.
    async fn is_indexed(&self, query: &str) -> bool {
        let key = index_key(&self.port, &aurora()).await.unwrap();
        let (probe, mut found) = (ThreadQuery::parse(query, "").unwrap().probe(key), false);
        self.port.context().search_index.scan(&aurora(), &probe, &mut |_| found = true).unwrap();
        found
    }
}

#[tokio::test]
async fn pages_have_each_thread_by_its_newest_match_and_a_customer_once() {
    let centre = Box::pin(Centre::new()).await;
    for (text, answered) in [("refund 1", ""), ("refund 2", ""), ("thanks", ""), ("Refunded 3", "refund 1")] {
        centre.mail(ANN, "", text, answered).await;
        centre.cluster.step();
    }
    assert_eq!(centre.excerpts("refund").await, ["Refunded 3", "refund 2"]);
    let found =
        centre.search(api::SearchThreadsRequest { query: ANN.to_owned(), ..Default::default() }).await;
    let customers: Vec<_> =
        found.customers.unwrap().hits.into_iter().map(|it| (it.customer_address, it.at_ms)).collect();
    assert_eq!((customers, found.messages.unwrap().hits), (vec![(ANN.to_owned(), NOW.0 + 2)], vec![]));
}

#[tokio::test]
async fn a_search_finds_every_acknowledged_message_whatever_became_of_the_file() {
    let (mut centre, mut rng, mut texts) = (Box::pin(Centre::new()).await, Rng(1), Vec::new());
    for round in 0..12 {
        let (first, second) = (format!("hello {round}"), format!("parcel {round}"));
        centre.mail(ANN, "", &first, "").await;
        assert_eq!(centre.excerpts(&first).await, [first.as_str()]);
        let bytes = fs::read(centre.index_file()).unwrap();
        match round % 4 {
            0 => fs::remove_file(centre.index_file()).unwrap(),
            1 => centre = Box::pin(Centre::start(centre.cluster, centre.place)).await,
            _ => fs::write(centre.index_file(), &bytes[..rng.below(bytes.len() as u64) as usize]).unwrap(),
        }
        centre.mail(ANN, "", &second, &first).await;
        texts.insert(0, second);
        assert_eq!(centre.excerpts("parcel").await, texts);
    }
}

#[tokio::test]
async fn erasure_and_retention_leave_no_entry_and_keep_the_rest_of_a_shared_thread() {
    let centre = Box::pin(Centre::new()).await;
    let texts = ["the diagnosis of Ann", "a line that Bob added", "the request of Bob himself"];
    let ann = centre.mail(ANN, BOB, texts[0], "").await;
    centre.mail(BOB, "", texts[1], texts[0]).await;
    centre.mail(BOB, "", texts[2], "").await;
    assert_eq!(centre.excerpts("bob").await.len(), 2);

    let record = centre.record(BOB).await;
    centre.port.platform().keys.erase(&aurora(), record.clone(), &[]).await.unwrap();
    Box::pin(erasure::finish(&centre.port, &record)).await.unwrap();
    assert!(centre.excerpts("bob").await.is_empty() && centre.is_indexed(texts[1]).await);
    let pruning = tokio::spawn(crate::search::prune(centre.api.0.clone()));
    until(async || (!centre.is_indexed(texts[1]).await).then_some(())).await;
    pruning.abort();
    assert_eq!(centre.excerpts("diagnosis").await, [texts[0]]);
    for gone in [texts[1], texts[2]] {
        assert!(!centre.is_indexed(gone).await, "{gone}");
    }

    // Retention writes this fact, and no record in the key store.
    assert!(centre.port.act(move |it| it.erase(&aurora(), &ann.thread_id)).await.unwrap());
    assert!(centre.excerpts("diagnosis").await.is_empty());
    assert_eq!(fs::metadata(centre.index_file()).unwrap().len(), 0);
}

#[tokio::test]
async fn after_a_recovery_an_old_file_loses_what_the_log_lost_and_gets_what_took_its_number() {
    let centre = Box::pin(Centre::new()).await;
    centre.mail(ANN, "", "question", "").await;
    let backup = centre.cluster.backup();
    centre.mail(ANN, "", "this was lost in a thread", "question").await;
    centre.mail(BOB, "", "this was lost with its thread", "").await;
    assert_eq!(centre.excerpts("lost").await.len(), 2);
    let old_file = fs::read(centre.index_file()).unwrap();
    let Centre { mut cluster, place, .. } = centre;
    cluster.recover(backup, true).await;

    let centre = Box::pin(Centre::start(cluster, place)).await;
    assert_eq!(centre.mail(ANN, "", "successor", "question").await.number, 2);
    assert_eq!(centre.excerpts("question").await, ["question"]);
    fs::write(centre.index_file(), old_file).unwrap();
    assert_eq!(centre.excerpts("successor").await, ["successor"]);
    assert!(!centre.is_indexed("this was lost").await);
}

#[tokio::test]
async fn a_new_owner_indexes_every_day_and_hits_sort_by_message_not_by_thread() {
    let centre = Box::pin(Centre::new()).await;
    let midnight_ms = NOW.0 / DAY_MS * DAY_MS;
    for (name, age_ms) in [("today", 0), ("yesterday", 1), ("old", 400 * DAY_MS)] {
        let customer_id = centre.port.content().customer(&aurora(), name).await.unwrap();
        let signs =
            ThreadSigns { customer_id, reference_digests: Vec::new(), case_number: None, automatic: false };
        let id =
            ThreadId::from_name(&format!("{:0<26}", time_prefix(Timestamp(midnight_ms - age_ms)))).unwrap();
        let thread_id = centre.port.act(move |it| it.open_thread(&chat(), &signs, id)).await.unwrap();
        let content = api::MessageContent { text: format!("parcel {name}"), ..Default::default() };
        let message = IncomingMessage { dedup_id: name.to_owned(), content, ..Default::default() };
        let added = Box::pin(centre.port.receive_from(&chat(), name, message)).await.unwrap();
        assert_eq!(added.thread_id, thread_id);
        centre.cluster.step();
    }
    let centre = Box::pin(Centre::start(centre.cluster, centre.place)).await;
    assert_eq!(centre.excerpts("parcel").await, ["parcel old", "parcel yesterday", "parcel today"]);
}
