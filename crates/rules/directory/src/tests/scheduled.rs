//! Revisions that are planned for later, and what comes before them.

use crate::fixture::{company, contract, flow, good, number, placed};
use crate::*;
use trunkline_model::facts::*;
use trunkline_model::kernel::Decider;
use trunkline_model::samples::{id, phone};
use trunkline_model::vocabulary::*;

const NOW: Timestamp = Timestamp(1_000_000);
const LATER: Timestamp = Timestamp(9_000_000);

/// The directory after these commands, each with its own time and its effective time.
fn after(orders: impl IntoIterator<Item = (Timestamp, ApplyRevision)>) -> Directory {
    let mut directory = Directory::default();
    for (now, order) in orders {
        let order = ApplyRevision { base_revision: directory.revision(), ..order };
        let facts = directory.decide(now, order).unwrap();
        assert!(!facts.is_empty());
        facts.iter().for_each(|fact| directory.evolve(fact));
    }
    directory
}

fn order(
    wanted: Option<DesiredState>,
    effective_at: Option<Timestamp>,
    withdraws: Option<u64>,
) -> ApplyRevision {
    let (author, source_sha256) = ("ada".to_owned(), "d".repeat(64));
    ApplyRevision { wanted, withdraws, author, effective_at, base_revision: 0, source_sha256, cell_count: 1 }
}

fn with(change: impl FnOnce(&mut DesiredState)) -> DesiredState {
    let mut wanted = good();
    change(&mut wanted);
    wanted
}

fn rings(directory: &Directory, at: Timestamp) -> i64 {
    directory.queue(&QueueId::parse("que_aurora").unwrap(), at).unwrap().offer_timeout_ms.0
}

/// The good configuration, another ring time planned, then a number blocked and a key revoked at once.
fn planned_and_blocked() -> Directory {
    let longer = with(|it| it.queues[0].wanted.offer_timeout_ms = Millis(25_000));
    let blocked = with(|it| {
        let number = Some(PhoneNumber::parse("+493055507777").unwrap());
        let entry = BlocklistEntry { number, company_id: None, reason: "threats".to_owned() };
        it.blocklist.push(placed("blocklist[1]", entry));
        it.api_keys.truncate(1);
    });
    after([
        (NOW, order(Some(good()), None, None)),
        (NOW, order(Some(longer), Some(LATER), None)),
        (NOW + Millis(1), order(Some(blocked), None, None)),
    ])
}

#[test]
fn a_planned_revision_hinders_none_before_it_and_keeps_what_they_changed() {
    let directory = planned_and_blocked();
    let number = PhoneNumber::parse("+493055507777").unwrap();
    for (at, blocked, keys, ring) in
        [(NOW, false, 2, 15_000), (NOW + Millis(1), true, 1, 15_000), (LATER, true, 1, 25_000)]
    {
        let found =
            (directory.blocked(&number, None, at), directory.api_keys(at).count(), rings(&directory, at));
        assert_eq!(found, (blocked, keys, ring), "{at}");
    }
}

#[test]
fn what_is_planned_is_listed_and_can_be_withdrawn_or_replaced() {
    let mut directory = planned_and_blocked();
    let now = NOW + Millis(2);
    let listed = |directory: &Directory| {
        let planned = directory.planned(now).into_iter();
        planned.map(|it| (it.revision, it.effective_at, it.changes[0].detail.clone())).collect::<Vec<_>>()
    };
    assert_eq!(listed(&directory), [(2, LATER, "offer_timeout 15s → 25s".to_owned())]);

    let shorter = with(|it| it.queues[0].wanted.offer_timeout_ms = Millis(10_000));
    let replaced = directory
        .decide(now, ApplyRevision { base_revision: 3, ..order(Some(shorter), None, Some(2)) })
        .unwrap();
    replaced.iter().for_each(|fact| directory.evolve(fact));
    assert_eq!((rings(&directory, now), rings(&directory, LATER)), (15_000, 10_000));
    assert_eq!(directory.planned(now)[0].revision, 4);

    let withdrawn = directory.decide(now, order(None, None, Some(4))).unwrap();
    assert_eq!(withdrawn[1], DirectoryFact::RevisionWithdrawn { effective_at: LATER });
    withdrawn.iter().for_each(|fact| directory.evolve(fact));
    assert_eq!((rings(&directory, LATER), directory.planned(now)), (15_000, Vec::new()));
    for gone in [1, 2, 4, 9] {
        let refused = directory.decide(now, order(None, None, Some(gone)));
        assert_eq!(refused, Err(Rejection::NotPlanned { revision: gone }));
    }
}

