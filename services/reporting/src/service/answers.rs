//! Puts records, figures and cells into answers.

use trunkline_model::contact::{AgentSegment, QueueSegment};
use trunkline_model::vocabulary::{Channel, PhoneNumber, ResponseKind, ServiceLevel};
use trunkline_proto::convert;
use trunkline_reporting_api::v1 as api;
use trunkline_reporting_rules::{
    ContactRecord, ContactWork, Figures, InterpreterCall, IntervalCell as Cell, LeftVoicemail,
    ResponseTotals, VisitCounts, WAIT_BOUNDS_SECS, WorkTotals, response_times, stays_with,
};

use crate::rows::party_word;

/// The percentiles of waits in every report.
const PERCENTS: [u32; 5] = [50, 80, 90, 95, 99];

pub(super) fn figures_answer(it: &Figures) -> api::Figures {
    let percentiles = PERCENTS.into_iter().zip(it.percentiles(PERCENTS));
    let percentiles =
        percentiles.filter_map(|(percent, wait)| Some(api::WaitPercentile { percent, wait_ms: wait?.0 }));
    let bounds = WAIT_BOUNDS_SECS.into_iter().map(|secs| i64::from(secs) * 1_000).chain([0]);
    let waits = bounds.zip(it.waits()).map(|(wait_ms_max, (answered_count, abandoned_count))| {
        api::WaitBucket { wait_ms_max, answered_count, abandoned_count }
    });
    let left = it.left.iter();
    api::Figures {
        entered_count: it.visits.entered,
        answered_count: it.visits.answered,
        abandoned_count: it.visits.abandoned,
        left: left
            .map(|(reason, count)| api::LeftCount { reason: reason.as_str().to_owned(), visit_count: *count })
            .collect(),
        waiting_count: it.visits.waiting,
        callback_count: it.callbacks.entered,
        callback_answered_count: it.callbacks.answered,
        answered_wait_ms: it.answered_wait_ms.0,
        abandoned_wait_ms: it.abandoned_wait_ms.0,
        wait_ms_max: it.wait_ms_max.0,
        talk_ms: it.work.talk_ms.0,
        hold_ms: it.work.hold_ms.0,
        wrap_up_ms: it.work.wrap_up_ms.0,
        consult_ms: it.work.consult_ms.0,
        dialling_ms: it.work.dialling_ms.0,
        outage_ms: it.work.outage_ms.0,
        outbound_count: it.outbound.entered,
        outbound_answered_count: it.outbound.answered,
        handled_count: it.work.handled_count,
        transferred_count: it.work.transferred_count,
        consulted_count: it.work.consulted_count,
        requeued_count: it.requeued.entered,
        requeued_abandoned_count: it.requeued.abandoned,
        abandoned_short_count: it.tally.abandoned_short,
        no_answer_needed_count: it.no_answer_needed_count(),
        spam_count: it.spam_count(),
        service_level: Some(api::Metric {
            metric: "service_level".to_owned(),
            variant: it.definition.unwrap_or_else(|| ServiceLevel::DEFAULT.name()).to_owned(),
            unit: "share".to_owned(),
            numerator: it.service_level.0,
            denominator: it.service_level.1,
        }),
        percentiles: percentiles.collect(),
        waits: waits.collect(),
        responses: responses(&it.responses),
        channels: channels(&it.channels),
        metrics: it
            .metrics()
            .into_iter()
            .map(|metric| api::Metric {
                metric: metric.name.to_owned(),
                variant: metric.variant.to_owned(),
                unit: if metric.share { "share" } else { "ms" }.to_owned(),
                numerator: metric.numerator,
                denominator: metric.denominator,
            })
            .collect(),
    }
}

fn responses(totals: &[ResponseTotals]) -> Vec<api::ResponseFigures> {
    let answer = |(kind, it): (ResponseKind, &ResponseTotals)| {
        let (median, longest) = it.median_and_longest();
        api::ResponseFigures {
            kind: kind.as_str().to_owned(),
            answered_count: it.answered_count(),
            unanswered_count: it.unanswered_count,
            closed_unanswered_count: it.closed_unanswered_count,
            // The other kinds have those of exempt contacts, which are counted as contacts.
            no_answer_needed_count: if kind == ResponseKind::Next { it.no_answer_needed_count } else { 0 },
            total_ms: it.total_ms().0,
            median_ms: median.0,
            longest_ms: longest.0,
        }
    };
    let all = ResponseKind::ALL.into_iter().zip(totals).map(answer);
    all.filter(|it| it.answered_count + it.unanswered_count + it.no_answer_needed_count > 0).collect()
}

