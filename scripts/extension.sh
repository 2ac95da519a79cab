#!/bin/sh
# Build a system extension for the built image from image/extensions/NAME, and print where it is.
#
# usage: extension.sh NAME OFFSET
#
# The root file system begins at OFFSET bytes of the image. What was built is kept for images with the same programs. The
# output of mkosi goes to build/extensions/NAME.log; a failure shows its end.
set -eu
. "$(dirname -- "$0")/lib.sh"

name=$1
offset=$2
image=$ROOT/build/image
tools=$("$ROOT/scripts/tools-tree.sh")
output=$ROOT/build/extensions
base=$output/base
log=$output/$name.log
kept=$(cache_dir)/extensions
key=${SECURE_BOOT_KEY:-$ROOT/keys/secure-boot.key}

# Of all that it is made of: the image's programs, its configuration, and the key.
level=$(cat "$image/limiquantix.level")
inputs=$(find "$ROOT/image/extensions/$name" "$ROOT/image/notices" "$ROOT/scripts/extension.sh" "$ROOT/keys/secure-boot.crt" \
  -type f -exec cat {} + | sha256sum | cut -c1-16)
result=$kept/$name-$level-$inputs.raw
# A release must not have the packages of an earlier day.
if [ -e "$result" ] && [ -z "${LQX_RELEASE:-}" ]; then
  touch "$result"
  echo "$result"
  exit
fi

# What the packages are installed on: the image's files, and the list of its packages, which is not in it any more.
mkdir -p "$output" "$kept/mkosi"
rm -rf "$base"
# With the tools that built the image: this machine's may not know its compression.
"$ROOT/scripts/tool.sh" /usr/bin/fsck.erofs \
  --extract="$base" --offset="$offset" --preserve "$image/limiquantix.raw" >"$log" 2>&1 ||
  die "the files of the image cannot be read; the reason is in ${log#"$ROOT"/}"
tar -C "$base" -xf "$image/limiquantix.dpkg.tar"

# A cache of its own: mkosi would delete the image's.
if ! "$ROOT/scripts/mkosi.sh" "$ROOT/image/extensions/$name" "$output" --base-tree "$base" --tools-tree "$tools" \
  --cache-directory "$kept/mkosi" \
  --verity-key "$key" --verity-key-source "$(key_source "$key")" --verity-certificate "$ROOT/keys/secure-boot.crt" \
  --force build >"$log" 2>&1; then
  sed 's/.*\r//' "$log" | tail -n 8 >&2
  die "mkosi failed; the whole output is in ${log#"$ROOT"/}"
fi
rm -rf "$base"
mv "$output/$name.raw" "$result.new"
mv "$result.new" "$result"
# Those of the last images stay.
find "$kept" -maxdepth 1 -name "$name-*.raw" -printf '%T@ %p\n' | sort -rn | sed -n '4,$s/^[^ ]* //p' |
  while read -r old; do rm "$old"; done
echo "$result"
