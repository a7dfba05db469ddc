//! People and API keys that administrators change in the portal, and what documents make of them.

use http::header::AUTHORIZATION;
use http::{HeaderMap, HeaderValue};
use tonic::Code;
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::access_service_client::AccessServiceClient;
use trunkline_model::facts::DirectoryFact;
use trunkline_model::vocabulary::{Cell, Millis, Timestamp};
use trunkline_runtime::grpc;
use trunkline_runtime_host::credentials::Credentials;
use trunkline_runtime_host::session_token::PassKind;
use trunkline_runtime_log::ReadFrom;
use trunkline_runtime_log::facts::FactReader;

use crate::common::GOOD;
use crate::common::world::{NOW, PATIENCE, Process, World, told};

const HASH: &str =
    "$argon2id$v=19$m=19456,t=2,p=1$dHJ1bmtsaW5lLXNhbHQ$xA2ZXx3+lgT5GuVjxq7Z0BIc+tUu9Nallwn2hIH2ul0";
const PEOPLE: &str = "people:
  - { login: ada@northwind.example, name: Ada, role: administrator }
  - { login: bo@northwind.example, name: Bo, role: supervisor }
";

fn ines() -> pb::AddPersonRequest {
    pb::AddPersonRequest {
        login: " Ines@Aurora.example".to_owned(),
        name: "Ines".to_owned(),
        role: pb::Role::Manager.into(),
        companies: vec!["cmp_aurora".to_owned()],
        author: "ada@northwind.example".to_owned(),
        ..Default::default()
    }
}

async fn keys(process: &Process) -> Credentials {
    let mut keys = Credentials::default();
    let mut reader =
        FactReader::<DirectoryFact>::open(&process.platform.log, Cell(0), ReadFrom::Start).await.unwrap();
    reader.fold_to_end(|it| it.outcome.facts.iter().for_each(|it| keys.take_recorded(it))).await.unwrap();
    keys
}

fn opens(keys: &Credentials, secret: &str, at: Timestamp) -> bool {
    let shown = HeaderValue::try_from(format!("Bearer {secret}")).unwrap();
    keys.caller(&HeaderMap::from_iter([(AUTHORIZATION, shown)]), at).is_some()
}

#[tokio::test]
async fn a_person_of_the_portal_gets_a_password_by_a_link_that_counts_once() {
    let world = World::new();
    let process = world.start().await;
    process.apply(&format!("{GOOD}{PEOPLE}"), 0).await.unwrap();
    let mut access =
        AccessServiceClient::new(grpc::channel_with_deadline(&process.address, grpc::REQUEST_TIME_MAX));
    let person = access.add_person(ines()).await.unwrap().into_inner().person.unwrap();
    assert_eq!((person.login.as_str(), person.protected, person.kept), ("ines@aurora.example", false, true));
    let status = access.add_person(ines()).await.unwrap_err();
    assert_eq!((status.code(), grpc::reason_of(&status)), (Code::AlreadyExists, Some("PERSON_EXISTS")));
    let nowhere =
        pb::AddPersonRequest { login: "eve".to_owned(), companies: vec!["cmp_none".to_owned()], ..ines() };
    let status = access.add_person(nowhere).await.unwrap_err();
    assert_eq!((status.code(), grpc::reason_of(&status)), (Code::InvalidArgument, Some("PROBLEMS")));
    assert!(status.message().contains("cmp_none"), "{}", status.message());

    let invite = pb::InvitePersonRequest { login: "INES@aurora.example".to_owned(), valid_ms: 0 };
    let one = access.invite_person(invite.clone()).await.unwrap().into_inner();
    let two = access.invite_person(invite).await.unwrap().into_inner();
    assert_eq!(one.expires_at_ms, NOW.0 + 3 * 86_400_000);
    let choose = |path: &str, hash: &str| pb::SetPasswordRequest {
        link: path.strip_prefix("/welcome#").unwrap().to_owned(),
        password_hash: hash.to_owned(),
    };
    let chosen = access.set_password(choose(&one.path, HASH)).await.unwrap().into_inner();
    assert_eq!(chosen.login, "ines@aurora.example");
    for used in [&one, &two] {
        let status = access.set_password(choose(&used.path, HASH)).await.unwrap_err();
        assert_eq!(grpc::reason_of(&status), Some("LINK_VOID"), "the password it was signed for is replaced");
    }
    let people = access.list_people(pb::ListPeopleRequest::default()).await.unwrap().into_inner().people;
    let protected: Vec<(&str, bool)> = people.iter().map(|it| (it.login.as_str(), it.protected)).collect();
    let expected =
        [("ada@northwind.example", false), ("bo@northwind.example", false), ("ines@aurora.example", true)];
    assert_eq!(protected, expected);
    process.stop().await;
}

