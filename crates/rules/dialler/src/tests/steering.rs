//! The priority, pause, filter and order of lists, and recycling.

use trunkline_model::facts::campaigns::Comparison::{self, AtLeast, AtMost, Is, IsNot, StartsWith};
use trunkline_model::facts::campaigns::{LeadCondition, LeadSelection};

use super::lists::{import, opened};
use super::*;
use crate::{
    CheckedLead, LeadRecord, LeadResult, LeadSupply, ListChange, ListRecord, Quantity, Recycling,
    RecyclingCounts, Rejection, rank_leads,
};

const START: &str = "2027-01-12T10:00Z";
const CUSTOMERS: &str = "Name,Phone,Tariff,Debt,Ends|A,#01,Plus,90,2027-03-01|B,#02,Básic,1000,2027-02-01|C,#03,MAX,,2027-02-28|D,#04,,200,soon";
const BUSY: Call = Call::Fails(facts::AttemptOutcome::Busy);

fn sales(attempt_count_max: u32) -> Campaign {
    Campaign {
        attempt_count_max,
        closing_codes: Vec::new(),
        success_codes: vec!["sale".to_owned()],
        do_not_call_codes: vec!["objects".to_owned()],
        ..campaign(CampaignPurpose::Sales, DialMode::Progressive)
    }
}

fn world(attempt_count_max: u32, files: &[&str]) -> World {
    let mut world = World::new(START, &[], vec![sales(attempt_count_max)]);
    files.iter().for_each(|file| _ = import(&mut world, file, 100));
    world
}

fn filter(column: &str, comparison: Comparison, values: &[&str]) -> LeadSelection {
    let values = values.iter().map(ToString::to_string).collect();
    LeadSelection {
        conditions: vec![LeadCondition { column: column.to_owned(), comparison, values }],
        ..LeadSelection::default()
    }
}

fn order(column: &str, descending: bool) -> LeadSelection {
    LeadSelection { conditions: Vec::new(), order_column: column.to_owned(), descending }
}

fn quantity(cell: &str) -> Option<Quantity> {
    cell.parse::<i64>().map(|it| Quantity::Number(it * 1_000_000)).or(cell.parse().map(Quantity::Moment)).ok()
}

impl World {
    fn subject(&self) -> CampaignAt<'_> {
        CampaignAt::of(&self.dialler.directory, &aurora(), &main_id(), self.now).unwrap()
    }

    fn list(&self, nth: u32) -> ListRecord {
        self.dialler.index().list(&id(&format!("lst_{nth}"))).unwrap()
    }

    fn leads(&self, nth: u32) -> Vec<LeadRecord> {
        self.dialler.index().list_part(&self.list(nth).list_id, 0, 100).leads
    }

    fn configure(&mut self, nth: u32, change: ListChange) -> Result<(), Rejection> {
        let list = self.list(nth);
        self.decide(|it| it.configure_list(&list, change))
    }

    fn select(&mut self, selection: LeadSelection) -> Result<(), Rejection> {
        self.configure(1, ListChange { selection: Some(selection), ..ListChange::default() })
    }

    fn open_cells(&self, leads: &[LeadRecord]) -> Vec<CheckedLead> {
        let (index, selection) =
            (self.dialler.index(), self.dialler.index().settings(&id("lst_1")).selection);
        leads
            .iter()
            .filter(|it| it.state().closed.is_none())
            .map(|it| CheckedLead::new(it, &opened(&index.value_rows(it)), &selection, &quantity))
            .collect()
    }

    /// Plays the service's workers for the first list.
    fn sort(&mut self) {
        let (list, settings) = (self.list(1), self.dialler.index().settings(&id("lst_1")));
        let late = self.open_cells(&self.dialler.index().unchecked_leads(&list, 100));
        self.decide(|it| it.queue_late(&list, settings.revision, &late));
        if let Some(sorting) = self.dialler.index().sortings().pop() {
            let mut all = self.open_cells(&self.leads(1));
            rank_leads(&mut all, &settings.selection);
            assert!(self.decide(|it| it.queue_sorted(&sorting, &all, 100)));
            self.decide(|it| it.finish_sorting(&sorting));
        }
        assert_eq!(
            (self.dialler.index().sortings(), self.dialler.index().unchecked_lists()),
            (vec![], vec![])
        );
    }

    fn supply(&self) -> LeadSupply {
        self.dialler.index().lead_supply(self.subject())
    }

    /// The names of the due leads, in their order. The supply counts as many.
    #[track_caller]
    fn due(&self) -> String {
        let (index, due) = (self.dialler.index(), self.dialler.index().due_leads(self.subject(), 100));
        assert_eq!(self.supply().due_count, due.len() as u64);
        due.iter().map(|it| opened(&index.value_rows(&index.lead(it).unwrap())).name()).collect()
    }

    /// Calls the next leads one after the other. Returns their names.
    fn dial(&mut self, calls: &[Call]) -> String {
        let names = calls.iter().map(|call| {
            let permit = self.tick(1).remove(0);
            self.play(&permit, *call);
            self.tick(0);
            opened(&permit.rows).name()
        });
        names.collect()
    }

    /// Recycles the first list for two attempts. The count before it is the same.
    pub(super) fn recycle(
        &mut self,
        results: &[&str],
        rest_day_count: u32,
    ) -> Result<RecyclingCounts, Rejection> {
        let result = |it: &&str| {
            AttemptOutcome::parse(it).map_or(LeadResult::WrapUpCode(it.to_string()), LeadResult::Outcome)
        };
        let recycling =
            Recycling { results: results.iter().map(result).collect(), rest_day_count, attempt_count: 2 };
        let (list, leads, [mut before, mut done]) =
            (self.list(1), self.leads(1), <[RecyclingCounts; 2]>::default());
        leads.iter().for_each(|lead| _ = before.add(self.dialler.index(), self.subject(), &recycling, lead));
        self.decide(|it| it.recycle(&list, &leads, &recycling, &mut done))?;
        assert_eq!(before, done);
        self.take_over();
        Ok(done)
    }
}

