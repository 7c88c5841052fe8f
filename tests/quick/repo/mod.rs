//! Checks of the repository itself: its layers, its references, and the generated parts of its
//! documents.

mod addresses;
mod citations;
mod commands;
mod hook_order;
mod jobs;
mod layers;
mod shared_data;
mod targets;
mod xeps;

use meerkat_base::testing::workspace as root;
