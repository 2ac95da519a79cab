import { expect, it } from 'vitest'
import type { Vm, Volume } from '../../../../mgmt/api-types.ts'
import { whyNotDelete, whyNotGrow, whyTaken } from './volume-rules.ts'

const volume = (state: Partial<Volume['state']> = {}): Pick<Volume, 'state'> => ({
  state: {
    phase: 'ready',
    format: 'qcow2',
    files: [],
    allocatedBytes: 0,
    attachedTo: null,
    taskId: null,
    problem: null,
    ...state,
  },
})
const vm = (power: Vm['state']['power']): Pick<Vm, 'name' | 'state'> => ({
  name: 'web',
  state: {
    power,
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
  },
})

it('deletes a volume only when no VM uses it', () => {
  expect(whyTaken(volume())).toBeNull()
  expect(whyTaken(volume({ attachedTo: { kind: 'vms', id: '1', name: 'web' } }))).toMatch(/attached to web/)
  expect(whyTaken(volume({ phase: 'creating' }))).toMatch(/being created/)
  expect(whyTaken(volume({ taskId: 't' }))).toMatch(/A task/)
})

it('also deletes incomplete ones, unless a task uses them', () => {
  expect(whyNotDelete(volume({ phase: 'creating' }))).toBeNull()
  expect(whyNotDelete(volume({ phase: 'creating', taskId: 't' }))).toMatch(/being created/)
  expect(whyNotDelete(volume({ attachedTo: { kind: 'vms', id: '1', name: 'web' } }))).toMatch(/attached to web/)
})

it('grows a volume only while its VM is off', () => {
  expect(whyNotGrow(volume(), undefined)).toBeNull()
  expect(whyNotGrow(volume(), vm('off'))).toBeNull()
  expect(whyNotGrow(volume(), vm('running'))).toBeNull()
  expect(whyNotGrow(volume(), vm('unknown'))).toMatch(/unknown/)
  expect(whyNotGrow(volume({ phase: 'deleting' }), vm('off'))).toMatch(/being deleted/)
})
