import { mkdir, rm, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { program } from '../../image/qemu/program.ts'
import { inRepo } from '../lib/paths.ts'
import type { EmulatedMachine } from './emulated-machine.ts'

const SECTOR_BYTES = 512
/** FAT16 as well. */
const SMALL_MIB = 64

/**
 * A USB drive with a FAT file system, which can be plugged into a running machine and unplugged, and read from outside.
 */
export class UsbDrive {
  readonly image: string
  private readonly dir: string
  /** The name of its content in QEMU. */
  private readonly node: string

  private constructor(dir: string) {
    this.dir = dir
    this.node = `usb-${basename(dir)}`.slice(0, 31)
    this.image = join(dir, 'drive.raw')
  }

  /** A USB drive with these files in its root. */
  static async make(name: string, files: Readonly<Record<string, Buffer>>, sizeMiB = SMALL_MIB): Promise<UsbDrive> {
    const drive = new UsbDrive(inRepo(`build/usb-drives/${name}`))
    await rm(drive.dir, { recursive: true, force: true })
    await mkdir(drive.dir, { recursive: true })
    const sectors = String((sizeMiB * 1024 ** 2) / SECTOR_BYTES)
    await program('mformat', ['-C', '-i', drive.image, '-T', sectors, '-v', 'BACKUP', '::'])
    for (const [file, content] of Object.entries(files)) {
      const path = join(drive.dir, file)
      await writeFile(path, content)
      await program('mcopy', ['-i', drive.image, path, `::/${file}`])
    }
    return drive
  }

  /** Arguments that a booting machine needs: the drive, and a port for it. */
  get arguments(): string[] {
    const file = this.image.replaceAll(',', ',,')
    const beside = ['-blockdev', `driver=raw,node-name=${this.node},file.driver=file,file.filename=${file}`]
    return ['-device', 'qemu-xhci,id=usb', ...beside]
  }

  /**
   * The same for a resumed saved host, which has a port. A drive that is attached from the start would stay locked, and
   * the first write to it would crash the emulator.
   */
  async layBeside({ appliance }: Pick<EmulatedMachine, 'appliance'>): Promise<void> {
    const file = { driver: 'file', filename: this.image }
    await appliance.monitor('blockdev-add', { driver: 'raw', 'node-name': this.node, file })
  }

  async plugInto(machine: Pick<EmulatedMachine, 'appliance'>): Promise<void> {
    const device = { driver: 'usb-storage', id: 'plugged', bus: 'usb.0', drive: this.node, removable: true }
    await machine.appliance.monitor('device_add', device)
  }

  /** Without notice, as users do. */
  async pullOutOf(machine: EmulatedMachine): Promise<void> {
    await machine.appliance.monitor('device_del', { id: 'plugged' })
  }

  /** Names of the files in its root, according to mtools. */
  async names(): Promise<string[]> {
    const listing = await program('mdir', ['-b', '-i', this.image, '::/'])
    return listing
      .split('\n')
      .map(line => line.replace(/^::\//, ''))
      .filter(Boolean)
      .sort()
  }

  /** Copies a file from it. Returns the path of the copy. */
  async copy(name: string): Promise<string> {
    const path = join(this.dir, `copy-of-${name}`)
    await program('mcopy', ['-n', '-i', this.image, `::/${name}`, path])
    return path
  }
}
