//! Compiles `preload/*.c`, the C library that gives a program virtual time when it is loaded with `LD_PRELOAD`.
//!
//! The flag `virtual_time` is set only if the target is supported and the library compiles. Without that flag, `fencepost test` does
//! not run.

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
    // The vDSO is the code that Linux maps into each process so that it can read the time without a system call. This image replaces
    // it. Go programs also run without the image, only more slowly, so an empty file stands in if the image cannot be built.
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
    // An old compiler does not support C23, and an old glibc does not have some of the functions. That is only a warning, because
    // the other commands of Fencepost do not need the library.
    if status.is_ok_and(|it| it.success()) {
        println!("cargo::rustc-cfg=virtual_time\ncargo::metadata=supported=1");
    } else {
        println!(
            "cargo::warning=the preloaded library does not compile, so `fencepost test` will not run; it needs GCC 16"
        );
    }
}
