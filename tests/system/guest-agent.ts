import type { Guest, GuestOutput } from '../../mgmt/src/vms/guest/guest.schema.ts'
import { until } from '../lib/wait.ts'
import type { StageContext } from './context.ts'

/** Debian needs two minutes for its first boot under emulation. */
const FIRST_START_MS = 1_200_000

/** An SSH login takes an emulated guest longer than the default. */
const COMMAND_SECONDS = 120

/** Runs a command in a guest through its agent, and returns its output. */
export async function runInGuest({ api }: StageContext, vmId: string, command: string): Promise<string> {
  const request = { body: { command, timeoutSeconds: COMMAND_SECONDS }, timeoutMs: 2_000 * COMMAND_SECONDS }
  const { status, body } = await api.call<GuestOutput>('POST', `/api/v1/vms/${vmId}/guest/actions/run`, request)
  if (status !== 200) throw new Error(`in the guest: ${command}: ${JSON.stringify(body)}`)
  return body.stdout.trim()
}

/** Waits for the agent of a guest, and returns what it reports. */
export const agentResponds = async ({ api }: StageContext, vmId: string): Promise<Guest> =>
  await until(
    'the guest agent responds',
    async () => {
      const seen = await api.get<Guest>(`/api/v1/vms/${vmId}/guest`)
      return seen.agent && seen
    },
    { deadlineMs: FIRST_START_MS, everyMs: 5_000 },
  )

/** Host name, machine id and SSH host key of a guest. */
export const identityOf = async (context: StageContext, vmId: string): Promise<string[]> => {
  const files = '/etc/machine-id /etc/ssh/ssh_host_ed25519_key.pub'
  return (await runInGuest(context, vmId, `hostname; cut -d' ' -f1,2 ${files}`)).split('\n')
}
