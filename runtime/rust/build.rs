//! Compiles the generated C and libdol into a static library.

fn main() {
    let mut build = cc::Build::new();
    build.std("c11").include("c").warnings(false);
    // Fused multiply-add would round once where DOL rounds twice.
    build.flag("-ffp-contract=off");
    // Each crate has its own copy of libdol, under its own symbol names.
    build.flag("-include").flag("c/runtime_symbols.h");
    build.flag("-fvisibility=hidden").define("DOL_API", "");
    if std::env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|arch| arch == "x86") {
        // The x87 unit computes with excess precision.
        build.flag("-msse2").flag("-mfpmath=sse");
    }
    if std::env::var("PROFILE").is_ok_and(|profile| profile == "release") {
        build.define("NDEBUG", None);
    }
    // The directory is not searched, because it may still hold files of an older dolc.
    build.files(include_str!("c/sources.txt").lines());
    build.compile("dol_program");
    println!("cargo::rerun-if-changed=c");
}
