//! Call lists through a whole process: import, the client's rows back, and the price of their attempts.

use std::path::Path;

use serde_json::json;
use tempfile::TempDir;
use trunkline_media::sip::message::Method;

use super::outbound::Side;
use crate::support::cluster::{Cluster, ask, int, list, text, told, trunkline, verify};
use crate::support::operator::{ALPHA, ALPHA_KEY, BETA_KEY, DOCUMENT};
use crate::support::{hold, until};

const CAMPAIGN: &str = "/v1/companies/cmp_alpha/campaigns/cpg_alpha";
const POOLED: &str = "+493023125777";
/// A title, and four rows: two people, one of them again, and a number that a spreadsheet has rounded.
const RUSSIAN: &str = "Клиенты\r\nИмя;Телефон\r\nАнна;8 (912) 345-67-89\r\nАННА;9123456789\r\nБорис;7,91235E+10\r\n\
                       =Вера;89123456780, 89123456781\r\n";

/// Alpha pays for attempts.
fn document(trunk: &str, campaigns: &str) -> String {
    let operator = format!(
        "operator:\n  trunks: [{{ id: trk_carrier, address: '{trunk}' }}]\n  rule_sets: [{{ id: rul_any }}]\n"
    );
    let campaigns = format!("    campaigns: {campaigns}\n    flows:\n");
    let prices = "    contracts:\n      - { id: ctr_calls, version: 1, prices: [{ name: attempts, measure: attempts, price: 0.04 EUR each }] }\n";
    let document = std::fs::read_to_string(DOCUMENT).unwrap().replace("operator:\n", &operator);
    let (before, rest) = document.split_once("    contracts:\n").unwrap();
    let after = &rest[rest.find("  - id: cmp_beta").unwrap()..];
    [before.replacen("    flows:\n", &campaigns, 1).as_str(), prices, after].concat()
}

/// Alpha has a paused agentless campaign.
fn cluster(dir: &Path, trunk: &str) -> Cluster {
    let campaigns = format!(
        "[{{ id: cpg_alpha, queue: que_alpha, purpose: notice, mode: agentless, flow: flw_alpha, lines: 1, \
         caller_id: '{ALPHA}', caller_id_pool: [{{ number: '{POOLED}', prefixes: ['+491713920002'] }}] }}]"
    );
    let cluster = Cluster::start(&dir.join("data"), &[]);
    cluster.apply_text(dir, &document(trunk, &campaigns));
    until("the campaign at the dialler", || cluster.get(&format!("{CAMPAIGN}/lists")));
    cluster
}

/// The exit code of `trunkline leads`, and its output or its complaint.
fn leads(cluster: &Cluster, action: &str, args: &[&str]) -> (i32, String) {
    let data = cluster.data();
    let (code, stdout, stderr) =
        told(&trunkline(&[&["leads", action, "cmp_alpha", "cpg_alpha", "--data", &data], args].concat()));
    (code.unwrap(), if code == Some(0) { stdout } else { stderr })
}

fn import(cluster: &Cluster, dir: &Path, content: &[u8], args: &[&str]) -> (i32, String) {
    let path = dir.join("clients.csv");
    std::fs::write(&path, content).unwrap();
    leads(cluster, "import", &[&[path.to_str().unwrap()], args].concat())
}

fn results(cluster: &Cluster, dir: &Path, list_id: &str) -> String {
    let path = dir.join("results.csv");
    assert_eq!(leads(cluster, "results", &[list_id, "--out", path.to_str().unwrap()]), (0, String::new()));
    std::fs::read_to_string(path).unwrap()
}

