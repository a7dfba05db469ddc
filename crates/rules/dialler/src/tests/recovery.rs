//! What outlives the loss of the end of the log.

use trunkline_model::facts::campaigns::CampaignPurpose::Survey;
use trunkline_model::facts::campaigns::DialMode::Progressive;

use super::*;
use crate::{RECOVERY_ALARM, SuppressionChange};

const NUMBER: &str = "+493023100001";

fn world() -> World {
    World::new("2027-01-12T10:00Z", &[], vec![campaign(Survey, Progressive)])
}

fn digest() -> String {
    PlainKeys.digest(NUMBER)
}

impl World {
    pub(super) fn journal(&mut self) -> Vec<SuppressionChange> {
        let (keys, changes): (Vec<_>, Vec<_>) =
            self.dialler.index().unjournaled(usize::MAX).into_iter().unzip();
        self.decide(|it| it.mark_journaled(&keys));
        changes
    }

    /// Keeps so many facts, and applies the journal. Returns how many facts that adds.
    pub(super) fn restore(&mut self, kept_count: usize, journal: &[SuppressionChange]) -> usize {
        self.log.truncate(kept_count);
        self.wait(60);
        self.take_over();
        journal.iter().for_each(|change| self.decide(|it| it.restore_suppression(change.clone())));
        self.log.len() - kept_count
    }

    fn is_barred(&self) -> bool {
        let (index, digest) = (self.dialler.index(), digest());
        index.suppression(&aurora(), &digest).is_some()
            || index.is_registered(&aurora(), "us-dnc", &digest, self.now)
            || index
                .number(&digest)
                .consents
                .iter()
                .max_by_key(|it| it.given_at)
                .is_some_and(|it| !it.granted)
    }
}

type Change = fn(&mut World);

fn consent(world: &mut World, granted: bool) {
    world.decide(|it| it.record_consent(&aurora(), &digest(), granted, it.now, "form".to_owned())).unwrap();
}

fn registry(world: &mut World, digests: Vec<String>) {
    world.decide(|it| it.load_registry(&aurora(), "us-dnc", it.now, digests, true)).unwrap();
}

fn lift(world: &mut World) {
    assert!(world.decide(|it| it.lift_entry(&aurora_list(), &digest())));
}

fn agent_marks(world: &mut World) {
    let permit = world.tick(1).remove(0);
    world.play(&permit, Call::Talks("maybe"));
    world.decide(|it| it.never_again(&id("agt_anna"), &permit.attempt.attempt_id.contact_id())).unwrap();
}

fn person_presses_the_key(world: &mut World) {
    let permit = world.tick(1).remove(0);
    world.begin(&permit);
    let crate::AttemptRecord { attempt_id, campaign_id, lead_id, .. } = permit.attempt;
    let contact_id = attempt_id.contact_id();
    world.contact(ContactFact::OptOutHeard { contact_id, attempt_id, campaign_id, lead_id });
    world.tick(0);
}

#[test]
fn each_suppression_comes_back_from_the_journal_once_and_undoes_no_later_removal() {
    let ways: [(&str, Change, Change); 5] = [
        ("client", |world| assert!(world.decide(|it| it.suppress(&aurora(), NUMBER, &PlainKeys))), lift),
        ("agent", agent_marks, lift),
        ("key", person_presses_the_key, lift),
        ("consent", |world| consent(world, false), |world| consent(world, true)),
        ("registry", |world| registry(world, vec![digest()]), |world| registry(world, Vec::new())),
    ];
    for (way, bar, remove) in ways {
        let mut world = world();
        world.import(lead(NUMBER));
        let kept_count = world.log.len();
        bar(&mut world);
        let mut journal = world.journal();
        assert_eq!((journal.len(), world.journal().len()), (1, 0), "{way}");
        assert!(world.restore(kept_count, &journal) > 0 && world.is_barred(), "{way}");
        journal.extend(world.journal());
        assert_eq!(world.restore(world.log.len(), &journal), 0, "{way}");

        let before_removal = world.log.len();
        remove(&mut world);
        assert_eq!((world.restore(world.log.len(), &journal), world.is_barred()), (0, false), "{way}");
        world.restore(before_removal, &journal);
        assert!(world.is_barred(), "{way}");
    }
}

#[test]
fn a_recovery_pauses_a_campaign_once_and_a_start_lets_it_dial() {
    let mut world = world();
    world.import(lead(NUMBER));
    world.wait(60);
    let recovered_at = world.now;
    world.decide(|it| it.pause_for_recovery(recovered_at));
    assert!(world.tick(1).is_empty());
    assert_eq!(world.status().detail, RECOVERY_ALARM);
    assert!(world.dialler.index().awaits_restart(&main_id()));
    assert!(!world.dialler.index().any_started_since(recovered_at));

    world.wait(1);
    world.decide(|it| it.switch(&aurora(), &main_id(), true)).unwrap();
    world.take_over();
    world.decide(|it| it.pause_for_recovery(recovered_at));
    assert_eq!(world.tick(1).len(), 1);
    assert!(!world.dialler.index().awaits_restart(&main_id()));
}

#[test]
fn a_lost_call_whose_reservation_is_never_released_frees_its_line() {
    let mut world = world();
    world.import(lead(NUMBER));
    let permit = world.tick(1).remove(0);
    world.start(&permit, Call::Talks("maybe"));
    world.end(&permit, ContactEndCause::MediaLost);
    for (seconds, settled) in [(59, vec![]), (1, vec![(AttemptOutcome::Connected, true)])] {
        world.wait(seconds);
        world.tick(0);
        assert_eq!(world.settled(), settled);
    }
}
