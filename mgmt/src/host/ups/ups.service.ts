import { ApiError, notFound } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { NutClient, NutTarget } from '../../system/network/nut.ts'
import { parseUpsAddress } from './address.rules.ts'
import { type Outage, type OutageContext, openOutage } from './outage.ts'
import { type StoredUps, upsRecord } from './ups.kind.ts'
import { decide, observe, type Supply } from './ups.rules.ts'
import { type HostUps, UpsUpdate } from './ups.schema.ts'

const POLL_MS = { normal: 5_000, inOutage: 1_000 }
const NONE: StoredUps = { ...UpsUpdate.parse({ devices: [] }), password: '' }

interface Followed {
  settings: StoredUps
  revision: number
  clients: { address: string; client: NutClient }[]
  supplies: Supply[]
  outage: Outage
}

function toStore({ password, ...wanted }: UpsUpdate, current: StoredUps): StoredUps {
  if (wanted.user === '' && password) throw invalidField('user', 'Enter the user name that the password belongs to.')
  if (wanted.user === '' || wanted.devices.length === 0) return { ...wanted, user: '', password: '' }
  if (password) return { ...wanted, password }
  // Otherwise whoever may change the settings could have the stored password sent to a server of their own.
  if (wanted.user !== current.user || wanted.devices.some(device => !current.devices.includes(device)))
    throw invalidField('password', 'Enter the password, because the UPS or the user name is new.')
  return { ...wanted, password: current.password }
}

export function createUpsService(context: OutageContext, connect: (target: NutTarget) => NutClient) {
  const { core, ports } = context
  const records = openRecords(core.hostStore, upsRecord)
  const workers = core.workers.group()
  const hosts = new Map<string, Followed>()

  const require = (hostId: string): Followed => {
    const host = hosts.get(hostId)
    if (host === undefined) throw notFound('host', hostId)
    return host
  }
  const clientsFor = ({ devices, user, password }: StoredUps) =>
    devices.flatMap(address => {
      const target = parseUpsAddress(address)
      return 'problem' in target ? [] : { address, client: connect({ ...target, user, password }) }
    })
  const decisionOf = ({ supplies, settings }: Followed) => decide(supplies, settings, performance.now())

  const actor = workers.addKeyed('power-outage', {
    title: 'Shutting down for a power outage, and starting again',
    maxRetryMs: POLL_MS.normal,
    mayHang: true,
    async run(hostId, { signal }) {
      const host = require(hostId)
      await host.outage.advance(decisionOf(host), host.settings.devices, signal)
    },
  })

  const reader = workers.addKeyed('ups', {
    title: 'Reading the status of the UPS',
    mayHang: true,
    async run(hostId, { again }) {
      const host = require(hostId)
      const { clients, supplies: before } = host
      const supplies = await Promise.all(
        clients.map(async ({ address, client }) => {
          const response = await client.read().catch((error: Error) => ({ error: error.message }))
          return observe(
            address,
            before.find(({ device }) => device.address === address),
            response,
            performance.now(),
          )
        }),
      )
      // The settings have changed meanwhile, which has requested another run.
      if (clients !== host.clients) return
      host.supplies = supplies
      if (supplies.some(({ device }, at) => device.status !== before[at]?.device.status))
        core.events.resource('hosts', hostId, 'updated')
      const isFailing = 'reason' in decisionOf(host)
      if (isFailing) host.outage.interruptRestart()
      const isInOutage = isFailing || !host.outage.isOver()
      if (isInOutage) actor.wake(hostId)
      if (clients.length > 0) again(isInOutage ? POLL_MS.inOutage : POLL_MS.normal)
    },
  })

  const get = async (hostId: string): Promise<{ settings: HostUps; revision: number }> => {
    const { settings, revision, supplies, outage } = require(hostId)
    const { password: _, ...config } = settings
    const state = {
      devices: supplies.map(({ device }) => device),
      phase: outage.phase(),
      startPositions: await outage.startPositions(),
    }
    return { settings: { config, state }, revision }
  }

  return {
    get,

    /** Responds with a first reading, so that a mistake shows at once. */
    async set(hostId: string, wanted: UpsUpdate, ifRevision: (revision: number) => void): Promise<HostUps> {
      const host = require(hostId)
      ifRevision(host.revision)
      const settings = toStore(wanted, host.settings)
      const revision = await records.put(hostId, settings)
      if (revision === undefined) throw new ApiError('etag_mismatch', 'These settings were changed by someone else.')
      for (const { client } of host.clients) client.close()
      Object.assign(host, { settings, revision, clients: clientsFor(settings) })
      await reader.run(hostId)
      core.events.resource('hosts', hostId, 'updated')
      return (await get(hostId)).settings
    },

    whyNoVms(hostId: string): string | undefined {
      const phase = hosts.get(hostId)?.outage.phase() ?? 'normal'
      return phase === 'normal'
        ? undefined
        : `${ports.hosts.hostName(hostId)} is waiting for mains power and a charged UPS`
    },

    async start() {
      for (const hostId of ports.hosts.hostIds()) {
        const { value: settings = NONE, revision = 0 } = (await records.get(hostId)) ?? {}
        const outage = await openOutage(context, hostId)
        hosts.set(hostId, { settings, revision, clients: clientsFor(settings), supplies: [], outage })
        reader.wake(hostId)
      }
    },
    async close() {
      await workers.close()
      for (const { client } of [...hosts.values()].flatMap(({ clients }) => clients)) client.close()
    },
  }
}
export type UpsService = ReturnType<typeof createUpsService>
