//! The program `trunkline-bench`.

/// As in the product: some benches measure a service in this process.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    trunkline_bench::main()
}