#[tokio::test]
async fn a_document_leaves_alone_what_the_portal_changed_and_the_last_administrator_stays() {
    let world = World::new();
    let process = world.start().await;
    let document = format!("{GOOD}{PEOPLE}");
    process.apply(&document, 0).await.unwrap();
    let mut access =
        AccessServiceClient::new(grpc::channel_with_deadline(&process.address, grpc::REQUEST_TIME_MAX));
    access.add_person(ines()).await.unwrap();
    let bo = pb::ChangePersonRequest {
        login: "bo@northwind.example".to_owned(),
        name: "Bo Lind".to_owned(),
        role: pb::Role::Supervisor.into(),
        author: "ada@northwind.example".to_owned(),
        ..Default::default()
    };
    access.change_person(bo).await.unwrap();
    let invite = pb::InvitePersonRequest { login: "ada@northwind.example".to_owned(), valid_ms: 60_000 };
    let link = access.invite_person(invite).await.unwrap().into_inner().path.replace("/welcome#", "");
    access.set_password(pb::SetPasswordRequest { link, password_hash: HASH.to_owned() }).await.unwrap();

    // The document would remove Ines, rename Bo back and remove Ada's password.
    let plan = process.plan(&document).await;
    assert_eq!(told(&plan.changes), Vec::<String>::new());
    let renamed = document.replace("name: Ada", "name: Ada Berg");
    let plan = process.plan(&renamed).await;
    assert_eq!(told(&plan.changes), ["Changed person ada@northwind.example name Ada → Ada Berg"]);
    process.apply(&renamed, plan.base_revision).await.unwrap();
    let (directory, _) = process.folded().await;
    let ada = directory.person("ada@northwind.example", NOW).unwrap();
    assert_eq!((ada.name.as_str(), ada.password_hash.as_str()), ("Ada Berg", HASH));

    let remove = |login: &str| pb::RemovePersonRequest { login: login.to_owned(), author: "ada".to_owned() };
    let status = access.remove_person(remove("ada@northwind.example")).await.unwrap_err();
    assert_eq!(grpc::reason_of(&status), Some("LAST_ADMINISTRATOR"));
    access.remove_person(remove("bo@northwind.example")).await.unwrap();
    let plan = process.plan(&renamed).await;
    assert_eq!(told(&plan.changes), Vec::<String>::new());
    let notice =
        plan.notices.iter().find(|it| it.reason.starts_with("bo@northwind.example was removed")).unwrap();
    assert!(
        renamed.lines().nth(notice.line_number as usize - 1).unwrap().contains("login: bo@"),
        "{notice:?}"
    );
    process.stop().await;
}

#[tokio::test]
async fn sessions_end_when_an_administrator_says_so() {
    let world = World::new();
    let process = world.start().await;
    process.apply(&format!("{GOOD}{PEOPLE}"), 0).await.unwrap();
    let mut access =
        AccessServiceClient::new(grpc::channel_with_deadline(&process.address, grpc::REQUEST_TIME_MAX));
    let invite = pb::InvitePersonRequest { login: "ada@northwind.example".to_owned(), valid_ms: 60_000 };
    let link = access.invite_person(invite).await.unwrap().into_inner().path.replace("/welcome#", "");
    assert!(keys(&process).await.person(PassKind::Password, &link, NOW).is_some());
    world.hand.advance(Millis(1));
    let login = "ada@northwind.example".to_owned();
    access.sign_person_out(pb::SignPersonOutRequest { login }).await.unwrap();
    assert!(keys(&process).await.person(PassKind::Password, &link, NOW + Millis(1)).is_none());
    let status =
        access.sign_person_out(pb::SignPersonOutRequest { login: "eve".to_owned() }).await.unwrap_err();
    assert_eq!(status.code(), Code::NotFound);
    process.stop().await;
}

