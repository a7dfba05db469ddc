//! Agents from a spreadsheet.

use expect_test::expect;
use serde_json::json;
use trunkline_directory_api::v1 as pb;

use crate::common::GOOD;
use crate::common::portal::{add, change};
use crate::common::world::{Process, World};

const PLAIN: &str = "Staff no.,Full name,Work mail,Team,Location,Skills,Ext.,Comment\n\
    NW-1,Zoë Groß,Zoe@northwind.example,Travel 2,Köln,\"German 7, Claims\",1799,starts Monday\n\
    NW-2,Вера Ильина,,,Москва,german: 3,,\n\
    ,Anna,,travel 2,,,1001,\n";

async fn configured(world: &World) -> Process {
    let process = world.start().await;
    process.apply(GOOD, 0).await.unwrap();
    process
        .apply_edits(vec![add("team tem_travel", &json!({"id": "tem_travel", "name": "Travel 2"}))], &[])
        .await;
    process
}

async fn read(
    process: &Process,
    content: &[u8],
    corrections: Vec<pb::SheetCell>,
) -> pb::PlanAgentImportResponse {
    let request =
        pb::PlanAgentImportRequest { content: content.to_vec().into(), corrections, ..Default::default() };
    process.portal().plan_agent_import(request).await.unwrap().into_inner()
}