#[test]
fn lists_go_by_priority_and_equal_ones_take_turns() {
    let mut world =
        world(3, &["Name,Phone|A,#01|B,#02|C,#03", "Name,Phone|K,#11|L,#12", "Name,Phone|X,#21|Y,#22"]);
    assert_eq!((world.due(), world.dial(&[BUSY])), ("AKXBLYC".to_owned(), "A".to_owned()));
    world.configure(3, ListChange { priority: Some(1), ..ListChange::default() }).unwrap();
    world.wait(900);
    world.take_over();
    assert_eq!(world.due(), "XYAKBLC", "a retry comes first within its priority");
    assert_eq!(world.dial(&[BUSY; 7]), "XYAKBLC");
}

#[test]
fn a_pause_stops_the_leads_and_callbacks_of_its_list_and_a_filter_no_callback() {
    let mut world = world(3, &[CUSTOMERS]);
    let permit = world.tick(1).remove(0);
    world.play(&permit, Call::Talks(""));
    world.tick(0);
    let (contact_id, lead_id) = (permit.attempt.attempt_id.contact_id(), &permit.attempt.lead_id);
    world
        .decide(|it| it.agree_callback(&id("agt_anna"), &contact_id, at("2027-01-12T10:30Z"), false))
        .unwrap();
    world.select(filter("Tariff", Is, &["Basic"])).unwrap();
    world.sort();
    for (paused, state, detail, due) in [(true, "paused", "a list is paused", ""), (false, "due", "", "AB")] {
        world.wait(3_600);
        world.configure(1, ListChange { paused: Some(paused), ..ListChange::default() }).unwrap();
        world.tick(0);
        assert_eq!(
            [world.supply().lists[0].state(), &world.status().detail, &world.due()],
            [state, detail, due]
        );
    }
    world.check(
        lead_id,
        &[("2027-01-12T10:59Z", "yes"), ("2027-01-12T11:00Z", "not now"), ("2027-01-12T12:00Z", "yes")],
    );
}

#[test]
fn a_list_waits_for_its_filter_and_order_under_every_owner() {
    let mut world = world(3, &[CUSTOMERS]);
    for (selection, due) in [
        (filter("tariff", Is, &["plus", " Max"]), "AC"),
        (filter("Tariff", IsNot, &["Basic", ""]), "AC"),
        (filter("Tariff", StartsWith, &["ba"]), "B"),
        (filter("Debt", AtLeast, &["200"]), "BD"),
        (filter("Debt", AtMost, &["199.99"]), "A"),
        (filter("Ends", AtMost, &["2027-02-28"]), "BC"),
        (order("Debt", false), "ADBC"),
        (order("Debt", true), "BDAC"),
        (order("Ends", true), "ACBD"),
        (order("Tariff", false), "BCAD"),
        (order("", true), "DCBA"),
        (LeadSelection::default(), "ABCD"),
    ] {
        world.select(selection.clone()).unwrap();
        for takes_over in [false, true] {
            takes_over.then(|| world.take_over());
            assert_eq!((world.tick(1).len(), world.supply().lists[0].state()), (0, "sorting"));
            world.sort();
            assert_eq!(
                (&*world.due(), world.supply().lists[0].held_count),
                (due, 4 - due.len() as u64),
                "{selection:?}"
            );
        }
    }
}

