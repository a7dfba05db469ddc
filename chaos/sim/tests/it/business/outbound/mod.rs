//! A predictive campaign and one of SMS notices share their people for 25 minutes, in which calling hours begin and end and people
//! object. Services, the trunk and the SMS provider fail, and a restore loses minutes of every log. `checker` judges what has left.

mod checker;
mod sms;

use std::collections::BTreeSet;

use trunkline_channels_rules::OptOut;
use trunkline_dialler_rules::{LeadKeys, SuppressionChange};
use trunkline_model::facts::campaigns::{
    CallLimit, Campaign, CampaignFact, CampaignPurpose, DialMode, LimitScope, LimitedEvent,
};
use trunkline_model::facts::{DirectoryFact, OpeningSpan};
use trunkline_model::kernel::Rng;
use trunkline_model::samples::{id, phone};
use trunkline_model::vocabulary::{Millis, PhoneNumber, Timestamp};

use self::checker::{
    CALL_COUNT_MAX, HOURS, LogLine, MESSAGE_COUNT_MAX, PLACES, Traffic, WINDOW_MS, forbidden,
};
use super::cluster::campaign::{self, CampaignEvent, Campaigning, PlainKeys};
use super::cluster::{Cluster, Event};
use super::random::{OPENS_AT, centre, latency_max, seeds};
use super::spans::RandomSpans;

const SEED_COUNT: u64 = 2;
const ENDS_AT: Timestamp = Timestamp(OPENS_AT.0 + 25 * 60_000);

/// What a service or the operator could get wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mistake {
    GateSkipped,
    JournalIgnored,
    /// The campaigns start again before the lost attempts have left the limits' window.
    EarlyRestart,
}

struct Run {
    cluster: Cluster,
    random: Rng,
    mistakes: &'static [Mistake],
    log: Vec<LogLine>,
    journal: (Vec<SuppressionChange>, Vec<OptOut>),
    provider_back_at: Timestamp,
}

fn people() -> Vec<PhoneNumber> {
    (100..107).flat_map(|nth| PLACES.map(|(prefix, _)| phone(&format!("{prefix}{nth}")))).collect()
}

fn define(fact: &mut DirectoryFact) {
    campaign::define(fact);
    let day = |weekday| OpeningSpan { weekday, from_minute: HOURS.start * 60, to_minute: HOURS.end * 60 };
    let limit = |event, event_count_max| CallLimit {
        event,
        scope: LimitScope::Person,
        event_count_max,
        within_ms: Millis(WINDOW_MS),
        whole_days: false,
    };
    match fact {
        DirectoryFact::OperatorDefined(it) => {
            it.rule_sets[0].hours = (1..=7).map(day).collect();
            it.rule_sets[0].limits = vec![
                limit(LimitedEvent::Attempts, CALL_COUNT_MAX),
                limit(LimitedEvent::Messages, MESSAGE_COUNT_MAX),
            ];
        }
        DirectoryFact::CompanyDefined(it) if !it.campaigns.is_empty() => it.campaigns.push(Campaign {
            mode: DialMode::Agentless,
            inbox_id: Some(sms::inbox().inbox_id),
            ..Campaign::new(id("cpg_sms"), id("que_sales"), CampaignPurpose::Notice)
        }),
        _ => {}
    }
}

impl Run {
    /// The carrier's log of a run.
    fn play(seed: u64, mistakes: &'static [Mistake]) -> Vec<LogLine> {
        let mut definitions = centre::definitions();
        definitions.iter_mut().for_each(define);
        definitions.push(DirectoryFact::InboxDefined(sms::inbox()));
        let mut cluster = Cluster::start(seed, OPENS_AT, latency_max(seed), definitions);
        cluster.start_channels();
        cluster.campaign.insert(Campaigning::new(seed)).pauses_at = ENDS_AT;
        cluster.resume_campaign();
        cluster.import("cpg_x", "lst_calls", people());
        let (log, journal) = Default::default();
        let mut run =
            Self { cluster, random: Rng(seed << 8), mistakes, log, journal, provider_back_at: OPENS_AT };
        run.begin_shift();
        run.start_campaigns();
        let (before, lost) = (run.random.secs(30, 300), run.random.secs(60, 240));
        run.pass(before);
        run.lose(lost);
        // As the manual tells the operator.
        if !mistakes.contains(&Mistake::EarlyRestart) {
            run.pass(Millis(WINDOW_MS));
        }
        run.start_campaigns();
        run.pass(ENDS_AT.since(run.cluster.now));
        run.log
    }

    fn begin_shift(&mut self) {
        centre::agents().iter().for_each(|it| drop(self.cluster.sign_in(it, Millis::ZERO)));
        self.cluster.schedule(Millis(20_000), Event::Campaign(CampaignEvent::Fault));
    }

