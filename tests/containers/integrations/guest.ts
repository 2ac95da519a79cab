import type { Vm } from '../../../mgmt/api-types.ts'
import { ConsoleClient } from '../../lib/console.ts'
import { GUEST_MS } from '../../system/context.ts'
import type { ThreeHosts } from '../../system/three-hosts.ts'

/** Runs a command in the test guest, once that has booted, and returns its output. */
export async function inGuest(hosts: ThreeHosts, name: string, command: string): Promise<string> {
  const serial = await ConsoleClient.open(hosts.api, (await hosts.named<Vm>('vms', name)).id, 'serial')
  try {
    await serial.prompt(GUEST_MS)
    const [, output = ''] = await serial.command(`sh echo "<$((1))"; ${command}; echo "$((1))>"`, /<1(.*)1>/s, GUEST_MS)
    return output.trim()
  } finally {
    serial.close()
  }
}
