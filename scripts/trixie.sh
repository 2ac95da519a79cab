# shellcheck shell=sh
# Packages of Debian 13 on whatever Debian this machine has: downloaded and
# unpacked below the cache, never installed. Source it after lib.sh.
#
# apt works with a configuration of its own, sees nothing but our generated
# sources, and checks the archive's signature.

suite=trixie
apt=$(cache_dir)/apt

# apt_private COMMAND...: apt-get that knows nothing of what is installed here. One
# at a time: while one reads the lists of packages, no other may replace them.
apt_private() {
  flock "$apt/lock" apt-get -qq \
    -o Dir::Etc::sourcelist="$apt/debian.sources" -o Dir::Etc::sourceparts=/dev/null \
    -o Dir::Etc::preferencesparts=/dev/null -o Dir::Etc::preferences=/dev/null \
    -o Dir::State::lists="$apt/lists" -o Dir::State::status=/dev/null \
    -o Dir::Cache="$apt/cache" -o Dir::Cache::pkgcache=pkgcache.bin -o Dir::Cache::srcpkgcache= \
    -o APT::Update::Post-Invoke-Success::= \
    -o APT::Sandbox::User=root -o APT::Architecture=amd64 \
    -o Debug::NoLocking=1 "$@"
}

# Reads the lists of packages. That takes seconds, and a build asks a dozen times, so they are kept for half an hour.
apt_update() (
  mkdir -p "$apt/lists/partial" "$apt/cache/archives/partial" "$apt/download"
  exec 8>"$apt/update.lock"
  flock 8
  mirrors="${DEBIAN_MIRROR:-} ${DEBIAN_SECURITY_MIRROR:-}"
  if [ -n "$(find "$apt/updated" -mmin -30 2>/dev/null)" ] && [ "$(cat "$apt/updated")" = "$mirrors" ]; then exit 0; fi
  "$ROOT/scripts/apt-sources.sh" "$suite" >"$apt/debian.sources.new"
  mv "$apt/debian.sources.new" "$apt/debian.sources"
  apt_private update --error-on=any || die "the Debian mirror cannot be read; check the network, or set DEBIAN_MIRROR"
  printf '%s\n' "$mirrors" >"$apt/updated"
)
