//! The CDRs of other products, as each of them writes a queue call, a transfer and an abandoned call.

use trunkline_replay::cdr::CallRecords;
use trunkline_tables::text::Text;

use crate::cdr::{options, read, read_with, shown};
use crate::data;

/// A line of `Master.csv`. `times` are start, answer and end in seconds after 10:00; without an answer the row is unanswered.
fn master(id: &str, channels: [&str; 2], application: [&str; 2], times: (u32, Option<u32>, u32)) -> String {
    let ([channel, peer], [application, data], (start, answer, end)) = (channels, application, times);
    let time = |at: u32| format!("\"2026-05-04 10:{:02}:{:02}\"", at / 60, at % 60);
    let (billsec, disposition) = answer.map_or((0, "NO ANSWER"), |at| (end - at, "ANSWERED"));
    let dialled = data.split(['/', '@', ',']).find(|it| it.starts_with('0')).unwrap_or("500");
    format!(
        "\"\",\"040555\",\"{dialled}\",\"in\",\"\"\"A, B\"\" <040555>\",\"{channel}\",\"{peer}\",\"{application}\",\"{data}\",{},{},{},{},{billsec},\"{disposition}\",\"DOCUMENTATION\"{}\n",
        time(start),
        answer.map(time).unwrap_or_default(),
        time(end),
        end - start,
        if id.is_empty() { String::new() } else { format!(",\"{id}\",\"\"") },
    )
}

#[test]
fn asterisk_rows_of_ring_attempts_and_a_transfer_are_one_call_with_or_without_ids() {
    for ids in [["1777888800.1", "1777889100.7", "1777889400.9"], ["", "", ""]] {
        let (help, caller) = (["Queue", "Help,t"], "PJSIP/trunk-01");
        let rows = [
            master(ids[0], [caller, ""], ["BackGround", "menu"], (0, Some(0), 8)),
            master(ids[0], [caller, "PJSIP/31-02"], help, (8, None, 23)),
            master(ids[0], [caller, "PJSIP/32-03"], help, (23, Some(27), 87)),
            master(ids[0], [caller, "PJSIP/33-04"], ["Queue", "sales"], (87, Some(90), 120)),
            master(ids[0], [caller, ""], ["Hangup", ""], (120, Some(120), 120)),
            master(ids[1], ["PJSIP/trunk-05", ""], help, (300, Some(300), 345)),
            master(
                ids[2],
                ["PJSIP/31-06", "PJSIP/trunk-07"],
                ["Dial", "PJSIP/0405551234@trunk"],
                (600, Some(606), 650),
            ),
        ];
        let records = read(&rows.concat());
        assert_eq!(
            shown(&records),
            [
                "05-04T10:00:00 [help] 19 32 60+0+0 [sales] 3 33 30+0+0",
                "05-04T10:05:00 [help] 45 abandoned",
                "05-04T10:10:00 out [] 6 31 44+0+0"
            ]
        );
        assert_eq!(records.report.used_count, 7);
    }
}

#[test]
fn an_attended_transfer_is_one_call_although_the_consultation_has_its_own_uniqueid() {
    let (help, caller, colleague) = (["Queue", "help"], "PJSIP/trunk-01", "PJSIP/32-04");
    let rows = [
        master("1777888800.1", [caller, "PJSIP/31-02"], help, (0, Some(4), 70)),
        master("1777888830.3", ["PJSIP/31-03", colleague], ["Dial", "PJSIP/32"], (30, Some(36), 70)),
        master("1777888800.1", [caller, colleague], help, (70, Some(70), 150)),
    ];
    assert_eq!(shown(&read(&rows.concat())), ["05-04T10:00:00 [help] 4 31 66+0+0 [help] 6 32 114+0+0"]);
}

#[test]
fn calls_that_follow_each_other_on_a_reused_channel_name_stay_apart() {
    let (help, agent) = (["Queue", "help"], "DAHDI/9-1");
    let rows = [
        master("1777888800.1", ["DAHDI/1-1", agent], help, (0, Some(5), 60)),
        master("1777888860.3", ["DAHDI/2-1", agent], help, (60, Some(64), 100)),
    ];
    assert_eq!(
        shown(&read(&rows.concat())),
        ["05-04T10:00:00 [help] 5 9 55+0+0", "05-04T10:01:00 [help] 4 9 36+0+0"]
    );
}

#[test]
fn freepbx_counts_talk_from_the_local_channel_and_not_from_the_queues_answer() {
    let records = read(
        "calldate,src,dst,channel,dstchannel,lastapp,lastdata,duration,billsec,disposition,uniqueid\n\
         2026-05-04 10:00:02,040555,32,Local/32@from-queue-0b;2,PJSIP/32-0d,Dial,PJSIP/32,98,80,ANSWERED,1777888802.5\n\
         2026-05-04 10:00:02,040555,31,Local/31@from-queue-0a;2,PJSIP/31-0c,Dial,PJSIP/31,18,0,NO ANSWER,1777888802.3\n\
         2026-05-04 10:00:02,040555,600,PJSIP/trunk-01,Local/31@from-queue-0a;1,Queue,\"600,t\",18,18,NO ANSWER,1777888800.1\n\
         2026-05-04 10:00:00,040555,600,PJSIP/trunk-01,Local/32@from-queue-0b;1,Queue,\"600,t\",100,100,ANSWERED,1777888800.1\n\
         2026-05-04 11:00:00,040556,s,PJSIP/trunk-0e,,BackGround,menu,9,9,ANSWERED,1777892400.8\n",
    );
    assert_eq!(shown(&records), ["05-04T10:00:00 [600] 20 32 80+0+0", "05-04T11:00:00"]);
}

