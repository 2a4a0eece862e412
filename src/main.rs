//! Entry point of the `fencepost` binary.

mod cli;

/// Many system allocators contend between threads, and are slower on one thread too.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    cli::main()
}
