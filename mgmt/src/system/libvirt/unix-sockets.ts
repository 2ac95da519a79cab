import { chown, mkdir, rm } from 'node:fs/promises'
import { createServer, type ServerOpts, type Socket } from 'node:net'
import { dirname } from 'node:path'
import { readText } from '../files/files.ts'

/** Listens on a new Unix socket that only root can open. Its directory is created, too. */
export async function listenOn(
  path: string,
  onConnection: (socket: Socket) => void,
  options: ServerOpts = {},
): Promise<{ close(): void }> {
  await mkdir(dirname(path), { recursive: true, mode: 0o755 })
  await rm(path, { force: true })
  const open = new Set<Socket>()
  const server = createServer(options, socket => {
    open.add(socket)
    socket.once('close', () => open.delete(socket)).on('error', () => socket.destroy())
    onConnection(socket)
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen(path, resolve)
  })
  return {
    close() {
      server.close()
      for (const socket of open) socket.destroy()
    },
  }
}

export async function giveToQemu(path: string): Promise<void> {
  const [, uid = '', gid = ''] = /^libvirt-qemu:[^:]*:(\d+):(\d+):/m.exec((await readText('/etc/passwd')) ?? '') ?? []
  if (uid === '') throw new Error('this host has no user for QEMU')
  await chown(path, Number(uid), Number(gid))
}

/** Creates an empty directory in which only QEMU's user can create sockets. */
export async function makeForQemu(directory: string): Promise<void> {
  await rm(directory, { recursive: true, force: true })
  // QEMU's user has to get through the directory above, but not to read it.
  await mkdir(dirname(directory), { recursive: true, mode: 0o711 })
  await mkdir(directory, { mode: 0o700 })
  await giveToQemu(directory)
}
