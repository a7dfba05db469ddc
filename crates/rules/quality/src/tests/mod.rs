//! Tests of evaluations and figures, on a cell whose rows are in memory.

mod bots;
mod drafts;
mod evaluations;
mod figures;
mod reviews;
mod scores;

use std::collections::BTreeMap;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::quality::*;
use trunkline_model::facts::{AgentFact, Company, ContactFact, DirectoryFact, Operator, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, Call, FactRecorder, id};
use trunkline_model::vocabulary::{Cell, ContactEndCause, EvaluationId, Millis, Party, Timestamp};

use crate::evaluations::{self as rules, ContactPart, Evaluation};
use crate::{Decision, LocalMonth, Rejection, fold_agent, fold_contact, fold_quality};

fn at(text: &str) -> Timestamp {
    Timestamp(text.parse::<jiff::Timestamp>().unwrap().as_millisecond())
}

/// Noon of a day of March 2026. The first is a Sunday, and the clocks of Berlin change on the 29th.
fn day(number: i64) -> Timestamp {
    at("2026-03-01T11:00:00Z") + Millis((number - 1) * 86_400_000)
}

fn form(groups: Vec<(u32, Vec<EvaluationQuestion>)>) -> EvaluationForm {
    let group = |(weight, questions)| EvaluationGroup { title: "Group".to_owned(), weight, questions };
    EvaluationForm {
        form_id: id("frm_voice"),
        company_id: id("cmp_aurora"),
        title: "Voice".to_owned(),
        queues: Vec::new(),
        shares: false,
        pass_basis_points: 8_000,
        sample_count: 2,
        groups: groups.into_iter().map(group).collect(),
    }
}

fn question(key: &str) -> EvaluationQuestion {
    EvaluationQuestion { optional: true, ..EvaluationQuestion::new(key, key) }
}

fn scale(key: &str, point_count_max: u16) -> EvaluationQuestion {
    EvaluationQuestion { answer: AnswerKind::Scale, point_count_max, ..question(key) }
}

/// A form whose score in percent is the sum of the points of its five questions.
fn percent_form() -> EvaluationForm {
    form(vec![(1, ["a", "b", "c", "d", "e"].map(|key| scale(key, 20)).to_vec())])
}

/// `a=1 b=-`, where the dash is N/A.
fn answers(text: &str) -> Vec<QuestionAnswer> {
    let answer = |(key, points): (&str, &str)| QuestionAnswer {
        key: key.to_owned(),
        point_count: points.parse().ok(),
    };
    text.split_whitespace().filter_map(|it| it.split_once('=')).map(answer).collect()
}

fn assessment(text: &str) -> Assessment {
    Assessment { answers: answers(text), ..Assessment::default() }
}

fn verdict(author: &str, base_revision: u32, changes: &str) -> rules::Verdict {
    rules::Verdict {
        author: author.to_owned(),
        base_revision,
        changes: answers(changes),
        comment: format!("{author}-text"),
    }
}

fn call(name: &str, agent: &str) -> Call {
    Call { agent_id: id(&format!("agt_{agent}")), ..samples::call(name) }
}

#[derive(Default, Clone)]
struct Scene {
    rows: BTreeMap<String, Vec<u8>>,
    directory: Directory,
    recorder: FactRecorder,
    facts: Vec<Recorded<QualityFact>>,
}

impl Scene {
    fn new(form: EvaluationForm) -> Self {
        let mut scene = Self::default();
        let company = Company { evaluation_forms: vec![form], ..samples::company("aurora") };
        let agents =
            ["anna", "bert", "cleo", "dirk"].map(|name| DirectoryFact::AgentDefined(samples::agent(name)));
        scene.define(
            Timestamp(0),
            [DirectoryFact::OperatorDefined(samples::operator()), DirectoryFact::CompanyDefined(company)],
        );
        scene.define(Timestamp(0), agents);
        scene
    }

