//! Stories in which the product once differed from the script, and which are too rare for the short run's seeds.

use trunkline_model::facts::Activity::{Consultation as Consulting, Hold, Ring, StandBy, Talk, WrapUp};
use trunkline_model::vocabulary::Millis;

use super::centre::{Agent, Company, Queue};
use super::first_difference;
use super::story::{
    Consultation, ConsultationEnd, CustomerPhone, Episode, FirstOffer, Handling, Origin, PriceModel, Pricing,
    Step, Story, Target,
};

const TALK: PriceModel = PriceModel::Tariff { counts: &[Talk], shared: true };
const ALL: PriceModel =
    PriceModel::Tariff { counts: &[Ring, StandBy, Talk, Hold, Consulting, WrapUp], shared: true };
const INBOUND: Origin = Origin::Inbound { patience: Millis(90_000), first_offer: FirstOffer::Answered };

fn pricing(model: PriceModel) -> Pricing {
    Pricing { model, minute_cents: 60, increments: (Millis(6_000), Millis(6_000)) }
}

/// The agents answer after 3 s, and each part of the conversation takes 7 s.
fn handling(steps: Vec<Step>) -> Handling {
    Handling {
        ring: Millis(3_000),
        talk: Millis(7_000),
        steps,
        agent_ends: false,
        wrap_up: Millis(2_000),
        sale: true,
    }
}

/// A contact begins at 10 s, and the incident follows at `at_ms`.
#[track_caller]
fn check(model: PriceModel, contact: Episode, at_ms: i64, incident: Episode) {
    let episodes = vec![(Millis(10_000), contact), (Millis(at_ms), incident)];
    let story = Story { seed: 1, contracts: Company::ALL.map(|_| pricing(model)), episodes };
    assert_eq!(first_difference(&story, None), None, "\n{story}");
}

#[test]
fn a_contract_may_change_in_any_second_of_a_call() {
    let phone = |answers| CustomerPhone { ring: Millis(5_000), answers };
    let contacts = [
        (Queue::Sales, INBOUND),
        (Queue::Sales, Origin::Outbound(Agent::Anna, phone(true))),
        (Queue::Sales, Origin::Callback(phone(false))),
        (Queue::Leads, Origin::Campaign(phone(true))),
    ];
    for (before, after) in [(PriceModel::TalkTime, ALL), (ALL, PriceModel::TalkTime), (TALK, ALL)] {
        for ((queue, origin), secs) in
            contacts.into_iter().flat_map(|it| (11..22).map(move |secs| (it, secs)))
        {
            let change = Episode::NewVersion(Company::Aurora, pricing(after));
            check(before, Episode::Contact(queue, origin, handling(Vec::new())), secs * 1_000, change);
        }
    }
}

#[test]
fn a_warm_transfer_counts_although_the_node_is_lost_just_after_it() {
    let end = ConsultationEnd::WarmTransfer;
    let consultation = Consultation { target: Target::Experts, talk: Millis(2_000), conference: None, end };
    let contact = Episode::Contact(Queue::Sales, INBOUND, handling(vec![Step::Consult(consultation)]));
    check(TALK, contact, 25_300, Episode::NodeCrash(Millis(29_000)));
}
