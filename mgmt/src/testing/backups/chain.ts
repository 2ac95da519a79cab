import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { addBitmap, removeBrokenBitmaps, storedLayers } from '../../system/disks/qemu-img.bitmaps.ts'
import { createOverlay } from '../../system/disks/qemu-img.layers.ts'
import { createQcow2, resize } from '../../system/disks/qemu-img.ts'
import { exec } from '../../system/exec.ts'
import { NEVER } from './disk.ts'

const qcow2 = (path: string) => ({ path, format: 'qcow2' }) as const

/** The backing chain of a disk, changed with QEMU's tools as a VM's operations change it, and its expected content. */
export class TestChain {
  content: Buffer
  file = qcow2('')
  /** The backing files, oldest first. */
  snapshots: { path: string; content: Buffer }[] = []
  private readonly directory: string
  private count = 0

  private constructor(directory: string, sizeBytes: number) {
    this.directory = directory
    this.content = Buffer.alloc(sizeBytes)
  }

  static async create(directory: string, sizeBytes: number): Promise<TestChain> {
    const chain = new TestChain(directory, sizeBytes)
    chain.file = chain.nextFile()
    await createQcow2(chain.file.path, sizeBytes, NEVER.signal)
    return chain
  }

  private nextFile() {
    return qcow2(join(this.directory, `chain.${this.count++}.qcow2`))
  }

  private async writing(offset: number, length: number): Promise<string[]> {
    const bytes = randomBytes(length)
    bytes.copy(this.content, offset)
    await writeFile(join(this.directory, 'data'), bytes)
    return ['-c', `write -s ${join(this.directory, 'data')} ${offset} ${length}`]
  }

  async write(offset: number, length: number): Promise<void> {
    await exec('qemu-io', [...(await this.writing(offset, length)), this.file.path])
  }

  /** The data is on disk, and the bitmaps are not. */
  async writeAndDie(offset: number, length: number): Promise<void> {
    const commands = [...(await this.writing(offset, length)), '-c', 'flush', '-c', 'sigraise 9']
    await exec('qemu-io', [...commands, this.file.path]).catch(error => {
      if (error.signalName !== 'SIGKILL') throw error
    })
  }

  async discard(offset: number, length: number): Promise<void> {
    this.content.fill(0, offset, offset + length)
    await exec('qemu-io', ['-d', 'unmap', '-c', `write -z -u ${offset} ${length}`, this.file.path])
  }

  async grow(bytes: number): Promise<void> {
    this.content = Buffer.concat([this.content, Buffer.alloc(bytes)])
    await removeBrokenBitmaps(this.file)
    await resize(this.file.path, 'qcow2', this.content.length)
  }

  private async addOverlay(base: string): Promise<void> {
    this.file = this.nextFile()
    await createOverlay(this.file.path, qcow2(base), this.content.length)
  }

  /** For a running VM, libvirt continues the bitmaps in the overlay. */
  async snapshot({ isLive }: { isLive: boolean }): Promise<void> {
    await removeBrokenBitmaps(this.file)
    const [top] = await storedLayers(this.file)
    this.snapshots.push({ path: this.file.path, content: Buffer.from(this.content) })
    await this.addOverlay(this.file.path)
    if (isLive) for (const { name } of top?.bitmaps ?? []) await addBitmap(this.file.path, name)
  }

  async revert(index: number): Promise<void> {
    const snapshot = this.snapshots[index]
    if (snapshot === undefined) return
    this.snapshots.length = index + 1
    this.content = Buffer.from(snapshot.content)
    await this.addOverlay(snapshot.path)
  }

  /** Into one file. The bitmaps follow a running VM without snapshots. */
  async move({ isLive }: { isLive: boolean }): Promise<void> {
    await removeBrokenBitmaps(this.file)
    const [from, bitmaps] = [this.file.path, isLive && this.snapshots.length === 0 ? ['--bitmaps'] : []]
    this.file = this.nextFile()
    this.snapshots = []
    await exec('qemu-img', ['convert', ...bitmaps, '-f', 'qcow2', '-O', 'qcow2', from, this.file.path])
  }
}
