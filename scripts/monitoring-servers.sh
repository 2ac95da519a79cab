#!/bin/sh
# Print the directory into which Zabbix with PostgreSQL and PHP, Exim and rsyslog are unpacked,
# with everything that they need. Tests run them in it with chroot.
set -eu
. "$(dirname -- "$0")/lib.sh"

fill() {
  mkdir -p "$1/usr/bin" "$1/usr/sbin" "$1/usr/lib" "$1/usr/lib64" "$1/dev" "$1/run"
  extract_with_dependencies "$1" zabbix-server-pgsql zabbix-frontend-php postgresql php-cli php-pgsql \
    exim4-daemon-light rsyslog dash base-passwd ca-certificates openssl
  # What an installation would have done.
  for directory in bin sbin lib lib64; do [ -e "$1/$directory" ] || ln -s "usr/$directory" "$1/$directory"; done
  for file in passwd group; do cp "$1/usr/share/base-passwd/$file.master" "$1/etc/$file"; done
  echo 'Debian-exim:x:101:101::/nonexistent:/bin/false' >>"$1/etc/passwd"
  echo 'Debian-exim:x:101:' >>"$1/etc/group"
  # The path is fixed, and each test has a directory of its own.
  echo '<?php require getenv("SERVER_DIR") . "/zabbix.conf.php";' >"$1/etc/zabbix/zabbix.conf.php"
  mkdir -p "$1/etc/ssl/certs"
  cat "$1"/usr/share/ca-certificates/mozilla/*.crt >"$1/etc/ssl/certs/ca-certificates.crt"
  install -d -m 1777 "$1/tmp" "$1/dev/shm"
  mknod -m 666 "$1/dev/null" c 1 3
  mknod -m 444 "$1/dev/urandom" c 1 9
}

unpacked=$(cache_dir)/monitoring-servers
fetch_once "$unpacked" fill
printf '%s\n' "$unpacked"
