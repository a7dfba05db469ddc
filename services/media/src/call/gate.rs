//! The contact's questions to the dialler's gate.

use trunkline_media_rules::Input;
use trunkline_model::facts::campaigns::CallStage;
use trunkline_model::vocabulary::{AgentId, Timestamp};

use super::ContactTask;
use crate::node::gate::GateQuery;

impl ContactTask {
    /// Asks the gate, if the contact waits to make a call that needs it. Returns the input of a refusal. The customer is not on the
    /// line, so the task may wait for the answer.
    pub(super) async fn check_call(&mut self, stage: CallStage, agent_id: Option<&AgentId>) -> Option<Input> {
        let call = self.engine.gated_call()?;
        self.approval = None;
        let (cell, contact_id) = (self.stream.cell, &self.stream.contact_id);
        let query =
            GateQuery { call, cell, contact_id, agent_id, stage, customer_requested: false, due_at: None };
        match self.node.check_call(query).await {
            Ok(approval) => {
                self.approval = agent_id.map(|it| (approval, it.clone()));
                None
            }
            Err(why) => Some(Input::CallRefused { retry_at: why.retry_at(self.node.now()) }),
        }
    }

    /// Asks again if agent-state took so long to accept the agent that the approval has expired.
    pub(super) async fn renew_approval(&mut self) -> Option<Input> {
        let (_, agent_id) = self.approval.take_if(|(it, _)| !it.is_valid(self.node.now()))?;
        self.check_call(CallStage::Dial, Some(&agent_id)).await
    }

    /// The input for a timer that has run out.
    pub(super) async fn timer_input(&mut self, now: Timestamp) -> Input {
        let refused =
            if self.engine.is_callback_due(now) { self.check_call(CallStage::Due, None).await } else { None };
        refused.unwrap_or(Input::Tick)
    }
}