/// A scheduled revision, a later decision that takes effect before it, and what is in force once the scheduled one applies.
#[track_caller]
fn check(
    planned: fn(&mut DesiredState),
    meanwhile: fn(&mut DesiredState),
    then: impl Fn(&Directory) -> bool,
) {
    let directory = after([
        (NOW, order(Some(good()), None, None)),
        (NOW, order(Some(with(planned)), Some(LATER), None)),
        (NOW + Millis(1), order(Some(with(meanwhile)), None, None)),
    ]);
    assert!(then(&directory), "{:?}", directory.planned(NOW + Millis(1)));
}

#[test]
fn what_was_removed_meanwhile_does_not_come_back_with_a_planned_revision() {
    let aurora = company("aurora").company_id;
    // Each is changed by the planned revision, and removed after that was planned.
    check(
        |it| it.api_keys[1].wanted.company_id = None,
        |it| it.api_keys.truncate(1),
        |it| it.api_key(&"1".repeat(64), LATER).is_none(),
    );
    check(
        |it| it.blocklist[0].wanted.reason = "prank calls".to_owned(),
        |it| it.blocklist.clear(),
        |it| !it.blocked(&phone("+493055506666"), Some(&aurora), LATER),
    );
    check(
        |it| it.agents[1].wanted.name = "Bertram".to_owned(),
        |it| it.agents.truncate(1),
        |it| it.agent(&id("agt_bert"), LATER).is_none() && it.agent_by_sip_user("1002", LATER).is_none(),
    );
    check(
        |it| {
            let other = Flow { queue_id: id("que_borealis"), ..flow("borealis", "other") };
            it.flows.push(placed("companies[1].flows[1]", other));
            it.numbers[1].wanted.flow_id = id("flw_other");
        },
        |it| it.numbers.truncate(1),
        |it| it.number(&phone("+493055502001"), LATER).is_none(),
    );
}

#[test]
fn a_planned_revision_changes_what_its_document_changed_and_nothing_else() {
    let trunk = |name: &str| Trunk::new(id(&format!("trk_{name}")), "sip.example.net:5060".to_owned());
    let trunks = |directory: &Directory| -> Vec<String> {
        directory.operator(LATER).unwrap().trunks.iter().map(|it| it.trunk_id.to_string()).collect()
    };
    let operator = |trunks: Vec<Trunk>| with(|it| it.operator.wanted.trunks = trunks);
    let directory = after([
        (NOW, order(Some(operator(vec![trunk("old"), trunk("kept")])), None, None)),
        (NOW, order(Some(operator(vec![trunk("old"), trunk("kept"), trunk("new")])), Some(LATER), None)),
        (NOW + Millis(1), order(Some(operator(vec![trunk("kept")])), None, None)),
    ]);
    assert_eq!(trunks(&directory), ["trk_kept", "trk_new"]);
    // A key that was replaced because it leaked.
    check(
        |it| it.api_keys[1].wanted.company_id = None,
        |it| it.api_keys[1].wanted.key_sha256 = "2".repeat(64),
        |it| {
            let new = it.api_key(&"2".repeat(64), LATER).unwrap();
            it.api_key(&"1".repeat(64), LATER).is_none() && new.company_id.is_none()
        },
    );
    // A password that was changed, and skills of which one was taken away while another was to come.
    let skills = |it: &mut Agent, names: &[&str]| {
        it.skills = names.iter().map(|name| SkillLevel::whole(id(name))).collect();
    };
    let english = |it: &mut DesiredState| {
        let skill = Skill { skill_id: id("skl_english"), name: "English".to_owned() };
        it.skills.push(placed("skills[1]", skill));
    };
    let planned = with(|it| {
        english(it);
        skills(&mut it.agents[0].wanted, &["skl_german", "skl_english"]);
    });
    let meanwhile = with(|it| {
        skills(&mut it.agents[0].wanted, &[]);
        it.agents[0].wanted.sip_ha1_sha256 = "a".repeat(64);
    });
    let directory = after([
        (NOW, order(Some(good()), None, None)),
        (NOW, order(Some(planned), Some(LATER), None)),
        (NOW + Millis(1), order(Some(meanwhile), None, None)),
    ]);
    let anna = directory.agent(&id("agt_anna"), LATER).unwrap();
    assert_eq!((anna.skills.len(), anna.skills[0].skill_id.as_str()), (1, "skl_english"));
    assert_eq!(anna.sip_ha1_sha256, "a".repeat(64));
}

