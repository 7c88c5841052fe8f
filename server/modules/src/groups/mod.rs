//! Applies groups to accounts, as ordinary roster items, room affiliations and bookmarks. Routing
//! therefore knows nothing of groups.
//!
//! The owner node of a domain compares each of its accounts with the groups, and writes the
//! difference. That is idempotent, so the next owner node completes an interrupted pass.

mod contacts;
mod plan;
mod rooms;
mod schedule;
mod vcard_name;

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};
use std::time::Duration;

use cluster::NodeId;
use meerkat_base::task::{NextStep, StepResult, Task};
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{
    MaybeReady, OnAccountCreation, OnAccountRemoval, OnRoomChange, OnSession,
};
use meerkat_router::peers::NodeCommand;
use meerkat_router::session::Session;
use meerkat_services::groups::grants::{self, GrantStore, Grants};
use meerkat_services::groups::{Group, Groups, Members, RESERVED};
use meerkat_storage::{AccountNumber, AccountPager, StoreError, StoreFut};
use parking_lot::Mutex;
use tokio::time::timeout;
use xmpp_core::BareJid;

use crate::muc::Rooms;
use crate::pubsub::Pubsub;
use plan::Plan;
use rooms::GroupRooms;

/// The interval of the job while another node has a pass to complete, because that node may fail.
const WATCH_EVERY: Duration = Duration::from_secs(2);
const RETRY_DELAY: Duration = Duration::from_secs(1);
const RETRY_LIMIT: Duration = Duration::from_mins(1);
/// The time for which a first login waits for its groups. Later ones arrive as pushes.
const LOGIN_TIMEOUT: Duration = Duration::from_secs(5);
const OWNERS_PAGE: usize = 1_000;

/// Applies its groups to an account that is logging in for the first time, or has lost a room.
const APPLY_GROUPS: NodeCommand<BareJid, bool> = NodeCommand::new("applyGroups");

/// The job that applies groups, and its hooks.
pub struct GroupSync {
    this: Weak<GroupSync>,
    groups: Arc<Groups>,
    rooms: GroupRooms,
    /// Held while an account is changed, by the job or for a login.
    turn: tokio::sync::Mutex<()>,
    /// The domains that have gained or lost an account which others may have as a contact.
    resized: Mutex<BTreeSet<String>>,
}

impl GroupSync {
    /// Starts the job. `pep` is `None` if accounts cannot have bookmarks.
    pub fn start(
        router: &Arc<Router>,
        groups: Arc<Groups>,
        rooms: Arc<Rooms>,
        pep: Option<Arc<Pubsub>>,
    ) -> Arc<GroupSync> {
        let sync = Arc::new_cyclic(|this| GroupSync {
            this: this.clone(),
            groups,
            rooms: GroupRooms { rooms, pep },
            turn: Default::default(),
            resized: Default::default(),
        });
        APPLY_GROUPS.handle(router, &sync, |sync, router, account| async move {
            Box::pin(sync.apply_one(&account, &router)).await.is_ok()
        });
        // Each read of the mirror wakes the job, so it needs no interval.
        let job = router.jobs().job("groups").on(&sync.groups.changed);
        let router = Arc::downgrade(router);
        job.backoff(RETRY_DELAY, RETRY_LIMIT)
            .spawn(&sync, move |sync| step(sync, router.clone()));
        sync
    }

    /// Has the domain's owner node apply its groups to one account. A later pass makes up for a failure.
    async fn request_apply(&self, jid: &BareJid, router: &Arc<Router>) {
        let owner = owner_of(jid.domain(), router);
        if owner != router.node() {
            APPLY_GROUPS.run_on(router, owner, jid, LOGIN_TIMEOUT).await;
        } else if let Err(error) = Box::pin(self.apply_one(jid, router)).await {
            tracing::warn!(%jid, %error, "failed to apply the groups of a member");
        }
    }

    /// Applies its groups to one account. Call it on the domain's owner node.
    async fn apply_one(&self, jid: &BareJid, router: &Arc<Router>) -> Result<(), StoreError> {
        let Some(account) = router.store().account(jid).await? else {
            return Ok(());
        };
        if !GrantStore::of(router.store(), account.number)
            .is_ready()
            .await?
        {
            // Its creation may have gone unnoticed.
            self.note_resized(jid.domain());
        }
        let plan = Plan::read(&self.groups, jid.domain(), router).await?;
        self.apply(&plan, jid, account.number, router).await
    }

