import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import type { RawRecord } from '../../core/kinds/scope.rules.ts'
import type { Step } from '../../core/kinds/transaction.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { Workers } from '../../core/workers/workers.ts'
import { etcdClient } from '../../system/etcd/client.ts'
import { memberStatus } from '../../system/etcd/members.ts'
import type { RecordPlan } from '../join/join.plan.ts'
import type { JoinAdmission, JoinInventory } from '../join/join.schema.ts'
import { keepOwnRecords, watchForOwnStore } from '../records/own-store.ts'
import { inventoryOf } from '../records/shared-records.ts'
import { readKeySet } from '../trust/key-set.ts'
import type { RemovalNotices } from '../trust/removal-notice.ts'
import { idleRounds } from '../voters/idle-rounds.ts'
import { slowCommits } from '../voters/slow-commits.ts'
import { voterSilence } from '../voters/voter.silence.ts'
import { type ClusterConditions, reconcileVoters } from '../voters/voters.ts'
import { readAuthority } from './authority.ts'
import { activate, enterCluster } from './entering.ts'
import { continueAlone, formCluster, type Self } from './forming.ts'
import { leaveCluster } from './leaving.ts'
import type { LocalMember } from './local-member.ts'
import { addressesFor, endpointsOf, ownEndpoint, peerOfMember } from './member.addresses.ts'
import { type Member, memberStore } from './member.store.ts'
import { finishRemovals, removeGoneHost } from './removing.ts'
import { followSuccessor } from './returning.ts'
import { successorSearch } from './successor-search.ts'

const Named = z.looseObject({ name: z.string() })

/**
 * Changes of this host's membership, for other services. They run one after another, because each depends on the result
 * of the previous one.
 */
export interface LocalActions {
  isMember(): boolean
  /** Calls `listener` when this host may have joined or left a cluster, or gained or lost quorum. */
  onChange(listener: () => void): void
  self(): Self
  /** Does nothing when this host is a member. */
  form(): Promise<void>
  /** The data for a joining host. */
  admission(): Promise<JoinAdmission>
  inventory(joiningId: string): Promise<JoinInventory>
  /** This host's own records, while it is on its own. */
  records(): Promise<RawRecord[]>
  enter(admission: JoinAdmission, plan: (inventory: JoinInventory, own: RawRecord[]) => RecordPlan): Promise<RecordPlan>
  leave(): Promise<void>
  continueAlone(): Promise<void>
  /**
   * Removes a lost host with its records. This host gets its volumes and images in shared pools, or another one in
   * place of a witness. Returns their names, and those of the lost VMs. `more` is committed with the end of its membership.
   */
  removeHost(hostId: string, more?: readonly Step[]): Promise<{ lostVms: string[]; kept: string[] }>
  clusterId(): string | undefined
  /** Whether this host continues alone because its membership file could not be read. */
  isCutOff(): boolean
  /** True when changes are possible, otherwise the reason. */
  writable(): true | string
  /** Whether this host's member of etcd votes, if it should. */
  votes(members: readonly Member[]): Promise<boolean>
  /** Takes a sample. Resolves with a sentence while the disk of this host delays commits. */
  slowCommits(): Promise<string | undefined>
  /** Resumes the membership after a start of the service. */
  resume(members: readonly Member[]): Promise<void>
  /** Whether other hosts have removed this one: `keepOwnRecords` then makes it leave. */
  isRemoved(): boolean
  /** Whether a member reports that quorum was forced without this host. */
  isSuperseded(members: readonly Member[]): Promise<boolean>
  /** The id of a member whose forced quorum this host is about to follow. */
  successorId(members: readonly Member[]): Promise<string | undefined>
  /** Keeps this host able to continue alone at any time. It does so when others have removed it. */
  keepOwnRecords(): Promise<void>
  /** One step towards the right voters. Resolves with whether there may be another one. */
  reconcileVoters(members: readonly Member[], surroundings: Omit<ClusterConditions, 'silence'>): Promise<boolean>
  /** Stops this host's member of etcd, if it runs one, and starts it again after `work`. */
  withVoterStopped(work: () => Promise<void>): Promise<void>
  close(): Promise<void>
}

