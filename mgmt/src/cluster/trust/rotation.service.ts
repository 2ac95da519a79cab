import { ApiError } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import { openRecords, openSingleton } from '../../core/kinds/record-store.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { ClusterPort } from '../cluster.port.ts'
import type { Cluster, ClusterMember } from '../cluster.schema.ts'
import { gossipRecord } from '../gossip/gossip.store.ts'
import { type ClusterKeys, type KeyStep, MEMBER_KEYS_PATH, MemberKeyStatus } from './keys.schema.ts'
import type { OwnKeys } from './own-keys.ts'
import { removedHostRecord } from './removed-host.kind.ts'

const KIND = 'cluster.rotate-keys'
const STATUS_MS = 10_000
const STEP_MS = 120_000
const READY_MS = 90_000
const POLL_MS = 250

const STEPS: readonly (readonly [KeyStep['step'], string])[] = [
  ['trust', 'trusting the new CA'],
  ['use', 'switching to a new certificate'],
  ['retire', 'revoking the previous CA'],
  ['finish', 'replacing the key of its own secrets'],
]

function obstaclesIn({ readOnlyReason, members }: Cluster): string[] {
  if (readOnlyReason !== null) return [readOnlyReason]
  // An earlier version would not encrypt the secrets again that it does not know.
  if (new Set(members.map(({ version }) => version)).size > 1) return ['Update all hosts to the same version first.']
  return members.flatMap(({ name, status }) => {
    if (status === 'unreachable')
      return `${name} is not responding, and would be locked out. Boot it, or remove it from the cluster.`
    return status === 'online' ? [] : `Wait until ${name} has finished ${status}.`
  })
}

/** All rotations visit the hosts in this order, so the first host decides between two that run at once. */
const inOrder = ({ members }: Cluster) => members.toSorted((a, b) => (a.id < b.id ? -1 : 1))
const idsOf = (members: ClusterMember[]) => members.map(({ id }) => id).join()

/** Replaces the keys on all hosts. The cluster works after every step, so an interrupted rotation is simply repeated. */
export function createRotationService(core: Core, own: OwnKeys, cluster: Pick<ClusterPort, 'get'>, peers: MemberPort) {
  // A step closes the connections that were opened with an earlier certificate.
  const anew: MemberPort = { ...peers, request: (id, each) => peers.request(id, { ...each, freshConnection: true }) }
  const path = `/api/v1${MEMBER_KEYS_PATH}`
  const stepPath = `${path}/actions/step`
  const removed = openRecords(core.store, removedHostRecord)
  const stillTrusted = async () => (await removed.listReadable()).filter(({ value }) => !value.isLockedOut)

  const ownStatus = async (): Promise<MemberKeyStatus> => {
    const task = core.tasks.holder(core.hostId)
    return { ...own.state(), taskId: task?.kind === KIND ? task.id : null, ready: await own.isReady() }
  }
  const statusOf = ({ id }: ClusterMember): Promise<MemberKeyStatus | undefined> =>
    id === core.hostId
      ? ownStatus()
      : askPeer(anew, id, { path, signal: AbortSignal.timeout(STATUS_MS) }).then(
          body => parseStored(MemberKeyStatus, body),
          () => undefined,
        )

  const get = async (): Promise<ClusterKeys> => {
    const current = await cluster.get()
    const statuses = (await Promise.all(current.members.map(statusOf))).flatMap(status => status ?? [])
    const times = statuses.flatMap(({ rotatedAt }) => rotatedAt ?? [])
    return {
      rotatedAt: times.sort().at(-1) ?? null,
      incomplete: statuses.some(({ incomplete }) => incomplete),
      taskId: statuses.find(({ taskId }) => taskId !== null)?.taskId ?? null,
      removedHosts: (await stillTrusted()).map(({ value }) => value.name),
      obstacles: obstaclesIn(current),
    }
  }

  const untilReady = async (members: ClusterMember[], signal: AbortSignal) => {
    let waiting = members
    const areReady = async () => {
      signal.throwIfAborted()
      const statuses = await Promise.all(waiting.map(statusOf))
      if (idsOf(inOrder(await cluster.get())) !== idsOf(members))
        throw new ApiError('illegal_state', 'A host has joined or left the cluster. Rotate the keys again.')
      waiting = waiting.filter((_, index) => !statuses[index]?.ready)
      return waiting.length === 0
    }
    if (await pollUntil(areReady, { everyMs: POLL_MS, forMs: READY_MS, signal })) return
    const names = waiting.map(({ name }) => name).join(', ')
    throw new ApiError('unavailable', `Timed out waiting for ${names}. Rotate again when all hosts are online.`)
  }

  const rotateCluster = async (members: ClusterMember[], task: TaskContext) => {
    const authority = await own.createAuthority()
    const lockedOut = await stillTrusted()
    let done = 0
    await untilReady(members, task.signal)
    for (const [step, doing] of STEPS) {
      if (step === 'retire') {
        task.log('Encrypting the shared secrets with the new key')
        await own.encryptShared()
      } else if (step === 'finish') {
        task.log('Replacing the gossip key')
        await openSingleton(core.store, gossipRecord).delete()
      }
      for (const { id, name } of members) {
        task.log(`${name}: ${doing}`)
        const body = { step, authority }
        if (id === core.hostId) await own.take(body)
        else await askPeer(anew, id, { method: 'POST', path: stepPath, body, signal: AbortSignal.timeout(STEP_MS) })
        task.progress(++done, STEPS.length * members.length)
        if (step !== 'finish') await untilReady(members, task.signal)
      }
    }
    for (const { id, value, revision } of lockedOut) await removed.put(id, { ...value, isLockedOut: true }, revision)
  }

  return {
    get,
    ownStatus,
    take: own.take,
    /** The rotation may end while the other hosts are asked. */
    isInterrupted: async (): Promise<boolean> =>
      own.state().incomplete && (await get()).taskId === null && own.state().incomplete,
    /** Throws `illegal_state`. */
    async rotate({ name: requestor }: Requestor): Promise<Task> {
      const { taskId, obstacles } = await get()
      if (taskId !== null) throw new ApiError('illegal_state', 'The keys are already being rotated.')
      if (obstacles.length > 0) throw new ApiError('illegal_state', obstacles.join(' '))
      const current = await cluster.get()
      const targets = [{ kind: 'members', id: core.hostId, name: current.name }]
      const spec = { kind: KIND, title: 'Rotate keys', targets, requestor, cancellable: current.id !== null }
      return await core.tasks.start(spec, task =>
        current.id === null ? own.rotateHostKey() : rotateCluster(inOrder(current), task),
      )
    },
  }
}
export type RotationService = ReturnType<typeof createRotationService>