#[test]
fn a_filter_follows_the_values_of_a_later_list_until_that_is_withdrawn() {
    let mut world = world(3, &[CUSTOMERS]);
    world.select(filter("Debt", AtLeast, &["200"])).unwrap();
    let (outdated, cells) = (world.dialler.index().sortings().remove(0), world.open_cells(&world.leads(1)));
    import(&mut world, "Name,Phone,Debt|A,#01,500|B,#02,0", 100);
    world.decide(|it| it.queue_sorted(&outdated, &cells, 100).then(|| it.finish_sorting(&outdated)));
    assert_eq!(world.due(), "D", "only the changed leads wait");
    world.sort();
    assert_eq!(world.due(), "AD");
    world.decide(|it| it.withdraw_list(&aurora(), &id("lst_2"))).unwrap();
    world.sort();
    assert_eq!(world.due(), "BD");
    world.decide(|it| it.withdraw_list(&aurora(), &id("lst_1"))).unwrap();
    world.tick(0);
    assert_eq!(world.dialler.index().open_count(&world.list(1)), 0, "held leads close too");
}

#[test]
fn a_list_is_sorted_again_when_more_than_a_thousand_leads_get_new_values() {
    let file = |debt: u32| {
        (1_000..=2_000).fold("Phone,Debt".to_owned(), |file, nth| format!("{file}|030 2312{nth},{debt}"))
    };
    let mut world = world(3, &[]);
    import(&mut world, &file(500), usize::MAX);
    world.select(filter("Debt", AtLeast, &["200"])).unwrap();
    let outdated = world.dialler.index().sortings().remove(0);
    import(&mut world, &file(0), usize::MAX);
    assert!(!world.decide(|it| it.queue_sorted(&outdated, &[], 100)));
    world.decide(|it| it.finish_sorting(&outdated));
    assert_eq!(world.supply().lists[0].state(), "sorting");
}

#[test]
fn a_lead_that_waits_again_is_filtered_and_takes_its_place_in_the_order() {
    let mut world = world(1, &[CUSTOMERS]);
    world.dial(&[BUSY; 2]);
    world
        .select(LeadSelection {
            conditions: filter("Debt", AtLeast, &["100"]).conditions,
            ..order("Debt", true)
        })
        .unwrap();
    world.wait(900);
    world.sort();
    let (list, leads) = (world.list(1), world.leads(1));
    let busy = Recycling {
        results: vec![LeadResult::Outcome(AttemptOutcome::Busy)],
        rest_day_count: 0,
        attempt_count: 1,
    };
    world.decide(|it| it.recycle(&list, &leads, &busy, &mut RecyclingCounts::default())).unwrap();
    assert_eq!(world.due(), "D");
    world.sort();
    assert_eq!(world.due(), "BD");
}

#[test]
fn an_unusable_filter_is_refused_with_its_place() {
    let mut world = world(3, &[CUSTOMERS]);
    for (selection, complaint) in [
        (order("Town", false), "order_column: the list has no column `Town`"),
        (filter("Town", Is, &["Bonn"]), "conditions[0]: the list has no column `Town`"),
        (filter("Name", Is, &["A"]), "conditions[0]: `Name` identifies people"),
        (filter("Debt", Is, &[]), "conditions[0]: expected 1 to 100 values"),
        (filter("Debt", AtLeast, &["1,500"]), "conditions[0]: expected one number"),
        (filter("Ends", AtMost, &[""]), "conditions[0]: expected one number"),
    ] {
        let refused = world.select(selection).unwrap_err().to_string();
        assert!(refused.starts_with(complaint), "{refused}");
    }
    assert_eq!(world.due(), "ABCD");
}

