import type { Logger } from 'pino'
import { ApiError } from '../../core/api/errors.ts'
import { afterCleanup, failPlan, finishTurn, goOn, isActive, turnOf } from './rolling.rules.ts'
import type { Plan, Turn } from './rolling.schema.ts'
import type { PlanStore, StoredPlan } from './rolling.store.ts'

/** The state of this host. */
export interface HostNow {
  bootId: string
  version: string
  /** The version of the next boot. */
  nextVersion: string
  /** The version that the host has rolled back, with the reason. */
  rolledBack: { version: string; reason: string } | undefined
  maintenance: 'off' | 'entering' | 'on'
}

/** What a host does with itself when it is its turn. Each of these can be repeated after a crash. */
export interface OwnHost {
  readonly id: string
  now(): Promise<HostNow>
  /** Why it must not go down, or is not ready after its restart, as a sentence. `isSlow`: that may take hours. */
  problem(): Promise<{ text: string; isSlow: boolean } | undefined>
  /** Whether all of its services have started. */
  hasStarted(): Promise<boolean>
  /** Copies the update from another host, and installs it. */
  install(version: string, sourceId: string, requestor: string): Promise<void>
  enterMaintenance(plan: Pick<Plan, 'moveVms' | 'shutdownVmIds' | 'force' | 'requestor'>): Promise<void>
  exitMaintenance(requestor: string): Promise<void>
  /** Whether others keep the copies that are on its disks. */
  setPlannedDowntime(isAbsent: boolean): Promise<void>
  reboot(requestor: string): Promise<void>
}

/** The service is stopping, and the next one continues. */
export class InterruptedError extends Error {}

export interface TurnLimits {
  /** Until a host that is not ready ends the restart of all: three boot attempts of an update take up to half an hour. */
  waitMs: number
  /** The same while data is copied. */
  copyMs: number
  /** How often in succession a restarted host has to be found ready. */
  checks: number
}
export const TURN_LIMITS: TurnLimits = { waitMs: 45 * 60_000, copyMs: 6 * 3_600_000, checks: 3 }

/**
 * The part of one host. Every step is stored before it is carried out, with the revision of the plan that it is based on:
 * so only the host whose turn it is ever enters maintenance or restarts, whoever crashes when.
 */
