#!/bin/sh
# Print the path of Debian 13's borg, with which the bench compares backups. It is fetched when it is not there.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/borg
libraries=$unpacked/usr/lib/x86_64-linux-gnu

fetch() {
  extract_with_dependencies "$1" borgbackup
  # With its own Python and libraries, whatever Debian this machine has.
  printf '#!/bin/sh\nPYTHONHOME="%s" exec "%s" --library-path "%s" "%s" "%s" "$@"\n' "$unpacked/usr" \
    "$libraries/ld-linux-x86-64.so.2" "$libraries" "$unpacked/usr/bin/python3" "$unpacked/usr/bin/borg" >"$1/borg"
  chmod +x "$1/borg"
}

fetch_once "$unpacked" fetch
printf '%s\n' "$unpacked/borg"
