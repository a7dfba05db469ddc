//! A contact's personal values: the fields of its facts that `stored-fields.txt` declares personal.

use std::collections::BTreeMap;

use trunkline_model::facts::{AnyFact, ContactFact};
use trunkline_model::vocabulary::{ContactId, is_sealed};
use trunkline_proto::stored_fields::StoredFields;
use trunkline_reporting_api::v1::{ExportedContact, PersonalValue};
use trunkline_runtime_keys::{KeyStore, KeyStoreError};

use crate::story::{StoryRecord, contact_of};

/// It remains, unless it contains the caller's number. It is then sealed.
const SIP_CALL_ID: &str = "contacts.ContactArrived.sip_call_id";

/// Gives each contact its values that are not erased, in order of time, and counts its recordings.
pub(super) async fn fill(
    fields: &StoredFields,
    keys: &KeyStore,
    contacts: &mut BTreeMap<ContactId, ExportedContact>,
    records: &[StoryRecord],
) -> Result<(), KeyStoreError> {
    for StoryRecord { record, facts, .. } in records {
        for (recorded, texts) in facts.iter().zip(fields.of_facts(&record.payload)) {
            let Some(contact) = contact_of(&recorded.fact).and_then(|it| contacts.get_mut(it)) else {
                continue;
            };
            contact.recording_count +=
                u32::from(matches!(recorded.fact, AnyFact::Contacts(ContactFact::RecordingStarted { .. })));
            for it in texts {
                let value = match it.class {
                    "sealed" => keys.open(&it.text).await?,
                    "remains" if it.field == SIP_CALL_ID && is_sealed(&it.text) => {
                        keys.open(&it.text).await?
                    }
                    "remains" => it.text,
                    _ => continue,
                };
                if !value.is_empty() {
                    let (occurred_at_ms, kind) = (recorded.meta.occurred_at.0, kind(&it.field).to_owned());
                    contact.values.push(PersonalValue { occurred_at_ms, kind, value, field: it.field });
                }
            }
        }
    }
    contacts.values_mut().for_each(|it| it.values.sort_by_key(|it| it.occurred_at_ms));
    Ok(())
}

/// The field's own name, unless the API has another.
fn kind(field: &str) -> &str {
    match field {
        "contacts.CallbackPromised.number" => "callback_number",
        "contacts.ContactTransferred.to_number" | "contacts.OutsideCalled.number" => "external_number",
        "contacts.FlowStepTaken.outcome" => "ivr_result",
        _ if field.starts_with("contacts.SipDialog.") => "sip_dialog",
        _ => field.rsplit('.').next().unwrap_or(field),
    }
}
