import { dirname, join } from 'node:path'
import { isMissing, isNoSpace, listNames, remove, spaceOf, unlessMissing } from '../../../system/files/files.ts'
import { describeObject, makeSubdirectory, readObject, writeObject } from '../../../system/files/objects.ts'
import { failure } from '../failure.rules.ts'
import { atPace, type Backend, lengthOf, MAX_FILE_BYTES, type StoredFile, type Traffic } from './backend.ts'

/** A file system whose server is gone never returns an error. */
const STALLED_MS = 120_000

/** Left free, because restic has to write a lock and an index before it can delete anything. */
const reserveOf = (capacityBytes: number) => Math.min(capacityBytes / 20, 2 * 1024 ** 3)

function explain(error: unknown): unknown {
  const { syscall, code = '', message } = error as NodeJS.ErrnoException
  if (syscall === undefined) return error
  if (isNoSpace(error)) return failure('full')
  if (isMissing(error)) return failure('no_repository', message)
  if (code === 'EIO') return failure('io_error', message)
  if (code === 'ENOTDIR') return failure('foreign', 'it is not a directory')
  return failure(['EACCES', 'EPERM', 'EROFS'].includes(code) ? 'refused' : 'unreachable', message)
}

/** Fails when `work` neither ends nor reports progress in time. */
function watched<T>(work: (progressed: () => void) => Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(failure('unreachable', 'its file system hangs')), STALLED_MS)
    work(() => timer.refresh())
      .then(resolve, error => reject(explain(error)))
      .finally(() => clearTimeout(timer))
  })
}

export const createDirectory = (root: string): Promise<void> => watched(() => makeSubdirectory(root))

export function directoryBackend(root: string, traffic: Traffic): Backend {
  /** Some ways of copying a repository omit its empty folders. */
  const makeFolder = async (folder: string) => {
    if (folder === '.') return
    await makeFolder(dirname(folder))
    await makeSubdirectory(join(root, folder))
  }

  async function* list(folder: string): AsyncGenerator<StoredFile> {
    for (const entry of await watched(() => listNames(join(root, folder)))) {
      traffic.signal.throwIfAborted()
      const name = join(folder, entry)
      // File systems and NAS devices have folders of their own, such as `.snapshot`, `@eaDir` and `#recycle`.
      if (/^([.@#]|lost\+found$)/.test(entry)) continue
      const found = await watched(() => describeObject(join(root, name)))
      if (found?.isDirectory) yield* list(name)
      // One that has just vanished is listed, too: it may be a lock that was renewed under another name.
      else yield { name, sizeBytes: found?.sizeBytes ?? 0, modifiedAt: found?.modifiedAt ?? Date.now() }
    }
  }

  return {
    list,
    put: (name, parts) =>
      watched(async progressed => {
        if (name.startsWith('data/')) {
          const { capacityBytes, availableBytes } = await spaceOf(root)
          if (availableBytes - lengthOf(parts) < reserveOf(capacityBytes)) throw failure('full')
        }
        await makeFolder(dirname(name))
        const pace = (bytes: number) => traffic.pace(bytes).then(progressed)
        await writeObject(join(root, name), atPace(parts, { ...traffic, pace }))
      }),
    async get(name, range) {
      traffic.signal.throwIfAborted()
      const path = join(root, name)
      const bytes = await watched(async () => {
        const length = range?.length ?? Math.min((await describeObject(path))?.sizeBytes ?? 0, MAX_FILE_BYTES)
        return await unlessMissing(readObject(path, range?.offset ?? 0, length))
      })
      await traffic.pace(bytes?.length ?? 0)
      return bytes
    },
    remove: name => watched(() => remove(join(root, name))),
    space: () => watched(() => spaceOf(root)),
  }
}