#[tokio::test]
async fn a_table_is_read_alike_however_it_was_saved_and_a_second_import_changes_nothing() {
    let world = World::new();
    let process = configured(&world).await;
    let edits = read(&process, PLAIN.as_bytes(), Vec::new()).await.edits;
    expect![[r#"
        Changed opr_northwind {"sites":[{"id":"sit_koln","name":"Köln"},{"id":"sit_moskva","name":"Москва"}]}
        Added agt_zoe-gross {"id":"agt_zoe-gross","name":"Zoë Groß","sip_user":"1799","site":"sit_koln","skills":["skl_german 7","skl_claims"],"staff_number":"NW-1","team":"tem_travel"}
        Added zoe@northwind.example {"agent":"agt_zoe-gross","login":"zoe@northwind.example","name":"Zoë Groß","role":"agent"}
        Added agt_vera-ilina {"id":"agt_vera-ilina","name":"Вера Ильина","sip_user":"1002","site":"sit_moskva","skills":["skl_german 3"],"staff_number":"NW-2"}
        Changed agt_anna {"team":"tem_travel"}
    "#]].assert_eq(
        &edits.iter().map(|it| format!("{:?} {} {}\n", it.change(), it.key, it.json)).collect::<String>(),
    );

    let semicolons = PLAIN.replace(',', ";").replace("\"German 7; Claims\"", "German (7), Claims");
    let windows = format!("\u{feff}January starters;;\r\n\r\n{};;;\r\n", semicolons.replace('\n', "\r\n"));
    let tabs = format!("\u{feff}{}", semicolons.replace(';', "\t"));
    let utf16: Vec<u8> = tabs.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let mut workbook = rust_xlsxwriter::Workbook::new();
    workbook.add_worksheet().write(0, 0, "Read me first").unwrap();
    let sheet = workbook.add_worksheet();
    for (row, line) in (2..).zip(semicolons.lines()) {
        for (column, cell) in (1..).zip(line.split(';')) {
            match cell.parse::<f64>() {
                Ok(number) => sheet.write(row, column, number).unwrap(),
                Err(_) => sheet.write(row, column, cell).unwrap(),
            };
        }
    }
    for content in [windows.into_bytes(), utf16, workbook.save_to_buffer().unwrap()] {
        assert_eq!(read(&process, &content, Vec::new()).await.edits, edits);
    }

    process.apply_edits(edits, &[]).await;
    let again = read(&process, PLAIN.as_bytes(), Vec::new()).await;
    assert_eq!((again.edits, again.rows.iter().filter(|it| it.problems.is_empty()).count()), (Vec::new(), 3));
}

#[tokio::test]
async fn a_refused_row_says_why_holds_up_no_other_and_can_be_mended() {
    let world = World::new();
    let process = configured(&world).await;
    let table = "Name;E-mail;Team;Skills;Extension;Password\n\
        Ada Good;ada@northwind.example;;;2001;open sesame\n\
        Bad Mail;bad@northwind;;;;\n\
        Bad Team;;Travle 2;;;\n\
        Bad Skill;;;Claims 11, Germn 2;;\n\
        Bad Phone;;;;1001;\n\
        Twice;ada@northwind.example;;;2001;\n\
        Cut Off;;;;4.91714E+11;\n\
        ;;Travel 2;;;\n\
        Too Long;;;;2002;;more\n\
        Total: 9\n\
        Summe;;;;5400;\n";
    let plan = read(&process, table.as_bytes(), Vec::new()).await;
    let problems = plan.rows.iter().flat_map(|row| {
        row.problems.iter().map(move |it| {
            format!("{}:{} {} {} [{}]\n", row.row_number, it.column_number, it.code, it.reason, it.suggestion)
        })
    });
    expect![[r#"
        3:2 EMAIL_INVALID this is no complete e-mail address []
        4:3 TEAM_UNKNOWN there is no team Travle 2 [Travel 2]
        5:4 LEVEL_INVALID a level is from 1 to 10 []
        5:4 SKILL_UNKNOWN there is no skill Germn [Claims 11, German 2]
        6:5 TAKEN Anna has this already [1002]
        7:2 DUPLICATE row 2 has the same value []
        7:5 DUPLICATE row 2 has the same value [1003]
        8:5 DIGITS_LOST the spreadsheet has cut off digits: type them again []
        9:1 NAME_MISSING an agent needs a name of at most 200 bytes []
        10:0 ROW_TOO_LONG it has more cells than there are headings: put lists into quotation marks []
        11:0 ROW_INCOMPLETE it has nothing but a name []
        12:1 ROW_TOTAL this is a total, not an agent []
    "#]]
    .assert_eq(&problems.collect::<String>());
    assert!(!format!("{:?}", plan.rows).contains("sesame"));
    let mended = vec![pb::SheetCell { row_number: 4, column_number: 3, value: "Travel 2".to_owned() }];
    let edits = read(&process, table.as_bytes(), mended).await.edits;
    assert_eq!(
        edits.iter().map(|it| it.key.as_str()).collect::<Vec<_>>(),
        ["agt_ada-good", "ada@northwind.example", "agt_bad-team"]
    );
    process.apply_edits(edits, &[]).await;
}

#[tokio::test]
async fn a_file_that_is_no_table_or_too_long_is_refused() {
    let world = World::new();
    let process = configured(&world).await;
    let long = format!("Name\n{}", "A\n".repeat(10_001));
    for (content, reason) in [
        (&b""[..], "the file is empty"),
        (b"Name\nM\xfcller\n", "line 2 is not UTF-8: save the file as CSV UTF-8, or as XLSX"),
        (b"\x1f\x8b\x08", "this is a compressed file: unpack it"),
        (long.as_bytes(), "the table has more than 10000 rows: split it"),
    ] {
        let request = pb::PlanAgentImportRequest { content: content.to_vec().into(), ..Default::default() };
        assert_eq!(process.portal().plan_agent_import(request).await.unwrap_err().message(), reason);
    }
}

#[tokio::test]
async fn channels_are_imported_and_only_an_agent_that_takes_calls_needs_an_extension() {
    let world = World::new();
    let process = configured(&world).await;
    let table = "ФИО;Каналы\nAda;Чат (3) и эл. почта\nBo;chat/task\nAnna;calls\nCy;fax\nDi;звонки 2\nEd;chat 99999999999\nFe;chat, chat 4\n";
    let plan = read(&process, table.as_bytes(), Vec::new()).await;
    let codes: Vec<_> = plan.rows.iter().flat_map(|it| &it.problems).map(|it| it.code.as_str()).collect();
    assert_eq!(codes, ["CHANNEL_UNKNOWN", "CAPACITY_INVALID", "CAPACITY_INVALID", "CAPACITY_INVALID"]);
    let added: Vec<_> = plan.edits.iter().map(|it| (it.key.as_str(), it.json.contains("sip_user"))).collect();
    assert_eq!(added, [("agt_ada", false), ("agt_bo", false)]);
    process.apply_edits(plan.edits, &[]).await;
    assert_eq!(read(&process, table.as_bytes(), Vec::new()).await.edits, []);
    assert_eq!(crate::common::told(&process.document(0).await), "");

    let voice = change("agent agt_ada", &json!({ "channels": [{ "channel": "voice" }] }));
    let problems = process.plan_edits(vec![voice]).await.problems;
    assert!(format!("{problems:?}").contains("an agent that takes calls needs a `sip_user`"), "{problems:?}");
    let edits = read(&process, b"Name;Channels\nAda;voice, chat\n", Vec::new()).await.edits;
    expect![[r#"{"channels":[{"capacity":1,"channel":"voice","interrupted_by":[]},{"capacity":3,"channel":"chat","interrupted_by":[]}],"sip_user":"1002"}"#]].assert_eq(&edits[0].json);
    process.apply_edits(edits, &[]).await;
    let chat = json!({ "channels": [{ "channel": "chat" }], "sip_user": null });
    process.apply_edits(vec![change("agent agt_ada", &chat)], &[]).await;
}

#[tokio::test]
async fn russian_names_match_in_either_spelling_and_a_public_name_outlasts_a_file_without_it() {
    let world = World::new();
    let process = configured(&world).await;
    let team = |id: &str, name: &str| add(&format!("team {id}"), &json!({"id": id, "name": name}));
    process.apply_edits(vec![team("tem_a", "Приём"), team("tem_b", "Все"), team("tem_c", "Всё")], &[]).await;
    let table =
        "ФИО;Имя для клиентов;Группа;Площадка\nЁлкина Алёна;Алёна П.;прием;Орёл\nКим Олег;;всё;Орел\n";
    let edits = read(&process, table.as_bytes(), Vec::new()).await.edits;
    expect![[r#"
        {"sites":[{"id":"sit_orel","name":"Орёл"}]}
        {"id":"agt_elkina-alena","name":"Ёлкина Алёна","public_name":"Алёна П.","sip_user":"1002","site":"sit_orel","team":"tem_a"}
        {"id":"agt_kim-oleg","name":"Ким Олег","sip_user":"1003","site":"sit_orel","team":"tem_c"}
    "#]].assert_eq(&edits.iter().map(|it| it.json.clone() + "\n").collect::<String>());
    process.apply_edits(edits, &[]).await;

    let moved = read(&process, "ФИО;Группа\nЁлкина Алёна;Все\n".as_bytes(), Vec::new()).await.edits;
    process.apply_edits(moved, &[]).await;
    let back = read(&process, table.as_bytes(), Vec::new()).await.edits;
    assert_eq!(back.iter().map(|it| it.json.as_str()).collect::<Vec<_>>(), [r#"{"team":"tem_a"}"#]);
}
