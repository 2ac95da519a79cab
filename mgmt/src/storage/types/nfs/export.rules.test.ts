import { expect, it } from 'vitest'
import { deviceOf, parseExport, readExport } from './export.rules.ts'
import { NfsSource, NfsSourceInput } from './source.schema.ts'

it.each([
  ['nas:/srv/vms', undefined, 'nas:/srv/vms'],
  ['  nas.example:/srv/vms/ ', undefined, 'nas.example:/srv/vms'],
  ['nas', '/srv/vms', 'nas:/srv/vms'],
  ['nas', 'srv/vms', 'nas:/srv/vms'],
  ['nas/srv/vms', '', 'nas:/srv/vms'],
  ['nfs://nas/srv/vms', undefined, 'nas:/srv/vms'],
  ['nfs://nas/', '/srv', 'nas:/srv'],
  ['10.0.0.5:/', undefined, '10.0.0.5:/'],
  ['[2001:db8::1]:/srv', undefined, '[2001:db8::1]:/srv'],
  ['2001:db8::1:/srv', undefined, '[2001:db8::1]:/srv'],
  ['fd00:::/srv', undefined, '[fd00::]:/srv'],
  ['2001:db8::1', '/srv', '[2001:db8::1]:/srv'],
  ['nas:/srv/my vms', undefined, 'nas:/srv/my vms'],
])('reads %s %s', (server, path, device) => {
  for (const found of [parseExport(server, path), readExport(server, path)])
    expect('problem' in found ? found : deviceOf(found)).toBe(device)
})

it('keeps a port', () => {
  expect(parseExport('nfs://nas:20490/srv')).toEqual({ server: 'nas', port: 20_490, path: '/srv' })
})

it.each([
  ['nas', undefined, 'include the exported directory'],
  ['', '/srv', 'enter a host name'],
  ['nas:/srv', '/srv', 'given twice'],
  ['\\\\nas\\vms', undefined, 'Windows share'],
  ['nas:/srv/../etc', undefined, 'must not contain ".."'],
  ['na s', '/srv', 'enter a host name'],
  ['nas:/srv\nx', undefined, 'invalid character'],
  ['nfs://nas/srv%0Ax', undefined, 'invalid character'],
  ['nfs://nas/srv/%2e%2e/etc', undefined, 'must not contain ".."'],
  ['nfs://nas/100%', undefined, 'not encoded correctly'],
  ['nfs://nas.example:/backups?nfsOptions=vers=4.1', undefined, 'mount options'],
  ['nfs://nas/srv?uid=0', undefined, 'mount options'],
  ['nas', '/srv,vers=3', 'mount options'],
  ['nas:/srv -o soft', undefined, 'mount options'],
  ['nas:/srv /mnt/vms nfs4 defaults 0 0', undefined, 'line of fstab'],
  ['nas:/srv on /mnt type nfs (rw)', undefined, 'line of fstab'],
  ['sudo mount -t nfs nas:/srv /mnt', undefined, 'a command'],
  ['nas', '/srv 10.0.0.0/24(rw,sync)', 'export list'],
  ['nas', '/srv *', 'export list'],
  ['nas', '/srv 10.0.0.7,10.0.0.8', 'export list'],
  ['nas', 'other:/srv', 'two servers'],
  ['nas', 'D:\\vms', 'Windows path'],
  ['nas', '\\\\nas\\vms', 'Windows share'],
  ['https://nas/srv', undefined, 'not an NFS server address'],
])('refuses %s %s', (server, path, problem) => {
  expect(readExport(server, path)).toMatchObject({ problem: expect.stringContaining(problem) })
})

it.each([
  ['nas.example', 'nas.example:/srv/vms', '/srv/vms'],
  ['nas.example', 'nfs://NAS.example/srv/vms', '/srv/vms'],
  ['', 'nas.example:/srv/vms', '/srv/vms'],
  ['nfs://nas.example/volume1/Plex%20Media', undefined, '/volume1/Plex Media'],
  ['nas.example:/srv/My\\040VMs', undefined, '/srv/My VMs'],
  ['nas.example', '/srv/B\\303\\274ro', '/srv/Büro'],
  ['nas.example', '/srv/My\\ VMs', '/srv/My VMs'],
  ['nas.example', '"/srv/My VMs"', '/srv/My VMs'],
  ['nas.example', '/srv/100%25 (old)', '/srv/100%25 (old)'],
])('takes apart and decodes %s %s', (server, path, expected) => {
  const read = NfsSourceInput.parse({ type: 'nfs', server, path })
  expect([read.server.toLowerCase(), read.path]).toEqual(['nas.example', expected])
})

it('reads a stored directory as it is', () => {
  const stored = { type: 'nfs', server: 'nas', path: '/srv/a\\040b *' }
  expect(NfsSource.parse(stored)).toEqual(stored)
})