#[test]
fn asterisks_uniqueid_settles_the_repeated_hour() {
    let file = "calldate,dstchannel,duration,billsec,disposition,uniqueid\n\
                2026-10-25 02:30:00,SIP/31-01,60,60,ANSWERED,1792888200.1\n\
                2026-10-25 02:30:00,SIP/31-02,60,60,ANSWERED,1792891800.2\n";
    let records = read_with(&[file], &options("Europe/Berlin")).unwrap();
    assert_eq!(shown(&records), ["10-25T00:30:00 [] 0 31 60+0+0", "10-25T01:30:00 [] 0 31 60+0+0"]);
}

#[test]
fn a_queue_log_has_instants_and_an_account_of_its_lines() {
    let log = "1777888800|c1|help|NONE|ENTERQUEUE||040555|1\n\
               1777888830|c1|help|NONE|EXITWITHTIMEOUT|1|1|30\n\
               1777888830|c1|backup|NONE|ENTERQUEUE||040555|1\n\
               1777888834|c1|backup|SIP/31|CONNECT|4|x|2\n\
               1777888834|c1|backup|SIP/31|CONNECT|4|x|2\n\
               1777888894|c1|backup|SIP/31|COMPLETEAGENT|4|60|1\n\
               1777888899|c2|help|NONE|ENTERQUEUE||040556|1\n";
    let records = read_with(&[log], &options("Asia/Tokyo")).unwrap();
    assert_eq!(shown(&records), ["05-04T10:00:00 [help] 30 flowed out [backup] 4 SIP/31 60+0+0"]);
    let account = records.report.to_string();
    assert!(
        account.contains("7 rows: 5 used, 1 duplicate, 1 refused\n  f0: line 7: the log has only a part"),
        "{account}"
    );
}

#[test]
fn freeswitch_legs_of_one_conversation_count_once() {
    let records = read(
        "A,040555,31,default,2026-05-04 10:00:01,2026-05-04 10:00:09,2026-05-04 10:01:00,59,51,NORMAL_CLEARING,b1,,,PCMA,PCMA\n\
         A,040555,700,public,2026-05-04 10:00:00,2026-05-04 10:00:00,2026-05-04 10:01:00,60,60,NORMAL_CLEARING,a1,b1,,PCMA,PCMA\n\
         B,040556,32,public,2026-05-04 10:05:00,,2026-05-04 10:05:20,20,0,ORIGINATOR_CANCEL,a2,,,PCMA,PCMA\n",
    );
    assert_eq!(shown(&records), ["05-04T10:00:00 [] 9 31 51+0+0", "05-04T10:05:00 [] 20 abandoned"]);
    let member = |id: &str, answered: &str| {
        format!(
            r#"{{"variables":{{"uuid":"{id}","start_epoch":"1777888800","answer_epoch":"1777888800","end_epoch":"1777888900",
            "billsec":"100","hold_accum_seconds":"10","cc_queue":"help%40default","cc_queue_joined_epoch":"1777888805"{answered}}}}}"#
        )
    };
    let answered = member("m1", r#","cc_queue_answered_epoch":"1777888830","cc_agent":"ann""#);
    assert_eq!(
        shown(&read(&format!("[{answered},{}]", member("m2", "")))),
        ["05-04T10:00:05 [help@default] 25 ann 60+10+0", "05-04T10:00:05 [help@default] 95 abandoned"]
    );
}

#[test]
fn vicidial_lengths_include_the_wait_and_its_dropped_calls_have_no_agent() {
    let export = "call_date\tphone_number_dialed\tstatus\tuser\tcampaign_id\tlength_in_sec\talt_dial\tlead_id\n\
                  2026-05-04 10:00:00\t5550101\tSALE\t7001\tHELP\t130\t10.00\t1\n\
                  2026-05-04 10:05:00\t5550102\tDROP\tVDCL\tHELP\t40\t40.00\t2\n\
                  2026-05-04 10:10:00\t5550103\tNI\t7001\tCOLD\t25\tMAIN\t3\n\
                  2026-05-04 10:15:00\t5550104\tNA\tVDAD\tCOLD\t0\tNONE\t4\n\
                  2026-05-04 22:00:00\t5550105\tAFTHRS\tVDCL\tHELP\t5\t0.00\t5\n";
    assert_eq!(
        shown(&read(export)),
        [
            "05-04T10:00:00 [HELP] 10 7001 120+0+0 SALE",
            "05-04T10:05:00 [HELP] 40 abandoned",
            "05-04T10:10:00 out [COLD] 0 7001 25+0+0 NI",
            "05-04T10:15:00 out [COLD] 0 abandoned",
            "05-04T22:00:00 [HELP] 5 flowed out",
        ]
    );
    let agent_log = "user,campaign_id,wait_sec,talk_epoch,talk_sec,dispo_sec,dead_sec,status\n\
                     7001,HELP,300,1777888800,65,20,5,SALE\n7001,HELP,0,NULL,0,0,0,\n";
    let records = read(agent_log);
    assert_eq!(shown(&records), ["05-04T10:00:00 [HELP] 0 7001 60+0+25 SALE"]);
    assert_eq!(records.report.refused[0].to_string(), "f0: line 3: the agent had no call in this row");
}

