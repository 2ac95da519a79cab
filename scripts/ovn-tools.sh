#!/bin/sh
# Print the directory that holds OVN and Open vSwitch of Debian 13, the versions that the image has: programs in bin/,
# schemas in share/. They are fetched when they are not there, and never installed, so this needs no root.
set -eu
. "$(dirname -- "$0")/lib.sh"

unpacked=$(cache_dir)/ovn-tools-$(sha256sum <"$0" | cut -c 1-8)
libraries=usr/lib/x86_64-linux-gnu

fetch() {
  mkdir -p "$1/bin"
  "$ROOT/scripts/unpack.sh" "$1" ovn-common ovn-central ovn-host openvswitch-common openvswitch-switch \
    libbpf1 libc6 libcap-ng0 libcap2 libelf1t64 libevent-2.1-7t64 libnghttp2-14 libnuma1 libssl3t64 libudev1 libunbound8 \
    libxdp1 libzstd1 zlib1g
  ln -s usr/share "$1/share"
  # With their own libraries, whatever Debian this machine has.
  for program in bin/ovn-controller bin/ovn-northd bin/ovs-ofctl bin/ovs-vsctl bin/ovsdb-client bin/ovsdb-tool sbin/ovsdb-server \
    lib/openvswitch-switch/ovs-vswitchd; do
    name=${program##*/}
    printf '#!/bin/sh\nexec "%s" --library-path "%s" "%s" "$@"\n' "$unpacked/$libraries/ld-linux-x86-64.so.2" \
      "$unpacked/$libraries" "$unpacked/usr/$program" >"$1/bin/$name"
    chmod +x "$1/bin/$name"
  done
}

fetch_once "$unpacked" fetch
printf '%s\n' "$unpacked"
