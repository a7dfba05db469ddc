//! Tells a fault of the sender's account from the refusal of one message. Both come as a 5xx reply, at any step of a submission.

/// Enhanced status codes (RFC 3463): the sender's address is refused, a limit for sending is reached, or the account is blocked.
/// Those with three digits are Microsoft's.
const ACCOUNT_CODES: [&str; 19] = [
    "5.1.7", "5.1.8", "5.1.90", "5.2.251", "5.2.252", "5.2.253", "5.2.254", "5.2.255", "5.4.5", "5.7.8",
    "5.7.13", "5.7.57", "5.7.60", "5.7.139", "5.7.232", "5.7.233", "5.7.705", "5.7.708", "5.7.750",
];

/// What Exchange, Postfix, Exim, Google's relay and Amazon SES say under a general code, in lower case.
const ACCOUNT_PHRASES: [&str; 13] = [
    "address is not verified",
    "client host rejected",
    "mail relay denied",
    "outboundspamexception",
    "relay access denied",
    "relay not permitted",
    "sendasdenied",
    "sender address rejected",
    "sending limit",
    "sending paused",
    "sending quota",
    "sending suspended",
    "submissionquotaexceeded",
];

/// The enhanced status code with which the text of a reply begins.
pub(super) fn enhanced_code(text: &str) -> Option<&str> {
    let code = text.split_whitespace().next()?;
    let is_number = |it: &str| (1..=3).contains(&it.len()) && it.bytes().all(|it| it.is_ascii_digit());
    (code.split('.').count() == 3 && code.split('.').all(is_number)).then_some(code)
}

/// Whether a 5xx reply would meet any other message of the account too.
pub(super) fn is_account_fault(status: u16, text: &str) -> bool {
    // A reply quotes the recipient, who chooses that address.
    let words: Vec<&str> = text.split_whitespace().filter(|it| !it.contains('@')).collect();
    let words = words.join(" ").to_lowercase();
    matches!(status, 530 | 534 | 535)
        || enhanced_code(text).is_some_and(|it| ACCOUNT_CODES.contains(&it))
        || ACCOUNT_PHRASES.iter().any(|it| words.contains(it))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quota_or_a_lock_is_the_accounts_and_a_full_mailbox_is_not() {
        for (status, text, of_account) in [
            (550, "5.4.5 Daily user limit exceeded", true),
            (550, "5.1.8 Access denied, bad outbound sender", true),
            (554, "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException", true),
            (553, "5.7.1 <help@example.com>: Sender address rejected: not owned by user", true),
            (530, "", true),
            (550, "5.1.1 <ann@example.com>: no such user", false),
            (550, "5.1.1 <sendasdenied@example.com>: no such user", false),
            (552, "5.2.2 The recipient is over quota", false),
            (552, "5.7.0 This message has a blocked attachment", false),
            (550, "5.1.80 another code", false),
        ] {
            assert_eq!(is_account_fault(status, text), of_account, "{status} {text}");
        }
    }
}
