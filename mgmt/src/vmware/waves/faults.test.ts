import { hash } from 'node:crypto'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { newId } from '../../core/lib/id.ts'
import { fixedLevel } from '../../testing/level.ts'
import { guestWrites, type WaveSite, waveSite } from '../../testing/waves.ts'
import type { SimSourceVm } from '../sources/source.driver.sim.ts'
import { SourceError } from '../sources/source.errors.ts'
import { carryOut } from './attempts.ts'
import { type JobControl, vmHere, type WaveContext } from './job.ts'
import { memberStates } from './member.store.ts'
import { type Request, waveKind } from './wave.kind.ts'

/** Fails each step of a request in turn. `SEED` decides how long a fault lasts, what VMware reveals, and the feature level. */

// Hundreds of VMs start and stop, so the simulated hypervisor has no delays.
vi.mock(import('../../vms/sim/vm.driver.sim.ts'), async original => {
  const { createSimVmDriver, ...rest } = await original()
  return { ...rest, createSimVmDriver: (options = {}) => createSimVmDriver({ ...options, delayMs: 0 }) }
})

const SEED = Number(process.env.SEED ?? 1)
/** The short variant tries every fifth step, from one that the seed decides. */
const STRIDE = process.env.FULL === '1' ? 1 : 5
const FAULTS = ['refusal', 'silent server', 'killed service', 'powered-on source'] as const
const READS = /^(status|vm|access|snapshots|changeIds|changedAreas|open.*Disk|read|whyNotStart)$/
const nothing = async () => {}
let t: WaveSite

interface Trial {
  method: string
  action: Request['action']
  fault: (typeof FAULTS)[number]
  step: number
}

const chosen = (trial: Trial, what: string, count: number) =>
  hash('sha256', JSON.stringify([SEED, trial, what]), 'buffer').readUInt32BE() % count

/** Each call has a step before it, and one that changes something has another after it has taken effect. */
function injector(trial: Trial, source: SimSourceVm) {
  const state = {
    steps: 0,
    readsInRow: 0,
    isArmed: false,
    hit: '',
    failing: 0,
    life: 0,
    died: Promise.withResolvers<void>(),
  }
  const applies = (side: string, name: string, isAfter: boolean) =>
    ({
      refusal: !isAfter && side !== 'store',
      'silent server': side === 'VMware',
      'killed service': !READS.test(name),
      // VMware refuses that during an export.
      'powered-on source': side === 'VMware' && !isAfter && source.facts.power === 'off' && source.leases.size === 0,
    })[trial.fault]

  async function step(side: string, name: string, isAfter: boolean, life = state.life): Promise<void> {
    if (life !== state.life) await new Promise(() => {})
    if (source.facts.power === 'on' && !READS.test(name)) guestWrites(source)
    // The many reads of samples are all alike.
    state.readsInRow = name === 'read' ? state.readsInRow + 1 : 0
    if (state.readsInRow > 2) return
    if (!state.isArmed || !applies(side, name, isAfter)) return
    if (++state.steps === trial.step) {
      state.hit = name
      if (trial.fault === 'killed service') {
        state.life += 1
        state.died.resolve()
        await new Promise(() => {})
      }
      if (trial.fault === 'powered-on source') {
        source.facts.power = 'on'
        source.starts += 1
        return guestWrites(source)
      }
      state.failing = [1, 3, 25][chosen(trial, 'duration', 3)] ?? 1
    }
    if (state.failing === 0 || (trial.fault === 'refusal' && name !== state.hit)) return
    state.failing -= 1
    if (side !== 'VMware') throw new ApiError('illegal_state', 'The host refuses.')
    throw new SourceError(trial.fault === 'refusal' ? 'refused' : 'unavailable', 'VMware has failed.')
  }

  function wrap<T extends object>(side: string, target: T, names: RegExp): T {
    const { life } = state
    const wrapped = Object.entries(target)
      .filter(([name]) => names.test(name))
      .map(([name, call]) => [
        name,
        async (...parameters: unknown[]) => {
          await step(side, name, false, life)
          const result: unknown = await call(...parameters)
          if (!READS.test(name)) await step(side, name, true, life)
          return result
        },
      ])
    return { ...target, ...Object.fromEntries(wrapped) }
  }
  t.estate.before = call => call === 'read' && step('VMware', call, false)
  return { state, wrap }
}

