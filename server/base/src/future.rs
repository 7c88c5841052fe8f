//! Boxed futures.

use std::pin::Pin;

/// A boxed future, for trait methods and for rarely called functions that would otherwise be
/// compiled into every calling crate.
pub type Fut<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;
