import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import type { TLSSocket } from 'node:tls'
import { z } from 'zod'
import { explainConnection } from '../network/connection-error.ts'
import { readResponse } from '../network/http-client.ts'
import { connectUnverified } from '../network/pinned-https.ts'
import type { Identity, Login, Power, Session } from './session.ts'

/** Redfish (DMTF DSP0266) with basic authentication, which leaves no session behind on the BMC. */

export interface RedfishLogin extends Login {
  /** SHA-256 of the only accepted certificate. */
  fingerprint: string
}

const ROOT = '/redfish/v1/'
const MAX_BYTES = 1024 * 1024
const MAX_REDIRECTS = 3
/** More than an enclosure of blades has. */
const MAX_SYSTEMS = 64

const Link = z.object({ '@odata.id': z.string() }).transform(link => link['@odata.id'])
const ServiceRoot = z.object({ Systems: Link })
const Collection = z.object({ Members: z.array(Link) })
const Reset = z.object({
  target: z.string(),
  'ResetType@Redfish.AllowableValues': z.array(z.string()).nullish(),
  '@Redfish.ActionInfo': z.string().nullish(),
})
const System = z.object({
  UUID: z.string().nullish(),
  SerialNumber: z.string().nullish(),
  PowerState: z.string().nullish(),
  Actions: z.object({ '#ComputerSystem.Reset': Reset.optional() }).optional(),
})
type System = z.infer<typeof System>
const ActionInfo = z.object({
  Parameters: z.array(z.object({ Name: z.string(), AllowableValues: z.array(z.string()).nullish() })),
})
const Failure = z.object({
  error: z.object({
    message: z.string().optional(),
    '@Message.ExtendedInfo': z.array(z.object({ Message: z.string().optional() })).optional(),
  }),
})

type Endpoint = Pick<Login, 'host' | 'port'>

function explain(error: unknown, { host, port }: Endpoint, signal: AbortSignal): Error {
  if (!signal.aborted) return explainConnection(error, { server: host, port })
  return new Error(`${host} is not responding on port ${port}. Check the address, and the network to the BMC.`)
}

const connect = (endpoint: Endpoint, signal: AbortSignal): Promise<TLSSocket> =>
  connectUnverified(endpoint.host, endpoint.port, signal).catch(error => {
    throw explain(error, endpoint, signal)
  })

/** The SHA-256 fingerprint of the certificate that a BMC presents. Nothing is sent to it. */
export async function readFingerprint(endpoint: Endpoint, signal: AbortSignal): Promise<string> {
  const socket = await connect(endpoint, signal)
  const { fingerprint256 } = socket.getPeerCertificate()
  socket.destroy()
  return fingerprint256
}

/** Undefined for anything but JSON, such as an error page. */
async function bodyOf(response: IncomingMessage): Promise<unknown> {
  const { body } = await readResponse(response, MAX_BYTES)
  try {
    return JSON.parse(body.toString())
  } catch {
    return undefined
  }
}

