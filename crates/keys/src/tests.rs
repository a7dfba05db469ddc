use std::path::Path;

use trunkline_model::facts::{About, ContactFact, Recorded, SipDialog};
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::{CallerDigest, ContactId, Party, PhoneNumber, is_sealed};
use trunkline_runtime_places::Folder;

use super::*;

const DAY_MS: i64 = 86_400_000;
const NOON: Timestamp = Timestamp(20_000 * DAY_MS + DAY_MS / 2);

fn aurora() -> CompanyId {
    id("cmp_aurora")
}

/// Another process with the key store of `dir`.
fn process(dir: &Path) -> KeyStore {
    KeyStore::local(dir).unwrap()
}

fn seal(keys: &KeyStore, contact: &str, at: Timestamp, text: &str) -> String {
    keys.seal(Some(&aurora()), &id::<ContactId>(contact), at, text)
}

fn erasure(name: &str, contacts: &[&str]) -> Erasure {
    let contact =
        |it: &&str| ErasedContact { contact_id: (*it).to_owned(), first_at_ms: NOON.0, last_at_ms: NOON.0 };
    Erasure {
        erasure_id: name.to_owned(),
        company_id: aurora().to_string(),
        erased_at_ms: NOON.0,
        everyone: contacts.is_empty(),
        contacts: contacts.iter().map(contact).collect(),
        ..Erasure::default()
    }
}

fn recorded(fact: ContactFact) -> Recorded<ContactFact> {
    samples::record(NOON.0, 0, [fact]).facts.remove(0)
}

#[tokio::test]
async fn an_erased_contact_opens_in_no_process_and_the_others_still_do() {
    let dir = tempfile::tempdir().unwrap();
    let (writer, reader) = (process(dir.path()), process(dir.path()));
    let [anna, ben] =
        [("ctc_anna", "Anna Berg"), ("ctc_ben", "Ben Ode")].map(|(id, text)| seal(&writer, id, NOON, text));
    assert!(is_sealed(&anna) && !anna.contains("Anna"));
    writer.flush().await.unwrap();
    assert_eq!(reader.open(&anna).await.unwrap(), "Anna Berg");

    process(dir.path()).erase(&aurora(), erasure("1", &["ctc_anna"]), &[]).await.unwrap();
    reader.refresh().await.unwrap();
    for keys in [reader.clone(), process(dir.path())] {
        assert_eq!([keys.open(&anna).await.unwrap(), keys.open(&ben).await.unwrap()], ["", "Ben Ode"]);
    }
    assert!(
        reader.is_erased("cmp_aurora", "ctc_anna", NOON) && !reader.is_erased("cmp_aurora", "ctc_ben", NOON)
    );
    assert_eq!(
        std::fs::read_dir(dir.path().join("keys/store/trees/cmp_aurora")).unwrap().count(),
        1,
        "no old revision"
    );
}

#[tokio::test]
async fn erasures_at_the_same_time_do_not_undo_each_other() {
    let dir = tempfile::tempdir().unwrap();
    let writer = process(dir.path());
    let contacts = ["ctc_a", "ctc_b", "ctc_c", "ctc_d", "ctc_kept"];
    let sealed = contacts.map(|contact| seal(&writer, contact, NOON, "text"));
    writer.flush().await.unwrap();
    let erasures = contacts[..4].iter().map(|contact| {
        let (keys, erasure) = (process(dir.path()), erasure(contact, &[*contact]));
        async move { keys.erase(&aurora(), erasure, &[]).await }
    });
    futures::future::try_join_all(erasures).await.unwrap();
    let reader = process(dir.path());
    reader.load(&aurora(), NOON..=NOON).await.unwrap();
    assert_eq!(sealed.map(|it| reader.open_cached(&it).unwrap()), ["", "", "", "", "text"]);
}

