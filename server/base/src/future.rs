//! Boxed futures.

use std::pin::Pin;

/// A future on the heap, for traits; and for functions that other programs call rarely, whose code would else be compiled
/// in each of them.
pub type Fut<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;
