import { currentLife, type Life } from './clock.ts'
import type { EtcdMember } from './etcd.group.ts'
import type { Random } from './random.ts'

/** A simulated computer with a disk and its programs. */
export interface Machine {
  readonly id: string
  readonly name: string
  readonly address: string
  readonly directory: string
  isOn: boolean
  /** Machines on the same side are connected. */
  side: number
  /** Machines on its side to which its link is down, while both still reach the others. */
  cutFrom?: readonly Machine[]
  /** When it was last switched on, or changed its side. */
  changedAt: number
  /** When its service last ended. */
  endedAt: number
  /** The service. */
  life: Life | undefined
  /** The data of etcd on its disk, and whether it is in use. */
  etcd: EtcdMember | undefined
  runsEtcd: boolean
  /** The service there; undefined while it does not run. */
  service:
    | { clusterId(): string | undefined; group(): bigint | undefined; isMember(hostId: string): boolean }
    | undefined
}

/** The state of a run. */
export const world: { machines: Machine[]; random: Random } = {
  machines: [],
  random: { below: () => 0, oneIn: () => false, pick: ([first]) => first },
}

export const areConnected = (a: Machine, b: Machine): boolean =>
  a === b || (a.isOn && b.isOn && a.side === b.side && !a.cutFrom?.includes(b))

/** Whether a service accepts requests of another machine: they need the same CA, and it has to be a member. */
export function admits({ service }: Machine, other: Machine): boolean {
  const clusterId = service?.clusterId()
  return clusterId !== undefined && clusterId === other.service?.clusterId() && service?.isMember(other.id) === true
}

let waiting: (() => void)[] = []
/** Makes all waiting conditions be checked again. */
export function wake(): void {
  const woken = waiting
  waiting = []
  for (const each of woken) each()
}

/** Calls `listener` at the next `wake`. */
export const onWake = (listener: () => void): void => void waiting.push(listener)

/** Resolves when something may have changed; rejects when `signal` is aborted. */
export async function change(signal?: AbortSignal): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    if (signal === undefined) return void waiting.push(resolve)
    const abort = () => reject(new Error('aborted', { cause: signal.reason }))
    if (signal.aborted) return abort()
    signal.addEventListener('abort', abort, { once: true })
    waiting.push(() => {
      signal.removeEventListener('abort', abort)
      resolve()
    })
  })
  // Nothing reaches a program that has ended.
  if (currentLife()?.isOver) await new Promise(() => {})
}
