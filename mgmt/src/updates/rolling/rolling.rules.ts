import type { Plan, RollingRestart, RollingStep, Turn } from './rolling.schema.ts'

/** How the plan for restarting all hosts changes. The first host that is not done has its turn. Pure. */

export const isActive = ({ status }: Pick<Plan, 'status'>): boolean => status === 'running' || status === 'stopping'

export const turnOf = (plan: Plan): Turn | undefined =>
  isActive(plan) ? plan.hosts.find(({ step }) => step !== 'done') : undefined

const GOING_DOWN: readonly RollingStep[] = ['emptying', 'restarting', 'returning']

/** The host that is about to reboot, or has done so and may still roll back. */
export function hostGoingDown(plan: Plan): string | undefined {
  const turn = turnOf(plan)
  return turn !== undefined && GOING_DOWN.includes(turn.step) ? turn.id : undefined
}

export const newTurn = ({ id, name }: Pick<Turn, 'id' | 'name'>): Turn => ({
  id,
  name,
  step: 'waiting',
  since: null,
  waitsFor: null,
  isSkipped: false,
  bootId: null,
  nextVersion: null,
  isInMaintenance: false,
  hasBegun: false,
})

export const changeHost = (plan: Plan, id: string, change: Partial<Turn>): Plan => ({
  ...plan,
  hosts: plan.hosts.map(host => (host.id === id ? { ...host, ...change } : host)),
})

/** A host begins its next step. */
export const goOn = (plan: Plan, id: string, step: RollingStep, since: string, more: Partial<Turn> = {}): Plan =>
  changeHost(plan, id, { step, since, waitsFor: null, ...more })

const withStatus = (plan: Plan): Plan => {
  if (plan.hosts.every(({ step }) => step === 'done')) return { ...plan, status: 'succeeded' }
  return plan.status === 'stopping' ? { ...plan, status: 'stopped' } : plan
}

/** A host is done, and the next one has its turn. */
export const finishTurn = (plan: Plan, id: string, since: string, isSkipped = false): Plan =>
  withStatus(goOn(plan, id, 'done', since, { isSkipped, isInMaintenance: false, hasBegun: false }))

export const failPlan = (plan: Plan, hostId: string, message: string): Plan => ({
  ...plan,
  status: 'stopped',
  error: { hostId, message },
})

/** The plan stops when the current host is done. */
export const stopPlan = (plan: Plan): Plan => (plan.status === 'running' ? { ...plan, status: 'stopping' } : plan)

export const continuePlan = (plan: Plan): Plan => ({ ...plan, status: 'running', error: null })

/**
 * After a failure a host has ended its maintenance. One that has restarted only has to be found healthy when the plan
 * continues; an update is tried again.
 */
export const afterCleanup = (plan: Plan, id: string, since: string, bootId: string): Plan => {
  const host = plan.hosts.find(host => host.id === id)
  const hasRestarted = plan.version === null && host?.bootId != null && host.bootId !== bootId
  return goOn(plan, id, hasRestarted ? 'returning' : 'waiting', since, {
    isInMaintenance: false,
    hasBegun: false,
    nextVersion: null,
  })
}

/** Without hosts that have left the cluster. */
export const withoutLost = (plan: Plan, isMember: (hostId: string) => boolean): Plan =>
  withStatus({ ...plan, hosts: plan.hosts.filter(({ id }) => isMember(id)) })

const STEPS: Record<RollingStep, string> = {
  waiting: 'waits for its turn',
  preparing: 'is being prepared',
  emptying: 'enters maintenance mode',
  restarting: 'restarts',
  returning: 'has restarted, and is being checked',
  done: 'is done',
}
const ORDER = Object.keys(STEPS)

/** For the log of the task. */
export const describeTurn = ({ name, step, waitsFor, isSkipped }: Turn): string => {
  if (isSkipped) return `${name} has this version already`
  return waitsFor === null ? `${name} ${STEPS[step]}` : `${name} waits: ${waitsFor}`
}

export const progressOf = ({ hosts }: Plan): { done: number; total: number } => ({
  done: hosts.reduce((sum, { step }) => sum + ORDER.indexOf(step), 0),
  total: hosts.length * (ORDER.length - 1),
})

export const titleOf = ({ version }: Pick<Plan, 'version'>): string =>
  version === null ? 'Restart all hosts' : `Update all hosts to version ${version}`

/** What clients see. */
export const viewOf = ({
  format: _,
  sourceId: __,
  taskHostId: ___,
  shutdownVmIds: _ids,
  force: _force,
  hosts,
  ...plan
}: Plan): RollingRestart => ({
  ...plan,
  hosts: hosts.map(({ bootId: _, nextVersion: __, isInMaintenance: ___, hasBegun: ____, ...host }) => host),
})
