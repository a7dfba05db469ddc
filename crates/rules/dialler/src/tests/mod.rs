//! A campaign in memory, with a media node that the tests play.

mod caller_ids;
mod desk;
mod dialling;
mod do_not_call;
mod examples;
mod gate;
mod legacy;
mod lists;
mod machines;
mod moves;
mod notices;
mod recovery;
mod steering;
mod waits;
mod zones;

use std::collections::VecDeque;

use trunkline_directory_rules::{Directory, preset};
use trunkline_model::facts::campaigns::{
    AttemptOutcome, Campaign, CampaignFact, CampaignPurpose, DialMode, RuleSet,
};
use trunkline_model::facts::{
    self, AgentFact, AttemptMode, Company, ContactFact, DirectoryFact, Operator, Recorded, ReleaseOutcome,
};
use trunkline_model::kernel::{Engine, Projection};
use trunkline_model::samples::{self, FactRecorder, id};
use trunkline_model::vocabulary::{
    CampaignId, Cell, CompanyId, ContactEndCause, Epoch, LeadId, ListId, Millis, Party, Timestamp, TrunkId,
};

use crate::fold::{group_name, short_name};
use crate::list::{Columns, ListedLead};
use crate::place::Place;
use crate::{
    Answer, CampaignAt, CampaignStatus, Decision, Dialler, DoNotCallList, Effect, Input, LeadKeys, NewRow,
    NodeReport, Output, Permit, PoolReport, RowMatcher, Verdict, verdict,
};

/// Seals nothing.
struct PlainKeys;

impl LeadKeys for PlainKeys {
    fn digest(&self, text: &str) -> String {
        short_name(text)
    }

    fn seal(&self, _: &LeadId, _: Timestamp, text: &str) -> String {
        text.to_owned()
    }
}

fn at(text: &str) -> Timestamp {
    Timestamp(text.parse::<jiff::Timestamp>().unwrap().as_millisecond())
}

fn aurora() -> CompanyId {
    id("cmp_aurora")
}

fn aurora_list() -> DoNotCallList {
    DoNotCallList::of_company(&aurora())
}

fn main_id() -> CampaignId {
    id("cpg_main")
}

fn campaign(purpose: CampaignPurpose, mode: DialMode) -> Campaign {
    Campaign {
        mode,
        caller_id: Some(samples::phone("+33162000000")),
        attempt_count_max: 20,
        closing_codes: vec!["sale".to_owned()],
        refusal_codes: vec!["refusal".to_owned()],
        abandon_limit_basis_points: 300,
        opt_out_key: "9".to_owned(),
        per_second_count_max: 1_000,
        ..Campaign::new(main_id(), id("que_sales"), purpose)
    }
}

fn matcher(list_id: &ListId) -> RowMatcher {
    RowMatcher::new(list_id.clone(), Columns::new(&[], &[]))
}

fn lead(number: &str) -> ListedLead {
    ListedLead {
        numbers: vec![samples::phone(number)],
        consent_at: Some(Timestamp(1)),
        ..ListedLead::default()
    }
}

#[derive(Clone, Copy)]
enum Call {
    Fails(facts::AttemptOutcome),
    Abandoned,
    Talks(&'static str),
}

const RINGS_OUT: Call = Call::Fails(facts::AttemptOutcome::Unanswered);

struct World {
    dialler: Dialler,
    now: Timestamp,
    recorder: FactRecorder,
    definitions: Vec<Recorded<DirectoryFact>>,
    log: Vec<Recorded<CampaignFact>>,
    effects: VecDeque<Effect>,
    list_count: u32,
    paused_trunk_ids: Vec<TrunkId>,
}

impl World {
    /// Without presets, one rule set allows everything. The campaigns run.
    fn new(now: &str, presets: &[&str], campaigns: Vec<Campaign>) -> Self {
        let mut rule_sets: Vec<RuleSet> = presets.iter().map(|it| preset(it).unwrap()).collect();
        rule_sets.extend(presets.is_empty().then(|| RuleSet::new(id("rul_any"))));
        let (now, mut recorder) = (at(now), FactRecorder::default());
        let definitions = [
            samples::revision(1, 0),
            DirectoryFact::OperatorDefined(Operator {
                rule_sets,
                trunks: ["trk_one", "trk_two"]
                    .map(|it| facts::Trunk::new(id(it), "192.0.2.1".to_owned()))
                    .to_vec(),
                call_rules: [("+49900", false), ("+8816", true)]
                    .map(|(prefix, allowed)| facts::CallRule { prefix: prefix.to_owned(), allowed })
                    .into(),
                ..samples::operator()
            }),
            DirectoryFact::CompanyDefined(Company {
                campaigns: campaigns.clone(),
                ..samples::company("aurora")
            }),
            DirectoryFact::QueueDefined(samples::queue("sales")),
            DirectoryFact::AgentDefined(samples::agent("anna")),
            DirectoryFact::AgentDefined(samples::agent("ben")),
        ];
        let definitions = definitions.map(|it| recorder.write(0, it)).to_vec();
        let dialler = Dialler::new(Directory::default(), Cell(0), Epoch(1), now);
        let mut world = Self {
            dialler,
            now,
            recorder,
            definitions,
            log: Vec::new(),
            effects: VecDeque::new(),
            list_count: 0,
            paused_trunk_ids: Vec::new(),
        };
        world.take_over();
        campaigns
            .iter()
            .for_each(|it| world.decide(|all| all.switch(&aurora(), &it.campaign_id, true)).unwrap());
        world
    }

