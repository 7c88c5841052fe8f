//! Hooks: the traits through which modules take part in routing, and their results.
//!
//! Modules are called in the order in which `modules/src/lib.rs` lists them.

mod account;
pub mod ad_hoc;
pub mod audit;
mod client_features;
mod delivery;
mod iq;
mod pubsub;
pub mod registry;
mod remote;
mod rooms;
mod routing;
mod session;

pub use account::{OnAccountCreation, OnAccountRemoval};
pub use client_features::ClientFeatures;
pub use delivery::{
    Delivered, DeliveredSession, OnDelivered, OnOffline, RecipientSide, SenderSide,
};
pub use iq::{AnswerIq, Iq, IqResult, RegisterAccount, Registrant, RegistrationState, Target};
pub use meerkat_base::future::MaybeReady;
pub use pubsub::{OnAvatar, OnPubsub};
pub use remote::OnRemote;
pub use rooms::{
    OnRoomChange, OnRooms, OwnCopies, RoomBatch, RoomMembers, RoomMessage, RoomReader,
};
pub use routing::{OnReceived, OnSent, RoutedStanza, Sender, Verdict};
pub use session::OnSession;
