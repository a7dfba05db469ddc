//! Reads the webhooks of a document.

use trunkline_model::facts::{Bitrix24, Bitrix24User, Webhook};

use super::lower::{Lower, unplaced};
use super::schema;

const USER: &str = "the id of a user: 1 or more";

impl Lower {
    pub(super) fn webhook(&mut self, at: &str, node: &schema::Webhook) -> Webhook {
        let bitrix24 = node.bitrix24.as_ref();
        Webhook {
            webhook_id: self.id(at, "id", &node.id),
            name: self.optional_text(at, "name", node.name.as_ref()),
            url: self.text(at, "url", &node.url),
            events: self.texts(&format!("{at}.events"), &node.events),
            personal_data: node.personal_data,
            bitrix24: bitrix24.map(|node| self.one(format!("{at}.bitrix24"), node, Self::bitrix24).wanted),
        }
    }

    fn bitrix24(&mut self, at: &str, node: &schema::Bitrix24) -> Bitrix24 {
        Bitrix24 {
            default_user_number: self.whole(at, "default_user", node.default_user.as_ref(), USER),
            users: unplaced(self.all(&format!("{at}.users"), &node.users, Self::bitrix24_user)),
            creates_leads: node.create_leads,
        }
    }

    fn bitrix24_user(&mut self, at: &str, node: &schema::Bitrix24User) -> Bitrix24User {
        Bitrix24User {
            agent_id: self.id(at, "agent", &node.agent),
            user_number: self.whole(at, "user", node.user.as_ref(), USER),
        }
    }
}