fn channels(counts: &[VisitCounts]) -> Vec<api::ChannelCount> {
    let used = Channel::ALL.into_iter().zip(counts).filter(|(_, it)| it.entered > 0);
    let answer = |(channel, it): (Channel, &VisitCounts)| api::ChannelCount {
        channel: channel.as_str().to_owned(),
        entered_count: it.entered,
        answered_count: it.answered,
    };
    used.map(answer).collect()
}

pub(super) fn cell_answer(cell: &Cell) -> api::IntervalCell {
    api::IntervalCell {
        from_ms: cell.from.0,
        company_id: cell.company_id.to_string(),
        queue_id: cell.queue_id.to_string(),
        entered_count: cell.counts.entered,
        answered_count: cell.counts.answered,
        abandoned_count: cell.counts.abandoned,
        flowed_out_count: cell.counts.flowed_out,
        waiting_count: cell.counts.waiting,
        answered_within_threshold_count: cell.answered_within_threshold,
        abandoned_within_threshold_count: cell.abandoned_within_threshold,
        answered_wait_ms: cell.answered_wait_ms.0,
        abandoned_wait_ms: cell.abandoned_wait_ms.0,
        wait_ms_max: cell.wait_ms_max.0,
        talk_ms: cell.work.talk_ms.0,
        hold_ms: cell.work.hold_ms.0,
        wrap_up_ms: cell.work.wrap_up_ms.0,
        dialling_ms: cell.work.dialling_ms.0,
        outage_ms: cell.work.outage_ms.0,
        callback_count: cell.callbacks.entered,
        callback_answered_count: cell.callbacks.answered,
        callback_talk_ms: cell.callback_work.talk_ms.0,
        callback_hold_ms: cell.callback_work.hold_ms.0,
        callback_wrap_up_ms: cell.callback_work.wrap_up_ms.0,
        outbound_count: cell.outbound.entered,
        outbound_answered_count: cell.outbound.answered,
        handled_count: cell.work.handled_count,
        transferred_count: cell.work.transferred_count,
        responses: responses(&cell.responses),
        no_answer_needed_count: cell.responses[ResponseKind::Resolution as usize].no_answer_needed_count,
        spam_count: cell.responses[ResponseKind::Resolution as usize].spam_count,
        channels: channels(&cell.channels),
    }
}

pub(super) fn voicemail_answer(record: &ContactRecord, it: &LeftVoicemail) -> api::Voicemail {
    let number = |it: &Option<PhoneNumber>| it.as_ref().map(|it| it.reveal().to_owned()).unwrap_or_default();
    api::Voicemail {
        contact_id: record.contact_id.to_string(),
        caller: number(&record.caller),
        dialled: number(&record.dialled),
        left_at_ms: it.left_at.0,
        queue_id: it.queue_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        node_id: it.node_id.to_string(),
        recorded_ms: it.recorded_ms.0,
        byte_count: it.byte_count,
        sha256: it.sha256.clone(),
    }
}

/// A contact as lists, its page and exports show it.
pub fn record_answer(record: &ContactRecord, work: &ContactWork) -> api::ContactRecord {
    let number = |it: &Option<PhoneNumber>| it.as_ref().map(|it| it.reveal().to_owned()).unwrap_or_default();
    let history = &record.history;
    let mut totals = WorkTotals::default();
    let stays = stays_with(record, work, record.arrived_at);
    stays.iter().flat_map(|stay| &stay.work).for_each(|(_, it)| totals.merge(it));
    api::ContactRecord {
        contact_id: record.contact_id.to_string(),
        company_id: record.company_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        caller: number(&record.caller),
        dialled: number(&record.dialled),
        arrived_at_ms: record.arrived_at.0,
        ended_at_ms: record.end.map_or(0, |end| end.at.0),
        cause: record.end.map_or("", |end| end.cause.as_str()).to_owned(),
        ended_by: record.end.map_or("", |end| party_word(end.by)).to_owned(),
        queue_id: record.last_queue().map(ToString::to_string).unwrap_or_default(),
        agent_id: history.handlers().next_back().map(|it| it.agent_id.to_string()).unwrap_or_default(),
        waited_ms: record.waited_ms().0,
        talked_ms: work.talked_ms().0,
        offer_count: u32::try_from(record.offers.len()).unwrap_or(u32::MAX),
        sip_call_id: record.sip_call_id.clone(),
        connected_at_ms: history.handlers().next().map_or(0, |it| it.began_at.0),
        sip_status: record.end.and_then(|end| end.sip_status).map_or(0, u32::from),
        flow_out_reason: history.last_visit().map(flow_out_reason).unwrap_or_default(),
        about: record.about.as_ref().and_then(convert::about),
        channel: record.channel.as_str().to_owned(),
        origin: history.origin.as_str().to_owned(),
        wrap_up_code: record.result(work).to_owned(),
        notes: notes(work),
        script_answers: super::scripts::sealed_answers(work),
        queue_segments: history.queues.iter().map(queue_segment).collect(),
        agent_segments: history.agents.iter().map(|it| agent_segment(record, it, work)).collect(),
        talk_ms: totals.talk_ms.0,
        hold_ms: totals.hold_ms.0,
        wrap_up_ms: totals.wrap_up_ms.0,
        dialling_ms: totals.dialling_ms.0,
        outage_ms: totals.outage_ms.0,
        transfer_count: u32::try_from(totals.transferred_count).unwrap_or(u32::MAX),
        responses: answered_responses(record),
        customer_message_count: record.messages.customer_count,
        agent_message_count: record.messages.agent_count,
        bot_message_count: record.messages.bot_count,
        completion_result: record.completion_result.map_or("", |it| it.as_str()).to_owned(),
        voicemail_ms: record.voicemail.as_ref().map(|it| it.recorded_ms.0),
        interpreter_calls: record.caller_times.interpreters.iter().map(interpreter_call).collect(),
        bot_conversations: bot_conversations(record),
    }
}

