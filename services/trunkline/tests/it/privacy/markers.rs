//! The marker of each field that `stored-fields.txt` declares `sealed` or `object`. No marker contains another.

pub const MARKERS: &[(&str, &str)] = &[
    ("agents.ContactNoted.note", "marker-note"),
    ("agents.ScriptAnswered.answers", "marker-script"),
    ("campaigns.LeadNumber.sealed", "17177700106"),
    ("campaigns.ListRow.sealed_cells", "marker-cell"),
    ("campaigns.NumberSuppressed.sealed_number", "17177700107"),
    ("channels.Attribute.value", "marker-page"),
    ("channels.FileInfo.file_name", "marker-file"),
    // An export has only the person's own address of a Bcc.
    ("channels.MailFields.bcc", "marker-email"),
    ("channels.MailFields.html", "marker-html"),
    ("channels.MailFields.to", "marker-recipient"),
    ("channels.MessageContent.aliases", "17177700104"),
    ("channels.MessageContent.cc", "marker-cc"),
    ("channels.MessageContent.claimed_email", "marker-email"),
    ("channels.MessageContent.external_id", "marker-external-id"),
    ("channels.MessageContent.sender_address", "marker-address"),
    ("channels.MessageContent.sender_name", "marker-name"),
    ("channels.MessageContent.subject", "marker-subject"),
    ("channels.MessageContent.text", "marker-text"),
    ("channels.Template.parameters", "marker-parameter"),
    ("contacts.About.link", "marker-link"),
    ("contacts.About.reference", "marker-reference"),
    ("contacts.About.subject", "marker-ticket"),
    ("contacts.CallbackPromised.number", "17177700105"),
    ("contacts.ContactArrived.caller", "17177700101"),
    ("contacts.ContactArrived.forwarded_by", "17177700102"),
    // A transfer to an external number writes it into both.
    ("contacts.ContactTransferred.to_number", "17177700103"),
    ("contacts.OutsideCalled.number", "17177700103"),
    ("contacts.FlowStepTaken.digits", "90817263"),
    ("contacts.FlowStepTaken.outcome", "marker-answer"),
    ("contacts.SipDialog.call_id", "marker-call-id"),
    ("contacts.SipDialog.local", "marker-to"),
    ("contacts.SipDialog.peer", "127.0.0.77"),
    ("contacts.SipDialog.remote", "marker-from"),
    ("contacts.SipDialog.remote_target", "marker-contact"),
    ("contacts.SipDialog.route_set", "marker-route"),
    ("quality.AppealDecided.comment", "marker-decision"),
    ("quality.AppealRaised.comment", "marker-appeal"),
    ("quality.Assessment.feedback", "marker-feedback"),
    ("quality.CoachingNoteAdded.comment", "marker-coaching"),
    ("quality.DefectChanged.comment", "marker-defect"),
    ("quality.DefectExample.comment", "marker-example"),
    ("quality.DraftAnswer.quotation", "marker-quotation"),
    ("quality.EvaluationCorrected.comment", "marker-correction"),
    ("quality.EvaluationMark.comment", "marker-mark"),
    ("quality.SummaryDrafted.summary", "marker-summary"),
];

/// The fields whose markers a text has.
pub fn marked_fields(text: &str) -> Vec<&'static str> {
    MARKERS.iter().filter(|(_, marker)| text.contains(marker)).map(|(field, _)| *field).collect()
}
