use super::*;

#[tokio::test]
async fn the_recording_of_a_campaigns_call_is_kept_and_erased_by_the_time_of_its_permit() {
    let dir = tempfile::tempdir().unwrap();
    let store = RecordingStore::open(&RecordingsConfig::default(), dir.path()).unwrap();
    let company_id: CompanyId = "cmp_acme".parse().unwrap();
    let names = [-1, 0, 1].map(|ms| {
        RecordingName::new(&company_id, &format!("ctc_att-{:011x}-0-1-1", JULY_31.0 + ms).parse().unwrap(), 1)
    });
    assert_eq!(names[1].to_string(), "cmp_acme/1970-01-01.ctc_att-1563e400c00-0-1-1.1");
    names.iter().for_each(|name| drop(record(&store, name, "audio")));
    assert_eq!(store.upload_finished().await, Ok(3));
    assert_eq!(store.delete_before(&company_id, JULY_31).await.unwrap(), 1);
    let (company_id, erased_at_ms) = (company_id.to_string(), JULY_31.0);
    let erasure = Erasure { company_id, erased_at_ms, everyone: true, ..Erasure::default() };
    assert_eq!(store.delete_erased(&[Arc::new(erasure)]).await, Ok(1));
    assert!(store.get(&names[2]).await.unwrap().is_some());
}

#[tokio::test]
async fn a_finished_recording_is_moved_once_and_found_wherever_it_is() {
    let dir = tempfile::tempdir().unwrap();
    let store = RecordingStore::open(&RecordingsConfig::default(), dir.path()).unwrap();
    let company_id: CompanyId = "cmp_acme".parse().unwrap();
    // Both came on 30 July 2016, the first example of the ULID specification.
    let names = [1, 2].map(|number| {
        RecordingName::new(&company_id, &"ctc_01aryz6s41tsv4rrffq69g5fav".parse().unwrap(), number)
    });
    let [first, second] = names.each_ref().map(|name| record(&store, name, &name.to_string()).0);
    assert_eq!(names[0].to_string(), "cmp_acme/2016-07-30.ctc_01aryz6s41tsv4rrffq69g5fav.1");
    drop(first);
    assert_eq!(store.upload_finished().await, Ok(1), "the other one is being written");
    for name in &names {
        assert_eq!(store.get(name).await.unwrap().unwrap(), name.to_string());
    }
    drop(second);
    assert_eq!((store.upload_finished().await, store.upload_finished().await), (Ok(1), Ok(0)));
    assert_eq!(store.delete_before(&company_id, Timestamp(JULY_31.0 - Millis::DAY.0)).await.unwrap(), 0);
    assert_eq!(store.delete_before(&company_id, JULY_31).await.unwrap(), 2);
    assert_eq!(store.get(&names[0]).await.unwrap(), None);
}

#[tokio::test]
async fn an_erasure_deletes_its_contacts_recordings_wherever_they_are_and_no_others() {
    use trunkline_runtime_keys::ErasedContact;

    let dir = tempfile::tempdir().unwrap();
    let store = RecordingStore::open(&RecordingsConfig::default(), dir.path()).unwrap();
    let company_id: CompanyId = "cmp_acme".parse().unwrap();
    let [anna, ben] = ["ctc_01aryz6s41tsv4rrffq69g5fav", "ctc_01aryz6s41tsv4rrffq69g5faw"]
        .map(|it| it.parse::<ContactId>().unwrap());
    let names = [
        RecordingName::new(&company_id, &anna, 1),
        RecordingName::new(&company_id, &ben, 1),
        RecordingName::new(&"cmp_other".parse().unwrap(), &ben, 1),
        RecordingName::voicemail(&company_id, &anna),
    ];
    names[..3].iter().for_each(|name| drop(record(&store, name, "audio")));
    assert_eq!(store.upload_finished().await, Ok(3));
    drop(record(&store, &names[3], "audio"));
    let erased_at_ms = time_of(anna.as_str()).unwrap().0;
    let erasure = Erasure { company_id: company_id.to_string(), erased_at_ms, ..Erasure::default() };
    let contacts = vec![ErasedContact { contact_id: anna.to_string(), first_at_ms: 0, last_at_ms: 0 }];
    for (erasure, left) in [
        (Erasure { contacts, ..erasure.clone() }, [false, true, true, false]),
        (Erasure { everyone: true, ..erasure }, [false, false, true, false]),
    ] {
        store.delete_erased(&[Arc::new(erasure)]).await.unwrap();
        for (name, left) in names.iter().zip(left) {
            assert_eq!(store.get(name).await.unwrap().is_some(), left, "{name}");
        }
    }
}

#[test]
fn a_bucket_that_resumes_passes_no_erased_recording() {
    let prefixes = ["1970-01-01.ctc_att-1", "2026-01-02.ctc_b", "2026-01-05"].map(str::to_owned).into();
    let search = PrefixSearch { prefixes, found: Mutex::default() };
    for wanted in ["1970-01-01.ctc_att-1.1", "2026-01-02.ctc_b.1.transcript", "2026-01-05.ctc_x.voicemail"] {
        assert!(!search.skips(wanted), "{wanted}");
    }
    for (skipped, resumed) in [
        ("1970-01-01.ctc_att-0.1", "1970-01-01.ctc_att-1"),
        ("1970-01-01.ctc_att-1-2.1", "1970-01-01.ctc_att-1"),
        ("1970-01-01.ctc_att-12.1", "2026-01-02.ctc_b"),
        ("2026-01-02.ctc_c.1", "2026-01-05"),
        ("2026-01-06.ctc_a.1", "z"),
    ] {
        assert!(search.skips(skipped), "{skipped}");
        assert_eq!(search.resumes_at(skipped).unwrap(), resumed);
    }
}

