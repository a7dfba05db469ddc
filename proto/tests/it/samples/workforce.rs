use trunkline_model::facts::workforce::{
    AdjustmentKind, ExcuseReason, ForecastAdjustment, ImportedDay, IntervalImport, IntervalImportKind,
    PatternDay, PatternDayKind, PlannedActivity, PlannedKind, RequestStatus, Shift, WorkPattern,
    WorkforceFact as Fact,
};
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::{NOON, Sample, id};

const ONE: Timestamp = Timestamp(NOON.0 + 3_600_000);

fn shift(agent: &str) -> Shift {
    let pause = PlannedActivity { from: ONE, to: Timestamp(ONE.0 + 900_000), kind: PlannedKind::Break };
    let to = Timestamp(NOON.0 + 14_400_000);
    Shift { agent_id: id(agent), from: NOON, to, activities: vec![pause], pinned: true }
}

fn imported_day(daily: bool, first_quarter_number: u32, contact_hundredths: &[u32]) -> ImportedDay {
    ImportedDay {
        queue_id: id("que_aurora"),
        date: "2026-03-02".to_owned(),
        daily,
        first_quarter_number,
        contact_hundredths: contact_hundredths.to_vec(),
        handle_ms: vec![240_000; contact_hundredths.len()],
    }
}

fn day(kind: PatternDayKind, start_minute: u16, end_minute: u16) -> PatternDay {
    PatternDay { kind, start_minute, end_minute }
}

