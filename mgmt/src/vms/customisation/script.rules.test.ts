import { chmod, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import type { StoredCustomisation } from '../../model/guest/customisation.schema.ts'
import { exec } from '../../system/exec.ts'
import { customisationScript } from './script.rules.ts'

/** Programs of a guest. They work in the folder ROOT, and `useradd` notes that it was called. */
const PROGRAMS = {
  'systemd-machine-id-setup': '[ -s ROOT/etc/machine-id ] || echo new >ROOT/etc/machine-id',
  'ssh-keygen': 'while [ "$1" != -f ]; do shift; done; echo new >"$2"; echo new.pub >"$2.pub"',
  getent: `case $1 in passwd) [ -e ROOT/home/$2 ] && echo "$2:x:$(id -u):$(id -g)::ROOT/home/$2:/bin/sh" ;; *) exit 2 ;; esac`,
  useradd: 'for user; do :; done; mkdir -p ROOT/home/$user; echo "$@" >>ROOT/useradd',
  chpasswd: 'cat >>ROOT/shadow',
  restorecon: ':',
  sync: ':',
}

/** Runs the script as a guest would, on files of this test. */
async function guest(present: Record<string, string>) {
  const root = await mkdtemp(join(tmpdir(), 'lqx-customise-'))
  const put = async (path: string, text: string) => {
    await mkdir(dirname(join(root, path)), { recursive: true })
    await writeFile(join(root, path), text)
  }
  for (const dir of ['etc/ssh', 'etc/sudoers.d', 'var/lib/dbus', 'home'])
    await mkdir(join(root, dir), { recursive: true })
  for (const [path, text] of Object.entries(present)) await put(path, text)
  for (const [name, text] of Object.entries(PROGRAMS)) {
    await put(`bin/${name}`, `#!/bin/sh\n${text.replaceAll('ROOT', root)}\n`)
    await chmod(join(root, 'bin', name), 0o755)
  }
  return {
    async run(wanted: StoredCustomisation) {
      const script = customisationScript(wanted).replaceAll(/(?<![\w$/])\/(etc|var)\//g, `${root}/$1/`)
      await exec('/bin/sh', [], { input: script, env: { PATH: `${join(root, 'bin')}:${process.env.PATH}` } })
    },
    read: async (path: string) => await readFile(join(root, path), 'utf8'),
    list: async (path: string) => (await readdir(join(root, path))).sort(),
    [Symbol.asyncDispose]: () => rm(root, { recursive: true }),
  }
}

const ORIGINAL = {
  'etc/hostname': 'web.example.org\n',
  'etc/hosts': '127.0.0.1 localhost\n127.0.1.1\tweb.example.org web\n192.0.2.7 web webmail\n',
  'etc/machine-id': 'old\n',
  'etc/ssh/ssh_host_ed25519_key': 'old',
  'etc/ssh/ssh_host_ed25519_key.pub': 'old',
  'etc/netplan/50-cloud-init.yaml': 'macaddress: "52:54:00:aa:00:01"\n',
  'etc/netplan/60-own.yaml': 'dhcp4: true',
  'var/lib/dhcp/dhclient.eth0.leases': 'old',
}

test('a guest gets another host name, machine id and SSH host keys, and forgets its addresses', async () => {
  await using t = await guest(ORIGINAL)
  for (const _ of ['first', 'again']) {
    await t.run({ hostName: 'web-2', macs: [{ from: '52:54:00:AA:00:01', to: '52:54:00:bb:00:01' }] })
    expect(await t.read('etc/hostname')).toBe('web-2.example.org\n')
    expect(await t.read('etc/hosts')).toBe(
      '127.0.0.1 localhost\n127.0.1.1\tweb-2.example.org web-2\n192.0.2.7 web webmail\n',
    )
    expect(await t.read('etc/machine-id')).toBe('new\n')
    expect(await t.list('etc/ssh')).toEqual(['ssh_host_ed25519_key', 'ssh_host_ed25519_key.pub'])
    expect(await t.read('etc/ssh/ssh_host_ed25519_key')).toBe('new\n')
    expect(await t.read('etc/netplan/50-cloud-init.yaml')).toBe('macaddress: "52:54:00:bb:00:01"\n')
    expect(await t.read('etc/netplan/60-own.yaml')).toBe('dhcp4: true')
    expect(await t.list('var/lib/dhcp')).toEqual([])
  }
})

test('a guest that had no name can resolve its new one', async () => {
  await using t = await guest({ 'etc/hostname': 'localhost\n', 'etc/hosts': '127.0.0.1 localhost\n' })
  await t.run({ hostName: 'web-2', macs: [] })
  expect(await t.read('etc/hosts')).toBe('127.0.0.1 localhost\n127.0.1.1 web-2\n')
})

test('a new user is created, an existing one changed, and keys are added once', async () => {
  const old = "ssh-ed25519 AAAA it's mine"
  await using t = await guest({ ...ORIGINAL, 'home/ada/.ssh/authorized_keys': old })
  const access = { user: 'ada', passwordHash: '$6$salt$hash', sshKeys: [old, 'ssh-ed25519 BBBB'] }
  await t.run({ hostName: 'web-2', macs: [], access })
  await t.run({ hostName: 'web-2', macs: [], access })
  expect(await t.read('home/ada/.ssh/authorized_keys')).toBe(`${old}\nssh-ed25519 BBBB\n`)
  expect(await t.list('etc/sudoers.d')).toEqual([])
  await t.run({ hostName: 'web-2', macs: [], access: { user: 'eve', passwordHash: null, sshKeys: [old] } })
  expect(await t.read('useradd')).toMatch(/^-m -s \S+ eve\n$/)
  expect(await t.read('home/eve/.ssh/authorized_keys')).toBe(`${old}\n`)
  expect(await t.read('etc/sudoers.d/90-eve')).toBe('eve ALL=(ALL) NOPASSWD:ALL\n')
  expect(await t.read('shadow')).toBe('ada:$6$salt$hash\nada:$6$salt$hash\neve:*\n')
})

test('a failure is reported, and nothing after it is run', async () => {
  await using t = await guest({ 'etc/hostname': 'web' })
  await expect(t.run({ hostName: 'web-2', macs: [] })).rejects.toThrow(/hosts/)
  await expect(t.read('etc/machine-id')).rejects.toThrow('ENOENT')
})
