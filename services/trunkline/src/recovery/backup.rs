//! `trunkline backup`: copies the logs, and what their facts refer to, while the cluster runs.

use std::os::unix::fs::DirBuilderExt as _;

use clap::Args;
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::clock::Clock;
use trunkline_runtime_log::archive::{Archive, Archiver};
use trunkline_runtime_log::settings::{LOG_DIR, LogKind};
use trunkline_runtime_log::{EmbeddedLog, KafkaLog};

use super::stores::Stores;
use super::{ClusterArgs, MANIFEST, Manifest, backup_place, failed_at, manifest};
use crate::history::open_to_read;
use crate::{Failure, table};

#[derive(Args)]
pub(crate) struct BackupArgs {
    /// A folder, or a bucket as `s3://bucket/folder`, which is reached with the settings `log.s3_…`. An earlier backup of this
    /// cluster in it is brought up to date.
    #[arg(long, value_name = "PLACE")]
    to: String,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(crate) async fn run(args: BackupArgs) -> Result<(), Failure> {
    let (section, mut settings) = args.cluster.read()?;
    let (data, to) = (&args.cluster.data, args.to.as_str());
    let log = open_to_read(&section, data).await?;
    let cluster = match section.kind {
        LogKind::Embedded => EmbeddedLog::cluster_of(&data.join(LOG_DIR)).map_err(|it| it.to_string()),
        LogKind::Kafka => KafkaLog::cluster_of(&section.kafka()).await.map(Some).map_err(|it| it.to_string()),
    };
    let cluster = cluster.map_err(Failure::world)?.unwrap_or_default();
    let stores = Stores::of(&mut settings, section.kind, data)?;
    let place = backup_place(to, &section)?;
    if !to.starts_with("s3://") {
        // It holds personal data, and may hold the keys to it.
        let made =
            std::fs::DirBuilder::new().recursive(true).mode(0o700).create(to.trim_start_matches("file://"));
        made.map_err(|error| Failure::world(format!("could not make {to}: {error}")))?;
    }
    if let Some(other) = manifest(&*place, to).await?.filter(|it| it.cluster != cluster) {
        return Err(Failure::usage(format!(
            "{to} holds a backup of cluster {}, not of {cluster}",
            other.cluster
        )));
    }

    let copy = Archive::new(place.clone(), &cluster);
    let archiver = Archiver::new(log, copy.clone(), Clock::system(), section.kept());
    if let Some(error) = archiver.sync().await.first() {
        let advice = "if the cluster was recovered since, begin a backup in another place";
        return Err(Failure::world(format!("the backup is incomplete: {error}; {advice}")));
    }
    let point = archiver
        .recovery_point()
        .ok_or_else(|| Failure::world(format!("another backup is being written to {to}")))?;
    if let Some(archive) = section.archive(&cluster) {
        for (seller, number) in archive.reserved_numbers().await.map_err(failed_at(&section.archive))? {
            copy.reserve_number(&seller, number).await.map_err(failed_at(to))?;
        }
    }
    // After the logs, so that the backup has every object and key that their facts name.
    let mut rows = vec![vec![
        "records of the logs".to_owned(),
        point.ends.iter().map(|it| it.position + 1).sum::<u64>().to_string(),
    ]];
    rows.extend(stores.back_up(&place).await?.into_iter().map(|(what, count)| vec![what, count.to_string()]));
    let file = serde_json::to_vec(&Manifest { cluster: cluster.clone() })
        .map_err(|error| Failure::world(error.to_string()))?;
    place.replace(MANIFEST, file.into()).await.map_err(failed_at(to))?;
    print!("{}", table::render(&["in the backup", "count"], &rows));
    println!("{to} has cluster {cluster} up to {}", Timestamp(point.at_ms));
    Ok(())
}
