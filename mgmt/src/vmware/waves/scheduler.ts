import { followKind } from '../../core/kinds/kind-reader.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import type { WaveContext } from './job.ts'
import { isUndoing } from './request.rules.ts'
import { createRunner } from './runner.ts'
import { type Wave, waveKind } from './wave.kind.ts'
import { hasFreeLane, statusOf, windowAt } from './wave.rules.ts'

/** The clock may be set while a copy waits for its window. */
const MAX_WAIT_MS = 60_000
const PAUSE_MS = 100
const CLEAN_UP_RETRY_MS = 300_000

export type Scheduler = ReturnType<typeof createScheduler>

/** Starts the stored requests of this host's waves: in order, in their windows, and again after a restart. */
export function createScheduler(context: WaveContext) {
  const { core, states, vms } = context
  const { workers } = core
  const waves = new Map<string, Wave>()
  const runner = createRunner(context, waves)
  const { activities } = runner
  /** Activities begin, and requests are stored, only in the turn of their wave. */
  const inTurn = inTurnsByKey()
  /** The members whose clean-up the worker is retrying. */
  const uncleaned = new Set<string>()

  const cleanUps = workers.addKeyed('import-wave-clean-up', {
    title: 'Removing snapshots and exports in VMware',
    maxRetryMs: CLEAN_UP_RETRY_MS,
    async run(id) {
      for (const wave of waves.values()) {
        const member = wave.config.vms.find(each => each.id === id)
        if (member === undefined) continue
        const { ended } = await inTurn(wave.id, async () => {
          const isDue = !activities.has(id) && (await states.get(wave, member)).needsCleanUp
          return { ended: isDue ? runner.cleanUp(wave, member) : undefined }
        })
        await ended
      }
      uncleaned.delete(id)
    },
  })

  /** Returns when its window opens, if a copy waits for that. */
  const startDue = async (wave: Wave): Promise<number | undefined> => {
    const { vms: members, vmwareSourceId, concurrency } = wave.config
    const window = windowAt(wave.config.window, Date.now())
    let opensAt: number | undefined
    /** A later cutover could otherwise start its guest before an earlier one has begun. */
    let isCutoverWaiting = false
    for (const member of members) {
      if (activities.has(member.id)) continue
      const state = await states.get(wave, member)
      const { request } = state
      if (request?.action === 'copy' && !window.isOpen) opensAt = window.until
      else if (request !== null) {
        const lane = { waveId: wave.id, esxiHost: `${vmwareSourceId} ${member.hostRef}`, action: request.action }
        const taken = [...activities.values()].flatMap(activity => activity.lane ?? [])
        const isCutover = request.action === 'cut-over'
        const isNext = hasFreeLane(lane, taken, concurrency) && !(isCutover && isCutoverWaiting)
        if (isNext || statusOf(state) === 'streaming' || isUndoing(state)) runner.run(wave, member, request, lane)
        else isCutoverWaiting ||= isCutover
      }
      if (!state.needsCleanUp || activities.has(member.id) || uncleaned.has(member.id)) continue
      uncleaned.add(member.id)
      cleanUps.wake(member.id)
    }
    return opensAt
  }

  const worker = workers.add('import-waves', {
    title: 'Running import waves',
    pauseMs: PAUSE_MS,
    when: () => waves.size > 0,
    async run({ again }) {
      const openings = await Promise.all(waves.values().map(wave => inTurn(wave.id, () => startDue(wave))))
      const next = Math.min(...openings.map(at => at ?? Number.POSITIVE_INFINITY))
      if (Number.isFinite(next)) again(Math.min(MAX_WAIT_MS, Math.max(0, next - Date.now())))
    },
  })
  runner.changes.on('change', () => worker.wake())

  const follow = (id: string, wave: Wave | undefined) => {
    if (wave !== undefined && core.owns(wave)) waves.set(id, wave)
    else waves.delete(id)
    worker.wake()
  }

  return {
    waves: waves as ReadonlyMap<string, Wave>,
    runner,
    inTurn,
    async start(): Promise<void> {
      await states.load(workers.signal)
      await followKind(core.store, waveKind, follow, { signal: workers.signal, log: core.log })
      if (waves.size === 0) return
      workers.recover('import-test-networks', {
        title: 'Removing the networks of interrupted tests',
        mayHang: true,
        run: () => vms.whenRecovered().then(vms.testNetworks.removeUnused),
      })
    },
    close: workers.close,
  }
}
