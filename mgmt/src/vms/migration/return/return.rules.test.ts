import { expect, test } from 'vitest'
import type { Rule } from '../../../cluster/affinity/affinity.rules.ts'
import type { VmMoveOptions } from '../migration.schema.ts'
import { planReturn, whyNotReturn } from './return.rules.ts'

const vm = (name: string, hostId: string) => ({ id: name, name, hostId, tags: [] })
const together = (...vmIds: string[]): Rule => ({
  id: vmIds.join(),
  name: vmIds.join(' and '),
  config: { type: 'together', strength: 'should', enabled: true, vmIds, tags: [], hostIds: [] },
})

test('a VM stays after a failover, and with the VMs that it belongs to', () => {
  const vms = [vm('failed', 'charlie'), ...['web', 'app', 'resident', 'one', 'two'].map(name => vm(name, 'bravo'))]
  const origins = ['failed', 'web', 'app', 'one', 'two'].map(vmId => ({ vmId, hostIds: ['bravo'] }))
  const rules = [together('web', 'app'), together('app', 'resident'), together('one', 'two')]
  expect(Object.fromEntries(whyNotReturn('alpha', origins, vms, rules))).toEqual({
    failed: 'It has been migrated since.',
    app: 'The rule "app and resident" keeps it with "resident".',
    web: 'The rule "web and app" keeps it with "app".',
  })
})

test('of VMs that a hard rule keeps apart, only the first returns', () => {
  const vms = [vm('web1', 'bravo'), vm('web2', 'charlie')]
  const origins = vms.map(({ id, hostId }) => ({ vmId: id, hostIds: [hostId] }))
  const { config, ...rule } = together('web1', 'web2')
  const reasons = (strength: 'must' | 'should') =>
    Object.fromEntries(
      whyNotReturn('alpha', origins, vms, [{ ...rule, config: { ...config, type: 'apart', strength } }]),
    )
  expect(reasons('must')).toEqual({ web2: 'The rule "web1 and web2" keeps it apart from "web1".' })
  expect(reasons('should')).toEqual({})
})

test('local disks return only to their former pool', () => {
  const options: VmMoveOptions = {
    problem: null,
    liveProblem: null,
    bestHostId: 'alpha',
    hosts: [{ id: 'alpha', name: 'alpha', problem: null, liveProblem: null, poolIds: ['ssd', 'large', 'full'] }],
    copies: [{ volumeId: 'root', name: 'root', sizeBytes: 5, usedBytes: 5 }],
    pools: Object.entries({ ssd: 10, large: 100, full: 1 }).map(([id, availableBytes]) => ({
      id,
      name: id,
      shared: false,
      availableBytes,
    })),
  }
  const plan = (...poolIds: string[]) => planReturn({ homeId: 'alpha', poolIds }, options)
  expect(plan('ssd')).toEqual({ poolId: 'ssd' })
  expect(plan('full')).toEqual({ problem: expect.stringContaining('lacks free space') })
  expect(plan()).toEqual({ stays: 'Its disks have been moved to local storage since.' })
})
