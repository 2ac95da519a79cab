import { z } from 'zod'
import type { SetupPort } from '../../auth/setup.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import type { RawRecord } from '../../core/kinds/scope.rules.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { HostNamePort, HostPort, HostStatePort } from '../../host/overview/host.port.ts'
import { nestedWitnessWarning, vmOfHost } from '../../model/members/role.rules.ts'
import type { GuestPort } from '../../vms/vm.port.ts'
import type { JoinCode, JoinPlan, JoinRequest } from '../cluster.schema.ts'
import { whyNotAtLevel } from '../level/level.rules.ts'
import type { Levels } from '../level/levels.ts'
import type { LocalActions } from '../membership/local-actions.ts'
import type { Roles } from '../roles/roles.ts'
import { whyNotWitness } from '../roles/witness-records.ts'
import type { JoinCodes } from './codes.ts'
import { incompatibilities, type RecordPlan, recordPlan } from './join.plan.ts'
import {
  JoinAdmission,
  JoinedHost,
  type JoinInventory,
  JoinOverview,
  type PairingRequest,
  type PairingResponse,
} from './join.schema.ts'
import type { PairingService, Partner } from './pairing.service.ts'
import { sameCode } from './proof.ts'

/** Time for creating a cluster, and for copying thousands of records. */
const FORM_MS = 120_000
const JOIN_MS = 600_000

const Plan = z.object({
  host: z.object({ id: z.string(), name: z.string(), version: z.string(), vms: z.number() }),
  changes: z.array(z.string()),
  obstacles: z.array(z.string()),
  warnings: z.array(z.string()).optional(),
})

const AS_WITNESS = 'The host becomes a witness: it votes, but runs no VMs and uses no pools or VM networks.'

export interface JoinService {
  /** The current code of this host, if any. */
  code(): JoinCode | undefined
  newCode(): JoinCode
  /** The changes on the host at this address when it joins this one, or on this one when it joins that. */
  plan(access: JoinRequest, joins: Partner['joins']): Promise<JoinPlan>
  /** Adds the host at this address to this host's cluster, which is created first if there is none. */
  add(access: JoinRequest, requestor: Requestor): Promise<Task>
  /** Joins the cluster of the host at this address. */
  join(access: JoinRequest, requestor: Requestor): Promise<Task>
  /**
   * Joins from the setup page. The code on this host's screen proves that the user is its owner. Throws `forbidden`,
   * `illegal_state`, `rate_limited`.
   */
  setUp(access: JoinRequest & { setupCode: string }, address: string): Promise<JoinedHost>
  /** Requests of the other host, which its token authenticates. */
  readonly partner: {
    pair(request: PairingRequest, address: string): Promise<PairingResponse>
    overview(token: string): Promise<JoinOverview>
    admit(token: string): Promise<JoinAdmission>
    plan(token: string): Promise<JoinPlan>
    join(token: string): Promise<JoinedHost>
  }
}