const controlOf = ({ taskId }: Pick<Request, 'taskId'>): JobControl => ({
  task: { taskId, signal: AbortSignal.any([]), log: nothing, progress: nothing, unlock: nothing },
  step: nothing,
  retrying: nothing,
  received: nothing,
  pace: nothing,
  requireWindow: nothing,
  awaitTurn: nothing,
  otherDemands: () => [],
  announce: nothing,
  leaveLane: nothing,
})

/** Returns false if the request ends before the step. No scheduler knows of its wave. */
async function run(trial: Trial): Promise<boolean> {
  const source = t.renew()
  source.hidesChanges = chosen(trial, 'content IDs', 2) === 0
  t.estate.before = undefined
  const real = t.waves().context
  const { id, path } = await t.createWave([source], { method: trial.method })
  const wave = (await readKind(real.core.store, waveKind).get(id)) ?? expect.fail('there is no wave')
  const [member = expect.fail('it is empty')] = wave.config.vms
  await t.send('DELETE', path)

  const { state: fault, wrap } = injector(trial, source)
  const core = { ...real.core, level: fixedLevel(chosen(trial, 'level', 3) === 0 ? 4 : 5) }
  const startService = (): WaveContext => {
    const connection = wrap('VMware', t.vmware, /./)
    return {
      ...real,
      retries: { everyMs: 0 },
      sources: { ...real.sources, connection: async () => connection },
      states: wrap('store', memberStates(core, real.vms), /^change$/),
      storage: {
        ...wrap('host', real.storage, /^(create|delete)Volume$/),
        layers: wrap('host', real.storage.layers, /^write$/),
      },
      vms: wrap('host', real.vms, /^(whyNotStart|create|start|stream|stop|disconnect|discard)$/),
    }
  }
  let service = startService()
  const stored = () => service.states.get(wave, member)
  const ask = async (action: Request['action'], isArmed = false) => {
    const options = { start: true, force: true, shutdownSeconds: 0, mayShutDown: true }
    let request: Request | null = {
      ...options,
      action,
      requestor: 'test',
      at: new Date().toISOString(),
      taskId: newId(),
    }
    await service.states.change(wave, member, { request, error: null })
    for (fault.isArmed = isArmed; request !== null; request = (await stored()).request) {
      fault.died = Promise.withResolvers()
      const work = carryOut(service, () => wave, member, controlOf(request)).catch(error => {
        if (!(error instanceof ApiError)) throw error
      })
      if (await Promise.race([work, fault.died.promise.then(() => true)])) service = startService()
    }
    fault.isArmed = false
  }

  if (trial.method === 'warm' && trial.action !== 'copy') await ask('copy')
  if (trial.action === 'return') await ask('cut-over')
  await ask(trial.action, true)

  const state = await stored()
  const where = `step ${trial.step} (${fault.hit}) with SEED=${SEED}: ${state.error}`
  const vmId = vmHere(real, state)
  const runsHere = (await t.vmOf(source)).state?.power === 'running'
  expect(runsHere, where).toBe(source.facts.power === 'off')
  if (trial.fault === 'powered-on source' && fault.hit) expect(runsHere, where).toBe(false)
  if (!fault.hit) expect([state.error, runsHere], where).toEqual([null, trial.action === 'cut-over'])
  expect(source.facts.nics, where).toMatchObject([{ startsConnected: !runsHere }])
  // What a failure has left of the copy must not spoil the next cutover.
  if (trial.action !== 'return' && (await t.vmOf(source)).id === undefined) {
    await ask('cut-over')
    expect((await stored()).error, where).toBeNull()
    await t.expectCutOver(source)
  } else if (runsHere) await t.expectCutOver(source)
  else if (vmId) await ask('return')

  const left = (await t.vmOf(source)).id
  if (left) await real.vms.discard(left, { keepVolumes: false }, controlOf({ taskId: newId() }).task)
  expect((await t.send('GET', '/volumes')).items, where).toEqual([])
  return fault.hit !== ''
}

const CASES = [
  ...['cold', 'warm', 'instant'].flatMap(method =>
    (['cut-over', 'return'] as const).map(action => ({ method, action })),
  ),
  { method: 'warm', action: 'copy' } as const,
]

beforeEach(async () => {
  t = await waveSite(1)
  return t.close
})

describe.each(CASES)('the $action of a VM with the method $method', ({ method, action }) => {
  it.each(action === 'copy' ? FAULTS.slice(0, 3) : FAULTS)(
    'leaves it running on one side with its newest data, after a %s at any step',
    async fault => {
      let step = 1 + chosen({ method, action, fault, step: 0 }, 'first step', STRIDE)
      while (await run({ method, action, fault, step })) step += STRIDE
      expect(step).toBeGreaterThan(5)
    },
    900_000,
  )
})
