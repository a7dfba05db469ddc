//! A start reads the directory's snapshot, whose size does not depend on how many shifts have ended.

use std::sync::Arc;

use trunkline_model::facts::{AudioSamples, DirectoryFact, Outcome, Skill};
use trunkline_model::samples::{self, FactRecorder};
use trunkline_model::vocabulary::{Cell, Epoch, Timestamp};
use trunkline_proto::convert::encode_parts;
use trunkline_runtime_host::snapshots::{DirectoryRecords, begin_directory, extend, read_directory};
use trunkline_runtime_log::archive::Archive;
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::{SharedLog, WholeLog};
use trunkline_runtime_places::Folder;

const HOUR_MS: i64 = 3_600_000;

fn sign_out(hour: i64) -> DirectoryFact {
    DirectoryFact::PassEnded { pass_id: hour.to_string(), expires_at: Timestamp((hour + 12) * HOUR_MS) }
}

#[tokio::test]
async fn a_start_gets_every_definition_and_upload_but_only_the_sign_outs_that_may_count() {
    for hour_count in [300, 900] {
        let dir = tempfile::tempdir().unwrap();
        let archive = Archive::new(Arc::new(Folder::new(dir.path())), "test");
        let log: SharedLog = Arc::new(WholeLog::new(crate::host::log(&dir.path().join("log")), archive));
        let (mut writer, _) = FactWriter::open(&log, Cell(0), "directory/0", Epoch(1)).await.unwrap();
        let mut recorder = FactRecorder::default();
        let mut append = |hour: i64, fact: &DirectoryFact| {
            let facts = vec![recorder.write(hour * HOUR_MS, fact.clone())];
            writer.append(&Outcome { epoch: Epoch(1), consumed: Vec::new(), facts }).unwrap()
        };
        let audio = |byte: u8| DirectoryFact::AudioStored {
            sha256: format!("{byte:064}"),
            samples: AudioSamples(vec![byte; 16].into()),
        };
        let mut expected = vec![audio(1), audio(2), samples::revision(1, 0), audio(3)];
        let mut tickets: Vec<_> = expected.iter().map(|fact| append(0, fact)).collect();
        tickets.extend((1..=hour_count).map(|hour| append(hour, &sign_out(hour))));
        futures::future::try_join_all(tickets).await.unwrap();
        extend::<DirectoryRecords>(&log, Cell(0), &mut None, 1).await.unwrap().unwrap();
        append(hour_count + 1, &sign_out(hour_count + 1)).await.unwrap();

        let mut read = Vec::new();
        let reader =
            read_directory(&log, |it| read.extend(it.outcome.facts.into_iter().map(|it| it.fact))).await;
        // Twelve hours until a token expires, and a day after that.
        expected.extend((hour_count - 36..=hour_count + 1).map(sign_out));
        assert_eq!(read, expected);
        append(hour_count + 2, &sign_out(0)).await.unwrap();
        assert_eq!(reader.unwrap().next().await.unwrap().outcome.facts[0].fact, sign_out(0));
    }
}

#[tokio::test]
async fn a_start_gets_a_revision_of_many_records_as_one() {
    // The snapshot has the smaller one, and refers to the log for the other.
    for skill_count in [300, 10_001] {
        let dir = tempfile::tempdir().unwrap();
        let archive = Archive::new(Arc::new(Folder::new(dir.path())), "test");
        let log: SharedLog = Arc::new(WholeLog::new(crate::host::log(&dir.path().join("log")), archive));
        let (mut writer, _) =
            FactWriter::<DirectoryFact>::open(&log, Cell(0), "directory/0", Epoch(1)).await.unwrap();
        let skill = |it: usize| Skill { skill_id: samples::id(&format!("skl_{it}")), name: it.to_string() };
        let skills = (0..skill_count).map(skill).map(DirectoryFact::SkillDefined);
        let outcome = Outcome {
            epoch: Epoch(1),
            ..samples::record(1, 1, std::iter::once(samples::revision(1, 0)).chain(skills))
        };
        let mut parts = encode_parts(&outcome, skill_count / 10);
        assert!(parts.len() > 256, "a shorter log is read without its snapshot");
        let last = parts.pop().unwrap();
        let position = writer.append_parts(parts, last).await.unwrap();
        extend::<DirectoryRecords>(&log, Cell(0), &mut None, 1).await.unwrap().unwrap();

        let mut read = Vec::new();
        begin_directory(&log, &mut |it| read.push((it.position, it.outcome))).await.unwrap();
        assert!(read == [(position, outcome)]);
    }
}
