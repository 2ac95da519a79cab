import { randomUUID } from 'node:crypto'
import { type ExecOptions, type ExecResult, exec } from '../exec.ts'
import { runTransient } from './transient-unit.ts'

/**
 * Runs tools that need more rights than this service has (`limiquantixd.service` cannot write to disks) as transient
 * units of their own. No other process sees their mounts.
 */

export interface OutsideOptions extends ExecOptions {
  /** The only capabilities that the tool has, such as `CAP_SYS_ADMIN`; root's access to files needs none. */
  capabilities?: readonly string[]
  /** The tool has no network access unless requested. */
  network?: boolean
  /** Exit codes beside 0 that are no failure, for the caller and in the journal. */
  successCodes?: readonly number[]
}

const PREFIX = 'limiquantix-run-'

const outsideProperties = ({ capabilities = [], network = false, successCodes }: OutsideOptions = {}): string[] => [
  `CapabilityBoundingSet=${capabilities.join(' ')}`,
  'NoNewPrivileges=yes',
  'ProtectHome=yes',
  ...(network ? [] : ['PrivateNetwork=yes']),
  ...(successCodes ? [`SuccessExitStatus=${successCodes.join(' ')}`] : []),
  'KillMode=mixed',
  // Pools are checked every few seconds: the journal is for errors.
  'LogLevelMax=notice',
]

export const runOutside = (
  command: string,
  args: readonly string[],
  options: OutsideOptions = {},
): Promise<ExecResult> =>
  runTransient(
    { name: `${PREFIX}${randomUUID()}.service`, properties: outsideProperties(options), command: [command, ...args] },
    options,
  )

/** Stops the units that an earlier run of this service left behind when it was killed. */
export async function stopLeftBehind(): Promise<void> {
  await exec('systemctl', ['stop', `${PREFIX}*.service`])
}
