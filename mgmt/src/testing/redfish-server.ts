import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { selfSigned } from '../system/openssl.ts'

/** What a BMC controls. */
export interface ControlledServer {
  readonly uuid: string
  /** As Redfish names it: `On`, `Off`, `PoweringOff`. */
  powerState(): string
  /** Does not wait for the power to change. */
  setPower(power: 'on' | 'off'): void
}

export interface RedfishOptions {
  servers: readonly ControlledServer[]
  user: string
  password: string
  resetTypes?: readonly string[]
  /** Lists the reset types in a resource of their own, and redirects paths without a trailing slash. */
  isIndirect?: boolean
}

const SYSTEMS = '/redfish/v1/Systems'
const linkTo = (path: string) => ({ '@odata.id': path })
const failure = (Message: string) => ({ error: { message: 'See below.', '@Message.ExtendedInfo': [{ Message }] } })

/** A BMC with Redfish and a self-signed certificate, on the loopback interface. */
export async function startRedfishServer(options: RedfishOptions) {
  const { servers, resetTypes = ['On', 'ForceOff', 'GracefulShutdown'], isIndirect = false } = options
  const credentials = `Basic ${Buffer.from(`${options.user}:${options.password}`).toString('base64')}`
  const state = { isSilent: false, requests: 0 }

  const describe = (server: ControlledServer, path: string) => {
    const types = isIndirect
      ? { '@Redfish.ActionInfo': `${path}/Info` }
      : { 'ResetType@Redfish.AllowableValues': resetTypes }
    const Actions = { '#ComputerSystem.Reset': { target: `${path}/Power`, ...types } }
    return { ...linkTo(path), UUID: server.uuid, SerialNumber: null, PowerState: server.powerState(), Actions }
  }
  const reset = async (server: ControlledServer, request: IncomingMessage): Promise<[number, object?]> => {
    const { ResetType } = (await json(request)) as { ResetType: string }
    if (!resetTypes.includes(ResetType)) return [400, failure(`${ResetType} is not an acceptable value.`)]
    if (ResetType === 'ForceOff' && server.powerState() === 'Off') return [409, failure('It is already off.')]
    if (ResetType !== 'GracefulShutdown') server.setPower(ResetType === 'ForceOff' ? 'off' : 'on')
    return [204]
  }
  const respond = async (request: IncomingMessage): Promise<[number, object?]> => {
    const path = (request.url ?? '').replace(/\/$/, '')
    if (path === '/redfish/v1') return [200, { Systems: linkTo(SYSTEMS) }]
    if (request.headers.authorization !== credentials) return [401]
    if (path === SYSTEMS) return [200, { Members: servers.map((_, index) => linkTo(`${SYSTEMS}/Node.${index}`)) }]
    const [, index, rest] = /\/Node\.(\d+)(.*)$/.exec(path) ?? []
    const server = servers[Number(index)]
    if (server === undefined) return [404]
    if (request.method === 'POST') return rest === '/Power' ? await reset(server, request) : [405]
    if (rest === '/Info') return [200, { Parameters: [{ Name: 'ResetType', AllowableValues: resetTypes }] }]
    return [200, describe(server, path)]
  }

  const pem = await selfSigned({ commonName: 'bmc', dnsNames: ['bmc.example'], addresses: [] })
  const https = createServer({ key: pem, cert: pem }, async (request, response) => {
    state.requests += 1
    if (state.isSilent) return
    if (isIndirect && !request.url?.endsWith('/'))
      return void response.writeHead(308, { location: `https://bmc.example${request.url}/` }).end()
    const [status, body] = await respond(request)
    response.writeHead(status).end(body && JSON.stringify(body))
  })
  await once(https.listen(0, '127.0.0.1'), 'listening')
  return Object.assign(state, {
    port: (https.address() as AddressInfo).port,
    fingerprint: new X509Certificate(pem).fingerprint256,
    [Symbol.dispose]() {
      https.close().closeAllConnections()
    },
  })
}