#[test]
fn amazon_connect_records_of_a_transfer_are_one_call_and_the_latest_revision_counts() {
    let record = |ids: [&str; 2],
                  queue: &str,
                  [queued, answered, ended]: [&str; 3],
                  agent: &str,
                  updated: &str| {
        format!(
            r#"{{"ContactId":"{}","InitialContactId":"{}","Channel":"VOICE","InitiationTimestamp":"2026-05-04T10:00:00Z",
            "Queue":{{"Name":"{queue}","EnqueueTimestamp":"2026-05-04T{queued}Z"}},"DisconnectTimestamp":"2026-05-04T{ended}Z",
            "Agent":{{"ConnectedToAgentTimestamp":"2026-05-04T{answered}Z",{agent}}},"LastUpdateTimestamp":"2026-05-04T{updated}Z"}}"#,
            ids[0], ids[1]
        )
    };
    let ann = |wrap_up| {
        format!(
            r#""Username":"ann","AgentInteractionDuration":50,"CustomerHoldDuration":10,"AfterContactWorkDuration":{wrap_up}"#
        )
    };
    let first = ["10:00:20", "10:00:30", "10:01:30"];
    let stream = [
        record(["k1", ""], "Help", first, &ann(25), "10:05:00"),
        record(
            ["k2", "k1"],
            "Sales",
            ["10:01:30", "10:01:35", "10:02:35"],
            r#""Username":"bob","AgentInteractionDuration":60"#,
            "10:04:00",
        ),
        record(["k1", ""], "Help", first, &ann(0), "10:02:00"),
        r#"{"ContactId":"k3","Channel":"CHAT"}"#.to_owned(),
    ];
    let records = read(&stream.concat());
    assert_eq!(shown(&records), ["05-04T10:00:20 [Help] 10 ann 50+10+25 [Sales] 5 bob 60+0+0"]);
    assert!(records.report.to_string().ends_with(
        "4 rows: 2 used, 1 duplicate, 1 refused\n  f0: line 7: channel CHAT: only calls are read\n"
    ));
}

#[test]
fn amazon_connects_contact_search_needs_more_than_the_contact_duration() {
    let names = "Contact ID,Initiation timestamp,Queue,Agent,Disconnect timestamp,Contact duration";
    let said = read_with(&[&format!("{names}\n")], &options("UTC")).unwrap_err();
    assert!(said.contains("`Contact duration` includes the flow and the queue"), "{said}");
    let records = read(&format!(
        "{names},Connected to agent timestamp,Agent interaction duration,ACW start timestamp,ACW end timestamp\n\
         k1,5/14/26 10:00:00,Help,ann,5/14/26 10:02:00,0:02:00,5/14/26 10:00:30,0:01:10,5/14/26 10:02:00,5/14/26 10:02:15\n\
         k2,5/14/26 10:05:00,Help,,5/14/26 10:05:40,0:00:40,,,,\n\
         k3,5/14/26 10:09:00,,,5/14/26 10:09:08,0:00:08,,,,\n"
    ));
    assert_eq!(
        shown(&records),
        ["05-14T10:00:00 [Help] 30 ann 70+20+15", "05-14T10:05:00 [Help] 40 abandoned", "05-14T10:09:00"]
    );
}

#[test]
#[ignore = "needs the outside data"]
fn real_records_of_other_products_give_the_calls_that_they_describe() {
    for (name, calls) in [
        ("amazon-connect/contact_trace_record_1.json", &["04-08T15:00:42 [BasicQueue] 7 agent1 33+0+32"][..]),
        (
            "freeswitch/cdr_csv_queue_call_two_legs.csv",
            &["10-10T23:43:58 [] 1 1001 7+0+0", "10-11T08:43:13 [] 5 1001 4+0+0"],
        ),
        ("freeswitch/json_cdr_a.json", &["01-11T10:25:44 [] 3 1002 1+67+0"]),
        ("freeswitch/mod_callcenter_member_queue_end.json", &["10-11T03:42:20 [3000@default] 5 1001 4+0+0"]),
        ("asterisk-queue-log/queue_log_2020_abandon.txt", &["08-04T03:49:01 [support] 68 abandoned"]),
    ] {
        let file = Text::open(&data::path(&format!("call-platform-records/{name}")), None).unwrap();
        assert_eq!(shown(&CallRecords::read(&[file], &options("UTC")).unwrap()), calls, "{name}");
    }
}
