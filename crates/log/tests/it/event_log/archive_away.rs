//! Readers of a log that was cut, while its archive is away.

use std::sync::Arc;

use bytes::Bytes;
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Millis, Position};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::health::Health;
use trunkline_runtime_log::archive::{Archive, Archiver, Mirror};
use trunkline_runtime_log::{
    EmbeddedLog, EmbeddedOptions, LogError, ReadFrom, Record, SharedLog, WholeLog, retrying,
};
use trunkline_runtime_places::Folder;

const LOG: LogName = LogName::Contacts;
const COUNT: u64 = 80;

async fn sequences(log: &SharedLog, from: ReadFrom) -> Result<Vec<u64>, LogError> {
    let (mut stream, mut found) = (log.read(LOG, Cell(0), from).await?, Vec::new());
    while found.last() != Some(&(COUNT - 1)) {
        found.push(stream.next().await?.record.sequence);
    }
    Ok(found)
}

#[tokio::test]
async fn a_mirror_answers_for_the_pieces_that_it_has_and_other_readers_wait_for_the_archive() {
    let dir = tempfile::tempdir().unwrap();
    let [place, away] = ["archive", "away"].map(|name| dir.path().join(name));
    std::fs::create_dir(&place).unwrap();
    let options =
        EmbeddedOptions { segment_bytes: 4_096, ..EmbeddedOptions::new(dir.path().join("log"), "test", 1) };
    let log: SharedLog = Arc::new(EmbeddedLog::open(options).unwrap().0);
    let archive = Archive::new(Arc::new(Folder::new(&place)), "test");
    let archiver = Archiver::new(log.clone(), archive.clone(), Clock::system(), Millis::ZERO);
    for sequence in 0..COUNT {
        let record = Record {
            lane: "a".to_owned(),
            epoch: Epoch(1),
            sequence,
            headers: Vec::new(),
            payload: Bytes::from(vec![0; 500]),
        };
        log.append(LOG, Cell(0), record).unwrap().await.unwrap();
        if sequence % 20 == 19 {
            assert_eq!(archiver.round().await, []);
        }
    }
    assert!(log.cut(LOG, Cell(0)).await.unwrap() > Some(Position(45)));
    let copies = || Mirror::new(archive.clone(), dir.path().join("mirror"));
    copies().keep_pieces(LOG, Cell(0), Position(0)).await.unwrap();
    copies().keep_pieces(LOG, Cell(0), Position(25)).await.unwrap();
    std::fs::rename(&place, &away).unwrap();

    let whole: SharedLog = Arc::new(WholeLog::new(log, copies().archive()));
    assert_eq!(whole.cut(LOG, Cell(0)).await, Ok(None));
    assert_eq!(sequences(&whole, ReadFrom::After(Position(25))).await, Ok((26..COUNT).collect()));

    // The copy of the first piece was deleted.
    let health = Health::new();
    let (waiting, mut ready) = (retrying(whole, health.component("reader")), health.watch());
    let comes_back = async {
        ready.wait_for(|ready| !ready).await.unwrap();
        assert!(health.reasons()[0].1.contains("00000000000000000000.piece"), "{:?}", health.reasons());
        std::fs::rename(&away, &place).unwrap();
    };
    let (read, ()) = tokio::join!(sequences(&waiting, ReadFrom::Start), comes_back);
    assert_eq!((read, health.ready()), (Ok((0..COUNT).collect()), true));
}