#[test]
fn a_withdrawn_revision_takes_its_removals_back() {
    let bertram = with(|it| it.agents[1].wanted.name = "Bertram".to_owned());
    let without = with(|it| it.agents.truncate(1));
    let between = Timestamp(5_000_000);
    let mut directory = after([
        (NOW, order(Some(good()), None, None)),
        (NOW, order(Some(bertram), Some(LATER), None)),
        (NOW, order(Some(without), Some(between), None)),
    ]);
    let name = |directory: &Directory| directory.agent(&id("agt_bert"), LATER).map(|it| it.name.clone());
    assert_eq!(name(&directory), None);
    let withdrawn = directory.decide(NOW, order(None, None, Some(3))).unwrap();
    withdrawn.iter().for_each(|fact| directory.evolve(fact));
    assert_eq!(name(&directory).as_deref(), Some("Bertram"));
}

#[test]
fn what_a_planned_revision_does_to_a_change_is_told_and_one_that_breaks_it_refused() {
    let planned = with(|it| {
        it.queues[0].wanted.offer_timeout_ms = Millis(25_000);
        it.queues[0].wanted.priority = 3;
        it.agents[1].wanted.name = "Bertram".to_owned();
        it.api_keys[1].wanted.name = "partner".to_owned();
        it.numbers.push(placed("companies[1].numbers[1]", number("borealis", "borealis", "+493055502002")));
    });
    let directory =
        after([(NOW, order(Some(good()), None, None)), (NOW, order(Some(planned), Some(LATER), None))]);
    let told = |wanted: DesiredState| -> Vec<String> {
        let foreseen = directory.foresee(NOW, &order(Some(wanted), None, None)).unwrap();
        foreseen.notices.iter().map(|it| format!("{}: {}", it.path, it.reason)).collect()
    };
    let later = LATER.to_string();
    for (wanted, notice) in [
        (with(|it| it.queues[0].wanted.wrap_up_ms = Millis(1_000)), None),
        (
            with(|it| it.queues[0].wanted.priority = -5),
            Some(format!(
                "companies[0].queues[0]: queue que_aurora changes again on {later}, as planned in revision 2: priority \
                 -5 → 3"
            )),
        ),
        (
            with(|it| it.agents.truncate(1)),
            Some(format!(": agent agt_bert stays removed; revision 2 was to change it on {later}")),
        ),
        (
            with(|it| it.api_keys.truncate(1)),
            Some(format!(": api_key aurora comes back on {later} as partner: withdraw revision 2")),
        ),
    ] {
        assert_eq!(told(wanted), Vec::from_iter(notice));
    }

    // The planned revision gives a number to the company that is to go.
    let without = with(|it| {
        it.companies.truncate(1);
        it.queues.truncate(1);
        it.flows.truncate(1);
        it.numbers.truncate(1);
        it.contracts.truncate(1);
    });
    let Err(Rejection::Problems(problems)) =
        directory.foresee(NOW, &order(Some(without.clone()), None, None))
    else {
        panic!("a number without its company");
    };
    assert!(problems[0].reason.contains("revision 2, planned from"), "{}", problems[0].reason);
    assert!(directory.foresee(NOW, &order(Some(without), None, Some(2))).is_ok());
}

