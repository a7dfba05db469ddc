//! The sentences of the workforce log.

use trunkline_model::facts::workforce::WorkforceFact as Fact;

use super::short;

pub(super) fn workforce(fact: &Fact) -> String {
    match fact {
        Fact::ForecastAdjusted { adjustment: it } => {
            let what = if it.promotion { "promotion" } else { "adjustment" };
            format!("{what} of {} from {} to {}: {}", short(&it.company_id), it.from, it.to, it.kind.as_str())
        }
        Fact::AdjustmentWithdrawn { .. } | Fact::IntervalImportWithdrawn { .. } => "withdrawn".to_owned(),
        Fact::IntervalsStaged { company_id, days, .. } => {
            format!("staged for {}, days of queues: {}", short(company_id), days.len())
        }
        Fact::IntervalsImported { interval_import: it } => {
            let (kind, company) = (it.kind.as_str(), short(&it.company_id));
            format!(
                "{kind} of {company} from {} to {}, contacts: {}",
                it.first_date, it.last_date, it.contact_count
            )
        }
        Fact::RosterDrafted { week, shifts, .. } => {
            format!("week of {week} drafted, shifts: {}", shifts.len())
        }
        Fact::ShiftsChanged { week, published, removed, added, .. } => {
            let roster = if *published { "roster" } else { "draft" };
            format!("{roster} of {week} changed: {} removed, {} added", removed.len(), added.len())
        }
        Fact::RosterPublished { week, .. } => format!("week of {week} published"),
        Fact::DraftDiscarded { week, .. } => format!("draft of {week} discarded"),
        Fact::AbsenceRequested { agent_id, from, to, .. } => {
            format!("requested for {} from {from} to {to}", short(agent_id))
        }
        Fact::AbsenceDecided { status, .. } | Fact::SwapDecided { status, .. } => status.as_str().to_owned(),
        Fact::SwapRequested { given, other_agent_id, .. } => {
            format!(
                "{} asks {} to take the shift at {}",
                short(&given.agent_id),
                short(other_agent_id),
                given.from
            )
        }
        Fact::ShiftOffered { shift, .. } => {
            format!("shift at {} offered to {}", shift.from, short(&shift.agent_id))
        }
        Fact::ExceptionExcused { from, to, .. } => format!("excused from {from} to {to}"),
        Fact::WorkPatternSet { pattern, .. } => {
            format!("work pattern set from {}, days: {}", pattern.since_date, pattern.days.len())
        }
        Fact::PreferencesSet { days, .. } => {
            format!("preferences {}", if days.is_empty() { "removed" } else { "set" })
        }
        Fact::LeaveAllowanceSet { leave_type_id, year_number, .. } => {
            format!("allowance of {} set for {year_number}", short(leave_type_id))
        }
        Fact::CalendarFeedChanged { token_digest, .. } => {
            format!("calendar feed {}", if token_digest.is_empty() { "revoked" } else { "issued" })
        }
    }
}
