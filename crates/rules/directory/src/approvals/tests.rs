//! Aurora asks for approval of everything. Borealis shares its calendar and asks for nothing.

use crate::fixture::{contract, flow, good, placed};
use crate::*;
use trunkline_model::facts::*;
use trunkline_model::kernel::Decider;
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::*;

use ProposalOutcome::{Approved, Overridden, Rejected, Superseded, Withdrawn};

const NOW: Timestamp = Timestamp(1_800_000_000_000);
const DAY: Millis = Millis(86_400_000);
const LATER: Timestamp = Timestamp(NOW.0 + 30 * DAY.0);

type Edit = fn(&mut DesiredState);

fn code(code: &str) -> WrapUpCode {
    WrapUpCode { code: code.to_owned(), meaning: String::new() }
}

fn document(edits: &[Edit]) -> DesiredState {
    let mut wanted = good();
    // A pinned digest depends on this list.
    use ApprovalScope::{Approvals, Forms, Hours, Scripts, WrapUpCodes};
    wanted.companies[0].wanted.approvals = vec![Scripts, Hours, WrapUpCodes, Forms, Approvals];
    wanted.people.push(placed("people[0]", samples::person("ines", Role::Manager)));
    edits.iter().for_each(|edit| edit(&mut wanted));
    wanted
}

const CODES: Edit = |it| it.companies[0].wanted.wrap_up_codes = vec![code("sale")];
const SHORTER: Edit = |it| it.calendars[0].wanted.open[0].to_minute = 960;
const RINGS: Edit = |it| it.queues.iter_mut().for_each(|it| it.wanted.offer_timeout_ms = Millis(25_000));
const COPY: Edit = |it| {
    let copy = Calendar { calendar_id: id("cal_copy"), ..it.calendars[0].wanted.clone() };
    it.calendars.push(placed("calendars[1]", copy));
};
const TO_COPY: Edit = |it| it.flows[0].wanted.calendar_id = Some(id("cal_copy"));
const COPY_SHORTER: Edit = |it| it.calendars[1].wanted.open[0].to_minute = 960;

struct Story {
    directory: Directory,
    now: Timestamp,
}

impl Story {
    fn of(edits: &[Edit]) -> Self {
        let mut story = Self { directory: Directory::default(), now: NOW };
        story.apply(edits);
        story
    }

    fn take(&mut self, facts: &[DirectoryFact]) {
        facts.iter().for_each(|fact| self.directory.evolve(fact));
        self.now = self.now + Millis(1_000);
    }

    fn revise(
        &mut self,
        wanted: Option<DesiredState>,
        source: &str,
        effective_at: Option<Timestamp>,
        withdraws: Option<u64>,
    ) -> Result<usize, Rejection> {
        let (author, source_sha256, base_revision) =
            ("ada".to_owned(), source.to_owned(), self.directory.revision());
        let order = ApplyRevision {
            wanted,
            withdraws,
            author,
            effective_at,
            base_revision,
            source_sha256,
            cell_count: 1,
        };
        let facts = self.directory.decide(self.now, order)?;
        self.take(&facts);
        Ok(facts.len())
    }

    /// Applies a document, and returns the number of facts.
    fn apply(&mut self, edits: &[Edit]) -> usize {
        self.revise(Some(document(edits)), "d", None, None).unwrap()
    }

    /// Changes the configuration in force, as the portal does.
    fn edit(&mut self, edit: Edit) {
        let mut wanted = self.directory.configuration(self.now).unwrap();
        edit(&mut wanted);
        self.revise(Some(wanted), "", None, None).unwrap();
    }

    fn decide_as(
        &mut self,
        author: &str,
        proposal: &Proposal,
        outcome: ProposalOutcome,
    ) -> Result<(), ProposalRejection> {
        let Proposal { company_id, proposal_id, digest, .. } = proposal.clone();
        let (author, reason) = (author.to_owned(), "why not".to_owned());
        let command =
            DecideProposal { company_id, proposal_id, digest, outcome, author, reason, cell_count: 1 };
        let facts = self.directory.decide_proposal(self.now, command)?;
        self.take(&facts);
        Ok(())
    }