    /// As `prepare_start` in `services/dialler/src/recovery.rs`.
    fn start_campaigns(&mut self) {
        while self.cluster.in_dialler(|_| ()).is_none() {
            self.pass(Millis(1_000));
        }
        for it in self.cluster.history.campaign_facts().map(|it| it.fact.clone()).collect::<Vec<_>>() {
            if let CampaignFact::AttemptPermitted { attempt_id, .. } = it {
                self.cluster.in_channels(|it| it.release_notice(attempt_id.as_str()));
            }
        }
        for campaign_id in ["cpg_x", "cpg_sms"] {
            self.cluster.in_dialler(|it| it.switch(&id("cmp_aurora"), &id(campaign_id), true).unwrap());
        }
    }

    /// Makes a backup, runs on for this long, and restores the backup. Only the journal keeps anything of that time.
    fn lose(&mut self, span: Millis) {
        let it = &mut self.cluster;
        it.date_backup();
        let backup = (it.now, it.history.clone(), it.pen.clone(), it.channels.rows.clone());
        self.pass(span);
        let it = &mut self.cluster;
        let now = it.now + Millis(5_000);
        it.kill();
        (it.now, it.history, it.pen, it.channels.rows) = backup;
        it.restore(now);
        let (suppressions, opt_outs) = if self.mistakes.contains(&Mistake::JournalIgnored) {
            Default::default()
        } else {
            self.journal.clone()
        };
        it.in_dialler(|it| {
            it.pause_for_recovery(now);
            suppressions.into_iter().for_each(|change| it.restore_suppression(change));
        });
        it.in_channels(|it| {
            it.index()
                .notices_queued_before(now)
                .iter()
                .for_each(|(thread_id, number)| it.hold_notice(thread_id, *number));
            opt_outs.into_iter().for_each(|opt_out| it.restore_opt_out(opt_out));
        });
        self.begin_shift();
    }

    fn pass(&mut self, span: Millis) {
        for _ in 0..span.0 / 1_000 {
            let now = self.cluster.now + Millis(1_000);
            while self.cluster.step(now) {}
            self.cluster.now = now;
            for (at, number, responded) in self.cluster.campaigning().invites.drain(..) {
                let traffic = if responded { Traffic::Call } else { Traffic::LostCall };
                self.log.push(LogLine { at_ms: at.0, number: number.reveal().to_owned(), traffic });
            }
            self.queue_notices();
            self.act();
            self.write_journal();
            if now >= self.provider_back_at {
                self.send_notices();
            }
        }
    }

    /// What a person, the client or the SMS provider does in one second.
    fn act(&mut self) {
        let (now, company_id, roll) = (self.cluster.now, id("cmp_aurora"), self.random.index(300));
        let person = self.random.one_of(&people());
        let number = person.reveal();
        let confirmed = match roll {
            0 => self.cluster.in_dialler(|it| _ = it.suppress(&company_id, number, &PlainKeys)),
            1 => self.cluster.in_dialler(|it| {
                it.record_consent(&company_id, &PlainKeys.digest(number), false, now, "form".to_owned())
                    .unwrap();
            }),
            2..4 => return self.receive_stop(number),
            4..6 => return self.provider_back_at = now + self.random.secs(30, 150),
            6..60 => return self.cluster.import("cpg_sms", &format!("lst_{}", now.0), vec![person]),
            _ => None,
        };
        if confirmed.is_some() {
            self.note(number, Traffic::Objection);
        }
    }

    fn write_journal(&mut self) {
        self.cluster.in_dialler(|it| {
            for (key, change) in it.index().unjournaled(usize::MAX) {
                self.journal.0.push(change);
                it.mark_journaled(&[key]);
            }
        });
        self.cluster.in_channels(|it| {
            for (key, opt_out) in it.index().unjournaled(usize::MAX) {
                self.journal.1.push(opt_out);
                it.mark_journaled(&[key]);
            }
        });
    }

    fn note(&mut self, number: &str, traffic: Traffic) {
        self.log.push(LogLine { at_ms: self.cluster.now.0, number: number.to_owned(), traffic });
    }
}

#[test]
fn the_carriers_log_has_no_forbidden_call_or_message_across_crashes_and_a_restore() {
    for seed in seeds(SEED_COUNT) {
        let log = Run::play(seed, &[]);
        if let Some((rule, line)) = forbidden(&log).first() {
            let own = log.iter().filter(|it| it.number == line.number).map(|it| (it.at_ms, it.traffic));
            panic!("seed {seed}, {rule}: {line:?} among {:?}", own.collect::<Vec<_>>());
        }
        let late =
            |traffic| log.iter().filter(|it| it.traffic == traffic && it.at_ms > ENDS_AT.0 - 660_000).count();
        println!("seed {seed}: {} lines", log.len());
        assert!(
            late(Traffic::Call) > 0 && late(Traffic::Message) > 0,
            "seed {seed}: a campaign stayed paused"
        );
    }
}

#[test]
fn the_checker_finds_each_of_its_rules_broken_by_planted_mistakes() {
    let mistakes = &[Mistake::GateSkipped, Mistake::JournalIgnored, Mistake::EarlyRestart];
    let mut found = BTreeSet::new();
    let all_found = (0..30).any(|seed| {
        found.extend(forbidden(&Run::play(seed, mistakes)).iter().map(|(rule, _)| *rule));
        found == BTreeSet::from(["hours", "limit", "objection", "stop"])
    });
    assert!(all_found, "{found:?}");
}
