//! Compiles the runner only where `fencepost-clock` has a virtual clock.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-check-cfg=cfg(virtual_time)");
    if std::env::var_os("DEP_FENCEPOST_CLOCK_SUPPORTED").is_some() {
        println!("cargo::rustc-cfg=virtual_time");
    }
}
