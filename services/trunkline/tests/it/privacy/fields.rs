//! A marker is planted in each field that `stored-fields.txt` declares personal, and sought after the erasure.

use std::collections::BTreeSet;

use prost_reflect::DescriptorPool;

use super::*;
use crate::declarations::{declared, texts};
use crate::support::operator::ALPHA;

const EMAIL: &str = "marker-note@example.org";

/// The personal fields that get no marker here, and why.
const NOT_PLANTED: &[(&str, &str)] = &[
    ("contacts.SipDialog.call_id contacts.SipDialog.local contacts.SipDialog.peer", "sealed within `remote`"),
    ("contacts.SipDialog.remote_target contacts.SipDialog.route_set", "sealed within `remote`"),
    (
        "contacts.ContactArrived.forwarded_by contacts.FlowStepTaken.outcome",
        "needs a diversion, or a CRM lookup",
    ),
    ("contacts.ContactTransferred.to_number contacts.OutsideCalled.number", "needs a carrier that answers"),
    ("agents.ScriptAnswered.answers", "needs a script; agent-state seals it as it does a note"),
    ("quality.AppealDecided.comment quality.AppealRaised.comment", "needs an evaluation that is appealed"),
    ("quality.Assessment.feedback quality.EvaluationMark.comment", "needs an evaluation"),
    ("quality.CoachingNoteAdded.comment", "needs an evaluation"),
    ("quality.DefectChanged.comment quality.DefectExample.comment", "needs a defect"),
    (
        "channels.Attribute.value channels.MessageContent.cc",
        "needs a mail server; channels' own tests erase recipients",
    ),
    (
        "channels.MessageContent.aliases channels.Template.parameters",
        "needs WhatsApp; in the same object as the text",
    ),
    ("channels.MessageContent.claimed_email", "needs a web chat; in the same object as the text"),
];

/// The markers in a message, by field.
const MESSAGE: [(&str, &str); 6] = [
    ("channels.MessageContent.text", "marker-note-text"),
    ("channels.MessageContent.subject", "marker-note-subject"),
    ("channels.MessageContent.sender_name", "marker-note-name"),
    ("channels.MessageContent.external_id", "marker-note-id"),
    ("channels.FileInfo.file_name", "marker-note-file"),
    ("channels.MessageContent.sender_address", ANNA),
];

fn company(path: &str) -> String {
    format!("/v1/companies/cmp_alpha/{path}")
}

/// The values of all logs in the fields that are declared sealed. Each must be.
fn sealed_values(data: &Path) -> Vec<(String, String)> {
    let (pool, declared) = (DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap(), declared());
    let mut values = now(async || {
        let log = log_settings(data, None, &[]).unwrap().open_to_read(data).await.unwrap();
        let mut values = Vec::new();
        for name in LogName::ALL {
            let Some(end) = log.end(name, Cell(0)).await.unwrap() else { continue };
            let mut records = log.read(name, Cell(0), ReadFrom::Start).await.unwrap();
            loop {
                let stored = records.next().await.unwrap();
                values.extend(texts(&pool, &stored.record.payload));
                if stored.position >= end {
                    break;
                }
            }
        }
        values
    });
    for (name, text) in &values {
        assert!(markers_in(text).is_empty(), "{name} has a marker in the clear");
    }
    values.retain(|(name, _)| declared.get(name) == Some(&"sealed"));
    for (name, text) in &values {
        assert!(trunkline_model::vocabulary::is_sealed(text), "{name} is not sealed");
    }
    values
}

/// The fields among `values` in which the key store of a data directory opens a marker.
fn opening(data: &Path, values: &[(String, String)]) -> BTreeSet<String> {
    now(async || {
        let (keys, mut names) = (KeyStore::local(data).unwrap(), BTreeSet::new());
        for (name, text) in values {
            if !markers_in(&keys.open(text).await.unwrap()).is_empty() {
                names.insert(name.clone());
            }
        }
        names
    })
}

/// Anna's data beside her call. Returns the paths that show it, and a ticket of hers that only its id names.
fn plant(cluster: &Cluster) -> (Vec<String>, String) {
    let post = |path: &str, body: Value| until(path, || cluster.post(&company(path), &body));
    let [text_of, subject, name, external_id, file_name, address] = MESSAGE.map(|(_, marker)| marker);
    let message = post(
        "inboxes/inb_app/messages",
        json!({"externalId": external_id, "address": address, "name": name, "subject": subject, "text": text_of,
            "files": [{"fileName": file_name, "content": "bWFya2VyLW5vdGU="}]}),
    );
    let due_at_ms = jiff::Timestamp::now().as_millisecond() + DAY_MS;
    let callback = post(
        "callbacks",
        json!({"queueId": "que_alpha", "number": ANNA, "dueAtMs": due_at_ms, "author": "crm"}),
    );
    let ticket = post(
        "contacts",
        json!({"queueId": "que_chat", "reference": "marker-note-1", "subject": subject,
            "link": "https://crm.example/marker-note", "author": "crm"}),
    );
    let mut paths = ["contacts", "do-not-call"].map(company).to_vec();
    paths.push(company(&format!("threads/{}", text(&message, "thread_id"))));
    for contact_id in [&message, &callback, &ticket].map(|it| text(it, "contact_id")) {
        post(&format!("contacts/{contact_id}:close"), json!({}));
        paths.push(company(&format!("contacts/{contact_id}")));
    }
    // Only its e-mail column leads to the second lead.
    let leads = [json!({"phone": ANNA, "name": name}), json!({"phone": "+4917155500789", "email": EMAIL})];
    post("campaigns/cpg_alpha/leads", json!({"leads": leads.map(|values| json!({"values": values}))}));
    post("do-not-call", json!({"numbers": [ANNA]}));
    (paths, text(&ticket, "contact_id").to_owned())
}

