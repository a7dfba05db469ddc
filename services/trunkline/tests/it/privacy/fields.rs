//! A marker in each field that `stored-fields.txt` declares personal is exported, and is nowhere after the erasure.

use std::collections::BTreeSet;

use trunkline_proto::stored_fields::declarations;

use super::markers::{MARKERS, marked_fields};
use super::planting::{PROOF, Planted, SUPPRESSED, company, plant};
use super::*;

const NO_FIELD: [&str; 0] = [];

/// Values, each with the name of its field.
type Values = Vec<(String, String)>;

/// The fields that begin with one of `prefixes`, and whose marker `values` does not have in that field.
fn lacking(values: &Values, prefixes: &[&str]) -> Vec<&'static str> {
    let has = |field: &str, marker: &str| {
        // The headers of a dialog are sealed as one value.
        let field =
            if field.starts_with("contacts.SipDialog.") { "contacts.SipDialog.remote" } else { field };
        values.iter().any(|(name, value)| name == field && value.contains(marker))
    };
    let wanted = MARKERS.iter().filter(|(field, _)| prefixes.iter().any(|it| field.starts_with(it)));
    wanted.filter(|(field, marker)| !has(field, marker)).map(|(field, _)| *field).collect()
}

/// The stored values of the fields that are declared sealed, from all logs.
fn sealed_values(data: &Path) -> Values {
    let fields = stored_fields(trunkline_schemas::DESCRIPTOR);
    let texts = records(data).into_iter().flat_map(|record| fields.of_facts(&record.payload).concat());
    texts.filter(|it| it.class == "sealed").map(|it| (it.field, it.text)).collect()
}

/// What the key store of a data directory opens of them.
fn opened(data: &Path, sealed: &Values) -> Values {
    now(async || {
        let (keys, mut values) = (KeyStore::local(data).unwrap(), Vec::new());
        for (name, text) in sealed {
            values.push((name.clone(), keys.open(text).await.unwrap()));
        }
        values
    })
}

fn exports(cluster: &Cluster, planted: &Planted) -> Result<Vec<Value>, String> {
    let export = |address| cluster.post(&company("personal-data:export"), &json!({"address": address}));
    planted.addresses.iter().map(|(address, _)| export(address)).collect()
}

/// The values that exports have under a declared name.
fn named_values(exports: &[Value]) -> Values {
    let of_facts = exports.iter().flat_map(|it| list(it, "contacts")).flat_map(|it| list(it, "values"));
    let mut values: Values =
        of_facts.map(|it| (text(it, "field").to_owned(), text(it, "value").to_owned())).collect();
    for export in exports {
        let threads: Vec<Value> = serde_json::from_str(text(export, "threads_json")).unwrap_or_default();
        for message in threads.iter().flat_map(|it| list(it, "messages")) {
            values.push(("channels.MessageContent.text".to_owned(), text(message, "text").to_owned()));
            values.extend(
                message["fields"]
                    .as_object()
                    .unwrap()
                    .iter()
                    .map(|(name, it)| (name.clone(), it.to_string())),
            );
        }
    }
    values
}

#[track_caller]
fn assert_held(cluster: &Cluster, planted: &Planted, sealed: &Values) {
    let in_logs = ["agents.", "campaigns.", "contacts.", "quality."];
    assert_eq!(lacking(&opened(&cluster.data, sealed), &in_logs), NO_FIELD, "no marker is stored in these");
    until("exports with every marker", || {
        let exports = exports(cluster, planted)?;
        let (unnamed, exported) = (
            lacking(&named_values(&exports), &["agents.", "channels.", "contacts."]),
            marked_fields(&json!(exports).to_string()),
        );
        let missing: Vec<_> = MARKERS.iter().filter(|(field, _)| !exported.contains(field)).collect();
        hold(missing.is_empty() && unnamed.is_empty(), (missing, unnamed))
    });
    for path in &planted.paths {
        assert_ne!(marked_fields(&cluster.get(path).unwrap().to_string()), NO_FIELD, "{path}");
    }
}

