import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { type Issued, testCa } from '../../../mgmt/src/testing/authority.ts'
import type { SourceConfig } from '../../../mgmt/src/vmware/sources/source.schema.ts'
import { readEnvelope } from '../../../mgmt/src/vmware/vsphere/soap.ts'
import { createApi } from './api.ts'
import { LOGIN, startSimulator } from './simulator.ts'
import { activeLeases, noFaults, type PeerVm, type State } from './state.ts'
import { serveExport, serveFile } from './transfers.ts'
import { addVm, type NewVm, setPower } from './vms.ts'

export type { PeerVm } from './state.ts'
export { keepWriting } from './vms.ts'

type ServerName = 'source' | 'esxi'

export interface PeerOptions {
  /** `vcenter`, `esxi`, or the directory of a recording made with `govc object.save`. */
  model?: string
  /** The address at which clients reach this computer's loopback interface: 10.0.2.2 for hosts in containers. */
  host?: string
}

export type VspherePeer = Awaited<ReturnType<typeof startVspherePeer>>

/** govmomi's simulator behind a proxy that adds disks, exports, paging and faults. A vCenter has its ESXi host on another port. */
export async function startVspherePeer({ model = 'vcenter', host = '127.0.0.1' }: PeerOptions = {}) {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-vsphere-'))
  const [simulator, certificates] = await Promise.all([startSimulator(model, directory), testCa('vcenter.example.org')])
  const faults = noFaults()
  const state: State = {
    simulator,
    esxi: undefined,
    faults,
    vms: new Map(),
    leases: new Map(),
    sessions: new Set(),
    tickets: new Map(),
  }
  const api = createApi(state)
  const requests: { server: ServerName; name: string; headers: IncomingMessage['headers'] }[] = []

  async function serve(server: ServerName, request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const { url = '', method = '', headers } = request
    const body = await buffer(request)
    const call = url === '/sdk' ? await readEnvelope([body]) : undefined
    requests.push({ server, name: call?.name ?? url, headers })
    await faults.before?.(call?.name ?? url)
    if (faults.down.includes(server)) return response.destroy()
    if (faults.overloadedFor > 0) {
      faults.overloadedFor -= 1
      return response.writeHead(503).end('Service Unavailable')
    }
    if (url.startsWith('/nfc/')) return await serveExport(state, request, response)
    if (url.startsWith('/folder/')) return await serveFile(state, request, response, server)
    if (call === undefined) {
      const forwarded = await simulator.forward(method, url, headers, body)
      return forwarded.pipe(response.writeHead(forwarded.statusCode ?? 0, forwarded.headers))
    }
    const reply = await api(call, body, headers.cookie ?? '')
    return response
      .writeHead(reply.status, reply.cookie ? { 'set-cookie': `${reply.cookie}; Path=/` } : {})
      .end(reply.body)
  }

  async function listen(name: ServerName, { key, certificate }: Issued) {
    const server = createServer({ key, cert: certificate, keepAliveTimeout: 60_000 }, (request, response) => {
      serve(name, request, response).catch(error => response.destroy(error))
    })
    server.on('connection', (socket: Socket) => faults.down.includes(name) && socket.destroy())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return { server, port: (server.address() as AddressInfo).port, certificate: new X509Certificate(certificate) }
  }
  const [source, esxi] = [
    await listen('source', certificates.server),
    await listen('esxi', certificates.withoutSubject),
  ]
  if (model !== 'esxi') state.esxi = { host, port: esxi.port, thumbprint: esxi.certificate.fingerprint }
  const config: SourceConfig = {
    address: `${host}:${source.port}`,
    fingerprint: source.certificate.fingerprint256,
    ...LOGIN,
    hostAddresses: [],
  }

  function expireLeases(): void {
    for (const lease of activeLeases(state)) lease.state = 'error'
  }

  return {
    /** With a name, this is the request that creates the source. */
    config,
    faults,
    requests,
    simulator,
    sessions: state.sessions,
    addVm: (wanted: NewVm) => addVm(state, directory, wanted),
    setPower: (vm: PeerVm, power: PeerVm['power']) => setPower(state, vm, power),
    leases: (vm?: PeerVm) => activeLeases(state, vm),
    expireLeases,
    /** Ends all sessions, leases and connections. */
    restart() {
      state.sessions.clear()
      expireLeases()
      for (const { server } of [source, esxi]) server.closeAllConnections()
    },
    async close() {
      for (const { server } of [source, esxi]) server.close().closeAllConnections()
      await simulator.close()
      await rm(directory, { recursive: true, force: true })
    },
  }
}
