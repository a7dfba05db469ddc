//! A contact's personal values: the fields of its facts that `stored-fields.txt` declares personal.

use trunkline_model::vocabulary::{ContactId, is_sealed};
use trunkline_proto::stored_fields::StoredFields;
use trunkline_reporting_api::v1::PersonalValue;
use trunkline_runtime_keys::{KeyStore, KeyStoreError};

use crate::story::{StoryRecord, contact_of};

/// It remains, unless it contains the caller's number. It is then sealed.
const SIP_CALL_ID: &str = "contacts.ContactArrived.sip_call_id";

/// The values that are not erased, in order of time.
pub(super) async fn of_contact(
    fields: &StoredFields,
    keys: &KeyStore,
    contact_id: &ContactId,
    records: &[StoryRecord],
) -> Result<Vec<PersonalValue>, KeyStoreError> {
    let mut values = Vec::new();
    for StoryRecord { record, facts, .. } in records {
        for (recorded, texts) in facts.iter().zip(fields.of_facts(&record.payload)) {
            if contact_of(&recorded.fact) != Some(contact_id) {
                continue;
            }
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
                    values.push(PersonalValue { occurred_at_ms, kind, value, field: it.field });
                }
            }
        }
    }
    values.sort_by_key(|it| it.occurred_at_ms);
    Ok(values)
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
