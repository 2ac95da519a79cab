#!/bin/sh
# Build the disk image build/image/limiquantix.raw from the service and the UI in
# build/ and from image/, rootfs-overlay/ and kernel-config/.
#
# The output of mkosi goes to build/image.log; a failure shows its end.
#
# IMAGE_VERSION and IMAGE_OUTPUT make another image from the same parts; further
# arguments are mkosi's.
set -eu
. "$(dirname -- "$0")/lib.sh"

service=$ROOT/build/service
ui=$ROOT/build/ui
tree=$ROOT/build/tree
output=${IMAGE_OUTPUT:-$ROOT/build/image}
log=$output.log

[ -x "$service/limiquantixd" ] || die "build/service/limiquantixd is missing; run 'npm run build:service' first"
[ -f "$service/better_sqlite3.node" ] || die "build/service/better_sqlite3.node is missing; run 'npm run build:service' first"
[ -f "$ROOT/build/keymaps/us.map" ] || die "build/keymaps is missing; run 'make image'"
[ -f "$ui/index.html" ] || die "build/ui/index.html is missing; run 'npm run build:ui' first"

for name in update.pub spare.pub secure-boot.crt; do
  [ -f "$ROOT/keys/$name" ] || die "keys/$name is missing; run 'make keys' first"
done
key=${SECURE_BOOT_KEY:-$ROOT/keys/secure-boot.key}

# The version of the service in the words of file names and of systemd, where "+" has a meaning of its own. The boot
# loader finds an entry by its name in lower case.
version=$(printf '%s' "${IMAGE_VERSION:-$(cat "$service/version")}" | tr '+A-Z' '.a-z')