/** Time for the only voter of a cluster to become ready after a start. */
const READY_MS = 10_000
const POLL_MS = 50

/** `changed` is called when this host has become a member, or is no longer one. */
export function localActions(
  local: LocalMember,
  self: () => Self,
  changed: () => Promise<void>,
  parent: Workers,
  notices: RemovalNotices = { ask: async () => false, received: () => undefined },
): LocalActions {
  const { store, files, hostId, voter, log } = local
  const client = etcdClient({ ca: files.ca, cert: files.cert, key: files.key })
  const workers = parent.group()
  const successors = successorSearch(local, client, notices)
  const sampleCommits = slowCommits(() => client.metrics(ownEndpoint({ ...self(), id: hostId })))
  const silence = voterSilence(client, hostId)
  const rounds = idleRounds()
  /** Whether a host may have been declared gone, and not everything of it removed. */
  let mayBeUnfinished = true
  const finishUnfinished = async () => {
    if (!mayBeUnfinished) return
    mayBeUnfinished = false
    await finishRemovals(store, hostId).catch(error => {
      mayBeUnfinished = true
      throw error
    })
  }
  const home = watchForOwnStore(store, hostId, workers)
  const inTurn = inTurns()
  const entries = async () => (await readShared(store)).entries
  const keepOwn = () =>
    inTurn(async () => {
      const { current } = local
      if (current === undefined) return
      const notice = notices.received()
      const isRemoved = current.store.isRemoved() || notice !== undefined
      if (!isRemoved && !home.take()) return
      const isKept = isRemoved ? Promise.resolve(false) : keepOwnRecords(local, current.store)
      if (
        await isKept.catch(error => {
          home.again()
          throw error
        })
      )
        return
      log.warn('this host was declared gone, and continues alone')
      await leaveCluster(local, notice && { wasRemoved: true, ...notice })
      await changed()
    })
  const startVoter = (known: readonly Pick<Member, 'id' | 'addresses' | 'ports' | 'voter'>[], token: string) => {
    const peers = known.filter(each => each.voter || each.id === hostId).map(peerOfMember)
    return voter.start({ hostId, token, peers, joins: true }, addressesFor(known, hostId))
  }
  /** Resolves with whether there was a cluster to follow. To be called in turn. */
  const followAny = async (members: readonly Member[]) => {
    const successor = await successors.amongAll(members)
    if (successor === undefined) return false
    await followSuccessor(local, self().name, successor)
    await changed()
    return true
  }
  return {
    isMember: () => local.current !== undefined,
    onChange: local.onWritable,
    self,
    form: () =>
      inTurn(async () => {
        if (local.current !== undefined) return
        await formCluster(local, self())
        await changed()
      }),
    async admission() {
      const { current } = local
      if (current === undefined) throw new Error('this host is not in a cluster')
      if (readKeySet(files).incomplete)
        throw new ApiError(
          'illegal_state',
          'No host can join until the key rotation is complete. See Settings → Secrets.',
        )
      const { clusterId, generation } = current.membership
      const members = await memberStore(store).list()
      // As other hosts reach them: `hostId` is not one of them.
      const endpoints = endpointsOf(members, '')
      return { clusterId, generation, endpoints, authority: await readAuthority(files) }
    },
    inventory: async joiningId => inventoryOf(await entries(), joiningId),
    records: async () => recordsIn(await entries()),
    enter: (admission, plan) =>
      inTurn(async () => {
        const done = await enterCluster(local, admission, self(), plan)
        await changed()
        return done
      }),
    leave: () =>
      inTurn(async () => {
        await leaveCluster(local, { wasRemoved: await successors.isSuperseded(await memberStore(store).list()) })
        await changed()
      }),
    async continueAlone() {
      // A host that was removed leaves instead.
      await notices.ask(await memberStore(store).list())
      home.again()
      await keepOwn()
      await inTurn(async () => {
        // The request may have been repeated: changes since the first one would be lost.
        if (local.current === undefined || local.writable() === true) return
        // Forcing it a second time, from an older copy, would discard what was decided since the first.
        if (await followAny(await memberStore(store).list())) return
        await continueAlone(local, self())
        await changed()
      })
    },
    async removeHost(id, more) {
      const { removed, forwardedBy } = await removeGoneHost(store, id, hostId, more).finally(() => {
        // This removal may be interrupted, and so may one that the lost host had begun.
        mayBeUnfinished = true
      })
      const nameOf = ({ value }: RawRecord) => Named.parse(value).name
      return { lostVms: removed.filter(({ kind }) => kind === 'vms').map(nameOf), kept: forwardedBy.map(nameOf) }
    },
    isCutOff: local.isCutOff,
    clusterId: () => local.current?.membership.clusterId,
    writable: local.writable,
    async votes(members) {
      const own = members.find(({ id }) => id === hostId)
      if (own?.voter !== true) return true
      const status = await memberStatus(client, ownEndpoint(own)).catch(() => undefined)
      return status?.hasLeader === true && !status.isLearner
    },
    async resume(members) {
      // This host may have been removed while it was off.
      await keepOwn().catch(error => log.warn({ err: error }, 'own records cannot be copied to the local store'))
      // Before its former cluster can regain a quorum, with which other services would work on outdated records.
      const isLockedOut = notices.ask(members)
      const hasFollowed = await inTurn(() => followAny(members)).catch(error =>
        log.warn({ err: error }, 'the cluster that others have continued cannot be followed yet'),
      )
      if (await isLockedOut) await keepOwn()
      const { current } = local
      if (hasFollowed || current === undefined) return
      // A recreated copy contains no members. A member of etcd without data ends on its own.
      const known = members.length > 0 ? members : [{ id: hostId, ...self(), voter: true }]
      const own = known.find(({ id }) => id === hostId)
      // This host may have become a voter just before a power loss. Without it there is no quorum, so no record would
      // contain that.
      if (own !== undefined && (own.voter || voter.hasData())) {
        await startVoter(known, current.membership.clusterId)
        // The services that start next may write. Without quorum, they start read-only.
        await pollUntil(() => local.writable() === true, { everyMs: POLL_MS, forMs: READY_MS })
      }
      await changed()
    },
    isRemoved: () => local.current?.store.isRemoved() === true || notices.received() !== undefined,
    isSuperseded: successors.isSuperseded,
    successorId: async members => (await successors.amongAll(members))?.endpoint.hostId,
    keepOwnRecords: keepOwn,
    reconcileVoters: (members, surroundings) =>
      inTurn(async () => {
        const { contactOf, unknownEndpoints } = surroundings
        const known = { members, contacts: members.map(({ id }) => contactOf(id)), unknownEndpoints }
        const votes = members.some(({ id, voter }) => voter && id === hostId)
        // A host has work to do when it gains or loses its vote, and searches for the others when it has no quorum.
        const isWell = () => votes === local.votes && local.writable() === true && !mayBeUnfinished
        if (isWell() && rounds.canSkip(known)) return false
        const hasMore = await reconcileVoters(local, client, members, { ...surroundings, silence })
        const successor = await successors.next(members, surroundings)
        if (successor === undefined) {
          // The service may have been interrupted before that, and must also start while no other host responds.
          if (local.writable() === true) {
            await activate(local)
            await finishUnfinished()
          }
          // Each round asks another host whether some have continued without this one.
          rounds.record(known, { isQuiet: isWell() && !hasMore, enough: members.length + 2 })
          return hasMore
        }
        await followSuccessor(local, self().name, successor)
        await changed()
        return true
      }),
    withVoterStopped: work =>
      inTurn(async () => {
        const { current } = local
        if (current === undefined) throw new ApiError('illegal_state', 'This host is not in a cluster.')
        if (!local.votes && !voter.hasData()) return await work()
        const members = await memberStore(store).list()
        try {
          // Leases run out while the only voter is away.
          await voter.stop({ immediately: true })
          await work()
        } finally {
          await startVoter(members, current.membership.clusterId)
        }
      }),
    slowCommits: async () => (local.current && local.votes ? await sampleCommits() : undefined),
    close: async () => {
      await workers.close()
      await inTurn(async () => {})
      client.close()
      await local.end()
    },
  }
}
