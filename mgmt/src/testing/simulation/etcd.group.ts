import { ORIGIN } from '../../core/store/replicated/messages.ts'
import { fromBase64, toBase64 } from '../../system/etcd/client.ts'
import { elapsed, later } from './clock.ts'
import { areConnected, type Machine, wake, world } from './machines.ts'

/** How long etcd has to be connected to all voting members before it adds one. */
const HEALTHY_MS = 5_000

export interface Version {
  key: string
  value: string
  mod: number
  create: number
}
interface EtcdEvent extends Version {
  type: 'PUT' | 'DELETE'
}

/** A member of etcd, according to its data on a disk. */
export interface EtcdMember {
  readonly id: string
  readonly group: EtcdGroup
  readonly machine: Machine
  readonly peerUrl: string
  isLearner: boolean
  /** Empty until it has started for the first time. */
  name: string
  /** Revision up to which it has all changes. */
  applied: number
  readonly keys: Map<string, Version>
}

export interface Txn {
  compare?: { key: string; mod_revision?: number; value?: string }[]
  success?: Operation[]
  failure?: Operation[]
}
interface Operation {
  request_put?: { key: string; value: string }
  request_delete_range?: { key: string }
  request_range?: { key: string }
  request_txn?: Txn
}

/** The representation of a key in etcd. */
export const shown = ({ key, value, mod, create }: Version) => ({
  key: toBase64(key),
  value: toBase64(value),
  mod_revision: String(mod),
  create_revision: String(create),
})

let groups = 0n
let members = 0

/** Members of etcd that form a cluster. Committed data is never lost as long as one of them has it. */
export class EtcdGroup {
  readonly id = ++groups
  members: EtcdMember[] = []
  revision = 1
  readonly history = new Map<number, EtcdEvent[]>()
  /** The token of its cluster; it begins with the id. */
  readonly token: string
  /** Some commits get no response. */
  dropsRequests = true
  private readonly keys = new Map<string, Version>()
  private leading: EtcdMember | undefined
  private electionAt: number | undefined

  constructor(token: string) {
    this.token = token
  }

  addMember(machine: Machine, peerUrl: string, isLearner: boolean): EtcdMember {
    const id = String(++members)
    const member = { id, group: this, machine, peerUrl, isLearner, name: '', applied: 1, keys: new Map() }
    this.members = [...this.members, member]
    return member
  }

  /** Whether no commit is possible any more: voting members have lost their data, or the store was never initialised. */
  isLost(): boolean {
    const voters = this.voters()
    return !this.keys.has(ORIGIN) || voters.filter(each => each.machine.etcd === each).length * 2 <= voters.length
  }

  committed = (key: string): string | undefined => this.keys.get(key)?.value

  voters = () => this.members.filter(({ isLearner }) => !isLearner)

  /** The leader, while a majority is connected to it. Another one is elected after some time. */
  leader(): EtcdMember | undefined {
    const voters = this.voters()
    const running = voters.filter(isRunning)
    const { leading } = this
    if (leading !== undefined && running.includes(leading))
      if (running.filter(other => areConnected(leading.machine, other.machine)).length * 2 > voters.length)
        return leading
    const reached = (one: EtcdMember) => running.filter(other => areConnected(one.machine, other.machine))
    const majority = running.map(reached).find(({ length }) => length * 2 > voters.length)
    if (majority === undefined) {
      this.leading = undefined
      this.electionAt = undefined
    } else if (this.leading === undefined || !majority.includes(this.leading)) {
      this.leading = undefined
      this.electionAt ??= elapsed() + (voters.length === 1 ? 0 : 1_500 + world.random.below(1_500))
      if (elapsed() < this.electionAt) return undefined
      this.electionAt = undefined
      this.leading = world.random.pick(majority)
    }
    return this.leading
  }

  leaderFor(member: EtcdMember): EtcdMember | undefined {
    const leader = this.leader()
    return leader !== undefined && isRunning(member) && areConnected(member.machine, leader.machine)
      ? leader
      : undefined
  }

  /** Whether the leader has been connected to all voting members long enough to add one. */
  isHealthy(): boolean {
    const leader = this.leader()
    const isSteady = (machine: Machine) => elapsed() - machine.changedAt >= HEALTHY_MS
    return (
      leader !== undefined &&
      this.voters().every(
        each => isRunning(each) && areConnected(each.machine, leader.machine) && isSteady(each.machine),
      )
    )
  }

  /** Commits a transaction. */
  transact(txn: Txn) {
    const mod = this.revision + 1
    const events: EtcdEvent[] = []
    const result = this.evaluate(txn, mod, events)
    if (events.length > 0) {
      this.revision = mod
      this.history.set(mod, events)
      for (const member of this.members) later(world.random.below(20), () => catchUp(member))
    }
    return { header: { cluster_id: String(this.id), revision: String(this.revision) }, ...result }
  }

  private evaluate({ compare = [], success = [], failure = [] }: Txn, mod: number, events: EtcdEvent[]) {
    const find = (key: string) => this.keys.get(fromBase64(key))
    const succeeded = compare.every(({ key, mod_revision, value }) =>
      value === undefined ? (find(key)?.mod ?? 0) === mod_revision : find(key)?.value === fromBase64(value),
    )
    const responses = (succeeded ? success : failure).map(operation => {
      const { request_put, request_delete_range, request_range, request_txn } = operation
      if (request_put !== undefined) {
        const key = fromBase64(request_put.key)
        const version = { key, value: fromBase64(request_put.value), mod, create: this.keys.get(key)?.create ?? mod }
        this.keys.set(key, version)
        events.push({ type: 'PUT', ...version })
      }
      const deleted = request_delete_range && find(request_delete_range.key)
      if (deleted) {
        this.keys.delete(deleted.key)
        events.push({ type: 'DELETE', ...deleted, value: '', mod })
      }
      if (request_txn !== undefined) this.evaluate(request_txn, mod, events)
      const read = request_range && find(request_range.key)
      return request_range === undefined ? {} : { response_range: { kvs: read === undefined ? [] : [shown(read)] } }
    })
    return { succeeded, responses }
  }
}

export const isRunning = (member: EtcdMember): boolean =>
  member.machine.isOn && member.machine.runsEtcd && member.machine.etcd === member

/** Copies committed data to a member; one that was removed ends when it learns of that. */
export function catchUp(member: EtcdMember): void {
  const { group, machine } = member
  const leader = group.leaderFor(member)
  if (leader === undefined) return
  if (!group.members.includes(member)) machine.runsEtcd = false
  else {
    member.name = machine.id
    while (member.applied < group.revision) {
      member.applied += 1
      for (const version of group.history.get(member.applied) ?? [])
        if (version.type === 'PUT') member.keys.set(version.key, version)
        else member.keys.delete(version.key)
    }
  }
  wake()
}