#[test]
fn every_row_is_taken_merged_or_refused_and_the_same_file_changes_nothing_after_a_restart() {
    let dir = TempDir::new().unwrap();
    let (dir, cluster) = (dir.path(), cluster(dir.path(), "127.0.0.1:9"));
    let windows_1251: Vec<u8> = RUSSIAN
        .chars()
        .map(|it| u8::try_from(it).unwrap_or_else(|_| (u32::from(it) - 0x350) as u8))
        .collect();
    let too_long = "\n".repeat(2_000_200);
    for (content, args, complaint) in [
        (windows_1251.as_slice(), &[][..], "line 1 is not UTF-8"),
        (RUSSIAN.as_bytes(), &["--column", "number=Tel"], "there is no column `Tel`"),
        (RUSSIAN.as_bytes(), &["--country", "Russia"], "is no country"),
        (b"name\nAnna\n", &[], "no column has the role `number`"),
        (b"", &[], "the file is empty"),
        (too_long.as_bytes(), &[], "at most 2000000 lines"),
    ] {
        let (code, said) = import(&cluster, dir, content, args);
        assert!(code == 64 && said.contains(complaint), "{said}");
    }
    let (_, preview) = import(&cluster, dir, RUSSIAN.as_bytes(), &["--country", "ru", "--preview"]);
    // A Russian mobile can be in any of eleven zones.
    assert!(
        preview.contains("line 6, taken: +79123456780 +79123456781 The number gives no time zone"),
        "{preview}"
    );
    assert_eq!(list(&cluster.get(&format!("{CAMPAIGN}/lists")).unwrap(), "lists").len(), 0);

    let (_, said) = import(&cluster, dir, &windows_1251, &["--country", "RU", "--encoding", "windows-1251"]);
    assert!(
        said.contains(": 4 rows = 2 taken + 1 merged + 1 refused\nline 5, refused: A spreadsheet"),
        "{said}"
    );
    let list_id = said.split(':').next().unwrap();
    let rows = results(&cluster, dir, list_id);
    let starts = [
        "Имя,Телефон,list_line,",
        "Анна,8 (912) 345-67-89,3,taken,",
        "АННА,9123456789,4,merged,",
        "Борис,\"7,91235E+10\",5,refused,",
        "'=Вера,",
    ];
    assert!(
        rows.lines().count() == 5 && rows.lines().zip(starts).all(|(row, start)| row.starts_with(start)),
        "{rows}"
    );

    let too_large = json!({ "byteCount": "500000001", "content": "AA==" });
    let status = |key, method, path: &str, body| ask(cluster.http(), method, path, key, body).unwrap().0;
    assert_eq!(status(ALPHA_KEY, "POST", &format!("{CAMPAIGN}/uploads"), Some(&too_large)), 400);
    let page = format!("{CAMPAIGN}/lists/{list_id}/rows");
    assert_eq!(status(ALPHA_KEY, "GET", &page, None), 200);
    assert_eq!(status(BETA_KEY, "GET", &page.replace("cmp_alpha", "cmp_beta"), None), 404);

    // The command went straight to the dialler.
    until("the import in the audit log", || {
        let (_, entries, _) = told(&trunkline(&["audit", "--json", "--data", &cluster.data()]));
        hold(entries.matches("list_imported").count() == 1, &entries)
    });

    let data = cluster.data.clone();
    cluster.kill();
    let cluster = Cluster::start(&data, &[]);
    until("the campaign at the dialler", || cluster.get(&format!("{CAMPAIGN}/lists")));
    let with_mark = format!("\u{feff}{}", RUSSIAN.replace(';', "\t").replace('\r', ""));
    let (_, again) = import(&cluster, dir, with_mark.as_bytes(), &["--country", "RU"]);
    assert!(again.starts_with(&format!("{list_id} was imported before")), "{again}");
    assert_eq!(results(&cluster, dir, list_id), rows);
    assert_eq!(std::fs::read_dir(data.join("dialler/scratch")).unwrap().count(), 0);
    let cluster = cluster.restart_from_copy("dialler", "leads-0.v8.redb");
    assert_eq!(results(&cluster, dir, list_id), rows);
    cluster.stop();
    verify(&data);
}

#[test]
fn a_removed_campaign_keeps_its_results_and_takes_no_list() {
    let dir = TempDir::new().unwrap();
    let (dir, cluster) = (dir.path(), cluster(dir.path(), "127.0.0.1:9"));
    let (_, said) = import(&cluster, dir, b"Phone\n030 23125101\n", &[]);
    let list_id = said.split(':').next().unwrap();
    let evidence = || (results(&cluster, dir, list_id), cluster.get(&format!("{CAMPAIGN}/funnel")).unwrap());
    let before = evidence();
    cluster.apply_text(dir, &document("127.0.0.1:9", "[]"));
    until("the end of the campaign", || {
        hold(cluster.get(&format!("{CAMPAIGN}/supply")).is_err_and(|it| it.contains(": 404 ")), "no 404")
    });
    assert_eq!(evidence(), before);
    assert_eq!(import(&cluster, dir, b"Phone\n030 23125102\n", &[]).0, 64);
    cluster.stop();
}

