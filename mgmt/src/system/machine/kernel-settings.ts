import { ExecError } from '../exec.ts'
import { runOutside } from '../systemd/run-outside.ts'

/** Runs the scripts `kernel-modules` and `kernel-arguments`: the service sees no modules, and cannot mount the ESP. */

const SCRIPTS = '/usr/lib/limiquantix'

/** Whether `placeAddons` has declined its work. Its error output then has the reason. */
export const isRefusal = (error: unknown): error is ExecError => error instanceof ExecError && error.exitCode === 3

/** Undefined when the image has no such module, or has it built in. */
export async function moduleParameters(module: string): Promise<string[] | undefined> {
  const { stdout } = await runOutside(`${SCRIPTS}/kernel-modules`, ['describe', module], { successCodes: [1] })
  return /^filename: +\//m.test(stdout) ? (stdout.match(/(?<=^parm: +)[\w-]+/gm) ?? []) : undefined
}

/** Puts the add-ons `confirmed` on the ESP. With `trial`, the next boot gets those instead. */
export async function placeAddons(confirmed: readonly string[], trial?: readonly string[]): Promise<void> {
  const args = trial === undefined ? ['set', confirmed.join(' ')] : ['try', confirmed.join(' '), trial.join(' ')]
  await runOutside(`${SCRIPTS}/kernel-arguments`, args, {
    capabilities: ['CAP_SYS_ADMIN', 'CAP_DAC_OVERRIDE', 'CAP_FOWNER', 'CAP_LINUX_IMMUTABLE'],
    timeoutMs: 180_000,
  })
}
