mod drafts;
pub(super) mod oversight;

use trunkline_model::facts::quality::*;
use trunkline_model::facts::{Company, ContactFact, DirectoryFact, Operator};
use trunkline_model::samples;
use trunkline_model::vocabulary::{Millis, RatingScale, Term, TermMetric, TermPeriod};

use super::{NOON, Sample, euros, id};

pub fn quality() -> Vec<Sample<QualityFact>> {
    let mut samples = evaluations();
    samples.extend(figures());
    samples.extend(oversight::exams_and_trials());
    samples.extend(speech());
    samples.extend(drafts::facts());
    samples
}

pub fn ratings() -> Vec<Sample<ContactFact>> {
    let (contact_id, company_id) = (id("ctc_one"), id("cmp_aurora"));
    vec![(
        "",
        ContactFact::ContactRated { contact_id, company_id, scale: RatingScale::Nps, rating: 10 },
        "rated 10 for nps",
    )]
}

pub fn definitions() -> Vec<Sample<DirectoryFact>> {
    let company = Company {
        evaluation_forms: vec![form()],
        contact_reasons: vec![ReasonGroup {
            topic: "Booking".to_owned(),
            reasons: vec!["Change".to_owned()],
        }],
        terms: vec![Term::new("Satisfaction", TermMetric::Csat, TermPeriod::Month)],
        ..samples::company("aurora")
    };
    let operator = Operator { scorecards: vec![scorecard()], ..samples::operator() };
    vec![
        (
            "quality",
            DirectoryFact::CompanyDefined(company),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "choices",
            DirectoryFact::CompanyDefined(Company {
                evaluation_forms: vec![form_with_choices()],
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "scorecards",
            DirectoryFact::OperatorDefined(operator),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
    ]
}

fn form() -> EvaluationForm {
    let question = EvaluationQuestion {
        answer: AnswerKind::No,
        optional: true,
        critical: Some(ErrorClass::Compliance),
        fatal: true,
        condition_key: "paid".to_owned(),
        condition_yes: true,
        ..EvaluationQuestion::new("card", "Read the card number aloud")
    };
    EvaluationForm {
        form_id: id("frm_voice"),
        company_id: id("cmp_aurora"),
        title: "Voice".to_owned(),
        queues: vec![id("que_orders")],
        shares: true,
        pass_basis_points: 8_500,
        sample_count: 2,
        groups: vec![EvaluationGroup { title: "Payment".to_owned(), weight: 5, questions: vec![question] }],
    }
}

fn form_with_choices() -> EvaluationForm {
    let choice = |text: &str, point_count| EvaluationChoice { text: text.to_owned(), point_count };
    let question = EvaluationQuestion {
        answer: AnswerKind::Choice,
        point_count_max: 2,
        choices: vec![choice("The total", 2), choice("No price", 0)],
        guidance: "One total for all travellers".to_owned(),
        ..EvaluationQuestion::new("price", "Quoted the price")
    };
    EvaluationForm {
        groups: vec![EvaluationGroup { title: "Handling".to_owned(), weight: 1, questions: vec![question] }],
        ..form()
    }
}

fn scorecard() -> Scorecard {
    Scorecard {
        scorecard_id: id("scd_sales"),
        title: "Sales".to_owned(),
        teams: vec![id("tem_early")],
        parts: vec![ScorecardPart {
            metric: KpiMetric::Results,
            weight: 30,
            floor_hundredths: 3_000,
            target_hundredths: 5_000,
            wrap_up_codes: vec!["sold".to_owned()],
        }],
        evaluation_count_min: 4,
        bonus: Some(euros(300_000_000)),
    }
}

fn evaluations() -> Vec<Sample<QualityFact>> {
    let answers = || vec![QuestionAnswer { key: "card".to_owned(), point_count: Some(1) }];
    let mark = || EvaluationMark {
        recording: 1,
        offset_ms: Millis(85_000),
        key: "card".to_owned(),
        comment: "Paused in time".to_owned(),
    };
    let assessment = || Assessment { answers: answers(), marks: vec![mark()], feedback: "Clear".to_owned() };
    let author = || "sven".to_owned();
    vec![
        (
            "",
            QualityFact::FormVersionAdopted { company_id: id("cmp_aurora"), version: 4, form: form() },
            "frm_voice is used in version 4",
        ),
        (
            "choices",
            QualityFact::FormVersionAdopted {
                company_id: id("cmp_aurora"),
                version: 5,
                form: form_with_choices(),
            },
            "frm_voice is used in version 5",
        ),
        (
            "",
            QualityFact::SampleDrawn {
                company_id: id("cmp_aurora"),
                form_id: id("frm_voice"),
                from: NOON,
                to: NOON + Millis(604_800_000),
                seed: "5d1c".to_owned(),
                part_count: 900,
            },
            "sample for frm_voice drawn from 900 parts",
        ),
        (
            "",
            QualityFact::EvaluationAssigned {
                company_id: id("cmp_aurora"),
                evaluation_id: id("evl_one"),
                contact_id: id("ctc_one"),
                agent_id: id("agt_anna"),
                queue_id: id("que_orders"),
                ended_at: NOON,
                form_id: id("frm_voice"),
                form_version: 4,
                target: "low_rating".to_owned(),
                draft_requested: false,
            },
            "evl_one of agt_anna assigned: low_rating",
        ),
        (
            "",
            QualityFact::EvaluationSubmitted {
                company_id: id("cmp_aurora"),
                evaluation_id: id("evl_one"),
                contact_id: id("ctc_one"),
                author: author(),
                assessment: assessment(),
            },
            "evl_one submitted",
        ),
        (
            "",
            QualityFact::EvaluationReleased {
                company_id: id("cmp_aurora"),
                evaluation_id: id("evl_one"),
                appeal_until: NOON,
            },
            "evl_one released",
        ),
        (
            "",
            QualityFact::EvaluationCancelled {
                company_id: id("cmp_aurora"),
                evaluation_id: id("evl_one"),
                author: author(),
            },
            "evl_one cancelled",
        ),
        (
            "",
            QualityFact::AppealRaised {
                company_id: id("cmp_aurora"),
                evaluation_id: id("evl_one"),
                contact_id: id("ctc_one"),
                keys: vec!["card".to_owned()],
                comment: "I paused".to_owned(),
                author: String::new(),
            },
            "evl_one appealed: card",
        ),
        (
            "client",
            QualityFact::AppealRaised {
                company_id: id("cmp_aurora"),
                evaluation_id: id("evl_one"),
                contact_id: id("ctc_one"),
                author: author(),
                keys: vec!["card".to_owned()],
                comment: "No pause".to_owned(),
            },
            "evl_one appealed by the client: card",
        ),
        (
            "",
            QualityFact::EvaluationCorrected {
                company_id: id("cmp_aurora"),
                evaluation_id: id("evl_one"),
                contact_id: id("ctc_one"),
                author: author(),
                answers: answers(),
                comment: "Misheard".to_owned(),
            },
            "evl_one corrected",
        ),
        (
            "",
            QualityFact::AppealDecided {
                company_id: id("cmp_aurora"),
                evaluation_id: id("evl_one"),
                contact_id: id("ctc_one"),
                author: author(),
                answers: answers(),
                comment: "Agreed".to_owned(),
            },
            "appeal of evl_one decided",
        ),
        (
            "",
            QualityFact::CoachingNoteAdded {
                company_id: id("cmp_aurora"),
                evaluation_id: id("evl_one"),
                contact_id: id("ctc_one"),
                author: author(),
                comment: "Ask before a hold".to_owned(),
            },
            "coaching note on evl_one",
        ),
        (
            "",
            QualityFact::CalibrationOpened {
                company_id: id("cmp_aurora"),
                calibration_id: id("clb_one"),
                contact_id: id("ctc_one"),
                agent_id: id("agt_anna"),
                form_id: id("frm_voice"),
                form_version: 4,
                author: author(),
            },
            "clb_one opened",
        ),
        (
            "",
            QualityFact::CalibrationScored {
                company_id: id("cmp_aurora"),
                calibration_id: id("clb_one"),
                contact_id: id("ctc_one"),
                author: author(),
                assessment: assessment(),
            },
            "clb_one scored",
        ),
        (
            "",
            QualityFact::CalibrationClosed {
                company_id: id("cmp_aurora"),
                calibration_id: id("clb_one"),
                author: author(),
            },
            "clb_one closed",
        ),
    ]
}

fn figures() -> Vec<Sample<QualityFact>> {
    let statement = KpiStatement {
        month: "2026-02".to_owned(),
        revision: 2,
        scorecard: scorecard(),
        measures: vec![KpiMeasure { numerator: 42, denominator: 1 }],
        quality_month_count: 1,
        payroll_month: "2026-03".to_owned(),
        payable: Some(euros(15_000_000)),
        work: vec![CompanyWork { company_id: id("cmp_aurora"), connected_ms: Millis(3_600_000) }],
    };
    let contest = Contest {
        contest_id: id("cst_one"),
        title: "Spring".to_owned(),
        metric: KpiMetric::Results,
        wrap_up_codes: vec!["sold".to_owned()],
        from: NOON,
        to: NOON + Millis(604_800_000),
        quality_floor_basis_points: 8_000,
    };
    let figures = vec![TermFigure { term: "CSAT".to_owned(), numerator: 70, denominator: 100 }];
    vec![
        (
            "",
            QualityFact::ContactReasonChosen {
                company_id: id("cmp_aurora"),
                contact_id: id("ctc_one"),
                agent_id: id("agt_anna"),
                reason: "Booking/Change".to_owned(),
            },
            "reason for contact: Booking/Change",
        ),
        (
            "",
            QualityFact::QualityTermsPublished {
                company_id: id("cmp_aurora"),
                month: "2026-02".to_owned(),
                revision: 1,
                figures,
            },
            "quality terms of 2026-02 published, revision 1",
        ),
        (
            "",
            QualityFact::KpiStated { agent_id: id("agt_anna"), statement },
            "KPI of 2026-02 stated, revision 2",
        ),
        (
            "",
            QualityFact::ContestOpened { company_id: id("cmp_aurora"), contest, author: "sven".to_owned() },
            "cst_one opened on results",
        ),
        (
            "",
            QualityFact::ContestEntryChanged {
                company_id: id("cmp_aurora"),
                contest_id: id("cst_one"),
                agent_id: id("agt_anna"),
                entered: true,
            },
            "agt_anna entered cst_one",
        ),
    ]
}

fn speech() -> Vec<Sample<QualityFact>> {
    let part = SpeechPart {
        agent_id: id("agt_anna"),
        measured_ms: Millis(52_000),
        agent_ms: Millis(26_000),
        customer_ms: Millis(18_000),
        overtalk_ms: Millis(2_000),
        silence_ms: Millis(6_000),
    };
    let phrase =
        PhraseResult { agent_id: id("agt_anna"), phrase: "Promise".to_owned(), forbidden: true, found: true };
    vec![
        (
            "",
            QualityFact::RecordingAnalysed {
                company_id: id("cmp_aurora"),
                contact_id: id("ctc_one"),
                recording: 1,
                parts: vec![part],
                transcript_requested: true,
            },
            "speech in recording 1 measured",
        ),
        (
            "",
            QualityFact::TranscriptStored {
                company_id: id("cmp_aurora"),
                contact_id: id("ctc_one"),
                recording: 1,
                model: "whisper-1".to_owned(),
                masked_count: 2,
                phrases: vec![phrase],
            },
            "recording 1 transcribed by whisper-1, spans masked: 2",
        ),
        (
            "",
            QualityFact::TranscriptionFailed {
                company_id: id("cmp_aurora"),
                contact_id: id("ctc_one"),
                recording: 2,
                reason: "expired".to_owned(),
            },
            "recording 2 gets no transcript: expired",
        ),
    ]
}
