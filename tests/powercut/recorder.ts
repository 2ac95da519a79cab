import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { inputsHash } from '../../image/inputs.ts'
import { program } from '../../image/qemu/program.ts'
import { inRepo } from '../lib/paths.ts'
import { HOST_NAME, type StageContext } from '../system/context.ts'
import type { EmulatedMachine } from '../system/emulated-machine.ts'
import { machineDirectory } from '../system/machine.ts'
import { resumeHost, savedHost } from '../system/saved-host.ts'
import { GOOD } from '../system/update.images.ts'
import { loadersOf } from './observe.ts'
import { makeLoaderOlder } from './older-loader.ts'
import { KEPT_FILE, RECORDING, type RecordingFacts } from './paths.ts'

const COPY_MS = 300_000
const VM_NAME = 'kept'

/**
 * The boot partition of a disk in the syntax of mtools. systemd-repart starts the first partition after the first MiB.
 */
const espOf = (disk: string) => `${disk}@@1M`

type Mark = keyof RecordingFacts['marks']

/**
 * Records all writes of a machine that is updated to the good version: a disk, a log, and the beginning of each part.
 */
export class Recorder {
  readonly disk: string
  readonly log: string
  private readonly marks: Partial<Record<Mark, number>> = {}
  private from = ''

  private constructor(directory: string) {
    this.disk = join(directory, 'disk.raw')
    this.log = join(directory, 'writes.log')
  }

  /**
   * Creates the disk of a machine with this name, on which the saved host continues, and keeps its initial content: the
   * first boot is not in the log. An earlier recording is removed.
   */
  static async prepare(name: string): Promise<Recorder> {
    const saved = await savedHost()
    const recorder = new Recorder(await machineDirectory(name))
    await rm(RECORDING.facts, { force: true })
    await rm(RECORDING.results, { recursive: true, force: true })
    await mkdir(dirname(RECORDING.base), { recursive: true })
    await program('qemu-img', ['convert', '-f', 'qcow2', '-O', 'raw', saved.disk, RECORDING.base], COPY_MS)
    // The running host has not mounted the boot partition, so it reads the changed one.
    makeLoaderOlder(espOf(RECORDING.base))
    execFileSync('cp', ['--sparse=always', RECORDING.base, recorder.disk])
    await writeFile(recorder.log, '')
    return recorder
  }

  /** The machine, running and set up, with all of its writes logged from here on. */
  async start(name: string): Promise<EmulatedMachine> {
    return await resumeHost(name, { disk: this.disk, writeLog: this.log })
  }

  /** Creates data that must survive. It was acknowledged before the update, and the power failures come after it. */
  async promise(context: StageContext): Promise<void> {
    await context.createVm({ name: VM_NAME })
    await context.run(`echo ${VM_NAME} >${KEPT_FILE} && sync`)
    this.from = await context.run('. /usr/lib/os-release && echo $IMAGE_VERSION')
  }

  /** Records that a part begins, or that the last one has ended. */
  async mark(part: Mark): Promise<void> {
    this.marks[part] = (await stat(this.log)).size
  }

  /** Whether the whole update was recorded. */
  get isComplete(): boolean {
    return this.marks.end !== undefined
  }

  /** Saves the recording, once the machine is off. */
  async keep(): Promise<void> {
    const { upload, install, reboot, end } = this.marks
    if (upload === undefined || install === undefined || reboot === undefined || end === undefined)
      throw new Error('a part of the update was not recorded')
    await rename(this.log, RECORDING.log)
    // From the new version's own image: by now the disk may have booted another one.
    const images = [RECORDING.base, inRepo('build/image-good/limiquantix.raw')]
    const loaders = await Promise.all(images.map(image => loadersOf(espOf(image))))
    const kernel = await readFile(inRepo('build/image-good/limiquantix.efi'))
    const facts: RecordingFacts = {
      inputs: await inputsHash(inRepo('.')),
      from: this.from,
      to: GOOD,
      newKernel: createHash('sha256').update(kernel).digest('hex'),
      loaders: [...new Set(loaders.flat())],
      marks: { upload, install, reboot, end },
      hostName: HOST_NAME,
      vmName: VM_NAME,
    }
    await writeFile(RECORDING.facts, JSON.stringify(facts, null, 2))
    await rm(this.disk)
  }
}
