import { expect, test } from 'vitest'
import type { HostMaintenancePreview } from '../../api/types.ts'
import { enterLabel, planOf } from './maintenance-plan.ts'

const vm = (
  name: string,
  more: Partial<HostMaintenancePreview['vms'][number]>,
): HostMaintenancePreview['vms'][number] => ({
  id: name,
  name,
  outcome: 'stays',
  hostName: null,
  poolName: null,
  reason: null,
  localDiskBytes: null,
  ...more,
})

test('VMs that are shut down are counted, also when they restart elsewhere, and grouped by reason', () => {
  const local = { reason: 'Local.', localDiskBytes: 5 }
  const plan = planOf([
    vm('web', { outcome: 'moves', hostName: 'bravo', poolName: 'fast', localDiskBytes: 1 }),
    vm('desk', { outcome: 'restarts', hostName: 'bravo', reason: 'Paused.' }),
    vm('db-10', local),
    vm('db-2', local),
  ])
  expect(plan).toEqual({
    migrated: 1,
    shutDown: 3,
    groups: [
      { restarts: false, reason: 'Local.', names: ['db-2', 'db-10'] },
      { restarts: true, reason: 'Paused.', names: ['desk'] },
    ],
    local: { vms: 3, bytes: 11 },
    targets: ['fast on bravo'],
  })
  expect(enterLabel(plan.shutDown)).toBe('Shut down 3 VMs and enter maintenance mode')
})