#[track_caller]
fn assert_gone(cluster: &Cluster, planted: &Planted, sealed: &Values) {
    let data = &cluster.data;
    // Channels and media delete by themselves, from the erasures' records.
    until("the deletion of messages and recordings", || {
        let left = (files(&data.join("channels/objects/threads")), recorded(data));
        hold(left.0.is_empty() && left.1.is_empty(), left)
    });
    let stored = format!("{:?} {}", opened(data, sealed), readable(data));
    assert_eq!((marked_fields(&stored), stored.contains(BEN)), (Vec::new(), true));
    until("answers without a marker", || {
        let exports = json!(exports(cluster, planted)?).to_string();
        hold(marked_fields(&exports).is_empty() && exports.contains(PROOF), exports)?;
        for path in &planted.paths {
            let answer = cluster.get(path)?.to_string();
            hold(marked_fields(&answer).is_empty(), answer)?;
        }
        let listed = cluster.get(&company("erasures"))?;
        hold(list(&listed, "erasures").len() == planted.addresses.len(), listed)
    });
}

#[test]
fn each_personal_field_has_a_marker() {
    let personal = declarations().into_iter().filter(|(_, class)| ["sealed", "object"].contains(class));
    let marked: BTreeSet<String> = MARKERS.iter().map(|(field, _)| (*field).to_owned()).collect();
    assert_eq!(
        marked,
        personal.map(|(name, _)| name).collect::<BTreeSet<_>>(),
        "add it to markers.rs, and plant it"
    );
}

#[test]
fn a_marker_in_each_personal_field_is_in_no_file_backup_or_answer_after_the_erasure() {
    let dir = TempDir::new().unwrap();
    let home = dir.path().join("cluster");
    let [data, backup, archive] = ["data", "backup", "archive"].map(|it| home.join(it));
    [&data, &backup, &archive].into_iter().for_each(|it| std::fs::create_dir_all(it).unwrap());
    let place = format!("file://{}", backup.display());
    let settings =
        format!("[backup]\nplace = \"{place}\"\n[log]\narchive = \"file://{}\"\n", archive.display());
    std::fs::write(data.join("trunkline.toml"), settings).unwrap();
    let (cluster, planted) = plant(&data, dir.path());
    for (address, count) in &planted.addresses {
        until("the ended contacts at reporting", || {
            let found = cluster.post(&company("personal-data:find"), &json!({"address": address}))?;
            hold(int(&found, "contact_count") == *count && list(&found, "open_contact_ids").is_empty(), found)
        });
    }
    let sealed = sealed_values(&data);
    assert_held(&cluster, &planted, &sealed);
    let found = cluster.post(&company("personal-data:find"), &json!({"address": SUPPRESSED})).unwrap();
    assert_eq!((int(&found, "consent_count"), found["doNotCall"].as_bool()), (1, Some(true)), "{found}");

    done(&cluster, &["backup"]);
    for (address, _) in &planted.addresses {
        cluster.post(&company("personal-data:erase"), &json!({"address": address})).unwrap();
    }
    assert_gone(&cluster, &planted, &sealed);
    let restore = |name: &str| {
        let data = home.join(name);
        std::fs::create_dir_all(&data).unwrap();
        let data_text = data.display().to_string();
        let recovered =
            told(&trunkline(&["recover", "--from", &place, "--no-later-invoices", "--data", &data_text]));
        assert_eq!(recovered.0, Some(0), "{recovered:?}");
        let restored = Cluster::start(&data, &[]);
        assert_gone(&restored, &planted, &sealed);
        restored.stop();
    };
    restore("from-before");
    done(&cluster, &["backup"]);
    cluster.stop();
    restore("from-after");
    assert_eq!(files_with(&home, marked_fields), [] as [PathBuf; 0]);
}
