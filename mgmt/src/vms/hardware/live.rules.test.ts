import { expect, test } from 'vitest'
import { testSpec } from '../../testing/domain-spec.ts'
import { hardwareOf } from '../domain-xml/spec.ts'
import { planLive } from './live.rules.ts'

const live = hardwareOf(testSpec({ maxCpus: 4 }))
const [nic] = live.nics
if (nic === undefined) throw new Error('no adapter')

test('settings that match are not changed', () => expect(planLive(live, live)).toEqual([]))

test('an adapter is moved to another VLAN in place, and plugged in again for another switch', () => {
  const plan = (change: object) => planLive(live, { ...live, nics: [{ ...nic, ...change }] }).map(({ kind }) => kind)
  expect(plan({ vlan: 8 })).toEqual(['changeNic'])
  expect(plan({ bridge: 'br-other' })).toEqual(['replugNic'])
  // Another model is another device, which waits for the restart.
  expect(plan({ model: 'e1000e' })).toEqual([])
})

test('adapters of other tools are kept', () => {
  const other = { ...nic, id: 'net7', mac: '52:54:00:00:00:07' }
  expect(planLive({ ...live, nics: [nic, other] }, { ...live, nics: [] })).toEqual([{ kind: 'unplugNic', nic }])
})

test('CPUs beyond the maximum, or of an emulated machine, wait for a restart', () => {
  expect(planLive(live, { ...live, cpus: 4 })).toEqual([{ kind: 'cpus', count: 4 }])
  expect(planLive(live, { ...live, cpus: 5 })).toEqual([])
  expect(planLive({ ...live, hardwareVirtualisation: false }, { ...live, cpus: 4 })).toEqual([])
})
