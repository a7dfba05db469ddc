//! Waits until the cells are spread over the processes.

use std::time::Duration;

use crate::{Cluster, Failure, within};

/// The services that divide the cells, and the kinds of their leases.
pub const CELL_OWNERS: [(&str, &str); 3] =
    [("routing", "routing"), ("billing", "billing"), ("reporting", "reports")];
/// How long a joining process may take to catch up and get its cells.
const SPREAD_WITHIN: Duration = Duration::from_secs(300);

/// Waits until the running processes of each service are ready and own equal shares of all cells, and follow as many as they must.
pub async fn spread(cluster: &Cluster, cell_count: usize, standby_count: usize) -> Result<(), Failure> {
    for (service, kind) in CELL_OWNERS {
        let running: Vec<_> = cluster.of(service).filter(|it| it.pid().is_some()).collect();
        let even = async || {
            let (mut counts, mut followed_count) = (Vec::new(), 0);
            for process in &running {
                counts.push(process.owned_cell_count(kind).await);
                followed_count += process.followed_cell_count(kind).await;
            }
            let even = counts.iter().all(|count| *count >= cell_count / counts.len());
            let closed = followed_count == cell_count * counts.len().min(1 + standby_count);
            match even && closed && counts.iter().sum::<usize>() == cell_count {
                true => Ok(()),
                false => Err(format!("the processes own {counts:?}, and follow {followed_count} in all")),
            }
        };
        within(SPREAD_WITHIN, &format!("an even spread of {service}"), even).await?;
        for process in running {
            process.ready().await?;
        }
    }
    Ok(())
}
