import { mkdir, open, readdir, rm, stat, utimes, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { makeDirectory, modifiedAt, readText, replaceFile, unfinished } from '../files/files.ts'

/** Makes the empty file `path`, which `isMarked` looks for. */
export async function mark(path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, '')
}

export const isMarked = async (path: string): Promise<boolean> => (await modifiedAt(path)) !== undefined

/** When the QEMU process of a running domain was started, in Unix milliseconds: the time of its pid file. */
export async function startedAt(name: string, runDirectory = '/run/libvirt/qemu'): Promise<number | null> {
  if (name.includes('/')) return null
  try {
    return Math.round((await stat(`${runDirectory}/${name}.pid`)).mtimeMs)
  } catch {
    return null
  }
}

/** In the masks of `/proc/PID/status`. */
const SIGKILL = 1n << 8n

/** Whether the QEMU of a domain has ended, or only waits for the kernel: it was killed, or has given up its memory. */
export async function isEnding(name: string, runDirectory = '/run/libvirt/qemu'): Promise<boolean> {
  const pid = Number(await readText(`${runDirectory}/${name}.pid`))
  const status = (await readText(`/proc/${pid}/status`).catch(() => undefined)) ?? ''
  const pending = BigInt(`0x${/^ShdPnd:\s+(\w+)/m.exec(status)?.[1] ?? 0}`)
  return (pending & SIGKILL) !== 0n || !status.includes('\nVmSize:')
}

/**
 * Touches the image that a failed start of QEMU has found locked, and throws the error again. A fenced host that still
 * has the VM paused then kills it, which releases the lock.
 */
export async function askForLockedImage(error: unknown): Promise<never> {
  const [, path] = /Is another process using the image \[(\/run\/limiquantix-pools\/[^\]]+)\]/.exec(String(error)) ?? []
  if (path !== undefined) await utimes(path, new Date(), new Date()).catch(() => {})
  throw error
}

/** Whether any domain may be running, without asking libvirtd. True when the directory cannot be read. */
export async function mayRunDomains(runDirectory = '/run/libvirt/qemu'): Promise<boolean> {
  const names = await readdir(runDirectory).catch(() => ['unknown.pid'])
  return names.some(name => name.endsWith('.pid'))
}

/**
 * The last `bytes` of a log of virtlogd, including the rotated part `.0` if necessary. Empty when it does not exist.
 */
export async function logTail(path: string, bytes: number): Promise<Buffer> {
  const newest = await fileTail(path, bytes)
  if (newest.length >= bytes) return newest
  return Buffer.concat([await fileTail(`${path}.0`, bytes - newest.length), newest])
}

async function fileTail(path: string, bytes: number): Promise<Buffer> {
  try {
    await using file = await open(path, 'r')
    const { size } = await file.stat()
    const length = Math.min(bytes, size)
    const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, size - length)
    return buffer.subarray(0, bytesRead)
  } catch {
    return Buffer.alloc(0)
  }
}

/** Writes the medium with a guest's settings. Only root can read it, and QEMU through libvirt. */
export async function writeSeed(path: string, medium: Buffer): Promise<void> {
  await makeDirectory(dirname(path), 0o711)
  await replaceFile(path, medium, 0o600)
}

/** Removes the medium, and one that was being written when the service was killed. Does nothing without one. */
export async function removeSeed(path: string): Promise<void> {
  await rm(path, { force: true })
  await rm(unfinished(path), { force: true })
}

/** Removes the UEFI variables of a domain; does nothing when there are none. */
export const removeVariables = async (path: string): Promise<void> => await rm(path, { force: true })

/** Removes a log with its rotated parts. */
export async function removeLog(path: string): Promise<void> {
  const parts = ['', '.0', '.1', '.2', '.3', '.4']
  await Promise.all(parts.map(part => rm(path + part, { force: true })))
}
