import { expect, it } from 'vitest'
import { ExecError } from '../../../system/exec.ts'
import { explainAccess } from './ceph.images.ts'
import { CephSource, CephSourceInput } from './source.schema.ts'

const source = { type: 'ceph', monitors: ['192.0.2.5'], user: 'vms', pool: 'vms' }
const BOTH = ['192.0.2.5', '192.0.2.6']
const VECTOR = '[v2:192.0.2.5:3300,v1:192.0.2.5:6789]'

it.each([
  [['mon_host = 192.0.2.5 192.0.2.6'], BOTH],
  [['\tmon host=192.0.2.5, 192.0.2.6 # rack 1'], BOTH],
  [['mon_host', '=', '192.0.2.5;192.0.2.6'], BOTH],
  [['["192.0.2.5", "192.0.2.6"]'], BOTH],
  [['192.0.2.5\r\n192.0.2.6', '192.0.2.5'], BOTH],
  [['mon_host = [v2:192.0.2.5:3300/0,v1:192.0.2.5:6789/0] mon2.example.'], [VECTOR, 'mon2.example']],
  [['[v2:192.0.2.5:3300/0', 'v1:192.0.2.5:6789/0]'], [VECTOR]],
  [['0: [v2:192.0.2.5:3300/0,v1:192.0.2.5:6789/0] mon.a 1: 192.0.2.6:6789/0 mon.b'], [VECTOR, '192.0.2.6:6789']],
  [['[v2:[2001:db8::5]:3300/0,v1:[2001:db8::5]:6789/0]'], ['[v2:[2001:db8::5]:3300,v1:[2001:db8::5]:6789]']],
  [['2001:db8::5, [2001:db8::6]:3300'], ['[2001:db8::5]', '[2001:db8::6]:3300']],
  [['a=192.0.2.5:6789,b=192.0.2.6:6789'], ['192.0.2.5:6789', '192.0.2.6:6789']],
])('reads the monitors %j', (monitors, expected) => {
  const read = CephSourceInput.parse({ ...source, monitors })
  expect(read.monitors).toEqual(expected)
  // A request may be passed on to another host.
  expect(CephSourceInput.parse(read)).toEqual(read)
})

it.each(['client.vms', ' vms ', '[client.vms]'])('reads the user %j', user => {
  expect(CephSourceInput.parse({ ...source, user }).user).toBe('vms')
})

it.each([
  [{ monitors: ['192.0.2.500'] }, '"192.0.2.500" is not a monitor address'],
  [{ monitors: ['https://ceph.example:8443/'] }, 'is not a monitor address'],
  [{ monitors: ['192.0.2.5\nfsid = x'] }, 'is not a monitor address'],
  [{ monitors: ['192.0.2.5\nfsid=x'] }, 'is not a monitor address'],
  [{ monitors: ['192.0.2.0/24'] }, 'is not a monitor address'],
  [{ monitors: ['192.0.2.5:99999'] }, 'is not a monitor address'],
  [{ monitors: ['mon_host ='] }, 'enter the address of a monitor'],
  [{ monitors: [] }, 'enter the address of a monitor'],
  [{ user: 'a b' }, 'enter the name of the user'],
  [{ pool: 'vms/tenant1' }, 'namespaces are not supported'],
  [{ pool: 'vms@snap' }, 'enter the name of the pool'],
  [{ radosNamespace: 'tenant1' }, 'namespaces are not supported'],
  [{ dataPool: 'ec' }, 'erasure coding are not supported'],
])('refuses %j', (change, problem) => {
  expect(CephSourceInput.safeParse({ ...source, ...change }).error?.issues[0]?.message).toContain(problem)
})

it('reads stored monitors as they are', () => {
  const stored = { ...source, monitors: ['[v2:192.0.2.5:3300/0', 'v1:192.0.2.5:6789/0]', '192.0.2.500'] }
  expect(CephSource.parse(stored)).toEqual(stored)
})

it.each([
  [22, 'server name not found: nas (Name or service not known)', 'Ceph reports "server name not found'],
  [122, 'rbd: create error: (122) Disk quota exceeded', 'raise its quota'],
  [1, '[errno 1] RADOS permission error (error connecting to the cluster)', 'Ceph denied access'],
])('explains error %d of the first check', (exitCode, stderr, said) => {
  const error = explainAccess(new ExecError({ command: 'rbd', reason: 'failed', exitCode, stderr }))
  expect(error).toMatchObject({ code: 'unavailable', message: expect.stringContaining(said) })
})