pub fn workforce() -> Vec<Sample<Fact>> {
    let (week, author) = (|| "2026-03-02".to_owned(), || "sven".to_owned());
    vec![
        (
            "",
            Fact::ForecastAdjusted {
                adjustment: ForecastAdjustment {
                    adjustment_id: id("adj_sale"),
                    company_id: id("cmp_aurora"),
                    queue_ids: vec![id("que_aurora")],
                    from: Timestamp(0),
                    to: Timestamp(86_400_000),
                    kind: AdjustmentKind::Extra,
                    factor_basis_points: 0,
                    contact_count: 500,
                    handle_ms: Millis(240_000),
                    promotion: true,
                    reason: "Winter sale".to_owned(),
                    author: author(),
                },
            },
            "promotion of cmp_aurora from 1970-01-01T00:00:00.000Z to 1970-01-02T00:00:00.000Z: extra",
        ),
        ("", Fact::AdjustmentWithdrawn { adjustment_id: id("adj_sale"), author: author() }, "withdrawn"),
        (
            "",
            Fact::IntervalsStaged {
                import_id: id("imp_march"),
                company_id: id("cmp_aurora"),
                days: vec![imported_day(false, 32, &[1_250, 1_400]), imported_day(true, 0, &[80_000])],
            },
            "staged for cmp_aurora, days of queues: 2",
        ),
        (
            "",
            Fact::IntervalsImported {
                interval_import: IntervalImport {
                    import_id: id("imp_march"),
                    company_id: id("cmp_aurora"),
                    kind: IntervalImportKind::ClientForecast,
                    file_name: "march.xlsx".to_owned(),
                    queue_ids: vec![id("que_aurora")],
                    first_date: week(),
                    last_date: "2026-03-31".to_owned(),
                    contact_count: 24_000,
                    author: author(),
                },
            },
            "client_forecast of cmp_aurora from 2026-03-02 to 2026-03-31, contacts: 24000",
        ),
        (
            "",
            Fact::IntervalImportWithdrawn {
                import_id: id("imp_march"),
                company_id: id("cmp_aurora"),
                author: author(),
            },
            "withdrawn",
        ),
        (
            "",
            Fact::RosterDrafted {
                staff_group_id: id("stg_travel"),
                week: week(),
                shifts: vec![shift("agt_anna")],
                seed_number: 7,
                move_count: 1_000,
                author: author(),
            },
            "week of 2026-03-02 drafted, shifts: 1",
        ),
        (
            "",
            Fact::ShiftsChanged {
                staff_group_id: id("stg_travel"),
                week: week(),
                published: true,
                removed: vec![shift("agt_anna")],
                added: vec![shift("agt_ben")],
                author: author(),
            },
            "roster of 2026-03-02 changed: 1 removed, 1 added",
        ),
        (
            "",
            Fact::RosterPublished { staff_group_id: id("stg_travel"), week: week(), author: author() },
            "week of 2026-03-02 published",
        ),
        (
            "",
            Fact::DraftDiscarded { staff_group_id: id("stg_travel"), week: week(), author: author() },
            "draft of 2026-03-02 discarded",
        ),
        (
            "",
            Fact::AbsenceRequested {
                leave_type_id: None,
                part_day: false,
                absence_id: id("abs_one"),
                agent_id: id("agt_anna"),
                from: NOON,
                to: ONE,
                author: author(),
            },
            "requested for agt_anna from 2026-03-02T12:00:00.000Z to 2026-03-02T13:00:00.000Z",
        ),
        (
            "part",
            Fact::AbsenceRequested {
                absence_id: id("abs_one"),
                agent_id: id("agt_anna"),
                from: NOON,
                to: ONE,
                leave_type_id: Some(id("lvt_annual")),
                part_day: true,
                author: author(),
            },
            "requested for agt_anna from 2026-03-02T12:00:00.000Z to 2026-03-02T13:00:00.000Z",
        ),
        (
            "",
            Fact::LeaveAllowanceSet {
                agent_id: id("agt_anna"),
                leave_type_id: id("lvt_annual"),
                year_number: 2026,
                day_hundredths: Some(1_250),
                recurring: true,
                author: author(),
            },
            "allowance of lvt_annual set for 2026",
        ),
        (
            "split",
            Fact::ShiftsChanged {
                staff_group_id: id("stg_travel"),
                week: week(),
                published: false,
                removed: Vec::new(),
                added: [PlannedKind::Meeting, PlannedKind::Coaching, PlannedKind::Gap, PlannedKind::Leave]
                    .map(|kind| Shift {
                        activities: vec![PlannedActivity { kind, ..shift("agt_anna").activities[0] }],
                        ..shift("agt_anna")
                    })
                    .into(),
                author: author(),
            },
            "draft of 2026-03-02 changed: 0 removed, 4 added",
        ),
        (
            "",
            Fact::AbsenceDecided {
                absence_id: id("abs_one"),
                status: RequestStatus::Approved,
                author: author(),
            },
            "approved",
        ),
        (
            "",
            Fact::SwapRequested {
                swap_id: id("swp_one"),
                given: shift("agt_anna"),
                other_agent_id: id("agt_ben"),
                taken: vec![shift("agt_ben")],
                author: author(),
            },
            "agt_anna asks agt_ben to take the shift at 2026-03-02T12:00:00.000Z",
        ),
        (
            "",
            Fact::ShiftOffered {
                swap_id: id("swp_two"),
                staff_group_id: id("stg_travel"),
                shift: shift("agt_ben"),
                author: author(),
            },
            "shift at 2026-03-02T12:00:00.000Z offered to agt_ben",
        ),
        (
            "",
            Fact::SwapDecided { swap_id: id("swp_one"), status: RequestStatus::Accepted, author: author() },
            "accepted",
        ),
        (
            "",
            Fact::ExceptionExcused {
                agent_id: id("agt_anna"),
                from: NOON,
                to: ONE,
                reason: ExcuseReason::Technical,
                author: author(),
            },
            "excused from 2026-03-02T12:00:00.000Z to 2026-03-02T13:00:00.000Z",
        ),
        (
            "",
            Fact::CalendarFeedChanged { agent_id: id("agt_anna"), token_digest: "5d1c".to_owned() },
            "calendar feed issued",
        ),
        (
            "",
            Fact::WorkPatternSet {
                agent_id: id("agt_anna"),
                pattern: WorkPattern {
                    first_date: week(),
                    since_date: "2026-03-04".to_owned(),
                    days: vec![
                        day(PatternDayKind::Fixed, 1_320, 360),
                        day(PatternDayKind::Window, 480, 1_080),
                        day(PatternDayKind::Off, 0, 0),
                    ],
                },
                author: author(),
            },
            "work pattern set from 2026-03-04, days: 3",
        ),
        (
            "",
            Fact::PreferencesSet {
                agent_id: id("agt_anna"),
                days: vec![PatternDay::default(); 7],
                author: author(),
            },
            "preferences set",
        ),
    ]
}
