//! Counts the data that an export does not carry, for its summary.

use meerkat_config::HostedService;
use meerkat_modules::muc::record::RoomCursor;
use meerkat_modules::pubsub::node::NodeCursor;
use meerkat_router::account_cache::AccountInfo;
use meerkat_storage::archive::ArchiveFilter;
use meerkat_storage::inbox::CONVERSATION_SETTINGS;
use meerkat_storage::pubsub::NodeFilter;

use super::Exporter;
use crate::Refusal;
use crate::commands::shared::args;

impl Exporter<'_> {
    pub(super) async fn count_omitted_of(&mut self, account: &AccountInfo) -> Result<(), Refusal> {
        let (store, owner) = (self.admin.node.router.store(), account.number);
        let uploads = store.file_usage(Some(owner)).await?;
        let mut conversations = store.items(owner, CONVERSATION_SETTINGS).await?;
        // An import stores defaults under the empty key.
        conversations.retain(|(peer, _)| !peer.is_empty());
        let (archive_mode, ..) = account.archive.parts();
        self.omit("uploaded files", uploads.count);
        self.omit("inbox settings", conversations.len() as u64);
        self.omit("archive preferences", archive_mode.is_some().into());
        self.omit("push registrations", account.push.len() as u64);
        self.omit("bans", account.banned.into());
        if self.is_for_ejabberd {
            let all = ArchiveFilter::default();
            let messages = store.count_archived(owner, &all, u32::MAX.into()).await?;
            self.omit("archived messages", messages);
            let nodes = self.pep_nodes(account).await?;
            self.omit("PEP nodes", nodes.len() as u64);
        }
        Ok(())
    }

    pub(super) async fn count_omitted_services(&mut self, domain: &str) -> Result<(), Refusal> {
        let (store, config) = (self.admin.node.router.store(), self.admin.node.config());
        for service in [HostedService::Muc, HostedService::MucLight] {
            let name = config.service_domain(service, domain);
            let mut rooms = RoomCursor::of(store, &name);
            while rooms.next().await?.is_some() {
                self.omit("rooms", 1);
            }
        }
        let service = args::address(&config.service_domain(HostedService::Pubsub, domain))?.bare();
        let mut nodes = NodeCursor::of(store, NodeFilter::OfService(&service));
        while let Some(node) = nodes.next().await? {
            self.omit("nodes of the PubSub service", node.exists().into());
        }
        Ok(())
    }
}
