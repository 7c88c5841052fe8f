#![no_main]
//! Fuzzes the parser for Prosody's data files and list items.

use libfuzzer_sys::fuzz_target;
use meerkat_sources::lua::{parse_data, parse_item};

fuzz_target!(|input: &[u8]| {
    let padded = [input, b"\n "].concat();
    let line_breaks = input.iter().filter(|byte| b"\r\n".contains(byte)).count();
    for parse in [parse_data, parse_item] {
        match parse(input) {
            Ok(_) => assert!(parse(&padded).is_ok(), "padding must be ignored"),
            Err(error) => assert!((1..=line_breaks as u64 + 1).contains(&error.line)),
        }
    }
});
