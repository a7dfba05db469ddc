use trunkline_model::facts::{
    AnyFact, ArticleProperties, ArticleUse, CaseHandling, CaseStatus, CaseWorkReason, ContactFact,
    CopiedRecord, DeliveryStatus, MessageKind, MoveStage, MoveStep, NewsTerms, OutgoingMessageRef,
    ProposalOutcome, Recorded, ThreadFact,
};
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Millis, Position, Timestamp};

use super::{NOON, Sample, id};

pub fn threads() -> Vec<Sample<ThreadFact>> {
    vec![
        (
            "",
            ThreadFact::ThreadOpened {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                inbox_id: id("inb_site"),
                customer_id: id("cus_one"),
            },
            "opened at inb_site with cus_one",
        ),
        (
            "",
            ThreadFact::MessageAdded {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                inbox_id: id("inb_site"),
                number: 2,
                message_id: id("msg_two"),
                kind: MessageKind::Agent,
                agent_id: Some(id("agt_anna")),
                sent_at: NOON,
                byte_count: 1_200,
                file_count: 1,
                dedup_digest: "5d1c".to_owned(),
                reference_digests: vec!["90af".to_owned()],
                canned_reply: "rpl_hello@7".to_owned(),
                other_customer_ids: vec![id("cus_two")],
                attempt_id: None,
            },
            "message 2 added: agent, 1200 bytes",
        ),
        (
            "forward",
            ThreadFact::MessageAdded {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                inbox_id: id("inb_mail"),
                number: 3,
                message_id: id("msg_three"),
                kind: MessageKind::Forward,
                agent_id: Some(id("agt_anna")),
                sent_at: NOON,
                byte_count: 40,
                file_count: 0,
                dedup_digest: String::new(),
                reference_digests: vec!["90b0".to_owned()],
                canned_reply: String::new(),
                other_customer_ids: vec![id("cus_supplier")],
                attempt_id: None,
            },
            "message 3 added: forward, 40 bytes",
        ),
        (
            "imported",
            ThreadFact::MessageAdded {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                inbox_id: id("inb_mail"),
                number: 1,
                message_id: id("msg_one"),
                kind: MessageKind::ImportedReply,
                agent_id: None,
                sent_at: Timestamp(7_000),
                byte_count: 40,
                file_count: 0,
                dedup_digest: "41c2".to_owned(),
                reference_digests: vec!["90b0".to_owned()],
                canned_reply: String::new(),
                other_customer_ids: Vec::new(),
                attempt_id: None,
            },
            "message 1 added: imported_reply, 40 bytes",
        ),
        (
            "notice",
            ThreadFact::MessageAdded {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                inbox_id: id("inb_sms"),
                number: 1,
                message_id: id("msg_one"),
                kind: MessageKind::Receipt,
                agent_id: None,
                sent_at: NOON,
                byte_count: 40,
                file_count: 0,
                dedup_digest: "5d1c".to_owned(),
                reference_digests: Vec::new(),
                canned_reply: String::new(),
                other_customer_ids: Vec::new(),
                attempt_id: Some(id("att_one")),
            },
            "message 1 added: receipt, 40 bytes",
        ),
        (
            "message",
            ThreadFact::MessageStatusChanged {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                number: 2,
                status: DeliveryStatus::Failed,
                reason: "smtp_550".to_owned(),
                provider_digests: Vec::new(),
                message: Some(OutgoingMessageRef {
                    inbox_id: id("inb_mail"),
                    message_id: id("msg_two"),
                    kind: MessageKind::Agent,
                    contact_id: Some(id("ctc_one")),
                }),
            },
            "message 2 is failed: smtp_550",
        ),
        (
            "",
            ThreadFact::MessageStatusChanged {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                number: 2,
                status: DeliveryStatus::Failed,
                reason: "window_closed".to_owned(),
                provider_digests: vec!["77b0".to_owned()],
                message: None,
            },
            "message 2 is failed: window_closed",
        ),
        (
            "",
            ThreadFact::CaseChanged {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                case_number: 12,
                status: CaseStatus::Waiting,
                content_id: id("msg_case"),
                token_digest: "c4e1".to_owned(),
                agent_id: Some(id("agt_anna")),
                previous_case_number: 9,
                due_at: Some(NOON),
                handling: None,
            },
            "case 12 is waiting",
        ),
        (
            "snoozed",
            ThreadFact::CaseChanged {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                case_number: 12,
                status: CaseStatus::Open,
                content_id: id("msg_case"),
                token_digest: "c4e1".to_owned(),
                agent_id: Some(id("agt_anna")),
                previous_case_number: 9,
                due_at: Some(NOON),
                handling: Some(CaseHandling {
                    owner_agent_id: Some(id("agt_ben")),
                    snoozed_until: Some(NOON),
                    tag_digests: vec!["7a90".to_owned()],
                }),
            },
            "case 12 is open",
        ),
        (
            "",
            ThreadFact::CustomerLinkChanged {
                customer_id: id("cus_one"),
                company_id: id("cmp_aurora"),
                other_customer_id: id("cus_two"),
                linked: true,
                agent_id: id("agt_anna"),
            },
            "linked with cus_two by agt_anna",
        ),
        (
            "",
            ThreadFact::OptOutChanged {
                customer_id: id("cus_one"),
                company_id: id("cmp_aurora"),
                inbox_id: id("inb_sms"),
                opted_out: true,
            },
            "opted out at inb_sms",
        ),
        (
            "",
            ThreadFact::InboxAdvanced {
                inbox_id: id("inb_mail"),
                company_id: id("cmp_aurora"),
                position: "17:204".to_owned(),
            },
            "read up to 17:204",
        ),
        ("", ThreadFact::ThreadErased { thread_id: id("thr_one"), company_id: id("cmp_aurora") }, "erased"),
        (
            "",
            ThreadFact::AgentMessageSent {
                agent_id: id("agt_anna"),
                number: 3,
                command_id: id("cmd_one"),
                text: "sealed".to_owned(),
                author: "sven".to_owned(),
            },
            "was sent message 3",
        ),
        ("", ThreadFact::AgentMessageRead { agent_id: id("agt_anna"), number: 3 }, "read message 3"),
        (
            "",
            ThreadFact::ThreadInterrupted {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                next_contact_id: id("ctc_two"),
                queue_id: Some(id("que_chat")),
                enqueued_at: NOON,
                agent_id: Some(id("agt_anna")),
                case_work_reason: None,
            },
            "goes on in another cell as ctc_two",
        ),
        (
            "case-work",
            ThreadFact::ThreadInterrupted {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                next_contact_id: id("ctc_two"),
                queue_id: Some(id("que_chat")),
                enqueued_at: NOON,
                agent_id: Some(id("agt_anna")),
                case_work_reason: Some(CaseWorkReason::Requested),
            },
            "goes on in another cell as ctc_two",
        ),
        (
            "",
            ThreadFact::MoveAdvanced { company_id: id("cmp_aurora"), cell: Cell(2), step: move_step() },
            "move: copying, facts copied: 1",
        ),
        (
            "",
            ThreadFact::ThreadRouted {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                queue_id: Some(id("que_chat")),
                priority: Some(-5),
            },
            "routed to que_chat with priority -5",
        ),
        (
            "",
            ThreadFact::ThreadMergeChanged {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                target_thread_id: Some(id("thr_two")),
                agent_id: id("agt_anna"),
            },
            "merged into thr_two by agt_anna",
        ),
        (
            "",
            ThreadFact::ThreadSplit {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                source_thread_id: id("thr_two"),
                source_number: 3,
                agent_id: id("agt_anna"),
            },
            "split from message 3 of thr_two by agt_anna",
        ),
        (
            "",
            ThreadFact::ThreadCustomerChanged {
                thread_id: id("thr_one"),
                company_id: id("cmp_aurora"),
                customer_id: id("cus_one"),
                number: 4,
            },
            "customer changed to cus_one",
        ),
        (
            "",
            ThreadFact::SenderBlockChanged {
                customer_id: id("cus_one"),
                company_id: id("cmp_aurora"),
                blocked: true,
                agent_id: id("agt_anna"),
            },
            "blocked by agt_anna",
        ),
        (
            "",
            ThreadFact::CustomerImported {
                customer_id: id("cus_one"),
                company_id: id("cmp_aurora"),
                other_customer_ids: vec![id("cus_two")],
            },
            "imported, linked with cus_two",
        ),
        (
            "",
            ThreadFact::ArticleRevised {
                company_id: id("cmp_aurora"),
                article_id: id("art_luggage"),
                version: 2,
                properties: ArticleProperties {
                    title: "A second suitcase".to_owned(),
                    language: "en".to_owned(),
                    keywords: "baggage".to_owned(),
                    publish_at: Some(Timestamp(1_000)),
                    expires_at: Some(Timestamp(9_000)),
                    archived: true,
                    news: Some(NewsTerms {
                        queue_ids: vec![id("que_bookings")],
                        confirm_within_ms: Millis(3_000),
                        important: true,
                        confirm_again: true,
                    }),
                },
                body: "It costs **€45**.".to_owned(),
                author: "sven".to_owned(),
                imported: true,
                approval_required: true,
            },
            "version 2 waits for approval",
        ),
        (
            "",
            ThreadFact::ArticleVersionDecided {
                company_id: id("cmp_aurora"),
                article_id: id("art_luggage"),
                version: 2,
                outcome: ProposalOutcome::Rejected,
                author: "ines".to_owned(),
                reason: "It costs €50.".to_owned(),
            },
            "version 2 rejected",
        ),
        (
            "",
            ThreadFact::NewsRead {
                company_id: id("cmp_aurora"),
                article_id: id("art_luggage"),
                version: 2,
                agent_id: id("agt_anna"),
            },
            "version 2 read by agt_anna",
        ),
        (
            "",
            ThreadFact::ArticleUsed {
                company_id: id("cmp_aurora"),
                article_id: id("art_luggage"),
                agent_id: id("agt_anna"),
                contact_id: Some(id("ctc_one")),
                kind: ArticleUse::Helpful,
                date: "2027-01-05".to_owned(),
            },
            "found helpful by agt_anna",
        ),
        (
            "",
            ThreadFact::ArticleSearchFailed {
                company_id: id("cmp_aurora"),
                contact_id: Some(id("ctc_one")),
                query: "skis".to_owned(),
                date: "2027-01-05".to_owned(),
            },
            "a search found no article",
        ),
    ]
}

