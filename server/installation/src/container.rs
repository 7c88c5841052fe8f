//! Recognises the server's own container. A system container with a service manager counts as a
//! machine.

/// Returns whether process 1 is the program, or an init process that runs it: `tini -- PROGRAM`,
/// which `docker run --init` wraps in another.
pub fn is_main_program(program: &str) -> bool {
    let command = std::fs::read("/proc/1/cmdline").unwrap_or_default();
    let command = String::from_utf8_lossy(&command);
    let words: Vec<&str> = command.split('\0').collect();
    let wrapped = words
        .array_windows()
        .filter_map(|[word, next]| (*word == "--").then_some(next));
    let mut programs = words.iter().take(3).chain(wrapped);
    programs.any(|word| word.rsplit('/').next() == Some(program))
}

/// Returns whether this process runs in a container of Meerkat's image, whose ports are open to the
/// network only if the operator publishes them.
pub fn is_inside() -> bool {
    is_main_program("meerkat") || is_main_program("meerkatctl")
}
