import { hash, randomBytes, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { until } from '../../../../tests/lib/wait.ts'
import type { BackupEngine, BackupRequest, Operation, Repository } from '../../backups/engine/engine.driver.ts'
import { exec, start } from '../../system/exec.ts'

export const [KIB, MIB] = [1024, 1024 ** 2]
export const NEVER: Operation = { signal: new AbortController().signal }

/** Exports a qcow2 file as `disk`, with its bitmap `changed`. */
export async function exportQcow2(path: string) {
  const [socket, pidFile, stop] = [`${path}.sock`, `${path}.pid`, new AbortController()]
  await rm(pidFile, { force: true })
  const options = [
    '--read-only',
    '--persistent',
    '--shared=0',
    '--format=qcow2',
    '--export-name=disk',
    '--bitmap=changed',
  ]
  const child = start('qemu-nbd', [...options, `--socket=${socket}`, `--pid-file=${pidFile}`, path], stop)
  const closed = once(child, 'close')
  await until('qemu-nbd listens', () => existsSync(pidFile), { everyMs: 10 })
  return {
    source: { name: 'vda', socket, exportName: 'disk', bitmap: 'changed' },
    child,
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL')
      await closed
    },
  }
}

/** A qcow2 file with a dirty bitmap, and what it should contain. */
export class TestDisk {
  readonly path: string
  content: Buffer

  private constructor(path: string, sizeBytes: number) {
    this.path = path
    this.content = Buffer.alloc(sizeBytes)
  }

  /** Begins with `dataBytes` of random data. */
  static async create(directory: string, sizeBytes: number, dataBytes = sizeBytes): Promise<TestDisk> {
    const disk = new TestDisk(join(directory, `${randomUUID().slice(0, 8)}.qcow2`), sizeBytes)
    await exec('qemu-img', ['create', '-f', 'qcow2', disk.path, `${sizeBytes}`])
    await disk.write(0, dataBytes)
    await exec('qemu-img', ['bitmap', '--add', disk.path, 'changed'])
    return disk
  }

  get digest(): string {
    return hash('sha256', this.content)
  }

  async write(offset: number, length: number): Promise<void> {
    const bytes = randomBytes(length)
    bytes.copy(this.content, offset)
    await writeFile(`${this.path}.data`, bytes)
    await exec('qemu-io', ['-c', `write -s ${this.path}.data ${offset} ${length}`, this.path])
  }

  async discard(offset: number, length: number): Promise<void> {
    this.content.fill(0, offset, offset + length)
    await exec('qemu-io', ['-c', `write -z -u ${offset} ${length}`, this.path])
  }

  async grow(bytes: number): Promise<void> {
    this.content = Buffer.concat([this.content, Buffer.alloc(bytes)])
    await exec('qemu-img', ['resize', this.path, `+${bytes}`])
  }

  async clearBitmap(): Promise<void> {
    await exec('qemu-img', ['bitmap', '--clear', this.path, 'changed'])
  }

  /** As `vda`. The bitmap starts anew when that succeeds. */
  async backUp(
    engine: BackupEngine,
    repository: Repository,
    request: Partial<BackupRequest> & { bitmap?: string } = {},
    operation = NEVER,
  ) {
    const exported = await exportQcow2(this.path)
    const disks = [{ ...exported.source, bitmap: request.bitmap ?? 'changed', sizeBytes: this.content.length }]
    const result = await engine
      .backup(repository, backupRequest({ disks, ...request }), operation)
      .finally(exported[Symbol.asyncDispose])
    await this.clearBitmap()
    return { ...result, id: result.backup.id }
  }
}

export const backupRequest = (request: Partial<BackupRequest> = {}): BackupRequest => ({
  subject: 'vm-1',
  time: new Date().toISOString(),
  labels: {},
  disks: [],
  files: {},
  ...request,
})

/** The digest of `vda`, as QEMU reads it from an export. */
export async function digestOfExport(socket: string): Promise<string> {
  const copy = `${socket}.raw`
  await exec('qemu-img', ['convert', '-f', 'raw', `nbd+unix:///vda?socket=${socket}`, copy], { timeoutMs: 100_000 })
  return hash('sha256', await readFile(copy))
}

export async function restoredDigest(engine: BackupEngine, repository: Repository, backupId: string): Promise<string> {
  const id = randomUUID().slice(0, 8)
  return await digestOfExport(await engine.startExport(repository, { id, backupId }, NEVER)).finally(() =>
    engine.stopExport(id),
  )
}
