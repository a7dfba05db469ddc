use trunkline_model::samples::id;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;

use super::*;

const NOON: Timestamp = Timestamp(1_800_014_400_000);

fn of_anna() -> Erasure {
    let mut erasure = Erasure {
        erasure_id: "ers_1".to_owned(),
        company_id: "cmp_a".to_owned(),
        erased_at_ms: NOON.0,
        contacts: vec![ErasedContact {
            contact_id: "ctc_anna".to_owned(),
            first_at_ms: NOON.0,
            last_at_ms: NOON.0,
        }],
        threads: BTreeSet::from(["thr_anna".to_owned()]),
        customers: BTreeSet::from(["cus_anna".to_owned()]),
        ..Erasure::default()
    };
    erasure.add_part("thr_ben".to_owned(), vec!["msg_2".to_owned()], vec!["msg_1".to_owned()]);
    erasure
}

#[test]
fn an_erasure_covers_the_paths_that_it_names_and_one_of_everyone_those_from_before_it() {
    let [before, after] =
        [0, 1].map(|ms| IdGenerator::system(Clock::manual(Timestamp(NOON.0 + ms)).0).name());
    let everyone = Erasure { company_id: "cmp_a".to_owned(), ids_until_ms: NOON.0, ..Erasure::default() };
    for (path, expected) in [
        ("keys/cmp_a/threads.thr_anna", [true, false]),
        ("keys/cmp_a/customers.cus_anna", [true, false]),
        ("keys/cmp_a/threads.thr_ben", [false, false]),
        ("keys/cmp_b/threads.thr_anna", [false, false]),
        ("customers/cmp_a/na/cus_anna", [true, false]),
        ("threads/cmp_a/na/thr_anna/msg_9-raw", [true, false]),
        ("threads/cmp_a/en/thr_ben/msg_2-0", [true, false]),
        ("threads/cmp_a/en/thr_ben/msg_1", [false, false]),
        (&format!("keys/cmp_a/threads.thr_{before}"), [false, true]),
        (&format!("keys/cmp_a/inboxes.inb_{before}"), [false, false]),
        (&format!("threads/cmp_b/xx/thr_{before}/msg_1"), [false, false]),
        (&format!("threads/cmp_a/xx/thr_{after}/msg_1"), [false, false]),
    ] {
        let covered = [&of_anna(), &everyone].map(|it| it.destroys_key(path) || it.deletes_message(path));
        assert_eq!(covered, expected, "{path}");
    }
}

#[tokio::test]
async fn a_follower_gets_each_erasure_newest_first_and_a_failed_one_again() {
    let dir = tempfile::tempdir().unwrap();
    let keys = KeyStore::local(dir.path()).unwrap();
    let record = async |name: &str| {
        keys.apply(&Erasure { erasure_id: name.to_owned(), ..of_anna() }).await.unwrap();
    };
    record("ers_1").await;
    record("ers_2").await;
    let (sender, mut attempts) = tokio::sync::mpsc::unbounded_channel();
    let away = std::cell::Cell::new(true);
    let followed = keys.follow_erasures("test", None, |erasure| {
        sender.send(erasure.erasure_id.clone()).unwrap();
        std::future::ready(if away.replace(false) { Err("away") } else { Ok(()) })
    });
    let checked = async {
        for expected in ["ers_2", "ers_1", "ers_2"] {
            assert_eq!(attempts.recv().await.unwrap(), expected);
        }
        record("ers_3").await;
        assert_eq!(attempts.recv().await.unwrap(), "ers_3");
    };
    tokio::select! {
        () = Box::pin(followed) => panic!("it never returns"),
        () = Box::pin(checked) => {}
    }
}

