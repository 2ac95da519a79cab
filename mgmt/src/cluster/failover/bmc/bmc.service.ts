import { ApiError, notFound } from '../../../core/api/errors.ts'
import type { MemberPort } from '../../../core/api/peers.ts'
import type { Core } from '../../../core/api/ports.ts'
import { transact } from '../../../core/kinds/transaction.ts'
import { newId } from '../../../core/lib/id.ts'
import { parseStored } from '../../../core/lib/parse-stored.ts'
import { askPeer } from '../../../core/tasks/run-on-peer.ts'
import type { Cluster } from '../../cluster.schema.ts'
import { memberStore } from '../../membership/member.store.ts'
import { messageOf } from './bmc.context.ts'
import type { BmcAccess, BmcDriver } from './bmc.driver.ts'
import { type Bmc, type BmcSettings, BmcTest, type StoredBmc, SystemIdentity } from './bmc.schema.ts'
import { bmcStore } from './bmc.store.ts'
import { NOT_ON, OTHER_HARDWARE } from './checks.ts'
import { compareSystems, controlSameServer, describeSystem, isUnchanged } from './identity.rules.ts'
import { BMC_TIMES } from './power-fencing.rules.ts'

const ASK_MS = 10_000

/** The settings of the hosts' management controllers. */
export interface BmcService {
  list(): Promise<Bmc[]>
  /** Saves only settings that pass the test. Throws `verification_failed` otherwise. */
  set(hostId: string, settings: BmcSettings): Promise<Bmc>
  remove(hostId: string): Promise<void>
  /** From another host. A test of the saved settings also counts as their regular check. */
  test(hostId: string, settings: BmcSettings | undefined): Promise<BmcTest>
  /** Throws `not_found` for any host but this one. */
  ownIdentity(hostId: string): Promise<SystemIdentity>
}

function viewOf(hostId: string, hostName: string, bmc: StoredBmc): Bmc {
  const { protocol, address, user, fingerprint, powerOn, problem } = bmc
  const verified = compareSystems(bmc.host, bmc.system) === 'same'
  return { hostId, hostName, protocol, address, user, fingerprint, powerOn, verified, problem }
}