async function exchange(login: RedfishLogin, link: string, content: object | undefined, signal: AbortSignal) {
  const { host, port, user, password } = login
  const socket = await connect(login, signal)
  if (socket.getPeerCertificate().fingerprint256 !== login.fingerprint) {
    socket.destroy()
    throw new Error('The certificate of the BMC has changed. Edit the BMC, and confirm its new certificate.')
  }
  try {
    // Whichever host a link names, the password goes only to this one.
    const { pathname, search } = new URL(link, 'https://bmc')
    const payload = content && Buffer.from(JSON.stringify(content))
    const headers = {
      accept: 'application/json',
      authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`,
      'OData-Version': '4.0',
      ...(payload && { 'Content-Type': 'application/json', 'Content-Length': payload.length }),
    }
    const target = { host, port, defaultPort: 443, path: `${pathname}${search}`, method: payload ? 'POST' : 'GET' }
    signal.throwIfAborted()
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ ...target, headers, signal, createConnection: () => socket }, resolve)
        .on('error', reject)
        .end(payload)
    })
    return { status: response.statusCode ?? 0, location: response.headers.location, body: await bodyOf(response) }
  } catch (error) {
    throw explain(error, login, signal)
  } finally {
    socket.destroy()
  }
}

const NO_REDFISH = 'No Redfish service was found at this address. Enable Redfish in the BMC, or use IPMI.'

function refusal(status: number, body: unknown): Error {
  if (status === 401) return new Error('The BMC rejected the user name or password.')
  if (status === 403) return new Error('The user lacks a privilege. Give it the role Operator in the BMC.')
  if (status === 404) return new Error(NO_REDFISH)
  const error = Failure.safeParse(body).data?.error
  const detail = error?.['@Message.ExtendedInfo']?.[0]?.Message ?? error?.message
  return new Error(`The BMC responded with status ${status}${detail ? `: ${detail.slice(0, 300)}` : '.'}`)
}

async function send(login: RedfishLogin, link: string, content: object | undefined, signal: AbortSignal) {
  for (let next = link, redirects = 0; ; redirects++) {
    const { status, location, body } = await exchange(login, next, content, signal)
    if (status >= 200 && status < 300) return body
    // Some BMCs insist on a trailing slash.
    const isRedirect = [301, 302, 307, 308].includes(status) && redirects < MAX_REDIRECTS
    if (!isRedirect || location === undefined) throw refusal(status, body)
    next = location
  }
}

const identityOf = ({ UUID, SerialNumber }: System): Identity => ({ uuid: UUID ?? '', serial: SerialNumber ?? '' })

function powerOf({ PowerState }: System): Power {
  const power = PowerState?.toLowerCase()
  return power === 'on' || power === 'off' ? power : 'changing'
}

/** `isWanted` selects the server when the BMC manages several. */
export async function openRedfish(
  login: RedfishLogin,
  isWanted: (identity: Identity) => boolean,
  signal: AbortSignal,
): Promise<Session> {
  const get = async <T>(link: string, schema: z.ZodType<T>, signal: AbortSignal): Promise<T> => {
    const { data } = schema.safeParse(await send(login, link, undefined, signal))
    if (data === undefined) throw new Error(NO_REDFISH)
    return data
  }
  const findSystem = async () => {
    const { Members } = await get((await get(ROOT, ServiceRoot, signal)).Systems, Collection, signal)
    for (const link of Members.slice(0, MAX_SYSTEMS)) {
      const system = await get(link, System, signal)
      if (Members.length === 1 || isWanted(identityOf(system))) return { link, system }
    }
    throw new Error(`The BMC manages ${Members.length} servers, and none is this host. Check the address.`)
  }
  /** Undefined when the BMC does not list them. */
  const resetTypesOf = async (reset: z.infer<typeof Reset>) => {
    const [listed, link] = [reset['ResetType@Redfish.AllowableValues'], reset['@Redfish.ActionInfo']]
    if (listed || !link) return listed ?? undefined
    const info = await get(link, ActionInfo, signal).catch(() => undefined)
    return info?.Parameters.find(({ Name }) => Name === 'ResetType')?.AllowableValues ?? undefined
  }

  const { link, system } = await findSystem()
  const reset = system.Actions?.['#ComputerSystem.Reset']
  const types = reset && (await resetTypesOf(reset))
  const power = powerOf(system)
  // Some BMCs list only what is possible in the current state.
  if (reset === undefined || (power === 'on' && types?.includes('ForceOff') === false))
    throw new Error('The BMC cannot force this server off through Redfish. Update its firmware, or use IPMI.')
  const on = types?.includes('ForceOn') && !types.includes('On') ? 'ForceOn' : 'On'
  return {
    identity: identityOf(system),
    power,
    readPower: async signal => powerOf(await get(link, System, signal)),
    async setPower(power, signal) {
      await send(login, reset.target, { ResetType: power === 'on' ? on : 'ForceOff' }, signal)
    },
  }
}
