//! Prompts for a password that is not on the command line, or reads it from standard input.

use std::io::{self, BufRead, IsTerminal};

use meerkat_admin::AdminCommand;
use meerkat_admin::commands::account::AccountCommand;
use meerkat_admin::commands::domain::DomainCommand;
use meerkat_admin::password::Password;
use meerkat_base::text_encoding::decode_lossy;

use super::failure::UsageError;

/// Limit on the input line, well above the length of any password.
const MAX_LINE_BYTES: u64 = 64 * 1024;

/// Adds the password to a command that needs one and has none.
pub fn fill(command: &mut AdminCommand) -> Result<(), UsageError> {
    let (password, from_stdin, is_new) = match command {
        AdminCommand::Account(command) => match command {
            AccountCommand::RegisterUser(it) => (&mut it.password, it.password_stdin, true),
            AccountCommand::ChangeUserPassword(it) => {
                (&mut it.new_password, it.password_stdin, true)
            }
            AccountCommand::Recover(it) if !it.external && !it.reset_link => {
                (&mut it.password, it.password_stdin, true)
            }
            AccountCommand::CheckPassword(it) => (&mut it.password, it.password_stdin, false),
            _ => return Ok(()),
        },
        AdminCommand::Domain(DomainCommand::SetDomainPassword(it)) => {
            (&mut it.password, it.password_stdin, true)
        }
        _ => return Ok(()),
    };
    if password.is_none() {
        let stdin = io::stdin();
        *password = Some(if from_stdin || !stdin.is_terminal() {
            read(stdin.lock())?
        } else {
            prompt_for_password(is_new)?
        });
    }
    Ok(())
}

/// Reads a password from the first line of the input.
pub fn read(input: impl BufRead) -> Result<Password, UsageError> {
    let (mut input, mut bytes) = (input.take(MAX_LINE_BYTES), Vec::new());
    // In UTF-16, the byte of a line feed is only half of a character.
    while !decode_lossy(&bytes).contains('\n') {
        let read = input.read_until(b'\n', &mut bytes);
        if read.map_err(UsageError::PasswordInput)? == 0 {
            break;
        }
    }
    let text = decode_lossy(&bytes);
    let line = text.lines().next().unwrap_or_default();
    match line.trim_end_matches('\r') {
        "" => Err(UsageError::EmptyPassword),
        line if line.contains(char::REPLACEMENT_CHARACTER) => Err(UsageError::PasswordEncoding),
        password => Ok(Password::new(password.to_owned())),
    }
}

/// Prompts for a password. A new password must be typed twice, because the input is not echoed.
fn prompt_for_password(is_new: bool) -> Result<Password, UsageError> {
    let prompt = |text| rpassword::prompt_password(text).map_err(UsageError::PasswordPrompt);
    let password = prompt("Password: ")?;
    if is_new && prompt("Retype password: ")? != password {
        return Err(UsageError::PasswordMismatch);
    }
    Ok(Password::new(password))
}
