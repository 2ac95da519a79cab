import { once, setMaxListeners } from 'node:events'
import { isMainThread } from 'node:worker_threads'
import { ApiError } from '../../../core/api/errors.ts'
import { processChannel } from '../../../core/lib/channel.ts'
import { readText, replaceFile } from '../../../system/files/files.ts'
import { NbdError } from '../../../system/nbd/wire.ts'
import { notify, readSupervision } from '../../../system/systemd/systemd-notify.ts'
import { failure } from '../failure.rules.ts'
import { serveThread } from '../threads/thread.ts'
import { CALLS, type Calls } from './calls.ts'
import { WorkerContext } from './context.ts'
import { exportFiles, type Outcome, type ServiceCalls, type WorkerRequest } from './protocol.ts'
import { type ServedBackup, serveBackup } from './reading.ts'

/** `limiquantixd backup-worker [EXPORT_DIRECTORY]`: a script of its own, which starts faster than the service's. */

const cancel = new AbortController()
const { signal } = cancel
setMaxListeners(0, signal)
const cancelled = once(signal, 'abort')

async function explain(error: unknown, context: WorkerContext): Promise<ApiError> {
  // When it was the service that cancelled, it reports its own reason.
  if (signal.aborted) return failure('interrupted')
  if (error instanceof ApiError) return error
  if (error instanceof NbdError) return failure('source', error.message)
  const { code, message } = error as NodeJS.ErrnoException
  // The backends have explained the errors of the target, so this is the cache.
  if (code === 'SQLITE_FULL' || code === 'ENOSPC') return failure('failed', 'the local storage of this host is full')
  if (code === 'SQLITE_CANTOPEN')
    return failure('failed', 'its cache cannot be created; the local storage of this host may be full')
  if (!/^SQLITE_(CORRUPT|NOTADB)/.test(String(code))) return failure('failed', message)
  await context.discardIndex()
  return failure('failed', 'the cache on this host was damaged and has been discarded; try again')
}

async function outcomeOf(context: WorkerContext, work: Promise<unknown>): Promise<Outcome> {
  try {
    return { type: 'result', value: await work }
  } catch (error) {
    const { code, message, details = {} } = await explain(error, context)
    return { type: 'error', code, message, details, stack: (error as Error).stack }
  }
}

async function runCall(): Promise<void> {
  const interrupted = () => failure('interrupted')
  const service = processChannel<ServiceCalls>(process.stdin, process.stdout, {}, interrupted)
  process.stdout.on('error', () => cancel.abort())
  void service.ended.then(() => cancel.abort())
  void cancelled.then(() => service.close(interrupted()))
  const request = await service.call('start').catch(() => undefined)
  if (request === undefined) return
  const context = new WorkerContext(request, {
    signal,
    unlocked: key => service.notify('unlocked', key),
    progress: (...args) => service.notify('progress', ...args),
    log: message => service.notify('log', message),
    afterRead: () => service.call('afterRead'),
  })
  service.notify(
    'finish',
    await outcomeOf(context, CALLS[request.call as keyof Calls](context, request.argument as never)),
  )
  await new Promise(resolve => process.stdout.write('', resolve))
}

async function runExport(directory: string): Promise<void> {
  const files = exportFiles(directory)
  const request: WorkerRequest<ServedBackup> = JSON.parse((await readText(files.request)) ?? '')
  const context = new WorkerContext(request, { signal, log: message => void process.stderr.write(`${message}\n`) })
  const serving = serveBackup(context, request.argument, files)
  const outcome = await outcomeOf(
    context,
    serving.then(() => {}),
  )
  // At the first start, the service reports a failure and stops the unit. After a restart, systemd has to try again.
  if ((await readText(files.outcome)) === undefined) await replaceFile(files.outcome, JSON.stringify(outcome), 0o600)
  else if (outcome.type === 'error' && !signal.aborted) throw new Error(outcome.message)
  await notify(readSupervision(process.env, process.pid), ['READY=1'])
  if (outcome.type === 'error') return
  await using _served = await serving
  await cancelled
}

function runProcess(): void {
  process.on('SIGTERM', () => cancel.abort())
  // This is how `restic unlock` asks whether the owner of a lock is alive.
  process.on('SIGHUP', () => {})
  const directory = process.argv[3]
  ;(directory === undefined ? runCall() : runExport(directory)).then(
    () => process.exit(0),
    (error: Error) => {
      // A syntax error quotes the request, which has secrets.
      process.stderr.write(`${error instanceof SyntaxError ? 'The request is incomplete.' : error.stack}\n`)
      process.exit(1)
    },
  )
}

if (isMainThread) runProcess()
else void serveThread()
