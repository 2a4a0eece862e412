//! Does what `wasm-bindgen --target web` does. That command would also compile a test runner, with HTTP and TLS.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let [_, module, directory] = &Vec::from_iter(std::env::args_os())[..] else {
        return Err("usage: fencepost-bindgen MODULE DIRECTORY".into());
    };
    wasm_bindgen_cli_support::Bindgen::new()
        .input_path(module)
        .out_name("fencepost")
        .web(true)?
        .typescript(true)
        .generate(directory)?;
    Ok(())
}
