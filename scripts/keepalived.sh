#!/bin/sh
# Print the path of Debian 13's keepalived, for tests that run as root. It is fetched when it is not there, and never installed.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/keepalived-$(sha256sum <"$0" | cut -c 1-8)
libraries=$unpacked/usr/lib/x86_64-linux-gnu

fetch() {
  "$ROOT/scripts/unpack.sh" "$1" keepalived libatomic1 libblkid1 libc6 libcap2 libcrypt1 libffi8 libglib2.0-0t64 \
    libmnl0 libmount1 libnftnl11 libnl-3-200 libnl-genl-3-200 libpci3 libpcre2-8-0 libperl5.40 libselinux1 \
    libsensors5 libsnmp40t64 libssl3t64 libsystemd0 libudev1 libwrap0 libzstd1 zlib1g
  # With its own libraries, whatever Debian this machine has, and its own /etc, in which it looks for its build options.
  cat >"$1/keepalived" <<EOF
#!/bin/sh
exec unshare --mount sh -c 'mount --bind "\$0" /etc && exec "\$@"' "$unpacked/etc" \\
  "$libraries/ld-linux-x86-64.so.2" --library-path "$libraries" "$unpacked/usr/sbin/keepalived" "\$@"
EOF
  chmod +x "$1/keepalived"
}

fetch_once "$unpacked" fetch
printf '%s\n' "$unpacked/keepalived"
