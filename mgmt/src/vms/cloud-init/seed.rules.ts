import { contains, isAddress, parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import type { StoredCloudInit } from '../../model/guest/cloud-init.schema.ts'
import { rawFormatOf } from '../../model/guest/raw-user-data.rules.ts'
import { sshKeysOf } from '../../model/guest/ssh-key.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { RENEW_MACHINE_ID } from '../guest/machine-id.rules.ts'
import { type AdapterNetwork, networksOf } from './networks.rules.ts'
import { type FormConfig, mergePlan } from './user-data/merge.rules.ts'
import { CLOUD_CONFIG, type Part } from './user-data/parts.parse.ts'
import { readUserData } from './user-data/user-data.parse.ts'

const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

/**
 * JSON is valid YAML, and unlike plain YAML no text in it can be mistaken for a number or a boolean. cloud-init rejects
 * a whole file for some characters that JSON does not escape.
 */
const yaml = (value: unknown): string =>
  `${JSON.stringify(value, null, 2).replace(/[\x7f-\x9f\u2028\u2029\ufffe\uffff]/g, escaped)}\n`

/** The agent is started here because packages are installed after the system looked for its device. */
const START_AGENT = 'systemctl start qemu-guest-agent || service qemu-guest-agent start || true'

/**
 * Alpine has neither. Without a network, the missing shell is replaced by the existing one, so that the user can log
 * in.
 */
const NEED_BASH = "[ -x /bin/bash ] || apk add bash sudo || sed -i 's|:/bin/bash$|:/bin/sh|' /etc/passwd"

/**
 * A disk that another VM was set up on contains that VM's machine id, by which DHCP servers identify a guest. systemd
 * gets a new one. The other VM's settings, including passwords, are removed too.
 */
const ownMachineId = (vmId: string): string => `cd /var/lib/cloud/instances || exit 0
[ "$(ls | grep -c '^${vmId}-')" = 1 ] && ls | grep -qv '^${vmId}-' || exit 0
if command -v systemd-machine-id-setup >/dev/null; then
  ${RENEW_MACHINE_ID}
  systemctl --no-block restart systemd-journald
  systemctl --no-block try-restart systemd-networkd
fi
ls | grep -v '^${vmId}-' | xargs rm -rf`

const settingsIdOf = (vmId: string, { changedAt }: StoredCloudInit): string => `${vmId}-${Date.parse(changedAt)}`

/**
 * cloud-init only applies other networks to a new instance, for which it would also reset passwords and host keys, and run
 * the user's commands again. It skips each module for which it finds the mark of an earlier run.
 */
const skipWhatRan = (settingsId: string): string =>
  `cd /var/lib/cloud && for mark in instances/${settingsId}*/sem/config_*; do
  [ ! -e "$mark" ] || [ -e "instance/sem/\${mark##*/}" ] || cp "$mark" instance/sem/
done`

/** The settings of the form, as cloud-config. */
function cloudConfig(vmId: string, wanted: StoredCloudInit): FormConfig {
  const { user, passwordHash, hostName, packages, guestAgent, keepHostKeys } = wanted
  const sshKeys = sshKeysOf(wanted)
  const install = [...(guestAgent ? ['qemu-guest-agent'] : []), ...packages]
  return {
    hostname: hostName.split('.', 1)[0],
    ...(hostName.includes('.') && { fqdn: hostName }),
    // Only its own line of /etc/hosts: without it sudo cannot resolve the host.
    manage_etc_hosts: 'localhost',
    users: [
      {
        name: user,
        // Ubuntu has a group "admin" but no such user: without this, useradd refuses it, and no user can log in.
        primary_group: user,
        // cloud-init creates a missing group only together with others.
        groups: 'users',
        shell: '/bin/bash',
        sudo: 'ALL=(ALL) NOPASSWD:ALL',
        lock_passwd: passwordHash === null,
        // `passwd` would be ignored for an existing user.
        ...(passwordHash !== null && { hashed_passwd: passwordHash }),
        ...(sshKeys.length > 0 && { ssh_authorized_keys: sshKeys }),
      },
    ],
    // Without a key, the password is the only way to log in.
    ...(passwordHash !== null && sshKeys.length === 0 && { ssh_pwauth: true }),
    // When the settings are applied again, cloud-init would give the guest a new identity, which SSH clients reject.
    ...(keepHostKeys && { ssh_deletekeys: false }),
    ...(install.length > 0 && { package_update: true, packages: install }),
    // Before any installed software uses the machine id.
    bootcmd: [
      ['sh', '-c', ownMachineId(vmId)],
      ...(wanted.readdressedAt ? [['sh', '-c', skipWhatRan(settingsIdOf(vmId, wanted))]] : []),
    ],
    runcmd: [NEED_BASH, ...(guestAgent ? [START_AGENT] : [])],
  }
}

/**
 * Custom YAML comes first, and what follows only adds to it: lists are joined, and for everything else the custom value
 * is kept.
 */
const MERGE = 'list(append)+dict(no_replace,recurse_list)+str()'
const REPLACE = 'list()+dict(replace)+str()'
const BOUNDARY = '==limiquantix=='

function encoded({ type, content, headers }: Omit<Part, 'locate'>): string {
  const body = Buffer.from(content).toString('base64').replace(/.{76}/g, '$&\n')
  const charset = typeof content === 'string' ? '; charset="utf-8"' : ''
  const head = [`Content-Type: ${type}${charset}`, 'Content-Transfer-Encoding: base64', ...headers]
  return `--${BOUNDARY}\n${head.join('\n')}\n\n${body}\n`
}

const asCloudConfig = (settings: object): string => `#cloud-config\n${yaml(settings)}`

function userData(vmId: string, wanted: StoredCloudInit): string {
  const form = cloudConfig(vmId, wanted)
  const own = readUserData(wanted.userData)
  if (own.parts.length === 0) return asCloudConfig(form)
  const { replaced, added } = mergePlan(form, own)
  const merged = (settings: object, how: string) =>
    Object.keys(settings).length === 0
      ? []
      : [{ type: CLOUD_CONFIG, content: asCloudConfig(settings), headers: [`Merge-Type: ${how}`] }]
  const parts = [...own.parts, ...merged(replaced, REPLACE), ...merged(added, MERGE)]
  const head = `Content-Type: multipart/mixed; boundary="${BOUNDARY}"\nMIME-Version: 1.0\n\n`
  return `${head}${parts.map(encoded).join('')}--${BOUNDARY}--\n`
}

const isIn = (subnet: string, address: string): boolean =>
  isAddress(address) && isAddress(subnet.split('/', 1)[0] ?? '') && contains(parseSubnet(subnet), parseAddress(address))

/** Adapters are matched by MAC address and also named, because some systems configure them by name only. */
function networkConfig(networks: readonly AdapterNetwork[], nics: VmConfig['nics']) {
  const ethernets = nics.map(({ mac }, index) => {
    const name = `eth${index}`
    // The guest boots without waiting for its further adapters.
    const found = { match: { macaddress: mac }, 'set-name': name, ...(index > 0 && { optional: true }) }
    const wanted = networks[index] ?? null
    // Otherwise a clone requests the address of its original until it has a machine id of its own.
    if (wanted === null) return [name, { ...found, dhcp4: true, 'dhcp-identifier': 'mac' }]
    const { addresses, gateways, nameServers } = wanted
    const routes = gateways.map(via => ({
      // Some versions reject `default`, and the whole network configuration with it.
      to: isAddress(via) ? '0.0.0.0/0' : '::/0',
      via,
      // The gateway of the first adapter takes precedence.
      ...(index > 0 && { metric: 1000 + index }),
      // Hosting providers assign single addresses with a gateway outside of their subnet.
      ...(isAddress(via) && !addresses.some(address => isIn(address, via)) && { 'on-link': true }),
    }))
    return [name, { ...found, addresses, routes, nameservers: { addresses: nameServers } }]
  })
  return { version: 2, ethernets: Object.fromEntries(ethernets) }
}

/** The files that cloud-init's data source NoCloud reads, by name. */
export function seedFiles(
  vmId: string,
  config: Pick<VmConfig, 'nics'>,
  wanted: StoredCloudInit,
): Record<string, string> {
  // cloud-init applies everything again when the instance id is new.
  const instance = settingsIdOf(vmId, wanted) + (wanted.readdressedAt ? `-${Date.parse(wanted.readdressedAt)}` : '')
  const format = rawFormatOf(wanted)
  // Some versions of Talos read only this key.
  const forTalos = format === 'talos' && { hostname: wanted.hostName }
  return {
    'meta-data': yaml({ 'instance-id': instance, 'local-hostname': wanted.hostName, ...forTalos }),
    'user-data': format ? wanted.userData : userData(vmId, wanted),
    ...(config.nics.length > 0 && { 'network-config': yaml(networkConfig(networksOf(wanted), config.nics)) }),
  }
}
