import { expect, it } from 'vitest'
import { type HostEntry, managementSummaryOf } from './host-network-view.ts'

it.each([
  ['has its link', true, null, 'Active'],
  ['reports a problem', true, 'The switch does not respond to LACP on eno1.', 'Degraded'],
  ['runs an earlier version and has its link', true, undefined, 'Active'],
  ['runs an earlier version and has no link', false, undefined, 'Degraded'],
])('the management uplink of a host that %s', (_, up, problem, label) => {
  const state = { interfaces: [{ name: 'eno1', up }], management: { interfaces: ['eno1'], problem } }
  expect(managementSummaryOf([{ state } as HostEntry]).label).toBe(label)
})
