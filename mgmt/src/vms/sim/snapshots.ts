import { ApiError } from '../../core/api/errors.ts'
import { measure, readText, replaceFile } from '../../system/files/files.ts'
import type { VmDriver, VmSpec } from '../vm.driver.ts'
import type { SimStep } from './failures.ts'
import type { SimGuest } from './live.ts'

/** The parts of a simulated hypervisor that its snapshots use. */
export interface SimMachines {
  wait(factor?: number): Promise<unknown>
  /** Throws when the VM's name requests a failure of `step`. */
  fail(id: string, step: SimStep): void
  /** Throws when the VM is off. */
  isOn(id: string): boolean
  defined(id: string): VmSpec['disks']
  /** What a VM keeps beside its disks, as long as it is defined. Only one with a TPM has its state. */
  firmware(id: string): { variables: string; tpm?: string | undefined }
  guest(id: string): SimGuest | undefined
  start(id: string, saved: SimGuest | undefined): void
  moveDisk(id: string, diskId: string, path: string): void
  /** Writes the content of `upper` into `lower`. */
  mergeFiles(upper: string, lower: string): Promise<void>
}

type Verbs = Pick<
  VmDriver,
  'switchDisks' | 'endSnapshot' | 'restore' | 'mergeDisk' | 'saveFirmware' | 'firmwareVersion' | 'restoreFirmware'
>

/** Steps of a merge, so that its progress is visible. */
const STEPS = 5

export function simSnapshots(machines: SimMachines): Verbs {
  const { wait, fail, isOn, defined, firmware, guest, start, moveDisk, mergeFiles } = machines
  return {
    async switchDisks(id, paths, { memoryPath, quiesce = false, signal }) {
      isOn(id)
      fail(id, 'snapshot')
      if (quiesce) throw new ApiError('illegal_state', 'The guest agent is not responding.')
      const disks = defined(id).filter(({ path }) => paths.has(path))
      if (disks.length < paths.size)
        throw new ApiError('illegal_state', 'The running VM uses different files for its disks.')
      await wait()
      signal.throwIfAborted()
      if (memoryPath !== undefined) await replaceFile(memoryPath, JSON.stringify(guest(id)))
      for (const disk of disks) moveDisk(id, disk.id, paths.get(disk.path) ?? disk.path)
    },
    endSnapshot: async () => {},
    async restore(id, memoryPath) {
      fail(id, 'restore')
      const saved = await readText(memoryPath)
      if (saved === undefined) throw new Error(`${memoryPath} is missing`)
      await wait()
      // Earlier versions saved a word in place of the guest.
      start(id, saved.startsWith('{') ? JSON.parse(saved) : undefined)
    },
    async mergeDisk(id, { upper, lower, onMoved }, { signal, progress }) {
      isOn(id)
      fail(id, 'merge')
      const isDone = defined(id).some(({ path }) => path === lower) || (await measure(upper)) === undefined
      if (isDone) return
      await mergeFiles(upper, lower)
      for (let step = 1; step <= STEPS; step++) {
        await wait()
        signal.throwIfAborted()
        progress(step, STEPS)
      }
      const disk = defined(id).find(({ path }) => path === upper)
      if (disk === undefined) return
      moveDisk(id, disk.id, lower)
      await onMoved()
    },
    async saveFirmware(id, files) {
      const { variables, tpm } = firmware(id)
      await replaceFile(files.variables, variables)
      if (files.tpm && tpm) await replaceFile(files.tpm, tpm)
    },
    firmwareVersion: async () => '',
    async restoreFirmware(id, files) {
      const state = firmware(id)
      if (files.tpm && state.tpm) state.tpm = (await readText(files.tpm)) ?? state.tpm
    },
  }
}
