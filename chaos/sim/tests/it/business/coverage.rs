//! The kinds of episode that the short run must contain. A kind counts only where it took place, not where a script asked for it.

use std::collections::BTreeSet;

use trunkline_model::vocabulary::{Channel, Timestamp};

use super::centre::Company;
use super::cluster::setup::MONTH_END;
use super::diary::{Diary, Job, Stage};
use super::story::{AccountStep, Episode, PriceModel, Story};

pub const KINDS: &[&str] = &[
    "inbound call",
    "abandoned call",
    "missed offer",
    "declined offer",
    "outbound call",
    "callback",
    "busy customer",
    "campaign call",
    "chat",
    "chat transfer",
    "e-mail",
    "hold",
    "blind transfer to a queue",
    "blind transfer to a colleague",
    "consultation",
    "conference",
    "warm transfer to a queue",
    "warm transfer to a colleague",
    "warm transfer to a number",
    "two clients' chats at once",
    "call during a chat",
    "pause",
    "call taken over",
    "call lost",
    "process down during work",
    "dead desktop during written work",
    "restore during work",
    "erasure",
    "talk over the month's end",
    "talk over a new version",
    "talk time",
    "work time",
    "shared tariff",
    "full tariff",
    "dispute",
    "same contact disputed twice",
    "dispute across a reissue",
    "reissue of a paid invoice",
];

pub fn kinds(story: &Story, diary: &Diary) -> BTreeSet<&'static str> {
    let (mut kinds, jobs) = (diary.happened.clone(), &diary.jobs);
    let mut note = |kind, happened: bool| kinds.extend(happened.then_some(kind));
    let talks = |job: &Job, at: Timestamp| matches!(job.stage_at(at), Some(Stage::Talk | Stage::Written));
    for (job, chat) in jobs.iter().flat_map(|job| jobs.iter().map(move |chat| (job, chat))) {
        if job.agent == chat.agent
            && chat.queue.channel() == Channel::Chat
            && job.joined_at.is_some_and(|at| talks(chat, at))
        {
            note(
                "two clients' chats at once",
                job.queue.channel() == Channel::Chat && job.queue != chat.queue,
            );
            note("call during a chat", job.queue.channel() == Channel::Voice);
        }
    }
    note("pause", !diary.pauses.is_empty());
    note("talk over the month's end", jobs.iter().any(|it| talks(it, MONTH_END)));
    for company in Company::ALL {
        let served: Vec<&Job> =
            jobs.iter().filter(|it| it.queue.company() == company && it.joined_at.is_some()).collect();
        if served.is_empty() {
            continue;
        }
        note(
            "talk over a new version",
            story.versions(company).iter().any(|(at, _)| served.iter().any(|it| talks(it, *at))),
        );
        let model = match story.contracts[company as usize].model {
            PriceModel::TalkTime => "talk time",
            PriceModel::WorkTime => "work time",
            PriceModel::Tariff { shared: true, .. } => "shared tariff",
            PriceModel::Tariff { shared: false, .. } => "full tariff",
        };
        note(model, true);
        let steps = story.episodes.iter().filter_map(|(_, it)| match it {
            Episode::Account(of, step) if *of == company => Some(*step),
            _ => None,
        });
        let steps: Vec<AccountStep> = steps.collect();
        let dispute_count = steps.iter().filter(|it| **it == AccountStep::Dispute).count();
        note("dispute", dispute_count > 0);
        note("same contact disputed twice", dispute_count > 1);
        let first_dispute =
            steps.iter().find(|it| matches!(it, AccountStep::Dispute | AccountStep::DisputeAcrossReissue));
        note("dispute across a reissue", first_dispute == Some(&AccountStep::DisputeAcrossReissue));
        let mut since_payment = steps.iter().skip_while(|it| **it != AccountStep::Payment);
        note("reissue of a paid invoice", since_payment.any(|it| *it == AccountStep::Reissue));
    }
    kinds
}
