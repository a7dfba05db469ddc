//! The definition of an agent.

use crate::vocabulary::{
    AgentId, Cell, Channel, ChannelRule, CompanyId, Millis, SiteId, SkillLevel, TeamId, WorkRuleId,
};

/// A person who serves contacts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Agent {
    pub agent_id: AgentId,
    pub name: String,
    /// The name that customers see; may be empty.
    pub public_name: String,
    pub cell: Cell,
    pub site_id: Option<SiteId>,
    pub skills: Vec<SkillLevel>,
    /// User part of its phone's address and digest user name. Empty, like the digests, for an agent without a SIP account.
    pub sip_user: String,
    /// MD5 of `user:realm:password`, hex (RFC 7616 §3.4.2), for phones that support only MD5.
    pub sip_ha1_md5: String,
    /// SHA-256 of `user:realm:password`, hex (RFC 7616).
    pub sip_ha1_sha256: String,
    /// Whether the password is known to be [short](Agent::is_short_password), and so works only from private networks.
    pub sip_password_short: bool,
    pub team_id: Option<TeamId>,
    /// Its number in the personnel records; may be empty.
    pub staff_number: String,
    /// The company that it is dedicated to, for contracts by signed-in time.
    pub team_company_id: Option<CompanyId>,
    /// The channels that the agent serves; one call at a time when empty.
    pub channels: Vec<ChannelRule>,
    /// The name of the rule by which it is paid; the operator's first when empty.
    pub pay_rule: String,
    /// Its work rules; the operator's first when absent.
    pub work_rule_id: Option<WorkRuleId>,
    /// The working time of a week by contract; zero for none.
    pub week_ms: Millis,
}

impl Agent {
    /// An agent with defaults: no skills, one call at a time, and no password for the phone.
    pub fn new(agent_id: AgentId, cell: Cell) -> Self {
        Self {
            name: agent_id.to_string(),
            public_name: String::new(),
            sip_user: agent_id.to_string(),
            agent_id,
            cell,
            site_id: None,
            skills: Vec::new(),
            sip_ha1_md5: String::new(),
            sip_ha1_sha256: String::new(),
            sip_password_short: false,
            team_id: None,
            staff_number: String::new(),
            team_company_id: None,
            channels: Vec::new(),
            pay_rule: String::new(),
            work_rule_id: None,
            week_ms: Millis::ZERO,
        }
    }

    pub fn is_short_password(password: &str) -> bool {
        password.chars().count() < 12
    }

    pub fn takes_calls(&self) -> bool {
        self.channels.is_empty() || self.channels.iter().any(|it| it.channel == Channel::Voice)
    }
}
