#!/bin/sh
# Check that the image can drive the devices of common servers.
#
# usage: check-devices.sh ROOT KERNEL_VERSION [LISTS_DIR]
#
# Each PCI ID in devices-required.txt must lead to its driver. That driver, the modules that it depends on, and the
# firmware that they name must be in ROOT, except for the files in firmware-optional.txt. All that is missing is printed,
# one line each; then the exit status is 1.
set -eu

modules=$1/usr/lib/modules/$2
firmware=$1/usr/lib/firmware
lists=${3:-$(dirname -- "$0")}
[ -r "$modules/modules.alias" ] || { echo "check-devices.sh: no modules at $modules" >&2; exit 2; }

devices() {
  grep '^[0-9a-f]' "$lists/devices-required.txt"
}

missing_drivers() {
  devices | while read -r id driver name; do
    pattern=$(echo "$id" | tr a-f A-F | sed 's/:/d0000/')
    grep -q "^alias pci:v0000$pattern.* $driver\$" "$modules/modules.alias" || echo "$driver does not drive $id ($name)"
  done
}

# The files of the drivers, and of the modules that they depend on.
module_files() {
  devices | while read -r _ driver _; do
    grep "^[^:]*/$(echo "$driver" | sed 's/_/[-_]/g')\.ko[^:]*:" "$modules/modules.dep" || :
  done | tr -s ': ' '\n' | sort -u
}

missing_files() {
  for module in $(module_files); do
    wanted=$(modinfo -F firmware "$modules/$module") || echo "$module is not shipped"
    for file in $wanted; do
      [ -s "$firmware/$file" ] || grep -qxF "$file" "$lists/firmware-optional.txt" ||
        echo "${module##*/} needs the firmware $file"
    done
  done
}

missing=$(missing_drivers; missing_files)
if [ -n "$missing" ]; then
  printf '%s\n' "$missing" >&2
  exit 1
fi