#[tokio::test]
async fn a_follower_by_company_gets_the_due_erasures_of_one_company_together() {
    let dir = tempfile::tempdir().unwrap();
    let keys = KeyStore::local(dir.path()).unwrap();
    for (name, company_id) in [("ers_1", "cmp_a"), ("ers_2", "cmp_b"), ("ers_3", "cmp_a")] {
        keys.apply(&Erasure { erasure_id: name.to_owned(), company_id: company_id.to_owned(), ..of_anna() })
            .await
            .unwrap();
    }
    let (sender, mut attempts) = tokio::sync::mpsc::unbounded_channel();
    let away = std::cell::Cell::new(true);
    let followed = keys.follow_erasures_by_company("test", None, |erasures| {
        sender.send(erasures.iter().map(|it| it.erasure_id.as_str()).collect::<Vec<_>>().join(" ")).unwrap();
        std::future::ready(if away.replace(false) { Err("away") } else { Ok(()) })
    });
    let checked = async {
        for expected in ["ers_1 ers_3", "ers_2", "ers_1 ers_3"] {
            assert_eq!(attempts.recv().await.unwrap(), expected);
        }
    };
    tokio::select! {
        () = Box::pin(followed) => panic!("it never returns"),
        () = Box::pin(checked) => {}
    }
}

#[tokio::test]
async fn a_record_alone_destroys_its_keys_in_a_store_that_lacks_it() {
    let dir = tempfile::tempdir().unwrap();
    let (keys, company_id) = (KeyStore::local(dir.path()).unwrap(), id::<CompanyId>("cmp_a"));
    let sealed = ["ctc_anna", "ctc_ben"].map(|it| keys.seal(Some(&company_id), &id(it), NOON, it));
    keys.flush().await.unwrap();
    for (kind, name) in [("threads", "thr_anna"), ("threads", "thr_ben"), ("customers", "cus_anna")] {
        keys.create_key(&company_id, kind, name).await.unwrap();
    }
    for _ in 0..2 {
        keys.apply(&of_anna()).await.unwrap();
    }
    let other = KeyStore::local(dir.path()).unwrap();
    other.read_erasures().await.unwrap();
    assert_eq!(other.erasures(), [Arc::new(of_anna())]);
    assert_eq!(
        [other.open(&sealed[0]).await.unwrap(), other.open(&sealed[1]).await.unwrap()],
        ["", "ctc_ben"]
    );
    assert_eq!(other.key_ids(&company_id, "threads").await.unwrap(), ["thr_ben"]);
    assert!(other.key_ids(&company_id, "customers").await.unwrap().is_empty());
    assert!(other.is_customer_erased("cmp_a", "cus_anna") && !other.is_customer_erased("cmp_a", "cus_ben"));
}

/// The ids that a new process gives to a service, until its mark reaches `last`.
async fn repeated_at_start(dir: &std::path::Path, node: &str, last: &str) -> Vec<String> {
    let (keys, own) = (KeyStore::local(dir).unwrap(), dir.join(node));
    std::fs::create_dir_all(&own).unwrap();
    keys.read_erasures().await.unwrap();
    let (mark, ids) =
        (FinishedMark::in_folder(dir, "test").and_own(&own), std::cell::RefCell::new(Vec::new()));
    let followed = keys.follow_erasures("test", Some(mark), |erasure| {
        ids.borrow_mut().push(erasure.erasure_id.clone());
        std::future::ready(Ok::<_, String>(()))
    });
    let has_last = |dir: &std::path::Path| {
        std::fs::read_to_string(dir.join("erasures-finished.test")).is_ok_and(|it| it.contains(last))
    };
    let marked = async {
        while ids.borrow().is_empty() || !has_last(dir) || !has_last(&own) {
            tokio::task::yield_now().await;
        }
    };
    tokio::select! {
        () = Box::pin(followed) => panic!("it never returns"),
        () = Box::pin(marked) => {}
    }
    ids.take()
}

