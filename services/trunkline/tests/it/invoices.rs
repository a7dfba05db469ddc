//! From the operator's document to a printed invoice: a month that is over is issued in a running cluster and written as files.
use crate::support;

use std::path::Path;

use serde_json::Value;
use support::cluster::{Cluster, told, trunkline};
use support::until;
use tempfile::TempDir;

/// A client whose months cost a fee, with or without calls.
const DOCUMENT: &str = "\
operator:
  id: opr_test
  name: Test Operator
  time_zone: Europe/Berlin
  sellers:
    - id: sel_north
      name: Northwind Kundendienst GmbH
      address: { street: Hafenstraße 12, postcode: 20457, city: Hamburg, country: DE }
      vat_id: DE123456788
      account: { number: DE89 3704 0044 0532 0130 00 }
      number_prefix: NW-
companies:
  - id: cmp_aurora
    name: Aurora Travel
    service_level_threshold: 20s
    invoicing:
      seller: sel_north
      name: Aurora Travel AG
      address: { street: Lindenallee 4, postcode: 50667, city: Köln, country: DE }
      language: de
      vat: 19 %
    contracts:
      - id: ctr_aurora
        version: 1
        effective_from: 2026-01-01
        fees: [{ name: platform, price: 100.00 EUR }]
";

/// What a command prints; it must succeed.
#[track_caller]
fn done(cluster: &Cluster, args: &[&str]) -> Vec<u8> {
    let data = cluster.data();
    let args: Vec<&str> = args.iter().copied().chain(["--data", &data]).collect();
    let output = trunkline(&args);
    assert_eq!(output.status.code(), Some(0), "{args:?}: {:?}", told(&output));
    output.stdout
}

fn only_file(folder: &Path) -> (String, Vec<u8>) {
    let [file] = <[_; 1]>::try_from(std::fs::read_dir(folder).unwrap().collect::<Vec<_>>()).unwrap();
    let path = file.unwrap().path();
    (path.file_name().unwrap().to_str().unwrap().to_owned(), std::fs::read(path).unwrap())
}

#[test]
fn a_month_is_issued_and_written_as_pdf_and_xml() {
    let dir = TempDir::new().unwrap();
    let document = dir.path().join("operator.yaml");
    std::fs::write(&document, DOCUMENT).unwrap();
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    done(&cluster, &["apply", "-f", document.to_str().unwrap()]);
    let today = support::today("Europe/Berlin");
    let month = today.first_of_month().yesterday().unwrap().strftime("%Y-%m").to_string();

    let (data, issue) = (cluster.data(), ["invoice", "issue", "cmp_aurora", month.as_str(), "--data"]);
    let said = until("an invoice", || match told(&trunkline(&[&issue[..], &[data.as_str()]].concat())) {
        (Some(0), said, _) => Ok(said),
        (_, _, reason) => Err(reason),
    });
    assert!(said.contains("NW-000001") && said.contains("119.00 EUR"), "{said}");

    let json = ["invoice", "cmp_aurora", &month, "--json"];
    let invoice: Value = serde_json::from_slice(&done(&cluster, &json)).unwrap();
    let says = ["number", "state", "tax_micros"].map(|name| invoice[name].to_string());
    assert_eq!(says, ["\"NW-000001\"", "\"issued\"", "19000000"]);

    let folder = dir.path().join("files");
    for (form, name, begins) in [
        ("--pdf", "NW-000001.pdf", "%PDF-1.7"),
        ("--ubl", "NW-000001.xml", "<?xml"),
        ("--csv", "NW-000001.csv", "document,"),
    ] {
        std::fs::create_dir(&folder).unwrap();
        done(&cluster, &["invoice", "cmp_aurora", &month, form, "--out", folder.to_str().unwrap()]);
        let (found, first) = only_file(&folder);
        assert!(found == name && first.starts_with(begins.as_bytes()), "{found}");
        // Fetched by its number, it is byte-identical.
        assert!(done(&cluster, &["invoice", "cmp_aurora", "NW-000001", form]) == first, "{name} differs");
        std::fs::remove_dir_all(&folder).unwrap();
    }
    // The running month can be looked at, and is no invoice.
    assert!(done(&cluster, &["invoice", "cmp_aurora", "--pdf"]).starts_with(b"%PDF-1.7"));
    let refused = trunkline(&["invoice", "cmp_aurora", "--ubl", "--data", &cluster.data()]);
    let (code, _, reason) = told(&refused);
    assert!(code == Some(64) && reason.contains("it is not issued"), "{code:?} {reason}");

    done(&cluster, &["invoice", "cancel", "cmp_aurora", &month, "--reason", "Wrong address"]);
    let listed = String::from_utf8(done(&cluster, &["invoice", "list", "cmp_aurora"])).unwrap();
    assert!(listed.contains("NW-000002") && listed.contains("cancelled"), "{listed}");

    // The commands went straight to billing, and are in the audit log all the same.
    let entries = until("both commands in the audit log", || {
        let lines = done(&cluster, &["audit", "--json", "--company", "cmp_aurora"]);
        let entries: Vec<Value> =
            serde_json::Deserializer::from_slice(&lines).into_iter().map(Result::unwrap).collect();
        <[Value; 2]>::try_from(entries).map_err(|entries| format!("{entries:?}"))
    });
    let amounts = format!("for {month}: 100.00 EUR net, 119.00 EUR with VAT");
    let expected = [
        ("invoice_issued", format!("NW-000001 {amounts}")),
        ("invoice_cancelled", format!("credit note NW-000002 {amounts}; reason: Wrong address")),
    ];
    for (entry, (action, detail)) in entries.iter().zip(expected) {
        assert_eq!([&entry["action"], &entry["actor_kind"], &entry["detail"]], [action, "command", &detail]);
        assert_ne!(entry["actor"], "");
    }
    cluster.stop();
}
