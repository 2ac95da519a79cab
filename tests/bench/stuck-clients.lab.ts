import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { onContainer } from '../containers/lab/suite.ts'
import type { ApiClient } from '../lib/api.ts'
import type { StageContext } from '../system/context.ts'
import { memoryMiBOf, processesOf } from './host-processes.ts'
import { startIdleVms } from './idle-vms.ts'
import { sized } from './scale.ts'
import { RESULT, type StuckClients } from './stuck-clients.ts'

const NAME = 'bench-stuck'
const [CONSOLES, STREAMS] = [28, 32]
const STUCK_MS = sized(20_000, 1_000)
const AFTERWARDS_MS = sized(60_000, 0)
/** RFB: the version, no authentication, and a shared screen. */
const HANDSHAKE = [Buffer.from('RFB 003.008\n'), Buffer.of(1), Buffer.of(1)]
/** RFB: all of 720 × 400 pixels, whether they have changed or not. */
const WHOLE_SCREEN = Buffer.from('03000000000002d00190', 'hex')

async function stuckConsole(api: ApiClient, vmId: string): Promise<WebSocket> {
  const url = `${api.url.replace(/^http/, 'ws')}/api/v1/vms/${vmId}/console/vnc`
  const socket = new WebSocket(url, { agent: api.pinned.agent, headers: { origin: api.url, ...api.credentials() } })
  await once(socket, 'message')
  for (const message of HANDSHAKE) {
    socket.send(message)
    await once(socket, 'message')
  }
  socket.pause()
  return socket
}

async function stuckStream(api: ApiClient): Promise<Disposable> {
  const request = get(`${api.url}/api/v1/events`, { agent: api.pinned.agent, headers: api.credentials() })
  const [response] = await once(request, 'response')
  expect(response.statusCode).toBe(200)
  response.on('error', () => {})
  return { [Symbol.dispose]: () => void request.destroy() }
}

const anonymousMiB = () => memoryMiBOf(processesOf(NAME, 'limiquantixd.service', 'limiquantixd').slice(0, 1), 'RssAnon')

/** Returns the memory of the service before the clients leave. */
async function stuckRound(api: ApiClient, vmId: string): Promise<number> {
  using clients = new DisposableStack()
  const consoles: WebSocket[] = []
  while (consoles.length < CONSOLES)
    consoles.push(clients.adopt(await stuckConsole(api, vmId), socket => socket.terminate()))
  for (let count = 0; count < STREAMS; count++) clients.use(await stuckStream(api))
  for (const end = Date.now() + STUCK_MS; Date.now() < end; await delay(100)) {
    for (const socket of consoles) socket.send(WHOLE_SCREEN)
    await api.change('PATCH', `/api/v1/vms/${vmId}`, { tags: [`at-${Date.now()}`] })
  }
  return anonymousMiB()
}

function clientsStage(context: StageContext): void {
  it('is measured before, with and after them', async () => {
    await startIdleVms(context, 1)
    const { id } = await context.vm('idle-1')
    const before = anonymousMiB()
    const during = Math.max(await stuckRound(context.api, id), await stuckRound(context.api, id))
    await delay(AFTERWARDS_MS)
    const result: StuckClients = { before, during, later: anonymousMiB() }
    writeFileSync(RESULT, JSON.stringify(result))
  })
}

onContainer({ title: 'a host with clients that do not read', name: NAME, stages: [clientsStage] })
