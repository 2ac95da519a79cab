import { EtcdError, fromBase64 } from '../../system/etcd/client.ts'
import { later } from './clock.ts'
import { catchUp, type EtcdMember, isRunning, shown, type Txn } from './etcd.group.ts'
import { areConnected, change, type Machine, world } from './machines.ts'

interface Request extends Txn {
  key?: string
  range_end?: string
  serializable?: boolean
  peerURLs?: string[]
  ID?: string
}

/** Ends a request. A controller only creates its costly signal when that is read, so only requests that wait do. */
export type Limit = Pick<AbortController, 'signal'>

const refuse = (message: string): never => {
  throw new EtcdError(message, 'refused')
}
const header = (member: EtcdMember) => ({
  cluster_id: String(member.group.id),
  member_id: member.id,
  revision: String(member.applied),
})

/** Waits until there is a leader, as requests do. */
async function decided(member: EtcdMember, limit: Limit): Promise<void> {
  while (member.group.leaderFor(member) === undefined) await change(limit.signal)
  if (member.isLearner) refuse('etcdserver: rpc not supported for learner')
}

function range(member: EtcdMember, { key = '', range_end }: Request) {
  const first = fromBase64(key)
  const found = range_end === undefined ? [member.keys.get(first)] : [...member.keys.values()]
  const end = range_end && fromBase64(range_end)
  const isBefore = (key: string) => !end || end === '\0' || key < end
  const kvs = found.flatMap(each =>
    each !== undefined && each.key >= first && isBefore(each.key) ? [shown(each)] : [],
  )
  return { header: header(member), kvs: kvs.sort((a, b) => (fromBase64(a.key) < fromBase64(b.key) ? -1 : 1)) }
}

function changeMembers(member: EtcdMember, verb: string, { peerURLs: [peerUrl = ''] = [], ID }: Request): void {
  const { group } = member
  const voters = group.voters()
  const other = group.members.find(({ id }) => id === ID)
  if (verb === 'add') {
    if (!group.isHealthy()) refuse('etcdserver: unhealthy cluster')
    if (voters.length < group.members.length) refuse('etcdserver: too many learner members in cluster')
    const machine = world.machines.find(({ id }) => peerUrl.includes(id)) ?? refuse('there is no such machine')
    group.addMember(machine, peerUrl, true)
  } else if (other === undefined) refuse('etcdserver: member not found')
  else if (verb === 'promote') {
    if (group.leaderFor(other) === undefined || other.applied < group.revision)
      refuse('etcdserver: can only promote a learner member which is in sync with leader')
    other.isLearner = false
  } else {
    const rest = voters.filter(each => each !== other)
    const reached = rest.filter(each => isRunning(each) && areConnected(each.machine, member.machine))
    if (!other.isLearner && reached.length * 2 <= rest.length) refuse('etcdserver: not enough started members')
    group.members = group.members.filter(each => each !== other)
    later(10, () => catchUp(other))
  }
}

/** The response of etcd on a machine. */
export async function serve(machine: Machine, path: string, body: object, limit: Limit): Promise<unknown> {
  const member = machine.etcd
  if (member === undefined || !isRunning(member)) throw new EtcdError('connection refused', 'unreachable')
  const { group } = member
  const request = body as Request
  if (path === 'maintenance/status') {
    const leader = group.leaderFor(member)?.id ?? '0'
    return { header: header(member), version: '3.5.16', leader, isLearner: member.isLearner }
  }
  if (path === 'kv/range' && request.serializable) return range(member, request)
  await decided(member, limit)
  if (path === 'kv/range') {
    catchUp(member)
    return range(member, request)
  }
  if (path === 'kv/txn') {
    // Without a response, it may have been committed, or be committed much later, or never.
    if (!group.dropsRequests || !world.random.oneIn(60)) return group.transact(request)
    later(world.random.below(8_000), () => void (group.leaderFor(member) && group.transact(request)))
    return await new Promise(() => {})
  }
  const [, , verb = ''] = path.split('/')
  if (verb !== 'list') changeMembers(member, verb, request)
  const members = group.members.map(({ id, name, peerUrl, isLearner }) => ({
    ID: id,
    name,
    peerURLs: [peerUrl],
    isLearner,
  }))
  return { header: header(member), members }
}
