//! Compiles the schemas with protox, so no protoc is needed. Each function is the build script of one kind of crate, and watches only
//! the files that it reads: a change of one service's API rebuilds no other.

mod stubs;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{env, fs};

use protox::Compiler;

pub type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

/// What every service needs: these packages, and the files that they import. The envelope imports every fact.
const SHARED: [&str; 5] = ["archive", "audit", "common", "envelope", "stores"];

/// Writes `trunkline.rs` with the facts and the shared packages.
pub fn facts() -> Result {
    let files = compile(&SHARED)?.file_descriptor_set();
    Ok(config().include_file("trunkline.rs").compile_fds(files)?)
}

/// Writes `api.rs` with the rest of a service's packages. Its own package is the module `v1`, which also has that package's facts.
pub fn api() -> Result {
    let service = env::var("CARGO_PKG_NAME")?.replace("trunkline-", "").replace("-api", "").replace('-', "_");
    let packages = match service.as_str() {
        "billing" => vec!["billing", "agreements"],
        "gateway" => vec!["floor"],
        other => vec![other],
    };
    let shared: BTreeSet<String> = compile(&SHARED)?.files().map(|it| it.name().to_owned()).collect();
    let (mut files, mut config, mut facts) =
        (compile(&packages)?.file_descriptor_set(), config(), String::new());
    for file in &mut files.file {
        let Some(package) = file.name().strip_prefix("trunkline/").and_then(|it| it.split('/').next()) else {
            continue;
        };
        let module = match (shared.contains(file.name()), packages.contains(&package)) {
            (true, _) => format!("::trunkline_proto::{package}::v1"),
            (false, false) => format!("::trunkline_{package}_api::v1"),
            (false, true) => continue,
        };
        if package == packages[0] {
            facts = format!("pub use {module}::*;");
        }
        let enums = file.enum_type.iter().map(|it| it.name());
        for name in file.message_type.iter().map(|it| it.name()).chain(enums) {
            config.extern_path(format!(".{}.{name}", file.package()), format!("{module}::{name}"));
        }
        file.service.clear();
    }
    config.compile_fds(files)?;
    let include = |package: &str| format!("include!(\"trunkline.{package}.v1.rs\");");
    let others =
        packages[1..].iter().map(|it| format!("pub mod {it} {{ pub mod v1 {{ {} }} }}", include(it)));
    let root = format!("pub mod v1 {{ {facts} {} }} {}", include(packages[0]), String::from_iter(others));
    Ok(fs::write(out("api.rs")?, root)?)
}

/// Writes `descriptor.binpb` with all schemas.
pub fn descriptor() -> Result {
    Ok(fs::write(out("descriptor.binpb")?, compile(&[""])?.encode_file_descriptor_set())?)
}

fn config() -> prost_build::Config {
    let mut config = prost_build::Config::new();
    config.service_generator(Box::new(stubs::Stubs)).bytes(["."]);
    config
}

fn out(name: &str) -> Result<PathBuf> {
    Ok(Path::new(&env::var("OUT_DIR")?).join(name))
}

/// The files in these folders of `trunkline/`, with their imports.
fn compile(folders: &[&str]) -> Result<Compiler> {
    let own = PathBuf::from(env::var("CARGO_MANIFEST_DIR")?);
    let root =
        own.ancestors().find(|it| it.join("buf.yaml").exists()).ok_or("the crate is not below proto/")?;
    let mut files = Vec::new();
    for folder in folders.iter().map(|it| root.join("trunkline").join(it)) {
        println!("cargo:rerun-if-changed={}", folder.display());
        find_schemas(&folder, &mut files)?;
    }
    files.sort();
    let mut compiler = Compiler::new([root, &root.join("third_party")])?;
    compiler.include_source_info(true).include_imports(true).open_files(files)?;
    for path in compiler.files().filter_map(|it| it.path()) {
        println!("cargo:rerun-if-changed={}", path.display());
    }
    Ok(compiler)
}

fn find_schemas(dir: &Path, found: &mut Vec<PathBuf>) -> Result {
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        if path.is_dir() {
            find_schemas(&path, found)?;
        } else if path.extension().is_some_and(|extension| extension == "proto") {
            found.push(path);
        }
    }
    Ok(())
}
