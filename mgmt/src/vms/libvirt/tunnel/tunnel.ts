import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { ApiError } from '../../../core/api/errors.ts'
import { joinStreams } from '../../../core/lib/join-streams.ts'
import { readLine } from '../../../core/lib/read-line.ts'
import { succeeds } from '../../../core/lib/succeeds.ts'
import { makeDirectory, modifiedAt, removeTree, replaceFile } from '../../../system/files/files.ts'
import { listenOn } from '../../../system/libvirt/unix-sockets.ts'
import { VirshError } from '../../../system/libvirt/virsh-error.ts'
import type { MigrationOptions } from '../../../system/libvirt/virsh-migrate.ts'
import { startTunnelUnit, stopTunnelUnit } from '../../../system/systemd/tunnel-unit.ts'
import { files } from '../../domain-xml/spec.ts'
import type { Route, TunnelState } from '../../vm.driver.ts'
import { type Channels, PAUSED } from '../migration-sockets.ts'
import { Result, tunnelFiles } from './protocol.ts'

/** The service's side of the tunnel of a migration. */

const exists = async (path: string) => (await modifiedAt(path)) !== undefined

export const hasTunnel = (id: string): Promise<boolean> => exists(tunnelFiles(id).directory)
export const hasSwitched = (id: string): Promise<boolean> => exists(tunnelFiles(id).switched)
export const noteSwitch = (id: string): Promise<void> => replaceFile(tunnelFiles(id).switched, '')

export async function tunnelState(id: string): Promise<TunnelState> {
  if (!(await hasTunnel(id))) return 'none'
  const socket = connect(tunnelFiles(id).status)
  const isOpen = await succeeds(once(socket, 'connect'))
  socket.destroy()
  return isOpen ? 'open' : 'broken'
}

/** Ends all its connections at once. */
export async function closeTunnel(id: string): Promise<void> {
  if (!(await hasTunnel(id))) return
  await stopTunnelUnit(id)
  await removeTree(tunnelFiles(id).directory)
}

export async function openTargetTunnel(id: string): Promise<void> {
  await makeDirectory(tunnelFiles(id).directory, 0o700)
  await startTunnelUnit(id, 'target')
}

/** This begins the migration, whose connections wait for `linkTunnel`. */
export async function openSourceTunnel(id: string, options: MigrationOptions): Promise<void> {
  await makeDirectory(tunnelFiles(id).directory, 0o700)
  await removeTree(files.moveSockets(id))
  // QEMU connects to its socket itself.
  await makeDirectory(files.moveSockets(id), 0o711)
  await replaceFile(tunnelFiles(id).job, JSON.stringify(options), 0o600)
  await startTunnelUnit(id, 'source')
}

/**
 * Leads the links of the source's tunnel to the target host, until nothing more can be sent. Throws `unavailable` when the
 * route ends before, or the tunnel does.
 */
export async function linkTunnel(id: string, channels: Channels, { ended }: Pick<Route, 'ended'>): Promise<void> {
  const { links, status } = tunnelFiles(id)
  const leadControl = async (link: Socket) => joinStreams(link, await channels.open('control'))
  const servers = await Promise.all([
    listenOn(links.control, link => void leadControl(link).catch(() => link.destroy()), PAUSED),
    listenOn(links.memory, link => channels.leadData(link, 'memory'), PAUSED),
  ])
  const socket = connect(status).on('error', () => socket.destroy())
  try {
    const line = await readLine(socket, ended).catch((cause: unknown) => {
      throw new ApiError('unavailable', 'The connection between the hosts was interrupted.', { cause })
    })
    const { error } = Result.parse(JSON.parse(line))
    if (error !== undefined) throw new VirshError('migrate', error)
  } finally {
    socket.destroy()
    for (const server of servers) server.close()
    channels.close()
  }
}