    fn decide(&mut self, outcome: ProposalOutcome) -> Result<(), ProposalRejection> {
        self.decide_as("ines", &self.last(), outcome)
    }

    fn last(&self) -> Proposal {
        self.directory.proposals().next().unwrap().proposal.clone()
    }

    /// Newest first.
    fn outcomes(&self) -> Vec<Option<ProposalOutcome>> {
        self.directory.proposals().map(|it| it.decision.as_ref().map(|it| it.outcome)).collect()
    }

    fn codes(&self, at: Timestamp) -> usize {
        self.directory.company(&id("cmp_aurora"), at).unwrap().wrap_up_codes.len()
    }

    /// The closing minutes of Aurora and Borealis.
    fn closes(&self, at: Timestamp) -> [u16; 2] {
        ["cmp_aurora", "cmp_borealis"]
            .map(|it| self.directory.calendar_for(&id(it), &id("cal_office"), at).unwrap().open[0].to_minute)
    }

    fn rings(&self) -> [i64; 2] {
        ["que_aurora", "que_borealis"]
            .map(|it| self.directory.queue(&id(it), self.now).unwrap().offer_timeout_ms.0)
    }
}

#[test]
fn only_a_change_within_a_listed_scope_makes_a_proposal() {
    use ApprovalScope::{Approvals, Forms, Hours, Scripts, WrapUpCodes};
    let script: Edit = |it| {
        let (title, text) = ("Greeting".to_owned(), "Good morning".to_owned());
        let script = Script {
            script_id: id("scr_hello"),
            company_id: id("cmp_aurora"),
            queues: Vec::new(),
            title,
            text,
            pages: Vec::new(),
        };
        it.scripts.push(placed("script", script));
    };
    let form: Edit = |it| {
        let questions = vec![quality::EvaluationQuestion::new("greeted", "Greeted the caller")];
        it.companies[0].wanted.evaluation_forms.push(quality::EvaluationForm {
            form_id: id("frm_voice"),
            company_id: id("cmp_aurora"),
            title: "Voice".to_owned(),
            queues: Vec::new(),
            shares: false,
            pass_basis_points: 8_000,
            sample_count: 1,
            groups: vec![quality::EvaluationGroup { title: "Opening".to_owned(), weight: 1, questions }],
        });
    };
    let cut: Edit = |it| {
        let span = |from_minute, to_minute| OpeningSpan { weekday: 1, from_minute, to_minute };
        it.calendars[0].wanted.open = vec![span(720, 1080), span(480, 720)];
    };
    let always: Edit = |it| {
        it.flows.push(placed("flow", Flow { calendar_id: None, ..flow("aurora", "always") }));
        it.flows[2].wanted.queue_id = id("que_aurora");
    };
    let repointed: Edit = |it| it.numbers[0].wanted.flow_id = id("flw_always");
    let rows: [(&[Edit], &[Edit], &[ApprovalScope]); 16] = [
        (&[], &[script], &[Scripts]),
        (&[script], &[], &[Scripts]),
        (&[script], &[script, |it| it.scripts[0].wanted.company_id = id("cmp_borealis")], &[Scripts]),
        (&[], &[form], &[Forms]),
        (&[], &[RINGS], &[]),
        (&[], &[CODES], &[WrapUpCodes]),
        (&[], &[|it| it.companies[1].wanted.wrap_up_codes = vec![code("sale")]], &[]),
        (&[], &[|it| it.companies[0].wanted.approvals.clear()], &[Approvals]),
        (&[], &[SHORTER, CODES], &[Hours, WrapUpCodes]),
        (&[], &[cut], &[]),
        // That day has passed.
        (&[], &[|it| it.calendars[0].wanted.closed_dates.clear()], &[]),
        (&[], &[COPY, TO_COPY], &[]),
        (&[], &[COPY, COPY_SHORTER, TO_COPY], &[Hours]),
        (&[], &[|it| it.flows[0].wanted.calendar_id = None], &[Hours]),
        (&[], &[always], &[Hours]),
        (&[always], &[always, repointed], &[Hours]),
    ];
    for (index, (first, second, scopes)) in rows.into_iter().enumerate() {
        let mut story = Story::of(first);
        assert!(story.apply(second) > 0, "row {index}");
        let found: Vec<_> = story.directory.proposals().flat_map(|it| it.proposal.scopes.clone()).collect();
        assert_eq!(found, scopes, "row {index}");
    }
}

