//! The schema of webhooks.

use serde_saphyr::Spanned;

use super::{DocumentSchema, Text};
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// An endpoint for the company's events. [Integrations](configure/integrations.md) describes payloads, secrets and retries.
    Webhook at "companies[].webhooks[]" {
        /// Its id. Its secret `ID.secret` is [typed in, or a file](configure/secrets.md).
        id: Text = NEEDED, "`whk_…`";
        /// What the portal calls it.
        name: Option<Text> = NOTHING, "text";
        /// Where events are posted.
        url: Text = NEEDED, "`https://crm.example.net/events`";
        /// The types of event that are sent. Without it, all.
        events: Vec<Text> = NOTHING, "list, as `contact.ended`";
        /// Whether the customer's number or address and the texts of messages are added at delivery.
        personal_data: bool = "false", "`true` or `false`";
        /// Reports calls to the Bitrix24 portal at `url`, instead of posting events.
        bitrix24: Option<Spanned<Bitrix24>> = NOTHING, "keys";
    }

    /// The Bitrix24 connector.
    Bitrix24 at "companies[].webhooks[].bitrix24" {
        /// The portal's user for missed calls, and for agents that are not in `users`.
        default_user: Option<DocumentSchema> = NEEDED, "number";
        /// The agents' users in the portal.
        users: Vec<Spanned<Bitrix24User>> = NOTHING, "list";
        /// Whether the portal creates a lead for an unknown number.
        create_leads: bool = "false", "`true` or `false`";
    }

    /// An agent's user in the portal.
    Bitrix24User at "companies[].webhooks[].bitrix24.users[]" {
        /// The agent.
        agent: Text = NEEDED, "`agt_…`";
        /// The user's id in the portal.
        user: Option<DocumentSchema> = NEEDED, "number";
    }
}
