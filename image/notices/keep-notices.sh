#!/bin/sh
# Inside the image or an extension: keep the copyright file of each package as its only documentation, and list the
# packages for Help and for the SBOM. Fails when a package has no copyright file.
#
# usage: keep-notices.sh NAME [LINE...]
#
# The list is NAME.json. It leaves out the packages of the lists that exist already. Each LINE adds a package of which the
# image has only single files: NAME SOURCE VERSION.
set -eu

name=$1
shift
notices=/usr/share/limiquantix/ui/notices
mkdir -p "$notices/copyright"

find /usr/share/doc -mindepth 2 ! -type d ! -name copyright -delete
find /usr/share/doc -mindepth 2 -type d -empty -delete

packages() {
  # shellcheck disable=SC2016 # the dollars are dpkg's
  dpkg-query -W -f '${db:Status-Status}|${Package}|${Version}|${Architecture}|${source:Package}|${source:Version}|${Built-Using}, ${Static-Built-Using}\n' |
    sed -n 's/^installed|//p'
  for line in "$@"; do
    echo "$line" | { read -r package source version && echo "$package|$version|all|$source|$version|"; }
  done
}

packages "$@" >/tmp/installed
while IFS='|' read -r package version architecture source source_version built_using; do
  if grep -qsF "{\"name\":\"$package\"," "$notices"/*.json; then continue; fi
  copyright=/usr/share/doc/$package/copyright
  if [ ! -s "$copyright" ]; then
    echo "the package $package has no $copyright" >&2
    exit 1
  fi
  # The service sends no file with a plus sign in its name.
  ln -s "$copyright" "$notices/copyright/$(echo "$package" | tr + _).txt"
  printf '{"name":"%s","version":"%s","architecture":"%s","source":"%s","sourceVersion":"%s","builtUsing":"%s"},\n' \
    "$package" "$version" "$architecture" "$source" "$source_version" "$(echo "$built_using" | sed 's/^, //;s/, $//')"
done </tmp/installed >/tmp/packages
sed '1s/^/[/;$s/,$/]/' /tmp/packages >"$notices/$name.json"
rm /tmp/installed /tmp/packages
