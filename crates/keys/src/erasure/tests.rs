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
    let followed = keys.follow_erasures("test", |erasure| {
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