#[tokio::test]
async fn processes_seal_and_open_during_an_outage_and_store_new_trees_after_it() {
    let dir = tempfile::tempdir().unwrap();
    let (first, second) = (process(dir.path()), process(dir.path()));
    for keys in [&first, &second] {
        keys.prepare(&aurora(), NOON);
        keys.flush().await.unwrap();
    }
    let (store, away) = (dir.path().join("keys/store"), dir.path().join("away"));
    std::fs::rename(&store, &away).unwrap();
    let prepared = seal(&first, "ctc_a", Timestamp(NOON.0 + 2 * DAY_MS), "prepared");
    let generated = seal(&first, "ctc_b", Timestamp(NOON.0 + 9 * DAY_MS), "generated");
    assert!(is_sealed(&generated) && first.flush().await.is_err() && second.refresh().await.is_err());
    assert_eq!(second.open(&prepared).await.unwrap(), "prepared");
    assert!(
        matches!(second.open(&generated).await, Err(KeyStoreError::Unavailable(_))),
        "unknown is not erased"
    );

    std::fs::rename(&away, &store).unwrap();
    first.flush().await.unwrap();
    assert_eq!(process(dir.path()).open(&generated).await.unwrap(), "generated");
}

#[tokio::test]
async fn a_caller_has_one_digest_in_all_processes_until_the_erasure() {
    let dir = tempfile::tempdir().unwrap();
    let numbers = ["+4917155501234", "+4917155504321"].map(|it| PhoneNumber::parse(it).unwrap());
    let digests = async || {
        let keys = process(dir.path());
        keys.prepare(&aurora(), NOON);
        keys.flush().await.unwrap();
        numbers.clone().map(|number| {
            let clear = CallerDigest::of(&aurora(), &number);
            let mut queued = recorded(ContactFact::ContactQueueRequested {
                contact_id: id("ctc_a"),
                company_id: aurora(),
                queue_id: id("que_a"),
                visit: 1,
                priority: 0,
                enqueued_at: NOON,
                required_skills: Vec::new(),
                caller_digest: Some(clear),
                node_id: id("nod_a"),
                owner: None,
                keeps_place: false,
                caller_absent: false,
            });
            keys.seal_fact(Some(&aurora()), &mut queued);
            let ContactFact::ContactQueueRequested { caller_digest: Some(keyed), .. } = queued.fact else {
                panic!()
            };
            assert_ne!(keyed, clear);
            keyed
        })
    };
    let before = digests().await;
    assert_eq!(digests().await, before);
    process(dir.path()).erase(&aurora(), erasure("1", &["ctc_a"]), &numbers[..1]).await.unwrap();
    let after = digests().await;
    assert!(after[0] != before[0] && after[1] == before[1]);
}

#[tokio::test]
async fn the_personal_fields_of_facts_are_sealed_on_the_wire_and_open_unchanged() {
    use trunkline_proto::convert::WireFact;

    let dir = tempfile::tempdir().unwrap();
    let keys = process(dir.path());
    let (contact_id, number) = (id::<ContactId>("ctc_a"), PhoneNumber::parse("+4917155501234").unwrap());
    let text = |name: &str| format!("{name} 55501234");
    let dialog = SipDialog {
        call_id: text("call"),
        local: text("local"),
        remote: text("remote"),
        remote_target: text("target"),
        route_set: vec![text("first"), text("second")],
        cseq: 7,
        peer: text("peer"),
        transport: "UDP".to_owned(),
        behind_nat: true,
        session_id: 9,
        payload_type: 8,
        withheld: false,
    };
    let about = About {
        reference: text("ticket"),
        subject: text("\u{fdd0}"),
        link: text("https:"),
        ..About::default()
    };
    let facts = [
        ContactFact::ContactArrived {
            contact_id: contact_id.clone(),
            company_id: Some(aurora()),
            caller: Some(number.clone()),
            dialled: None,
            node_id: id("nod_a"),
            sip_call_id: "017155501234@carrier".to_owned(),
            flow_id: None,
            directory_revision: 1,
            forwarded_by: Some(number.clone()),
        },
        ContactFact::ContactDescribed { contact_id: contact_id.clone(), about },
        ContactFact::LegAnswered {
            contact_id: contact_id.clone(),
            leg_id: id("leg_a"),
            party: Party::Caller,
            agent_id: None,
            dialog: Some(Box::new(dialog)),
        },
        ContactFact::FlowStepTaken {
            contact_id: contact_id.clone(),
            company_id: aurora(),
            flow_id: id("flw_a"),
            step: "account".to_owned(),
            outcome: text("crm"),
            digits: "55501234".to_owned(),
            language: String::new(),
            failure: String::new(),
        },
        ContactFact::OutsideCalled {
            contact_id,
            company_id: aurora(),
            leg_id: id("leg_b"),
            number,
            interpreter: None,
        },
    ];
    let mut outcome = samples::record(NOON.0, 0, facts.clone());
    outcome.facts.iter_mut().for_each(|it| keys.seal_fact(Some(&aurora()), it));
    keys.flush().await.unwrap();
    let bytes = ContactFact::encode_outcome(&outcome);
    assert!(!String::from_utf8_lossy(&bytes).contains("55501234"));
    let reader = process(dir.path());
    for (mut read, written) in ContactFact::decode_outcome(&bytes).unwrap().facts.into_iter().zip(facts) {
        assert!(read.fact.has_sealed_value());
        reader.open_fact(&mut read.fact).await.unwrap();
        assert_eq!(read.fact, written);
    }
}

