use trunkline_model::facts::campaigns::CloseReason;

use super::*;
use crate::{DialAnswer, stored_digests};

const NUMBER: &str = "+442079460958";

fn adopt(world: &mut World) -> bool {
    let digests = stored_digests(NUMBER, &PlainKeys);
    let found = world.dialler.index().legacy_objections(&aurora(), &digests, &["tps".to_owned()]);
    world.decide(|it| it.adopt_objections(found))
}

#[test]
fn an_objection_under_a_misread_number_closes_the_lead_before_its_call() {
    for stored in ["+4402079460958", "+44442079460958"] {
        for reason in [CloseReason::Suppressed, CloseReason::NoConsent, CloseReason::Registered] {
            let campaigns = vec![campaign(CampaignPurpose::Sales, DialMode::Progressive)];
            let mut world = World::new("2027-01-12T10:00Z", &["uk-sales"], campaigns);
            let (now, digest) = (world.now, PlainKeys.digest(stored));
            world.decide(|it| it.load_registry(&aurora(), "tps", now, Vec::new(), true)).unwrap();
            assert!(!adopt(&mut world));
            world.decide(|it| match reason {
                CloseReason::Suppressed => assert!(it.suppress(&aurora(), stored, &PlainKeys)),
                CloseReason::NoConsent => {
                    it.record_consent(&aurora(), &digest, false, now, String::new()).unwrap()
                }
                _ => it.load_registry(&aurora(), "tps", now, vec![digest], true).unwrap(),
            });
            let lead_id = world.import(lead(NUMBER));
            let permit = world.tick(1).remove(0);
            assert_eq!([adopt(&mut world), adopt(&mut world)], [true, false], "{stored} {reason:?}");
            world.decide(|it| it.answer(&permit.attempt.attempt_id, DialAnswer::NotPlaced));
            world.wait(60);
            assert!(world.tick(1).is_empty());
            assert_eq!(world.dialler.index().lead(&lead_id).unwrap().state().closed, Some(reason));
        }
    }
}
