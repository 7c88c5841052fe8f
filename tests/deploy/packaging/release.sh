# The long part of tests/deploy/packaging/run, which sources this: a release of the tests' programs, and its Debian package from
# installation to purge, as an administrator goes through it.
# shellcheck shell=bash disable=SC2154

release=$work/release
version=$("$meerkat" --version | cut -d ' ' -f 2)

# The time of the release: tests run in copies that have no commits.
export SOURCE_DATE_EPOCH=1767225600
# The default level needs minutes for each package of the unoptimized programs.
export DPKG_DEB_COMPRESSOR_LEVEL=0

make_release() {
  packaging/release --into "$1" --binaries "$(dirname "$meerkat")" archive debian
}

# From a copy of the checkout, by a user with other habits.
make_release_elsewhere() {
  mkdir "$work/copy"
  tar --exclude=./target --exclude=./.git -c . | tar -xmC "$work/copy"
  (cd "$work/copy" && umask 077 && TZ=Asia/Tokyo LC_ALL=C make_release "$work/again") &&
    diff "$release/SHA256SUMS" "$work/again/SHA256SUMS"
}

finds_symbols() {
  mkdir "$work/debug" "$work/extracted"
  tar -C "$work/debug" -xzf "$release"/*-debug.tar.gz
  tar -C "$work/extracted" --strip-components=1 -xzf "$release/meerkat-$version-$(uname -m)-linux.tar.gz"
  gdb -batch -nx -iex "set debug-file-directory $work/debug" -ex 'info line meerkatctl.rs:1' "$work/extracted/bin/meerkatctl" |
    tee /dev/stderr | grep '^Line .* of "server/src/'
}

lintian_is_content() {
  lintian --allow-root --fail-on error,warning "$package"
}

boot() {
  "$here/boot" "$root" >"$work/boot.log" 2>&1 &
  booted=$!
  systemd=$("$here/boot" --wait "$booted") || { cat "$work/boot.log"; return 1; }
}

inside() { nsenter --target "$systemd" --all --root --wd "$@"; }

# The package as an earlier release would have been, with another configuration file.
make_earlier() {
  local folder=$work/earlier
  dpkg-deb -R "$package" "$folder"
  sed -i "s/^Version: .*/Version: 0.0.1/" "$folder/DEBIAN/control"
  echo '# An earlier comment.' >>"$folder/etc/meerkat/meerkat.toml"
  dpkg-deb -Zgzip -z1 --root-owner-group -b "$folder" "$root/earlier.deb"
}

install_earlier() {
  inside dpkg -i /earlier.deb && inside systemctl is-active meerkat
}

runs_as_told() {
  [ "$(inside stat -c %U:%a /var/lib/meerkat)" = meerkat:750 ] && [ "$(inside stat -c %G:%a /etc/meerkat)" = meerkat:750 ] &&
    [ "$(inside ps -o user= -C meerkat)" = meerkat ]
}

make_account() {
  inside meerkatctl account registerUser --domain localhost --username juliet <<<secret
}

has_account() {
  inside meerkatctl account checkPassword --user juliet@localhost <<<secret
}

configure() { printf '%s\n' "$@" >"$root/etc/meerkat/meerkat.toml"; }

reload() {
  configure '[limits]' 'roster_items = 7'
  inside systemctl reload meerkat || return
  configure '[limits]' 'roster_itms = 7'
  ! inside systemctl reload meerkat
}

# `systemctl start` waits for the server, and for one that has ended no longer than a moment.
refuses_to_start() {
  ! timeout 20 nsenter --target "$systemd" --all --root --wd systemctl restart meerkat || return
  inside systemctl show meerkat -p ActiveState | grep ActiveState=failed || return
  inside journalctl -u meerkat -o cat | grep 'limits.roster_itms: unknown key'
}

# The memory store cannot be clustered, so this node exits with code 2.
stays_down() {
  configure '[limits]' 'roster_items = 7'
  mkdir -p "$root/etc/systemd/system/meerkat.service.d"
  printf '[Service]\nEnvironment=CLUSTER_WITH=meerkat@other CLUSTER_COOKIE=c MEERKAT__STORAGE__MAIN=memory\n' \
    >"$root/etc/systemd/system/meerkat.service.d/test.conf"
  inside systemctl daemon-reload
  ! inside systemctl restart meerkat || return
  inside systemctl show meerkat -p ActiveState,SubState,ExecMainStatus,NRestarts | tee "$work/state"
  rm -r "$root/etc/systemd/system/meerkat.service.d"
  inside systemctl daemon-reload
  grep -q ActiveState=failed "$work/state" && grep -q ExecMainStatus=2 "$work/state"
}

# The administrator's configuration stays, the release's lies beside it.
upgrade() {
  inside systemctl reset-failed meerkat
  inside systemctl start meerkat || return
  local before
  before=$(inside systemctl show -P MainPID meerkat)
  cp "$package" "$root/new.deb"
  inside dpkg --force-confold -i /new.deb || return
  [ "$(inside systemctl show -P MainPID meerkat)" != "$before" ] && inside systemctl is-active meerkat && has_account &&
    grep 'roster_items = 7' "$root/etc/meerkat/meerkat.toml" && [ -e "$root/etc/meerkat/meerkat.toml.dpkg-dist" ]
}