export function createTurn(
  host: OwnHost,
  plans: PlanStore,
  log: Pick<Logger, 'info' | 'warn'>,
  { waitMs, copyMs, checks }: TurnLimits = TURN_LIMITS,
) {
  /** Since when the next step is blocked. */
  let blockedAt: number | undefined
  /** Since when a step has been tried in vain. */
  let triedAt: number | undefined
  let readyChecks = 0
  /** The boot that this service has ended. */
  let leftBoot: string | undefined
  const stamp = () => new Date().toISOString()

  const fail = async (message: string) => {
    log.warn({ reason: message }, 'the rolling restart has stopped at this host')
    await plans.change(plan => (turnOf(plan)?.id === host.id ? failPlan(plan, host.id, message) : undefined))
  }
  /** Resolves with true while the next step is blocked, and stores the reason. */
  const waits = async (
    { plan, revision }: StoredPlan,
    own: Turn,
    problem: { text: string; isSlow: boolean } | undefined,
  ): Promise<boolean> => {
    if (problem === undefined) {
      blockedAt = undefined
      return false
    }
    readyChecks = 0
    blockedAt ??= performance.now()
    if (performance.now() - blockedAt > (problem.isSlow ? copyMs : waitMs)) await fail(problem.text)
    else if (own.waitsFor !== problem.text)
      await plans.put(goOn(plan, host.id, own.step, own.since ?? stamp(), { waitsFor: problem.text }), revision)
    return true
  }
  /** Resolves with whether it was done. What does not respond may do so later. */
  const attempt = async (work: () => Promise<void>): Promise<boolean> => {
    try {
      await work()
      triedAt = undefined
      return true
    } catch (error) {
      if (error instanceof InterruptedError) return false
      const text = error instanceof Error ? error.message : String(error)
      const mayPass = error instanceof ApiError && error.code === 'unavailable'
      if (mayPass) triedAt ??= performance.now()
      if (mayPass && performance.now() - (triedAt ?? 0) < waitMs) log.warn({ err: error }, 'a step is tried again')
      else await fail(text)
      return false
    }
  }

  /** After a failure its VMs run again. */
  const cleanUp = async ({ plan, revision }: StoredPlan) => {
    const now = await host.now()
    if (now.maintenance === 'entering' || !(await host.hasStarted())) return
    const ignore = (error: unknown) => log.warn({ err: error }, 'the host could not be returned to normal completely')
    await host.setPlannedDowntime(false).catch(ignore)
    const isInMaintenance = plan.hosts.some(({ id, isInMaintenance }) => id === host.id && isInMaintenance)
    if (isInMaintenance && now.maintenance === 'on') await host.exitMaintenance(plan.requestor).catch(ignore)
    await plans.put(afterCleanup(plan, host.id, stamp(), now.bootId), revision)
  }

  const restart = async ({ plan, revision }: StoredPlan, now: HostNow) => {
    const { bootId, nextVersion } = now
    const next = goOn(plan, host.id, 'restarting', stamp(), { bootId, nextVersion })
    await host.setPlannedDowntime(true)
    if (!(await plans.put(next, revision))) return
    leftBoot = bootId
    blockedAt = undefined
    if (!(await attempt(() => host.reboot(plan.requestor)))) leftBoot = undefined
  }

  const take = async (stored: StoredPlan, own: Turn): Promise<unknown> => {
    const { plan, revision } = stored
    const enter = (step: Turn['step'], more?: Partial<Turn>) =>
      plans.put(goOn(plan, host.id, step, stamp(), more), revision)
    const now = await host.now()
    if (own.step === 'restarting') {
      if (now.bootId !== own.bootId) return await enter('returning')
      // The service was restarted before it could restart the host.
      if (leftBoot !== now.bootId) return await enter('emptying')
      const text = 'The host has not restarted. Check its console and its logs.'
      return await waits(stored, { ...own, waitsFor: text }, { text, isSlow: false })
    }
    if (own.step === 'returning' && now.version !== own.nextVersion && now.rolledBack?.version === own.nextVersion)
      return await fail(`It was rolled back to version ${now.version}. ${now.rolledBack?.reason}`)
    const isOther = own.step === 'returning' && own.nextVersion !== null && now.version !== own.nextVersion
    const text = `It has not started version ${own.nextVersion} yet.`
    if (await waits(stored, own, isOther ? { text, isSlow: false } : await host.problem())) return
    switch (own.step) {
      case 'waiting':
        return await enter('preparing')
      case 'preparing': {
        const { version, sourceId, requestor } = plan
        if (version === now.version) return await plans.put(finishTurn(plan, host.id, stamp(), true), revision)
        const isInstalled = version === null || version === now.nextVersion
        if (!isInstalled && !(await attempt(() => host.install(version, sourceId, requestor)))) return
        const isInMaintenance = own.isInMaintenance || now.maintenance === 'off'
        return await enter('emptying', { isInMaintenance, hasBegun: true })
      }
      case 'emptying':
        if (now.maintenance === 'on') return await restart(stored, now)
        // After a restart of the service, maintenance mode is entered without a request.
        if (now.maintenance === 'entering') return
        if (!own.isInMaintenance) return await enter('emptying', { isInMaintenance: true })
        return await attempt(() => host.enterMaintenance(plan))
      case 'returning':
        readyChecks += 1
        if (readyChecks < checks) return
        await host.setPlannedDowntime(false)
        if (own.isInMaintenance && now.maintenance !== 'off')
          await host.exitMaintenance(plan.requestor).catch(error => {
            if (error instanceof InterruptedError) throw error
            log.warn({ err: error }, 'not all VMs could be started after the restart')
          })
        readyChecks = 0
        return await plans.put(finishTurn(plan, host.id, stamp()), revision)
    }
  }

  return {
    /** Whether this host has something to do. */
    isDue(plan: Plan): boolean {
      const own = plan.hosts.find(({ id }) => id === host.id)
      return turnOf(plan)?.id === host.id || (!isActive(plan) && own?.hasBegun === true)
    },
    /** Carries out the next step. */
    async step(stored: StoredPlan): Promise<void> {
      const { plan, revision } = stored
      const own = turnOf(plan)
      if (own?.id !== host.id) return await cleanUp(stored)
      if (plan.status === 'stopping' && (own.step === 'waiting' || own.step === 'preparing')) {
        const stopped = { ...goOn(plan, host.id, 'waiting', stamp()), status: 'stopped' as const }
        await plans.put(stopped, revision)
      } else await take(stored, own)
    },
  }
}
