//! Translates the old servers' patterns for names into the syntax of `name_patterns`.
//!
//! Only constructs whose meaning is known are translated. Everything else yields `None`.

use meerkat_config::NamePattern;

/// The longest pattern that is translated.
const MAX_PATTERN_BYTES: usize = 4096;
/// The most bytes that a character has in UTF-8.
const MAX_CHAR_BYTES: i64 = 4;

/// The unit that `.` matches in a source pattern.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unit {
    Character,
    Byte,
}

/// A regular expression that matches the same names as its source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pattern {
    pub regex: String,
    /// The two may differ for names that are not ASCII, which must then be refused.
    pub is_ascii_only: bool,
}

impl Pattern {
    /// Matches exactly one name.
    pub fn of_name(name: &str) -> Pattern {
        Pattern {
            regex: format!("^{}$", String::from_iter(name.chars().map(literal))),
            is_ascii_only: false,
        }
    }

    /// Matches the ASCII names of up to `bytes`, and the other names that cannot be longer.
    pub fn of_max_length(bytes: i64) -> Pattern {
        let characters = bytes / MAX_CHAR_BYTES;
        Pattern {
            regex: format!("^(?:[[:ascii:]]{{0,{bytes}}}|.{{0,{characters}}})$"),
            is_ascii_only: false,
        }
    }

    /// Translates a regular expression of Erlang's `re`, which is PCRE.
    pub fn of_pcre(source: &str, unit: Unit) -> Option<Pattern> {
        if source.len() > MAX_PATTERN_BYTES || (unit == Unit::Byte && !source.is_ascii()) {
            return None;
        }
        let mut translator = Translator {
            rest: source,
            unit,
            pattern: Pattern {
                regex: String::new(),
                // Meerkat folds only the case of ASCII letters.
                is_ascii_only: source.contains("(?i") && !source.is_ascii(),
            },
        };
        while !translator.rest.is_empty() {
            translator.term()?;
        }
        let is_valid = translator.pattern.regex.parse::<NamePattern>().is_ok();
        is_valid.then_some(translator.pattern)
    }

    /// Translates a shell pattern of ejabberd or MongooseIM, which matches the whole name.
    pub fn of_glob(source: &str, unit: Unit) -> Option<Pattern> {
        let mut pcre = String::from("^");
        let mut chars = source.chars();
        while let Some(char) = chars.next() {
            match char {
                '*' => pcre += ".*",
                '?' => pcre += ".",
                '[' => {
                    let (class, rest) = chars.as_str().split_once(']')?;
                    let members = class.trim_prefix('!');
                    // Their translation gives these a meaning that no shell has.
                    if members.is_empty() || members.contains(['^', '\\', '[']) {
                        return None;
                    }
                    let negation = if members == class { "" } else { "^" };
                    pcre += &format!("[{negation}{members}]");
                    chars = rest.chars();
                }
                // Their translation leaves braces as a repetition.
                '{' => return None,
                _ => pcre += &literal(char),
            }
        }
        Pattern::of_pcre(&(pcre + "$"), unit)
    }

    /// Translates a Lua pattern (Lua 5.4 reference manual, section 6.4.1).
    pub fn of_lua(source: &str) -> Option<Pattern> {
        let unanchored = source.strip_prefix('^');
        let mut pcre = String::from(if unanchored.is_some() { "^" } else { "" });
        let mut chars = unanchored.unwrap_or(source).chars().peekable();
        while let Some(char) = chars.next() {
            match char {
                // A capture does not group, and cannot be repeated.
                '(' | ')' => continue,
                '$' if chars.peek().is_none() => pcre.push('$'),
                '.' => pcre.push('.'),
                '%' => match chars.next()? {
                    name @ 'A'..='Z' => {
                        pcre += &format!("[^{}]", lua_class(name.to_ascii_lowercase())?)
                    }
                    name if name.is_ascii_alphanumeric() => {
                        pcre += &format!("[{}]", lua_class(name)?)
                    }
                    other => pcre += &literal(other),
                },
                '[' => pcre += &lua_set(&mut chars)?,
                _ => pcre += &literal(char),
            }
            if let Some(repetition) = chars.next_if(|char| "*+?-".contains(*char)) {
                pcre.push(if repetition == '-' { '*' } else { repetition });
            }
        }
        Pattern::of_pcre(&pcre, Unit::Byte)
    }

    /// Whether the source may match a name.
    pub fn may_match(&self, name: &str) -> bool {
        let patterns = self
            .regex
            .parse()
            .map(|it| meerkat_config::NamePatterns(vec![it]));
        (self.is_ascii_only && !name.is_ascii()) || patterns.ok().is_none_or(|it| it.allows(name))
    }
}

struct Translator<'a> {
    rest: &'a str,
    unit: Unit,
    pattern: Pattern,
}

