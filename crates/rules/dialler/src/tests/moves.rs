use trunkline_directory_rules::moves::CompanyMove;
use trunkline_model::facts::{AnyFact, CopiedRecord, MoveStage, MoveStep};
use trunkline_model::vocabulary::{LogName, Position};

use super::*;

/// A running campaign with two leads, whose company moves to cell 1 after so many seconds.
fn moving(after_secs: i64) -> (World, CompanyMove) {
    let campaigns = vec![campaign(CampaignPurpose::Survey, DialMode::Progressive)];
    let mut world = World::new("2027-03-01T10:00Z", &[], campaigns.clone());
    world.import_many(2);
    let at = world.now + Millis::from_secs(after_secs);
    let company = Company { cell: Cell(1), campaigns, ..samples::company("aurora") };
    for fact in [
        samples::revision(2, at.0),
        DirectoryFact::CompanyDefined(company),
        DirectoryFact::CompanyMoved { company_id: aurora() },
    ] {
        world.dialler.directory.fold(&world.recorder.write(0, fact));
    }
    (world, CompanyMove { company_id: aurora(), at, from: Cell(0), to: Cell(1) })
}

impl World {
    fn releases(&mut self, moved: &CompanyMove) -> bool {
        self.decide(|it| {
            it.release_company(moved);
            !it.moves().holds(&aurora())
        })
    }

    /// Goes on as cell 1, with a copy of the campaigns log.
    fn copy(&mut self, moved: &CompanyMove) {
        let facts = self.log.drain(..).filter(|it| !matches!(it.fact, CampaignFact::MoveAdvanced { .. }));
        let facts = facts.map(|it| Recorded { meta: it.meta, fact: AnyFact::Campaigns(it.fact) }).collect();
        let records = vec![CopiedRecord {
            log: LogName::Campaigns,
            cell: Cell(0),
            recovery_epoch: Epoch(0),
            position: Position(1),
            fact_number: 0,
            facts,
        }];
        self.dialler = Dialler::new(self.dialler.directory.clone(), Cell(1), Epoch(1), self.now);
        self.decide(|it| {
            it.record_move(&aurora(), MoveStep { records, ..it.moves().step(moved, MoveStage::Copying) })
        });
    }
}

#[test]
fn no_call_begins_that_could_ring_at_a_planned_move() {
    assert_eq!([10, 600].map(|secs| moving(secs).0.tick(1).len()), [0, 1]);
}

#[test]
fn a_company_leaves_when_its_calls_have_agents_and_the_new_cell_settles_them() {
    let (mut world, moved) = moving(600);
    let permit = world.tick(1).remove(0);
    assert!(!world.releases(&moved));
    world.begin(&permit);
    assert!(!world.releases(&moved));
    world.start(&permit, Call::Talks("sale"));
    world.wait(600);
    assert!(world.releases(&moved));

    let fact_count = world.log.len();
    world.play(&permit, Call::Talks("sale"));
    assert_eq!(world.tick(1), []);
    assert!(world.decide(|it| it.switch(&aurora(), &main_id(), false).is_ok() && it.met_moving_company()));
    assert_eq!(world.log.len(), fact_count);

    world.copy(&moved);
    world.play(&permit, Call::Talks("sale"));
    assert_eq!((world.tick(1), world.settled()), (vec![], vec![]));
    world.decide(|it| it.adopt_company(&moved, None));
    assert!(!world.releases(&CompanyMove { from: Cell(1), to: Cell(2), ..moved }));
    let next = world.tick(2);
    assert_eq!((next.len(), world.settled()), (1, vec![(AttemptOutcome::Connected, true)]));
    assert_ne!(next[0].attempt.lead_id, permit.attempt.lead_id);
}

#[test]
fn work_that_the_former_cell_left_undone_waits_for_the_arrival() {
    let (mut world, moved) = moving(0);
    world.decide(|it| it.withdraw_list(&aurora(), &id("lst_1"))).unwrap();
    world.copy(&moved);
    let closed_count = |world: &mut World| {
        world.tick(0);
        world.log.iter().filter(|it| matches!(it.fact, CampaignFact::LeadClosed { .. })).count()
    };
    assert_eq!(closed_count(&mut world), 0);
    world.decide(|it| it.adopt_company(&moved, None));
    assert_eq!(closed_count(&mut world), 2);
}

#[test]
fn a_campaign_that_arrives_after_a_loss_of_records_is_paused() {
    let (mut world, moved) = moving(0);
    world.copy(&moved);
    world.wait(1);
    let lost_at = world.now;
    world.decide(|it| it.adopt_company(&moved, Some(lost_at)));
    assert_eq!((world.tick(1), world.status().detail), (vec![], crate::RECOVERY_ALARM.to_owned()));
}
