import { AsyncLocalStorage } from 'node:async_hooks'
import { ApiError } from '../api/errors.ts'
import type { Writer } from '../shares/writes.rules.ts'
import type { Acceptance } from './acceptance.ts'
import type { Change, Judge } from './judge.ts'
import type { Loss, LossKind } from './loss.schema.ts'

/** No request loses data or a protection unless it says so ([ADR 214](../../../../adr/0214-one-judge-of-losses.md)). */

export interface Scope {
  readonly judge: Judge
  readonly acceptance: Acceptance
  /** The protections that the request gives up by asking for exactly that. */
  readonly named: readonly LossKind[]
  /** Whose share of the store its commits use. */
  readonly writer?: Writer | undefined
  /** The title of the task, once the work has left its request. */
  readonly task?: string
  /** Timers and listeners keep the scope in which they were added, so it has to be ended. */
  isOver: boolean
}

const scopes = new AsyncLocalStorage<Scope | undefined>()

/** Undefined for the service's own work, such as a failover: nobody could accept its losses. */
export function currentScope(): Scope | undefined {
  const scope = scopes.getStore()
  return scope?.isOver ? undefined : scope
}

export const inScope = <T>(scope: Scope | undefined, run: () => T): T => scopes.run(scope, run)

/** A task inherits what its request has accepted. */
export async function asTask<T>(title: string, run: () => Promise<T>): Promise<T> {
  const outer = currentScope()
  const scope = outer && {
    judge: outer.judge,
    acceptance: outer.acceptance,
    named: outer.named,
    writer: outer.writer,
    task: title,
    isOver: false,
  }
  try {
    return await inScope(scope, run)
  } finally {
    if (scope !== undefined) scope.isOver = true
  }
}

/** For the steps of an operation that has been judged as a whole, or whose purpose is these losses. */
export function accepting<T>(kinds: readonly LossKind[], run: () => Promise<T>): Promise<T> {
  const outer = currentScope()
  // The prototype tells when it is over.
  return inScope(outer && Object.create(outer, { named: { value: [...outer.named, ...kinds] } }), run)
}

/** Whether `acceptLoss` names the kind. For a loss that only shows in the middle of a task, where a field can accept it too. */
export const isAccepted = (kind: LossKind): boolean => currentScope()?.acceptance.kinds.includes(kind) ?? false

/** What an operation is about to do. */
export interface Intent {
  /** The records that it will write. The protections that they end are derived. */
  readonly changes?: readonly Change[]
  /** What no record shows, above all `data` and `uptime`. The resource is a VM or its volume only if it is their own. */
  readonly losses?: readonly Loss[]
  /** Kinds that a field of the request accepts, such as `deleteVolume` or `discardChanges`. */
  readonly accepts?: readonly LossKind[]
}

/**
 * Throws `would_lose` unless the request accepts all that `intent` loses, and `illegal_state` for the `data` of a
 * protected VM. To be called before anything is changed, and once with everything, so that one refusal lists it all.
 */
export function checkLoss({ changes = [], losses = [], accepts = [] }: Intent): void {
  const scope = currentScope()
  if (scope === undefined) return
  const { judge, acceptance, named } = scope
  for (const { kind, resource } of losses) {
    const vm = kind === 'data' ? judge.protectedVmOf(resource) : undefined
    if (vm !== undefined)
      throw new ApiError(
        'illegal_state',
        `Not possible: "${vm}" is protected, and this would discard its data. Disable its protection first.`,
      )
  }
  const refused = acceptance.refused([...losses, ...judge.lossesOf(changes)], [...named, ...accepts])
  if (refused.length > 0) throw acceptance.refusal(refused)
  for (const { kind } of losses) if (accepts.includes(kind)) acceptance.stated.add(kind)
}

/** Before each commit. A task is not refused: it may have changed the machine, which the commit only records. */
export function checkCommit(changes: readonly Change[]): void {
  const scope = currentScope()
  if (scope === undefined) return
  const { judge, acceptance, named, task } = scope
  const refused = acceptance.refused(judge.lossesOf(changes), named)
  if (refused.length === 0) return
  if (task === undefined) throw acceptance.refusal(refused)
  judge.overlooked(task, refused)
}

export const noteCommit = (changes: readonly Change[]): void => currentScope()?.judge.committed(changes)