    fn define(&mut self, from: Timestamp, facts: impl IntoIterator<Item = DirectoryFact>) {
        for fact in [samples::revision(self.directory.revision() + 1, from.0)].into_iter().chain(facts) {
            self.directory.fold(&self.recorder.write(from.0, fact));
        }
    }

    fn company(&self) -> Company {
        self.directory.company(&id("cmp_aurora"), Timestamp(i64::MAX)).unwrap().clone()
    }

    fn use_scorecard(&mut self, from: Timestamp, card: Scorecard) {
        self.define(
            from,
            [DirectoryFact::OperatorDefined(Operator { scorecards: vec![card], ..samples::operator() })],
        );
    }

    fn month(&self, text: &str) -> LocalMonth {
        LocalMonth::parse(&self.directory, day(1), text).unwrap()
    }

    fn contact(&mut self, at: Timestamp, facts: impl IntoIterator<Item = ContactFact>) {
        facts.into_iter().for_each(|fact| fold_contact(&mut self.rows, &self.recorder.write(at.0, fact)));
    }

    fn agent(&mut self, at: Timestamp, fact: AgentFact) {
        fold_agent(&mut self.rows, &self.recorder.write(at.0, fact));
    }

    /// A recorded call of a minute. `then` comes between the agent's hanging up and the end.
    fn serve(&mut self, call: &Call, at: Timestamp, then: Vec<ContactFact>) {
        let Call { contact_id, company_id, queue_id, .. } = call.clone();
        let recorded = ContactFact::RecordingStarted {
            contact_id,
            company_id,
            queue_id,
            recording: 1,
            by: Party::System,
        };
        self.contact(at, [call.arrived(), call.requested(), call.connected(), recorded]);
        self.contact(
            at + Millis(60_000),
            [call.disconnected()].into_iter().chain(then).chain([call.ended(ContactEndCause::Completed)]),
        );
    }

    /// Runs a command as the owner does: a rejection changes nothing.
    fn decide<T>(
        &mut self,
        now: Timestamp,
        command: impl FnOnce(&mut Decision<'_>) -> Result<T, Rejection>,
    ) -> Result<T, Rejection> {
        let mut rows = self.rows.clone();
        let mut decision = Decision::new(&mut rows, &self.directory, Cell(0), now);
        let result = command(&mut decision)?;
        self.facts.extend(decision.into_facts());
        self.rows = rows;
        Ok(result)
    }

    fn assign(&mut self, call: &Call, target: &str) -> EvaluationId {
        let part = ContactPart::of(&self.rows, &call.contact_id, Some(&call.agent_id)).unwrap();
        self.decide(day(28), |it| rules::assign(it, part, target)).unwrap()
    }

    fn evaluation(&self, evaluation_id: &EvaluationId) -> Evaluation {
        rules::evaluation(&self.rows, evaluation_id).unwrap()
    }

    fn change(
        &mut self,
        now: Timestamp,
        evaluation_id: &EvaluationId,
        command: impl FnOnce(&mut Decision<'_>, &Evaluation) -> Result<(), Rejection>,
    ) -> Result<(), Rejection> {
        let before = self.evaluation(evaluation_id);
        self.decide(now, |it| command(it, &before))
    }

    /// Samples a served call, and releases Sven's answers.
    fn score(&mut self, call: &Call, now: Timestamp, given: &str) -> EvaluationId {
        let evaluation_id = self.assign(call, "");
        self.change(now, &evaluation_id, |decision, it| {
            rules::submit(decision, it, "sven", assessment(given), true)
        })
        .unwrap();
        evaluation_id
    }

    /// The log alone gives the owner's rows, also when a standby reads it twice.
    fn assert_replays(&self, before: &Self) {
        let mut rows = before.rows.clone();
        self.facts.iter().chain(&self.facts).for_each(|fact| fold_quality(&mut rows, fact));
        assert!(rows == self.rows);
    }
}
