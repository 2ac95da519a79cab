import type { VmDriver, VmSpec } from '../vm.driver.ts'

/** The parts of a simulated hypervisor that moves of disks use. */
interface Machines {
  wait(): Promise<unknown>
  /** Throws when the VM's name requests an injected failure. */
  fail(id: string): void
  /** The disks that a running VM was started with. */
  disks(id: string): VmSpec['disks']
  /** Throws when the VM is off. */
  isOn(id: string): boolean
  moveDisk(id: string, diskId: string, path: string, format: 'qcow2' | 'raw'): void
  copyFile(from: string, to: string): Promise<void>
}

/** Steps of a copy, so that its progress is visible. */
const STEPS = 10

export function simMoves(machines: Machines): Pick<VmDriver, 'moveDisk' | 'usedFiles'> {
  const { wait, fail, disks, isOn, moveDisk, copyFile } = machines
  /** The targets of copies, by the current files of the disks. */
  const mirrors = new Map<string, string>()
  return {
    async usedFiles(id) {
      return disks(id).flatMap(({ path }) => {
        const mirror = mirrors.get(path)
        return [{ path, isCurrent: true }, ...(mirror === undefined ? [] : [{ path: mirror, isCurrent: false }])]
      })
    },
    async moveDisk(id, { from, to, onReady, onMoved }, { signal, progress }) {
      if (disks(id).some(({ path }) => path === to.path)) return await onMoved()
      const disk = disks(id).find(({ path }) => path === from)
      if (disk === undefined) throw new Error(`the simulated VM does not use ${from}`)
      signal.throwIfAborted()
      mirrors.set(from, to.path)
      try {
        for (let step = 1; step <= STEPS; step++) {
          await wait()
          signal.throwIfAborted()
          isOn(id)
          fail(id)
          progress(step, STEPS)
        }
        await copyFile(from, to.path)
        await onReady?.()
        moveDisk(id, disk.id, to.path, to.format)
        await onMoved()
      } finally {
        mirrors.delete(from)
      }
    },
  }
}
