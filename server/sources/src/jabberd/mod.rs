//! The encodings that ejabberd shares with MongooseIM, which began as its fork.

pub mod node;
pub mod privacy;
pub mod room;
pub mod roster;

use crate::erlang::Term;

/// Converts an option to the values of a form field. An unreadable option has none.
fn form_values(option: &Term) -> Vec<String> {
    if let Some(is_set) = option.boolean() {
        return vec![u8::from(is_set).to_string()];
    }
    match option {
        Term::Integer(number) => vec![number.to_string()],
        Term::List(items) if items.first().and_then(Term::integer).is_none() => {
            items.iter().flat_map(form_values).collect()
        }
        Term::Tuple(_) => option.jid().iter().map(ToString::to_string).collect(),
        _ => option.text().map(String::from).into_iter().collect(),
    }
}