#[test]
fn hours_an_exam_and_a_trial_cannot_be_changed_by_a_detour() {
    use ApprovalScope::{Approvals, Hours};
    let always: Edit = |it| {
        let open = Flow { calendar_id: None, queue_id: id("que_aurora"), ..flow("aurora", "always") };
        it.flows.push(placed("flow", open));
    };
    let onwards: Edit = |it| {
        let otherwise = StepTarget::To(Destination::Flow(id("flw_aurora")));
        let step = FlowStep {
            name: "on".to_owned(),
            act: StepAction::Priority { by: 1 },
            ways: Vec::new(),
            otherwise,
        };
        it.flows[2].wanted.steps.push(step);
    };
    let to_queue: Edit = |it| it.flows[0].wanted.closed_to = Some(Destination::Queue(id("que_aurora")));
    let to_flow: Edit = |it| it.flows[0].wanted.closed_to = Some(Destination::Flow(id("flw_always")));
    let no_number: Edit = |it| drop(it.numbers.remove(0));
    let voluntary: Edit = |it| it.companies[0].wanted.exam.as_mut().unwrap().voluntary = true;
    let reworded: Edit = |it| it.companies[0].wanted.exam.as_mut().unwrap().questions[0].text.push('!');
    let trial: Edit = |it| {
        let [first_date, last_date] = ["2027-01-01", "2027-01-31"].map(str::to_owned);
        let trial = Trial {
            trial_id: id("trl_one"),
            first_date,
            last_date,
            terms: Vec::new(),
            evaluation_count_min: 9,
        };
        it.companies[0].wanted.trial = Some(Box::new(trial));
    };
    let renamed: Edit = |it| it.companies[0].wanted.trial.as_mut().unwrap().trial_id = id("trl_two");
    let rows: [(&[Edit], &[Edit], &[ApprovalScope]); 9] = [
        (&[always], &[always, onwards], &[Hours]),
        (&[], &[to_queue], &[Hours]),
        (&[always], &[always, to_flow], &[Hours]),
        (&[], &[no_number], &[Hours]),
        (&[], &[EXAM, trial], &[]),
        (&[EXAM], &[EXAM, reworded], &[]),
        (&[EXAM], &[EXAM, voluntary], &[Approvals]),
        (&[EXAM], &[], &[Approvals]),
        (&[trial], &[trial, renamed], &[Approvals]),
    ];
    for (index, (first, second, scopes)) in rows.into_iter().enumerate() {
        let mut story = Story::of(first);
        assert!(story.apply(second) > 0, "row {index}");
        let found: Vec<_> = story.directory.proposals().flat_map(|it| it.proposal.scopes.clone()).collect();
        assert_eq!(found, scopes, "row {index}");
        if !scopes.is_empty() {
            assert_eq!((story.decide(Approved), story.apply(second)), (Ok(()), 0), "row {index}");
        }
    }
}

#[test]
fn a_planned_change_whose_proposal_was_superseded_is_proposed_again() {
    let mut story = Story::of(&[]);
    story.revise(Some(document(&[CODES])), "d", Some(LATER), None).unwrap();
    story.apply(&[|it| it.companies[0].wanted.name = "Aurora Travel".to_owned()]);
    story.revise(Some(document(&[CODES])), "d", Some(LATER), None).unwrap();
    assert_eq!(story.outcomes(), [None, Some(Superseded)]);
}

