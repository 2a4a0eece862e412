//! Compiles the virtual clock, `preload/*.c`, for the targets that can preload it.

use std::env;
use std::path::PathBuf;

fn main() {
    println!("cargo::rerun-if-changed=preload");
    println!("cargo::rustc-check-cfg=cfg(virtual_time)");
    let target = |key: &str| env::var(format!("CARGO_CFG_TARGET_{key}")).unwrap_or_default();
    let is_supported = target("OS") == "linux"
        && target("ENV") == "gnu"
        && target("POINTER_WIDTH") == "64"
        && ["x86_64", "aarch64"].contains(&target("ARCH").as_str());
    if !is_supported {
        return;
    }
    let directory = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets OUT_DIR"));
    let mut build = cc::Build::new();
    let compiler = build.std("gnu23").debug(false).pic(true).get_compiler();
    let status = compiler
        .to_command()
        .args(
            [
                "bypass",
                "clock",
                "container",
                "frequency",
                "random",
                "sockets",
            ]
            .map(|it| format!("preload/{it}.c")),
        )
        // `dlopen` needs a tail call, whatever CFLAGS says.
        .args(["-O2", "-foptimize-sibling-calls", "-shared", "-o"])
        .arg(directory.join("clock.so"))
        .args(["-ldl", "-lpthread"])
        .status();
    // Without this image, Go is only slower.
    let image = directory.join("vdso.so");
    let has_image = target("ARCH") == "x86_64"
        && (compiler.to_command())
            .args(["-O2", "-shared", "-nostdlib", "-fno-stack-protector", "-s"])
            .arg("-Wl,-T,preload/vdso.ld,--hash-style=both,--build-id=none,-z,defs")
            .args(["preload/vdso.c", "-o"])
            .arg(&image)
            .status()
            .is_ok_and(|it| it.success());
    if !has_image {
        std::fs::write(image, []).expect("OUT_DIR is writable");
    }
    // An old compiler lacks C23, and an old glibc some of the functions. The other commands need neither.
    if status.is_ok_and(|it| it.success()) {
        println!("cargo::rustc-cfg=virtual_time\ncargo::metadata=supported=1");
    } else {
        println!(
            "cargo::warning=the preloaded library does not compile, so `fencepost test` will not run; it needs GCC 16"
        );
    }
}
