//! Converts an agent, with its channels and its SIP account.

use trunkline_model::facts::Agent;
use trunkline_model::vocabulary::{Cell, Channel, ChannelRule, Millis};

use super::{Lower, unplaced};
use crate::schema::{self, Text};
use crate::secrets::sip_digests;

impl Lower {
    pub(crate) fn agent(&mut self, at: &str, node: &schema::Agent) -> Agent {
        let sip_user = self.optional_text(at, "sip_user", node.sip_user.as_ref());
        let (sip_ha1_md5, sip_ha1_sha256) = self.digests(at, node, &sip_user);
        Agent {
            agent_id: self.id(at, "id", &node.id),
            name: self.text(at, "name", &node.name),
            public_name: self.optional_text(at, "public_name", node.public_name.as_ref()),
            cell: Cell(self.whole(at, "cell", node.cell.as_ref(), "a cell: 0, 1, 2, …")),
            site_id: node.site.as_ref().map(|node| self.id(at, "site", node)),
            skills: self.texts(&format!("{at}.skills"), &node.skills),
            sip_user,
            sip_ha1_md5,
            sip_ha1_sha256,
            sip_password_short: node
                .sip_password
                .as_ref()
                .is_some_and(|it| Agent::is_short_password(&it.value)),
            team_id: node.team.as_ref().map(|node| self.id(at, "team", node)),
            staff_number: self.optional_text(at, "staff_number", node.staff_number.as_ref()),
            team_company_id: node.team_company.as_ref().map(|node| self.id(at, "team_company", node)),
            channels: unplaced(self.all(&format!("{at}.channels"), &node.channels, Self::channel_rule)),
            pay_rule: self.optional_text(at, "pay", node.pay.as_ref()),
            work_rule_id: node.work_rules.as_ref().map(|node| self.id(at, "work_rules", node)),
            week_ms: self.span_or(at, "weekly_hours", node.weekly_hours.as_ref(), Millis::ZERO),
        }
    }

    fn channel_rule(&mut self, at: &str, node: &schema::ChannelRule) -> ChannelRule {
        let by = node.interrupted_by.iter().enumerate();
        ChannelRule {
            channel: self.channel(format!("{at}.channel"), &node.channel),
            capacity: match &node.capacity {
                None => 1,
                node => self.whole(at, "capacity", node.as_ref(), "how many at once: 1, 2, …"),
            },
            interrupted_by: by
                .map(|(place, node)| self.channel(format!("{at}.interrupted_by[{place}]"), node))
                .collect(),
        }
    }

    pub(crate) fn channel(&mut self, at: String, node: &Text) -> Channel {
        self.read(at, node, Channel::default(), |text| {
            Channel::ALL.into_iter().find(|channel| channel.as_str() == text).ok_or_else(|| {
                let channels = Channel::ALL.map(Channel::as_str).join(", ");
                format!("`{text}` is not a channel: expected one of {channels}")
            })
        })
    }

    /// The digests of the password, or those the document gives instead (RFC 7616 §3.4.2: `user:realm:password`).
    fn digests(&mut self, at: &str, node: &schema::Agent, sip_user: &str) -> (String, String) {
        match (&node.sip_password, &node.sip_ha1_md5, &node.sip_ha1_sha256) {
            (None, None, None) if sip_user.is_empty() => (String::new(), String::new()),
            _ if sip_user.is_empty() => {
                self.problem(format!("{at}.sip_user"), "key `sip_user` is missing");
                (String::new(), String::new())
            }
            (Some(password), None, None) => {
                self.places.put(format!("{at}.sip_password"), password.referenced);
                if password.value.is_empty() {
                    self.problem(format!("{at}.sip_password"), "a password cannot be empty");
                }
                sip_digests(sip_user, &password.value)
            }
            (None, None, None) if node.keep_secret => {
                self.kept_secrets.0.insert(at.to_owned());
                ("0".repeat(32), "0".repeat(64))
            }
            (None, Some(md5), Some(sha256)) => {
                (self.text(at, "sip_ha1_md5", md5), self.text(at, "sip_ha1_sha256", sha256))
            }
            _ => {
                let reason = "an agent has either sip_password, or both sip_ha1_md5 and sip_ha1_sha256";
                self.problem(at.to_owned(), reason);
                (String::new(), String::new())
            }
        }
    }
}