#[test]
fn all_changes_to_the_company_wait_together_and_the_rest_applies() {
    let mut story = Story::of(&[]);
    story.apply(&[CODES, RINGS]);
    assert_eq!((story.codes(LATER), story.rings()), (0, [15_000, 25_000]));
    assert_eq!(story.apply(&[CODES, RINGS]), 0, "the same document makes no second proposal");
    let before = story.now - Millis(1);
    story.decide(Approved).unwrap();
    assert_eq!((story.codes(before), story.codes(story.now), story.rings()), (0, 1, [25_000, 25_000]));
    assert_eq!((story.decide(Approved), story.apply(&[CODES, RINGS])), (Ok(()), 0));
    assert_eq!(story.decide(Rejected), Err(ProposalRejection::Decided(Approved)));
}

#[test]
fn only_a_manager_of_the_company_approves_and_only_what_it_has_read() {
    let mut story = Story::of(&[]);
    story.apply(&[CODES]);
    let first = story.last();
    assert_eq!(story.decide_as("ada", &first, Approved), Err(ProposalRejection::NotManager));
    let foreign = Proposal { company_id: id("cmp_borealis"), ..first.clone() };
    assert_eq!(story.decide_as("ines", &foreign, Approved), Err(ProposalRejection::Unknown));
    story.apply(&[CODES, RINGS]);
    assert_eq!(story.decide_as("ines", &first, Approved), Err(ProposalRejection::Decided(Superseded)));
    let unread = Proposal { digest: first.digest, ..story.last() };
    assert_eq!(story.decide_as("ines", &unread, Approved), Err(ProposalRejection::OtherDigest));
    story.decide_as("ada", &story.last(), Overridden).unwrap();
    assert_eq!((story.codes(story.now), story.outcomes()), (1, vec![Some(Overridden), Some(Superseded)]));
}

#[test]
fn a_rejected_change_is_not_proposed_again_until_it_is_withdrawn() {
    let mut story = Story::of(&[]);
    story.apply(&[CODES]);
    story.decide(Rejected).unwrap();
    assert_eq!(story.apply(&[CODES]), 0);
    story.decide(Withdrawn).unwrap();
    story.apply(&[CODES]);
    assert_eq!(story.outcomes(), [None, Some(Withdrawn)]);
    story.apply(&[]);
    assert_eq!((story.codes(LATER), story.outcomes()), (0, vec![Some(Superseded), Some(Withdrawn)]));
}

#[test]
fn approving_a_rejected_proposal_supersedes_the_one_that_followed_it() {
    let mut story = Story::of(&[]);
    story.edit(CODES);
    let first = story.last();
    story.decide(Rejected).unwrap();
    story.edit(|it| it.companies[0].wanted.wrap_up_codes = vec![code("sale"), code("refund")]);
    story.decide_as("ines", &first, Approved).unwrap();
    assert_eq!((story.outcomes(), story.codes(story.now)), (vec![Some(Superseded), Some(Approved)], 1));
}

#[test]
fn a_company_keeps_the_old_hours_of_a_shared_calendar_until_it_agrees() {
    let mut story = Story::of(&[]);
    story.apply(&[SHORTER]);
    assert_eq!((story.closes(story.now), story.apply(&[SHORTER])), ([1080, 960], 0));
    story.edit(RINGS);
    assert_eq!((story.rings(), story.outcomes()), ([25_000, 25_000], vec![None]), "a form states no hours");
    story.edit(|it| it.calendars[0].wanted.open[0].to_minute = 900);
    assert_eq!((story.closes(story.now), story.outcomes()), ([1080, 900], vec![None, Some(Superseded)]));
    story.decide(Approved).unwrap();
    assert_eq!(story.closes(story.now), [900, 900]);
}

