//! From the operator's document to a printed invoice: a month that is over is issued in a running cluster and written as files.
use crate::support;

use std::path::Path;

use serde_json::{Value, json};
use support::cluster::{Cluster, told, trunkline};
use support::operator::OPERATOR_KEY;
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

const RUSSIAN: &str = "\
operator:
  id: opr_test
  name: Звонок
  time_zone: Europe/Moscow
  sellers:
    - id: sel_zvonok
      name: ООО «Звонок»
      address: { street: 'ул. Лесная, д. 5', postcode: 125047, city: г. Москва, country: RU }
      tax_number: 7700123459
      kpp: 770001001
      registration: 1267700123459
      account: { number: 40702810200000012345, bic: 044525225, bank: АО «Банк», correspondent: 30101810400000000225 }
      signatory: Орлов П. С.
      signatory_position: Генеральный директор
      accountant: Белова А. И.
      number_prefix: СЧ-
companies:
  - id: cmp_romashka
    name: АО «Ромашка»
    service_level_threshold: 20s
    invoicing:
      seller: sel_zvonok
      address: { street: 'ул. Садовая, д. 1', city: г. Санкт-Петербург, country: RU }
      tax_number: 7800123452
      kpp: 780001001
      contract: Договор № 14 от 12.01.2026
      language: ru
      vat: 22 %
    contracts:
      - { id: ctr_romashka, version: 1, effective_from: 2026-01-01, fees: [{ name: линия, price: 1000.50 RUB }] }
api_keys:
  - { name: operator, key_sha256: 0ff86987c8ca08303de41f67acd9dda633b6ac174e05534d0d365f8299ae30fc }
";

/// The name of a PDF of the gateway, the number of its attachments, and its text, as pypdf reads them.
fn pdf_text(cluster: &Cluster, path: &str) -> String {
    let script = "
import http.client, io, sys, pypdf, urllib.parse
gateway = http.client.HTTPConnection(sys.argv[1])
gateway.request('GET', sys.argv[2], headers={'Authorization': 'Bearer ' + sys.argv[3]})
answer = gateway.getresponse()
pdf = pypdf.PdfReader(io.BytesIO(answer.read()))
name = urllib.parse.unquote(answer.headers['Content-Disposition'].split(chr(39))[-1])
print(name, len(pdf.attachments), *(word for page in pdf.pages for word in page.extract_text().split()))";
    let python = std::env::var("TRUNKLINE_INVOICE_VALIDATORS").unwrap() + "/bin/python";
    let args = ["-Xutf8", "-c", script, &cluster.http().to_string(), path, OPERATOR_KEY];
    let (code, text, error) = told(&std::process::Command::new(python).args(args).output().unwrap());
    assert_eq!(code, Some(0), "{error}");
    text
}

#[test]
#[ignore = "needs the invoice validators"]
fn a_russian_invoice_has_its_details_and_an_act_that_never_changes() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    cluster.apply_text(dir.path(), RUSSIAN);
    let month = json!({"month": "2026-01"});
    let issued = until("an invoice", || cluster.post("/v1/billing/cmp_romashka/invoices", &month));
    let file = |id: &Value, format: &str| {
        format!(
            "/v1/companies/cmp_romashka/invoices/{}/file?format=INVOICE_FORMAT_{format}",
            id.as_str().unwrap()
        )
    };
    cluster.apply_text(dir.path(), &RUSSIAN.replace("Ромашка", "Лютик"));
    until("the new name", || {
        let preview = cluster.get("/v1/companies/cmp_romashka/invoices/preview")?;
        support::hold(preview.to_string().contains("Лютик"), preview)
    });
    let shared = "ООО «Звонок», ИНН 7700123459, КПП 770001001, ОГРН 1267700123459|АО «Ромашка», ИНН 7800123452, КПП 780001001|\
        Основание: Договор № 14 от 12.01.2026|1 – 31 января 2026 г.|НДС 22 %: 220,11|Генеральный директор|Орлов П. С.|\
        Одна тысяча двести двадцать рублей 61 копейка";
    for (format, start, own) in [
        (
            "PDF",
            "СЧ-000001.pdf 1 АО «Банк»",
            "044525225 30101810400000000225|40702810200000012345|Белова А. И.",
        ),
        ("ACT&language=en", "Акт-СЧ-000001.pdf 0 Акт оказанных услуг № СЧ-000001", "ЗАКАЗЧИК"),
    ] {
        let text = pdf_text(&cluster, &file(&issued["invoice"]["invoiceId"], format));
        let rest = text.strip_prefix(start).expect(&text);
        assert!(!rest.contains(|it: char| it.is_ascii_alphabetic()), "{text}");
        for expected in shared.split('|').chain(own.split('|')) {
            assert!(rest.contains(expected), "`{expected}` is not in {text}");
        }
    }
    let xml = String::from_utf8(done(&cluster, &["invoice", "cmp_romashka", "СЧ-000001", "--ubl"])).unwrap();
    assert!(
        xml.contains("Договор № 14") && xml.contains(">7700123459") && !xml.contains("7800123452"),
        "{xml}"
    );

    done(&cluster, &["invoice", "cancel", "cmp_romashka", "СЧ-000001", "--reason", "Ошибка"]);
    let listed = cluster.get("/v1/companies/cmp_romashka/invoices").unwrap();
    for id in [&listed["invoices"][0]["invoiceId"], &json!("preview")] {
        assert!(cluster.get(&file(id, "ACT")).unwrap_err().contains("only an issued invoice"));
    }
    cluster.stop_and_verify();
}
