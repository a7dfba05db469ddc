//! The rig's callers and phone against each other, without a cluster: tests the sipp scenarios and the recount of their logs.

use std::time::Duration;

use trunkline_rig::PATIENCE;
use trunkline_rig::sipp::{self, Caller, Phone};

use crate::plan::{Intent, Plan};
use crate::recount::{AgentLog, CallerLog, Recount};

#[tokio::test]
async fn a_phone_and_its_callers_end_as_planned_and_are_recounted_from_their_logs() {
    let dir = tempfile::tempdir().unwrap();
    let phone_dir = dir.path().join("phone");
    // Answers at once and hangs up after 2 s; answers and is hung up on; answers.
    let phone =
        Phone { user: "1001", password: "", codec: ("PCMU", 0), plan: "0;0;0\n0;0;3\n0;1;0\n", site: None };
    let mut phone = phone.listen(&phone_dir).await.unwrap();

    let mut plan = Plan::new(1, 3, |_| 0);
    let server = format!("127.0.0.1:{}", phone.port);
    let mut logs = Vec::new();
    for (call, stay_ms) in plan.calls.iter_mut().zip([60_000, 500, 60_000]) {
        call.intent = Intent::Talk;
        let caller = Caller {
            number: &call.caller,
            dialled: "4930",
            stay: Duration::from_millis(stay_ms),
            call_id_prefix: &format!("call-{:02}-", call.index),
            audio_port: None,
            refused: false,
        };
        let mut sipp = caller.call(&dir.path().join(format!("caller-{}", call.index)), &server).unwrap();
        let code = sipp.ended(PATIENCE).await;
        logs.push(CallerLog { code, messages: sipp.timeline() });
    }
    let code = phone.finish().await.unwrap();
    let phone = AgentLog { code, messages: phone.timeline(), callers: sipp::callers(&phone.messages()) };
    assert_eq!((logs.iter().map(|log| log.code).collect::<Vec<_>>(), code), (vec![0, 0, 0], 0));
    let recount = Recount::of(&plan, &logs, &[phone], |_| 0);
    let told: Vec<String> = recount
        .calls
        .iter()
        .map(|call| {
            call.as_ref().map_or("nonsense".to_owned(), |it| format!("{} by {}", it.cause, it.ended_by))
        })
        .collect();
    assert_eq!(told, ["completed by agent", "completed by caller", "completed by agent"]);
    assert_eq!((recount.overlap_count(), recount.cancelled_count(), recount.refused_count(486)), (0, 0, 0));
    assert!(logs.iter().all(|log| log.messages.iter().all(|it| it.call_id.starts_with("call-"))));
}