#[test]
fn a_planned_change_counts_from_its_date_or_from_the_approval_whichever_is_later() {
    for (approved_at, from) in [(NOW + DAY, LATER), (LATER + DAY, LATER + DAY)] {
        let mut story = Story::of(&[]);
        story.revise(Some(document(&[CODES, SHORTER])), "d", Some(LATER), None).unwrap();
        story.now = approved_at;
        story.decide(Approved).unwrap();
        let found = [from - Millis(1), from].map(|at| (story.codes(at), story.closes(at)[0]));
        assert_eq!(found, [(0, 1080), (1, 960)]);
    }
}

#[test]
fn a_withdrawn_revision_takes_its_proposal_with_it() {
    let mut story = Story::of(&[]);
    story.revise(Some(document(&[SHORTER])), "d", Some(LATER), None).unwrap();
    story.revise(None, "", None, Some(2)).unwrap();
    assert_eq!((story.closes(LATER), story.outcomes()), ([1080, 1080], vec![Some(Withdrawn)]));
}

#[test]
fn a_revision_that_is_planned_already_cannot_slip_past_the_approval() {
    let free: Edit = |it| it.companies[0].wanted.approvals.clear();
    let rows: [[&[Edit]; 3]; 2] =
        [[&[free], &[free, CODES], &[]], [&[COPY], &[COPY, COPY_SHORTER], &[COPY, TO_COPY]]];
    for [first, planned, then] in rows {
        let mut story = Story::of(first);
        story.revise(Some(document(planned)), "d", Some(LATER), None).unwrap();
        let Err(Rejection::Problems(problems)) = story.revise(Some(document(then)), "d", None, None) else {
            panic!("it was applied")
        };
        assert!(problems[0].reason.contains("without the approval of cmp_aurora"), "{problems:?}");
    }
}

#[test]
fn a_proposal_that_would_change_more_than_it_shows_is_not_applied() {
    let mut story = Story::of(&[COPY]);
    story.revise(Some(document(&[COPY, COPY_SHORTER])), "d", Some(LATER), None).unwrap();
    story.apply(&[COPY, TO_COPY, CODES]);
    for now in [story.now, LATER] {
        story.now = now;
        assert!(matches!(story.decide(Approved), Err(ProposalRejection::Outdated(_))), "{now}");
    }
}

#[test]
fn a_shared_definition_stays_while_a_waiting_company_uses_it() {
    let retired: Edit = |it| {
        it.calendars.clear();
        it.flows.iter_mut().for_each(|it| it.wanted.calendar_id = None);
    };
    let mut story = Story::of(&[]);
    story.apply(&[retired]);
    assert_eq!((story.closes(story.now)[0], story.apply(&[retired])), (1080, 0));
    story.decide(Approved).unwrap();
    story.apply(&[retired]);
    assert_eq!(story.directory.calendars(story.now).count(), 0);
}

#[test]
fn a_contract_version_without_a_date_counts_from_the_approval() {
    let second: Edit = |it| it.contracts.push(placed("contract", contract("aurora", "aurora", 2)));
    let mut story = Story::of(&[]);
    story.apply(&[CODES, second]);
    assert_eq!(story.apply(&[CODES, second]), 0);
    story.now = LATER;
    story.decide(Approved).unwrap();
    assert_eq!(story.directory.contract_version(&id("ctr_aurora"), 2).unwrap().effective_at, LATER);
}

const EXAM: Edit = |it| it.companies[0].wanted.exam = Some(Box::new(samples::exam("aurora")));

impl Story {
    fn certify(&mut self, change: CertificationChange) {
        let fact =
            self.directory.change_certification(self.now, id("cmp_aurora"), id("agt_anna"), change).unwrap();
        self.take(fact.as_slice());
    }