fn interpreter_call(it: &InterpreterCall) -> api::InterpreterCall {
    api::InterpreterCall {
        line_id: it.line_id.to_string(),
        language: it.language.clone(),
        passed_on: it.passed_on,
        called_at_ms: it.called_at.0,
        answered_at_ms: it.answered_at.map_or(0, |at| at.0),
        joined_at_ms: it.joined_at.map_or(0, |at| at.0),
        ended_at_ms: it.ended_at.map_or(0, |at| at.0),
        interpreted_ms: it.interpreted_ms().0,
    }
}

fn bot_conversations(record: &ContactRecord) -> Vec<api::BotConversation> {
    let ends = record.caller_times.bots.iter().filter_map(|it| it.end);
    ends.map(|it| api::BotConversation {
        outcome: it.outcome.as_str().to_owned(),
        ended_at_ms: it.at.0,
        talked_ms: it.talked_ms.0,
    })
    .collect()
}

fn answered_responses(record: &ContactRecord) -> Vec<api::ResponseTime> {
    let answered = response_times(record, record.arrived_at).into_iter().filter(|it| it.answered);
    answered
        .map(|it| api::ResponseTime {
            kind: it.kind.as_str().to_owned(),
            from_ms: it.from.0,
            duration_ms: it.duration_ms().0,
            agent_id: it.agent_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        })
        .collect()
}

fn flow_out_reason(it: &QueueSegment) -> String {
    it.flow_out_reason().map_or("", |reason| reason.as_str()).to_owned()
}

fn queue_segment(it: &QueueSegment) -> api::QueueSegment {
    api::QueueSegment {
        queue_id: it.queue_id.to_string(),
        entry: it.entry.as_str().to_owned(),
        entered_at_ms: it.entered_at.0,
        left_at_ms: it.exit.as_ref().map_or(0, |exit| exit.at.0),
        outcome: it.outcome_name().to_owned(),
        flow_out_reason: flow_out_reason(it),
    }
}

fn agent_segment(record: &ContactRecord, it: &AgentSegment, work: &ContactWork) -> api::AgentSegment {
    let totals = WorkTotals::of_segment(it, work);
    let visit = record.history.visit(it.visit);
    api::AgentSegment {
        agent_id: it.agent_id.to_string(),
        queue_id: visit.map(|visit| visit.queue_id.to_string()).unwrap_or_default(),
        role: it.role.as_str().to_owned(),
        began_at_ms: it.began_at.0,
        ended_at_ms: it.ended_at.map_or(0, |at| at.0),
        talk_ms: totals.talk_ms.0,
        hold_ms: totals.hold_ms.0,
        wrap_up_ms: totals.wrap_up_ms.0,
        dialling_ms: totals.dialling_ms.0,
        outage_ms: totals.outage_ms.0,
        transferred: it.transferred,
        wrap_up_code: work.of_segment(it).map(|it| it.wrap_up_code.clone()).unwrap_or_default(),
    }
}

fn notes(work: &ContactWork) -> Vec<api::Note> {
    let mut notes = Vec::new();
    for ((agent_id, _), annotations) in &work.annotations {
        for (at, text) in &annotations.notes {
            notes.push(api::Note { noted_at_ms: at.0, agent_id: agent_id.to_string(), text: text.clone() });
        }
    }
    notes.sort_by_key(|it| it.noted_at_ms);
    notes
}
