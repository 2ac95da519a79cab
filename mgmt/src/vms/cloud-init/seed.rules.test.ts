import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { StoredCloudInit } from '../../model/guest/cloud-init.schema.ts'
import { exec } from '../../system/exec.ts'
import { CLOUD_INIT } from '../../testing/domain-spec.ts'
import { seedFiles } from './seed.rules.ts'

const VM = '01890000-0000-7000-8000-000000000001'
const NICS = ['52:54:00:00:00:01', '52:54:00:00:00:02'].map(mac => ({
  id: VM,
  networkId: VM,
  mac,
  model: 'virtio' as const,
}))
const DHCP = { dhcp4: true, 'dhcp-identifier': 'mac' }
const files = (change: Partial<StoredCloudInit> = {}) => seedFiles(VM, { nics: NICS }, { ...CLOUD_INIT, ...change })
/** The content of a file: JSON below an optional first line. */
const parsed = (text = '') => JSON.parse(text.replace(/^#.*\n/, ''))

test('a password alone enables SSH logins with it; together with a key it does not', () => {
  expect(parsed(files()['user-data'])).toMatchObject({
    hostname: 'web-1',
    fqdn: 'web-1.example.org',
    ssh_pwauth: true,
    users: [{ name: 'ada', lock_passwd: false, hashed_passwd: '$6$salt$hash' }],
    packages: ['qemu-guest-agent'],
  })
  const withKey = parsed(files({ sshKeys: ['ssh-ed25519 AAAA'] })['user-data'])
  expect(withKey).not.toHaveProperty('ssh_pwauth')
  expect(withKey.users[0].ssh_authorized_keys).toEqual(['ssh-ed25519 AAAA'])
  expect(parsed(files({ passwordHash: null })['user-data']).users[0]).toMatchObject({ lock_passwd: true })
})

test('a user may have the name of a group in the image, such as "admin" in Ubuntu', () => {
  expect(parsed(files({ user: 'admin' })['user-data']).users[0]).toMatchObject({
    name: 'admin',
    primary_group: 'admin',
    groups: 'users',
  })
})

test('a guest without bash, such as Alpine, gets it or another shell for its user', () => {
  const { runcmd } = parsed(files({ guestAgent: false })['user-data'])
  expect(runcmd).toEqual([expect.stringMatching(/^\[ -x \/bin\/bash \] \|\| apk add bash sudo/)])
})

test('a change creates a new instance, which keeps its SSH host keys', () => {
  const instance = (change = {}) => parsed(files(change)['meta-data'])['instance-id']
  expect(instance()).toBe(instance())
  expect(instance({ changedAt: '2026-01-01T00:00:01.000Z' })).not.toBe(instance())
  expect(parsed(files({ keepHostKeys: true })['user-data'])).toMatchObject({ ssh_deletekeys: false })
})

test('requests DHCP addresses by MAC address, which differ between clones', () => {
  const { ethernets } = parsed(files({ network: null })['network-config'])
  expect(ethernets.eth0).toMatchObject(DHCP)
})

describe('the machine id of a guest', () => {
  const [OLD, OWN] = ['old', VM].map(id => `${id}-1`)
  /** Runs the command on files of this test, as root would in a guest. */
  const boot = async (instances: readonly (string | undefined)[]) => {
    const root = await mkdtemp(join(tmpdir(), 'lqx-machine-id-'))
    for (const name of instances) await mkdir(join(root, `var/lib/cloud/instances/${name}`), { recursive: true })
    for (const dir of ['etc', 'bin', 'var/lib/dbus']) await mkdir(join(root, dir), { recursive: true })
    await writeFile(join(root, 'etc/machine-id'), 'of the original\n')
    const make = `#!/bin/sh\n[ -s ${root}/etc/machine-id ] || echo new >${root}/etc/machine-id\n`
    await writeFile(join(root, 'bin/systemd-machine-id-setup'), make, { mode: 0o755 })
    await writeFile(join(root, 'bin/systemctl'), '#!/bin/sh\n', { mode: 0o755 })
    const [[shell, option, script]] = parsed(files()['user-data']).bootcmd
    const env = { PATH: `${join(root, 'bin')}:${process.env.PATH}` }
    await exec(shell, [option, script.replaceAll(/\/(etc|var)\//g, `${root}/$1/`)], { env })
    const id = await readFile(join(root, 'etc/machine-id'), 'utf8')
    const left = await readdir(join(root, 'var/lib/cloud/instances'))
    await rm(root, { recursive: true })
    return { id: id.trim(), left }
  }

  test('is replaced on a disk that another VM was set up on, whose settings are removed', async () => {
    expect(await boot([OLD, OWN])).toEqual({ id: 'new', left: [OWN] })
  })

  test('is kept in a new guest, and when the settings of a clone change', async () => {
    expect(await boot([OWN])).toMatchObject({ id: 'of the original' })
    expect(await boot([OLD, OWN, `${VM}-2`])).toMatchObject({ id: 'of the original' })
  })
})

test('other adapters make a new instance, and settings of an earlier version keep theirs', () => {
  const idOf = (seed: Record<string, string>) => parsed(seed['meta-data'])['instance-id']
  expect(idOf(files())).toBe(`${VM}-${Date.parse(CLOUD_INIT.changedAt)}`)
  expect(idOf(files({ readdressedAt: '2027-01-01T00:00:00.000Z' }))).toBe(`${idOf(files())}-1798761600000`)
})

test('fixed addresses belong to one adapter, the others use DHCP', () => {
  const network = {
    addresses: ['192.0.2.10/24', '2001:db8::5/64'],
    gateways: ['192.0.2.1', '2001:db8::1'],
    nameServers: ['9.9.9.9'],
  }
  expect(parsed(files({ network })['network-config'])).toEqual({
    version: 2,
    ethernets: {
      eth0: {
        match: { macaddress: NICS[0]?.mac },
        'set-name': 'eth0',
        addresses: network.addresses,
        routes: [
          { to: '0.0.0.0/0', via: '192.0.2.1' },
          { to: '::/0', via: '2001:db8::1' },
        ],
        nameservers: { addresses: ['9.9.9.9'] },
      },
      eth1: {
        match: { macaddress: NICS[1]?.mac },
        'set-name': 'eth1',
        ...DHCP,
        'dhcp4-overrides': { 'route-metric': 1001 },
        optional: true,
      },
    },
  })
  const second = { addresses: ['198.51.100.2/24'], gateways: ['198.51.100.1'], nameServers: [] }
  expect(parsed(files({ otherNetworks: [second] })['network-config']).ethernets).toEqual({
    eth0: {
      match: { macaddress: NICS[0]?.mac },
      'set-name': 'eth0',
      ...DHCP,
      'dhcp4-overrides': { 'route-metric': 100 },
    },
    eth1: {
      match: { macaddress: NICS[1]?.mac },
      'set-name': 'eth1',
      optional: true,
      addresses: second.addresses,
      routes: [{ to: '0.0.0.0/0', via: '198.51.100.1', metric: 1001 }],
      nameservers: { addresses: [] },
    },
  })
  const outside = { addresses: ['192.0.2.10/32'], gateways: ['198.51.100.1'], nameServers: [] }
  expect(parsed(files({ network: outside })['network-config']).ethernets.eth0.routes).toEqual([
    { to: '0.0.0.0/0', via: '198.51.100.1', 'on-link': true },
  ])
  expect(seedFiles(VM, { nics: [] }, CLOUD_INIT)).not.toHaveProperty('network-config')
})

test('custom YAML is passed on unchanged and first, so that it takes precedence over the form', () => {
  const own = '# mine\npackages: [nginx]\n'
  const text = files({ userData: own })['user-data'] ?? ''
  const bodies = [...text.matchAll(/\n\n([A-Za-z0-9+/=\n]+)\n--/g)].map(([, body = '']) =>
    Buffer.from(body, 'base64').toString(),
  )
  expect(bodies[0]).toBe(own)
  expect(parsed(bodies[1])).toMatchObject({ users: [{ name: 'ada' }] })
  expect(text.split('\n', 1)[0]).toMatch(/^Content-Type: multipart\/mixed/)
})
