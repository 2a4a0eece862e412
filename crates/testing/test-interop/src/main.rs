//! The `fencepost` command, for the tests of this package.

fn main() -> std::process::ExitCode {
    fencepost::run_command_line()
}
