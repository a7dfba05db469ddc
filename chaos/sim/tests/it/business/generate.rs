//! Makes the story of a seed.

use trunkline_model::facts::Activity::{self, Consultation as Consulting, Hold, Ring, StandBy, Talk, WrapUp};
use trunkline_model::kernel::Rng;
use trunkline_model::vocabulary::{Channel, Millis};

use super::centre::{Agent, Company, Queue};
use super::spans::RandomSpans;
use super::story::{
    AccountStep, Consultation, ConsultationEnd, CustomerPhone, Episode, FirstOffer, Handling, Origin,
    PriceModel, Pricing, Step, Story, Target,
};

const COUNTS: [&[Activity]; 3] =
    [&[Talk], &[Talk, Hold, Consulting, WrapUp], &[Ring, StandBy, Talk, Hold, Consulting, WrapUp]];
const INCREMENTS: [(i64, i64); 5] =
    [(1, 1), (1_000, 1_000), (6_000, 6_000), (30_000, 6_000), (60_000, 60_000)];

pub fn story(seed: u64) -> Story {
    let random = &mut Rng(seed);
    let contracts = Company::ALL.map(|_| pricing(random));
    let mut episodes = Vec::new();
    for _ in 0..random.between(4, 8) {
        episodes.push((random.secs(1, 90), contact(random)));
    }
    for _ in 0..random.between(1, 4) {
        episodes.push((random.secs(10, 110), incident(random)));
    }
    let company = random.one_of(&Company::ALL);
    for nth in 0..random.between(0, 4) {
        use AccountStep::{Dispute, DisputeAcrossReissue, Payment, Reissue};
        let step = random.one_of(&[Dispute, Dispute, DisputeAcrossReissue, Reissue, Payment]);
        episodes.push((Millis::from_secs(200 + nth), Episode::Account(company, step)));
    }
    episodes.sort_by_key(|(after, _)| *after);
    // Two versions of a contract cannot begin at the same instant.
    episodes.dedup_by_key(|(after, _)| *after);
    Story { seed, contracts, episodes }
}

fn pricing(random: &mut Rng) -> Pricing {
    let model = match random.index(6) {
        0 => PriceModel::TalkTime,
        1 => PriceModel::WorkTime,
        _ => PriceModel::Tariff { counts: random.one_of(&COUNTS), shared: random.percent(65) },
    };
    let (first, next) = random.one_of(&INCREMENTS);
    Pricing { model, minute_cents: random.between(30, 200), increments: (Millis(first), Millis(next)) }
}

fn incident(random: &mut Rng) -> Episode {
    let (agent, company) = (random.one_of(&Agent::ALL), random.one_of(&Company::ALL));
    match random.index(100) {
        0..12 => Episode::Pause(agent, random.secs(3, 30)),
        12..26 => Episode::NodeCrash(random.secs(1, 12)),
        26..34 => Episode::NodeCrash(random.secs(14, 30)),
        34..48 => Episode::ProcessDown(random.secs(6, 35)),
        48..60 => Episode::DeadDesktop(agent, random.secs(6, 30)),
        60..67 => Episode::Restore(random.secs(15, 40)),
        67..75 => Episode::Erasure(company),
        _ => Episode::NewVersion(company, pricing(random)),
    }
}

fn contact(random: &mut Rng) -> Episode {
    let phone = CustomerPhone { ring: random.secs(2, 9), answers: random.percent(75) };
    let first_offer = match random.index(12) {
        0 => FirstOffer::Declined,
        1 => FirstOffer::Missed,
        _ => FirstOffer::Answered,
    };
    let patience = if random.percent(15) { random.secs(1, 6) } else { random.secs(30, 90) };
    let inbound = Origin::Inbound { patience, first_offer };
    let by_phone = random.one_of(&[Queue::Sales, Queue::Orders, Queue::Hotline]);
    let (queue, origin) = match random.index(100) {
        0..36 => (by_phone, inbound),
        36..68 => (random.one_of(&[Queue::SalesChat, Queue::OrdersChat]), inbound),
        68..76 => (Queue::Mail, inbound),
        76..84 => (by_phone, Origin::Callback(phone)),
        84..93 => (by_phone, Origin::Outbound(random.one_of(&Agent::ALL), phone)),
        _ => (Queue::Leads, Origin::Campaign(phone)),
    };
    let (talk, steps) = match queue.channel() {
        Channel::Voice => (random.secs(2, 14), (0..random.index(3)).map(|_| step(random)).collect()),
        Channel::Chat if random.percent(15) => {
            (random.secs(5, 25), vec![Step::BlindTransfer(Target::Colleague)])
        }
        _ => (random.secs(10, 50), Vec::new()),
    };
    let (ring, wrap_up) = (random.secs(1, 4), random.secs(1, 12));
    let handling =
        Handling { ring, talk, steps, agent_ends: random.percent(40), wrap_up, sale: random.percent(50) };
    Episode::Contact(queue, origin, handling)
}

fn step(random: &mut Rng) -> Step {
    use ConsultationEnd::{CallerHangsUp, TakeBack, WarmTransfer};
    use Target::{Colleague, Experts, External};
    match random.index(100) {
        0..20 => Step::Hold(random.secs(1, 9)),
        20..42 => Step::BlindTransfer(random.one_of(&[Colleague, Experts])),
        _ => Step::Consult(Consultation {
            target: random.one_of(&[Colleague, Colleague, Experts, Experts, Experts, External]),
            talk: random.secs(1, 7),
            conference: random.percent(35).then(|| random.secs(1, 7)),
            end: random.one_of(&[
                TakeBack,
                TakeBack,
                WarmTransfer,
                WarmTransfer,
                WarmTransfer,
                CallerHangsUp,
            ]),
        }),
    }
}
