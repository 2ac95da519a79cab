import { createHmac } from 'node:crypto'
import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { z } from 'zod'
import type { SetupPort } from '../auth/setup.port.ts'
import { ApiError } from '../core/api/errors.ts'
import { invalidField } from '../core/api/invalid-field.ts'
import type { Core } from '../core/api/ports.ts'
import { openSingleton } from '../core/kinds/record-store.ts'
import { idFromName } from '../core/lib/id.ts'
import { sameText } from '../core/lib/secrets.ts'
import { oneTimeCertificate } from '../system/openssl.ts'
import type { FormerSites } from './former-sites.ts'
import { receive, receiveResult, send, sendError } from './link/messages.ts'
import { accept, dial, fingerprintOf, HANDSHAKE_MS, refuse, UnknownLinkError } from './link/transport.ts'
import { pairingRecord, type SiteRecord } from './site.kind.ts'
import { freeName, type SiteEndpoint } from './site.rules.ts'
import {
  type FormerSite,
  MAX_TEXT,
  type SiteCode,
  type SiteCodeRequest,
  type SiteCreate,
  SiteReport,
} from './site.schema.ts'
import type { SiteStore } from './site.store.ts'

export const PAIRING_PATH = 'pairing'
const VALID_MS = 30 * 60_000
/** Includes a commit at the other site. */
const STEP_MS = 30_000
const NO_CODE = 'The code has expired or was used already. Create a new one at the other site.'

const Proof = z.object({ proof: z.string().max(100) })
const Identity = z.object({ name: z.string().max(MAX_TEXT), hostIds: SiteReport.shape.hostIds })
type Identity = z.infer<typeof Identity>

/** Only the two ends of this TLS session can compute it (RFC 8446, section 7.5), and neither can choose it. */
const bindingOf = (socket: TLSSocket, purpose: string) =>
  socket.exportKeyingMaterial(32, 'EXPORTER-limiquantix-site-pairing-1', Buffer.from(purpose)).toString('hex')

/** Proves that `side` knows the code, on this very connection. Case and punctuation of a typed code are ignored. */
const proofOf = (side: 'client' | 'server', code: string, socket: TLSSocket) =>
  createHmac('sha256', code.toUpperCase().replaceAll(/[^A-Z0-9]/g, ''))
    .update(bindingOf(socket, side))
    .digest('base64url')

export type Pairing = ReturnType<typeof createPairing>

/**
 * Both sides prove that they know the code, and pin the certificates of that connection. The side that dials stores the
 * link first, so whatever it refuses leaves the code valid.
 */
