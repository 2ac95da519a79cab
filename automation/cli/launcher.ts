/**
 * Starts the installed `lqx` with the code that V8 compiled in an earlier run. Node's own compile cache saves less,
 * because it lacks the functions that are compiled when they are first called. The cache is optional: without it, or
 * with a damaged one, lqx only starts more slowly.
 */
import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { Script } from 'node:vm'

/** Defined by `bundle.ts`. */
declare const LQX_PROGRAM: { file: string; checksum: string }

const CHECKSUM_BYTES = 32

const cachePath = () =>
  join(process.env.XDG_CACHE_HOME || process.env.LOCALAPPDATA || join(homedir(), '.cache'), 'lqx', 'compiled')

/** V8 notices neither damage nor another script of the same length. */
const checksumOf = (code: Buffer) =>
  createHash('sha256').update(`${LQX_PROGRAM.checksum} ${process.version} ${process.arch}`).update(code).digest()

/** Under sudo, the home directory may be that of another user, whose code must not run. */
function isOwn(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false })
  if (found === undefined) return dirname(path) !== path && isOwn(dirname(path))
  return process.getuid === undefined || found.uid === process.getuid()
}

function readCache(): Buffer | undefined {
  try {
    if (!isOwn(dirname(cachePath()))) return undefined
    const stored = readFileSync(cachePath())
    const code = stored.subarray(CHECKSUM_BYTES)
    return checksumOf(code).equals(stored.subarray(0, CHECKSUM_BYTES)) ? code : undefined
  } catch {
    return undefined
  }
}

function writeCache(script: Script): void {
  try {
    if (!isOwn(dirname(cachePath()))) return
    mkdirSync(dirname(cachePath()), { recursive: true, mode: 0o700 })
    const code = script.createCachedData()
    writeFileSync(cachePath(), Buffer.concat([checksumOf(code), code]), { mode: 0o600 })
  } catch {
    // The home directory of a service account may be read-only.
  }
}

const filename = join(__dirname, LQX_PROGRAM.file)
const script = new Script(readFileSync(filename, 'utf8'), { filename, cachedData: readCache() })
if (script.cachedDataRejected !== false) process.once('exit', () => writeCache(script))
script.runInThisContext()(require)
