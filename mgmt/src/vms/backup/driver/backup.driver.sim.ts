import { ApiError } from '../../../core/api/errors.ts'
import type { CopyTask } from '../../../storage/volumes/layer.port.ts'
import { measure } from '../../../system/files/files.ts'
import type { BackupDriver } from './backup.driver.ts'

const STEPS = 5

/** What the simulated hypervisor provides. */
interface SimHost {
  wait(): Promise<unknown>
  isOn(vmId: string): boolean
  start(vmId: string): void
}

/** Knows which checkpoints each file has, and serves no data. */
export function simBackups({ wait, isOn, start }: SimHost): BackupDriver {
  const captured = new Set<string>()
  const checkpoints = new Map<string, string[]>()
  const checkpointsIn = (path: string) => checkpoints.get(path) ?? []
  const copy = async ({ signal, progress }: CopyTask) => {
    for (let step = 1; step <= STEPS; step++) {
      await wait()
      signal.throwIfAborted()
      progress(step, STEPS)
    }
  }
  return {
    async capture(vmId, disks, { checkpoint, since, prepare, around }) {
      const wasOn = isOn(vmId)
      captured.add(vmId)
      await prepare()
      if (wasOn && disks.length > 0) await around(async () => void (await wait()))
      const sources = disks.map(async ({ name, file: { path } }) => {
        const sizeBytes = (await measure(path))?.sizeBytes ?? 0
        const isTracked = since?.sizes[name] === sizeBytes && checkpointsIn(path).includes(since.name)
        checkpoints.set(path, [...checkpointsIn(path), checkpoint])
        return { name, exportName: name, socket: `${path}.sock`, sizeBytes, ...(isTracked && { bitmap: since.name }) }
      })
      return {
        sources: await Promise.all(sources),
        signal: new AbortController().signal,
        writesSincePrepare: async () => [],
        async verify() {
          if (captured.has(vmId) && isOn(vmId) === wasOn) return
          throw new ApiError('unavailable', 'The hypervisor ended the backup early. Run it again.')
        },
      }
    },
    changesSince: async (_vmId, disks, { name }) =>
      disks.every(({ file }) => checkpointsIn(file.path).includes(name)) ? 'some' : 'unknown',
    release: async vmId => void captured.delete(vmId),
    captured: async () => [...captured],
    async keepCheckpoints(_vmId, disks, names) {
      const isKept = (name: string) => names.includes(name)
      for (const { file } of disks) checkpoints.set(file.path, checkpointsIn(file.path).filter(isKept))
    },
    trackCopy: async (_vmId, { path }, name) => void checkpoints.set(path, [...checkpointsIn(path), name]),
    storedChanges: async (_vmId, { file }, { name }) => (checkpointsIn(file.path).includes(name) ? [] : undefined),
    gatherChanges: async (_vmId, { file }, { name }) => checkpointsIn(file.path).includes(name),
    abandonAboveRaw: async (_vmId, { file }) => checkpointsIn(file.path),
    link: async () => {},
    async startLinked(vmId) {
      await wait()
      start(vmId)
    },
    pull: (_vmId, _disk, task) => copy(task),
    measureChanges: async ({ sizeBytes }) => Math.round(sizeBytes / 100),
    writeChanges: ({ sizeBytes }, _files, task) => copy(task).then(() => Math.round(sizeBytes / 100)),
  }
}