#[tokio::test]
async fn retention_destroys_old_days_except_for_contacts_that_are_kept() {
    let dir = tempfile::tempdir().unwrap();
    let (keys, later) = (process(dir.path()), Timestamp(NOON.0 + DAY_MS));
    let sealed = [("ctc_old", NOON), ("ctc_callback", NOON), ("ctc_new", later)]
        .map(|(id, at)| seal(&keys, id, at, id));
    keys.flush().await.unwrap();
    for (kept, opened) in
        [(vec![id("ctc_callback")], ["", "ctc_callback", "ctc_new"]), (vec![], ["", "", "ctc_new"])]
    {
        keys.expire(
            Some(&aurora()),
            trunkline_runtime::clock::Clock::manual(later).0.agreed().unwrap(),
            &kept,
        )
        .await
        .unwrap();
        let reader = process(dir.path());
        for (sealed, opened) in sealed.iter().zip(opened) {
            assert_eq!(reader.open(sealed).await.unwrap(), opened);
        }
    }
}

#[tokio::test]
async fn erasing_everyone_spares_other_companies_and_later_contacts() {
    let dir = tempfile::tempdir().unwrap();
    let keys = process(dir.path());
    let before = seal(&keys, "ctc_a", NOON, "before");
    let other = keys.seal(Some(&id("cmp_borealis")), &id("ctc_b"), NOON, "other");
    keys.erase(&aurora(), erasure("1", &[]), &[]).await.unwrap();
    let after = seal(&keys, "ctc_c", NOON, "after");
    keys.flush().await.unwrap();
    keys.complete(&keys.erasures()[0]).await.unwrap();
    let reader = process(dir.path());
    for (sealed, opened) in [(before, ""), (other, "other"), (after, "after")] {
        assert_eq!(reader.open(&sealed).await.unwrap(), opened);
    }
}

#[tokio::test]
async fn a_restored_key_is_destroyed_again() {
    let [dir, backup] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let keys = process(dir.path());
    let sealed = seal(&keys, "ctc_a", NOON, "text");
    keys.flush().await.unwrap();
    let (place, copy) = (keys.place().unwrap(), Arc::new(Folder::new(backup.path())));
    for path in place.walk("").await.unwrap().into_keys() {
        copy.put_new(&path, place.get(&path).await.unwrap()).await.unwrap();
    }
    keys.erase(&aurora(), erasure("1", &["ctc_a"]), &[]).await.unwrap();
    let restored = || KeyStore::new(copy.clone(), dir.path().join("keys/master.key"));
    assert_eq!(restored().open(&sealed).await.unwrap(), "text");
    restored().complete(&keys.erasures()[0]).await.unwrap();
    assert_eq!(restored().open(&sealed).await.unwrap(), "");
}

