import { expect } from 'vitest'
import { until } from '../lib/wait.ts'
import { PASSWORD, type StageContext } from './context.ts'

/** The management service, killed with SIGKILL during its work. */

/** Prints the id of its process. */
export const SERVICE = 'systemctl show limiquantixd --property=MainPID --value'

/**
 * Kills the service at the moment when `condition` (shell) becomes true inside the appliance, without the delay of a
 * remote command. Resolves when it was killed; throws when the condition never became true.
 */
export async function killWhen(context: StageContext, condition: string): Promise<void> {
  const loop = `pid=$(${SERVICE}); for i in $(seq 6000); do if ${condition}; then kill -9 $pid; echo killed; break; fi; sleep 0.02; done`
  expect(await context.run(loop, 240_000)).toBe('killed')
}

/** Waits until the service responds again after it was killed and systemd restarted it. */
export async function waitForRestart(context: StageContext, oldPid: string): Promise<void> {
  await until(
    'the killed service is back',
    async () => (await context.run(SERVICE)) !== oldPid && (await context.api.call('GET', '/healthz')).status === 200,
    { deadlineMs: 400_000, everyMs: 1000 },
  )
  const session = await context.api.call('GET', '/api/v1/session')
  if (session.status !== 200) await context.api.login(PASSWORD)
}