#[tokio::test]
async fn a_recording_that_cannot_be_deleted_spares_none_of_other_erasures() {
    use trunkline_runtime_keys::ErasedContact;

    let dir = tempfile::tempdir().unwrap();
    let store = RecordingStore::open(&RecordingsConfig::default(), dir.path()).unwrap();
    let company_id: CompanyId = "cmp_acme".parse().unwrap();
    let contacts = ["ctc_a", "ctc_b", "ctc_c", "ctc_d"].map(|it| it.parse::<ContactId>().unwrap());
    let names = contacts.each_ref().map(|it| RecordingName::new(&company_id, it, 1));
    names[1..].iter().for_each(|name| drop(record(&store, name, "audio")));
    assert_eq!(store.upload_finished().await, Ok(3));
    std::fs::create_dir(store.path(&names[0])).unwrap();
    let erasures = contacts[..3].iter().map(|it| {
        let contacts = vec![ErasedContact { contact_id: it.to_string(), first_at_ms: 0, last_at_ms: 0 }];
        Arc::new(Erasure { company_id: company_id.to_string(), contacts, ..Erasure::default() })
    });
    store.delete_erased(&erasures.collect::<Vec<_>>()).await.unwrap_err();
    for (name, left) in names[1..].iter().zip([false, false, true]) {
        assert_eq!(store.get(name).await.unwrap().is_some(), left, "{name}");
    }
}

#[test]
fn a_place_that_nodes_share_needs_a_key_that_they_share() {
    let config = |place: &str| RecordingsConfig { place: place.to_owned(), ..RecordingsConfig::default() };
    assert_eq!(config("").check(), Ok(()));
    let refused = config("file:///srv/recordings").check().unwrap_err();
    assert!(refused.starts_with("key_file: is needed"), "{refused}");
    assert!(config("/srv").check().unwrap_err().starts_with("place: `/srv`: expected a folder"));
}

fn first_recording() -> RecordingName {
    RecordingName::new(&"cmp_acme".parse().unwrap(), &"ctc_01aryz6s41tsv4rrffq69g5fav".parse().unwrap(), 1)
}

fn record(store: &RecordingStore, name: &RecordingName, audio: &str) -> (RecordingWriter, PathBuf) {
    let (writer, path) = (store.reserve(name), store.path(name));
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    std::fs::write(&path, audio).unwrap();
    (writer, path)
}

#[test]
fn a_recording_that_begins_while_others_are_uploaded_stays_on_the_disk() {
    let dir = tempfile::tempdir().unwrap();
    let store = RecordingStore::open(&RecordingsConfig::default(), dir.path()).unwrap();
    // The only thread for the disk is busy, so the listing waits until the recording has begun.
    let runtime = tokio::runtime::Builder::new_current_thread().max_blocking_threads(1).build().unwrap();
    let (go_on, wait) = std::sync::mpsc::channel::<()>();
    runtime.spawn_blocking(move || wait.recv());
    runtime.block_on(async {
        let mut round = std::pin::pin!(store.upload_finished());
        assert!(futures::FutureExt::now_or_never(&mut round).is_none());
        let (_writer, path) = record(&store, &first_recording(), "the first words");
        drop(go_on);
        assert_eq!(round.await, Ok(0));
        assert!(path.exists());
    });
}

#[tokio::test]
async fn the_local_file_is_deleted_only_when_the_place_has_the_same_bytes() {
    let dir = tempfile::tempdir().unwrap();
    let (store, name) =
        (RecordingStore::open(&RecordingsConfig::default(), dir.path()).unwrap(), first_recording());
    for (audio, moved) in [("half", true), ("half", true), ("half and the rest", false)] {
        let (writer, path) = record(&store, &name, audio);
        drop(writer);
        assert_eq!((store.upload_finished().await.is_ok(), path.exists()), (moved, !moved), "{audio}");
    }
}

#[test]
fn the_recordings_of_a_removed_company_expire() {
    use trunkline_model::facts::{Company, DefinitionKind, DirectoryFact};
    use trunkline_model::kernel::Projection;
    use trunkline_model::samples;

    let company = Company { personal_day_count: 2, ..samples::company("aurora") };
    let retired =
        DirectoryFact::DefinitionRetired { kind: DefinitionKind::Company, key: "cmp_aurora".to_owned() };
    let facts =
        [samples::revision(1, 0), DirectoryFact::CompanyDefined(company), samples::revision(2, 1), retired];
    let mut directory = Directory::default();
    samples::record(0, 0, facts).facts.iter().for_each(|it| directory.fold(it));
    let agreed = trunkline_runtime::clock::Clock::manual(Timestamp(9 * Millis::DAY.0)).0.agreed().unwrap();
    let kept = first_kept_days(&directory, Timestamp(400 * Millis::DAY.0), agreed);
    assert_eq!(kept, [(samples::id("cmp_aurora"), agreed.back_to(Timestamp(7 * Millis::DAY.0)))]);
}