pub fn assigned() -> Vec<Sample<ContactFact>> {
    let assigned = ContactFact::ContactThreadAssigned {
        contact_id: id("ctc_one"),
        thread_id: id("thr_one"),
        inbox_id: id("inb_site"),
        message_number: 3,
    };
    let begun = ContactFact::CaseWorkBegun { contact_id: id("ctc_one"), reason: CaseWorkReason::Due };
    let requested = |due_at| ContactFact::RatingRequested {
        contact_id: id("ctc_one"),
        company_id: id("cmp_aurora"),
        thread_id: id("thr_one"),
        due_at,
    };
    let given = ContactFact::RatingGiven {
        contact_id: id("ctc_one"),
        company_id: id("cmp_aurora"),
        thread_id: id("thr_one"),
        rating: 4,
    };
    vec![
        ("", assigned, "belongs to thr_one at inb_site, from message 3"),
        ("", begun, "works on a case that is due"),
        ("", requested(Some(NOON)), "will be asked for a rating"),
        ("asked", requested(None), "asked for a rating"),
        ("", given, "rated 4 for csat"),
    ]
}

pub fn move_step() -> MoveStep {
    let Recorded { meta, fact } = super::outcome(&assigned()[0]).facts.remove(0);
    let record = CopiedRecord {
        log: LogName::Contacts,
        cell: Cell(1),
        recovery_epoch: Epoch(3),
        position: Position(40),
        fact_number: 5,
        facts: vec![Recorded { meta, fact: AnyFact::Contacts(fact) }],
    };
    MoveStep {
        moved_at: NOON,
        stage: MoveStage::Copying,
        released_at: Timestamp(7),
        cursor: b"[]".to_vec(),
        records: vec![record],
    }
}
