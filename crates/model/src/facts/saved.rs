//! The form that parts of facts have in snapshots and stores.

use super::workforce::{
    AdjustmentKind, ExcuseReason, ForecastAdjustment, ImportedDay, IntervalImport, IntervalImportKind,
    PatternDay, PatternDayKind, PlannedActivity, PlannedKind, RequestStatus, Shift, WorkPattern,
};
use super::{
    About, Activity, ArticleProperties, CaseHandling, CaseStatus, CaseWorkReason, DeliveryStatus,
    FlowOutReason, InvoiceLine, InvoiceLineKind, LineDetails, MessageKind, NewsTerms, ProposalOutcome,
    QueueMode, ReleaseOutcome, ServiceCredit, UsageUnit, WayOut, WorkSpan,
};
use crate::vocabulary::Party;

crate::saved_records! {
    Shift { agent_id, from, to, activities, pinned }
    PlannedActivity { from, to, kind }
    WorkPattern { first_date, since_date, days }
    PatternDay { kind, start_minute, end_minute }
    ForecastAdjustment {
        adjustment_id, company_id, queue_ids, from, to, kind, factor_basis_points, contact_count, handle_ms, promotion, reason, author
    }
    ImportedDay { queue_id, date, daily, first_quarter_number, contact_hundredths, handle_ms }
    IntervalImport { import_id, company_id, kind, file_name, queue_ids, first_date, last_date, contact_count, author }
    WayOut { reason, to }
    CaseHandling { owner_agent_id, snoozed_until, tag_digests }
    ArticleProperties { title, language, keywords, publish_at, expires_at, archived, news }
    NewsTerms { queue_ids, confirm_within_ms, important, confirm_again }
    About { channel, reference, subject, link, author }
    WorkSpan { activity, from, to, at_once, place }
    InvoiceLine {
        line_id, kind, description, item_count, measured_ms, billed_ms, piece_count, price_micros, price_per_ms,
        price_per_count, factor_basis_points, amount_micros, corrected_month, vat_category, vat_rate_milli_percent, details
    }
    LineDetails {
        subject, surcharges, added_basis_points, band_above_ms, band_up_to_ms, band_above_count, band_up_to_count,
        volume_priced, activities, day_count, period_day_count, base_micros, minimum_micros, service_credit, unshared
    }
    ServiceCredit {
        measured_basis_points, target_basis_points, point_basis_points, whole_points, limit_basis_points,
        total_limit_basis_points, applied_billionths
    }
}

crate::saved_choices! {
    PlannedKind { Break, Training, Meeting, Coaching, Gap, Leave }
    PatternDayKind { Any, Off, Window, Fixed }
    RequestStatus { Requested, Accepted, Approved, Declined, Withdrawn }
    ExcuseReason { Technical, OtherWork, Personal }
    AdjustmentKind { Factor, Extra, Total, Exclusion }
    IntervalImportKind { History, ClientForecast }
    MessageKind { Customer, Automatic, Bulk, Agent, Bot, Receipt, Note, Forward, Spam, Copy, Imported, ImportedReply }
    DeliveryStatus { Queued, Sending, Unconfirmed, Sent, Failed, Delivered, Read }
    CaseStatus { Open, Waiting, Solved, Closed }
    CaseWorkReason { Due, SnoozeEnded, Requested }
    ProposalOutcome { Approved, Rejected, Overridden, Withdrawn, Superseded }
    QueueMode { Open, Paused, Drained }
    FlowOutReason {
        QueueFull, NobodySignedIn, WaitedTooLong, MediaLost, Drained, Overflowed, QueueDrained, NobodyCan, NobodyReady, ExitKey,
        CallbackPromised, CallbackBegun, CallbackFailed, CalledOff, ClientCentre
    }
    ReleaseOutcome {
        Completed, Declined, Unanswered, CallerGone, Rescinded, Expired, Failed, MediaLost, SignedOut, SessionLost
    }
    Party { Caller, Agent, System, Outside }
    UsageUnit { TalkTime, WorkTime, SignedInTime }
    Activity { Ring, Talk, Hold, Consultation, WrapUp, Outside, Automated, Lost, Idle, Paused, Overflow, StandBy, Bot, Interpreter }
    InvoiceLineKind { Time, Pieces, Passed, Flat, Fee, Minimum, Credit, Bonus }
}
