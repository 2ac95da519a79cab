import { expect, it } from 'vitest'
import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import { newId } from '../../core/lib/id.ts'
import { emptyWorld, type World } from '../world.rules.ts'
import { type Estate, unsafeDefaultsOf } from './defaults.rules.ts'

const [BEFORE, UNTIL, AFTER] = ['2027-01-01', '2027-02-01', '2027-03-01']

function estateAt(createdAt: string, changes: Partial<Estate> = {}): Estate {
  const world = emptyWorld()
  const add = (part: Exclude<keyof World, 'hasFailover'>, id: string, config: object, more: object = {}) =>
    (world[part] as Map<string, object>).set(id, { id, name: id, phase: 'ready', createdAt, config, ...more })
  add('pools', 'safe', { source: { encrypted: true } })
  add('pools', 'plain', {})
  add('volumes', 'secret', { poolId: 'safe' })
  add('volumes', 'open', { poolId: 'plain' })
  const vm = { nics: [], disks: [{ volumeId: 'secret' }] }
  add('vms', 'db', vm, { createdAt: BEFORE })
  add('vms', 'half', { ...vm, disks: [{ volumeId: 'secret' }, { volumeId: 'open' }] })
  add('snapshots', 'with-memory', { vmId: 'db', memory: true, disks: vm.disks })
  add('snapshots', 'without', { vmId: 'half', memory: false, disks: vm.disks })
  const grant = (config: object) => ({ createdAt, config: { roleId: 'viewer', ...config } })
  const grants = [
    grant({ user: 'ada', vmId: 'db' }),
    grant({ user: 'bob', vmId: 'half' }),
    grant({ user: 'bob', projectId: DEFAULT_PROJECT_ID }),
  ] as Estate['grants']
  const unchanged = { projects: [], selections: [], newestEarlierId: newId(), memoryLimitPercent: 100 }
  return { world, until: UNTIL, grants, ...unchanged, ...changes }
}

const listed = (estate: Estate) =>
  unsafeDefaultsOf(estate).map(({ id, resources }) => `${id}: ${resources.map(({ name }) => name)}`)

it('lists mixed disks, memory in plain text and the grants of outsiders, but not those made after the update', () => {
  expect(listed(estateAt(BEFORE))).toEqual(['mixed-disks: half', 'plain-memory: db', 'outsider-grants: db'])
  expect(listed(estateAt(AFTER))).toEqual([])
})

it('lists tags only where another project could have them, and a memory limit only above 100 %', () => {
  const selections = [{ kind: 'schedules', id: 'night', name: 'night', config: { tags: ['lab'] } }]
  const projects = [{ id: 'acme', name: 'acme', reachableSubnets: [] }]
  expect(listed(estateAt(AFTER, { selections }))).toEqual([])
  expect(listed(estateAt(AFTER, { selections, projects }))).toEqual(['tags: night'])
  for (const memoryLimitPercent of [110, null])
    expect(listed(estateAt(AFTER, { memoryLimitPercent }))).toEqual(['memory-limit: Memory settings'])
})
