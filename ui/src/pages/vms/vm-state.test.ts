import { expect, it } from 'vitest'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { clipboardOf, stateView, uptimeSeconds } from './vm-state.ts'

const vm = (state: Partial<Vm['state']>): Pick<Vm, 'state'> => ({
  state: {
    power: 'off',
    phase: 'ready',
    hostId: 'h',
    hostName: 'h',
    startedAt: null,
    cpuPercent: null,
    memoryUsedMiB: null,
    addresses: [],
    taskId: null,
    problem: null,
    restartRequired: false,
    pending: [],
    ...state,
  },
})

it.each<[Partial<Vm['state']>, string, boolean]>([
  [{ phase: 'creating' }, 'Creating', true],
  [{ phase: 'deleting', power: 'running' }, 'Deleting', true],
  [{ power: 'running' }, 'Running', false],
  [{ power: 'off', taskId: 't' }, 'Off', true],
  [{ power: 'shutting-down' }, 'Shutting down', true],
])('shows %j as %s', (state, label, busy) => expect(stateView(vm(state))).toMatchObject({ label, busy }))

it('shows a template as one, which the list can be searched for', () => {
  const config = { template: true }
  expect(stateView({ config, ...vm({ power: 'off' }) })).toMatchObject({ label: 'Template', busy: false })
  expect(stateView({ config, ...vm({ phase: 'deleting' }) })).toMatchObject({ label: 'Deleting' })
})

it('counts uptime only while the VM is on', () => {
  const startedAt = '2026-01-01T00:00:00Z'
  const now = Date.parse('2026-01-01T00:01:30Z')
  expect(uptimeSeconds(vm({ power: 'running', startedAt }), now)).toBe(90)
  expect(uptimeSeconds(vm({ power: 'off', startedAt }), now)).toBeNull()
  expect(uptimeSeconds(vm({ power: 'running', startedAt: '2026-01-01T00:02:00Z' }), now)).toBe(0)
})

it.each([
  [undefined, [], 'off'],
  [true, [], 'shared'],
  [true, [{ name: 'shared clipboard', now: 'off', next: 'on' }], 'after-restart'],
  // Disabling it takes effect at once.
  [false, [{ name: 'shared clipboard', now: 'on', next: 'off' }], 'off'],
] as const)('with the setting %s and %j pending, the clipboard is %s', (clipboard, pending, expected) => {
  const config = { clipboard } as Vm['config']
  expect(clipboardOf({ config, ...vm({ power: 'running', pending: [...pending] }) })).toBe(expected)
})
