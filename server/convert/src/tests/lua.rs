use super::{assert_refused, convert, convert_files};

const IMAGE: &str = r#"local function words(text, separator)
  if not text then return end
  local list = {}
  for word in text:gmatch("[^" .. (separator or "%s,") .. "]+") do list[#list + 1] = word end
  return list
end
local days = Lua.tonumber(ENV_DAYS) or 3
if Lua.prosody.process_type == "prosody" then
  local tries = 0
  while not Lua.io.open("ready") do tries = tries + 1 end
end
modules_enabled = { "mam", ENV_EXTRA }
if os.getenv("SIGNUP") == "1" then
  table.insert(modules_enabled, "register")
  allow_registration = true
elseif not ENV_QUIET then
  modules_enabled(words "ping, time")
end
archive_expires_after = ("%dd"):format(days * 2)
for _, name in ipairs(words(Lua.assert(ENV_HOSTS, "no hosts"))) do VirtualHost(name) end
for _, pair in ipairs(words(ENV_SERVICES) or {}) do
  local name, kind = table.unpack(words(pair, ":"))
  Component(name)(kind)
end
Component "irc.a.example" component_secret = FileLine "secret"
"#;

#[test]
fn environment_selects_values_branches_and_sections() {
    let with = |variables| {
        convert_files(&[
            ("main", IMAGE),
            ("env", variables),
            ("secret", "long enough\nmore"),
        ])
    };
    let plain = with("HOSTS=a.example").unwrap();
    plain.assert_sets(
        "modules = {mam.retention_days = 6, register.enabled = false, time.enabled = true}
         component = [{secret = 'long enough'}]",
    );
    plain.assert_notes("--env-file: DAYS, EXTRA, QUIET, SERVICES, SIGNUP");

    let full = with(
        "\u{feff}# Ours\r\nexport HOSTS=\"a.example, b.example\"\r\n\r\nDAYS = 10 # days\r\nSIGNUP='1'\r\n\
         SERVICES=hall.a.example:muc\r\nEXTRA=carbons",
    )
    .unwrap();
    full.assert_sets(
        "general.hosts = ['a.example', 'b.example']
         modules = {mam.retention_days = 20, register.enabled = true, time.enabled = false}
         modules = {muc.domain = 'hall.@HOST@', carbons.enabled = true}",
    );
    assert!(!full.toml.contains("--env-file"));

    let error = with("").unwrap_err().to_string();
    assert!(
        error.contains("main:20: this assertion fails") && error.contains("HOSTS"),
        "{error}"
    );
    assert!(
        with("A=1\nHOSTS")
            .unwrap_err()
            .to_string()
            .contains("env:2: expected NAME=VALUE")
    );
}

#[test]
fn file_of_one_line_is_recognized() {
    convert("c2s_ports = {1} VirtualHost 'a.example'")
        .unwrap()
        .assert_sets("listen.c2s = [{port = 1}]");
}

#[test]
fn operators_follow_lua() {
    for (condition, is_true) in [
        ("'false'", true),
        ("0", true),
        ("'1' == 1", false),
        ("ENV_UNSET ~= '0'", true),
        ("true or false and nil", true),
        ("not 1 == 2", false),
        ("#{1, 2} + 1 >= 3", true),
        ("nil and unknown()", false),
        ("('YES'):lower() == 'y' .. 'es'", true),
        ("tonumber 'many'", false),
    ] {
        let text =
            format!("VirtualHost 'a.example' if {condition} then modules_enabled = {{'ping'}} end");
        convert(&text)
            .unwrap()
            .assert_sets(&format!("modules.ping.enabled = {is_true}"));
    }
}

#[test]
fn locals_end_with_their_block_and_share_tables() {
    let result = convert(
        "modules_enabled = {'register'}
         do local allow_registration end allow_registration = true
         local list = modules_enabled; list[#list + 1] = 'ping'
         VirtualHost 'a.example'",
    );
    result
        .unwrap()
        .assert_sets("modules = {register.enabled = true, ping.enabled = true}");
}

#[test]
fn all_problems_are_reported_in_one_run() {
    let lines = [
        "os.execute('true')",
        "for i = 1, 3 do c2s_ports = {i} end",
        "modules_enabled = {'firewall'}",
        "while true do end",
        "Include 'missing.lua'",
        "if prosody.process_type == 'prosody' then allow_registration = false end",
        "local function close() s2s_ports = {} end local done = close()",
        "local last = table.remove(modules_enabled)",
        "local ok = pcall(Include, 'more.lua')",
        "local ok = io.open('more') and Include 'more/*'",
        "Component 'irc.example'",
        "VirtualHost(hostname())",
        "authentication = 'internal_' .. ENV_KIND",
    ];
    for line in 1..=lines.len() {
        assert_refused(&lines.join("\n"), &format!("old:{line}: "));
    }
}

#[test]
fn environment_overrides_ejabberd_macros() {
    let text =
        "define_macro: {NAME: localhost}\nhosts: [NAME]\nlisten: [{module: ejabberd_c2s, port: 1}]";
    let result = convert_files(&[("main", text), ("env", "EJABBERD_MACRO_NAME=a.example")]);
    result.unwrap().assert_sets("general.hosts = ['a.example']");
}
