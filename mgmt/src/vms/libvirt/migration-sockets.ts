import { connect as connectTo, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { joinStreams } from '../../core/lib/join-streams.ts'
import { paced } from '../../core/lib/pace.ts'
import { removeTree } from '../../system/files/files.ts'
import { listenOn } from '../../system/libvirt/unix-sockets.ts'
import type { MigrationSockets } from '../../system/libvirt/virsh-migrate.ts'
import { joinRelay, withoutRelay } from '../../system/network/relay.ts'
import { files } from '../domain-xml/spec.ts'
import type { DataChannel, Route } from '../vm.driver.ts'

export const LIBVIRTD = '/run/libvirt/libvirt-sock'
/** virsh closes its connection to the target host itself, just before it exits. */
export const EXIT_MS = 2_000
/** A relay takes a connection over, and must get its first bytes too. */
export const PAUSED = { pauseOnConnect: true }

/** `memory` and `disks` are the same on both hosts: this service listens on them on the source, QEMU on the target. */
export function socketsOf(id: string): MigrationSockets {
  const directory = files.moveSockets(id)
  return {
    source: `${directory}/source`,
    control: `${directory}/control`,
    memory: `${directory}/qemu`,
    disks: `${directory}/disks`,
  }
}

/** The connections to the target host. */
export function channelsTo({ connect, bandwidth, canRelay }: Route, log: (message: string) => void) {
  const streams = new Set<Duplex>()
  // Only the service can hold memory and disks to one exact limit.
  let triesRelay = canRelay && bandwidth.bytesPerSecond() === 0
  let [isRelayed, isClosed] = [false, false]

  const open: typeof connect = async (...which) => {
    const stream = await connect(...which)
    streams.add(stream)
    if (isClosed) stream.destroy()
    return stream
  }

  const leadData = async (socket: Socket, channel: DataChannel) => {
    if (triesRelay) {
      const stream = await open(channel, { isRelayed: true })
      const failure = await joinRelay(stream, socket).catch((error: Error) => error)
      isRelayed ||= failure === undefined
      if (failure === undefined || isClosed) return
      triesRelay = false
      log(withoutRelay(failure))
    }
    joinStreams(socket, await open(channel), paced(bandwidth.pace))
  }

  return {
    open,
    leadData: (socket: Socket, channel: DataChannel) => void leadData(socket, channel).catch(() => socket.destroy()),
    isRelayed: () => isRelayed,
    isClosed: () => isClosed,
    close() {
      isClosed = true
      for (const stream of streams) stream.destroy()
    },
  }
}
export type Channels = ReturnType<typeof channelsTo>

/**
 * Serves the sockets of an outgoing migration.
 *
 * When virsh loses the target host, it resumes the guest on the source host, although that may be running on the target.
 * So it reaches both hosts through this process, and always loses the source host first (ADR 39).
 */
export async function serveSockets(id: string, channels: Channels) {
  const paths = socketsOf(id)

  const close = () => {
    source.close()
    for (const server of others) server.close()
    channels.close()
  }

  const leadControl = async (socket: Socket) => {
    const stream = await channels.open('control')
    if (stream.destroyed) return close()
    for (const event of ['end', 'close']) stream.once(event, () => setTimeout(close, EXIT_MS).unref())
    socket.pipe(stream).pipe(socket, { end: false })
  }

  await removeTree(files.moveSockets(id))
  const source = await listenOn(paths.source, socket => joinStreams(socket, connectTo(LIBVIRTD)), PAUSED)
  const others = await Promise.all([
    listenOn(paths.control, socket => void leadControl(socket).catch(close), PAUSED),
    ...(['memory', 'disks'] as const).map(channel =>
      listenOn(paths[channel], socket => channels.leadData(socket, channel), PAUSED),
    ),
  ])
  return {
    paths,
    async [Symbol.asyncDispose]() {
      close()
      await removeTree(files.moveSockets(id))
    },
  }
}
