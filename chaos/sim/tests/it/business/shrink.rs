//! Makes a failing story as small as it can be.

use trunkline_model::vocabulary::Millis;

use super::story::{Consultation, Episode, FirstOffer, Handling, Origin, PriceModel, Pricing, Step, Story};

const PLAIN: Pricing =
    Pricing { model: PriceModel::TalkTime, minute_cents: 60, increments: (Millis(1), Millis(1)) };
const PATIENT: Origin = Origin::Inbound { patience: Millis(90_000), first_offer: FirstOffer::Answered };

/// Takes simpler stories that still fail, until there is none. Each is strictly simpler, so this ends.
pub fn shrink(mut story: Story, fails: impl Fn(&Story) -> bool) -> Story {
    let mut skipped_count = 0;
    loop {
        // The candidates before the last success have just passed, so they are tried last.
        let mut candidates: Vec<(usize, Story)> = simpler(&story).into_iter().enumerate().collect();
        let tried_count = skipped_count.min(candidates.len());
        candidates.rotate_left(tried_count);
        let Some(found) = candidates.into_iter().find(|(_, it)| fails(it)) else { return story };
        (skipped_count, story) = found;
    }
}

fn simpler(story: &Story) -> Vec<Story> {
    let mut all = Vec::new();
    let mut try_with = |change: &dyn Fn(&mut Story)| {
        let mut simpler = story.clone();
        change(&mut simpler);
        if simpler != *story && simpler.episodes.is_sorted_by(|one, next| one.0 < next.0) {
            all.push(simpler);
        }
    };
    for nth in 0..story.episodes.len() {
        try_with(&|it| drop(it.episodes.remove(nth)));
    }
    for (nth, (after, episode)) in story.episodes.iter().enumerate() {
        simpler_episodes(episode)
            .into_iter()
            .for_each(|simpler| try_with(&|it| it.episodes[nth].1 = simpler.clone()));
        try_with(&|it| it.episodes[nth].0 = whole(*after));
    }
    for (nth, pricing) in story.contracts.into_iter().enumerate() {
        simpler_pricings(pricing).into_iter().for_each(|simpler| try_with(&|it| it.contracts[nth] = simpler));
    }
    all
}

fn simpler_episodes(episode: &Episode) -> Vec<Episode> {
    match episode.clone() {
        Episode::Contact(queue, origin, handling) => {
            let handlings = simpler_handlings(&handling).into_iter();
            let simpler = handlings.map(|it| Episode::Contact(queue, origin, it));
            simpler.chain([Episode::Contact(queue, PATIENT, handling.clone())]).collect()
        }
        Episode::Pause(agent, span) => vec![Episode::Pause(agent, whole(span))],
        Episode::NodeCrash(span) => vec![Episode::NodeCrash(whole(span))],
        Episode::ProcessDown(span) => vec![Episode::ProcessDown(whole(span))],
        Episode::DeadDesktop(agent, span) => vec![Episode::DeadDesktop(agent, whole(span))],
        Episode::Restore(span) => vec![Episode::Restore(whole(span))],
        Episode::NewVersion(company, pricing) => {
            simpler_pricings(pricing).map(|it| Episode::NewVersion(company, it)).into()
        }
        Episode::Erasure(_) | Episode::Account(..) => Vec::new(),
    }
}

fn simpler_handlings(handling: &Handling) -> Vec<Handling> {
    let changed = |change: &dyn Fn(&mut Handling)| {
        let mut simpler = handling.clone();
        change(&mut simpler);
        simpler
    };
    let mut all = Vec::new();
    for (nth, step) in handling.steps.iter().enumerate() {
        all.push(changed(&|it| _ = it.steps.remove(nth)));
        let simpler = match *step {
            Step::Hold(span) => vec![Step::Hold(whole(span))],
            Step::BlindTransfer(_) => Vec::new(),
            Step::Consult(it) => vec![
                Step::Consult(Consultation { conference: None, ..it }),
                Step::Consult(Consultation {
                    talk: whole(it.talk),
                    conference: it.conference.map(whole),
                    ..it
                }),
            ],
        };
        all.extend(simpler.into_iter().map(|step| changed(&|it| it.steps[nth] = step)));
    }
    all.push(changed(&|it| (it.agent_ends, it.sale) = (false, false)));
    all.push(changed(&|it| {
        (it.ring, it.talk, it.wrap_up) = (whole(it.ring), whole(it.talk), whole(it.wrap_up))
    }));
    all
}

fn simpler_pricings(pricing: Pricing) -> [Pricing; 2] {
    [PLAIN, Pricing { model: pricing.model, ..PLAIN }]
}

/// Rounds down to whole seconds. Every span of a story has at least one.
fn whole(span: Millis) -> Millis {
    Millis::from_secs(span.0 / 1_000)
}