export function createJoinService(
  core: Core,
  options: {
    pairing: PairingService
    codes: JoinCodes
    setup: SetupPort
    local: LocalActions
    levels: Levels
    roles: Roles
    guests: () => GuestPort
    hosts: () => HostPort & HostNamePort & HostStatePort
    /** Checks now whether a member responds. */
    contact: (hostId: string) => Promise<void>
  },
): JoinService {
  const { pairing, codes, setup, local, levels, roles, guests, hosts, contact } = options
  /** The feature level that each joining host has checked itself against. */
  const shownLevels = new Map<string, number>()

  const overview = async ({ id: joiningId, role, newName }: Partner): Promise<JoinOverview> => {
    const { name: hostName, version, level } = local.self()
    const inventory = await local.inventory(joiningId)
    const current = levels.current()
    shownLevels.set(joiningId, current)
    const time = new Date().toISOString()
    const host = { hostId: core.hostId, hostName, version, time }
    return {
      ...host,
      level: current + 1,
      levels: { current, supported: level },
      inventory,
      ...(role && { role }),
      ...(newName && { newName }),
    }
  }

  /** The cluster that this host is to join, with the role and name that were chosen on either side. */
  const overviewOf = async (partner: Partner): Promise<JoinOverview> => {
    const there = await partner.request('/cluster/pairing/overview', JoinOverview)
    return { ...there, role: partner.role ?? there.role, newName: partner.newName ?? there.newName }
  }
  const warningsFor = ({ role, inventory }: JoinOverview): string[] => {
    if (role !== 'witness') return []
    const { name, state } = hosts().get(core.hostId).host
    const vm = vmOfHost(state.nics, inventory.macs)
    return vm === undefined ? [] : [nestedWitnessWarning(name, vm)]
  }

  /** The plan for this host's records in the cluster of `there`. */
  const planner = async (there: JoinOverview) => {
    const { name, version, level } = local.self()
    // A new host is often added the moment it responds, before its hypervisor has started.
    const hasVms = (await local.records()).some(({ kind }) => kind === 'vms')
    const running = new Set(hasVms ? (await guests().running(core.hostId)).map(({ id }) => id) : [])
    const obstacles = incompatibilities(
      { name: there.hostName, version: there.version, level: there.levels.supported, timeMs: Date.parse(there.time) },
      { id: core.hostId, name, version, level, timeMs: Date.now() },
      there.inventory.hostIds,
    )
    if (local.isMember()) obstacles.push(`${name} already belongs to a cluster. Remove it from that cluster first.`)
    const isWitness = there.role === 'witness'
    return (inventory: JoinInventory, records: readonly RawRecord[]): RecordPlan => {
      const plan = recordPlan(inventory, {
        id: core.hostId,
        name,
        newName: there.newName,
        records,
        isOff: id => !running.has(id),
      })
      // Now, because a feature of a higher level may have been used since the first check.
      const own = { name, supported: level, confirmed: levels.confirmed.get(), used: levels.used() }
      const ofLevel = whyNotAtLevel({ name: there.hostName, current: there.levels.current }, own)
      const ofRole = isWitness ? whyNotWitness(name, records) : []
      return {
        ...plan,
        isWitness,
        changes: isWitness ? [AS_WITNESS, ...plan.changes] : plan.changes,
        obstacles: [...obstacles, ...ofLevel, ...ofRole, ...plan.obstacles],
      }
    }
  }

  const planWith = async (partner: Partner): Promise<JoinPlan> => {
    const there = await overviewOf(partner)
    const records = await local.records()
    const { changes, obstacles } = (await planner(there))(there.inventory, records)
    const { version } = local.self()
    const name = there.newName ?? local.self().name
    const vms = records.filter(({ kind }) => kind === 'vms').length
    return { host: { id: core.hostId, name, version, vms }, changes, obstacles, warnings: warningsFor(there) }
  }

  const joinWith = async (partner: Partner, log: (message: string) => void): Promise<JoinedHost> => {
    log(`Checking compatibility with the cluster of ${partner.name}`)
    const there = await overviewOf(partner)
    const plan = await planner(there)
    const { obstacles } = plan(there.inventory, await local.records())
    if (obstacles.length > 0) throw new ApiError('illegal_state', obstacles.join(' '))
    log('Requesting a certificate from the cluster')
    const admission = await partner.request('/cluster/pairing/admission', JoinAdmission, FORM_MS)
    log('Copying the records of this host')
    const enter = () => levels.limitedTo(there.levels.current, () => local.enter(admission, plan))
    const { changes, hostName } = await (there.role === 'witness' ? roles.joinAsWitness(enter) : enter())
    for (const change of changes) log(change)
    // The record has the new name already, the machine does not.
    if (hostName !== hosts().hostName(core.hostId)) await hosts().setHostName(hostName)
    codes.spend()
    await setup.joined()
    core.log.info({ clusterId: admission.clusterId }, 'this host has joined a cluster')
    return { hostId: core.hostId, name: hostName }
  }

  const refuseMember = () => {
    if (local.isMember())
      throw new ApiError('illegal_state', 'This host already belongs to a cluster. Remove it from that cluster first.')
  }

  /** For callers that wait for the result. */
  const joinAs = async (partner: Partner): Promise<JoinedHost> => {
    refuseMember()
    const targets = [{ kind: 'members' as const, id: core.hostId, name: local.self().name }]
    const spec = { kind: 'cluster.join', title: `Join ${local.self().name} to the cluster`, targets }
    let joined: JoinedHost | undefined
    const task = await core.tasks.start({ ...spec, requestor: partner.name }, async ({ log }) => {
      joined = await joinWith(partner, log)
    })
    const { error } = await core.tasks.wait(task.id)
    if (joined === undefined) throw new ApiError('illegal_state', error?.message ?? 'The host did not join.')
    return joined
  }

  return {
    code: codes.current,
    newCode: codes.make,

    async plan(access, joins) {
      const partner = await pairing.pair(access, joins === 'they' ? 'add' : 'join')
      if (joins === 'we') return await planWith(partner)
      return await partner.request('/cluster/pairing/plan', Plan)
    },

    async add(access, { name: requestor }) {
      const partner = await pairing.pair(access, 'add')
      const wanted = access.hostName ?? partner.name
      const targets = [{ kind: 'members' as const, id: partner.id, name: wanted }]
      const title = `Add ${access.role === 'witness' ? 'witness' : 'host'} ${wanted}`
      return await core.tasks.start({ kind: 'cluster.add', title, targets, requestor }, async task => {
        if (!local.isMember()) {
          task.log('Checking compatibility')
          const { obstacles } = await partner.request('/cluster/pairing/plan', Plan)
          if (obstacles.length > 0) throw new ApiError('illegal_state', obstacles.join(' '))
          task.log('Creating the cluster')
          await local.form()
        }
        task.log(`${wanted} is joining the cluster`)
        const { name } = await partner.request('/cluster/pairing/join', JoinedHost, JOIN_MS)
        // Its record exists before it listens, so a request in between has marked it as not responding.
        await contact(partner.id)
        task.log(`${name} has joined the cluster`)
      })
    },

    async join(access, { name: requestor }) {
      refuseMember()
      const partner = await pairing.pair(access, 'join')
      const targets = [{ kind: 'members' as const, id: core.hostId, name: local.self().name }]
      const title = `Join the cluster of ${partner.name}`
      return await core.tasks.start({ kind: 'cluster.join', title, targets, requestor }, async task => {
        await joinWith(partner, task.log)
      })
    },

    async setUp({ setupCode, ...access }, address) {
      const code = setup.code()
      if (code === undefined) throw new ApiError('illegal_state', 'This host is already set up. Log in instead.')
      if (!(await setup.attempt(address, async () => sameCode(setupCode, code))))
        throw new ApiError('forbidden', "This is not the setup code. It is shown on the host's screen.")
      return await joinAs(await pairing.pair(access, 'join'))
    },

    partner: {
      pair: pairing.accept,
      overview: async token => await overview(pairing.require(token, 'they')),
      async admit(token) {
        const partner = pairing.require(token, 'they')
        // Without an account, the first visitor would become the administrator of both.
        if (setup.code() !== undefined) throw new ApiError('illegal_state', 'Set up this host first, then join it.')
        await local.form()
        await levels.holdFor(partner, shownLevels.get(partner.id) ?? 0, JOIN_MS)
        shownLevels.delete(partner.id)
        codes.spend()
        return await local.admission()
      },
      plan: async token => await planWith(pairing.require(token, 'we')),
      join: async token => await joinAs(pairing.require(token, 'we')),
    },
  }
}