#[tokio::test]
async fn a_start_repeats_only_the_erasures_that_this_node_may_not_have_finished() {
    let dir = tempfile::tempdir().unwrap();
    let keys = KeyStore::local(dir.path()).unwrap();
    let record = async |name: &str| {
        let erasure = Erasure { erasure_id: name.to_owned(), erased_at_ms: 1, ..of_anna() };
        keys.apply(&erasure).await.unwrap();
    };
    let start = async |node, last| Box::pin(repeated_at_start(dir.path(), node, last)).await;
    record("ers_2").await;
    assert_eq!(start("a", "ers_2").await, ["ers_2"]);
    record("ers_3").await;
    assert_eq!(start("new", "ers_3").await, ["ers_3"]);
    record("ers_4").await;
    assert_eq!(start("a", "ers_4").await, ["ers_4", "ers_3"], "it was down, and may have files to upload");
    record("ers_1").await;
    record("ers_5").await;
    assert_eq!(start("a", "ers_5").await.len(), 5, "one was recorded late");
}

#[test]
fn the_last_erasures_of_the_last_day_are_not_marked() {
    let erasures = |old: usize, recent: usize| {
        let at = |nth| if nth < old { 0 } else { NOON.0 };
        let made =
            |nth| Erasure { erasure_id: format!("{nth:03}"), erased_at_ms: at(nth), ..Erasure::default() };
        (0..old + recent).rev().map(|nth| Arc::new(made(nth))).collect::<Vec<_>>()
    };
    let marked =
        |all: Vec<_>| crate::finished::Finished::default().after(all.iter(), NOON).map(|it| it.count);
    assert_eq!([erasures(0, 3), erasures(2, 3), erasures(2, 150)].map(marked), [None, Some(2), Some(52)]);
}

#[tokio::test]
async fn a_start_reads_the_pack_instead_of_its_records_and_only_those_that_are_there() {
    let dir = tempfile::tempdir().unwrap();
    let path = |name: &str| dir.path().join("keys/store").join(name);
    let started = async || {
        let keys = KeyStore::local(dir.path()).unwrap();
        keys.read_erasures().await.map(|()| keys).unwrap()
    };
    std::fs::create_dir_all(path("erasures")).unwrap();
    for nth in 0..80 {
        let erasure = Erasure { erasure_id: nth.to_string(), ..of_anna() };
        std::fs::write(path(&format!("erasures/{nth}")), serde_json::to_vec(&erasure).unwrap()).unwrap();
    }
    started().await.pack_erasures().await.unwrap();
    std::fs::write(path("erasures/1"), "only the pack has it").unwrap();
    std::fs::remove_file(path("erasures/2")).unwrap();
    assert_eq!(started().await.erasures().len(), 79);
    std::fs::write(path(crate::PACK), "{").unwrap();
    assert_eq!(started().await.erasures().len(), 78);
}

#[tokio::test]
async fn a_deleted_mark_is_not_written_again_before_every_erasure_is_repeated() {
    let dir = tempfile::tempdir().unwrap();
    let (keys, mark) = (KeyStore::local(dir.path()).unwrap(), dir.path().join("erasures-finished.test"));
    let ids = std::cell::RefCell::new(Vec::new());
    let followed =
        keys.follow_erasures("test", Some(FinishedMark::in_folder(dir.path(), "test")), |erasure| {
            ids.borrow_mut().push(erasure.erasure_id.clone());
            std::future::ready(Ok::<_, String>(()))
        });
    let checked = async {
        for name in ["ers_1", "ers_2"] {
            keys.apply(&Erasure { erasure_id: name.to_owned(), erased_at_ms: 1, ..of_anna() }).await.unwrap();
            while std::fs::remove_file(&mark).is_err() {
                tokio::task::yield_now().await;
            }
        }
    };
    tokio::select! {
        () = Box::pin(followed) => panic!("it never returns"),
        () = Box::pin(checked) => {}
    }
    assert_eq!(ids.take(), ["ers_1", "ers_2", "ers_2", "ers_1"]);
}
