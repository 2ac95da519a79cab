import { ApiError } from '../../core/api/errors.ts'
import { lastEditOf } from '../cloud-init/adapters.rules.ts'
import { ALL_APPLIED, STILL_BOOTING } from '../cloud-init/edits.rules.ts'
import { scriptForRunningGuest } from '../cloud-init/seed.rules.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import type { Ask } from './agent.ts'
import { setClock } from './guest.clock.ts'
import { GUEST_LIMITS } from './guest.rules.ts'
import { runInGuest } from './guest.run.ts'
import type { GuestReports } from './reports.ts'

export type UpkeepContext = Pick<VmContext, 'core' | 'driver' | 'observer' | 'own' | 'follow' | 'edits'>

/** An agent that has not responded is asked again after this time. */
const RETRY_MS = 30_000

/** Has guest agents set the clock of a guest that was stopped for a while, and apply edits of cloud-init. */
export function startGuestUpkeep(context: UpkeepContext, agentOf: (vmId: string) => Ask, reports: GuestReports): void {
  const { core, driver, observer, edits } = context
  const runs = new Map<string, string>()
  /** VMs that have started, resumed or arrived since their agent last responded. */
  const resumed = new Set<string>()
  /** The edit that each guest has been offered in this run. */
  const offered = new Map<string, number>()
  const silentUntil = new Map<string, number>()
  const hasNewEdit = (vm: StoredVm) => edits.isPending(vm) && offered.get(vm.id) !== lastEditOf(vm.config)

  const catchUp = async ({ id, config }: StoredVm) => {
    if (!(await reports.ask(id))) return false
    // Never backwards, which confuses databases and logs.
    if (config.syncClock === false || (reports.of(id)?.health.clockOffsetSeconds ?? 0) >= 0) return true
    await setClock(agentOf(id))
    return await reports.ask(id)
  }
  const applyEdit = async (vm: StoredVm) => {
    const input = scriptForRunningGuest(vm.id, vm.config)
    if (input === undefined) return true
    const command = { command: ['/bin/sh'], input, timeoutSeconds: GUEST_LIMITS.seconds }
    const { stdout, stderr, exitCode } = await runInGuest(agentOf(vm.id), command)
    if (stdout.trim().endsWith(ALL_APPLIED)) edits.noteApplied(vm)
    else core.log.info({ vm: vm.name, stderr: stderr.slice(-1_000) }, 'an edit waits for a restart')
    await reports.ask(vm.id)
    return exitCode !== STILL_BOOTING
  }
  /** A guest may forbid a command, and is then not asked for it again. */
  const orGiveUp = (vmId: string) => async (error: unknown) => {
    if (!(error instanceof ApiError)) throw error
    return await reports.ask(vmId)
  }

  const worker = core.workers.addKeyed('guest-upkeep', {
    title: 'Setting clocks and applying edits in guests',
    mayHang: true,
    async run(id) {
      const vm = context.own(id)
      if (vm === undefined || observer.get(id)?.power !== 'running') return
      if (resumed.delete(id) && !(await catchUp(vm).catch(orGiveUp(id)))) resumed.add(id)
      if (!resumed.has(id) && hasNewEdit(vm) && (await applyEdit(vm).catch(orGiveUp(id))))
        offered.set(id, lastEditOf(vm.config))
      if (resumed.has(id) || hasNewEdit(vm)) silentUntil.set(id, performance.now() + RETRY_MS)
    },
  })

  const finder = core.workers.add('guest-upkeep-due', {
    title: 'Finding guests whose clock or settings are behind',
    on: ['vms'],
    everyMs: RETRY_MS,
    pauseMs: 500,
    when: () => runs.size > 0,
    async run() {
      const isDue = (id: string) => {
        const vm = context.own(id)
        return vm && (resumed.has(id) || hasNewEdit(vm)) && (silentUntil.get(id) ?? 0) < performance.now()
      }
      const due = new Set(runs.keys().filter(isDue))
      if (due.size > 0) for (const id of await driver.connectedAgents()) if (due.has(id)) worker.wake(id)
    },
  })

  let isFollowing = false
  context.follow(id => {
    const { power, startedAt, live } = observer.get(id) ?? {}
    const run = `${power} ${startedAt}`
    if (run === runs.get(id)) return
    for (const all of [runs, resumed, offered, silentUntil]) all.delete(id)
    if (!live) return edits.forget(id)
    runs.set(id, run)
    // A restart of the service has stopped no guest.
    if (isFollowing) resumed.add(id)
    finder.wake()
  })
  isFollowing = true
}
