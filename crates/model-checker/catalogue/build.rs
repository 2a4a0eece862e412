//! Finds the directory `models/`, which this crate reaches through a symbolic link. A published package has a copy of the
//! directory instead of the link. A checkout on Windows may not have links, and then uses the repository's directory.

fn main() {
    let is_linked = std::path::Path::new("models").is_dir();
    let from_source = if is_linked { ".." } else { "../../../.." };
    println!("cargo::rustc-env=MODELS={from_source}/models/");
    println!("cargo::rerun-if-changed=build.rs");
}
