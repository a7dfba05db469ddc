use std::collections::BTreeMap;

use trunkline_model::facts::{DirectoryFact, ExamQuestion, Queue};
use trunkline_model::kernel::{Decider as _, replay};
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::Cell;

use super::*;

const MINUTE: i64 = 60_000;

/// Five of twenty questions, each with one right option of four.
fn company(topic: &str) -> DirectoryFact {
    let question = |number: u32| ExamQuestion {
        text: format!("{topic} {number}"),
        right: vec!["right".to_owned()],
        wrong: ["one", "two", "three"].map(str::to_owned).to_vec(),
    };
    let exam = Exam { drawn_count: 5, questions: (0..20).map(question).collect(), ..samples::exam("aurora") };
    DirectoryFact::CompanyDefined(Company { exam: Some(Box::new(exam)), ..samples::company("aurora") })
}

struct Sitting {
    directory: Directory,
    rows: BTreeMap<String, Vec<u8>>,
}

impl Sitting {
    fn new() -> Self {
        let facts = [
            samples::revision(1, 0),
            company("Fares"),
            DirectoryFact::QueueDefined(samples::queue("orders")),
            DirectoryFact::AgentDefined(samples::agent("anna")),
        ];
        Self { directory: replay(&facts), rows: BTreeMap::new() }
    }

    fn begin(&mut self, minute: i64, random: &str) -> Result<Vec<DrawnQuestion>, ExamRejection> {
        let mut decision =
            Decision::new(&mut self.rows, &self.directory, Cell(0), Timestamp(minute * MINUTE));
        begin(&mut decision, &id("agt_anna"), &id("exm_aurora"), random).map(|(_, questions)| questions)
    }

    /// Answers the first `right_count` questions right, and the others with every option.
    fn submit(
        &mut self,
        minute: i64,
        questions: &[DrawnQuestion],
        right_count: usize,
    ) -> Result<(u32, bool), ExamRejection> {
        let answer = |(place, it): (usize, &DrawnQuestion)| -> BTreeSet<u32> {
            (0..)
                .zip(&it.options)
                .filter(|(_, it)| *it == "right" || place >= right_count)
                .map(|(index, _)| index)
                .collect()
        };
        let answers: Vec<_> = questions.iter().enumerate().map(answer).collect();
        let number =
            last_attempt(&self.rows, &id("cmp_aurora"), &id("agt_anna")).map_or(1, |it| it.attempt_number);
        let mut decision =
            Decision::new(&mut self.rows, &self.directory, Cell(0), Timestamp(minute * MINUTE));
        submit(&mut decision, &id("agt_anna"), &id("exm_aurora"), number, &answers)
            .map(|(it, _)| (it.right_count, it.passed))
    }
}

#[test]
fn the_pass_mark_is_reached_exactly_and_a_second_submission_changes_nothing() {
    for (right_count, passed) in [(3, false), (4, true), (5, true)] {
        let mut sitting = Sitting::new();
        let questions = sitting.begin(0, "a").unwrap();
        assert_eq!(sitting.submit(1, &questions, right_count as usize), Ok((right_count, passed)));
        assert_eq!(sitting.submit(2, &questions, 5), Ok((right_count, passed)));
        assert_eq!(passes_since(&sitting.rows, Timestamp(MINUTE), 10).len(), usize::from(passed));
    }
}

#[test]
fn the_seed_draws_the_questions_and_shuffles_their_options() {
    let mut sitting = Sitting::new();
    let questions = sitting.begin(0, "a").unwrap();
    assert!(sitting.begin(29, "b").unwrap() == questions, "a reload shows the attempt in progress");
    assert!(Sitting::new().begin(0, "b").unwrap() != questions);
    assert!(questions.iter().any(|it| it.options[0] != "right"));
}

#[test]
fn an_attempt_has_a_time_limit_and_a_pause_after_it() {
    let mut sitting = Sitting::new();
    assert_eq!(sitting.submit(0, &[], 0), Err(ExamRejection::NotBegun));
    let questions = sitting.begin(0, "a").unwrap();
    assert_eq!(sitting.submit(1, &questions[1..], 4), Err(ExamRejection::BadAnswers(5)));
    assert_eq!(sitting.submit(31, &questions, 5), Err(ExamRejection::TimeOver(Timestamp(30 * MINUTE))));
    assert_eq!(sitting.begin(89, "b").err(), Some(ExamRejection::TooEarly(Timestamp(90 * MINUTE))));
    let questions = sitting.begin(90, "b").unwrap();
    assert_eq!(sitting.submit(120, &questions, 5), Ok((5, true)));
}

#[test]
fn an_attempt_is_never_marked_against_questions_that_the_agent_did_not_read() {
    for (changed_at, result) in [(2 * MINUTE, Ok((5, true))), (MINUTE, Err(ExamRejection::NotBegun))] {
        let mut sitting = Sitting::new();
        let questions = sitting.begin(1, "a").unwrap();
        [samples::revision(2, changed_at), company("Refunds")]
            .iter()
            .for_each(|it| sitting.directory.evolve(it));
        assert_eq!(sitting.submit(3, &questions, 5), result);
        assert_eq!(sitting.begin(4, "b").is_ok(), result.is_err());
    }
}

#[test]
fn an_agent_whom_no_queue_of_the_company_could_ring_does_not_see_its_questions() {
    let mut sitting = Sitting::new();
    let queue = Queue { required_skills: vec!["skl_dutch".parse().unwrap()], ..samples::queue("orders") };
    [samples::revision(2, 0), DirectoryFact::QueueDefined(queue)]
        .iter()
        .for_each(|it| sitting.directory.evolve(it));
    assert_eq!(sitting.begin(0, "a").err(), Some(ExamRejection::UnknownExam));
}

/// Logged seeds end in the digest of the pool. An attempt whose digest no longer matches is void.
#[test]
fn seeds_and_the_papers_that_they_draw_are_pinned() {
    let mut sitting = Sitting::new();
    [samples::revision(2, 0), company(samples::AWKWARD_TEXT)]
        .iter()
        .for_each(|it| sitting.directory.evolve(it));
    let paper = sitting.begin(0, "a").unwrap();
    let paper = paper
        .iter()
        .map(|it| format!("{} {}", it.text.replace(samples::AWKWARD_TEXT, "no."), it.options.join(",")));
    let seed = last_attempt(&sitting.rows, &id("cmp_aurora"), &id("agt_anna")).unwrap().seed;
    assert_eq!(
        [seed].into_iter().chain(paper).collect::<Vec<_>>(),
        [
            "a-4fb55446e1aa3e40899f7819",
            "no. 14 three,one,two,right",
            "no. 15 right,two,one,three",
            "no. 1 two,one,right,three",
            "no. 3 one,three,two,right",
            "no. 6 three,two,one,right"
        ]
    );
}

#[test]
fn the_digest_of_a_question_with_every_unicode_character_is_pinned() {
    let mut exam = samples::exam("aurora");
    exam.questions[0].text = ('\0'..=char::MAX).collect();
    assert_eq!(pool_digest(&exam), "bddf887c728139a64784dc78");
}
