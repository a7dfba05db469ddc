//! The router's invariants hold for any inputs in any order.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;

use super::sim::World;
use super::sim_directory::RINGS_AT_ONCE;
use trunkline_model::facts::{Recorded, RoutingFact};
use trunkline_model::vocabulary::*;

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_partition_keeps_its_promises_whatever_happens(
        which in any::<u16>(),
        script in prop::collection::vec(any::<(u8, u8)>(), 0..250),
    ) {
        let mut world = World::new(which);
        for (action, whom) in script {
            world.step(action, whom);
        }
        let (live, replayed) = world.replayed_hash();
        prop_assert_eq!(live, replayed, "a replay is equal to what was lived");
        world.settle();
        let (live, replayed) = world.replayed_hash();
        prop_assert_eq!(live, replayed);
        one_life_per_visit(&world.own())?;
    }
}

/// Checks in the log that each contact is queued, is offered in one round after the other, and leaves once,
/// and that its stream has no gap.
fn one_life_per_visit(facts: &[Recorded<RoutingFact>]) -> Result<(), TestCaseError> {
    #[derive(Default)]
    struct ContactModel {
        sequence: u64,
        waits: bool,
        turned_away: bool,
        left: bool,
        offers: BTreeSet<OfferId>,
        ring_many: bool,
        round: u32,
        step: u32,
        stepped: Millis,
        wanted: Option<AgentId>,
    }
    let mut lives: BTreeMap<ContactId, ContactModel> = BTreeMap::new();
    let mut serving: BTreeSet<(AgentId, OfferId)> = BTreeSet::new();
    let mut waiting: BTreeMap<QueueId, u32> = BTreeMap::new();
    let mut events = BTreeSet::new();
    for recorded in facts {
        prop_assert!(events.insert(recorded.meta.event_id.clone()), "{} twice", recorded.meta.event_id);
        let Some(contact_id) = recorded.meta.correlation_id.clone() else { continue };
        let life = lives.entry(contact_id).or_default();
        prop_assert_eq!(recorded.meta.sequence, life.sequence + 1);
        life.sequence += 1;
        match &recorded.fact {
            RoutingFact::ContactQueued { queue_id, wanted, .. } => {
                *waiting.entry(queue_id.clone()).or_default() += 1;
                prop_assert!(!life.waits && !life.turned_away && !life.left);
                life.waits = true;
                life.wanted = wanted.as_ref().map(|wanted| wanted.agent_id.clone());
            }
            RoutingFact::StepBegan { step, waited_ms, .. } => {
                prop_assert!(life.waits && life.step <= *step && life.stepped < *waited_ms);
                (life.step, life.stepped) = (*step, *waited_ms);
            }
            RoutingFact::QueueSwitched { .. } | RoutingFact::CallbackArranged { .. } => {}
            RoutingFact::ContactTurnedAway { queue_id, waiting_count, .. } => {
                prop_assert!(life.offers.is_empty() && life.wanted.is_none());
                prop_assert!(!life.turned_away && !life.left);
                prop_assert_eq!(*waiting_count, waiting.get(queue_id).copied().unwrap_or(0));
                if std::mem::take(&mut life.waits) {
                    *waiting.entry(queue_id.clone()).or_default() -= 1;
                }
                life.turned_away = true;
            }
            RoutingFact::OfferMade { offer_id, agent_id, round, ring_many, .. } => {
                let alone = life.offers.is_empty();
                prop_assert!(life.waits && (alone || (life.ring_many && *ring_many)));
                prop_assert!(life.wanted.as_ref().is_none_or(|wanted| wanted == agent_id));
                prop_assert_eq!(*round, life.round + u32::from(alone));
                prop_assert!(serving.insert((agent_id.clone(), offer_id.clone())));
                life.offers.insert(offer_id.clone());
                prop_assert!(life.offers.len() <= RINGS_AT_ONCE);
                (life.ring_many, life.round) = (*ring_many, *round);
            }
            RoutingFact::OfferAccepted { offer_id, agent_id, .. }
            | RoutingFact::OfferEnded { offer_id, agent_id, .. } => {
                prop_assert!(life.offers.remove(offer_id));
                prop_assert!(serving.remove(&(agent_id.clone(), offer_id.clone())));
            }
            RoutingFact::ContactDequeued { queue_id, .. } => {
                *waiting.entry(queue_id.clone()).or_default() -= u32::from(life.waits);
                prop_assert!((life.waits || life.turned_away) && life.offers.is_empty());
                (life.waits, life.left) = (false, true);
            }
            RoutingFact::ReservationRefused { .. } | RoutingFact::ContactReplanned { .. } => {
                prop_assert!(life.waits);
            }
            RoutingFact::AgentWanted { wanted, .. } => {
                prop_assert!(life.waits);
                life.wanted = Some(wanted.agent_id.clone());
            }
            RoutingFact::ContactOpened { agent_id, .. } => {
                prop_assert!(life.waits && life.offers.is_empty());
                prop_assert_eq!(life.wanted.take(), Some(agent_id.clone()));
            }
            RoutingFact::PartitionTaken { .. } => {}
        }
    }
    prop_assert!(lives.values().all(|life| life.left), "everybody left");
    Ok(())
}
