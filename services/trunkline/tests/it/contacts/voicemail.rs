//! A caller leaves a message, and the process is killed meanwhile.
use crate::rtp;
use crate::support;
use crate::ua;

use rtp::Rtp;
use support::cluster::{Cluster, facts, int, list, text, verify};
use support::operator::{ALPHA, document_with};
use support::{hold, until};
use tempfile::TempDir;
use ua::Ua;

/// A cluster with the tests' operator, whose callers in Alpha's first queue may press 3 to leave a message.
fn cluster(dir: &TempDir) -> Cluster {
    let exits = "        name: Alpha\n        exits:\n          - { key: 3, to: { voicemail: {} } }\n";
    let document = document_with(&[("        name: Alpha\n", exits)]);
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    cluster.apply_text(dir.path(), &document);
    cluster
}

#[test]
fn what_a_caller_had_said_when_the_process_was_killed_is_a_message() {
    let dir = TempDir::new().unwrap();
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let cluster = cluster(&dir);
    let data = cluster.data.clone();
    runtime.block_on(async {
        let (mut caller, mut sound) = (Ua::new(cluster.sip()).await, Rtp::new());
        let (_, ok) =
            caller.call_with("4917139200001", ALPHA.trim_start_matches('+'), "says", sound.sdp()).await;
        sound.to(&ok);
        until("a caller who waits", || {
            let all = facts(&data, "contacts").map_err(|error| error.to_string())?;
            hold(all.iter().any(|fact| text(fact, "name") == "ContactQueueRequested"), all.len())
        });
        sound.press("3".parse().unwrap());
        // The caller speaks until two seconds are on disk, however slow the machine is.
        until("two seconds of the message on disk", || {
            (0..10).for_each(|_| sound.say(0x21));
            let files = std::fs::read_dir(data.join("media/recordings/desk/cmp_alpha"))
                .into_iter()
                .flatten()
                .flatten();
            let written = files.filter_map(|file| file.metadata().ok()).map(|it| it.len()).max();
            // Each packet of 160 samples takes up to 181 bytes, encrypted.
            hold(written >= Some(19_000), written)
        });
    });
    cluster.kill();

    let cluster = Cluster::start(&data, &[]);
    let left = until("the message", || {
        let listed = cluster.get("/v1/companies/cmp_alpha/voicemails")?;
        list(&listed, "voicemails").first().cloned().ok_or_else(|| listed.to_string())
    });
    // Any client that may read the list gets the audio at the same address, whichever node has it.
    let path = format!("/v1/companies/cmp_alpha/voicemails/{}", text(&left, "contactId"));
    let heard = cluster.get(&path).unwrap();
    assert_eq!((text(&heard, "sha256"), text(&heard, "contentType")), (text(&left, "sha256"), "audio/wav"));
    assert_eq!(
        text(&heard, "audio").len() as i64,
        (int(&left, "byteCount") + 2) / 3 * 4,
        "Base64 of the file"
    );
    // Three samples of what was said, in Base64.
    let said = 3 * text(&heard, "audio").matches("ISEh").count();
    assert!(said >= 15_000, "{said} samples of what was said after the tone: {left}");
    cluster.stop();
    verify(&data);
}