#[test]
fn a_second_list_updates_its_own_people_and_its_preview_says_what_the_import_does() {
    let dir = TempDir::new().unwrap();
    let (dir, cluster) = (dir.path(), cluster(dir.path(), "127.0.0.1:9"));
    let post = |path: &str, body| cluster.post(&format!("/v1/companies/cmp_alpha/{path}"), &body).unwrap();
    let barred = post("do-not-call", json!({ "numbers": ["+49 (0)30 23125105", "+1 212 555 010"] }));
    assert_eq!(barred["doubtfulNumbers"], json!(["+1 212 555 010"]));
    let doubled = json!({ "number": "+49 49 30 23125101", "proof": "letter" });
    let answer = ask(cluster.http(), "POST", "/v1/companies/cmp_alpha/consents", ALPHA_KEY, Some(&doubled));
    assert_eq!(answer.unwrap().0, 400);
    import(&cluster, dir, b"ID,Name,Phone,Debt\n1,Ute Beck,030 23125101,100\n2,Tom,030 23125102,5\n", &[]);
    let second = b"ID;Name;Tel. privat;Debt;DNC\n1;Beck, Ute;030 23125103;40;\n2;Eva;030 23125104;4000;\n\
                   3;Olaf;030 23125105;1;\n4;Ina;030 23125106;1;yes\n";
    let (_, preview) = import(&cluster, dir, second, &["--preview"]);
    let (_, said) = import(&cluster, dir, second, &[]);
    for line in [
        "4 rows = 2 taken + 1 merged + 1 refused\n",
        "1 merged, first in line 2: The row's values replace",
        "1 refused, first in line 3: A lead has this key",
        "1 taken, first in line 5: The row's numbers go on",
    ] {
        assert!(preview.contains(line) && said.contains(line), "{line}\n{preview}\n{said}");
    }
    assert!(import(&cluster, dir, second, &["--preview"]).1.ends_with("an import changes nothing\n"));
    assert!(preview.ends_with("2 of the leads would not be called: suppressed\n"), "{preview}");
    let rows = results(&cluster, dir, said.split(':').next().unwrap());
    assert_eq!(rows.matches(",closed,suppressed,").count(), 2, "{rows}");
    for (key, debt) in [("1", "40"), ("2", "5")] {
        let cell = &post("leads/explain", json!({ "key": key }))["leads"][0]["lead"]["cells"][3];
        assert_eq!(cell, &json!({ "column": "Debt", "text": debt }));
    }

    let eva = json!({ "address": "+49 (0)30 23125104" });
    assert!(
        text(&post("personal-data:export", eva.clone()), "leads_json").contains("Eva"),
        "her refused row"
    );
    assert_eq!(int(&post("personal-data:erase", eva)["erasure"], "lead_count"), 1);
    until("the erasure of the refused row", || {
        let rows = results(&cluster, dir, said.split(':').next().unwrap());
        hold(!rows.contains("Eva") && rows.contains("Olaf"), rows)
    });
    cluster.stop_and_verify();
}

#[tokio::test]
async fn the_funnel_and_the_charges_follow_the_attempts_and_our_failure_is_free() {
    let (dir, carrier) = (TempDir::new().unwrap(), &mut Side::new("carrier").await);
    let cluster = cluster(dir.path(), &carrier.ua.address.to_string());
    carrier.ua.peer = cluster.sip();
    cluster.post("/v1/companies/cmp_alpha/do-not-call", &json!({ "numbers": ["+491713920004"] })).unwrap();
    let file = b"phone\n0171 3920001\n0171 3920002\n0171 3920003\n0171 3920004\nnone\n";
    let (_, said) = import(&cluster, dir.path(), file, &[]);
    cluster.post(&format!("{CAMPAIGN}/switch"), &json!({ "running": true })).unwrap();
    for status in [486, 404, 488] {
        let called = carrier.ua.request(Method::Invite).await;
        assert_eq!(called.value("from").unwrap().contains(POOLED), status == 404);
        carrier.ua.respond(&called, status, false).await;
        carrier.ua.request(Method::Ack).await;
    }
    until("the attempts", || {
        let report = cluster.get(&format!("{CAMPAIGN}/compliance"))?;
        hold(int(&report["total"], "attempt_count") == 3, &report)
    });
    let funnel = cluster.get(&format!("{CAMPAIGN}/funnel")).unwrap();
    let steps: Vec<_> =
        list(&funnel, "steps").iter().map(|it| (text(it, "name"), int(it, "count"))).collect();
    assert_eq!(steps, [("leads", 4), ("callable", 3), ("dialled", 2), ("reached", 0)]);
    until("the charge of two attempts", || {
        let charged = cluster.get("/v1/companies/cmp_alpha/queue-charges")?;
        hold(list(&charged, "charges").iter().map(|it| int(it, "amount_micros")).eq([80_000]), &charged)
    });
    let rows = results(&cluster, dir.path(), said.split(':').next().unwrap());
    for state in
        [",waiting,,1,", ",closed,wrong_number,1,", ",waiting,,0,", ",closed,suppressed,0,,,,,,client"]
    {
        assert_eq!(rows.matches(state).count(), 1, "{state} in {rows}");
    }
    let rest = trunkline_rig::http::Rest::new(&cluster.http().to_string(), ALPHA_KEY);
    let (_, attempts) = rest.ask("GET", &format!("{CAMPAIGN}/attempts"), None).await.unwrap();
    assert!(
        attempts.lines().count() == 4 && attempts.contains(",+491713920001,agentless,new_lead,1,busy,486,"),
        "{attempts}"
    );
    assert!(
        attempts.lines().map(|it| it.rsplit(',').nth(2).unwrap()).eq(["caller_id", ALPHA, POOLED, ALPHA]),
        "{attempts}"
    );
    cluster.stop_and_verify();
}
