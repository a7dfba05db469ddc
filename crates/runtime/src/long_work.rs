//! Long computations in async code. The worker's other tasks, which may renew leases or handle calls, go on in another thread.

use tokio::runtime::{Handle, RuntimeFlavor};

/// So many facts or definitions take some milliseconds, which is more than a change of threads.
const ITEM_COUNT_MIN: usize = 1_000;

/// Runs `work` in this task. Futures that are joined with the caller wait, and so do all tasks of a runtime of one thread.
pub fn run<T>(work: impl FnOnce() -> T) -> T {
    match Handle::try_current().map(|it| it.runtime_flavor()) {
        Ok(RuntimeFlavor::MultiThread) => tokio::task::block_in_place(work),
        _ => work(),
    }
}

pub fn is_long(item_count: usize) -> bool {
    item_count >= ITEM_COUNT_MIN
}

/// As [`run`], for work that is long only with many items.
pub fn run_for<T>(item_count: usize, work: impl FnOnce() -> T) -> T {
    if is_long(item_count) { run(work) } else { work() }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[tokio::test(flavor = "multi_thread", worker_threads = 1)]
    async fn another_task_of_the_only_worker_goes_on() {
        let long = tokio::spawn(async {
            let (sender, receiver) = std::sync::mpsc::channel();
            tokio::spawn(async move { sender.send("renewed") });
            run_for(ITEM_COUNT_MIN, || receiver.recv_timeout(Duration::from_secs(60)))
        });
        assert_eq!(long.await.unwrap(), Ok("renewed"));
    }
}