    /// A new owner reads the campaigns log. The effects of the old one are lost.
    fn take_over(&mut self) {
        let mut directory = Directory::default();
        self.definitions.iter().for_each(|it| directory.fold(it));
        self.dialler = Dialler::new(directory, Cell(0), Epoch(self.log.len() as u64 + 1), self.now);
        self.log.iter().for_each(|it| self.dialler.handle(self.now, Input::Campaign(it.clone())));
        self.effects.clear();
    }

    fn drain(&mut self) {
        while let Some(output) = self.dialler.poll() {
            match output {
                Output::Append(facts) => self.log.extend(facts),
                Output::Effect(effect) => self.effects.push_back(effect),
            }
        }
    }

    fn decide<T>(&mut self, command: impl FnOnce(&mut Decision<'_>) -> T) -> T {
        let result = self.dialler.decide(self.now, command);
        self.drain();
        result
    }

    fn import_into(&mut self, campaign_id: &CampaignId, leads: Vec<ListedLead>) -> Vec<LeadId> {
        self.list_count += 1;
        let list_id = id(&format!("lst_{}", self.list_count));
        let rows = (1..).zip(leads).map(|(line_number, lead)| NewRow::of(line_number, Ok(lead)));
        self.decide(|it| {
            let added =
                it.add_rows(&aurora(), campaign_id, matcher(&list_id), rows.collect(), &PlainKeys).unwrap();
            it.finish_list(&aurora(), campaign_id, &list_id, String::new(), Vec::new()).unwrap();
            added.into_iter().map(|it| it.lead_id).collect()
        })
    }

    fn import(&mut self, lead: ListedLead) -> LeadId {
        self.import_into(&main_id(), vec![lead]).remove(0)
    }

    fn import_many(&mut self, count: u32) -> Vec<LeadId> {
        self.import_into(&main_id(), (0..count).map(|nth| lead(&format!("+4930231{nth:05}"))).collect())
    }

    fn wait(&mut self, seconds: i64) {
        self.now = self.now + Millis::from_secs(seconds);
    }

    fn tick_with(&mut self, pool: &PoolReport) -> Vec<Permit> {
        let pools = self
            .dialler
            .directory
            .campaigns(self.now)
            .map(|(_, it)| (it.campaign_id.clone(), pool.clone()))
            .collect();
        let node = NodeReport {
            node_id: id("nod_one"),
            epoch: Epoch(7),
            free_line_count: u32::MAX,
            pools,
            paused_trunk_ids: self.paused_trunk_ids.clone(),
        };
        self.effects.clear();
        self.dialler.handle(self.now, Input::Nodes(vec![node]));
        self.drain();
        self.effects
            .iter()
            .filter_map(|it| if let Effect::Dial(permit) = it { Some((**permit).clone()) } else { None })
            .collect()
    }

    /// One tick with so many agents standing by. Returns its permits.
    fn tick(&mut self, free_count: usize) -> Vec<Permit> {
        self.tick_with(&PoolReport { free_count, ..PoolReport::default() })
    }

    fn contact(&mut self, fact: ContactFact) {
        self.dialler.handle(self.now, Input::Contact(self.recorder.write(self.now.0, fact)));
    }

    fn begin(&mut self, Permit { attempt, campaign, .. }: &Permit) {
        self.contact(ContactFact::AttemptBegun {
            contact_id: attempt.attempt_id.contact_id(),
            company_id: aurora(),
            queue_id: campaign.queue_id.clone(),
            campaign_id: attempt.campaign_id.clone(),
            lead_id: attempt.lead_id.clone(),
            attempt_id: attempt.attempt_id.clone(),
            mode: AttemptMode::Progressive,
        });
    }

    /// Begins the call and plays it up to the conversation, or to its end if there is none.
    fn start(&mut self, permit: &Permit, call: Call) {
        let (attempt_id, rang_ms) = (permit.attempt.attempt_id.clone(), Millis(9_000));
        let contact_id = attempt_id.contact_id();
        self.begin(permit);
        if let Call::Fails(outcome) = call {
            let (sip_status, q850_cause, rang) = (None, 0, outcome != facts::AttemptOutcome::Failed);
            self.contact(ContactFact::AttemptFailed {
                contact_id,
                attempt_id,
                outcome,
                sip_status,
                q850_cause,
                rang,
                retry_after_ms: Millis::ZERO,
                rang_ms,
            });
            return self.end(permit, ContactEndCause::NotReached);
        }
        self.contact(ContactFact::AttemptAnswered {
            contact_id: contact_id.clone(),
            attempt_id: attempt_id.clone(),
            rang_ms,
        });
        if let Call::Abandoned = call {
            self.contact(ContactFact::AttemptAbandoned {
                contact_id,
                attempt_id,
                cause: facts::AbandonCause::NoAgent,
            });
            return self.end(permit, ContactEndCause::Abandoned);
        }
        self.contact(ContactFact::ContactConnected {
            contact_id,
            company_id: aurora(),
            queue_id: id("que_sales"),
            visit: 1,
            offer_id: id("ofr_one"),
            agent_id: id("agt_anna"),
            leg_id: id("leg_one"),
            waited_ms: Millis::ZERO,
        });
    }

    fn end(&mut self, permit: &Permit, cause: ContactEndCause) {
        self.end_by(permit, cause, Party::Caller);
    }

    fn end_by(&mut self, permit: &Permit, cause: ContactEndCause, by: Party) {
        self.contact(ContactFact::ContactEnded {
            contact_id: permit.attempt.attempt_id.contact_id(),
            company_id: Some(aurora()),
            cause,
            by,
            sip_status: None,
            rtp_received_count: 0,
            rtp_sent_count: 0,
        });
    }

    fn wrap_up(&mut self, permit: &Permit, code: &str) {
        let (agent_id, offer_id, contact_id) =
            (|| id("agt_anna"), || id("ofr_one"), || permit.attempt.attempt_id.contact_id());
        let facts = [
            AgentFact::ReservationReleased {
                agent_id: agent_id(),
                offer_id: offer_id(),
                contact_id: contact_id(),
                token: 1,
                outcome: ReleaseOutcome::Completed,
            },
            AgentFact::WrapUpEnded {
                agent_id: agent_id(),
                offer_id: offer_id(),
                contact_id: contact_id(),
                finished_by_agent: true,
                wrap_up_code: code.to_owned(),
            },
        ];
        facts.into_iter().for_each(|it| self.dialler.handle(self.now, Input::Agent(it)));
    }

    /// Plays a whole call. The next tick settles it.
    fn play(&mut self, permit: &Permit, call: Call) {
        self.start(permit, call);
        if let Call::Talks(code) = call {
            self.end(permit, ContactEndCause::Completed);
            self.wrap_up(permit, code);
        }
    }

    /// The dialler calls a lead at that time.
    #[track_caller]
    fn call(&mut self, now: &str, call: Call) {
        self.now = at(now);
        let permit = self.tick(1).pop().unwrap_or_else(|| panic!("no call at {now}: {:?}", self.status()));
        self.play(&permit, call);
        self.tick(0);
    }

    fn verdict(&self, lead_id: &LeadId, at: Timestamp) -> Verdict {
        let lead = self.dialler.index().lead(lead_id).unwrap();
        let subject = CampaignAt::of(&self.dialler.directory, &aurora(), &lead.campaign_id, at).unwrap();
        verdict(self.dialler.index(), subject, &lead)
    }

    /// Checks the answers at some instants: `yes`, `not now`, a close reason, or the instant of the next call.
    #[track_caller]
    fn check(&self, lead_id: &LeadId, rows: &[(&str, &str)]) {
        for (now, expected) in rows {
            let verdict = self.verdict(lead_id, at(now));
            let answer = match verdict.answer {
                Answer::Yes => "yes".to_owned(),
                Answer::NotNow => "not now".to_owned(),
                Answer::NotBefore(next) => format!("{}Z", &next.to_string()[..16]),
                Answer::Never(reason) => reason.as_str().to_owned(),
            };
            assert_eq!(answer, *expected, "at {now}: {}", verdict.objections());
        }
    }

    fn status(&self) -> CampaignStatus {
        self.dialler.state.statuses().find(|it| *it.0 == main_id()).unwrap().1.clone()
    }

    /// The outcome of each settled attempt, and whether it counted.
    fn settled(&self) -> Vec<(AttemptOutcome, bool)> {
        let outcomes = self.log.iter().filter_map(|it| match it.fact {
            CampaignFact::AttemptSettled { outcome, counted, .. } => Some((outcome, counted)),
            _ => None,
        });
        outcomes.collect()
    }
}

/// Stored rows have the name in their keys.
#[test]
fn the_name_of_a_group_of_leads_is_pinned() {
    let regions = vec!["US-FL".to_owned(), samples::AWKWARD_TEXT.to_owned()];
    let place = Place { regions, ..Place::default() };
    assert_eq!(group_name(&ListId::from_name("spring").unwrap(), &place), "3f1ddd134ce1a117");
}