    /// Completes the passes that this node owns. Returns whether other nodes have any to complete.
    async fn apply_pending(&self, router: &Arc<Router>) -> Result<bool, StoreError> {
        while let Some(domain) = self.next_resized() {
            let renewed = async {
                let plan = Plan::read(&self.groups, &domain, router).await?;
                if plan.lists_everyone() {
                    self.groups.renew(&domain).await?;
                }
                Ok::<_, StoreError>(())
            };
            if let Err(error) = renewed.await {
                self.resized.lock().insert(domain);
                return Err(error);
            }
        }
        let all = Arc::clone(&self.groups.mirror.get());
        if all.is_empty() {
            return Ok(false);
        }
        // One domain's failure must not hold up the others.
        let mut failure = None;
        for domain in all.keys() {
            if router.is_served(domain) && is_owner(domain, router) {
                // A node can stop before its hook has marked a room. A change wakes this job again.
                let marked = Box::pin(self.groups.mark_destroyed_rooms(domain)).await;
                let readmitted = Box::pin(self.groups.readmit_without_directory(domain)).await;
                failure = marked.and(readmitted).err().or(failure);
            }
        }
        let applied = self.groups.applied().await?;
        let mut pending = Vec::from_iter(all.iter().filter(|(domain, groups)| {
            router.is_served(domain) && applied.get(*domain) != Some(&self.groups.target(groups))
        }));
        let gauge = &router.metrics().groups.pending_domains;
        gauge.set(pending.len() as i64);
        for (domain, _) in pending.extract_if(.., |(domain, _)| is_owner(domain, router)) {
            match self.pass(domain, router).await {
                Ok(()) => gauge.add(-1),
                Err(error) => failure = Some(error),
            }
        }
        failure.map_or(Ok(!pending.is_empty()), Err)
    }

    fn next_resized(&self) -> Option<String> {
        self.resized.lock().pop_first()
    }

    /// Applies a domain's groups to every account that is or was a member, or has a name.
    async fn pass(&self, domain: &str, router: &Arc<Router>) -> Result<(), StoreError> {
        let mut plan = Plan::read(&self.groups, domain, router).await?;
        let target = plan.target;
        if plan.groups.groups.values().any(|group| group.everyone) {
            let mut accounts = AccountPager::new(router.store(), domain);
            while let Some(account) = accounts.next().await? {
                self.visit(&mut plan, &account.jid, account.number, router)
                    .await?;
            }
        } else {
            let mut accounts = changed_accounts(domain, router).await?;
            let groups = plan.groups.groups.values();
            let members = groups.flat_map(|group| group.members.clone());
            let named = plan.groups.names.iter();
            let listed = members.chain(named.map(|(jid, (number, _))| (jid.clone(), *number)));
            accounts.extend(listed.filter(|(_, number)| *number != RESERVED));
            for (jid, number) in accounts {
                self.visit(&mut plan, &jid, number, router).await?;
            }
        }
        self.groups.set_applied(domain, target).await
    }

    /// Applies the newest plan to one account of a pass. The next pass revisits the earlier ones.
    async fn visit(
        &self,
        plan: &mut Plan,
        jid: &BareJid,
        number: AccountNumber,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        let domain = jid.domain();
        if !is_owner(domain, router) {
            let reason = format!("this node no longer owns the groups of {domain}");
            return Err(StoreError::Unavailable(reason));
        }
        let cached = self.groups.cached(domain);
        if cached.is_some_and(|cached| cached.revision > plan.groups.revision) {
            *plan = Plan::read(&self.groups, domain, router).await?;
        }
        let applied = self.apply(plan, jid, number, router).await;
        // An account that was deleted in the meantime needs nothing.
        if applied.is_err() && !exists(jid, number, router).await? {
            return Ok(());
        }
        applied
    }

    async fn apply(
        &self,
        plan: &Plan,
        jid: &BareJid,
        number: AccountNumber,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        let _turn = self.turn.lock().await;
        let items = GrantStore::of(router.store(), number);
        let stored = items.read().await?;
        if stored.revision > plan.groups.revision {
            return Ok(());
        }
        let record = async |before: &Grants, after: &mut Grants| {
            if after != before {
                after.revision = plan.groups.revision;
                items.replace(before, after).await?;
            }
            Ok::<_, StoreError>(())
        };
        let own = plan.groups_of(jid, number, router).await?;
        let wanted_rooms = plan.rooms_of(&own);
        let mut announced = stored.clone();
        let changes = contacts::compare(plan, jid, number, &own, &mut announced, router).await?;
        self.rooms
            .announce(jid, &wanted_rooms, &mut announced, router)
            .await?;
        let name = plan.groups.name_of(jid, number);
        let vcard = vcard_name::compare(number, name, &mut announced.names, router.store()).await?;
        record(&stored, &mut announced).await?;

        let mut completed = announced.clone();
        changes.write(jid, number, &mut completed, router).await?;
        self.rooms
            .write(jid, &wanted_rooms, &mut completed, router)
            .await?;
        if let Some(write) = vcard {
            router.store().write(write).await?;
        }
        completed.names.complete(name);
        for (contact, grant) in &mut completed.contacts {
            let name = plan.groups.name_of(contact, grant.account);
            grant.names.complete(name);
        }
        record(&announced, &mut completed).await?;
        let is_member = plan.groups.of_member(jid, number).next().is_some();
        items.set_ready(is_member).await
    }

    fn note_resized(&self, domain: &str) {
        let groups = self.groups.cached(domain);
        if groups.is_some_and(|groups| groups.links_everyone()) {
            self.resized.lock().insert(domain.to_owned());
            self.groups.changed.notify_one();
        }
    }