remove() {
  inside dpkg -r meerkat || return
  ! inside pgrep -x meerkat && [ -e "$root/var/lib/meerkat/meerkat.db" ] && [ -e "$root/etc/meerkat/meerkat.toml" ]
}

comes_back() {
  inside dpkg -i /new.deb && has_account
}

purge() {
  inside dpkg -P meerkat || return
  ! ls -d "$root"/var/lib/meerkat "$root"/etc/meerkat "$root"/var/backups/meerkat 2>/dev/null | grep .
}

# metrics_listen_on ADDRESS: a regular expression.
metrics_listen_on() {
  nsenter --target "$systemd" --net ss -Hltn 'sport = 9100' | tee /dev/stderr | grep -qE " $1:9100 "
}

fresh_installation() {
  inside dpkg -i /new.deb | tee /dev/stderr | grep 'meerkatctl setup example.org' && metrics_listen_on '127\.0\.0\.1'
}

# The server that the installation has started, within the sandbox of its unit.
takes_daily_backup() {
  printf '[storage.backup]\npath = "/var/backups/meerkat/daily"\n' >>"$root/etc/meerkat/meerkat.toml"
  inside systemctl reload meerkat &&
    inside timeout 150 sh -c 'until ls /var/backups/meerkat/daily/meerkat-*/meerkat.db 2>/dev/null; do sleep 1; done'
}

purge_keeps_backups() {
  inside runuser -u meerkat -- meerkatctl db backup /var/backups/meerkat/first && inside dpkg -P meerkat &&
    [ -d "$root/var/backups/meerkat/first" ]
}

ships_the_manual() {
  packaging/manual/build "$work/manual" && diff -r "$work/manual" "$root/usr/share/doc/meerkat/html"
}

has_no_project_url() {
  dpkg-deb --field "$package" Recommends | grep ca-certificates && [ -z "$(dpkg-deb --field "$package" Homepage)" ] &&
    ! dpkg-deb --fsys-tarfile "$package" | tar -xO ./usr/share/doc/meerkat/copyright | grep '^Source:'
}

takes_project_url() {
  local maintainer='Juliet Capulet <juliet@example.org>' linked=$work/linked/${package##*/}
  DPKG_DEB_COMPRESSOR_TYPE=none MEERKAT_PROJECT_URL=https://code.example.org/meerkat/ \
    packaging/release --into "$work/linked" --binaries "$(dirname "$meerkat")" --maintainer "$maintainer" debian &&
    [ "$(dpkg-deb --field "$linked" Homepage)" = https://code.example.org/meerkat ] &&
    [ "$(dpkg-deb --field "$linked" Maintainer)" = "$maintainer" ] &&
    ! MEERKAT_PROJECT_URL=code.example.org packaging/release --into "$work/linked" chart
}

# tests/deploy/helm installs from this index.
makes_chart_index() {
  local helm
  helm=$(tests/install helm) || return
  local PATH=${helm%/*}:$PATH
  packaging/release --into "$work/charts" chart && TZ=Asia/Tokyo packaging/release --into "$work/charts-again" chart &&
    diff -r "$work/charts" "$work/charts-again" && grep -x "    - meerkat-$version.tgz" "$work/charts/index.yaml" &&
    grep "digest: $(sha256sum <"$work/charts/meerkat-$version.tgz" | cut -d' ' -f1)" "$work/charts/index.yaml" &&
    packaging/release --into "$work/charts" --chart-url https://charts.example.org/ chart &&
    grep -x "    - https://charts.example.org/meerkat-$version.tgz" "$work/charts/index.yaml"
}

check "a release is made" make_release "$release"
package=$release/meerkat_${version}_$(dpkg --print-architecture).deb
check "another folder, umask and time zone make the same bytes" make_release_elsewhere
check "gdb finds the debug symbols by the build id" finds_symbols
check "lintian has nothing to say" lintian_is_content
check "the package depends on the CAs, and names no home page" has_no_project_url
check "the project's URL and the maintainer are settings of the release" takes_project_url
check "the chart has a reproducible repository index" makes_chart_index
root=$work/root
check "there is a Debian to install on" "$here/make-root" "$root"
check "its systemd runs" boot
check "an earlier package is made" make_earlier
check "installed, the server serves" install_earlier
check "it runs as its user, and its folders are closed to others" runs_as_told
check "an account is made" make_account
check "a reload applies a configuration, and fails with a faulty one" reload
check "a start with a faulty configuration fails, and the journal says why" refuses_to_start
check "a server that a restart does not help is not restarted" stays_down
check "an upgrade restarts the server, and keeps configuration and accounts" upgrade
check "removal keeps configuration and data" remove
check "installed again, it has its accounts" comes_back
check "purge leaves nothing" purge
check "a fresh installation names the next step, and has its metrics on loopback" fresh_installation
check "the package has the manual's site, uncompressed" ships_the_manual
check "the new server takes a daily backup" takes_daily_backup
check "the backup directory takes a backup, which a purge keeps" purge_keeps_backups