#[tokio::test]
async fn a_key_is_made_once_rotated_with_an_overlap_and_revoked() {
    let world = World::new();
    let process = world.start().await;
    process.apply(GOOD, 0).await.unwrap();
    let mut access =
        AccessServiceClient::new(grpc::channel_with_deadline(&process.address, grpc::REQUEST_TIME_MAX));
    let add = pb::AddApiKeyRequest {
        name: "reports".to_owned(),
        company_id: "cmp_aurora".to_owned(),
        expires_at_ms: NOW.0 + 100_000,
        author: "ada".to_owned(),
    };
    let first = access.add_api_key(add.clone()).await.unwrap().into_inner().secret;
    let status = access.add_api_key(add).await.unwrap_err();
    assert_eq!(grpc::reason_of(&status), Some("KEY_EXISTS"));
    let rotate =
        pb::RotateApiKeyRequest { name: "reports".to_owned(), overlap_ms: 50_000, author: "ada".to_owned() };
    let second = access.rotate_api_key(rotate).await.unwrap().into_inner();
    assert_eq!(second.key.unwrap().previous_until_ms, NOW.0 + 50_000);
    let opened = |keys: &Credentials, after: i64| {
        [&first, &second.secret].map(|it| opens(keys, it, NOW + Millis(after)))
    };
    let known = keys(&process).await;
    assert_eq!(opened(&known, 0), [true, true]);
    assert_eq!(opened(&known, 50_000), [false, true]);
    assert_eq!(opened(&known, 100_000), [false, false], "the key ends");
    let names = |keys: Vec<pb::ApiKeyView>| keys.into_iter().map(|it| it.name).collect::<Vec<_>>();
    let listed = access.list_api_keys(pb::ListApiKeysRequest::default()).await.unwrap().into_inner().keys;
    assert_eq!(names(listed), ["aurora-portal", "reports"]);
    let plan = process.plan(GOOD).await;
    assert!(plan.changes.is_empty(), "a document leaves the key alone: {:?}", plan.changes);
    for name in ["reports", "aurora-portal"] {
        let revoke = pb::RevokeApiKeyRequest { name: name.to_owned(), author: "ada".to_owned() };
        access.revoke_api_key(revoke).await.unwrap();
    }
    assert_eq!(opened(&keys(&process).await, 0), [false, false]);
    process.stop().await;

    let process = world.start().await;
    let renamed = GOOD.replace("aurora-portal", "partner");
    let plan = process.plan(&renamed).await;
    assert!(
        plan.notices.iter().any(|it| it.reason.contains("key partner was revoked")),
        "{:?}",
        plan.notices
    );
    process.apply(&renamed, plan.base_revision).await.unwrap();
    assert_eq!(keys(&process).await.directory().api_keys(NOW).count(), 0);
    process.stop().await;
}

#[tokio::test]
async fn a_standby_offers_its_own_set_up_link_when_it_takes_an_empty_directory_over() {
    let redeem = async |at: &Process, of: &Process| {
        let request = pb::SetUpClusterRequest {
            link: of.setup_link.path().split_once('#').unwrap().1.to_owned(),
            operator_name: "北风".to_owned(),
            time_zone: "UTC".to_owned(),
            name: "Ada".to_owned(),
            login: "ada".to_owned(),
            password_hash: HASH.to_owned(),
            language: String::new(),
        };
        let mut client =
            AccessServiceClient::new(grpc::channel_with_deadline(&at.address, grpc::REQUEST_TIME_MAX));
        match client.set_up_cluster(request).await {
            Ok(answer) => answer.into_inner().login,
            Err(status) => grpc::reason_of(&status).unwrap().to_owned(),
        }
    };
    let world = World::new();
    let first = world.start().await;
    let second = world.start_on(first.log.clone(), "nod_two");
    let mut offers = second.setup_link.offers();
    second.ready().await;
    assert_eq!(redeem(&second, &first).await, "NOT_OWNER");
    assert!(!offers.has_changed().unwrap());
    assert_eq!(first.shutdown.drained(PATIENCE).await, Vec::<&str>::new());
    world.hand.advance(Millis(1_000));
    tokio::time::timeout(PATIENCE, offers.changed()).await.unwrap().unwrap();
    assert_eq!(redeem(&second, &first).await, "LINK_VOID");
    assert_eq!(redeem(&second, &second).await, "ada");
    assert_eq!(redeem(&second, &second).await, "LINK_VOID");
    second.stop().await;
}
