//! Which processes a cluster has, on which ports, with which settings.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use crate::{Brokers, Cluster, Failure, Process, SITES, Shape, secure, site};

#[derive(Debug, Clone)]
pub struct Place {
    pub host: String,
    /// The command prefix, see [`Process::wrap`].
    pub wrap: Vec<String>,
    pub settings: Vec<String>,
}

impl Default for Place {
    fn default() -> Self {
        Self { host: "127.0.0.1".to_owned(), wrap: Vec::new(), settings: Vec::new() }
    }
}

/// All services in one process, whose data directory is the cluster's.
pub(crate) fn one_process(dir: PathBuf, program: PathBuf) -> Result<Cluster, Failure> {
    let processes = vec![Process::all_in_one(&dir)?];
    Ok(Cluster { dir, program, shape: Shape::ONE_PROCESS, processes, brokers: Brokers::default() })
}

/// One process per service. Each has its own directory and ports; their common settings are in one file.
pub(crate) fn process_a_service(
    dir: PathBuf,
    program: PathBuf,
    shape: Shape,
    brokers: Brokers,
) -> Result<Cluster, Failure> {
    let config = dir.join("trunkline.toml");
    let mut processes = Vec::new();
    let services = [
        ("agent-state", shape.voters),
        ("directory", 1),
        ("routing", shape.routing),
        ("billing", 1),
        ("reporting", 1),
        ("channels", 1),
        ("dialler", 1),
        ("quality", 1),
        ("workforce", 1),
        ("media", shape.media),
        ("gateway", 1),
    ];
    for (service, count) in services {
        for number in 1..=count {
            let name = if count == 1 { service.to_owned() } else { format!("{service}-{number}") };
            let mut process = Process::new(&name, service, &dir.join(&name), "127.0.0.1")?;
            process.config = Some(config.clone());
            if shape.sites {
                let site = site::site_of(service, number - 1, count);
                process.site = Some(site);
                let section = service.replace('-', "_");
                if ["agent_state", "media"].contains(&section.as_str()) {
                    process.settings.push(format!("{section}.site={}", SITES[site]));
                }
            }
            processes.push(process);
        }
    }
    let cluster = Cluster { dir, program, shape, processes, brokers };
    let quoted = |service: &str| {
        let all = cluster.grpc(service).into_iter().map(|address| format!("\"{address}\""));
        all.collect::<Vec<_>>().join(", ")
    };
    let name = format!("cls_{:016x}", u64::from(std::process::id()) << 32 | nanos());
    let mut settings = format!(
        "# Every process of this cluster reads this file.\n\
         [log]\nkind = \"kafka\"\nbrokers = \"{}\"\ncluster = \"{name}\"\ncells = 1\n\n[endpoints]\n",
        cluster.brokers.addresses(),
    );
    for (key, service) in [("agent_state", "agent-state"), ("routing", "routing")] {
        let _ = writeln!(settings, "{key} = [{}]", quoted(service));
    }
    for service in ["directory", "billing", "reporting"] {
        let _ = writeln!(settings, "{service} = {}", quoted(service));
    }
    let mut cluster = with_peers(cluster);
    if shape.secure {
        let more = secure::prepare(&mut cluster, &settings)?;
        settings += &more;
    }
    std::fs::write(config, settings)?;
    Ok(cluster)
}

/// The voters of agent-state alone, each at a place of its own and over its own embedded log.
pub(crate) fn voters(
    dir: PathBuf,
    program: &Path,
    places: Vec<Place>,
    settings: &[&str],
) -> Result<Cluster, Failure> {
    let config = dir.join("trunkline.toml");
    std::fs::write(&config, "[log]\nkind = \"embedded\"\n")?;
    let shape = Shape { voters: places.len(), brokers: 0, media: 0, routing: 0, secure: false, sites: false };
    let mut processes = Vec::new();
    for (number, place) in (1..).zip(places) {
        let name = format!("voter-{number}");
        let mut process = Process::new(&name, "agent-state", &dir.join(&name), &place.host)?;
        process.config = Some(config.clone());
        process.settings = place.settings;
        process.settings.extend(settings.iter().map(|it| (*it).to_owned()));
        process.wrap = place.wrap;
        processes.push(process);
    }
    let program = program.to_owned();
    Ok(with_peers(Cluster { dir, program, shape, processes, brokers: Brokers::default() }))
}

/// Gives every voter its own address and the list of all voters.
fn with_peers(mut cluster: Cluster) -> Cluster {
    let voters = cluster.grpc("agent-state").join(",");
    for process in cluster.processes.iter_mut().filter(|it| it.service == "agent-state") {
        process.settings.push(format!("agent_state.advertise={}", process.grpc));
        process.settings.push(format!("agent_state.peers={voters}"));
    }
    cluster
}

fn nanos() -> u64 {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    u64::from(since.subsec_nanos())
}