#[tokio::test]
async fn named_keys_and_digests_survive_a_rotation_and_the_old_master_key_opens_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let (keys, company_id) = (process(dir.path()), aurora());
    let key = keys.create_key(&company_id, "threads", "thr_a").await.unwrap();
    assert_eq!(process(dir.path()).create_key(&company_id, "threads", "thr_a").await.unwrap(), key);
    let sealed = key.seal("msg_1", b"hello");
    assert_eq!((key.open("msg_1", &sealed).unwrap(), key.open("msg_2", &sealed)), (b"hello".to_vec(), None));
    let digest = keys.digest_key(&company_id).await.unwrap().digest("address", b"anna@example.org");

    let old_master = dir.path().join("old.key");
    std::fs::copy(dir.path().join("keys/master.key"), &old_master).unwrap();
    assert_eq!(keys.replace_master_key().await.unwrap(), 1);
    let refused = KeyStore::new(keys.place().unwrap(), old_master).key(&company_id, "threads", "thr_a").await;
    assert_eq!(refused, Err(KeyStoreError::Unreadable("companies/cmp_aurora".to_owned())));
    let keys = process(dir.path());
    assert_eq!(keys.key(&company_id, "threads", "thr_a").await.unwrap(), Some(key));
    assert_eq!(keys.digest_key(&company_id).await.unwrap().digest("address", b"anna@example.org"), digest);
    keys.destroy_key(&company_id, "threads", "thr_a").await.unwrap();
    assert_eq!(keys.key(&company_id, "threads", "thr_a").await.unwrap(), None);
}

#[tokio::test]
async fn without_a_key_store_text_stays_as_it_is() {
    let keys = KeyStore::default();
    for text in ["Anna", "\u{fdd0}not sealed"] {
        assert_eq!(keys.open(&seal(&keys, "ctc_a", NOON, text)).await.unwrap(), text);
    }
    assert_eq!(keys.erase(&aurora(), erasure("1", &[]), &[]).await, Err(KeyStoreError::NotConfigured));
}

/// The stored forms, computed from their descriptions with Python's `cryptography`. Every later release must open them.
#[tokio::test]
async fn a_stored_value_opens_with_its_stored_keys() {
    let dir = tempfile::tempdir().unwrap();
    let keys = process(dir.path());
    std::fs::write(dir.path().join("keys/master.key"), "01".repeat(32)).unwrap();
    for (path, content) in [
        (
            "companies/cmp_aurora",
            "000102030405060708090a0b9eb1666ae947956c6ffb548376f3a32b34b19298d298f2ddfeede44ad1ef1e3a85519eaa1a4b951c\
             4cfd9f7a035db651",
        ),
        (
            "trees/cmp_aurora/contacts-20000-0000002a-0",
            "000102030405060708090a0bcd80d41e975232af68ec5c2a5accfc6905cba9275442c37c5ea8d4f9ee49cf494975a0598ade88a1\
             86c13726f2aea3aa4ccc35767c84896153d3",
        ),
    ] {
        keys.place().unwrap().put_new(path, hex::decode(content).unwrap().into()).await.unwrap();
    }
    let value =
        "\u{fdd0}AABOIAAAACqK9E9Je8IKY21wX2F1cm9yYQABAgMEBQYHCAkKC2tyAKgG72lU7oIMxl8UiHwy0JlcsYekDuVAgTJRVw";
    assert_eq!(keys.open(value).await.unwrap(), "+4917155501234");
    keys.erase(&aurora(), erasure("1", &["ctc_anna"]), &[]).await.unwrap();
    assert_eq!(keys.open(value).await.unwrap(), "");
}

#[test]
fn a_value_whose_tree_is_in_memory_waits_for_no_other() {
    use futures::{FutureExt as _, StreamExt as _};
    let runtime =
        tokio::runtime::Builder::new_current_thread().max_blocking_threads(1).enable_all().build().unwrap();
    runtime.block_on(async {
        let dir = tempfile::tempdir().unwrap();
        let (earlier, keys) = (process(dir.path()), process(dir.path()));
        let callback = seal(&earlier, "ctc_a", Timestamp(NOON.0 - 7 * DAY_MS), "callback");
        earlier.flush().await.unwrap();
        let calls = ["first", "second"].map(|text| seal(&keys, "ctc_b", NOON, text));
        // While this has the only thread, the key store is silent.
        let (release, released) = std::sync::mpsc::channel::<()>();
        tokio::task::spawn_blocking(move || released.recv());
        let mut opened =
            keys.open_each([callback].into_iter().chain(calls), |text, map| *text = map("caller", text));
        for expected in ["first", "second"] {
            assert_eq!(opened.next().now_or_never(), Some(Some((expected.to_owned(), Ok(())))));
        }
        drop(release);
        assert_eq!(opened.next().await, Some(("callback".to_owned(), Ok(()))));
    });
}
