import { connect, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { joinStreams } from '../../../core/lib/join-streams.ts'
import { readLine } from '../../../core/lib/read-line.ts'
import { Resumable } from '../../../core/lib/resumable.ts'
import { readTextNow } from '../../../system/files/files.ts'
import { giveToQemu, listenOn } from '../../../system/libvirt/unix-sockets.ts'
import { Virsh } from '../../../system/libvirt/virsh.ts'
import { VirshError } from '../../../system/libvirt/virsh-error.ts'
import { type MigrationOptions, migrate } from '../../../system/libvirt/virsh-migrate.ts'
import { notify, readSupervision } from '../../../system/systemd/systemd-notify.ts'
import { EXIT_MS, LIBVIRTD, socketsOf } from '../migration-sockets.ts'
import { type Result, tunnelFiles } from './protocol.ts'

/**
 * `limiquantixd tunnel source|target VM`: holds the connections of virsh and QEMU during a migration that may switch to
 * post-copy, so that neither notices a broken link or a restarted service (ADR 209).
 */

const REDIAL_MS = 200
/** For libvirt to complete a migration whose memory has arrived. */
const COMPLETION_MS = 30_000

const [side, vmId = ''] = process.argv.slice(3)
const files = tunnelFiles(vmId)
const sockets = { ...socketsOf(vmId), source: files.source, control: files.control }

const closeOf = (socket: Socket) => new Promise<void>(resolve => socket.once('close', () => resolve()))
const announce = () => notify(readSupervision(process.env, process.pid), ['READY=1'])
const hasSwitched = () => readTextNow(files.switched) !== undefined

/** Each link begins with a line that names its connection. */
async function serveTarget(): Promise<void> {
  const connections = new Map<string, Resumable>()
  const open = (path: string) => {
    const local = connect(path)
    const connection = new Resumable(local)
    void connection.peerEnded.then(() => local.end())
    return connection
  }
  const accept = async (link: Socket, path: string) => {
    const name = await readLine(link)
    const connection = connections.get(name) ?? open(path)
    connections.set(name, connection)
    connection.attach(link)
  }
  await listenOn(files.links.control, link => void accept(link, LIBVIRTD).catch(() => link.destroy()))
  await listenOn(files.links.memory, link => void accept(link, sockets.memory).catch(() => link.destroy()))
  await listenOn(files.status, socket => socket.resume())
  await announce()
}

let count = 0

/** Keeps a link open for a connection until the other end has closed, and resolves then. */
function carry(local: Socket, path: string): Promise<void> {
  const [connection, name] = [new Resumable(local), `${++count}\n`]
  let isOver = false
  const dial = async () => {
    while (!isOver) {
      const link = connect(path)
      link.write(name)
      connection.attach(link)
      await closeOf(link)
      await delay(REDIAL_MS)
    }
  }
  void dial()
  return connection.peerEnded.then(() => {
    isOver = true
  })
}

async function serveSource(): Promise<void> {
  const options: MigrationOptions = JSON.parse(readTextNow(files.job) ?? '')
  const result = Promise.withResolvers<Result>()
  const memory: { closed: Promise<void>; ended: Promise<void> }[] = []
  const hasTargetClosed = Promise.withResolvers<void>()

  const source = await listenOn(sockets.source, socket => joinStreams(socket, connect(LIBVIRTD)))
  const control = await listenOn(sockets.control, async socket => {
    await carry(socket, files.links.control)
    // virsh must lose this host first: see `serveSockets`.
    await delay(EXIT_MS)
    source.close()
    control.close()
  })
  await listenOn(sockets.memory, async socket => {
    const ended = carry(socket, files.links.memory)
    memory.push({ closed: closeOf(socket), ended })
    await ended
    // When the last pages fail to arrive, QEMU resumes the guest here, even though it has run on the target host.
    if (!hasSwitched()) socket.end()
    else void Promise.all(memory.map(each => each.ended)).then(() => hasTargetClosed.resolve())
  })
  await giveToQemu(sockets.memory)
  await listenOn(files.status, socket => {
    void result.promise.then(value => socket.end(`${JSON.stringify(value)}\n`))
  })
  await announce()

  void hasTargetClosed.promise
    .then(() => delay(COMPLETION_MS))
    .then(() => result.resolve({ error: 'the target host has closed the connection' }))
  const outcome = await migrate(new Virsh(), vmId, sockets, options).then(
    () => ({}),
    (error: unknown) => ({ error: error instanceof VirshError ? error.reason : String(error) }),
  )
  // After a restart of either libvirtd, the two QEMUs continue without virsh.
  if (hasSwitched()) await Promise.all(memory.map(({ closed, ended }) => Promise.race([closed, ended])))
  result.resolve(outcome)
}

void (side === 'source' ? serveSource() : serveTarget()).catch((error: unknown) => {
  process.stderr.write(`${String(error)}\n`)
  process.exit(1)
})
