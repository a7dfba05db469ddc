//! The tokio runtimes of a process (docs/adr/0058-call-path.md).

use std::time::Duration;

use tokio::runtime::{Builder, Handle, Runtime};

/// How long the end of the program waits for blocking work. A thread on a share that hangs never ends.
const THREADS_END_WITHIN: Duration = Duration::from_secs(5);

/// The main runtime, and in a server a second one for media, routing and agent-state.
pub(crate) struct Runtimes {
    call_path: Option<Runtime>,
    pub main: Runtime,
}

impl Runtimes {
    pub fn start(is_server: bool) -> std::io::Result<Self> {
        let main = Builder::new_multi_thread().enable_all().build()?;
        // A call is a chain of short tasks, and each wakes an idle worker that then finds nothing to do. The other half of the
        // processors is for the threads of audio and logs.
        let worker_count = main.metrics().num_workers().div_ceil(2);
        let call_path = || {
            Builder::new_multi_thread()
                .worker_threads(worker_count)
                .thread_name("call-path")
                .enable_all()
                .build()
        };
        Ok(Self { call_path: is_server.then(call_path).transpose()?, main })
    }

    pub fn stop(self) {
        // The call path first, because its tasks use connections that the main runtime drives.
        for runtime in self.call_path.into_iter().chain([self.main]) {
            runtime.shutdown_timeout(THREADS_END_WITHIN);
        }
    }

    /// Where the services run that a caller waits for.
    pub fn call_path(&self) -> &Handle {
        self.call_path.as_ref().unwrap_or(&self.main).handle()
    }
}