loader=$("$ROOT/scripts/boot-loader.sh")
tools=$("$ROOT/scripts/tools-tree.sh")
loader_doc=${loader%/usr/*}/usr/share/doc/systemd-boot-efi
guest_loader=$("$ROOT/scripts/guest-loader.sh")
guest_loader_doc=$guest_loader/usr/share/doc/systemd-boot-efi-amd64-signed
# The signed package contains no source: that is in systemd, of the version that the loader states.
guest_loader_file=$guest_loader/usr/lib/systemd/boot/efi/systemd-bootx64.efi.signed
guest_loader_version=$(grep -ao 'LoaderInfo: systemd-boot [^ ]*' "$guest_loader_file" | sed -n '1s/.* //p')
keymap_doc=$("$ROOT/scripts/ckbcomp.sh")/usr/share/doc/xkb-data

# source_of DOC: the source and the version of an unpacked package, from the changelog in its documentation.
source_of() { zcat "$1/changelog.Debian.gz" | sed -n '1s/^\([^ ]*\) (\([^)]*\)).*/\1 \2/p'; }

# What npm built, where it belongs in the image. Another image takes what the
# first was made of, whatever npm builds by now.
if [ -z "${IMAGE_OUTPUT:-}" ] || [ ! -d "$tree" ]; then
  rm -rf "$tree" "$tree.new"
  mkdir -p "$tree.new/usr/bin" "$tree.new/usr/lib/limiquantix" "$tree.new/usr/share/limiquantix/ui"
  install -m 0755 "$service/limiquantixd" "$tree.new/usr/lib/limiquantix/limiquantixd"
  # What people type, as the manual says.
  ln -s ../lib/limiquantix/limiquantixd "$tree.new/usr/bin/limiquantix"
  install -m 0644 "$service/better_sqlite3.node" "$tree.new/usr/lib/limiquantix/better_sqlite3.node"
  # Whose updates this image takes, whose it takes no longer, and where it learns of them.
  own=$tree.new/usr/lib/limiquantix
  cat "$ROOT/keys/update.pub" "$ROOT/keys/spare.pub" | install -m 0644 /dev/stdin "$own/update.pub"
  [ ! -f "$ROOT/keys/withdrawn.pub" ] || install -m 0644 "$ROOT/keys/withdrawn.pub" "$own/withdrawn.pub"
  [ -z "${FEED_URL:-}" ] || printf '%s\n' "$FEED_URL" | install -m 0644 /dev/stdin "$own/feed-url"
  # Whose boot loaders and kernels its firmware is to trust.
  install -m 0644 "$ROOT/keys/secure-boot.crt" "$tree.new/usr/lib/limiquantix/secure-boot.crt"
  # Whose system extensions the host merges.
  install -D -m 0644 "$ROOT/keys/secure-boot.crt" "$tree.new/usr/lib/verity.d/limiquantix.crt"
  cp -R "$ui/." "$tree.new/usr/share/limiquantix/ui/"
  cp -R "$ROOT/build/keymaps" "$tree.new/usr/share/keymaps"
  install -D -m 0644 "$loader" "$tree.new/usr/lib/systemd/boot/efi/systemd-bootx64.efi"
  install -D -m 0644 "$guest_loader_file" "$own/self-test/loader.efi"
  install -D -m 0644 "$guest_loader_doc/copyright" "$tree.new/usr/share/doc/systemd-boot-guest-loader/copyright"
  install -D -m 0644 "$ROOT/LICENSE" "$tree.new/usr/share/doc/limiquantix/copyright"
  install -D -m 0644 "$loader_doc/copyright" "$tree.new/usr/share/doc/systemd-boot-loader/copyright"
  install -D -m 0644 "$keymap_doc/copyright" "$tree.new/usr/share/doc/xkb-keymaps/copyright"
  install -m 0644 "$service/notices.json" "$tree.new/usr/share/limiquantix/ui/notices/service.json"
  node "$ROOT/image/kernel-arguments.ts" "${loader%/*}/addonx64.efi.stub" "$tree.new"
  mv "$tree.new" "$tree"
fi

# A release must not have the packages of an earlier day: a second --force discards the cache of installed ones.
[ -z "${LQX_RELEASE:-}" ] || set -- --force "$@"

say "building the image (progress in ${log#"$ROOT"/})"
# No PCRs are signed, but mkosi insists on the same source for that key.
if ! "$ROOT/scripts/mkosi.sh" "$ROOT/image" "$output" --image-version "$version" --extra-tree "$tree" \
  --secure-boot-key "$key" --secure-boot-key-source "$(key_source "$key")" \
  --sign-expected-pcr-key-source "$(key_source "$key")" --secure-boot-certificate "$ROOT/keys/secure-boot.crt" \
  --environment "BOOT_LOADER_PACKAGE='systemd-boot-loader $(source_of "$loader_doc")'" \
  --environment "GUEST_LOADER_PACKAGE='systemd-boot-guest-loader systemd $guest_loader_version'" \
  --environment "KEYMAP_PACKAGE='xkb-keymaps $(source_of "$keymap_doc")'" \
  --tools-tree "$tools" --force "$@" build \
  >"$log" 2>&1; then
  # Progress bars are lines that end in a carriage return.
  sed 's/.*\r//' "$log" | tail -n 8 >&2
  die "mkosi failed; the whole output is in ${log#"$ROOT"/}"
fi

# Backports follow the next Debian, and a mirror keeps only the newest version.
tested_libvirt=12.9.0
libvirt=$(tar -xOf "$output/limiquantix.dpkg.tar" var/lib/dpkg/status | sed -n '/^Package: libvirt0$/,/^$/s/^Version: //p')
dpkg --compare-versions "$libvirt" ge 12 || die "the image has libvirt $libvirt; the mirror must offer version 12 in its backports"
if [ "${libvirt%-*}" != "$tested_libvirt" ]; then
  [ -z "${LQX_RELEASE:-}" ] || die "a release needs libvirt $tested_libvirt: test $libvirt, and name it in scripts/image.sh"
  say "the image has libvirt $libvirt, but $tested_libvirt is the tested version"
fi

say "image: $(du -h "$output/limiquantix.raw" | cut -f1) in ${output#"$ROOT"/}/limiquantix.raw"
