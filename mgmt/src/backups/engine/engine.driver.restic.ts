import { dirname, join } from 'node:path'
import { listNames, makeDirectory, readText, removeTree, replaceFile } from '../../system/files/files.ts'
import type { WorkerLauncher, WorkerRights } from '../../system/systemd/backup-unit.ts'
import { callWorker, resultOf } from './call-worker.ts'
import type { BackupEngine, BandwidthLimit, Operation, Repository } from './engine.driver.ts'
import { exportProblemsIn } from './export-problems.rules.ts'
import type { UnlockedKey } from './repository/repository.ts'
import type { Calls } from './worker/calls.ts'
import { exportFiles, locationHash, type WorkerRequest } from './worker/protocol.ts'

/** Chunks pass through many short-lived buffers: glibc should reuse their memory, and V8 collect them early. */
const MEMORY_SETTINGS = {
  NODE_OPTIONS: '--max-semi-space-size=2',
  MALLOC_ARENA_MAX: '1',
  MALLOC_MMAP_THRESHOLD_: `${6 * 1024 ** 2}`,
  MALLOC_TRIM_THRESHOLD_: `${48 * 1024 ** 2}`,
}

interface Settings {
  launcher: WorkerLauncher
  /** On a disk: for the index of each repository, and temporary files. */
  cacheDirectory: string
  /** In memory, because the request of an export has secrets. */
  exportDirectory: string
  resticProgram: string
  /** For tests and the bench: this many threads, whatever the host and the amount of data. */
  threads?: number | undefined
}

interface CallOptions extends BandwidthLimit {
  to?: Repository
  afterRead?(): Promise<void>
}

const mapValues = <From, To>(record: Record<string, From>, map: (value: From) => To) =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value)]))

/** Starts a worker for each call, so that no target can block the service or use up its memory. */
export function createResticEngine({
  launcher,
  cacheDirectory,
  exportDirectory,
  resticProgram,
  threads,
}: Settings): BackupEngine {
  const keys = new Map<string, UnlockedKey>()
  const keyName = (repository: Repository) => locationHash(repository, repository.passphrase)

  const prepare = async (
    call: string,
    repository: Repository,
    argument: unknown,
    { bytesPerSecond, to }: CallOptions,
  ) => {
    await makeDirectory(cacheDirectory, 0o700)
    const locations = [repository.location, ...(to ? [to.location] : [])]
    const paths = locations.flatMap(location => (location.type === 'directory' ? [location.path] : []))
    const parents = call === 'probe' || call === 'init' ? paths.map(dirname) : []
    const rights: WorkerRights = {
      writablePaths: [cacheDirectory, ...paths, ...parents],
      network: paths.length < locations.length,
      env: { ...MEMORY_SETTINGS, SQLITE_TMPDIR: cacheDirectory },
    }
    const unlocked = keys.get(keyName(repository))
    const request: WorkerRequest = {
      call,
      argument,
      repository,
      unlocked,
      bytesPerSecond,
      cacheDirectory,
      resticProgram,
      threads,
    }
    return { request, rights }
  }

  async function call<Name extends keyof Calls>(
    name: Name,
    repository: Repository,
    operation: Operation,
    argument?: Parameters<Calls[Name]>[1],
    options: CallOptions = {},
  ): Promise<Awaited<ReturnType<Calls[Name]>>> {
    const { request, rights } = await prepare(name, repository, argument, options)
    operation.signal.throwIfAborted()
    const onUnlocked = (key: UnlockedKey) => void keys.set(keyName(repository), key)
    const result = await callWorker(launcher.start(rights), request, {
      operation,
      onUnlocked,
      afterRead: options.afterRead,
    })
    return result as Awaited<ReturnType<Calls[Name]>>
  }

  const directoryOf = (id: string) => {
    if (!/^[a-zA-Z0-9-]{1,48}$/.test(id)) throw new Error(`invalid id of an export: ${id}`)
    return join(exportDirectory, id)
  }
  const stopExport = async (id: string) => {
    const directory = directoryOf(id)
    await launcher.stopExport(id)
    await removeTree(directory)
  }

  return {
    probe: (repository, operation) => call('probe', repository, operation),
    init: (repository, operation) => call('init', repository, operation),
    usage: (repository, operation) => call('usage', repository, operation),
    addPassphrase: (repository, passphrase, operation) => call('addPassphrase', repository, operation, passphrase),
    revokePassphrase: (repository, passphrase, operation) =>
      call('revokePassphrase', repository, operation, passphrase),
    list: (repository, operation) => call('list', repository, operation),
    backup(repository, request, operation) {
      const files = mapValues(request.files, bytes => bytes.toString('base64'))
      return call('backup', repository, operation, { ...request, files }, request)
    },
    readFiles: async (repository, backupId, operation, options) =>
      mapValues(await call('readFiles', repository, operation, { backupId, ...options }), text =>
        Buffer.from(text, 'base64'),
      ),
    async startExport(repository, { id, bytesPerSecond, ...backups }, { signal }) {
      const directory = directoryOf(id)
      const files = exportFiles(directory)
      if ((await readText(files.outcome)) !== undefined && (await launcher.exportRuns(id))) return files.socket
      if ((await readText(files.request)) !== undefined) await stopExport(id)
      try {
        const { request, rights } = await prepare('export', repository, backups, { bytesPerSecond })
        await makeDirectory(directory, 0o711)
        await replaceFile(files.request, JSON.stringify(request), 0o600)
        await launcher.startExport(
          id,
          directory,
          { ...rights, writablePaths: [...rights.writablePaths, directory] },
          signal,
        )
        resultOf(JSON.parse((await readText(files.outcome)) ?? ''))
        return files.socket
      } catch (error) {
        await stopExport(id)
        signal.throwIfAborted()
        throw error
      }
    },
    exportProblems: async id => exportProblemsIn((await readText(exportFiles(directoryOf(id)).problems)) ?? ''),
    stopExport,
    exports: () => listNames(exportDirectory),
    async forget(repository, backupIds, operation) {
      if (backupIds.length > 0) await call('forget', repository, operation, backupIds)
    },
    prune: (repository, options, operation) => call('prune', repository, operation, undefined, options),
    check: (repository, options, operation) => call('check', repository, operation, options.readData, options),
    readReplacements: (repository, replacements, operation) =>
      call('readReplacements', repository, operation, replacements),
    repair: (repository, damagedPacks, operation) => call('repair', repository, operation, damagedPacks),
    copy: (repository, options, operation) => call('copy', repository, operation, options, options),
    async extendObjectLock(repository, operation) {
      const { location } = repository
      if (location.type === 's3' && location.lockDays) await call('extendObjectLock', repository, operation)
    },
  }
}
