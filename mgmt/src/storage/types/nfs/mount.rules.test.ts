import { expect, it } from 'vitest'
import { checkOptions, explainMount, isStale, mountOptions } from './mount.rules.ts'
import { NfsSource } from './source.schema.ts'

const source = { server: 'nas', port: undefined, path: '/srv/no such file or directory' }
/** The error of the tool that tries an export. */
const failure = (message: string) =>
  new Error(`/usr/lib/limiquantix/nfs-check nas:${source.path} vers=4: failed (exit code 32)\n${message}`)

it.each([
  ['mount.nfs: access denied by server while mounting nas:/x', 'denies this host access'],
  ['mount.nfs: mounting nas:/x failed, reason given by server: No such file or directory', 'does not export'],
  ['mount.nfs: requested NFS version or transport protocol is not supported for /mnt', 'Choose the other version'],
  ['mount.nfs: Connection refused for nas:/x on /mnt', 'No NFS service is responding'],
  ['mount.nfs: Connection timed out for nas:/x on /mnt', 'is not responding'],
  ['read-only', 'exported read-only'],
  ['not-writable', 'no_root_squash'],
  ["dd: failed to open '/mnt/x': Permission denied\nnot-for-guests", 'VMs have no permission to open files'],
  ["dd: error reading '/mnt/x': Input/output error\nnot-readable", 'but not read'],
  ['something new', 'cannot be mounted: something new'],
])('explains %s', (message, said) => {
  expect(explainMount(failure(message), source).message).toContain(said)
})

it('detects a directory that was removed on the server', () => {
  expect(isStale(explainMount(failure('stat: cannot read file system information: Stale file handle'), source))).toBe(
    true,
  )
  expect(isStale(explainMount(failure('timed out'), source))).toBe(false)
})

it('lets guests wait for the server, but not the first check', () => {
  const options = mountOptions({ port: 20_490 }, '3')
  expect(options).toEqual(expect.arrayContaining(['vers=3', 'nolock', 'hard', 'port=20490']))
  expect(checkOptions(options)).not.toContain('hard')
})

it('stores an export in one form, however it was written', () => {
  const stored = { type: 'nfs', server: 'nas.example', path: '/srv/vms' }
  for (const written of [{ server: 'nas.example:/srv/vms/' }, { server: 'nfs://nas.example/srv/vms' }, stored]) {
    expect(NfsSource.parse({ ...written, type: 'nfs' })).toEqual(stored)
  }
  const withPort = NfsSource.parse({ type: 'nfs', server: 'nfs://[fd00::5]:20490/srv' })
  expect(withPort).toMatchObject({ server: '[fd00::5]:20490', path: '/srv' })
  expect(NfsSource.parse(withPort)).toEqual(withPort)
  expect(NfsSource.safeParse({ type: 'nfs', server: 'nas' }).success).toBe(false)
})