    /// Has the owner node apply the groups of a member that has never had them.
    async fn prepare_login(&self, session: &Session, router: &Arc<Router>) {
        let items = GrantStore::of(router.store(), session.account);
        let (Ok(false), Some(sync)) = (items.is_ready().await, self.this.upgrade()) else {
            return;
        };
        let (jid, router) = (session.jid.bare(), router.clone());
        // A separate task completes its writes after the timeout.
        let applied = Task::isolated("groups of a new member")
            .spawn(async move { sync.request_apply(&jid, &router).await });
        let _ = timeout(LOGIN_TIMEOUT, applied).await;
    }
}

async fn step(sync: Arc<GroupSync>, router: Weak<Router>) -> StepResult {
    let Some(router) = router.upgrade() else {
        return Ok(NextStep::Never);
    };
    let applied = Box::pin(sync.apply_pending(&router)).await;
    if applied.inspect_err(|error| tracing::debug!(%error, "failed to apply groups; retrying"))? {
        return Ok(NextStep::After(WATCH_EVERY));
    }
    Ok(NextStep::Regular)
}

/// Returns the accounts of a domain to which groups have been applied.
async fn changed_accounts(domain: &str, router: &Router) -> Result<Members, StoreError> {
    let (mut accounts, mut after) = (Members::new(), AccountNumber(0));
    loop {
        let store = router.store();
        let page = store.owners(grants::COLLECTION, after, OWNERS_PAGE).await?;
        let Some((last, _)) = page.last() else {
            return Ok(accounts);
        };
        after = *last;
        let own = page.into_iter().filter(|(_, jid)| jid.domain() == domain);
        accounts.extend(own.map(|(number, jid)| (jid, number)));
    }
}

async fn exists(jid: &BareJid, number: AccountNumber, router: &Router) -> Result<bool, StoreError> {
    let account = router.store().account(jid).await?;
    Ok(account.is_some_and(|account| account.number == number))
}

fn owner_of(domain: &str, router: &Router) -> NodeId {
    BareJid::new(None, domain).map_or(router.node(), |jid| router.cluster().owner_node(&jid))
}

/// Requires a leader, because a partitioned node considers itself the owner indefinitely.
fn is_owner(domain: &str, router: &Router) -> bool {
    owner_of(domain, router) == router.node() && router.cluster().hears_leader()
}

impl Module for GroupSync {
    fn name(&self) -> &'static str {
        "groups"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_session(self.clone());
        registry.on_account_creation(self.clone());
        registry.on_room_change(self.clone());
        registry.on_account_removal(self);
    }
}

impl OnSession for GroupSync {
    fn on_bound<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        let is_member = self.groups.cached(session.jid.domain()).is_some_and(|all| {
            let jid = session.jid.bare();
            all.of_member(&jid, session.account).next().is_some()
        });
        if is_member {
            MaybeReady::later(self.prepare_login(session, router))
        } else {
            MaybeReady::Now(())
        }
    }
}

impl OnRoomChange for GroupSync {
    /// The bookmarks must go at once, because an owner's next join re-creates the room.
    fn on_room_destroyed(&self, room: &BareJid, router: &Router) {
        let Some((_, domain)) = router.service_domains().find(room.domain()) else {
            return;
        };
        let cached = self.groups.cached(domain);
        if !cached.is_some_and(|all| all.rooms().any(|known| known.jid == *room)) {
            return;
        }
        let (groups, domain) = (self.groups.clone(), domain.to_owned());
        Task::isolated("destroyed group room").spawn(async move {
            if let Err(error) = groups.mark_destroyed_rooms(&domain).await {
                tracing::debug!(%error, "failed to mark a group's destroyed room; the job will retry");
            }
        });
    }

    /// Removes the bookmarks of the group's members who can no longer enter its room.
    fn on_members_removed(&self, room: &BareJid, users: &[&BareJid], router: &Arc<Router>) {
        let has_room = |group: &&Group| group.room.as_ref().is_some_and(|it| it.jid == *room);
        let is_in_group = |user: &&BareJid| {
            self.groups.cached(user.domain()).is_some_and(|all| {
                let mut with_room = all.groups.values().filter(has_room);
                with_room.any(|group| group.everyone || group.members.contains_key(*user))
            })
        };
        let members = Vec::from_iter(users.iter().copied().filter(is_in_group).cloned());
        let (false, Some(sync)) = (members.is_empty(), self.this.upgrade()) else {
            return;
        };
        let router = router.clone();
        Task::isolated("members who left a group's room").spawn(async move {
            for member in members {
                sync.request_apply(&member, &router).await;
            }
        });
    }
}

impl OnAccountCreation for GroupSync {
    fn on_account_created(&self, account: &BareJid) {
        self.note_resized(account.domain());
    }
}

impl OnAccountRemoval for GroupSync {
    fn on_account_removal<'a>(
        &'a self,
        account: &'a BareJid,
        _: &'a Arc<Router>,
    ) -> StoreFut<'a, ()> {
        Box::pin(self.groups.remove_account(account))
    }

    fn on_account_removed(&self, account: &BareJid, _: &Arc<Router>) {
        self.note_resized(account.domain());
    }
}
