import { contains, isAddress, parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import type { StoredCloudInit } from '../../model/guest/cloud-init.schema.ts'
import { type AdapterNetwork, networksOf } from '../../model/guest/networks.rules.ts'
import { rawFormatOf } from '../../model/guest/raw-user-data.rules.ts'
import { sshKeysOf } from '../../model/guest/ssh-key.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { RENEW_MACHINE_ID } from '../guest/machine-id.rules.ts'
import { editsScript } from './edits.rules.ts'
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

const ownerOf = (vmId: string, { instanceOf = vmId }: StoredCloudInit): string => instanceOf

/** Without a key, the password is the only way to log in. */
const allowsSshPassword = (wanted: StoredCloudInit) => wanted.passwordHash !== null && sshKeysOf(wanted).length === 0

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
    ...(allowsSshPassword(wanted) && { ssh_pwauth: true }),
    // When the settings are applied again, cloud-init would give the guest a new identity, which SSH clients reject.
    ...(keepHostKeys && { ssh_deletekeys: false }),
    ...(install.length > 0 && { package_update: true, packages: install }),
    // Before any installed software uses the machine id.
    bootcmd: [['sh', '-c', ownMachineId(ownerOf(vmId, wanted))]],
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
    // The gateway of the first adapter takes precedence.
    const metric = index === 0 ? 100 : 1000 + index
    // Otherwise a clone requests the address of its original until it has a machine id of its own.
    if (wanted === null)
      return [name, { ...found, dhcp4: true, 'dhcp-identifier': 'mac', 'dhcp4-overrides': { 'route-metric': metric } }]
    const { addresses, gateways, nameServers } = wanted
    const routes = gateways.map(via => ({
      // Some versions reject `default`, and the whole network configuration with it.
      to: isAddress(via) ? '0.0.0.0/0' : '::/0',
      via,
      ...(index > 0 && { metric }),
      // Hosting providers assign single addresses with a gateway outside of their subnet.
      ...(isAddress(via) && !addresses.some(address => isIn(address, via)) && { 'on-link': true }),
    }))
    return [name, { ...found, addresses, routes, nameservers: { addresses: nameServers } }]
  })
  return { version: 2, ethernets: Object.fromEntries(ethernets) }
}

/** Undefined for guests that have no cloud-init. */
function scriptFor(when: 'at-boot' | 'at-once', vmId: string, nics: VmConfig['nics'], wanted: StoredCloudInit) {
  const format = rawFormatOf(wanted)
  if (format === 'talos' || format === 'ignition') return undefined
  const { user, passwordHash, hostName, packages, guestAgent, userData, repeatedAt } = wanted
  return editsScript(when, {
    instance: ownerOf(vmId, wanted),
    since: repeatedAt ? Date.parse(repeatedAt) : 0,
    access: format ? null : { user, keys: sshKeysOf(wanted), hash: passwordHash },
    allowsSshPassword: allowsSshPassword(wanted),
    ethernets: networkConfig(networksOf(wanted), nics).ethernets,
    commands: [NEED_BASH, START_AGENT],
    rest: JSON.stringify([hostName, packages, guestAgent, userData, format]),
  })
}

/** A script that applies what needs no boot: keys, the password and further adapters. */
export const scriptForRunningGuest = (vmId: string, { nics, cloudInit, guestType }: VmConfig): string | undefined =>
  cloudInit && guestType !== 'windows' ? scriptFor('at-once', vmId, nics, cloudInit) : undefined

/** The files that cloud-init's data source NoCloud reads, by name. */
export function seedFiles(
  vmId: string,
  config: Pick<VmConfig, 'nics'>,
  wanted: StoredCloudInit,
): Record<string, string> {
  // cloud-init only looks at the settings when this id is new.
  const times = [wanted.changedAt, wanted.readdressedAt ?? []].flat().map(Date.parse)
  const instance = [ownerOf(vmId, wanted), ...times].join('-')
  // A boot hook of the vendor runs when the user data has been read, and before any module.
  const hook = scriptFor('at-boot', vmId, config.nics, wanted)
  const format = rawFormatOf(wanted)
  // Some versions of Talos read only this key.
  const forTalos = format === 'talos' && { hostname: wanted.hostName }
  return {
    'meta-data': yaml({ 'instance-id': instance, 'local-hostname': wanted.hostName, ...forTalos }),
    'user-data': format ? wanted.userData : userData(vmId, wanted),
    ...(hook && { 'vendor-data': `#cloud-boothook\n${hook}` }),
    ...(config.nics.length > 0 && { 'network-config': yaml(networkConfig(networksOf(wanted), config.nics)) }),
  }
}
