use super::*;

#[test]
fn the_paths_that_releases_wrote_are_read_and_written_alike() {
    let tree = "trees/cmp_a/contacts-20000-0000002a";
    for path in [&format!("{tree}-3"), &format!("{tree}-*"), "keys/cmp_a/threads.thr_anna", "erasures/1"] {
        assert_eq!(KeyPath::parse(path).unwrap().to_string(), path);
    }
    for path in [
        "threads/cmp_a/na/thr_anna/msg_1-raw",
        "addresses/cmp_a/ef/abcdef",
        "customers/cmp_a/na/cus_anna",
        "inboxes/cmp_a/inb_mail/token",
    ] {
        assert_eq!(MessagePath::parse(path).unwrap().to_string(), path);
    }
    let path = "cmp_a/2016-07-30.ctc_a.1.transcript";
    let recording = RecordingPath::parse(path).unwrap();
    assert_eq!((recording.contact, recording.to_string().as_str()), ("ctc_a", path));

    let marker = "store.json";
    assert_eq!(
        (KeyPath::parse(marker), MessagePath::parse(marker), RecordingPath::parse(marker)),
        (None, None, None)
    );
}
