use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

fn tokens(source: &str) -> Result<Vec<(u64, Token<'_>)>, LuaError> {
    let (mut lexer, mut tokens) = (Lexer::new(source.as_bytes()), Vec::new());
    while let Some(token) = lexer.next_token()? {
        tokens.push((lexer.line(), token));
    }
    Ok(tokens)
}

fn string(text: &str) -> Token<'_> {
    Token::String(text.as_bytes().into())
}

fn error_of(source: &str) -> LuaErrorKind {
    parse_data(source.as_bytes()).unwrap_err().kind
}

#[test]
fn literals_have_the_values_of_the_manual() {
    for (source, token) in [
        (r#""R\195\1822""#, string("Rö2")),
        (
            r"'\a\b\f\n\r\t\v\\\'\0'",
            string("\x07\x08\x0c\n\r\t\x0b\\'\0"),
        ),
        ("'\\x41\\u{416}\\z \n !\\\r\n'", string("AЖ!\n")),
        ("[==[\na]]\\n\r\n]==]", string("a]]\\n\n")),
        ("0xBEBADA", Token::Integer(0xbe_bada)),
        ("0xffffffffffffffff", Token::Integer(-1)),
        ("0x1.8p-1", Token::Float(0.75)),
        (".5E+1", Token::Float(5.0)),
        ("4096.", Token::Float(4096.0)),
        ("10000000000000000000", Token::Float(1e19)),
    ] {
        assert_eq!(tokens(source).unwrap(), [(1, token)], "{source}");
    }
}

#[test]
fn lines_are_counted_through_comments_and_strings() {
    let found = tokens("--[ short\na --[=[\n]]\n]=] ~= [[\nb]]..--").unwrap();
    let expected = [
        (2, Token::Name("a")),
        (4, Token::Symbol("~=")),
        (4, string("b")),
        (5, Token::Symbol("..")),
    ];
    assert_eq!(found, expected);
}

#[test]
fn explicit_indexes_continue_the_array() {
    assert_eq!(
        parse_data(b"return { [3] = 'c', 'a', x = (-1/0), [2] = 'b' }").unwrap(),
        parse_item(b"item({ 'a'; 'b'; 'c'; ['x'] = -1e999; });\n").unwrap()
    );
}

#[test]
fn code_and_malformed_literals_are_rejected() {
    for (source, kind) in [
        ("return os.time()", LuaErrorKind::NotConstant),
        ("return {}; print()", LuaErrorKind::TrailingInput),
        ("return { 1 + 1 }", LuaErrorKind::Expected("}")),
        ("return '\\256'", LuaErrorKind::InvalidEscape),
        ("return 'a\nb'", LuaErrorKind::UnfinishedString),
        ("return 0x", LuaErrorKind::InvalidNumber),
        ("return $", LuaErrorKind::InvalidCharacter),
        ("return \0", LuaErrorKind::NulBytes),
    ] {
        assert_eq!(error_of(source), kind, "{source}");
    }
}

#[test]
fn depth_and_size_are_limited() {
    for opening in ["{", "(", "{["] {
        let source = format!("return {}", opening.repeat(100_000));
        assert_eq!(error_of(&source), LuaErrorKind::TooDeep);
    }
    assert_eq!(error_of(&" ".repeat(MAX_BYTES + 1)), LuaErrorKind::TooLarge);
    let wide = format!("return {{{}}}", "'';".repeat(MAX_VALUES));
    assert_eq!(error_of(&wide), LuaErrorKind::TooLarge);
}

fn values() -> impl Strategy<Value = Value<'static>> {
    let keys = || {
        prop_oneof![
            any::<bool>().prop_map(Value::Boolean),
            vec(any::<u8>(), 0..12).prop_map(|bytes| Value::String(bytes.into())),
        ]
    };
    let integers = (-i64::MAX..).prop_map(Value::Integer);
    let floats = proptest::num::f64::NORMAL.prop_map(Value::Float);
    prop_oneof![keys(), integers, floats].prop_recursive(4, 30, 4, move |inner| {
        (vec(inner.clone(), 0..4), vec((keys(), inner), 0..4))
            .prop_map(|(array, pairs)| Value::Table(Table { array, pairs }))
    })
}

fn serialize(value: &Value) -> String {
    match value {
        Value::Nil => "nil".to_owned(),
        Value::Boolean(value) => value.to_string(),
        Value::Integer(number) => number.to_string(),
        Value::Float(number) => format!("{number:e}"),
        Value::String(bytes) => {
            let escape = |byte: &u8| match byte {
                b'0'..=b'Z' => char::from(*byte).to_string(),
                _ => format!("\\{byte:03}"),
            };
            format!("\"{}\"", bytes.iter().map(escape).collect::<String>())
        }
        Value::Table(table) => {
            let pairs = table.pairs.iter();
            let pairs =
                pairs.map(|(key, value)| format!("[{}] = {}", serialize(key), serialize(value)));
            let fields: Vec<_> = table.array.iter().map(serialize).chain(pairs).collect();
            format!("{{{}}}", fields.join(";\n\t"))
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn serialized_values_are_read_back(value in values()) {
        let source = format!("return {};\n", serialize(&value));
        prop_assert_eq!(parse_data(source.as_bytes()), Ok(value));
    }

    #[test]
    fn truncation_is_detected(value in values(), end: prop::sample::Index) {
        let source = format!("item({})", serialize(&value)).into_bytes();
        prop_assert!(parse_item(&source[..end.index(source.len())]).is_err());
    }

    #[test]
    fn damaged_input_causes_no_panic(
        value in values(),
        place: prop::sample::Index,
        damage in r#"([-\[\]={}()"'\\\nxuzep.0é]|0x|--|\\u\{){1,8}"#,
    ) {
        let mut source = format!("return {}", serialize(&value));
        source.insert_str(place.index(source.len()), &damage);
        let errors = [tokens(&source).err(), parse_data(source.as_bytes()).err()];
        for error in errors.into_iter().flatten() {
            prop_assert!(error.line <= source.split('\n').count() as u64);
        }
    }
}
