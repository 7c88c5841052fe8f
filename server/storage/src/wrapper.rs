//! Stores that wrap another store.
//!
//! A wrapper implements [`Store`](crate::Store) and [`Wrapper`]. For each other trait, such as
//! `Archive`, it implements the counterpart here, such as [`WrapArchive`], with only the methods
//! that it changes. The others reach the inner store through [`Wrapper::forward`].
//!
//! Name a counterpart by its path. Importing it makes calls of the store's methods ambiguous.

use std::marker::PhantomData;

pub use crate::archive::WrapArchive;
pub use crate::cold::{WrapCatalogue, WrapColdFiles};
pub use crate::files::WrapFiles;
pub use crate::items::WrapItems;
pub use crate::leases::WrapLeases;
pub use crate::nodes::WrapNodes;
pub use crate::offline_queue::WrapOfflineQueue;
pub use crate::outbox::WrapOutbox;
pub use crate::pubsub::WrapPubsubStore;
pub use crate::rooms::WrapRoomStore;
pub use crate::roster::WrapRosters;
pub use crate::schema::WrapUpgrade;
pub use crate::small_tables::WrapSmallTables;
pub use crate::users::WrapUsers;
use crate::{AccountNumber, StoreFut};

/// The one path from a wrapper to its inner store.
pub trait Wrapper: Send + Sync {
    /// The inner store.
    type Inner: ?Sized + 'static;

    /// Makes a call on the inner store.
    fn forward<'a, T: Send + 'static>(
        &'a self,
        access: Access,
        call: impl Call<'a, Self::Inner, T>,
    ) -> StoreFut<'a, T>;
}

/// The data that a forwarded call depends on or changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    /// Reads data that saves and acknowledgements do not change.
    Tables,
    /// Reads messages, or the catalogue of those in cold files.
    Messages,
    /// Reads the outbox.
    Outbox,
    /// Reads offline queues, including the saves that are in progress on any node.
    SettledQueues,
    /// Counts an offline queue.
    QueueLength(AccountNumber),
    /// Counts an offline queue, and may miss the latest writes of other nodes.
    QueueEstimate(AccountNumber),
    /// Concerns only this node's copy of a replicated store, and must work without a quorum.
    Local,
    /// Changes the record of a node.
    NodeWrite,
    /// Changes other data that all nodes share.
    Write,
}

/// A method call with its arguments, which live for `'a`.
///
/// The marker proves that the arguments outlive the borrow of the store. A wrapper can thus make the
/// call on a store that it obtains only after a wait.
pub trait Call<'a, S: ?Sized + 'static, T>:
    for<'s> FnOnce(&'s S, PhantomData<&'s &'a ()>) -> StoreFut<'s, T> + Sized + Send + 'a
{
    /// Makes the call.
    fn on<'s>(self, store: &'s S) -> StoreFut<'s, T>
    where
        'a: 's,
    {
        self(store, PhantomData)
    }
}

impl<'a, S: ?Sized + 'static, T, F> Call<'a, S, T> for F where
    F: for<'s> FnOnce(&'s S, PhantomData<&'s &'a ()>) -> StoreFut<'s, T> + Send + 'a
{
}

/// Declares a store trait and its counterpart for wrappers.
///
/// `#[wrapper(Name)]` names the counterpart. If stores hand the trait out instead of implementing
/// it, `Store` and the accessor follow. `#[forward(..)]` gives a method's [`Access`]; every wrapper
/// must implement a method without it. A default body ends with a semicolon.
macro_rules! store_trait {
    ($(#[doc = $doc:literal])* #[wrapper($Wrap:ident)] pub trait $Trait:ident $($rest:tt)*) => {
        store_trait! {
            $(#[doc = $doc])*
            #[wrapper($Wrap, $Trait)]
            pub trait $Trait $($rest)*
        }
    };
    (
        $(#[doc = $doc:literal])*
        #[wrapper($Wrap:ident, $Inner:path $(, $part:ident)?)]
        pub trait $Trait:ident $(: $Super:ident)? { $($methods:tt)* }
    ) => {
        store_trait!(@traits [$($doc)*] $Trait [$($Super)?] $Wrap [$Inner] [$($part)?] $($methods)*);
    };
    (
        @traits [$($doc:literal)*] $Trait:ident [$($Super:ident)?] $Wrap:ident [$Inner:path] $part:tt
        $(
            $(#[doc = $method_doc:literal])*
            $(#[forward($($access:tt)*)])?
            fn $name:ident $(<$a:lifetime>)?
                (&$($b:lifetime)? $this:ident $(, $argument:ident: $Argument:ty)* $(,)?)
                $(-> $Output:ty)? $($default:block)?;
        )*
    ) => {
        $(#[doc = $doc])*
        pub trait $Trait: Send + Sync $(+ $Super)? {
            $(store_trait! {
                @method [
                    $(#[doc = $method_doc])*
                    fn $name$(<$a>)?(&$($b)? $this $(, $argument: $Argument)*) $(-> $Output)?
                ] $($default)?
            })*
        }

        #[doc = concat!("Implements [`", stringify!($Trait), "`] for a wrapper.")]
        pub trait $Wrap: $crate::wrapper::Wrapper<Inner: $Inner> $(+ $Super)? {
            $(store_trait! {
                @forward [
                    $(#[doc = $method_doc])*
                    fn $name$(<$a>)?(&$($b)? $this $(, $argument: $Argument)*) $(-> $Output)?
                ] $this $part $name($($argument),*) $($($access)*)?
            })*
        }

        impl<W: $Wrap> $Trait for W {
            $(fn $name$(<$a>)?(&$($b)? $this $(, $argument: $Argument)*) $(-> $Output)? {
                $Wrap::$name($this $(, $argument)*)
            })*
        }
    };
    (@method [$($signature:tt)*]) => { $($signature)*; };
    (@method [$($signature:tt)*] $body:block) => { $($signature)* $body };
    (@forward [$($signature:tt)*] $this:ident $part:tt $name:ident $arguments:tt) => {
        $($signature)*;
    };
    (
        @forward [$($signature:tt)*] $this:ident [$($part:ident)?] $name:ident $arguments:tt
        $($access:tt)+
    ) => {
        $($signature)* {
            let access = $crate::wrapper::Access::$($access)+;
            $this.forward(access, move |inner, _| inner$(.$part())?.$name $arguments)
        }
    };
}
pub(crate) use store_trait;
