//! Entry point of the `fencepost` binary.

/// Many system allocators contend between threads, and are slower on one thread too.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    fencepost::run_command_line()
}
