//! Saved views.

use crate::Directory;
use crate::ViewRejection::{self, *};
use trunkline_model::facts::DirectoryFact::{CompanyDefined, DefinitionRetired, PersonDefined, QueueDefined};
use trunkline_model::facts::{DefinitionKind, Person, Role, SavedView};
use trunkline_model::kernel::replay;
use trunkline_model::samples::{company, id, person, queue, revision};
use trunkline_model::vocabulary::Timestamp;

const NOW: Timestamp = Timestamp(10);

fn directory() -> Directory {
    let of_boreal = |login, role| Person { companies: vec![id("cmp_boreal")], ..person(login, role) };
    replay(&[
        revision(1, 0),
        CompanyDefined(company("aurora")),
        CompanyDefined(company("boreal")),
        QueueDefined(queue("orders")),
        PersonDefined(person("ada", Role::Administrator)),
        PersonDefined(person("sven", Role::Supervisor)),
        PersonDefined(person("mia", Role::Manager)),
        PersonDefined(person("rita", Role::Reader)),
        PersonDefined(of_boreal("lena", Role::Supervisor)),
        PersonDefined(of_boreal("bo", Role::Manager)),
    ])
}

fn private(title: &str) -> SavedView {
    SavedView { title: title.to_owned(), page: "contacts".to_owned(), ..SavedView::default() }
}

fn shared(title: &str) -> SavedView {
    SavedView { company_id: Some(id("cmp_aurora")), shared: true, ..private(title) }
}

fn save(
    directory: &mut Directory,
    login: &str,
    replacing: bool,
    view: SavedView,
) -> Result<(), ViewRejection> {
    let fact =
        directory.save_view(NOW, login.to_owned(), id(&format!("viw_{}", view.title)), replacing, view)?;
    directory.take(&fact);
    Ok(())
}

fn titles(directory: &Directory, login: &str) -> String {
    directory.views(login, NOW).iter().map(|it| it.view.title.as_str()).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_view_is_shared_within_its_side_and_scope_and_does_not_pass_on_with_a_login() {
    let mut it = directory();
    let of_all = |title, query: &str| SavedView { shared: true, query: query.to_owned(), ..private(title) };
    for view in [private("own"), shared("staff"), of_all("all", ""), of_all("queue", "queue=que_orders")] {
        save(&mut it, "sven", false, view).unwrap();
    }
    save(&mut it, "mia", false, shared("client")).unwrap();
    let seen = ["sven", "ada", "lena", "rita", "bo", ""].map(|login| titles(&it, login));
    assert_eq!(seen, ["all own queue staff", "all queue staff", "all", "client", "", ""]);

    assert_eq!(save(&mut it, "lena", true, of_all("all", "")), Err(NotOwner));
    assert_eq!(save(&mut it, "ada", true, private("own")), Err(Unknown));
    assert_eq!(save(&mut it, "ada", true, private("staff")), Err(NotOwner));
    assert_eq!(save(&mut it, "ada", true, shared("staff")), Ok(()));
    assert_eq!(it.delete_view(NOW, "rita".to_owned(), id("viw_client")), Err(NotOwner));
    let deleted = it.delete_view(NOW, "sven".to_owned(), id("viw_staff")).unwrap();
    for fact in [deleted, revision(2, 10), PersonDefined(person("sven", Role::Evaluator))] {
        it.take(&fact);
    }
    assert_eq!(titles(&it, "sven"), "all own queue");

    for (number, login, role) in [(3, "sven", Role::Supervisor), (5, "mia", Role::Manager)] {
        let removed = DefinitionRetired { kind: DefinitionKind::Person, key: login.to_owned() };
        for fact in
            [revision(number, 10), removed, revision(number + 1, 10), PersonDefined(person(login, role))]
        {
            it.take(&fact);
        }
    }
    assert_eq!(["sven", "mia", "rita"].map(|login| titles(&it, login)), ["all queue", "", ""]);
    assert_eq!(it.delete_view(NOW, "sven".to_owned(), id("viw_all")), Err(NotOwner));
}

#[test]
fn a_view_is_checked_and_limited() {
    let mut it = directory();
    (0..30).for_each(|index| save(&mut it, "sven", false, private(&format!("v{index}"))).unwrap());
    let query = |text: &str| SavedView { query: text.to_owned(), ..private("a") };
    for (login, view, expected) in [
        ("rita", query("zone=Europe%2FBerlin&longer=15"), None),
        ("rita", private(&"я".repeat(60)), None),
        ("rita", private(&"я".repeat(61)), Some(BadTitle)),
        ("rita", private(" "), Some(BadTitle)),
        ("rita", query("longer=15&caller=4917"), Some(BadAddress)),
        ("rita", query("c%61ller=4917"), Some(BadAddress)),
        ("rita", query("client=cmp_boreal"), Some(BadAddress)),
        ("rita", query("a=b#/setup"), Some(BadAddress)),
        ("rita", query(&"a=b&".repeat(251)), Some(BadAddress)),
        ("rita", SavedView { page: "setup".to_owned(), ..private("a") }, Some(BadAddress)),
        ("rita", shared("a"), Some(ReaderShares)),
        ("mia", SavedView { company_id: None, ..shared("a") }, Some(SharedWithoutClient)),
        ("bo", shared("a"), Some(Unknown)),
        ("lena", shared("a"), Some(Unknown)),
        ("", private("a"), Some(NoPerson)),
        ("sven", private("v0 "), Some(TitleTaken)),
        ("sven", private("a"), Some(TooMany)),
    ] {
        let decided = it.save_view(NOW, login.to_owned(), id("viw_new"), false, view.clone());
        assert_eq!(decided.err(), expected, "{login} {view:?}");
    }
    (30..100).for_each(|_| save(&mut it, "sven", true, private("v0")).unwrap());
    assert_eq!(save(&mut it, "sven", true, private("v0")), Err(TooOften));
    it.save_view(Timestamp(86_400_000), "sven".to_owned(), id("viw_v0"), true, private("v0")).unwrap();
}
