use trunkline_model::facts::{Correction, Figure, FiguresPublished, ReportFact};
use trunkline_model::vocabulary::Timestamp;

use super::{Sample, id};

fn figure(queue: Option<&str>, name: &str, numerator: u64, denominator: u64) -> Figure {
    let queue_id = queue.map(id);
    Figure { queue_id, name: name.to_owned(), definition_version: 3, numerator, denominator }
}

pub fn reports() -> Vec<Sample<ReportFact>> {
    let day = FiguresPublished {
        company_id: id("cmp_aurora"),
        period: "2026-03-02".to_owned(),
        time_zone: "Europe/Berlin".to_owned(),
        from: Timestamp(1_772_406_000_000),
        to: Timestamp(1_772_492_400_000),
        revision: 2,
        figures: vec![
            figure(None, "answered", 931, 1),
            figure(None, "service_level", 812, 1_001),
            figure(Some("que_aurora"), "answered", 931, 1),
            figure(Some("que_aurora"), "service_level", 812, 1_001),
        ],
        corrections: vec![Correction {
            queue_id: Some(id("que_aurora")),
            name: "answered".to_owned(),
            old_numerator: 930,
            old_denominator: 1,
            new_numerator: 931,
            new_denominator: 1,
        }],
        cause: Some(id("evt_c-01jnf9h3zqv7e0w1m2x4k5t6r8-10")),
        rules_version: 0,
        rule_change: String::new(),
    };
    let month = FiguresPublished {
        period: "2026-03".to_owned(),
        revision: 1,
        figures: vec![figure(None, "entered", 0, 1), figure(None, "service_level", 0, 0)],
        corrections: vec![],
        cause: None,
        ..day.clone()
    };
    let recounted = FiguresPublished {
        cause: None,
        rules_version: 1,
        rule_change: "A transfer is no second call.".to_owned(),
        ..day.clone()
    };
    vec![
        (
            "rules",
            ReportFact::FiguresPublished(recounted),
            "4 figures of cmp_aurora for 2026-03-02 published again, 1 corrected under corrected counting rules",
        ),
        (
            "",
            ReportFact::FiguresPublished(day),
            "4 figures of cmp_aurora for 2026-03-02 published again, 1 corrected because of evt_…8-10",
        ),
        ("bare", ReportFact::FiguresPublished(month), "2 figures of cmp_aurora for 2026-03 published"),
    ]
}