export function createBmcService(
  core: Pick<Core, 'hostId' | 'roles' | 'store'>,
  { driver, peers, cluster }: { driver: BmcDriver; peers(): MemberPort; cluster(): Promise<Cluster> },
): BmcService {
  const { bmcs, powerOns } = bmcStore(core.store)
  const members = memberStore(core.store)

  const nameOf = async (hostId: string) => {
    const found = await members.get(hostId)
    if (found === undefined) throw notFound('member of the cluster', hostId)
    return found.member.name
  }
  const identityOf = async (hostId: string): Promise<SystemIdentity> => {
    if (hostId === core.hostId) return await driver.ownIdentity()
    const request = { path: `/api/v1/hosts/${hostId}/identity`, signal: AbortSignal.timeout(ASK_MS) }
    return parseStored(SystemIdentity, await askPeer(peers(), hostId, request))
  }

  /** The saved password goes to no other BMC than the one that it was entered for. */
  const accessOf = async (hostId: string, settings: BmcSettings): Promise<BmcAccess> => {
    const { protocol, address, user } = settings
    const fingerprint = protocol === 'redfish' ? settings.fingerprint : null
    const saved = (await bmcs.get(hostId))?.value
    const isSame = saved?.protocol === protocol && saved.address === address && saved.fingerprint === fingerprint
    const password = settings.password ?? (isSame ? saved.password : undefined)
    if (password !== undefined) return { protocol, address, user, password, fingerprint }
    const details = { issues: [{ path: ['password'], message: 'enter the password' }] }
    throw new ApiError('invalid_request', 'Enter the password of the BMC.', { details })
  }

  const probe = async (access: BmcAccess, name: string, host: SystemIdentity): Promise<BmcTest> => {
    const testedFrom = await nameOf(core.hostId)
    const nothing = { testedFrom, untrustedFingerprint: null, power: null, system: null, verified: false }
    const signal = AbortSignal.timeout(BMC_TIMES.readMs)
    try {
      const presented = access.protocol === 'redfish' ? await driver.fingerprint(access.address, signal) : null
      if (presented !== access.fingerprint) {
        const what = access.fingerprint === null ? 'is not trusted yet' : 'has changed'
        const problem = `The certificate of the BMC ${what}. Verify and confirm its SHA-256 fingerprint: ${presented}`
        return { ...nothing, problem, untrustedFingerprint: presented }
      }
      const { identity: system, power } = await driver.open(access, host, signal)
      const verdict = compareSystems(host, system)
      const other = `This BMC controls another server (${describeSystem(system)}) than ${name} (${describeSystem(host)}). Check the address.`
      const problem = verdict === 'different' ? other : power === 'on' ? null : NOT_ON
      return { ...nothing, problem, power, system, verified: verdict === 'same' }
    } catch (error) {
      return { ...nothing, problem: messageOf(error) }
    }
  }

  const testSaved = async (hostId: string, name: string): Promise<BmcTest> => {
    const saved = await bmcs.get(hostId)
    if (saved === undefined) throw new ApiError('not_found', `No BMC is configured for ${name}.`)
    const { value: bmc, revision } = saved
    const host = await identityOf(hostId)
    const result = await probe(bmc, name, host)
    const isSame = isUnchanged(bmc.host, host) && isUnchanged(bmc.system, result.system ?? bmc.system)
    const problem = result.problem ?? (isSame ? null : OTHER_HARDWARE)
    if (problem !== bmc.problem) await bmcs.put(hostId, { ...bmc, problem }, revision)
    return { ...result, problem }
  }

  /** A host never fences itself, and often cannot reach a BMC that shares its network port. */
  const testElsewhere = async (settings: BmcSettings | undefined): Promise<BmcTest> => {
    const others = (await cluster()).members.filter(({ id, status }) => id !== core.hostId && status !== 'unreachable')
    const [otherId] = others.map(({ id }) => id).sort()
    if (otherId === undefined)
      throw new ApiError('illegal_state', 'A BMC is tested from another host of the cluster, and none is responding.')
    const path = `/api/v1/cluster/members/${core.hostId}/bmc/actions/test`
    const signal = AbortSignal.timeout(2 * ASK_MS + BMC_TIMES.readMs)
    return parseStored(BmcTest, await askPeer(peers(), otherId, { method: 'POST', path, body: { settings }, signal }))
  }

  const test: BmcService['test'] = async (hostId, settings) => {
    const name = await nameOf(hostId)
    if (core.roles.isWitness(hostId))
      throw new ApiError('illegal_state', `${name} is a witness: it has no VMs, and is never fenced.`)
    // Before the test is passed on, which would lose the details of the error.
    const access = settings && (await accessOf(hostId, settings))
    if (hostId === core.hostId) return await testElsewhere(settings)
    return await (access === undefined ? testSaved(hostId, name) : probe(access, name, await identityOf(hostId)))
  }

  return {
    test,

    async ownIdentity(hostId) {
      if (hostId !== core.hostId) throw notFound('host', hostId)
      return await driver.ownIdentity()
    },

    async list() {
      const all = await bmcs.listReadable()
      return (await members.list()).flatMap(({ id, name }) =>
        all.flatMap(bmc => (bmc.id === id ? [viewOf(id, name, bmc.value)] : [])),
      )
    },

    async set(hostId, settings) {
      const { problem, system, verified, testedFrom } = await test(hostId, settings)
      const name = await nameOf(hostId)
      if (problem !== null || system === null)
        throw new ApiError('verification_failed', `The test from ${testedFrom} failed. ${problem}`)
      if (!verified && !settings.allowUnverified)
        throw new ApiError(
          'verification_failed',
          `No UUID or serial number shows that this BMC belongs to ${name}. Make sure that it does, and set "allowUnverified".`,
        )
      const [access, host] = [await accessOf(hostId, settings), await identityOf(hostId)]
      const bmc: StoredBmc = { ...access, format: 1, id: newId(), powerOn: settings.powerOn, system, host, problem }
      const others = (await members.list()).filter(({ id }) => id !== hostId)
      const isUnique = others.map(({ id, name }) => async () => {
        const other = await bmcs.get(id)
        if (other !== undefined && controlSameServer(bmc, other.value))
          throw new ApiError('in_use', `This BMC is already configured for ${name}. Each host needs its own.`)
        return { reads: [bmcs.condition(id, other?.revision ?? 0)] }
      })
      await transact(core.store, [bmcs.putting(hostId, bmc), ...isUnique])
      return viewOf(hostId, name, bmc)
    },

    async remove(hostId) {
      await nameOf(hostId)
      await transact(core.store, [bmcs.deleting(hostId), powerOns.deleting(hostId)])
    },
  }
}
