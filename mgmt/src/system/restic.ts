import { once } from 'node:events'
import { start } from './exec.ts'
import { linesOf } from './lines.ts'

export interface ResticRepository {
  /** An absolute path, `s3:URL`, or a REST server on a Unix socket. */
  address: string
  passphrase: string
}

interface ResticProxy {
  url: string
  /** The value of `Proxy-Authorization`, with the scheme Basic. */
  authorization: string | undefined
}

export interface ResticSettings {
  repository: ResticRepository
  /** The source of `copy`. */
  from?: ResticRepository | undefined
  s3?: { accessKeyId: string; secretAccessKey: string; region: string; proxy?: ResticProxy | undefined } | undefined
  caFile?: string | undefined
  bytesPerSecond?: number | undefined
  temporaryDirectory: string
}

export interface ResticOutcome {
  /** Null when it was killed. */
  exitCode: number | null
  /** The first and the last lines of standard error. */
  errors: string[]
}

export const RESTIC_LOCKED = 11
const KEPT_LINES = 50

function proxyVariables({ url, authorization }: ResticProxy): Record<string, string> {
  const { protocol, host } = new URL(url)
  const login = Buffer.from(authorization?.replace(/^Basic /, '') ?? '', 'base64').toString()
  const address = `${protocol}//${login && `${login.split(':').map(encodeURIComponent).join(':')}@`}${host}`
  return { HTTP_PROXY: address, HTTPS_PROXY: address }
}

/** Secrets are in the environment, which only root can read. */
export function resticCommand({ repository, from, s3, caFile, bytesPerSecond, temporaryDirectory }: ResticSettings) {
  const isRemote = [repository, from].some(each => each !== undefined && !/^(\/|rest:http\+unix:)/.test(each.address))
  // Without keys, restic asks the metadata address of cloud providers for some.
  if (isRemote && !(s3?.accessKeyId && s3.secretAccessKey)) throw new Error('S3 needs an access key and a secret key')
  const kib = Math.ceil((bytesPerSecond ?? 0) / 1024)
  const args = [
    // restic's cache would keep the chunk lists of all backups on local storage.
    '--no-cache',
    ...(s3 ? ['--option=s3.bucket-lookup=path'] : []),
    ...(caFile ? [`--cacert=${caFile}`] : []),
    ...(kib > 0 ? [`--limit-upload=${kib}`, `--limit-download=${kib}`] : []),
  ]
  const env: Record<string, string> = {
    RESTIC_REPOSITORY: repository.address,
    RESTIC_PASSWORD: repository.passphrase,
    RESTIC_PROGRESS_FPS: '1',
    // Go's preemption signals interrupt system calls on SMB shares (restic's issue 2659).
    GODEBUG: 'asyncpreemptoff=1',
    TMPDIR: temporaryDirectory,
    ...(from && { RESTIC_FROM_REPOSITORY: from.address, RESTIC_FROM_PASSWORD: from.passphrase }),
    ...(s3 && { AWS_ACCESS_KEY_ID: s3.accessKeyId, AWS_SECRET_ACCESS_KEY: s3.secretAccessKey }),
    ...(s3?.proxy && proxyVariables(s3.proxy)),
    ...(s3?.region && { AWS_DEFAULT_REGION: s3.region }),
  }
  return { args, env }
}

interface Observer {
  signal: AbortSignal
  onStart(pid: number): Promise<void>
  onPacks(done: number, total: number): void
}

/** Runs restic to its end. When it is aborted, it removes its lock first. */
export async function restic(
  program: string,
  command: string[],
  settings: ResticSettings,
  { signal, onStart, onPacks }: Observer,
): Promise<ResticOutcome> {
  const { args, env } = resticCommand(settings)
  const child = start(program, [...args, ...command], { signal, env })
  child.stdin.end()
  const errors: string[] = []
  const readProgress = async () => {
    for await (const line of linesOf(child.stdout)) {
      const [, done, total] = /(\d+) \/ (\d+) packs/.exec(line) ?? []
      if (total !== undefined) onPacks(Number(done), Number(total))
    }
  }
  const readErrors = async () => {
    for await (const line of linesOf(child.stderr)) {
      if (line.trim() !== '') errors.push(line.trim())
      if (errors.length > 2 * KEPT_LINES) errors.splice(KEPT_LINES, 1)
    }
  }
  // restic has to be awaited in any case, and a failure of `onStart` only lets a lock last longer after a crash.
  const announced = child.pid === undefined ? undefined : onStart(child.pid).catch(() => {})
  await Promise.all([once(child, 'close'), announced, readProgress(), readErrors()])
  signal.throwIfAborted()
  return { exitCode: child.exitCode, errors }
}

/** What a failed `check` has found; undefined when it could not check. */
export function findingsOf({ errors }: ResticOutcome): string[] | undefined {
  if (!errors.some(line => line.includes('repository contains errors'))) return undefined
  const isAdvice = (line: string) =>
    /^(restic repair|The repository|Damaged pack files|Fatal:)|operation successful after|retrying after/.test(line)
  const problems = errors.filter(line => !isAdvice(line)).map(line => line.slice(0, 300))
  return problems.length > 0 ? problems : ['repository contains errors']
}
