import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { DiskSource } from '../../backups/repository.port.ts'
import { start } from '../../system/exec.ts'
import { setLength } from '../../system/files/files.ts'
import { linesOf } from '../../system/lines.ts'
import { NbdClient } from '../../system/nbd/client.ts'
import { ALLOCATION } from '../../system/nbd/wire.ts'
import { CHANGES } from '../../vms/backup/driver/backup-xml.ts'
import { beginViews, endViews, type Monitor, viewName } from '../../vms/backup/driver/direct-views.ts'
import { DISK_BYTES, guestWrite } from './guest.ts'

const DISKS = ['vda', 'vdb']

/** QEMU's block layer with the guest's two disks, which stay in `directory`. Its bitmaps end with it. */
export async function startSourceQemu(directory: string, guest: { written: number }) {
  const path = (name: string) => join(directory, name)
  for (const disk of DISKS) if (!existsSync(path(disk))) await setLength(path(disk), DISK_BYTES, 'wx')
  const socket = path('source.sock')
  await rm(socket, { force: true })
  const { signal } = new AbortController()
  const args = DISKS.flatMap(disk => [
    `--blockdev=raw,node-name=${disk},file.driver=file,file.filename=${path(disk)},cache.no-flush=on`,
    `--export=nbd,id=${disk},node-name=${disk},writable=on`,
  ])
  const server = ['--chardev=stdio,id=qmp', '--monitor=qmp', `--nbd-server=addr.type=unix,addr.path=${socket}`]
  const child = start('qemu-storage-daemon', [...server, ...args], { signal })
  const closed = new Promise(resolve => child.once('exit', resolve))
  child.stderr.resume()
  const lines = linesOf(child.stdout)
  const qmp = async (execute: string, given: object = {}) => {
    child.stdin.write(JSON.stringify({ execute, arguments: given }))
    for (;;) {
      const reply = JSON.parse((await lines.next()).value)
      if (reply.error) throw new Error(`${execute}: ${reply.error.desc}`)
      if (reply.return) return reply.return
    }
  }
  // QEMU has one NBD server, and here the guest writes through it.
  const monitor: Monitor = async (command, given) => {
    if (!command.startsWith('nbd-server-')) return await qmp(command, given)
    if (command === 'nbd-server-stop')
      for (const at of DISKS.keys()) await qmp('block-export-del', { id: viewName(at), mode: 'hard' })
  }
  await qmp('qmp_capabilities')
  const clients = await Promise.all(DISKS.map(disk => NbdClient.open(socket, disk, ALLOCATION, signal)))
  const bitmaps = new Set<string>()

  const write = async (count: number) => {
    for (let left = count; left > 0; left--) {
      const { disk, offset, data, isZero } = guestWrite(guest.written + 1)
      await (isZero ? clients[disk]?.writeZeroes(offset, data.length) : clients[disk]?.write(offset, data))
      guest.written++
      await delay(1)
    }
  }
  // A kill may have interrupted this write.
  await write(1)

  return {
    write,
    isKilled: () => child.killed,
    async kill() {
      child.kill('SIGKILL')
      await closed
    },
    /** `onReady` is called just before the moment of the capture. */
    async capture(checkpoint: string, base: string | null, onReady: () => void): Promise<DiskSource[]> {
      for (const name of bitmaps) {
        if (name === base) continue
        for (const node of DISKS) await qmp('block-dirty-bitmap-remove', { node, name })
        bitmaps.delete(name)
      }
      const views = DISKS.map(node => ({
        node,
        exportName: `${node}-view`,
        sizeBytes: DISK_BYTES,
        scratch: path(`${node}.scratch`),
        changes: [...bitmaps].map(name => ({ node, name })),
        newBitmap: { name: checkpoint, persistent: false },
      }))
      for (const { scratch } of views) await rm(scratch, { force: true })
      await beginViews(monitor, views, socket, capture => {
        onReady()
        return capture()
      })
      const bitmap = bitmaps.size > 0 ? CHANGES : undefined
      bitmaps.add(checkpoint)
      return views.map(({ node, exportName, sizeBytes }) => ({ name: node, socket, exportName, sizeBytes, bitmap }))
    },
    release: () => endViews(monitor),
  }
}
