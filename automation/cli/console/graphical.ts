import { spawn } from 'node:child_process'
import { on, once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createWebSocketStream } from 'ws'
import type { Vm } from '../../../mgmt/api-types.ts'
import { enterScreen, shareScreen } from '../../../mgmt/src/vms/console/viewer/rfb.ts'
import type { Client } from '../../client/client.ts'
import { UsageError } from '../../commands/values.ts'
import { EXIT } from '../exit.ts'
import { print, say } from '../terminal.ts'
import { openConsole } from './socket.ts'
import { connectionFileOf, type Endpoint, findViewer, invocationOf, LOOPBACK } from './viewers.ts'
import { authenticate, newPassword } from './vnc-login.ts'

/** Long enough to type the password. */
const LOGIN_MS = 120_000

/** The VNC server of the VM, after its handshake. */
async function openScreen(client: Client, vm: Vm) {
  const { socket, closed } = openConsole(client, vm.id, 'vnc')
  // `closed` reports the same errors.
  const stream = createWebSocketStream(socket).on('error', () => {})
  const close = () => socket.terminate()
  try {
    await Promise.race([closed, enterScreen(stream, AbortSignal.timeout(LOGIN_MS))])
    return { stream, closed, close }
  } catch (error) {
    close()
    throw error
  }
}

/** Connects a viewer with the screen until either of them ends. */
async function relay(client: Client, vm: Vm, viewer: Socket): Promise<void> {
  const left = new Promise(resolve => viewer.once('close', resolve))
  const { stream, closed, close } = await openScreen(client, vm).catch(error => {
    viewer.destroy()
    throw error
  })
  try {
    await shareScreen(viewer, stream, AbortSignal.timeout(LOGIN_MS))
    stream.pipe(viewer).pipe(stream, { end: false })
    await Promise.race([left, closed.then(() => say(`${vm.name} has closed its console.`))])
  } finally {
    close()
    viewer.destroy()
  }
}

/** A local port, whose server emits `viewer` after each login. The password keeps out other users of this computer. */
async function listen(client: Client, vm: Vm, port: number) {
  // A viewer could not show why the host refuses the console.
  const probe = await openScreen(client, vm)
  probe.close()
  const password = newPassword()
  const server = createServer({ noDelay: true }, socket => {
    // A connection that never logs in must not keep lqx running.
    socket.unref().on('error', () => socket.destroy())
    authenticate(socket, password, AbortSignal.timeout(LOGIN_MS)).then(
      () => server.emit('viewer', socket) || socket.destroy(),
      () => socket.destroySoon(),
    )
  })
  await once(server.listen(port, LOOPBACK), 'listening').catch((error: NodeJS.ErrnoException) => {
    throw new UsageError(`Cannot listen on port ${port} (${error.code}). --listen 0 picks a free port.`)
  })
  return { server, endpoint: { port: (server.address() as AddressInfo).port, password } }
}

/** Serves any number of viewers until the user interrupts it. */
export async function listenForViewers(client: Client, vm: Vm, port: number): Promise<void> {
  const { server, endpoint } = await listen(client, vm, port)
  print(`Address: ${LOOPBACK}:${endpoint.port}\nPassword: ${endpoint.password}`)
  say(`Connect a VNC client to see ${vm.name}. Press Ctrl+C to stop.`)
  for await (const [viewer] of on(server, 'viewer')) relay(client, vm, viewer).catch(error => say(error.message))
}

function list(directory: string): string[] {
  try {
    return readdirSync(directory)
  } catch {
    return []
  }
}

/** Rejects if the program fails. One that succeeds may only have launched the real viewer, so that is not an end. */
function launch(program: string, title: string, endpoint: Endpoint): Promise<never> {
  const directory = mkdtempSync(join(tmpdir(), 'lqx-console-'))
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }))
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(EXIT.interrupted))
  const file = join(directory, 'console.vv')
  writeFileSync(file, connectionFileOf(title, endpoint), { mode: 0o600 })
  const { args, env, mayAsk } = invocationOf(program, endpoint, file)
  if (mayAsk) say(`If the viewer asks for a password, enter ${endpoint.password}`)
  const child = spawn(program, args, { env: { ...process.env, ...env }, stdio: ['ignore', 'ignore', 'inherit'] })
  child.unref()
  return new Promise((_, reject) => {
    child.on('error', ({ code }: NodeJS.ErrnoException) => reject(new UsageError(`Cannot start ${program} (${code}).`)))
    child.on('exit', (code, signal) => {
      if (code !== 0) reject(new Error(`${program} ended before it connected (${signal ?? `exit code ${code}`}).`))
    })
  })
}

/** Starts a VNC client, and returns when its window is closed. */
export async function openViewer(client: Client, vm: Vm, chosen: string | undefined): Promise<void> {
  const program = chosen || findViewer({ platform: process.platform, env: process.env, list })
  if (!program)
    throw new UsageError('No VNC client was found. Install virt-viewer or TigerVNC, or use --viewer or --listen.')
  const { server, endpoint } = await listen(client, vm, 0)
  try {
    const connected = once(server, 'viewer', { signal: AbortSignal.timeout(LOGIN_MS) }).catch(() => {
      throw new Error(`${program} did not connect. Use --listen, and connect it yourself.`)
    })
    const [viewer] = await Promise.race([connected, launch(program, vm.name, endpoint)])
    say(`Connected to the screen of ${vm.name}. Close the viewer to leave.`)
    await relay(client, vm, viewer)
  } finally {
    server.close()
  }
}
