//! Finds `models/`. A package has a copy in place of the link, and a checkout on Windows may have no links.

fn main() {
    let is_linked = std::path::Path::new("models").is_dir();
    let from_source = if is_linked { ".." } else { "../../../.." };
    println!("cargo::rustc-env=MODELS={from_source}/models/");
    println!("cargo::rerun-if-changed=build.rs");
}