export function createPairing(options: {
  core: Pick<Core, 'store'>
  setup: Pick<SetupPort, 'newCode' | 'attempt'>
  store: SiteStore
  former: Pick<FormerSites, 'take'>
  identity(): Promise<Identity>
  signal: AbortSignal
}) {
  const { core, setup, store, former, identity, signal } = options
  const codes = openSingleton(core.store, pairingRecord)

  const requireNew = (own: Identity, other: Identity) => {
    const overlaps = (hostIds: readonly string[] = []) => hostIds.some(id => other.hostIds.includes(id))
    if (overlaps(own.hostIds))
      throw invalidField('address', 'This address belongs to this site. Enter that of the other site.')
    const known = store.all().find(({ id }) => overlaps(store.contactOf(id)?.report?.hostIds))
    if (known === undefined) return
    const advice = `To pair them again, first remove the site ${known.name} at ${own.name}.`
    throw new ApiError('illegal_state', `These sites have been paired before. ${advice}`)
  }

  const save = async (
    socket: TLSSocket,
    name: string,
    config: Omit<SiteRecord['config'], 'fingerprint'>,
    formerId?: string,
  ) => {
    const fingerprint = fingerprintOf(socket)
    if (fingerprint === undefined) throw new Error('It has shown no certificate.')
    const linkId = idFromName(bindingOf(socket, 'id'))
    const stored = { ...config, fingerprint, ...(formerId && { linkId }) }
    return await store.records.create({ id: formerId ?? linkId, name, config: stored })
  }
  const formerOf = async (wanted: string | undefined) => (wanted === undefined ? undefined : await former.take(wanted))
  const nameFor = (other: Identity, continued: FormerSite | undefined) =>
    freeName(continued?.removedAt ? continued.name : other.name, store.all())

  const ask = async (
    socket: TLSSocket,
    { name, address, code, accepts }: SiteCreate,
    keyPair: string,
    continued?: FormerSite,
  ) => {
    send(socket, { proof: proofOf('client', code, socket) })
    const { proof, ...other } = await receiveResult(socket, Identity.extend(Proof.shape), STEP_MS)
    if (!sameText(proof, proofOf('server', code, socket)))
      throw invalidField('address', 'The host at this address does not know the code.')
    const own = await identity()
    requireNew(own, other)
    const site = await save(socket, name ?? nameFor(other, continued), { address, accepts, keyPair }, continued?.id)
    try {
      send(socket, own)
      await receiveResult(socket, z.null(), STEP_MS)
      return site
    } catch (error) {
      await store.records.delete(site.id)
      throw error
    }
  }

  const respond = async (
    socket: TLSSocket,
    { value, revision }: NonNullable<Awaited<ReturnType<typeof codes.get>>>,
  ) => {
    const { code, accepts, keyPair, formerId } = value
    const { proof } = await receive(socket, Proof, HANDSHAKE_MS)
    const isRight = async () => sameText(proof, proofOf('client', code, socket))
    if (!(await setup.attempt(socket.remoteAddress ?? '', isRight)))
      throw invalidField('code', 'The code is wrong. Only the newest code of the other site is valid.')
    const own = await identity()
    send(socket, { result: { ...own, proof: proofOf('server', code, socket) } })
    const other = await receive(socket, Identity, STEP_MS)
    requireNew(own, other)
    const continued = await formerOf(formerId)
    if (!(await codes.delete(revision))) throw invalidField('code', NO_CODE)
    const site = await save(socket, nameFor(other, continued), { address: null, accepts, keyPair }, formerId)
    send(socket, { result: null })
    return site
  }

  return {
    /** Replaces the previous code. */
    async makeCode({ accepts, formerSite }: SiteCodeRequest): Promise<SiteCode> {
      const formerId = (await formerOf(formerSite))?.id
      const made = { code: setup.newCode(), validUntil: new Date(Date.now() + VALID_MS).toISOString() }
      await codes.put({ ...made, accepts, formerId, keyPair: await oneTimeCertificate() })
      return made
    },

    async pair(endpoint: SiteEndpoint, request: SiteCreate): Promise<SiteRecord> {
      const continued = await formerOf(request.formerSite)
      const keyPair = await oneTimeCertificate()
      const socket = await dial(endpoint, PAIRING_PATH, keyPair, signal).catch((error: Error) => {
        throw error instanceof UnknownLinkError ? invalidField('code', NO_CODE) : invalidField('address', error.message)
      })
      try {
        return await ask(socket, request, keyPair, continued)
      } catch (cause) {
        if (cause instanceof ApiError || !(cause instanceof Error)) throw cause
        throw new ApiError('unavailable', `The other site did not complete the pairing. ${cause.message}`, { cause })
      } finally {
        socket.destroy()
      }
    },

    /** Takes the connection of a site that wants to pair. Undefined if it was refused. */
    async take(outer: Socket): Promise<SiteRecord | undefined> {
      const current = await codes.get()
      if (current === undefined || Date.parse(current.value.validUntil) <= Date.now()) return void refuse(outer)
      const socket = await accept(outer, current.value.keyPair)
      try {
        return await respond(socket, current)
      } catch (error) {
        if (!(error instanceof ApiError)) throw error
        return void sendError(socket, error)
      } finally {
        socket.destroySoon()
      }
    },
  }
}
