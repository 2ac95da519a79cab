import { describe, expect, test } from 'vitest'
import { PowerState, type VmState } from '../model/vms/vm.schema.ts'
import { VM_RULES, type VmVerb, whyNot } from './vm.rules.ts'

const state = (change: Partial<VmState>): { state: VmState } => ({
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
    ...change,
  },
})
const verbs = Object.keys(VM_RULES) as VmVerb[]
const allowed = (change: Partial<VmState>) => verbs.filter(verb => whyNot(verb, state(change)) === undefined)

describe('actions that are possible for a VM', () => {
  test.each<[VmState['power'], VmVerb[]]>([
    [
      'off',
      [
        'start',
        'delete',
        'rename',
        'export',
        'migrate',
        'editHardware',
        'convert',
        'attachDisk',
        'detachDisk',
        'changeBus',
        'removeCloudInit',
        'updateCertificates',
        'growDisk',
        'moveDisk',
        'snapshot',
        'revert',
        'restore',
        'changeMedia',
      ],
    ],
    [
      'crashed',
      [
        'start',
        'delete',
        'rename',
        'export',
        'migrate',
        'editHardware',
        'convert',
        'attachDisk',
        'detachDisk',
        'changeBus',
        'removeCloudInit',
        'updateCertificates',
        'growDisk',
        'moveDisk',
        'snapshot',
        'revert',
        'restore',
        'changeMedia',
      ],
    ],
    [
      'running',
      [
        'shutdown',
        'stop',
        'reboot',
        'reset',
        'pause',
        'console',
        'rename',
        'migrateRunning',
        'editHardware',
        'attachDisk',
        'detachDisk',
        'growDisk',
        'moveDisk',
        'snapshot',
        'revert',
        'changeMedia',
      ],
    ],
    [
      'paused',
      [
        'stop',
        'reset',
        'resume',
        'console',
        'rename',
        'editHardware',
        'attachDisk',
        'growDisk',
        'moveDisk',
        'snapshot',
        'revert',
        'changeMedia',
      ],
    ],
    ['shutting-down', ['stop', 'console']],
    ['unknown', ['stop']],
  ])('%s', (power, expected) => {
    expect(allowed({ power })).toEqual(expected)
  })

  test('every power state is covered', () => {
    for (const power of PowerState.options) expect(allowed({ power }).length).toBeGreaterThan(0)
  })

  test('a task blocks everything except the console', () => {
    expect(allowed({ power: 'running', taskId: 't' })).toEqual(['console'])
    expect(allowed({ phase: 'creating', taskId: 't' })).toEqual([])
  })

  test('the rest of a failed creation or deletion can be deleted, and nothing else', () => {
    expect(allowed({ phase: 'creating' })).toEqual(['delete'])
    expect(allowed({ phase: 'deleting' })).toEqual(['delete'])
    expect(allowed({ phase: 'deleting', taskId: 't' })).toEqual([])
  })

  test('a refusal is a sentence', () => {
    expect(whyNot('start', state({ power: 'running' }))).toBe('Not possible: it is already running')
  })
})
