//! Rules for companies' shares of the agents: a company's settings must be consistent, so that none is without effect.

use super::Check;
use trunkline_model::vocabulary::Share;

impl Check<'_> {
    pub(super) fn share(&mut self, path: &str, share: &Share) {
        let Share { guaranteed_agent_count: guaranteed, quota_agent_count: quota, agent_count_max, .. } =
            *share;
        let bounded = |bound: u32| if bound == 0 { u32::MAX } else { bound };
        if guaranteed > bounded(agent_count_max) {
            let reason =
                format!("{guaranteed} agents are guaranteed, but it never has more than {agent_count_max}");
            self.problem(format!("{path}.guaranteed_agents"), reason);
        } else if guaranteed > bounded(quota) {
            let reason =
                format!("{guaranteed} agents are guaranteed, but its contacts come last from {quota} on");
            self.problem(format!("{path}.guaranteed_agents"), reason);
        }
        if quota != 0 && quota >= bounded(agent_count_max) {
            let reason =
                format!("a quota of {quota} never counts: it never has more than {agent_count_max} agents");
            self.problem(format!("{path}.quota_agents"), reason);
        }
    }
}