#[test]
fn recycling_never_reopens_a_sale_an_opt_out_or_a_lead_that_was_taken_back() {
    let other = Campaign { campaign_id: id("cpg_other"), ..sales(1) };
    let mut world = World::new(START, &[], vec![sales(1), other]);
    import(&mut world, "Name,Phone|A,#01|B,#02|C,#03|D,#04|E,#05|F,#06|G,#07|H,#08|I,#09|J,#10|K,#11", 100);
    world.dial(&["sale", "objects", "", "refusal"].map(Call::Talks));
    world.dial(&[Call::Fails(facts::AttemptOutcome::WrongNumber), RINGS_OUT, BUSY, BUSY, BUSY, BUSY]);
    world.wait(7 * 86_400);
    world.dial(&[BUSY]);
    let withdrawn = world.leads(1)[7].lead_id.clone();
    world.decide(|it| {
        it.lift_entry(&aurora_list(), &PlainKeys.digest("+493023125102"));
        it.suppress(&aurora(), "+493023125107", &PlainKeys);
        assert_eq!(it.withdraw_lead(&aurora(), &withdrawn), Ok(false));
    });
    world.import_into(&id("cpg_other"), vec![lead("+493023125109")]);
    world.dial(&[Call::Talks("sale")]);

    for never in ["sale", "objects", "connected"] {
        assert_eq!(world.recycle(&[never], 0).unwrap_err().code(), "BAD_RECYCLING");
    }
    let counts = world.recycle(&["busy", "refusal", "wrong_number", ""], 7).unwrap();
    assert_eq!(
        counts.barred,
        ["success", "suppressed", "possible_success", "wrong_number", "withdrawn"].map(|it| (it, 1)).into()
    );
    assert_eq!(
        counts.skipped,
        ["suppressed", "success_elsewhere", "tried_recently"].map(|it| (it, 1)).into()
    );
    assert_eq!((counts.results.values().sum::<u64>(), counts.recycled_count, &*world.due()), (6, 2, "DJ"));
    assert_eq!(world.recycle(&["busy", "refusal"], 7).unwrap().recycled_count, 0);
}

#[test]
fn without_successes_no_conversation_is_recycled() {
    let mut world = World::new(START, &[], vec![Campaign { success_codes: Vec::new(), ..sales(1) }]);
    import(&mut world, "Name,Phone|A,#01", 100);
    world.dial(&[Call::Talks("sale")]);
    assert_eq!(world.recycle(&["sale"], 0).unwrap().barred, [("possible_success", 1)].into());
}

#[test]
fn a_recycled_lead_keeps_its_wait_and_gets_its_attempts_unless_that_is_undone() {
    let mut world = world(1, &["Name,Phone|A,#01|B,#02|C,#03"]);
    world.dial(&[BUSY, BUSY, RINGS_OUT]);
    world.recycle(&["unanswered"], 0).unwrap();
    world.wait(1);
    let since = world.now;
    world.recycle(&["busy"], 0).unwrap();
    assert_eq!((&*world.due(), world.supply().lists[0].recycled_count), ("", 3));
    world.wait(900);
    assert_eq!(world.dial(&[BUSY, Call::Fails(facts::AttemptOutcome::Failed)]), "AB");
    let undone = world
        .leads(1)
        .iter()
        .map(|lead| world.decide(|it| it.undo_recycling(lead, since)))
        .collect::<Vec<_>>();
    assert_eq!(undone, [false, true, false]);
    world.wait(900);
    assert_eq!(world.dial(&[BUSY]), "A");
    world.wait(86_400);
    assert_eq!(world.due(), "C");
}

#[test]
fn the_supply_has_the_hours_of_each_zone_and_how_long_the_due_leads_last() {
    let mut world = World::new(START, &["de-sales"], vec![sales(1)]);
    world.import_many(30);
    world.import(lead("+12125550100"));
    world.dial(&[BUSY; 10]);
    world.wait(600);
    let supply = world.supply();
    assert_eq!((supply.due_count, supply.lasts_until), (20, Some(at("2027-01-12T10:30Z"))));
    let zones: Vec<_> = supply
        .zones
        .iter()
        .map(|(it, count)| (&*it.time_zones[0], it.changes_at, &*it.obstacle, *count))
        .collect();
    assert_eq!(
        zones,
        [
            ("Europe/Berlin", Some(at("2027-01-12T19:00Z")), "", 20),
            ("America/New_York", None, "no rule set covers sales for US", 1)
        ]
    );
}