impl Translator<'_> {
    fn take_char(&mut self) -> Option<char> {
        let char = self.rest.chars().next()?;
        self.rest = &self.rest[char.len_utf8()..];
        Some(char)
    }

    /// Copies `text` to the result, if the source continues with it.
    fn copy(&mut self, text: &str) -> bool {
        let Some(rest) = self.rest.strip_prefix(text) else {
            return false;
        };
        self.rest = rest;
        self.pattern.regex += text;
        true
    }

    /// Translates an anchor, an operator, or an atom with its repetition.
    fn term(&mut self) -> Option<()> {
        if ["(?i)", "(?i:", "(?:", "(", "|", "^", "$", "\\A", "\\z"]
            .into_iter()
            .any(|text| self.copy(text))
        {
            // This also refuses lookarounds and verbs, which start with "(?" and "(*".
            return Some(());
        }
        // Some atoms also match the parts of a character that has several bytes.
        let mut matches_parts = false;
        match self.take_char()? {
            '*' | '+' | '?' | '{' => return None,
            ')' => self.pattern.regex.push(')'),
            '.' => {
                self.pattern.regex.push('.');
                matches_parts = true;
            }
            '[' => matches_parts = self.class()?,
            '\\' => matches_parts = self.escape(literal)?,
            char => self.pattern.regex += &literal(char),
        }
        self.pattern.is_ascii_only |=
            self.unit == Unit::Byte && matches_parts && !self.rest.starts_with('*');
        self.repetition()
    }

    fn repetition(&mut self) -> Option<()> {
        if self.rest.starts_with('{') {
            let bounds = &self.rest[..=self.rest.find('}')?];
            let inner = &bounds[1..bounds.len() - 1];
            let (min, max) = inner.split_once(',').unwrap_or((inner, ""));
            let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
            if min.is_empty() || !is_number(min) || !is_number(max) {
                return None;
            }
            self.copy(bounds);
        } else if !["*", "+", "?"].into_iter().any(|text| self.copy(text)) {
            return Some(());
        }
        // Laziness does not change whether a name matches. The next term refuses a possessive "+".
        self.rest = self.rest.strip_prefix('?').unwrap_or(self.rest);
        Some(())
    }

    /// Translates what follows a backslash. Returns whether it matches characters beyond ASCII.
    fn escape(&mut self, quote: fn(char) -> String) -> Option<bool> {
        match self.take_char()? {
            name @ ('d' | 'D' | 's' | 'S' | 'w' | 'W' | 'b' | 'B') => {
                // Erlang may count the letters of Latin-1 as word characters.
                self.pattern.is_ascii_only |= "wWbB".contains(name);
                self.pattern.regex.extend(['\\', name]);
                Some(name.is_ascii_uppercase())
            }
            char if char.is_ascii_punctuation() => {
                self.pattern.regex += &quote(char);
                Some(false)
            }
            _ => None,
        }
    }

    /// Translates what follows "[". Returns whether it matches characters beyond ASCII.
    fn class(&mut self) -> Option<bool> {
        self.pattern.regex.push('[');
        let mut is_wide = self.copy("^");
        let (mut is_first, mut may_start_range) = (true, false);
        while is_first || !self.copy("]") {
            let follows_character = std::mem::replace(&mut may_start_range, false);
            if self.rest.starts_with("[:") {
                self.pattern.is_ascii_only = true;
                self.copy(&self.rest[..self.rest.find(":]")? + 2]);
            } else if follows_character && !self.rest.starts_with("-]") && self.copy("-") {
                let end = match self.take_char()? {
                    '\\' => self.take_char().filter(char::is_ascii_punctuation)?,
                    '[' => return None,
                    end => end,
                };
                self.pattern.regex += &member(end);
            } else if let Some(escaped) = self.rest.strip_prefix('\\') {
                may_start_range = escaped.starts_with(|char: char| char.is_ascii_punctuation());
                self.rest = escaped;
                is_wide |= self.escape(member)?;
            } else {
                let char = self.take_char()?;
                self.pattern.regex += &member(char);
                may_start_range = true;
            }
            is_first = false;
        }
        Some(is_wide)
    }
}

/// Translates what follows "[" in a Lua pattern.
fn lua_set(chars: &mut std::iter::Peekable<std::str::Chars<'_>>) -> Option<String> {
    let mut set = String::from("[");
    set.extend(chars.next_if_eq(&'^'));
    let mut is_first = true;
    loop {
        match chars.next()? {
            ']' if !is_first => return Some(set + "]"),
            '%' => match chars.next()? {
                name if name.is_ascii_alphanumeric() => set += lua_class(name)?,
                other => set += &member(other),
            },
            start => {
                set += &member(start);
                if chars.clone().nth(1) != Some(']') && chars.next_if_eq(&'-').is_some() {
                    set += &format!("-{}", member(chars.next().filter(|end| *end != '%')?));
                }
            }
        }
        is_first = false;
    }
}

/// Returns the members of one of Lua's classes, in the C locale.
fn lua_class(name: char) -> Option<&'static str> {
    Some(match name {
        'a' => "A-Za-z",
        'd' => "0-9",
        'g' => "!-~",
        'l' => "a-z",
        'p' => "!-/:-@\\[-`{-~",
        's' => "\\s",
        'u' => "A-Z",
        'w' => "0-9A-Za-z",
        'x' => "0-9A-Fa-f",
        _ => return None,
    })
}

/// Quotes a character. A leading "!" would negate the pattern.
fn literal(char: char) -> String {
    quote(char, "\\.+*?()|[]{}^$!")
}

/// Quotes a member of a class.
fn member(char: char) -> String {
    quote(char, "\\[]^-&~")
}

fn quote(char: char, special: &str) -> String {
    if special.contains(char) {
        format!("\\{char}")
    } else {
        char.to_string()
    }
}
