import { pollUntil } from '../../core/lib/retry.ts'
import { ExecStatus, OsInfo, Pid } from './agent.parse.ts'
import type { Ask } from './agent.ts'
import { GUEST_LIMITS, StillRunning } from './guest.rules.ts'
import type { GuestCommand, GuestOutput } from './guest.schema.ts'

const POLL_MS = 200

/** The shell of this guest. */
async function shellFor(ask: Ask, line: string): Promise<string[]> {
  const os = await ask('guest-get-osinfo', OsInfo).catch(() => undefined)
  return os?.id === 'mswindows' ? ['cmd.exe', '/c', line] : ['/bin/sh', '-c', line]
}

const decode = (data = ''): string => Buffer.from(data, 'base64').toString('utf8')

/**
 * Runs a command in the guest and waits for its end. One that takes too long continues, because it cannot be stopped
 * from here.
 */
export async function runInGuest(ask: Ask, { command, input, timeoutSeconds }: GuestCommand): Promise<GuestOutput> {
  const [path = '', ...arg] = typeof command === 'string' ? await shellFor(ask, command) : command
  const given = { path, arg, 'capture-output': true, 'input-data': Buffer.from(input).toString('base64') }
  const { pid } = await ask('guest-exec', Pid, given)
  const exitStatus = () => ask('guest-exec-status', ExecStatus, { pid }).then(status => status.exited && status)
  const status = await pollUntil(exitStatus, { everyMs: POLL_MS, forMs: timeoutSeconds * 1000 })
  if (status === undefined)
    throw new StillRunning(
      'illegal_state',
      `The command is still running after ${timeoutSeconds} seconds. It continues in the guest; its output is lost.`,
    )
  const stdout = decode(status['out-data'])
  const stderr = decode(status['err-data'])
  const isCut = [stdout, stderr].some(text => text.length > GUEST_LIMITS.output)
  return {
    exitCode: status.exitcode ?? null,
    stdout: stdout.slice(0, GUEST_LIMITS.output),
    stderr: stderr.slice(0, GUEST_LIMITS.output),
    truncated: isCut || status['out-truncated'] === true || status['err-truncated'] === true,
  }
}
