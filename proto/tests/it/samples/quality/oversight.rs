//! Proposals, exams, certifications and trials.

use trunkline_model::facts::quality::{
    CriterionKind, DefectExample, DefectSeverity, DefectStatus, QualityFact, TrialCriterion, TrialVerdict,
};
use trunkline_model::facts::{
    ApprovalScope, Calendar, Certification, Company, DefinitionKind, DirectoryFact, Exam, HoursChange,
    Proposal, ProposalOutcome, Trial,
};
use trunkline_model::samples;
use trunkline_model::vocabulary::Millis;

use crate::samples::{NOON, Sample, id};

pub fn oversight() -> Vec<Sample<DirectoryFact>> {
    let trial = Trial {
        trial_id: id("trl_march"),
        first_date: "2026-03-01".to_owned(),
        last_date: "2026-03-31".to_owned(),
        terms: vec!["service level".to_owned()],
        evaluation_count_min: 40,
    };
    let company = Company {
        approvals: vec![ApprovalScope::Scripts, ApprovalScope::Hours],
        exam: Some(Box::new(Exam { drawn_count: 1, ..samples::exam("aurora") })),
        trial: Some(Box::new(trial)),
        ..samples::company("aurora")
    };
    let calendar = Calendar {
        calendar_id: id("cal_office"),
        name: String::new(),
        time_zone: "Europe/Berlin".to_owned(),
        open: Vec::new(),
        closed_dates: vec!["2026-12-25".to_owned()],
        open_dates: Vec::new(),
        special_days: Vec::new(),
    };
    let pin = |pinned| DirectoryFact::CalendarPinned {
        company_id: id("cmp_aurora"),
        calendar_id: id("cal_office"),
        pinned,
    };
    let hours = HoursChange {
        kind: DefinitionKind::Flow,
        key: "flw_aurora".to_owned(),
        before: Vec::new(),
        after: vec![calendar],
    };
    vec![
        (
            "overseen",
            DirectoryFact::CompanyDefined(company),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "",
            DirectoryFact::ChangeProposed(Proposal {
                proposal_id: id("prp_7-1"),
                company_id: id("cmp_aurora"),
                scopes: vec![ApprovalScope::Hours],
                facts: vec![pin(false)],
                hours: vec![hours],
                planned_at: Some(NOON + Millis(60_000)),
                proposed_at: NOON,
                digest: "5f".repeat(32),
            }),
            "proposal prp_7-1 waits for cmp_aurora: hours",
        ),
        (
            "",
            DirectoryFact::ProposalDecided {
                proposal_id: id("prp_7-1"),
                outcome: ProposalOutcome::Overridden,
                author: "ada".to_owned(),
                reason: "Storm".to_owned(),
                decided_at: NOON,
            },
            "proposal prp_7-1 overridden",
        ),
        ("", pin(true), "cmp_aurora keeps the old hours of cal_office"),
        (
            "",
            DirectoryFact::CertificationGranted(Certification {
                company_id: id("cmp_aurora"),
                agent_id: id("agt_anna"),
                exam_version: 2,
                attempt_number: 3,
                author: "sven".to_owned(),
                granted_at: NOON,
                expires_at: NOON + Millis(86_400_000),
            }),
            "agt_anna certified for cmp_aurora until 2026-03-03T12:00:00.000Z",
        ),
        (
            "",
            DirectoryFact::CertificationRevoked {
                company_id: id("cmp_aurora"),
                agent_id: id("agt_anna"),
                author: "sven".to_owned(),
                revoked_at: NOON,
            },
            "agt_anna no longer certified for cmp_aurora",
        ),
        (
            "",
            DirectoryFact::NewsHoldsChanged {
                company_id: id("cmp_aurora"),
                held_agent_ids: vec![id("agt_anna"), id("agt_ben")],
                released_agent_ids: vec![id("agt_carla")],
                expires_at: NOON,
            },
            "agents with unread news of cmp_aurora: 2 held until 2026-03-02T12:00:00.000Z, 1 released",
        ),
        (
            "articles",
            DirectoryFact::CompanyDefined(Company {
                approvals: vec![ApprovalScope::Articles],
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
    ]
}

pub fn exams_and_trials() -> Vec<Sample<QualityFact>> {
    let criterion = TrialCriterion {
        kind: CriterionKind::Term,
        term: "service level".to_owned(),
        unit: "share".to_owned(),
        target_number: 8_000,
        value_number: 8_412,
        measured: true,
        more_is_better: true,
        met: true,
    };
    vec![
        (
            "",
            QualityFact::ExamBegun {
                company_id: id("cmp_aurora"),
                agent_id: id("agt_anna"),
                exam_id: id("exm_aurora"),
                exam_version: 2,
                attempt_number: 3,
                seed: "5f2a".to_owned(),
                deadline_at: NOON,
            },
            "agt_anna began exm_aurora, attempt 3",
        ),
        (
            "",
            QualityFact::ExamSubmitted {
                company_id: id("cmp_aurora"),
                agent_id: id("agt_anna"),
                attempt_number: 3,
                right_count: 8,
                question_count: 10,
                passed: true,
            },
            "agt_anna passed with 8 of 10",
        ),
        (
            "",
            QualityFact::DefectRaised {
                company_id: id("cmp_aurora"),
                trial_id: id("trl_march"),
                defect_id: id("dfc_one"),
                severity: DefectSeverity::Blocking,
                title: "Old prices".to_owned(),
                owner: "sven".to_owned(),
                due_date: "2026-03-09".to_owned(),
                examples: vec![DefectExample { contact_id: id("ctc_one"), comment: "At 1:10".to_owned() }],
                author: "ines".to_owned(),
            },
            "dfc_one raised: Blocking",
        ),
        (
            "",
            QualityFact::DefectChanged {
                company_id: id("cmp_aurora"),
                defect_id: id("dfc_one"),
                status: DefectStatus::Fixed,
                owner: "sven".to_owned(),
                due_date: "2026-03-09".to_owned(),
                comment: "Briefed".to_owned(),
                author: "sven".to_owned(),
            },
            "dfc_one changed: Fixed",
        ),
        (
            "",
            QualityFact::TrialDecided {
                company_id: id("cmp_aurora"),
                trial_id: id("trl_march"),
                verdict: TrialVerdict::Extend,
                first_date: "2026-03-01".to_owned(),
                last_date: "2026-04-15".to_owned(),
                criteria: vec![criterion],
                comment: "Two more weeks".to_owned(),
                author: "ines".to_owned(),
            },
            "trl_march decided: Extend",
        ),
    ]
}