#[track_caller]
fn assert_gone(cluster: &Cluster, values: &[(String, String)], paths: &[String], names: [&str; 3]) {
    assert_eq!(opening(&cluster.data, values), BTreeSet::new());
    until("answers without a marker", || {
        for path in paths {
            let answer = cluster.get(path)?.to_string();
            hold(markers_in(&answer).is_empty(), answer)?;
        }
        for address in names {
            let answer = cluster.post(&company("personal-data:export"), &json!({"address": address}))?;
            let held = ["threads_json", "leads_json"].iter().any(|it| !text(&answer, it).is_empty());
            hold(!held && list(&answer, "contacts").is_empty(), answer)?;
        }
        let listed = cluster.get(&company("erasures"))?;
        hold(list(&listed, "erasures").len() == names.len(), listed)
    });
    let objects = files(&cluster.data.join("channels/objects/threads"));
    assert_eq!(objects, [] as [PathBuf; 0]);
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
    let cluster = Cluster::start(&data, &[]);
    let campaign = format!(
        "    campaigns: [{{ id: cpg_alpha, queue: que_alpha, purpose: notice, mode: agentless, flow: flw_alpha, lines: 1, \
         caller_id: '{ALPHA}' }}]\n    inboxes:\n"
    );
    let document = document("{ hold: no }").replacen("    inboxes:\n", &campaign, 1).replacen(
        "operator:\n",
        "operator:\n  rule_sets: [{ id: rul_any }]\n",
        1,
    );
    cluster.apply_text(dir.path(), &document);
    until("the company at reporting", || cluster.get(&company("erasures")));
    let [call, _] = two_calls(&cluster, dir.path());
    let (mut paths, ticket) = plant(&cluster);
    paths.push(company(&format!("contacts/{call}")));
    let names = [ANNA, EMAIL, ticket.as_str()];
    for (address, count) in names.into_iter().zip([3, 0, 1]) {
        until("her ended contacts at reporting", || {
            let found = cluster.post(&company("personal-data:find"), &json!({"address": address}))?;
            hold(int(&found, "contact_count") == count && list(&found, "open_contact_ids").is_empty(), found)
        });
    }

    let values = sealed_values(&data);
    let mut planted = opening(&data, &values);
    let exported = cluster.post(&company("personal-data:export"), &json!({"address": ANNA})).unwrap();
    let in_export =
        MESSAGE.into_iter().filter(|(_, marker)| text(&exported, "threads_json").contains(marker));
    planted.extend(in_export.map(|(name, _)| name.to_owned()));
    planted.extend(NOT_PLANTED.iter().flat_map(|(names, _)| names.split(' ')).map(str::to_owned));
    let personal = declared().into_iter().filter(|(_, class)| ["sealed", "object"].contains(class));
    let personal: BTreeSet<String> = personal.map(|(name, _)| name).collect();
    assert_eq!(planted, personal, "plant a marker in each personal field, or say why not in NOT_PLANTED");

    done(&cluster, &["backup"]);
    for address in names {
        done(&cluster, &["erase", "cmp_alpha", address, "--yes"]);
    }
    assert_gone(&cluster, &values, &paths, names);
    let restore = |name: &str| {
        let data = home.join(name);
        std::fs::create_dir_all(&data).unwrap();
        let data_text = data.display().to_string();
        let recovered =
            told(&trunkline(&["recover", "--from", &place, "--no-later-invoices", "--data", &data_text]));
        assert_eq!(recovered.0, Some(0), "{recovered:?}");
        let restored = Cluster::start(&data, &[]);
        // Its logs may lack the erasure, so channels deletes the objects by itself.
        until("the deletion of her messages", || {
            hold(files(&data.join("channels/objects/threads")).is_empty(), ())
        });
        assert_gone(&restored, &values, &paths, names);
        assert!(readable(&data).contains(BEN));
        restored.stop();
    };
    restore("from-before");
    done(&cluster, &["backup"]);
    cluster.stop();
    restore("from-after");
    assert_eq!(files_with_markers(&home), [] as [PathBuf; 0]);
}
