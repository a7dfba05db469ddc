//! Reports and timesheets.

use std::collections::BTreeSet;

use super::time::Span;
use crate::business::centre::Queue;
use crate::business::diary::{Diary, Wait, WaitEnd, WaitKind};
use crate::business::figures::{Figures, Month, Subject};

fn rows(queue: Queue) -> [Subject; 2] {
    [Subject::Report(queue.company(), None), Subject::Report(queue.company(), Some(queue))]
}

pub fn add_reports(diary: &Diary, spans: &[Span<'_>], figures: &mut Figures) {
    for span in spans {
        // Reports have the time of agents that answered.
        let Some(job) = span.job.filter(|it| it.answered_at.is_some()) else { continue };
        let names: &[&str] = match span.activity {
            "talk" | "written" => &["talk_ms"],
            "hold" => &["hold_ms"],
            "consult" => &["hold_ms", "consult_ms"],
            "dial" => &["dialling_ms"],
            "wrap_up" => &["wrap_up_ms"],
            "outage" => &["outage_ms"],
            _ => &[],
        };
        for row in rows(job.queue) {
            names.iter().for_each(|name| figures.add(row.clone(), name, span.contact_ms()));
        }
    }
    // A contact counts at most once in a figure of a row.
    let mut counted = BTreeSet::new();
    for job in diary.jobs.iter().filter(|it| it.in_charge_at.is_some()) {
        counted.extend(rows(job.queue).map(|row| (row, "handled", job.contact.unwrap())));
    }
    for (nth, wait) in diary.waits.iter().enumerate() {
        let earlier: Vec<&Wait> = diary.waits[..nth].iter().filter(|it| it.contact == wait.contact).collect();
        let dialled = earlier.iter().any(|it| matches!(it.kind, WaitKind::Callback | WaitKind::Outbound));
        for row in rows(wait.queue) {
            let first = !dialled && !earlier.iter().any(|it| rows(it.queue).contains(&row));
            let names: &[&str] = match (wait.kind, wait.end) {
                (WaitKind::Callback, Some(WaitEnd::Answered)) => &["callbacks answered"],
                (WaitKind::Outbound, Some(WaitEnd::Answered)) => &["outbound answered"],
                (WaitKind::Callback | WaitKind::Outbound, _) => &[],
                _ if !first => &["requeued"],
                (_, Some(WaitEnd::Answered)) => &["offered", "answered"],
                (_, Some(WaitEnd::Abandoned)) => &["offered", "abandoned"],
                _ => &["offered"],
            };
            counted.extend(names.iter().map(|name| (row.clone(), *name, wait.contact)));
        }
    }
    counted.into_iter().for_each(|(row, name, _)| figures.add(row, name, 1));
}

pub fn add_timesheets(spans: &[Span<'_>], figures: &mut Figures) {
    for span in spans {
        let (month, company) = (Month::of(span.time.start), span.job.map(|it| it.queue.company()));
        figures.add(Subject::AgentTime(span.agent, month, company), span.activity, span.agent_ms());
        if let Some(company) = company {
            figures.add(Subject::ContactTime(span.agent, month, company), span.activity, span.contact_ms());
        }
    }
}