    fn certified(&self, at: Timestamp) -> bool {
        self.directory.certified(&id("agt_anna"), &id("cmp_aurora"), at)
    }
}

#[test]
fn a_certification_ends_at_its_expiry_or_with_the_grace_of_a_new_version() {
    let newer: Edit = |it| it.companies[0].wanted.exam.as_mut().unwrap().version = 2;
    for (edits, day_count) in [(&[EXAM, RINGS], 100), (&[EXAM, newer], 10)] {
        let mut story = Story::of(&[EXAM]);
        assert!(
            !story.certified(story.now)
                && story.directory.certified(&id("agt_anna"), &id("cmp_borealis"), NOW)
        );
        story.certify(CertificationChange::Grant { author: "sven".to_owned() });
        story.apply(edits);
        let end = story.directory.next_change_after(story.now).unwrap();
        assert_eq!(end.since(NOW).0 / DAY.0, day_count);
        assert!(story.certified(end - Millis(1)) && !story.certified(end));
    }
}

#[test]
fn a_pass_that_is_reported_again_does_not_undo_a_revocation() {
    let mut story = Story::of(&[EXAM]);
    let pass = CertificationChange::Pass { exam_version: 1, attempt_number: 1, passed_at: story.now };
    story.certify(pass.clone());
    assert!(story.certified(story.now));
    story.certify(CertificationChange::Revoke { author: "sven".to_owned() });
    story.certify(pass);
    assert!(!story.certified(story.now));
}

#[test]
fn a_warning_begins_two_weeks_before_a_queue_loses_its_last_certified_agent() {
    let mut story = Story::of(&[EXAM]);
    let warnings = |story: &Story, at| story.directory.certification_warnings(&id("cmp_aurora"), at);
    assert_eq!(warnings(&story, story.now), [(id("que_aurora"), None)]);
    let end = story.now + Millis(100 * DAY.0);
    story.certify(CertificationChange::Grant { author: "sven".to_owned() });
    assert_eq!(warnings(&story, end - CERTIFICATION_WARNING - Millis(1)), []);
    assert_eq!(warnings(&story, end - CERTIFICATION_WARNING), [(id("que_aurora"), Some(end))]);
}

/// The directory log holds the digests of proposals, and `trunkline replay` prints the state hash.
#[test]
fn the_digest_of_a_proposal_and_the_state_hash_are_pinned() {
    let awkward: Edit = |it| it.companies[0].wanted.wrap_up_codes[0].meaning = "\"Zoë's\" \\ 語".to_owned();
    let mut story = Story::of(&[]);
    story.revise(Some(document(&[CODES, awkward, SHORTER])), "d", Some(LATER), None).unwrap();
    let digest = story.last().digest;
    story.decide(Rejected).unwrap();
    let trunk = Trunk::new(TrunkId::from_name("main").unwrap(), samples::AWKWARD_TEXT.to_owned());
    let limited = Trunk { line_count: 30, caller_id: Some(samples::phone("+4930555012")), ..trunk.clone() };
    let (shares, author) = (vec![SiteShare { site: "north".to_owned(), percent: 100 }], "ada".to_owned());
    story.take(&[
        samples::revision(9, LATER.0),
        DirectoryFact::OperatorDefined(Operator { trunks: vec![trunk, limited], ..samples::operator() }),
        DirectoryFact::DefinitionRetired { kind: DefinitionKind::Person, key: "ines".to_owned() },
        DirectoryFact::CertificationGranted(samples::certification("anna", "aurora", LATER)),
        DirectoryFact::TrafficMoved { shares, percent_per_minute: 10, at_once: false, author, moved_at: NOW },
    ]);
    assert_eq!(
        [digest, story.directory.state_hash().to_string()],
        [
            "de89f010ed0050420ad4bad7aed6221010ac13cb165ebc0488547ee95f6d7cf6",
            "1a26ff1e0436ab55849708c35d307cb046b3375e82647d5b48906ea6307975e7"
        ]
    );
}
