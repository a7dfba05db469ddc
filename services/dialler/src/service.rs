//! The dialler as the host runs it.

use tokio::task::JoinSet;
use trunkline_dialler_rules::{
    Decision, DiallerState, Effect, Outputs, fold_agents_record, fold_campaigns, fold_contacts_record,
    fold_operator_list, fold_threads,
};
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::kernel::rows::RowsMut;
use trunkline_model::vocabulary::{LogName, Timestamp};
use trunkline_runtime::telemetry::names;
use trunkline_runtime_host::cell_host::{
    CellPort, CellService, Command, Fold, Records, RequestError, ServiceSpec, Turn, moves,
};
use trunkline_runtime_host::sources::Input;
use trunkline_runtime_log::Pace;

use crate::context::Context;
use crate::port::Port;
use crate::{effects, erasures, other_calls, recovery, scrubbing, sorting, ticks};

impl CellService for Context {
    const SPEC: ServiceSpec = ServiceSpec {
        name: "dialler",
        file: "leads",
        version: 8,
        writes: &[LogName::Campaigns],
        reads: &[LogName::Contacts, LogName::Agents, LogName::Threads],
        single: false,
        // A permit's two seconds run while the rest of its batch is decided.
        batch_len_max: 16,
        waiting_count_max: 1_024,
        unavailable: "LEADS_UNAVAILABLE",
    };
    const FOLD_SHARED: Option<Fold> = Some(|rows, input| {
        if let Input::Campaigns(_, record) = input {
            record.outcome.facts.iter().for_each(|it| fold_operator_list(rows, it));
        }
    });

    type State = DiallerState;
    type Port = Port;
    type Decision<'a> = Decision<'a>;
    type Effect = Effect;

    fn fold(rows: &mut dyn RowsMut, input: &Input) {
        match input {
            Input::Campaigns(_, record) => {
                record.outcome.facts.iter().for_each(|it| fold_campaigns(rows, it))
            }
            Input::Contacts(_, record) => fold_contacts_record(rows, &record.outcome.facts),
            Input::Agents(_, record) => fold_agents_record(rows, &record.outcome.facts),
            Input::Threads(_, record) => record.outcome.facts.iter().for_each(|it| fold_threads(rows, it)),
            // No other log is read.
            _ => {}
        }
    }

    fn begin(port: CellPort<Self>) -> (DiallerState, Port) {
        (
            DiallerState::new(port.cell(), port.grant().epoch, port.context().platform.clock.now()),
            Port::new(port),
        )
    }

    fn decide(
        &self,
        state: &mut DiallerState,
        turn: Turn<'_>,
        records: &mut Records,
        command: impl FnOnce(&mut Self::Decision<'_>),
    ) -> Vec<Effect> {
        let mut decision = Decision::new(state, turn.rows, turn.directory, turn.now);
        command(&mut decision);
        let Outputs { records: decided, effects } = decision.finish();
        for facts in decided {
            facts.iter().for_each(|it| report(self, &it.fact));
            records.push(facts);
        }
        effects
    }

    fn awaits_journal(decision: &Self::Decision<'_>) -> bool {
        decision.suppresses()
    }

    fn met_moving_company(decision: &Self::Decision<'_>) -> bool {
        decision.met_moving_company()
    }

    fn perform(port: &Port, effect: Effect) {
        effects::carry_out(port, effect);
    }

    fn pause(_: &Port, lost_at: Timestamp) -> Result<Vec<Command<Self>>, RequestError> {
        Ok(vec![Command::<Self>::new(move |it| it.pause_for_recovery(lost_at))])
    }

    fn spawn_workers(port: &Port, workers: &mut JoinSet<()>) {
        workers.spawn(Box::pin(recovery::keep_journal(port.clone())));
        workers.spawn(Box::pin(recovery::apply_journal(port.clone())));
        workers.spawn(Box::pin(erasures::repeat_recorded(port.clone())));
        workers.spawn(Box::pin(moves::run::<Self>(port.clone())));
        workers.spawn(Box::pin(ticks::run(port.clone())));
        workers.spawn(Box::pin(other_calls::run(port.clone())));
        workers.spawn(Box::pin(sorting::run(port.clone())));
        workers.spawn(Box::pin(scrubbing::run(port.clone())));
        workers.spawn(Box::pin(scrubbing::undo_files(port.clone())));
    }

    fn pace(state: &DiallerState) -> Pace {
        if state.needs_nodes() { Pace::Unhurried } else { Pace::Background }
    }
}

fn report(context: &Context, fact: &CampaignFact) {
    match fact {
        CampaignFact::AttemptSettled { outcome, .. } => {
            context
                .platform
                .telemetry
                .counter(names::CAMPAIGN_ATTEMPTS, &[("outcome", outcome.as_str())])
                .inc();
        }
        CampaignFact::CampaignSwitched { campaign_id, alarm, .. } if !alarm.is_empty() => {
            tracing::warn!(%campaign_id, alarm, "an alarm paused a campaign");
        }
        // The other facts need no attention.
        _ => {}
    }
}
