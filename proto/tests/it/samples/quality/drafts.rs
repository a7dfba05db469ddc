//! Drafts by a language model.

use trunkline_model::facts::quality::*;
use trunkline_model::vocabulary::Millis;

use super::super::{NOON, Sample, id};

pub fn facts() -> Vec<Sample<QualityFact>> {
    let usage =
        || ModelUsage { month: "2026-12".to_owned(), model: "llama-3.3-70b".to_owned(), token_count: 1_840 };
    let failed = |evaluation_id, failure| QualityFact::DraftFailed {
        company_id: id("cmp_aurora"),
        contact_id: id("ctc_one"),
        evaluation_id,
        usage: usage(),
        failure,
    };
    let answer = DraftAnswer {
        key: "price".to_owned(),
        point_count: Some(1),
        setup: "5f0c1e7a9b3d2c4e6a8b0d1f".to_owned(),
        shown: true,
        quotation: "That is 70 euros".to_owned(),
        recording: 1,
        offset_ms: Millis(126_000),
        message_number: 0,
    };
    let in_thread = DraftAnswer { recording: 0, offset_ms: Millis(0), message_number: 4, ..answer.clone() };
    vec![
        (
            "draft",
            QualityFact::EvaluationAssigned {
                company_id: id("cmp_aurora"),
                evaluation_id: id("evl_one"),
                contact_id: id("ctc_one"),
                agent_id: id("agt_anna"),
                queue_id: id("que_orders"),
                ended_at: NOON,
                form_id: id("frm_voice"),
                form_version: 4,
                target: "manual".to_owned(),
                draft_requested: true,
            },
            "evl_one of agt_anna assigned: manual",
        ),
        (
            "",
            QualityFact::SummaryRequested { company_id: id("cmp_aurora"), contact_id: id("ctc_one") },
            "summary requested",
        ),
        (
            "",
            QualityFact::SummaryDrafted {
                company_id: id("cmp_aurora"),
                contact_id: id("ctc_one"),
                usage: usage(),
                message_number: 7,
                summary: "The customer moved a booking.".to_owned(),
                wrap_up_code: "changed".to_owned(),
            },
            "summary drafted by llama-3.3-70b, tokens: 1840",
        ),
        (
            "",
            QualityFact::EvaluationDrafted {
                company_id: id("cmp_aurora"),
                contact_id: id("ctc_one"),
                evaluation_id: id("evl_one"),
                usage: usage(),
                answers: vec![answer, in_thread],
            },
            "evl_one drafted by llama-3.3-70b, tokens: 1840",
        ),
        ("", failed(Some(id("evl_one")), DraftFailure::BadAnswer), "evl_one gets no draft: bad_answer"),
        ("summary", failed(None, DraftFailure::LimitReached), "no summary: limit_reached"),
    ]
}
