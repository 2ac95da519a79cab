import type { StoredCustomisation } from '../../model/guest/customisation.schema.ts'
import { sshKeysOf } from '../../model/guest/ssh-key.rules.ts'
import { RENEW_MACHINE_ID } from '../guest/machine-id.rules.ts'

const quoted = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`

/** The domain of the source VM is kept. */
const hostNameScript = (hostName: string) => String.raw`new=${quoted(hostName)}
full=$(cat /etc/hostname 2>/dev/null || uname -n)
old=$(printf %s "$full" | cut -d. -f1)
domain=$(printf %s "$full" | cut -s -d. -f2-)
name=$new$([ -z "$domain" ] || printf .%s "$domain")
echo "$name" >/etc/hostname
case $old in
  '' | localhost | *[!A-Za-z0-9-]*) ;;
  *)
    # Twice, because neighbouring names share the space between them.
    change="/^(127\.|::1)/s/([[:space:]])$old([.[:space:]]|\$)/\1$new\2/g"
    hosts=$(sed -E -e "$change" -e "$change" /etc/hosts)
    printf '%s\n' "$hosts" >/etc/hosts
    ;;
esac
# Without it, sudo cannot resolve the host.
grep -Eq "[[:space:]]$new([.[:space:]]|\$)" /etc/hosts || echo "127.0.1.1 $name" >>/etc/hosts`

/** A guest without systemd has a machine id only for D-Bus. */
const MACHINE_ID = `if command -v systemd-machine-id-setup >/dev/null; then
${RENEW_MACHINE_ID}
elif command -v dbus-uuidgen >/dev/null; then
  rm -f /etc/machine-id /var/lib/dbus/machine-id
  dbus-uuidgen --ensure
fi`

/** Files that may name adapters by their MAC addresses. */
const NETWORK_SETTINGS = [
  '/etc/netplan/*.yaml',
  '/etc/systemd/network/*',
  '/etc/network/interfaces',
  '/etc/network/interfaces.d/*',
  '/etc/NetworkManager/system-connections/*',
  '/etc/sysconfig/network-scripts/ifcfg-*',
  '/etc/sysconfig/network/ifcfg-*',
  '/etc/udev/rules.d/70-persistent-net.rules',
]

/** Without its leases, a DHCP client does not request the address of the source VM. */
const networkScript = (macs: StoredCustomisation['macs']) => `for file in ${NETWORK_SETTINGS.join(' ')}; do
  [ -f "$file" ] || continue
  settings=$(sed ${macs.map(({ from, to }) => `-e s/${from}/${to}/gI`).join(' ') || '-n p'} "$file")
  [ "$settings" = "$(cat "$file")" ] || printf '%s\\n' "$settings" >"$file"
done
rm -f /var/lib/dhcp/*.lease* /var/lib/dhclient/*.lease* /var/lib/dhcpcd/*.lease* /var/lib/NetworkManager/*.lease`

/** Each key is replaced atomically, so an interruption never leaves the guest without keys. */
const SSH_HOST_KEYS = `for key in /etc/ssh/ssh_host_*_key; do
  [ -e "$key" ] || continue
  type=\${key##*/ssh_host_}
  rm -f "$key.new" "$key.new.pub" "$key-cert.pub"
  ssh-keygen -q -t "\${type%_key}" -N '' -C "root@$name" -f "$key.new"
  mv "$key.new.pub" "$key.pub"
  mv "$key.new" "$key"
done`

/** A new user gets sudo rights, like one that cloud-init creates. */
const accessScript = ({ user, passwordHash, ...keys }: NonNullable<StoredCustomisation['access']>) => `user=${user}
hash=${quoted(passwordHash ?? '')}
if ! getent passwd "$user" >/dev/null; then
  shell=/bin/sh
  [ ! -x /bin/bash ] || shell=/bin/bash
  group=
  ! getent group "$user" >/dev/null || group="-g $user"
  if command -v useradd >/dev/null; then useradd -m -s "$shell" $group "$user"; else adduser -D -s "$shell" "$user"; fi
  # No password, but not locked: some systems refuse the SSH keys of locked users.
  [ -n "$hash" ] || hash='*'
  if [ -d /etc/sudoers.d ]; then
    echo "$user ALL=(ALL) NOPASSWD:ALL" >"/etc/sudoers.d/90-$user"
    chmod 440 "/etc/sudoers.d/90-$user"
  fi
fi
[ -z "$hash" ] || printf '%s:%s\\n' "$user" "$hash" | chpasswd -e
${sshKeysOf(keys).length === 0 ? '' : keysScript(sshKeysOf(keys))}`

const keysScript = (sshKeys: readonly string[]) => String.raw`getent passwd "$user" | {
  IFS=: read -r _ _ uid gid _ home _
  keys=$home/.ssh/authorized_keys
  mkdir -p "$home/.ssh"
  touch "$keys"
  [ -z "$(tail -c 1 "$keys")" ] || echo >>"$keys"
  for key in ${sshKeys.map(quoted).join(' ')}; do
    grep -qxF -- "$key" "$keys" || printf '%s\n' "$key" >>"$keys"
  done
  chown -R "$uid:$gid" "$home/.ssh"
  chmod 700 "$home/.ssh"
  chmod 600 "$keys"
}`

/**
 * A script that gives a Linux guest an identity of its own, which it uses after a restart. Running it again is harmless.
 * It is read completely before it begins, because it comes from standard input, which its programs could read from.
 */
export const customisationScript = ({ hostName, macs, access }: StoredCustomisation): string => `{
set -eu
${hostNameScript(hostName)}
${MACHINE_ID}
${networkScript(macs)}
${SSH_HOST_KEYS}
${access === undefined ? '' : accessScript(access)}
! command -v restorecon >/dev/null || restorecon -RF /etc/hostname /etc/machine-id /etc/ssh || true
sync
exit 0
} </dev/null
`
