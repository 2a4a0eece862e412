//! Entry point of the `fencepost` binary.

/// mimalloc replaces the system allocator, because many system allocators make threads wait for
/// each other, and are slower on one thread too.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    fencepost::run_command_line()
}
