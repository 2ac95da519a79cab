import type { Problem } from '../../monitoring/alerts/problems.rules.ts'
import type { SourceStatus } from '../sources/source.driver.ts'
import { SourceError } from '../sources/source.errors.ts'
import { type Observed, observe, openSubject, statusOfSource, vmHere, type WaveContext } from './job.ts'
import type { Scheduler } from './scheduler.ts'
import { hasSnapshots } from './source.rules.ts'
import { LOCKOUT_MS, outdateCopy } from './source.ts'
import { statusOf } from './wave.rules.ts'
import { waveProblems } from './wave-problems.rules.ts'

const EVERY_MS = 30_000

export type SourceWatch = ReturnType<typeof createSourceWatch>

/** Keeps looking at the sources of this host's waves: one that runs outdates its copy, or runs beside its successor. */
export function createSourceWatch(context: WaveContext, { waves, runner, inTurn }: Scheduler) {
  /** By the id of the member. What was seen before a cutover says nothing about the time after it. */
  let seen = new Map<string, { status?: SourceStatus; failure?: string; vmId: string | undefined }>()
  /** Connections whose password was rejected are left alone for a while, so that the account is not locked. */
  const rejected = new WeakMap<object, { failure: string; until: number }>()

  const look = async (subject: Observed) => {
    const { wave, member, source, signal } = subject
    const { failure = '', until = 0 } = rejected.get(source) ?? {}
    if (performance.now() < until) return { failure }
    try {
      const status = await statusOfSource(subject)
      const { copy, request } = subject.state()
      if (status.power !== 'off' && copy?.stamp && request === null) {
        await inTurn(wave.id, async () => {
          const now = await context.states.get(wave, member)
          if (now.request === null && now.copy?.stamp)
            await outdateCopy(await openSubject(context, wave, member, signal))
        })
      }
      return { status }
    } catch (error) {
      if (!(error instanceof SourceError)) throw error
      if (error.reason === 'login')
        rejected.set(source, { failure: error.message, until: performance.now() + LOCKOUT_MS })
      // A source that has been deleted cannot run.
      return error.reason === 'missing' ? {} : { failure: error.message }
    }
  }

  const worker = context.core.workers.add('import-wave-sources', {
    title: 'Watching VMs in VMware',
    everyMs: EVERY_MS,
    when: () => waves.size > 0,
    async run({ signal }) {
      const all = [...waves.values()].flatMap(wave => wave.config.vms.map(member => ({ wave, member })))
      seen = new Map(seen.entries().filter(([id]) => all.some(({ member }) => member.id === id)))
      for (const { wave, member } of all) {
        if (!waves.has(wave.id)) continue
        const subject = await observe(context, wave, member, signal)
        const state = subject.state()
        if (
          runner.activities.get(member.id)?.lane ||
          !(state.copy || state.cutover || wave.config.method === 'instant')
        )
          seen.delete(member.id)
        else seen.set(member.id, { vmId: vmHere(context, state), ...(await look(subject)) })
      }
    },
  })

  return {
    lookNow: worker.run,
    hasSnapshots(memberId: string): boolean {
      const status = seen.get(memberId)?.status
      return status !== undefined && hasSnapshots(status)
    },
    async problems(): Promise<Problem[]> {
      const found: Problem[] = []
      for (const wave of waves.values()) {
        const vms = wave.config.vms.map(async member => {
          const [state, last] = [await context.states.get(wave, member), seen.get(member.id)]
          const isWatched = state.request === null && last?.vmId !== undefined && last.vmId === vmHere(context, state)
          return {
            ...member,
            status: statusOf(state),
            action: state.request?.action ?? null,
            retrying: runner.activities.get(member.id)?.retrying?.message,
            isSourceOn: isWatched && last.status?.power === 'on',
            whyUnwatched: isWatched ? last.failure : undefined,
          }
        })
        found.push(...waveProblems(wave, await Promise.all(vms)))
      }
      return found
    },
  }
}
