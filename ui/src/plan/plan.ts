import type { Obstacle } from '../../../mgmt/api-types.ts'
import type { Tone } from '../ui/Badge.tsx'
import { byName } from '../util/sort.ts'
import { plural } from '../util/units.ts'

/** A VM, disk or host that a step applies to. */
export type PlanItem = {
  id: string
  name: string
  detail?: string | undefined
  /** While the plan is carried out: the task that works on it, or else its status. */
  taskId?: string | undefined
  status?: { tone: Tone; label: string; message?: string } | undefined
}

export type PlanStep = {
  kind: 'migrate' | 'restart' | 'stop' | 'copy' | 'keep' | 'protect' | 'remove' | 'lose'
  title: string
  items: readonly PlanItem[]
}

/** An obstacle, and the name of the VM or disk that has it. */
export type Finding = { name?: string; obstacle: Obstacle }

/** What an action will do. Steps without items are not shown. */
export type Plan = {
  steps: readonly PlanStep[]
  findings: readonly Finding[]
  /** Consequences that no remedy avoids. */
  warnings?: readonly string[]
  /** Shown when there are no steps. */
  empty?: string
}

/** Findings with the same reason, which one remedy removes together. */
export type Reason = { obstacles: [Obstacle, ...Obstacle[]]; affected: PlanItem[] }

/** The reason that affects the most comes first. */
export function byReason(findings: readonly Finding[]): Reason[] {
  const reasons = new Map<string, Reason>()
  for (const { name, obstacle } of findings) {
    const key = `${obstacle.code} ${obstacle.message}`
    const reason = reasons.get(key) ?? { obstacles: [obstacle], affected: [] }
    if (reasons.has(key)) reason.obstacles.push(obstacle)
    reasons.set(key, reason)
    if (name === undefined) continue
    const causes = obstacle.resources.map(resource => resource.name).filter(cause => cause !== name)
    reason.affected.push({ id: `${reason.affected.length}`, name, detail: causes.join(', ') || undefined })
  }
  for (const { affected } of reasons.values()) affected.sort(byName)
  return [...reasons.values()].sort((a, b) => b.obstacles.length - a.obstacles.length)
}

/** A reason that has no remedy, such as a full host. */
export const plainObstacle = (message: string, effect: Obstacle['effect'] = 'blocks'): Obstacle => ({
  code: 'other',
  effect,
  message,
  resources: [],
  remedy: null,
})

/** A step for some VMs: `vmStep('stop', 'is shut down', 'are shut down', vms)` is titled "2 VMs are shut down". */
export const vmStep = (kind: PlanStep['kind'], one: string, many: string, items: readonly PlanItem[]): PlanStep => ({
  kind,
  title: `${plural(items.length, 'VM')} ${items.length === 1 ? one : many}`,
  items: items.toSorted(byName),
})