#[test]
fn a_planned_contract_is_not_ended_by_a_document_from_before_it() {
    let dearer = with(|it| {
        let mut second = contract("aurora", "aurora", 2);
        second.contract.price.micros = 150_000;
        it.contracts.push(placed("companies[0].contracts[1]", second));
        let mut hours = contract("aurora", "hours", 1);
        hours.contract.unit = UsageUnit::WorkTime;
        it.contracts.push(placed("companies[0].contracts[2]", hours));
    });
    let directory =
        after([(NOW, order(Some(good()), None, None)), (NOW, order(Some(dearer), Some(LATER), None))]);
    let foreseen = directory.foresee(NOW + Millis(1), &order(Some(good()), None, None)).unwrap();
    assert_eq!(foreseen.changes, []);
    let price = |directory: &Directory| {
        let aurora = CompanyId::parse("cmp_aurora").unwrap();
        directory.contract_at(&aurora, LATER).iter().map(|it| it.price.micros).collect::<Vec<_>>()
    };
    assert_eq!(price(&directory), [150_000, 120_000]);
    let withdrawn = directory.decide(NOW, order(None, None, Some(2))).unwrap();
    let mut directory = directory;
    withdrawn.iter().for_each(|fact| directory.evolve(fact));
    assert_eq!(price(&directory), [120_000]);
}

#[test]
fn the_old_document_applied_again_restores_what_it_names() {
    let without = with(|it| {
        it.companies.truncate(1);
        it.queues.truncate(1);
        it.flows.truncate(1);
        it.numbers.truncate(1);
        it.contracts.truncate(1);
    });
    let again = NOW + Millis(2_000);
    let directory = after([
        (NOW, order(Some(good()), None, None)),
        (NOW + Millis(1_000), order(Some(without), None, None)),
        (again, order(Some(good()), None, None)),
    ]);
    let borealis = CompanyId::parse("cmp_borealis").unwrap();
    let priced = |at| directory.contract_at(&borealis, at).len();
    assert_eq!((priced(NOW), priced(NOW + Millis(1_000)), priced(again)), (1, 0, 1));
    assert!(directory.company(&borealis, again).is_some());
    assert_eq!(directory.foresee(again, &order(Some(good()), None, None)).unwrap().facts, []);
}

#[test]
fn removals_come_first_and_the_grave_ones_are_marked() {
    let directory = after([(NOW, order(Some(good()), None, None))]);
    let fewer = with(|it| {
        it.queues[0].wanted.priority = 1;
        it.agents.truncate(1);
        it.api_keys.clear();
        it.contracts.truncate(1);
    });
    let changes = directory.foresee(NOW, &order(Some(fewer), None, None)).unwrap().changes;
    let told: Vec<_> = changes.iter().map(|it| (it.kind, it.key.as_str(), it.grave)).collect();
    assert_eq!(
        told,
        [
            (ChangeKind::Retired, "all", true),
            (ChangeKind::Retired, "aurora", true),
            (ChangeKind::Retired, "ctr_borealis", true),
            (ChangeKind::Retired, "agt_bert", false),
            (ChangeKind::Changed, "que_aurora", false),
        ]
    );
    let one = with(|it| it.api_keys.truncate(1));
    assert!(!directory.foresee(NOW, &order(Some(one), None, None)).unwrap().changes[0].grave);
}
